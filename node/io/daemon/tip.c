// Finds out when the active daemon has a new block. The node keeps one call open that the block
// ends, and polls getbestblockhash in addition. That call is one of these:
//
//   wait       waitforblockheight. It is answered before the daemon has chosen the transactions,
//              which is tens of milliseconds earlier than a long-poll. Unlike waitfornewblock it
//              cannot miss a block that arrives between two calls. Before Bitcoin Core 30, `help`
//              does not list it, although the daemon has it.
//   long-poll  of getblocktemplate (templates.c). It saves a round trip where only a template gives
//              work, and also ends with a block that replaces one of the same height.
//
// Either call occupies one of the daemon's few RPC threads, also after its client has gone. A node
// cannot know what its earlier processes have left there, so a session with a daemon earns the
// right to hold a thread:
//
// - A wait lasts a small part of the session's age. It ends early in the next session, or else that
//   session is young and its own waits are shorter by the same factor.
// - A long-poll has no time limit. It is sent only after a new block has ended all earlier ones.
#include "node/io/daemon/internal.h"

#define WAIT_LEAST_MS 20
#define WAIT_MOST_MS  60000
#define AGE_PER_WAIT  16

enum tip_watch tip_choose_watch(const struct backend *backend)
{
    const struct coin_daemon *daemon = &backend->daemons[backend->active];
    if (!mono_is_due(daemon->longpoll_free_at, net_loop_now(backend->loop)))
        return TIP_POLL;
    // A slow daemon would create two templates for each block: one for the long-poll, and one for
    // the request that follows the poll.
    bool can_longpoll = daemon->has_longpoll && !coin_daemon_is_slow(daemon) &&
                        (backend->templates.has_seen_block || daemon->wait == WAIT_MISSING);
    // An easy block has less work than its rival, which can thus replace it at the same height.
    bool prefers_wait =
        backend->events.tip_changed != nullptr && !backend->config.params->has_easy_blocks;
    if (daemon->wait == WAIT_USABLE && (prefers_wait || !can_longpoll))
        return TIP_WAIT;
    return can_longpoll ? TIP_LONGPOLL : TIP_POLL;
}

int64_t tip_poll_interval_ms(struct backend *backend)
{
    int64_t poll_ms = backend->config.poll_ms;
    return tip_choose_watch(backend) == TIP_POLL && poll_ms > POLL_ALONE_MS ? POLL_ALONE_MS
                                                                            : poll_ms;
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

static bool read_waited(struct json_value result, struct hash256 *tip, int64_t *height)
{
    char text[65] = "";
    return json_to_i64(json_get(result, "height"), height) &&
           json_to_text(json_get(result, "hash"), text, sizeof(text)) &&
           hash_from_display(tip, text);
}

static void receive_waited(struct backend *backend, const struct hash256 *tip, int64_t height)
{
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (height < templates->waited_height) { // the time is over, or the daemon is stopping
        int64_t took_ms = now.ms - templates->longpoll.sent_at.ms;
        bool is_quick = took_ms < LONGPOLL_QUICK_MS && took_ms < templates->wait_ms / 2;
        templates->longpoll_at = mono_after(now, is_quick ? POLL_ALONE_MS : 0);
        return;
    }
    templates->longpoll_at = now;
    templates->next_height = height + 1;
    backend_active(backend)->tip = *tip;
    if (hash_equal(tip, &templates->session_prev))
        return; // the template on this tip has arrived already
    if (tip_choose_watch(backend) == TIP_LONGPOLL)
        templates->longpoll_at = MONO_NEVER; // it needs the id of that template
    report_tip(backend, tip);
    templates_want_on(backend, tip);
}

static void read_wait(struct coin_daemon *daemon, const struct daemon_answer *answer)
{
    struct backend *backend = daemon->backend;
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    struct error error;
    struct rpc_reply reply = {};
    struct hash256 tip;
    int64_t height;
    struct json *json = nullptr;
    if (answer->body != nullptr)
        json = daemon_parse_reply(&daemon->client, answer, "waitforblockheight", &reply, &error);
    bool is_good = json != nullptr && read_waited(reply.result, &tip, &height);
    json_free(json);
    if (is_good) {
        receive_waited(backend, &tip, height);
        return;
    }
    daemon->wait = reply.code == RPC_METHOD_NOT_FOUND ? WAIT_MISSING : WAIT_REFUSED;
    templates->longpoll_at = now;
    templates->poll_at =
        mono_min(templates->poll_at, mono_after(now, tip_poll_interval_ms(backend)));
}

static void on_waited(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct backend *backend = daemon->backend;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (answer->body == nullptr && (answer->status == 0 || answer->has_timed_out)) {
        backend->templates.longpoll_at = mono_after(now, POLL_ALONE_MS);
        backend->templates.poll_at = now; // shows whether the daemon is down
    } else {
        read_wait(daemon, answer);
    }
    backend_wake(backend);
}

void tip_wait(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    struct json_writer *writer = call_slot_begin(&templates->longpoll, "waitforblockheight");
    int64_t age_ms = net_loop_now(backend->loop).mono.ms - templates->session_at.ms;
    int64_t wait_ms = WAIT_LEAST_MS + age_ms / AGE_PER_WAIT;
    templates->wait_ms = wait_ms < WAIT_MOST_MS ? wait_ms : WAIT_MOST_MS;
    templates->waited_height = templates->next_height;
    json_write_i64(writer, nullptr, templates->waited_height);
    json_write_i64(writer, nullptr, templates->wait_ms);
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
                                    daemon->client.shown, daemon->client.program.name);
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
