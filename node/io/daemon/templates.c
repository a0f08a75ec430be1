#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/daemon/internal.h"
#include "node/base/pacing/backoff.h"
#include "node/base/memory.h"
#include "node/base/shortage.h"

#define LONGPOLL_USELESS_MAX 3
#define LONGPOLL_PAUSE_MS    250
#define BLAMED_MAX_MS        (INT64_C(6) * 3600000) // longest pause of long-polls that block calls
// The pause before a template is renewed is at least this factor times the duration of the faster
// of the last two requests. That leaves a slow daemon time for its own work.
#define REFRESH_FACTOR 3

// A getblocktemplate reply that is parsed on another thread. Megabytes of JSON and transactions
// would block the event loop and with it the miners.
struct template_job {
    // About the call.
    uint64_t session;
    uint64_t number;
    struct mono_time asked_at, arrived_at;
    bool is_longpoll;
    bool is_quick; // answered without waiting
    int status;    // HTTP status
    struct buffer body;
    const struct chain_params *params;
    struct coinbase_needs needs;
    // Result.
    bool is_reply;               // false: the body was not JSON-RPC
    struct rpc_reply reply;      // its member `result` is no longer valid
    enum template_result result; // valid unless the reply is an error
    const char *field;
    char rule[TEMPLATE_RULE_SIZE];         // if the result is TEMPLATE_RULES_UNKNOWN
    struct block_template *block_template; // if it is TEMPLATE_OK
};

void templates_want_on(struct backend *backend, const struct hash256 *tip)
{
    backend->templates.wants_template = true;
    backend->templates.wanted_tip = *tip;
    backend->templates.wanted_at = net_loop_now(backend->loop).mono;
    backend_wake(backend);
}

void backend_refresh(struct backend *backend)
{
    templates_want_on(backend, &(struct hash256){});
}

bool backend_is_parsing(const struct backend *backend)
{
    return backend->templates.get_job != nullptr;
}

void templates_begin_session(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    templates->session++;
    templates->session_at = now;
    templates->has_seen_block = false;
    templates->has_session_prev = false;
    templates->mismatch_since = MONO_NEVER;
    templates->longpoll_useless_count = 0;
    templates->longpoll_id[0] = '\0';
    backend_refresh(backend);
    templates->refresh_at = MONO_NEVER;
    templates->longpoll_at = MONO_NEVER;
    templates->poll_at = mono_after(now, tip_poll_interval_ms(backend));
}

void templates_end_session(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    daemon_call_cancel(&templates->get.call);
    daemon_call_cancel(&templates->longpoll.call);
    daemon_call_cancel(&templates->poll.call);
    templates->get_job = nullptr; // a job that still runs belongs to an old session
}

static void log_no_longpoll(const struct coin_daemon *daemon, const char *why)
{
    log_event(daemon->backend->env->log, LOG_WARN, "backend",
              "long-poll not available, polling the tip every second",
              LOG_TEXT("daemon", daemon->client.shown), LOG_TEXT("reason", why));
}

static void give_up_longpoll(struct backend *backend, const char *why)
{
    struct coin_daemon *daemon = backend_active(backend);
    daemon->has_longpoll = false;
    backend->templates.poll_at = net_loop_now(backend->loop).mono;
    if (daemon->wait != WAIT_USABLE)
        log_no_longpoll(daemon, why);
    backend_wake(backend);
}

static bool has_open_longpoll(const struct coin_daemon *daemon)
{
    const struct backend *backend = daemon->backend;
    return backend->active == daemon->index && backend->templates.longpoll.call.exchange != nullptr;
}

void templates_blame_longpoll(struct coin_daemon *daemon)
{
    const struct backend *backend = daemon->backend;
    struct now now = net_loop_now(backend->loop);
    // The long-poll is not the cause if the daemon has answered another call since it was sent, or
    // if it is a wait that ends before other calls time out.
    int64_t wait_ms = backend->templates.wait_ms;
    if (!has_open_longpoll(daemon) ||
        (wait_ms > 0 && wait_ms < backend->config.request_timeout_ms) ||
        daemon->served_at.ms > backend->templates.longpoll.sent_at.ms ||
        !mono_is_due(daemon->longpoll_free_at, now))
        return;
    // A daemon that pauses after a block looks the same, so only a repetition is worth advice.
    struct error why = error_make("a long-poll blocks all other calls: raise %s of the daemon",
                                  daemon->client.program.for_more_calls);
    if (daemon->longpoll_pause_ms > 0)
        log_no_longpoll(daemon, why.text);
    daemon->longpoll_pause_ms =
        backoff_next(daemon->longpoll_pause_ms, backend->config.return_after_ms, BLAMED_MAX_MS);
    daemon->longpoll_free_at = mono_after(now.mono, daemon->longpoll_pause_ms);
}

void templates_acquit_longpoll(struct coin_daemon *daemon, const struct call_slot *slot)
{
    // A call that had to wait may have got the thread of a long-poll whose answer is on its way.
    bool is_quick = daemon->answered_at.ms - slot->sent_at.ms < LONGPOLL_QUICK_MS;
    if (!is_quick || !has_open_longpoll(daemon) ||
        slot->sent_at.ms <= daemon->backend->templates.longpoll.sent_at.ms)
        return;
    daemon->longpoll_pause_ms = 0;
    daemon->longpoll_free_at.ms = 0;
}

void templates_doubt(const struct coin_daemon *daemon)
{
    struct templates_state *templates = &daemon->backend->templates;
    templates->is_doubted |= templates->daemon == daemon->index;
}

bool templates_are_awaited(const struct coin_daemon *daemon)
{
    const struct templates_state *templates = &daemon->backend->templates;
    return daemon->backend->active == daemon->index &&
           (daemon_call_is_pending(&templates->get.call) ||
            (has_open_longpoll(daemon) && templates->wait_ms == 0));
}

static void plan_longpoll(struct backend *backend, const struct block_template *block_template)
{
    struct templates_state *templates = &backend->templates;
    templates->next_height = block_template->height;
    memcpy(templates->longpoll_id, block_template->longpoll_id, sizeof(templates->longpoll_id));
    // A pause that is running must not be extended by refreshes.
    if (templates->longpoll_at.ms == MONO_NEVER.ms)
        templates->longpoll_at = net_loop_now(backend->loop).mono;
}

// After a change of daemon the new one may lag behind, and an address can lead to several daemons,
// one of which reported the tip of the provisional template. An older tip is ignored while the
// current work is safe; otherwise miners would get stale work.
static bool is_step_back(struct backend *backend, const struct block_template *fresh)
{
    const struct templates_state *templates = &backend->templates;
    if (templates->current == nullptr || templates->is_doubted ||
        fresh->height >= templates->current->height)
        return false;
    if (templates->daemon != NO_DAEMON &&
        activation_disagrees(&backend->daemons[templates->daemon]))
        return false; // heights under other rules cannot be compared
    return templates->daemon != backend->active ||
           (templates->current->is_provisional &&
            hash_equal(&backend_active(backend)->tip, &templates->current->prev));
}

void templates_describe_oversized(const struct backend *backend, struct error *warning)
{
    const struct templates_state *templates = &backend->templates;
    const struct chain_params *params = backend->config.params;
    error_clear(warning);
    if (!templates->is_oversized || templates->current == nullptr || templates->daemon == NO_DAEMON)
        return;
    const struct daemon_client *client = &backend->daemons[templates->daemon].client;
    error_set(warning,
              "%s at %s offers more transactions than the node can process, so blocks are "
              "empty and earn no fees: add %s to its configuration and restart it",
              client->program.name, client->shown, params->daemon_size_option);
}

static void note_size(struct backend *backend, const struct block_template *fresh)
{
    struct templates_state *templates = &backend->templates;
    const char *daemon = backend_active(backend)->client.shown;
    bool was_oversized = templates->is_oversized;
    templates->is_oversized =
        backend->config.params->has_sorted_txs && fresh->txs_dropped > 0 && fresh->txs_count == 0;
    struct error warning;
    templates_describe_oversized(backend, &warning);
    if (templates->is_oversized && !was_oversized)
        log_event(backend->env->log, LOG_WARN, "backend",
                  "block template is too large, mining empty blocks", LOG_TEXT("daemon", daemon),
                  LOG_U64("transactions", fresh->txs_dropped), LOG_TEXT("problem", warning.text));
    if (was_oversized && !templates->is_oversized)
        log_event(backend->env->log, LOG_INFO, "backend", "block templates fit again",
                  LOG_TEXT("daemon", daemon));
}

static void apply_template(struct backend *backend, struct template_job *job)
{
    struct templates_state *templates = &backend->templates;
    struct block_template *fresh = job->block_template;
    struct mono_time now = net_loop_now(backend->loop).mono;
    bool is_first_of_session = !templates->has_session_prev;
    bool has_moved = !is_first_of_session && !hash_equal(&templates->session_prev, &fresh->prev);
    if (is_first_of_session || has_moved)
        templates->mismatch_since = MONO_NEVER;
    templates->has_seen_block |= has_moved;
    templates->has_session_prev = true;
    templates->session_prev = fresh->prev;
    plan_longpoll(backend, fresh);
    // A single slow template usually means only that the daemon has stalled briefly. So the shorter
    // of the last two durations counts, and the next template can clear the slow mark.
    int64_t took_ms = job->arrived_at.ms - job->asked_at.ms;
    int64_t pause_ms =
        REFRESH_FACTOR * (took_ms < templates->took_ms ? took_ms : templates->took_ms);
    templates->took_ms = took_ms;
    templates->refresh_at = mono_after(
        now, pause_ms > backend->config.refresh_ms ? pause_ms : backend->config.refresh_ms);
    if (is_step_back(backend, fresh))
        return;
    bool is_new_block = templates->current == nullptr || templates->current->is_provisional ||
                        !hash_equal(&templates->current->prev, &fresh->prev);
    // The same prev again confirms nothing, because a daemon without network repeats its last
    // template. Only a first template of a session or an answer to getbestblockhash confirms the
    // tip. A daemon accepts no block while it creates a template, however long that takes.
    if (is_new_block || is_first_of_session)
        templates->confirmed_at = job->arrived_at;
    block_template_release(templates->current);
    templates->current = block_template_hold(fresh);
    templates->daemon = backend->active;
    templates->asked_at = job->asked_at;
    templates->is_doubted = false;
    note_size(backend, fresh);
    coin_daemon_sent_template(&backend->daemons[backend->active]);
    if (is_new_block || is_first_of_session)
        submit_hurry(backend, backend_active(backend));
    if ((job->is_longpoll && job->asked_at.ms > templates->wanted_at.ms) ||
        hash_equal(&fresh->prev, &templates->wanted_tip))
        templates->wants_template = false; // this answers the pending request
    backend->events.template_changed(backend->events.context, fresh, is_new_block);
}

// The template dates from before the daemon's report of the tip that the current one builds on. It
// may belong to the previous tip, so it is ignored; a later request decides. A long-poll can have
// been answered before that report, however late it arrives.
static bool is_overtaken(const struct templates_state *templates, const struct template_job *job)
{
    const struct block_template *fresh = job->block_template;
    if (templates->current == nullptr)
        return false;
    bool is_older = job->asked_at.ms <= templates->asked_at.ms ||
                    (job->is_longpoll && templates->current->is_provisional);
    return is_older && fresh->height <= templates->current->height &&
           !hash_equal(&fresh->prev, &templates->current->prev);
}

static void accept_template(struct backend *backend, struct template_job *job)
{
    struct templates_state *templates = &backend->templates;
    if (job->number <= templates->applied)
        return; // a newer answer was parsed first
    if (is_overtaken(templates, job)) {
        backend_refresh(backend);
        return;
    }
    templates->applied = job->number;
    apply_template(backend, job);
}

static void describe_job(const struct template_job *job, const struct daemon_client *client,
                         struct error *error)
{
    if (!job->is_reply || job->reply.is_error) {
        daemon_describe_reply(client, job->status, "getblocktemplate",
                              job->is_reply ? &job->reply : nullptr, error);
        return;
    }
    if (job->result == TEMPLATE_RULES_UNKNOWN) {
        char rule[sizeof(job->rule)];
        rpc_copy_safe(job->rule, rule, sizeof(rule));
        daemon_describe_rule(client, rule, error);
        return;
    }
    error_set(error,
              "invalid block template from %s: %s (%s): check that it is an up-to-date %s on %s",
              client->shown, template_result_text(job->result),
              job->field != nullptr ? job->field : "-", client->program.name, job->params->name);
}

static void receive_job(struct backend *backend, struct template_job *job)
{
    struct templates_state *templates = &backend->templates;
    struct coin_daemon *daemon = backend_active(backend);
    bool is_good = job->is_reply && !job->reply.is_error && job->result == TEMPLATE_OK;
    if (job->is_longpoll) {
        // A long-poll that answers at once with an error or with an unchanged prev does not work.
        bool is_same_prev =
            is_good && hash_equal(&job->block_template->prev, &templates->longpoll_prev);
        bool is_useful = is_good && !(job->is_quick && is_same_prev);
        templates->longpoll_useless_count = is_useful ? 0 : templates->longpoll_useless_count + 1;
        struct mono_time now = net_loop_now(backend->loop).mono;
        int64_t pause_ms = is_useful ? 0 : is_good ? LONGPOLL_PAUSE_MS : POLL_ALONE_MS;
        templates->longpoll_at = mono_after(now, pause_ms);
        // A second long-poll may have been pending when long-polls were given up.
        if (backend_active(backend)->has_longpoll &&
            templates->longpoll_useless_count >= LONGPOLL_USELESS_MAX)
            give_up_longpoll(backend, is_good ? "it answers at once" : "it answers with errors");
    }
    if (is_good) {
        accept_template(backend, job);
        return;
    }
    if (job->is_longpoll) {
        templates->has_seen_block = false; // a proxy may have given it up, and answered itself
        templates->poll_at = net_loop_now(backend->loop).mono;
        return;
    }
    struct error error;
    describe_job(job, &daemon->client, &error);
    // A daemon has no peers yet when its download begins. Later, waiting does not help.
    bool lacks_peers = job->reply.is_error && job->reply.code == RPC_NOT_CONNECTED;
    bool is_waiting = lacks_peers ? daemon->is_syncing
                                  : job->reply.is_error && job->reply.code == RPC_STILL_SYNCING;
    coin_daemon_fail(daemon, is_waiting ? DAEMON_SYNCING : DAEMON_DOWN, error.text, true);
    daemon->error.code = lacks_peers ? ERROR_NO_PEERS : ERROR_OTHER;
}

// Runs on the other thread.
static void parse_job(void *data, struct net_call *)
{
    struct template_job *job = data;
    const char *text = (const char *)job->body.data;
    struct json *json = json_parse(text, job->body.size, LIMIT_RPC_TOKENS);
    job->is_reply = json != nullptr && rpc_read_reply(json_root(json), &job->reply);
    if (job->is_reply && !job->reply.is_error)
        job->result = block_template_parse(job->params, job->reply.result, &job->needs,
                                           &job->block_template, &job->field);
    if (job->result == TEMPLATE_RULES_UNKNOWN)
        block_template_unknown_rule(job->reply.result, job->rule);
    json_free(json);
    buffer_clear(&job->body);
}

static void free_job(void *data)
{
    struct template_job *job = data;
    block_template_release(job->block_template);
    buffer_clear(&job->body);
    free(job);
}

static void on_job_done(void *context, void *data)
{
    struct backend *backend = context;
    struct template_job *job = data;
    backend->parser_jobs--;
    if (backend->templates.get_job == job)
        backend->templates.get_job = nullptr;
    if (job->session == backend->templates.session && backend->active != NO_DAEMON)
        receive_job(backend, job);
    backend_wake(backend);
    free_job(job);
}

static bool parse(struct backend *backend, const struct call_slot *slot,
                  const struct daemon_answer *answer)
{
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    bool is_longpoll = slot == &templates->longpoll;
    struct template_job *job = memory_new(1, sizeof(*job));
    job->body = *answer->body;
    job->session = templates->session;
    job->number = ++templates->answers_count;
    // The answer to a long-poll dates from its arrival, not from the request.
    job->asked_at = is_longpoll ? now : slot->sent_at;
    job->arrived_at = now;
    job->is_longpoll = is_longpoll;
    job->is_quick = now.ms - slot->sent_at.ms < LONGPOLL_QUICK_MS;
    job->status = answer->status;
    job->params = backend->config.params;
    job->needs = (struct coinbase_needs){.weight = backend->config.coinbase_weight,
                                         .sigops = backend->config.coinbase_sigops};
    const struct net_task task = {.run = parse_job,
                                  .done = on_job_done,
                                  .free_data = free_job,
                                  .context = backend,
                                  .data = job};
    if (!net_lane_submit(backend->parser, &task)) {
        free(job);
        return false;
    }
    backend->parser_jobs++;
    *answer->body = buffer_init(LIMIT_RPC_REPLY_SIZE); // the job owns its memory now
    templates->get_job = is_longpoll ? templates->get_job : job;
    return true;
}

static void on_template(void *context, const struct daemon_answer *answer)
{
    struct coin_daemon *daemon = context;
    struct backend *backend = daemon->backend;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (answer->body == nullptr) {
        // A successful probe does not prove that templates work again.
        coin_daemon_unanswered(daemon, answer, !answer->is_unreachable);
        return;
    }
    coin_daemon_answered(daemon, &backend->templates.get);
    if (answer->duration_ms < backend->config.request_timeout_ms)
        coin_daemon_mark_slow(daemon, false);
    bool is_taken = parse(backend, &backend->templates.get, answer);
    if (!is_taken && backend->parser_jobs == 0)
        coin_daemon_fail(daemon, DAEMON_DOWN,
                         "shoal cannot read templates, because it " SHORTAGE_OF_THREADS, true);
    else if (!is_taken) // too many jobs: retry later
        backend->templates.refresh_at = mono_after(now, POLL_ALONE_MS);
    backend_wake(backend);
}

static void on_longpoll(void *context, const struct daemon_answer *answer)
{
    const struct coin_daemon *daemon = context;
    struct backend *backend = daemon->backend;
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    if (answer->body != nullptr && parse(backend, &templates->longpoll, answer)) {
        templates->longpoll_at = MONO_NEVER; // the next one needs the id of this answer
    } else {
        // It waited long enough, or the daemon is down: the poll shows which.
        templates->has_seen_block = false;
        templates->longpoll_at = mono_after(now, POLL_ALONE_MS);
        templates->poll_at = now;
    }
    backend_wake(backend);
}

static void request_template(struct backend *backend, struct call_slot *slot)
{
    const struct backend_config *config = &backend->config;
    struct coin_daemon *daemon = backend_active(backend);
    bool is_longpoll = slot == &backend->templates.longpoll;
    struct json_writer *writer = call_slot_begin(slot, "getblocktemplate");
    json_begin_object(writer, nullptr);
    json_begin_array(writer, "capabilities");
    json_write_text(writer, nullptr, "coinbasevalue");
    json_write_text(writer, nullptr, "longpoll");
    json_end_array(writer);
    daemon_write_rules(&daemon->client, writer);
    if (is_longpoll)
        json_write_text(writer, "longpollid", backend->templates.longpoll_id);
    json_end_object(writer);
    call_slot_send(slot, daemon,
                   is_longpoll ? config->longpoll_timeout_ms : backend_long_timeout_ms(backend),
                   is_longpoll ? on_longpoll : on_template, true);
}

static struct mono_time unsafe_at(const struct backend *backend)
{
    const struct templates_state *templates = &backend->templates;
    return templates->current == nullptr
               ? MONO_NEVER
               : mono_min(mono_after(templates->confirmed_at, backend->config.unsafe_after_ms),
                          mono_after(templates->asked_at, backend->config.template_age_max_ms));
}

// True if the daemon of the current template has headers beyond it, and no other daemon has taken
// over.
static bool is_outdated(const struct backend *backend)
{
    const struct templates_state *templates = &backend->templates;
    if (templates->current == nullptr || templates->daemon == NO_DAEMON ||
        backend->active != NO_DAEMON)
        return false;
    const struct coin_daemon *daemon = &backend->daemons[templates->daemon];
    return daemon->backlog.is_too_long && templates->current->height < daemon->headers_height;
}

static void watch_safety(struct backend *backend, struct now now)
{
    struct templates_state *templates = &backend->templates;
    if (now.mono.ms < unsafe_at(backend).ms && !is_outdated(backend))
        return;
    struct error reason;
    const char *error =
        backend->daemons[templates->daemon == NO_DAEMON ? 0 : templates->daemon].error.text;
    int64_t confirmed_ms = now.mono.ms - templates->confirmed_at.ms;
    bool is_confirmed = confirmed_ms < backend->config.unsafe_after_ms;
    int64_t age = is_confirmed ? now.mono.ms - templates->asked_at.ms : confirmed_ms;
    error_set(&reason, "%s for %lld s%s%s",
              is_confirmed ? "no template from a full node" : "tip not confirmed by a full node",
              (long long)age / 1000, error[0] != '\0' ? ": " : "", error);
    block_template_release(templates->current);
    templates->current = nullptr;
    if (!daemon_call_is_pending(&templates->get.call))
        backend_refresh(backend);
    backend->events.work_unsafe(backend->events.context, reason.text);
}

static void note_slow_template(struct backend *backend, struct now now)
{
    struct templates_state *templates = &backend->templates;
    if (!daemon_call_is_pending(&templates->get.call) || !mono_is_due(templates->late_at, now))
        return;
    templates->late_at = mono_after(now.mono, backend->config.request_timeout_ms);
    if (mono_is_due(backend_active(backend)->proposal_until, now))
        coin_daemon_mark_slow(backend_active(backend), true);
}

static void watch_tip(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    switch (tip_choose_watch(backend)) {
    case TIP_POLL:
        break;
    case TIP_WAIT:
        templates->longpoll_at = MONO_NEVER;
        tip_wait(backend);
        break;
    case TIP_LONGPOLL:
        if (templates->longpoll_id[0] == '\0') {
            give_up_longpoll(backend, "its templates have no longpollid");
            break;
        }
        templates->longpoll_at = MONO_NEVER;
        templates->longpoll_prev = templates->session_prev;
        templates->wait_ms = 0;
        request_template(backend, &templates->longpoll);
        break;
    }
}

void templates_tick(struct backend *backend, struct now now)
{
    struct templates_state *templates = &backend->templates;
    watch_safety(backend, now);
    note_slow_template(backend, now);
    bool wants_template = templates->wants_template || mono_is_due(templates->refresh_at, now);
    // While the daemon creates a template it answers nothing else, so the header goes first.
    if (backend->active != NO_DAEMON && wants_template && backend->headers.phase != HEADERS_BACK &&
        !daemon_call_is_pending(&templates->get.call) && templates->get_job == nullptr) {
        templates->wants_template = false;
        templates->refresh_at = MONO_NEVER; // until the answer arrives
        templates->late_at = mono_after(now.mono, backend->config.request_timeout_ms);
        request_template(backend, &templates->get);
    }
    bool wants_poll = templates->wants_poll || mono_is_due(templates->poll_at, now);
    if (backend->active != NO_DAEMON && wants_poll &&
        !daemon_call_is_pending(&templates->poll.call))
        tip_poll(backend);
    if (backend->active != NO_DAEMON && mono_is_due(templates->longpoll_at, now) &&
        !daemon_call_is_pending(&templates->longpoll.call))
        watch_tip(backend);
}

void backend_use_provisional(struct backend *backend, struct block_template *block_template)
{
    struct templates_state *templates = &backend->templates;
    assert(block_template->is_provisional);
    block_template_release(templates->current);
    templates->current = block_template_hold(block_template);
    templates->daemon = backend->active;
    templates->asked_at = templates->reported_at;
    templates->confirmed_at = templates->reported_at;
}

void templates_add_deadlines(const struct backend *backend, struct mono_time *next, struct now now)
{
    const struct templates_state *templates = &backend->templates;
    deadline_add(next, unsafe_at(backend), now);
    if (backend->active != NO_DAEMON) {
        deadline_add(next, templates->refresh_at, now);
        deadline_add(next, templates->poll_at, now);
        deadline_add(next, templates->longpoll_at, now);
        deadline_add(next, backend->daemons[backend->active].longpoll_free_at, now);
    }
    if (daemon_call_is_pending(&templates->get.call))
        deadline_add(next, templates->late_at, now);
}

void templates_clear(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    call_slot_clear(&templates->get);
    call_slot_clear(&templates->longpoll);
    call_slot_clear(&templates->poll);
    block_template_release(templates->current);
    templates->current = nullptr;
}
