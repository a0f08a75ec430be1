// All routes under /api/v1: the documents, the events, the description, the session, and the
// actions on accounts and on the node. The list needs no running node.
#ifndef SHOAL_NODE_API_SERVER_WEB_ROUTES_H
#define SHOAL_NODE_API_SERVER_WEB_ROUTES_H

#include "node/api/routing/route.h"

api_route_list web_route_get;

#endif
