#include "node/api/server/dashboard.h"
#include "node/api/actions/http_port.h"
#include "node/api/server/web_actions.h"
#include "node/api/server/web_login.h"
#include "node/api/server/web_server.h"

static bool open_server(struct node_dashboard *dashboard, struct error *error)
{
    if (dashboard->config->http_listen[0] == '\0')
        return true;
    dashboard->server = web_server_new(dashboard, error);
    if (dashboard->server == nullptr)
        return false;
    dashboard->login = web_login_new(dashboard, web_server_router(dashboard->server));
    web_actions_add(dashboard, web_server_router(dashboard->server));
    return true;
}

static void close_server(struct node_dashboard *dashboard)
{
    web_server_free(dashboard->server);
    web_login_free(dashboard->login);
    dashboard->server = nullptr;
    dashboard->login = nullptr;
}

static void reopen_as_before(struct node_dashboard *dashboard)
{
    struct error error;
    close_server(dashboard);
    http_port_undo_change(dashboard->port);
    if (open_server(dashboard, &error))
        return;
    log_event(dashboard->log, LOG_ERROR, "config", "dashboard not available",
              LOG_TEXT("reason", error.text));
    close_server(dashboard);
}

static void on_change_due(void *context, struct now)
{
    struct node_dashboard *dashboard = context;
    struct error error;
    close_server(dashboard);
    if (!open_server(dashboard, &error)) {
        log_event(dashboard->log, LOG_ERROR, "config",
                  "new dashboard configuration failed, the old one stays",
                  LOG_TEXT("reason", error.text));
        reopen_as_before(dashboard);
    }
    http_port_end_change(dashboard->port);
}

bool dashboard_open(struct node_dashboard *dashboard, struct error *error)
{
    dashboard->change_timer = net_timer_new(dashboard->loop, on_change_due, dashboard);
    return http_port_open(dashboard->port, error) && open_server(dashboard, error);
}

void dashboard_close(struct node_dashboard *dashboard)
{
    net_timer_free(dashboard->change_timer);
    close_server(dashboard);
    http_port_close(dashboard->port);
}

void dashboard_follow(struct node_dashboard *dashboard)
{
    if (dashboard->port->change != nullptr)
        net_timer_start(dashboard->change_timer, dashboard->port->change->due);
}
