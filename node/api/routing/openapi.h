// Generates the OpenAPI 3.1 description of the HTTP API from the rows of its routes. The node
// serves it, and the build writes it to build/openapi.json for the API reference and the types of
// the dashboard.
#ifndef SHOAL_NODE_API_ROUTING_OPENAPI_H
#define SHOAL_NODE_API_ROUTING_OPENAPI_H

#include "node/api/routing/route.h"

#define OPENAPI_SIZE_MAX (4u << 20)

// The route that serves the description.
extern const struct api_route openapi_route;

void openapi_write(api_route_list *routes, struct buffer *out);

#endif
