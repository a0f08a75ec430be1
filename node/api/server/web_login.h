// The routes of the current session, and those that check or hash a password: signing in and out,
// adding an account, changing a password. A request waits for its password job and then runs as a
// task. Made by dashboard.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_LOGIN_H
#define SHOAL_NODE_API_SERVER_WEB_LOGIN_H

#include "node/api/routing/route.h"

struct node_dashboard;
struct web_login;

api_route_list web_login_route;

// Adds the routes to the router of the server.
struct web_login *web_login_new(struct node_dashboard *dashboard, struct api_router *router);
// Call it after freeing the server, which borrows the routes. nullptr is allowed.
void web_login_free(struct web_login *login);

#endif
