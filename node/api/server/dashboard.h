// Starts and stops the dashboard, and replaces it when a reload changes its configuration: browsers
// reconnect by themselves, and sessions stay valid. Made by node.c.
#ifndef SHOAL_NODE_API_SERVER_DASHBOARD_H
#define SHOAL_NODE_API_SERVER_DASHBOARD_H

#include "node/base/error.h"
#include "node/config/config.h"
#include "node/io/net/loop.h"

struct access;
struct http_port;
struct metrics;
struct node_actions;
struct document_queue;
struct document_sources;

struct node_dashboard {
    // Borrowed
    const struct config *config;
    struct net_loop *loop;
    struct log *log;
    const struct env *env;
    struct access *access; // nullptr in tests without accounts
    struct metrics *metrics;
    struct node_actions *actions;
    struct http_port *port; // opened and closed with the dashboard
    struct document_sources *sources;
    struct document_queue *queue;
    // State; the first three are nullptr without http-listen
    struct web_server *server;
    struct web_login *login;
    struct web_events *events;
    struct net_timer *change_timer;
};

// Starts the dashboard, if one is configured.
bool dashboard_open(struct node_dashboard *dashboard, struct error *error);
void dashboard_close(struct node_dashboard *dashboard);
// At the end of a turn of the loop: schedules a new server if a reload has changed the HTTP
// settings. If the new server cannot start, the old settings are restored.
void dashboard_follow(struct node_dashboard *dashboard);

#endif
