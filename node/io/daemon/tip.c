// Finds out when the active daemon has a new block, without a template: it waits for the next
// height (waitforblockheight of Bitcoin Core), and polls getbestblockhash in addition.
//
// The wait takes the place of the long-poll of getblocktemplate: it occupies a thread of the daemon
// in the same way, but is answered tens of milliseconds earlier, before the daemon has chosen the
// transactions. Unlike waitfornewblock it cannot miss a block that arrives between two calls.
// Before Bitcoin Core 30, `help` does not list the call, although the daemon has it.
#include "node/io/daemon/internal.h"

int64_t tip_poll_interval_ms(struct backend *backend)
{
    int64_t poll_ms = backend->config.poll_ms;
    return !templates_can_longpoll(backend) && poll_ms > POLL_ALONE_MS ? POLL_ALONE_MS : poll_ms;
}

// Reports a new tip whose template has not arrived yet. Each tip is reported once.
static void report_tip(struct backend *backend, const struct hash256 *tip)
{
    struct templates_state *templates = &backend->templates;
    if (backend->events.tip_changed == nullptr || hash_equal(tip, &templates->reported_tip))
        return;
    templates->reported_tip = *tip;
    templates->reported_at = net_loop_now(backend->loop).mono;
    backend->events.tip_changed(backend->events.headers_context, tip);
}

bool tip_can_wait(struct backend *backend)
{
    // Blocks of testnet4 differ in work, so a new tip can have the height of the one it replaces.
    bool is_higher = backend->config.params->bits_rule != BITS_RETARGET_TESTNET4;
    return backend->events.tip_changed != nullptr && is_higher && backend_active(backend)->can_wait;
}

static bool read_waited(const struct coin_daemon *daemon, const struct daemon_answer *answer,
                        struct hash256 *tip, int64_t *height)
{
    char text[65] = "";
    struct error error;
    struct rpc_reply reply;
    struct json *json =
        daemon_parse_reply(&daemon->client, answer, "waitforblockheight", &reply, &error);
    bool is_good = json != nullptr && json_to_i64(json_get(reply.result, "height"), height) &&
                   json_to_text(json_get(reply.result, "hash"), text, sizeof(text)) &&
                   hash_from_display(tip, text);
    json_free(json);
    return is_good;
}

static void receive_waited(struct backend *backend, const struct hash256 *tip, int64_t height)
{
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (height < templates->waited_height) { // the time is over, or the daemon is stopping
        bool is_quick = now.ms - templates->longpoll.sent_at.ms < LONGPOLL_QUICK_MS;
        templates->longpoll_at = mono_after(now, is_quick ? POLL_ALONE_MS : 0);
        return;
    }
    templates->longpoll_at = now;
    templates->next_height = height + 1;
    backend_active(backend)->tip = *tip;
    if (hash_equal(tip, &templates->session_prev))
        return; // the template on this tip has arrived already
    report_tip(backend, tip);
    templates_want_on(backend, tip);
}

static void on_waited(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct backend *backend = daemon->backend;
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    struct hash256 tip;
    int64_t height;
    if (answer->body == nullptr && (answer->status == 0 || answer->has_timed_out)) {
        templates->longpoll_at = mono_after(now, POLL_ALONE_MS);
        templates->poll_at = now; // shows whether the daemon is down
    } else if (answer->body != nullptr && read_waited(daemon, answer, &tip, &height)) {
        receive_waited(backend, &tip, height);
    } else {
        // The daemon lacks the method, or does not permit it (rpcwhitelist).
        daemon->can_wait = false;
        templates->longpoll_at = now;
    }
    backend_wake(backend);
}

void tip_wait(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    struct json_writer *writer = call_slot_begin(&templates->longpoll, "waitforblockheight");
    templates->waited_height = templates->next_height;
    json_write_i64(writer, nullptr, templates->waited_height);
    // The daemon does not notice that a client has gone. This time limit makes it end an abandoned
    // call.
    json_write_i64(writer, nullptr, backend->config.longpoll_left_ms);
    call_slot_send(&templates->longpoll, backend_active(backend),
                   backend->config.longpoll_timeout_ms, on_waited, false);
}

static void check_mismatch(struct backend *backend, struct mono_time now)
{
    struct templates_state *templates = &backend->templates;
    struct coin_daemon *daemon = backend_active(backend);
    if (templates->mismatch_since.ms == MONO_NEVER.ms)
        templates->mismatch_since = now;
    // The template of this tip may be the one under way.
    if (now.ms - templates->mismatch_since.ms < backend->config.behind_after_ms ||
        daemon_call_is_pending(&templates->get.call) || templates->get_job != nullptr)
        return;
    struct error error = error_make("the templates of %s do not build on its own tip: restart %s",
                                    daemon->client.shown, backend->config.params->daemon_product);
    coin_daemon_fail(daemon, DAEMON_DOWN, error.text, true);
}

static void receive_tip(struct backend *backend, const struct hash256 *tip)
{
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (templates->current != nullptr && hash_equal(tip, &templates->current->prev) &&
        templates->poll.sent_at.ms > templates->confirmed_at.ms)
        templates->confirmed_at = templates->poll.sent_at;
    backend_active(backend)->tip = *tip;
    templates->poll_at = mono_after(now, tip_poll_interval_ms(backend));
    if (templates->has_session_prev && hash_equal(tip, &templates->session_prev)) {
        templates->mismatch_since = MONO_NEVER;
        return;
    }
    if (templates->has_session_prev) {
        report_tip(backend, tip);
        templates_want_on(backend, tip);
        check_mismatch(backend, now);
    }
}

static void on_poll(void *context, const struct daemon_answer *answer)
{
    static const char method[] = "getbestblockhash";
    struct coin_daemon *daemon = context;
    struct backend *backend = daemon->backend;
    struct error error;
    char text[65] = "";
    struct rpc_reply reply;
    struct hash256 tip;
    if (coin_daemon_excuse(daemon, &backend->templates.poll, answer)) {
        backend->templates.wants_poll = true;
        return;
    }
    if (answer->body == nullptr) {
        coin_daemon_unanswered(daemon, answer, false);
        return;
    }
    coin_daemon_answered(daemon, &backend->templates.poll);
    daemon->latency_ms = answer->duration_ms;
    struct json *json = daemon_parse_reply(&daemon->client, answer, method, &reply, &error);
    if (json == nullptr) {
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    bool is_hash = json_to_text(reply.result, text, sizeof(text)) && hash_from_display(&tip, text);
    json_free(json);
    if (!is_hash) {
        error_set(&error, "answer of %s to %s is not a block hash", daemon->client.shown, method);
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, false);
        return;
    }
    receive_tip(backend, &tip);
    backend_wake(backend);
}

void tip_poll(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    templates->wants_poll = false;
    templates->poll_at = MONO_NEVER; // until it is answered
    call_slot_begin(&templates->poll, "getbestblockhash");
    struct coin_daemon *daemon = backend_active(backend);
    call_slot_send(&templates->poll, daemon, coin_daemon_timeout_ms(daemon), on_poll, false);
}

void backend_check_tip(struct backend *backend, const struct hash256 *reported)
{
    struct templates_state *templates = &backend->templates;
    if (backend->active == NO_DAEMON ||
        (templates->has_session_prev && hash_equal(reported, &templates->session_prev)))
        return;
    templates->wants_poll = true;
    backend_wake(backend);
}
