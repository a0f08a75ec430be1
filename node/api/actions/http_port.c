#include "node/api/actions/http_port.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/server.h"
#include "node/io/net/tcp.h"
#include "node/mining/miners/miners.h"

// Delay before the HTTP server is replaced. The reload may have been requested through that server,
// which must send its answer first.
#define CHANGE_AFTER_MS 500

static void set_identity(struct http_port *port, struct tls_identity *identity)
{
    struct tls_identity *old = port->identity;
    port->identity = identity == nullptr ? nullptr : tls_identity_ref(identity);
    tls_identity_unref(old);
    miners_set_certificate(port->miners, identity);
}

bool http_port_open(struct http_port *port, struct error *error)
{
    struct certificate_files files = {.identity = nullptr};
    certificate_files_read(&files, port->config);
    bool is_right = http_port_set_certificate(port, &files, error);
    certificate_files_clear(&files);
    return is_right;
}

void http_port_close(struct http_port *port)
{
    http_port_end_change(port);
    set_identity(port, nullptr);
}

bool http_port_set_certificate(struct http_port *port, const struct certificate_files *files,
                               struct error *error)
{
    *error = files->error;
    if (error_is_set(&files->error))
        return false;
    set_identity(port, files->identity);
    if (port->http != nullptr && files->identity != nullptr)
        http_server_renew(port->http, files->identity);
    return true;
}

// Returns the port of an address with its colon, such as ":8080"; "" if it has none.
static const char *number_of(const char *address)
{
    const char *colon = strrchr(address, ':');
    return colon == nullptr ? "" : colon;
}

// Tests whether the configured port is free. A port that the running server uses cannot be tested,
// and counts as free.
static bool is_free(const struct http_port *port, const struct config *running, struct error *error)
{
    const char *address = port->config->http_listen;
    struct error reason;
    if (address[0] == '\0' || strcmp(number_of(address), number_of(running->http_listen)) == 0)
        return true;
    // Closed before the loop runs, so it accepts no connection.
    struct net_listen_options options = {.address = address, .log = port->log};
    struct net_listener *listener = net_listener_open(port->loop, &options, &reason);
    net_listener_close(listener);
    if (listener == nullptr)
        *error = reason;
    return listener != nullptr;
}

bool http_port_begin_change(struct http_port *port, const struct config *before,
                            const struct certificate_files *files, struct error *error)
{
    const struct config *running = port->change == nullptr ? before : &port->change->config_before;
    *error = files->error;
    if (error_is_set(&files->error) || !is_free(port, running, error))
        return false;
    // A change that is already waiting will use the current configuration.
    if (port->change == nullptr) {
        port->change = memory_new(1, sizeof(*port->change));
        port->change->due = mono_after(net_loop_now(port->loop).mono, CHANGE_AFTER_MS);
        port->change->config_before = *before;
        if (port->identity != nullptr)
            port->change->identity_before = tls_identity_ref(port->identity);
    }
    set_identity(port, files->identity);
    return true;
}

void http_port_undo_change(struct http_port *port)
{
    config_copy_part(port->config, &port->change->config_before, CONFIG_DASHBOARD);
    set_identity(port, port->change->identity_before);
}

void http_port_end_change(struct http_port *port)
{
    if (port->change == nullptr)
        return;
    tls_identity_unref(port->change->identity_before);
    explicit_bzero(&port->change->config_before, sizeof(port->change->config_before));
    free(port->change);
    port->change = nullptr;
}
