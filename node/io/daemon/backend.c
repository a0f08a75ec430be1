#include "node/io/daemon/internal.h"
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/base/memory.h"
#include "node/io/net/cores.h"

#define CALL_BODY_MAX           65536
#define JOBS_MAX                64
#define COINBASE_WEIGHT_DEFAULT 40000
#define COINBASE_SIGOPS_DEFAULT 1000

int64_t backend_back_off(struct backend *backend, int64_t *backoff_ms)
{
    const struct backend_config *config = &backend->config;
    int64_t wait_ms = backoff_next(*backoff_ms, config->backoff_min_ms, config->backoff_max_ms);
    *backoff_ms = wait_ms;
    return wait_ms - (int64_t)env_random_below(backend->env, (uint64_t)wait_ms / 2 + 1);
}

void backend_wake(struct backend *backend)
{
    backend->is_woken = true;
    net_timer_start(backend->timer, net_loop_now(backend->loop).mono);
}

static void call_slot_init(struct call_slot *slot)
{
    slot->body = buffer_init(CALL_BODY_MAX);
}

void call_slot_clear(struct call_slot *slot)
{
    daemon_call_cancel(&slot->call);
    buffer_clear(&slot->body);
}

struct json_writer *call_slot_begin(struct call_slot *slot, const char *method)
{
    buffer_reset(&slot->body);
    slot->writer = json_writer_init(&slot->body);
    rpc_begin_call(&slot->writer, 1, method);
    return &slot->writer;
}

void call_slot_send(struct call_slot *slot, struct coin_daemon *daemon, int64_t timeout_ms,
                    daemon_answered *answered, bool is_template_fault)
{
    struct error error;
    const struct daemon_call_spec spec = {.body = &slot->body,
                                          .timeout_ms = timeout_ms,
                                          .answered = answered,
                                          .context = daemon,
                                          .cut_size = slot->cut_size};
    rpc_end_call(&slot->writer);
    slot->sent_at = net_loop_now(daemon->backend->loop).mono;
    if (!daemon_call_start(&slot->call, &daemon->client, &spec, &error))
        coin_daemon_fail(daemon, DAEMON_DOWN, error.text, is_template_fault);
}

struct coin_daemon *backend_active(struct backend *backend)
{
    return backend->active == NO_DAEMON ? nullptr : &backend->daemons[backend->active];
}

void backend_leave_active(struct backend *backend)
{
    if (backend->active == NO_DAEMON)
        return;
    templates_end_session(backend);
    backend->active = NO_DAEMON;
    headers_interrupt(backend);
    many_cancel(&backend->query.many);
    daemon_call_cancel(&backend->query.block.call);
    backend_wake(backend);
}

// Whether this daemon, which has at least the rank that is sought, replaces the active one.
static bool replaces(const struct coin_daemon *daemon, const struct coin_daemon *active,
                     enum daemon_rank sought, struct now now)
{
    enum daemon_rank rank = coin_daemon_rank(active);
    // Changing daemons cancels the pending request for a template. So a slow daemon is not given up
    // for one that is slow too, or that passes its probes but gives no templates: no template would
    // ever arrive.
    if (rank == RANK_SLOW && sought == RANK_SLOW)
        return false;
    bool is_needed = rank > sought && !(rank <= RANK_DISAGREES && daemon->is_template_fault);
    return is_needed || coin_daemon_is_trusted(daemon, now);
}

// Returns the first daemon of the best rank, unless the active one stays in use.
static size_t find_best(struct backend *backend, struct now now)
{
    const struct coin_daemon *active = backend_active(backend);
    for (enum daemon_rank sought = RANK_GOOD; sought < RANK_FAILED; sought++) {
        for (size_t i = 0; i < backend->config.daemons_count; i++) {
            const struct coin_daemon *daemon = &backend->daemons[i];
            if (coin_daemon_rank(daemon) <= sought &&
                (active == nullptr || daemon == active || replaces(daemon, active, sought, now)))
                return i;
        }
    }
    return NO_DAEMON;
}

// At the start, waits a little for a preferred daemon that answers later than another one.
static bool should_wait(const struct backend *backend, size_t chosen, struct now now)
{
    if (backend->templates.session > 0 ||
        now.mono.ms - backend->started_at.ms >= backend->config.connect_timeout_ms)
        return false;
    for (size_t i = 0; i < chosen && i < backend->config.daemons_count; i++) {
        if (backend->daemons[i].state == DAEMON_CHECKING)
            return true;
    }
    return false;
}

static void choose(struct backend *backend, struct now now)
{
    size_t chosen = find_best(backend, now);
    if (chosen == NO_DAEMON || chosen == backend->active || should_wait(backend, chosen, now))
        return;
    backend_leave_active(backend);
    backend->active = chosen;
    // A syncing daemon is chosen again and again for days, and refuses each template. These retries
    // are not logged.
    if (!backend->daemons[chosen].is_template_fault)
        log_event(backend->env->log, LOG_INFO, "backend", "using this coin daemon for templates",
                  LOG_TEXT("daemon", backend->daemons[chosen].client.shown),
                  LOG_I64("height", backend->daemons[chosen].height));
    templates_begin_session(backend);
}

void deadline_add(struct mono_time *next, struct mono_time deadline, struct now now)
{
    if (deadline.ms > now.mono.ms)
        *next = mono_min(*next, deadline);
}

static struct mono_time next_deadline(const struct backend *backend, struct now now)
{
    struct mono_time next = MONO_NEVER;
    const struct backend_config *config = &backend->config;
    templates_add_deadlines(backend, &next, now);
    submit_add_deadlines(backend, &next, now);
    deadline_add(&next, backend->headers.retry_at, now);
    deadline_add(&next, mono_after(backend->started_at, config->connect_timeout_ms), now);
    for (size_t i = 0; i < config->daemons_count; i++) {
        const struct coin_daemon *daemon = &backend->daemons[i];
        deadline_add(&next, daemon->probe_at, now);
        if (i < backend->active) { // when it is trusted again
            deadline_add(&next, mono_after(daemon->good_since, config->return_after_ms), now);
        }
    }
    return next;
}

static void backend_tick(void *context, struct now now)
{
    struct backend *backend = context;
    backend->is_woken = false;
    if (backend->is_left) {
        struct mono_time next = MONO_NEVER;
        submit_tick(backend, now);
        submit_add_deadlines(backend, &next, now);
        if (!backend->is_woken)
            net_timer_start(backend->timer, next);
        return;
    }
    for (size_t i = 0; i < backend->config.daemons_count; i++)
        probe_tick(&backend->daemons[i], now);
    choose(backend, now);
    submit_tick(backend, now);
    headers_tick(backend, now);
    templates_tick(backend, now);
    if (!backend->is_woken)
        net_timer_start(backend->timer, next_deadline(backend, now));
}

static void fill_default(int64_t *value, int64_t normal)
{
    if (*value == 0)
        *value = normal;
}

static void fill_defaults(struct backend_config *config)
{
    fill_default(&config->poll_ms, 5000);
    fill_default(&config->probe_ms, 10000);
    fill_default(&config->refresh_ms, 30000);
    fill_default(&config->unsafe_after_ms, 60000);
    fill_default(&config->template_age_max_ms, 300000);
    fill_default(&config->behind_after_ms, 20000);
    fill_default(&config->return_after_ms, 300000);
    fill_default(&config->connect_timeout_ms, 3000);
    fill_default(&config->request_timeout_ms, 10000);
    fill_default(&config->template_timeout_ms, 30000);
    fill_default(&config->longpoll_timeout_ms, 600000);
    fill_default(&config->backoff_min_ms, 1000);
    fill_default(&config->backoff_max_ms, 5000);
    fill_default(&config->submit_for_ms, 600000);
    if (config->coinbase_weight == 0)
        config->coinbase_weight = COINBASE_WEIGHT_DEFAULT;
    if (config->coinbase_sigops == 0)
        config->coinbase_sigops = COINBASE_SIGOPS_DEFAULT;
}

static bool init_daemon(struct backend *backend, size_t i, struct error *error)
{
    struct coin_daemon *daemon = &backend->daemons[i];
    if (!daemon_client_init(&daemon->client, &backend->config.daemons[i], backend->config.params,
                            error))
        return false;
    daemon->client.http = backend->http;
    daemon->client.connect_timeout_ms = backend->config.connect_timeout_ms;
    daemon->backend = backend;
    daemon->index = i;
    daemon->probe_at = backend->started_at;
    daemon->good_since = backend->started_at;
    daemon->behind_since = MONO_NEVER;
    daemon->height = -1;
    daemon->stall = (struct stall_watch){.moved_at = backend->started_at, .proven_at = MONO_NEVER};
    daemon->latency_ms = -1;
    daemon->answered_at = MONO_NEVER;
    daemon->has_batch = true;
    daemon->has_longpoll = true;
    daemon->is_unasked = true;
    call_slot_init(&daemon->probe);
    call_slot_init(&daemon->version_call);
    return true;
}

static void init_parts(struct backend *backend)
{
    struct templates_state *templates = &backend->templates;
    call_slot_init(&templates->get);
    call_slot_init(&templates->longpoll);
    call_slot_init(&templates->poll);
    many_init(&backend->headers.many);
    many_init(&backend->query.many);
    call_slot_init(&backend->query.block);
    backend->headers.retry_at = MONO_NEVER;
    backend->headers.first = -1;
    templates->refresh_at = MONO_NEVER;
    templates->poll_at = MONO_NEVER;
    templates->longpoll_at = MONO_NEVER;
    templates->mismatch_since = MONO_NEVER;
    backend->active = NO_DAEMON;
    backend->started_at = net_loop_now(backend->loop).mono;
}

static bool make_parts(struct backend *backend, struct error *error)
{
    error_set(error, "the system lacks resources for the HTTP client");
    backend->http = http_client_new(backend->loop);
    // With two threads, the answer to a long-poll need not wait while another template is parsed.
    // They yield only on a single core, which the loop needs. On others, a low priority would make
    // miners wait for whichever program shares the parser's core, such as the full node.
    backend->parser = net_lane_new(
        &(struct net_lane_options){.loop = backend->loop,
                                   .load_max = JOBS_MAX,
                                   .threads_max = 2,
                                   .is_low_priority = net_loop_cores(backend->loop) == 1,
                                   .reserves_cores = true});
    backend->timer = net_timer_new(backend->loop, backend_tick, backend);
    if (backend->http == nullptr)
        return false;
    size_t count = backend->config.daemons_count;
    if (count == 0 || count > LIMIT_DAEMONS) {
        error_set(error, "%zu full nodes configured; 1 to %d are supported", count, LIMIT_DAEMONS);
        backend->config.daemons_count = 0;
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (!init_daemon(backend, i, error))
            return false;
    }
    return true;
}

// Once the C library has freed a large template or document, it would by default keep up to 64 MB
// for each thread. An unsorted template's buffer of 8 MiB stays, because mapping it anew delays
// that template's first job by 3 ms. Templates with sorted transactions can be many times larger.
static void return_large_memory_at_once(const struct chain_params *params)
{
    int size = (params->has_sorted_txs ? 1 : 9) << 20;
    mallopt(M_MMAP_THRESHOLD, size);
    mallopt(M_TRIM_THRESHOLD, 2 * size);
}

struct backend *backend_new(struct net_loop *loop, const struct env *env,
                            const struct backend_config *config,
                            const struct backend_events *events, struct error *error)
{
    struct backend *backend = memory_new(1, sizeof(*backend));
    backend->loop = loop;
    backend->env = env;
    backend->config = *config;
    backend->events = *events;
    fill_defaults(&backend->config);
    return_large_memory_at_once(config->params);
    init_parts(backend);
    if (!make_parts(backend, error)) {
        backend_free(backend);
        return nullptr;
    }
    memset(backend->config.daemons, 0, sizeof(backend->config.daemons));
    backend_wake(backend);
    return backend;
}

void backend_free(struct backend *backend)
{
    if (backend == nullptr)
        return;
    submit_clear(backend);
    templates_clear(backend);
    many_clear(&backend->headers.many);
    many_clear(&backend->query.many);
    call_slot_clear(&backend->query.block);
    for (size_t i = 0; i < LIMIT_DAEMONS; i++) {
        call_slot_clear(&backend->daemons[i].probe);
        call_slot_clear(&backend->daemons[i].version_call);
        daemon_client_clear(&backend->daemons[i].client);
    }
    http_client_free(backend->http);
    (void)net_lane_free(backend->parser, NET_LANE_FOREVER);
    net_timer_free(backend->timer);
    free(backend);
}

void backend_continue(struct backend *backend, struct block_template *block_template)
{
    struct templates_state *templates = &backend->templates;
    templates->current = block_template_hold(block_template);
    templates->daemon = NO_DAEMON;
    templates->asked_at = templates->confirmed_at = net_loop_now(backend->loop).mono;
    backend_wake(backend);
}

void backend_take_over(struct backend *backend, struct backend *old)
{
    if (backend != nullptr && old->templates.current != nullptr) {
        struct templates_state *templates = &backend->templates;
        backend_continue(backend, old->templates.current);
        templates->asked_at = old->templates.asked_at;
        templates->confirmed_at = old->templates.confirmed_at;
    }
    backend_leave_active(old);
    templates_clear(old);
    for (size_t i = 0; i < old->config.daemons_count; i++) {
        call_slot_clear(&old->daemons[i].probe);
        call_slot_clear(&old->daemons[i].version_call);
    }
    old->is_left = true;
    backend_wake(old);
}

void backend_set_first_sync(struct backend *backend, bool is_on)
{
    backend->is_in_first_sync = is_on;
}

void backend_set_polling(struct backend *backend, int64_t poll_ms, int64_t unsafe_after_ms)
{
    struct templates_state *templates = &backend->templates;
    struct mono_time now = net_loop_now(backend->loop).mono;
    struct backend_config *config = &backend->config;
    if (config->poll_ms == poll_ms && config->unsafe_after_ms == unsafe_after_ms)
        return;
    config->poll_ms = poll_ms;
    config->unsafe_after_ms = unsafe_after_ms;
    backend_wake(backend);
    if (backend->active == NO_DAEMON)
        return;
    // The last poll may be older than a shorter limit. The next one is due now.
    templates->confirmed_at = now;
    if (templates->poll_at.ms != MONO_NEVER.ms)
        templates->poll_at = now;
}
