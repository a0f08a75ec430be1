// The part of public-pool's API that home automations and displays read, with its paths, member
// names and types: they then work with this node if its address is entered as that of their pool.
// The API of this node is at API_PREFIX. Created by web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_PUBLIC_POOL_H
#define SHOAL_NODE_API_SERVER_WEB_PUBLIC_POOL_H

#include "node/api/routing/route.h"

struct document_sources;

#define WEB_PUBLIC_POOL_PREFIX "/api/"

// The sources are borrowed until the router is freed.
struct api_router *web_public_pool_router_new(struct document_sources *sources);

#endif
