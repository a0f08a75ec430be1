// The document "status": a summary of the whole node, with its most important problem.
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/mining/handshakes.h"
#include "node/coin/pow/target.h"
#include "node/api/documents/report_parts.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/base/text/units.h"

// Links over which the pool's hashrate is measured.
#define RATE_LINKS 60

static void write_pool(const struct report_sources *sources, struct json_writer *writer)
{
    json_begin_object(writer, "pool");
    json_write_text(writer, "name", sources->pool->name);
    report_write_id(writer, "id", &sources->pool->id);
    json_write_text(writer, "chain", sources->pool->chain->name);
    json_write_text(writer, "algorithm", pow_algorithm(sources->pool->chain->pow)->name);
    json_write_text(writer, "coin", sources->pool->chain->coin);
    if (sources->pool->aux_chain != NULL) {
        json_write_text(writer, "aux_chain", sources->pool->aux_chain->params.name);
        json_write_text(writer, "aux_coin", sources->pool->aux_chain->params.coin);
    }
    json_end_object(writer);
}

double report_pool_hashrate(const struct report_sources *sources, const struct link_view *tip)
{
    // The links after this one took the time since it. The duration of link 1 is unknown, because
    // link 0 has the time of the pool file.
    uint32_t first = tip->height > RATE_LINKS ? tip->height - RATE_LINKS : 1;
    struct link_view link;
    double work = 0;
    for (uint32_t height = tip->height; height > first; height--) {
        if (sharechain_link_at(sources->sharechain, height, &link))
            work += u256_to_double(&link.credits);
    }
    bool has_first = sharechain_link_at(sources->sharechain, first, &link);
    return has_first && tip->time > link.time ? work / (tip->time - link.time) : 0;
}

static void write_sharechain(const struct report_sources *sources, struct json_writer *writer)
{
    struct link_view tip;
    struct sharechain_counts counts;
    sharechain_tip(sources->sharechain, &tip);
    sharechain_counts(sources->sharechain, &counts);
    json_begin_object(writer, "tip");
    json_write_u64(writer, "height", tip.height);
    report_write_id(writer, "id", &tip.id);
    json_write_u64(writer, "time", tip.time);
    report_write_u256(writer, "work", &tip.work);
    json_write_u64(writer, "grains", tip.grains_count);
    json_write_i64(writer, "block_height", tip.tip_height);
    report_write_block_id(writer, "block", &tip.tip);
    json_end_object(writer);
    json_write_estimate(writer, "pool_hashrate", report_pool_hashrate(sources, &tip));
    json_begin_object(writer, "counts");
    json_write_u64(writer, "links", counts.links);
    json_write_u64(writer, "shares", counts.shares);
    json_write_u64(writer, "shares_loose", counts.loose);
    json_write_u64(writer, "headers", counts.headers);
    json_write_u64(writer, "scripts", counts.scripts);
    json_write_u64(writer, "waiting", counts.waiting);
    json_write_u64(writer, "waiting_bytes", counts.waiting_bytes);
    json_end_object(writer);
    json_begin_object(writer, "found");
    json_write_u64(writer, "shares", sources->own_shares->count);
    json_write_u64(writer, "links", sources->own_shares->links);
    json_write_u64(writer, "blocks", blocks_count(sources->blocks, false));
    json_write_u64(writer, "solo_blocks", blocks_count(sources->blocks, true));
    json_end_object(writer);
}

static size_t count_ready(const struct backend_view *view)
{
    size_t count = 0;
    for (size_t i = 0; i < view->daemons_count; i++)
        count += view->daemons[i].state == DAEMON_READY ? 1 : 0;
    return count;
}

// Member "aux_tips"; nothing in a pool without an auxiliary chain.
static void write_aux_tips(const struct report_sources *sources, struct json_writer *writer)
{
    if (sources->pool->aux_chain == NULL)
        return;
    struct aux_tips tips = aux_book_tips(sources->aux_book);
    json_begin_object(writer, "aux_tips");
    json_write_estimate(writer, "known", tips.known);
    json_write_estimate(writer, "unknown", tips.unknown);
    json_write_estimate(writer, "none", tips.none);
    json_end_object(writer);
}

static void write_daemons(const struct report_sources *sources, struct json_writer *writer)
{
    struct backend_view view;
    backend_get_view(sources->daemons->backend, &view);
    const char *active = NULL;
    for (size_t i = 0; i < view.daemons_count; i++) {
        if (view.daemons[i].is_active)
            active = view.daemons[i].url;
    }
    json_begin_object(writer, "daemons");
    json_write_u64(writer, "configured", view.daemons_count);
    json_write_u64(writer, "ready", count_ready(&view));
    json_write_text(writer, "active", active);
    json_write_bool(writer, "has_work", view.has_work);
    json_write_i64(writer, "template_height", view.template_height);
    json_write_i64(writer, "template_age_ms", view.template_age_ms);
    json_write_i64(writer, "confirmed_ms_ago", view.confirmed_ms_ago);
    json_write_u64(writer, "submissions_open", view.submissions_count);
    json_end_object(writer);
}

// Blocks until credits are paid; -1 while nothing is credited. The first links of a pool may credit
// nothing: those found after more than five blocks without a link.
static int64_t solo_blocks_left(const struct report_sources *sources, const struct mint *mint)
{
    struct hash256 epoch = report_epoch(sources, mint);
    struct link_view link = {.height = 0};
    sharechain_link(sources->sharechain, &epoch, &link);
    while (sharechain_link_at(sources->sharechain, link.height + 1, &link)) {
        int64_t left = link.tip_height + REPORT_EPOCH_BLOCKS - (mint->height - 1);
        if (!u256_is_zero(&link.credits))
            return left > 0 ? left : 0;
    }
    return -1;
}

// For a job that credits nothing until the next link: the pool is new, or found no link for long.
static void explain_detached(const struct report_sources *sources, const struct mint *mint,
                             char *out, size_t size)
{
    char when[UNITS_TEXT_SIZE + 40] = "";
    char duration[UNITS_TEXT_SIZE];
    struct link_view tip;
    sharechain_tip(sources->sharechain, &tip);
    struct u256 work = target_work(&mint->link_target);
    double link_s = u256_to_double(&work) / report_forecast_hashrate(sources);
    if (link_s >= 1 && link_s < 1e9) {
        units_duration((int64_t)link_s, duration);
        snprintf(when, sizeof(when), ", expected in about %s at this hashrate", duration);
    }
    snprintf(out, size,
             tip.height == 0
                 ? "This pool is new. It records work from its first link on%s. Until then a "
                   "block pays only the miner that finds it."
                 : "The pool has found no link for more than five blocks. It records work again "
                   "from the next link on%s. Until then a block pays only the miner that finds it.",
             when);
}

static void explain_job(const struct report_sources *sources, const struct mint *mint, char *out,
                        size_t size)
{
    int64_t left = mint->is_solo ? solo_blocks_left(sources, mint) : 0;
    if (mint->is_detached)
        explain_detached(sources, mint, out, size);
    else if (mint->is_solo && left < 0)
        snprintf(
            out, size,
            "No work is recorded yet; the next link records it. Shared payouts start six blocks "
            "later. Until then a block pays only the miner that finds it.");
    else if (mint->is_solo)
        snprintf(out, size,
                 "Shared payouts start in about %" PRId64
                 " block%s. Until then a block pays only the miner that finds it. Current work is "
                 "recorded and paid later.",
                 left, left == 1 ? "" : "s");
    else
        snprintf(out, size, "The next block pays %zu address%s recent work.",
                 payout_plan_count(mint->plan),
                 payout_plan_count(mint->plan) == 1 ? " for its" : "es for their");
}

// The average time in which the pool finds a block with these bits; 0: unknown bits.
static void write_expected(const struct report_sources *sources, uint32_t bits,
                           struct json_writer *writer)
{
    double work = payout_block_work(bits);
    json_write_estimate(writer, "expected_s",
                        work > 0 ? work / report_forecast_hashrate(sources) : NAN);
}

// Member "aux": the block of the auxiliary chain that the same work can find.
static void write_aux_job(const struct report_sources *sources, const struct mint *mint,
                          struct json_writer *writer)
{
    json_begin_object(writer, "aux");
    report_write_nonzero(writer, "height", mint->aux_work.height);
    report_write_sats(writer, "value_sats", mint->aux_work.value);
    json_write_u64(writer, "outputs", mint->is_aux_solo ? 1 : payout_plan_count(mint->aux_plan));
    json_write_bool(writer, "is_solo", mint->is_aux_solo);
    write_expected(sources, mint->aux_work.bits, writer);
    json_end_object(writer);
}

static void write_job(const struct report_sources *sources, struct json_writer *writer)
{
    const struct mint *mint = sources->work->mint;
    if (mint == NULL || hash_is_zero(&sources->work->prev)) {
        json_write_null(writer, "job");
        return;
    }
    char sentence[320];
    explain_job(sources, mint, sentence, sizeof(sentence));
    json_begin_object(writer, "job");
    json_write_i64(writer, "height", mint->height);
    report_write_block_id(writer, "prev", &mint->prev);
    report_write_sats(writer, "value_sats", mint->coinbase_value);
    json_write_u64(writer, "link_height", mint->info.link_height);
    json_write_u64(writer, "grains", mint->grains_count);
    json_write_u64(writer, "outputs", mint->is_solo ? 1 : payout_plan_count(mint->plan));
    json_write_bool(writer, "is_solo", mint->is_solo);
    json_write_bool(writer, "is_detached", mint->is_detached);
    if (mint->is_solo && !mint->is_detached)
        json_write_i64(writer, "solo_blocks_left", solo_blocks_left(sources, mint));
    else
        json_write_null(writer, "solo_blocks_left");
    json_write_text(writer, "explanation", sentence);
    const struct block_template *block_template = sources->work->block_template;
    write_expected(sources, block_template == NULL ? 0 : block_template->bits, writer);
    if (mint->has_aux_work)
        write_aux_job(sources, mint, writer);
    json_end_object(writer);
}

static void write_store(const struct report_sources *sources, struct json_writer *writer)
{
    static const char *const names[] = {[STORE_HEALTHY] = "healthy",
                                        [STORE_DISK_FULL] = "disk_full",
                                        [STORE_DISK_ERROR] = "disk_error"};
    char text[256];
    store_health_text(sources->store, text, sizeof(text));
    json_begin_object(writer, "store");
    json_write_text(writer, "health", names[store_health(sources->store)]);
    json_write_text(writer, "problem", text[0] == '\0' ? NULL : text);
    json_write_u64(writer, "pending_bytes", store_pending_bytes(sources->store));
    json_end_object(writer);
}

static void write_stratum(const struct report_sources *sources, struct json_writer *writer)
{
    struct stratum_totals totals;
    stratum_totals(sources->stratum, net_loop_now(sources->loop), &totals);
    json_begin_object(writer, "stratum");
    json_write_bool(writer, "is_paused", totals.is_paused);
    json_write_text(writer, "pause_reason", totals.is_paused ? totals.pause_reason : NULL);
    json_write_text(writer, "pause_effect", totals.is_paused ? report_pause_effect(sources) : NULL);
    json_write_bool(writer, "is_drained", work_drain_reason(sources->work) != NULL);
    json_begin_array(writer, "ports");
    for (size_t i = 0; i < sources->miners->listeners_count; i++) {
        if (net_listener_port(sources->miners->listeners[i]) != 0) // else a Unix socket
            json_write_u64(writer, NULL, net_listener_port(sources->miners->listeners[i]));
    }
    json_end_array(writer);
    json_write_text(writer, "authority_key", handshakes_authority(sources->miners->handshakes));
    json_write_u64(writer, "sessions", totals.sessions);
    json_write_u64(writer, "sessions_authorized", totals.sessions_authorized);
    json_write_u64(writer, "sessions_parked", totals.sessions_parked);
    json_write_estimate(writer, "hashrate_1m", totals.hashrate_1m);
    json_write_estimate(writer, "hashrate_10m", totals.hashrate_10m);
    json_write_estimate(writer, "hashrate_1h", totals.hashrate_1h);
    json_begin_object(writer, "shares");
    for (unsigned i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        json_write_u64(writer, stratum_verdict_text((enum stratum_verdict)i), totals.shares[i]);
    json_end_object(writer);
    json_write_u64(writer, "grains", totals.grains);
    json_write_u64(writer, "blocks", totals.blocks);
    json_write_u64(writer, "answers_held", totals.answers_held);
    json_write_u64(writer, "answers_unsaved", totals.answers_unsaved);
    json_write_u64(writer, "hashes_pending", totals.hashes_pending);
    json_write_u64(writer, "connections", totals.connections);
    json_write_u64(writer, "connections_refused", totals.refused);
    json_write_u64(writer, "bans", totals.bans);
    report_write_idle(sources, NULL, writer);
    json_write_u64(writer, "jobs_sent", totals.jobs_sent);
    json_write_u64(writer, "jobs_replaced", totals.jobs_replaced);
    json_begin_object(writer, "closes");
    for (unsigned i = 0; i < STRATUM_CLOSES_COUNT; i++)
        json_write_u64(writer, stratum_close_text((enum stratum_close)i), totals.closes[i]);
    json_end_object(writer);
    json_end_object(writer);
}

// Where the problems go.
struct problem_list {
    report_problem_seen *seen;
    void *context;
};

// Makes a sentence of text, which may be a fragment.
static void add_problem(const struct problem_list *list, const struct report_problem *found)
{
    char text[320];
    struct report_problem problem = *found;
    size_t size = strlen(found->text);
    bool has_end = size > 0 && found->text[size - 1] == '.';
    snprintf(text, sizeof(text), "%s%s", found->text, has_end ? "" : ".");
    if (text[0] >= 'a' && text[0] <= 'z')
        text[0] = (char)(text[0] - 'a' + 'A');
    problem.text = text;
    list->seen(list->context, &problem);
}

// The error of a single daemon includes the advice.
static const char *daemons_advice(const struct backend_view *view)
{
    if (view->daemons_count == 1 && view->daemons[0].error[0] != '\0')
        return view->daemons[0].error;
    return "Run \"shoal daemons\" to see the problem of each, and check their logs.";
}

// While the first template is requested, missing work is not a problem.
static bool is_starting(const struct report_sources *sources, const struct backend_view *view)
{
    bool is_checking = false;
    for (size_t i = 0; i < view->daemons_count; i++)
        is_checking = is_checking || view->daemons[i].state == DAEMON_CHECKING;
    return is_checking && sources->work->block_template == NULL;
}

// Found late, because the pool's own coin is mined all the same.
static void find_aux_daemons(const struct report_sources *sources, const struct problem_list *list)
{
    if (sources->aux_daemons->backend == NULL || sources->merged->block_template != NULL ||
        merged_is_awaited(sources->merged))
        return;
    struct report_problem problem = {
        .code = "aux_daemon",
        .level = sources->config->aux_required ? "error" : "warning",
        .text = "no daemon of the auxiliary chain has a template",
        .advice = sources->config->aux_required
                      ? "Miners with an address on that chain switch to their backup pool. Run "
                        "\"shoal daemons\" to see the problem."
                      : "Miners earn the pool's own coin only. Run \"shoal daemons\" to see the "
                        "problem.",
    };
    add_problem(list, &problem);
}

static void find_store(const struct report_sources *sources, const struct problem_list *list)
{
    char text[256];
    store_health_text(sources->store, text, sizeof(text));
    if (text[0] != '\0')
        add_problem(list,
                    &(struct report_problem){
                        "disk", "error", text,
                        "Keep the node running until then: stopping it loses the unsaved data.",
                        false});
}

static void find_upstream(const struct report_sources *sources, const struct problem_list *list)
{
    char host[REPORT_HOST_SIZE], text[REPORT_HOST_SIZE + 32];
    if (!report_upstream_host(sources, host))
        return;
    snprintf(text, sizeof(text), "miners work for %s", host);
    add_problem(list, &(struct report_problem){
                          "upstream", "warning", text,
                          "That pool pays for this work. Miners return by themselves when this "
                          "node has had work of its own for some minutes.",
                          false});
}

static void find_network(const struct report_sources *sources, const struct problem_list *list)
{
    char progress[REPORT_PROGRESS_SIZE] = "", advice[REPORT_PROGRESS_SIZE + 640];
    struct swarm_problem network = swarm_problem(sources->swarm);
    struct swarm_view view;
    struct network_stats stats;
    if (network.text == NULL)
        return;
    swarm_view(sources->swarm, &view);
    if (view.network != NULL) {
        network_stats(view.network, &stats);
        report_sync_progress(&stats.sync, progress);
    }
    snprintf(advice, sizeof(advice), "%s%s", progress, network.advice);
    add_problem(list, &(struct report_problem){"network", "warning", network.text, advice, false});
}

// The worst problem first, and causes before their effects: a wrong clock stops daemons and
// separates the node from its peers.
void report_each_problem(const struct report_sources *sources, report_problem_seen *seen,
                         void *context)
{
    const struct problem_list list = {seen, context};
    struct backend_view daemons;
    struct clock_view clock;
    struct stratum_totals totals;
    const char *drained = work_drain_reason(sources->work);
    backend_get_view(sources->daemons->backend, &daemons);
    bool has_begun = !is_starting(sources, &daemons);
    stratum_totals(sources->stratum, net_loop_now(sources->loop), &totals);
    if (sources->core->is_stopping)
        add_problem(&list, &(struct report_problem){"stopping", "warning", "the node is stopping",
                                                    "Miners switch to their backup pool.", true});
    find_store(sources, &list);
    clock_view(sources->clock, sources->work->block_template, &clock);
    struct report_problem wrong_clock = {"clock", "error", clock.text, clock_advice(&clock), false};
    if (clock.is_refused)
        add_problem(&list, &wrong_clock);
    if (has_begun && count_ready(&daemons) == 0)
        add_problem(&list, &(struct report_problem){"daemon", "error", "no coin daemon is ready",
                                                    daemons_advice(&daemons), false});
    if (clock.ahead_s != 0 && !clock.is_refused)
        add_problem(&list, &wrong_clock);
    if (drained != NULL)
        add_problem(&list,
                    &(struct report_problem){
                        "drained", "warning", drained,
                        "Run \"shoal undrain\" or restart the node to serve miners again.", true});
    find_network(sources, &list);
    if (has_begun)
        find_aux_daemons(sources, &list);
    find_upstream(sources, &list);
    if (totals.is_paused && has_begun)
        add_problem(&list, &(struct report_problem){"paused", "error", totals.pause_reason,
                                                    report_pause_effect(sources),
                                                    drained != NULL || sources->core->is_stopping});
    if (miner_book_is_full(sources->miner_book, net_loop_now(sources->loop)))
        add_problem(&list,
                    &(struct report_problem){
                        "workers", "warning", "more workers mine here than the node can list",
                        "All are paid, but some are missing in the lists and notifications. "
                        "Connect a part of them to a second node.",
                        false});
}

struct banner {
    const struct report_sources *sources;
    struct json_writer *writer;
    bool is_written;
};

static void write_first(void *context, const struct report_problem *problem)
{
    struct banner *banner = context;
    if (banner->is_written)
        return;
    char host[REPORT_HOST_SIZE] = "", text[2 * REPORT_HOST_SIZE + 128];
    bool is_away =
        strcmp(problem->code, "upstream") != 0 && report_upstream_host(banner->sources, host);
    snprintf(text, sizeof(text), is_away ? "%s Miners work for %s." : "%s", problem->text, host);
    banner->is_written = true;
    json_begin_object(banner->writer, "banner");
    json_write_text(banner->writer, "level", is_away ? "warning" : problem->level);
    json_write_text(banner->writer, "text", text);
    json_write_text(banner->writer, "advice", problem->advice);
    json_end_object(banner->writer);
}

void report_write_banner(const struct report_sources *sources, struct json_writer *writer)
{
    struct banner banner = {.sources = sources, .writer = writer};
    report_each_problem(sources, write_first, &banner);
    if (!banner.is_written)
        json_write_null(writer, "banner");
}

static void report_status(const struct report_sources *sources, struct report_call *call,
                          struct json_writer *writer)
{
    (void)call;
    struct now now = net_loop_now(sources->loop);
    int64_t uptime_ms =
        now.mono.ms -
        sources->core->started.mono.ms; // monotonic, because the wall clock may have been set
    json_write_text(writer, "version", SHOAL_VERSION);
    json_write_i64(writer, "started_at", (now.wall.ms - uptime_ms) / 1000);
    json_write_i64(writer, "uptime_s", uptime_ms / 1000);
    report_write_banner(sources, writer);
    write_pool(sources, writer);
    write_sharechain(sources, writer);
    write_job(sources, writer);
    json_write_double(writer, "network_difficulty",
                      sources->work->mint == NULL ? NAN : report_network_difficulty(sources));
    report_write_income(sources, writer);
    write_aux_tips(sources, writer);
    write_daemons(sources, writer);
    report_write_network(sources, writer);
    write_store(sources, writer);
    write_stratum(sources, writer);
    upgrade_report(sources->upgrade, writer);
    report_write_upstream(sources, writer);
}

const struct report_document report_status_document = {
    .route = {.name = "status", .path = "status", .summary = "The node at a glance."},
    .life_ms = 250,
    .write = report_status,
};

static void write_daemon(struct json_writer *writer, const struct daemon_view *daemon)
{
    json_begin_object(writer, NULL);
    json_write_text(writer, "url", daemon->url);
    json_write_text(writer, "state", daemon_state_text(daemon->state));
    json_write_bool(writer, "is_active", daemon->is_active);
    json_write_bool(writer, "has_longpoll", daemon->has_longpoll);
    json_write_i64(writer, "height", daemon->height);
    if (hash_is_zero(&daemon->tip))
        json_write_null(writer, "tip");
    else
        report_write_block_id(writer, "tip", &daemon->tip);
    json_write_i64(writer, "latency_ms", daemon->latency_ms);
    json_write_i64(writer, "answered_ms_ago", daemon->answered_ms_ago);
    json_write_u64(writer, "failures", daemon->failures_count);
    json_write_text(writer, "error", daemon->error[0] == '\0' ? NULL : daemon->error);
    json_end_object(writer);
}

static void report_daemons(const struct report_sources *sources, struct report_call *call,
                           struct json_writer *writer)
{
    (void)call;
    struct backend_view view;
    backend_get_view(sources->daemons->backend, &view);
    json_write_bool(writer, "has_work", view.has_work);
    json_begin_array(writer, "daemons");
    for (size_t i = 0; i < view.daemons_count; i++)
        write_daemon(writer, &view.daemons[i]);
    json_end_array(writer);
    if (sources->aux_daemons->backend == NULL)
        return;
    backend_get_view(sources->aux_daemons->backend, &view);
    json_begin_array(writer, "aux_daemons");
    for (size_t i = 0; i < view.daemons_count; i++)
        write_daemon(writer, &view.daemons[i]);
    json_end_array(writer);
}

const struct report_document report_daemons_document = {
    .route = {.name = "daemons", .path = "daemons", .summary = "Coin daemons and their problems."},
    .life_ms = 500,
    .write = report_daemons,
};
