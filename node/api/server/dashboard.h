// Starts and stops the dashboard, and replaces it when a reload changes its configuration: browsers
// reconnect by themselves, and sessions stay valid. Made by node.c.
#ifndef SHOAL_NODE_API_SERVER_DASHBOARD_H
#define SHOAL_NODE_API_SERVER_DASHBOARD_H

#include "node/base/error.h"
#include "node/io/certificate.h"
#include "node/io/net/loop.h"

struct access;
struct meter;
struct node_operate;
struct report_queue;
struct report_sources;

struct node_dashboard {
    // Borrowed
    struct config *config; // changed if the dashboard cannot start after a reload
    struct net_loop *loop;
    struct log *log;
    const struct env *env;
    struct access *access; // NULL in tests without accounts
    struct meter *meter;
    struct node_operate *operate;
    struct report_sources *sources;
    struct report_queue *queue;
    // State, all NULL without http-listen
    struct web_server *server;
    struct web_login *login;
    struct web_events *events;
    struct tls_identity *identity;     // of the server; NULL without TLS
    struct dashboard_renewal *renewal; // NULL unless a replacement is due
};

// Starts the dashboard, if one is configured.
bool dashboard_open(struct node_dashboard *dashboard, struct error *error);
void dashboard_close(struct node_dashboard *dashboard);

// The functions of struct operate_server; the context is the dashboard.

// Schedules a dashboard with the current configuration; if it cannot start, the one of `before`
// returns. False with a sentence if the new configuration is known to fail: the dashboard then
// keeps running.
bool dashboard_renew(void *context, const struct config *before,
                     const struct certificate_files *files, struct error *error);
// Uses the certificate for new connections of the running dashboard. False with a sentence, and the
// old one stays.
bool dashboard_renew_certificate(void *context, const struct certificate_files *files,
                                 struct error *error);

#endif
