// The state of the backend as documents, metrics and logs show it.
#include <stdio.h>
#include <string.h>
#include "node/io/daemon/internal.h"

const char *block_fate_text(enum block_fate fate)
{
    switch (fate) {
    case BLOCK_ACCEPTED:
        return "accepted";
    case BLOCK_KNOWN:
        return "already known";
    case BLOCK_INCONCLUSIVE:
        return "good, but not on the best chain";
    case BLOCK_STALE:
        return "stale";
    case BLOCK_REJECTED:
        return "rejected";
    case BLOCK_UNREACHABLE:
        return "not delivered";
    }
    return "";
}

const char *daemon_state_text(enum daemon_state state)
{
    switch (state) {
    case DAEMON_CHECKING:
        return "checking";
    case DAEMON_READY:
        return "ready";
    case DAEMON_SYNCING:
        return "syncing";
    case DAEMON_WRONG_CHAIN:
        return "wrong chain";
    case DAEMON_DOWN:
        return "down";
    }
    return "";
}

static int64_t age_ms(struct mono_time since, struct now now)
{
    return since.ms == MONO_NEVER.ms ? -1 : now.mono.ms - since.ms;
}

// A daemon that answers probes, but fails to send templates, is tried again and again while no
// other one works. It is shown as failed during these tries, too.
enum daemon_state coin_daemon_shown_state(const struct coin_daemon *daemon)
{
    size_t active = daemon->backend->active;
    bool is_tried = daemon->state == DAEMON_READY && daemon->is_template_fault &&
                    (active == daemon->index || active == NO_DAEMON);
    return is_tried ? daemon->fault_state : daemon->state;
}

static void view_daemon(const struct coin_daemon *daemon, struct now now, struct daemon_view *view)
{
    snprintf(view->url, sizeof(view->url), "%s", daemon->client.shown);
    view->state = coin_daemon_shown_state(daemon);
    view->relay = daemon->relay;
    view->is_active = daemon->backend->active == daemon->index;
    view->is_slow = coin_daemon_is_slow(daemon);
    view->has_longpoll = view->is_active ? tip_choose_watch(daemon->backend) != TIP_POLL
                                         : (daemon->has_longpoll || daemon->wait == WAIT_USABLE) &&
                                               mono_is_due(daemon->longpoll_free_at, now);
    view->is_found = daemon->is_found;
    view->is_absent = daemon->state == DAEMON_DOWN && daemon->is_absent;
    view->progress = daemon->progress;
    view->height = daemon->height;
    int64_t anchor_height = daemon->backend->config.header_floor;
    view->wanted_height =
        daemon->headers_height > anchor_height ? daemon->headers_height : anchor_height;
    view->tip = daemon->tip;
    view->latency_ms = daemon->latency_ms;
    view->answered_ms_ago = age_ms(daemon->answered_at, now);
    view->failures_count = daemon->failures_count;
    view->version = daemon->version;
    view->error = daemon->error;
    if (view->is_slow && !error_is_set(&view->error))
        coin_daemon_describe_slow(daemon, &view->error);
    view->expiry_s = daemon->expiry_s;
    notice_describe_expiry(daemon, &view->warning);
    if (!error_is_set(&view->warning))
        version_describe(daemon, &view->warning);
    notice_describe(daemon, &view->notice);
}

const struct daemon_program *backend_program(const struct backend *backend, const char *url)
{
    size_t chosen = backend->templates.daemon == NO_DAEMON ? 0 : backend->templates.daemon;
    for (size_t i = 0; i < backend->config.daemons_count; i++)
        chosen = strcmp(backend->daemons[i].client.shown, url) == 0 ? i : chosen;
    return &backend->daemons[chosen].client.program;
}

bool backend_is_failing(const struct backend *backend)
{
    for (size_t i = 0; i < backend->config.daemons_count; i++) {
        enum daemon_state state = coin_daemon_shown_state(&backend->daemons[i]);
        if (state == DAEMON_READY || state == DAEMON_CHECKING)
            return false;
    }
    return true;
}

bool backend_is_serving(const struct backend *backend)
{
    const struct templates_state *templates = &backend->templates;
    return backend->active != NO_DAEMON && templates->has_session_prev &&
           templates->current != nullptr && templates->daemon == backend->active;
}

bool backend_is_only_sought(const struct backend *backend)
{
    return backend->daemons[0].client.is_local && !backend->daemons[0].is_found;
}

bool backend_is_outdated(const struct backend *backend)
{
    size_t source = backend->templates.daemon;
    return source != NO_DAEMON && version_lacks_rules(&backend->daemons[source]);
}

bool backend_is_slow(const struct backend *backend)
{
    size_t source = backend->templates.daemon;
    return source != NO_DAEMON && coin_daemon_is_slow(&backend->daemons[source]);
}

int64_t backend_tip_time(const struct backend *backend, const struct hash256 *tip)
{
    size_t source = backend->templates.daemon;
    return source != NO_DAEMON && hash_equal(&backend->daemons[source].timed_tip, tip)
               ? backend->daemons[source].tip_time_s
               : 0;
}

bool backend_is_submitting(const struct backend *backend)
{
    return submit_pending_count(backend) > 0;
}

void backend_get_view(struct backend *backend, struct backend_view *view)
{
    memset(view, 0, offsetof(struct backend_view, daemons));
    if (backend == nullptr)
        return;
    struct now now = net_loop_now(backend->loop);
    const struct templates_state *templates = &backend->templates;
    view->daemons_count = backend->config.daemons_count;
    memset(view->daemons, 0, view->daemons_count * sizeof(view->daemons[0]));
    for (size_t i = 0; i < view->daemons_count; i++) {
        view_daemon(&backend->daemons[i], now, &view->daemons[i]);
        if (!error_is_set(&view->activation))
            activation_describe(&backend->daemons[i], &view->activation);
        view->ready_count += view->daemons[i].state == DAEMON_READY ? 1 : 0;
        view->is_checking = view->is_checking || view->daemons[i].state == DAEMON_CHECKING;
        view->lacks_report |= view->daemons[i].relay == RELAY_UNKNOWN;
    }
    view->is_failing = backend_is_failing(backend);
    view->has_work = templates->current != nullptr;
    view->template_height = view->has_work ? templates->current->height : -1;
    view->template_age_ms = view->has_work ? age_ms(templates->asked_at, now) : -1;
    view->confirmed_ms_ago = view->has_work ? age_ms(templates->confirmed_at, now) : -1;
    templates_describe_oversized(backend, &view->oversized);
    view->submissions_count = submit_pending_count(backend);
    const struct headers_state *headers = &backend->headers;
    view->is_fetching = headers->is_wanted;
    if (headers->first >= 0 && headers->tip_height - headers->first > HEADERS_CHUNK_MAX) {
        view->headers_fetched = headers->reached - headers->first;
        view->headers_wanted = headers->tip_height - headers->first;
    }
}
