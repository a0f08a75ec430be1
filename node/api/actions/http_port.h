// The settings of the HTTP server after a reload: its certificate, and whether its configuration
// keys have changed. A reload only writes this state; the dashboard (server/dashboard.h) reads it,
// and replaces its server when a change is due.
#ifndef SHOAL_NODE_API_ACTIONS_HTTP_PORT_H
#define SHOAL_NODE_API_ACTIONS_HTTP_PORT_H

#include "node/base/error.h"
#include "node/io/certificate.h"
#include "node/io/net/loop.h"

struct http_server;
struct node_miners;

// A pending change: the configuration has new settings, but the server still runs with the old
// ones.
struct http_port_change {
    struct mono_time due;
    // Settings of the running server, restored if it cannot start with the new ones.
    struct config config_before;
    struct tls_identity *identity_before;
};

struct http_port {
    // Borrowed
    struct config *config; // changed by http_port_undo_change
    struct net_loop *loop;
    struct log *log;
    struct node_miners *miners; // their TLS port uses the same certificate
    struct http_server *http;   // set by the server while it listens; else nullptr
    // State
    struct tls_identity *identity;   // nullptr without TLS
    struct http_port_change *change; // nullptr: none
};

// Reads the configured certificate, if there is one.
bool http_port_open(struct http_port *port, struct error *error);
void http_port_close(struct http_port *port);

// Uses the certificate for new connections. If it could not be read, sets the error, keeps the old
// certificate and returns false.
bool http_port_set_certificate(struct http_port *port, const struct certificate_files *files,
                               struct error *error);

// Records that the configuration differs from `before`. Fails and records nothing if the new
// certificate is unusable or the new port is taken.
bool http_port_begin_change(struct http_port *port, const struct config *before,
                            const struct certificate_files *files, struct error *error);
// Restores the settings and the certificate from before the change.
void http_port_undo_change(struct http_port *port);
void http_port_end_change(struct http_port *port);

#endif
