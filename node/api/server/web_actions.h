// The routes of the two tables of actions: accounts, tokens and the audit log (actions/access.h),
// and the operator's actions (actions/action.h). Each request runs as a task and is answered when
// its change is on the disk. Called by dashboard.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_ACTIONS_H
#define SHOAL_NODE_API_SERVER_WEB_ACTIONS_H

struct api_router;
struct node_dashboard;

void web_actions_add(struct node_dashboard *dashboard, struct api_router *router);

#endif
