#include "node/api/server/dashboard.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/actions/operate.h"
#include "node/base/memory.h"
#include "node/api/server/web_actions.h"
#include "node/api/server/web_login.h"
#include "node/api/server/web_server.h"
#include "node/io/net/tcp.h"
#include "node/io/net/tls.h"

// Delay, so that the reload request gets its answer first.
#define RENEW_AFTER_MS 500

struct dashboard_renewal {
    struct config before; // the configuration of the running dashboard
    struct tls_identity *identity;
    struct net_timer *timer;
};

static void set_identity(struct node_dashboard *dashboard, struct tls_identity *identity)
{
    struct tls_identity *old = dashboard->identity;
    dashboard->identity = identity == NULL ? NULL : tls_identity_ref(identity);
    tls_identity_unref(old);
    miners_set_certificate(&dashboard->operate->mining->miners, identity);
}

static bool open_server(struct node_dashboard *dashboard, struct error *error)
{
    if (dashboard->config->http_listen[0] == '\0')
        return true;
    dashboard->server = web_server_new(dashboard, error);
    if (dashboard->server == NULL)
        return false;
    dashboard->login = web_login_new(dashboard, web_server_router(dashboard->server));
    web_actions_add(dashboard, web_server_router(dashboard->server));
    return true;
}

bool dashboard_open(struct node_dashboard *dashboard, struct error *error)
{
    struct certificate_files files = {.identity = NULL};
    certificate_files_read(&files, dashboard->config);
    set_identity(dashboard, files.identity);
    bool is_right = !error_is_set(&files.error);
    if (!is_right)
        *error = files.error;
    certificate_files_clear(&files);
    return is_right && open_server(dashboard, error);
}

static void close_server(struct node_dashboard *dashboard)
{
    web_server_free(dashboard->server);
    web_login_free(dashboard->login);
    dashboard->server = NULL;
    dashboard->login = NULL;
}

static void forget_renewal(struct node_dashboard *dashboard)
{
    struct dashboard_renewal *renewal = dashboard->renewal;
    if (renewal == NULL)
        return;
    net_timer_free(renewal->timer);
    tls_identity_unref(renewal->identity);
    explicit_bzero(&renewal->before, sizeof(renewal->before));
    free(renewal);
    dashboard->renewal = NULL;
}

void dashboard_close(struct node_dashboard *dashboard)
{
    forget_renewal(dashboard);
    close_server(dashboard);
    set_identity(dashboard, NULL);
}

static void renew(void *context, struct now now)
{
    (void)now;
    struct node_dashboard *dashboard = context;
    struct error error;
    close_server(dashboard);
    if (open_server(dashboard, &error)) {
        forget_renewal(dashboard);
        return;
    }
    log_event(dashboard->log, LOG_ERROR, "config",
              "new dashboard configuration failed, the old one stays",
              LOG_TEXT("reason", error.text));
    close_server(dashboard);
    config_copy_part(dashboard->config, &dashboard->renewal->before, CONFIG_DASHBOARD);
    set_identity(dashboard, dashboard->renewal->identity);
    if (!open_server(dashboard, &error)) {
        log_event(dashboard->log, LOG_ERROR, "config", "dashboard not available",
                  LOG_TEXT("reason", error.text));
        close_server(dashboard);
    }
    forget_renewal(dashboard);
}

// ":8080"; "" for no address.
static const char *port_of(const char *address)
{
    const char *colon = strrchr(address, ':');
    return colon == NULL ? "" : colon;
}

// Whether the port is free. Unknown, so true, if the running dashboard uses it.
static bool is_port_free(struct node_dashboard *dashboard, const struct config *running,
                         struct error *error)
{
    const char *address = dashboard->config->http_listen;
    struct error reason;
    if (strcmp(port_of(address), port_of(running->http_listen)) == 0)
        return true;
    // Closed before the loop runs, so it accepts no connection.
    struct net_listen_options options = {.address = address, .log = dashboard->log};
    struct net_listener *listener = net_listener_open(dashboard->loop, &options, &reason);
    net_listener_close(listener);
    if (listener == NULL)
        *error = reason;
    return listener != NULL;
}

bool dashboard_renew(void *context, const struct config *before,
                     const struct certificate_files *files, struct error *error)
{
    struct node_dashboard *dashboard = context;
    const struct config *running =
        dashboard->renewal == NULL ? before : &dashboard->renewal->before;
    *error = files->error;
    if (error_is_set(&files->error) ||
        (dashboard->config->http_listen[0] != '\0' && !is_port_free(dashboard, running, error)))
        return false;
    // One that is already scheduled will use the current configuration.
    if (dashboard->renewal == NULL) {
        struct dashboard_renewal *renewal = memory_new(1, sizeof(*renewal));
        renewal->before = *before;
        renewal->timer = net_timer_new(dashboard->loop, renew, dashboard);
        if (dashboard->identity != NULL)
            renewal->identity = tls_identity_ref(dashboard->identity);
        dashboard->renewal = renewal;
        struct mono_time now = net_loop_now(dashboard->loop).mono;
        net_timer_start(renewal->timer, mono_after(now, RENEW_AFTER_MS));
    }
    set_identity(dashboard, files->identity);
    return true;
}

bool dashboard_renew_certificate(void *context, const struct certificate_files *files,
                                 struct error *error)
{
    struct node_dashboard *dashboard = context;
    *error = files->error;
    if (error_is_set(&files->error))
        return false;
    set_identity(dashboard, files->identity);
    if (dashboard->server != NULL && files->identity != NULL)
        web_server_renew(dashboard->server, files->identity);
    return true;
}
