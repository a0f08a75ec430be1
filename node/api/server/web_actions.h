// The routes of the two tables of actions: accounts, tokens and the audit log (access_action.h),
// and the operator's actions (operate.h). Each request runs as a task and is answered when its
// change is on the disk. Made by dashboard.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_ACTIONS_H
#define SHOAL_NODE_API_SERVER_WEB_ACTIONS_H

struct node_dashboard;
struct web_actions;
struct web_server;

// Adds the routes to the server.
struct web_actions *web_actions_new(struct node_dashboard *dashboard, struct web_server *web);
// Call it after freeing the server, which borrows the routes. NULL is allowed.
void web_actions_free(struct web_actions *actions);

#endif
