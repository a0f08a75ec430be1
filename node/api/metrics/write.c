// The metrics of the node that no document shows, and metrics_write, which assembles all metrics.
#include <dirent.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/documents/problems.h"
#include "node/api/metrics/state.h"
#include "node/api/traces/exporter.h"
#include "node/base/commit.h"
#include "node/io/net/log_output.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/daemons.h"
#include "node/view/node/node.h"
#include "node/view/miners/stratum.h"
#include "node/view/work/work.h"

struct alert_series {
    struct prometheus_text *text;
    // The severity that each code was last written with. Two causes can have one code.
    const char *written[PROBLEM_KINDS_COUNT + 1][COINS_COUNT];
};

static void add_alert(void *context, const struct view_alert *alert)
{
    struct alert_series *series = context;
    const struct prometheus_label labels[] = {{"code", alert->code}, {"severity", alert->severity}};
    enum coin coin;
    enum problem_kind kind = view_problem_of_code(alert->code, &coin);
    const char **written = &series->written[kind][coin];
    if (*written == nullptr || strcmp(*written, alert->severity) != 0)
        prometheus_add_info(series->text, labels, sizeof(labels) / sizeof(labels[0]));
    *written = alert->severity;
}

static void write_alerts(const struct document_sources *sources, struct prometheus_text *text)
{
    prometheus_begin(text, "shoal_alert",
                     "1 for each current alert, by code and severity: loss, warning or info.",
                     nullptr);
    document_each_alert(sources, API_PUBLIC, add_alert, &(struct alert_series){.text = text});
}

static void write_connections(struct prometheus_text *text, const struct stratum_totals *totals)
{
    // STRATUM_CONNECTED is not a refusal.
    static const char *const refusals[STRATUM_REFUSALS_COUNT] = {
        [STRATUM_REFUSED_PAUSED] = "no_work",       [STRATUM_REFUSED_FULL] = "full",
        [STRATUM_REFUSED_ADDRESS] = "address_full", [STRATUM_REFUSED_RATE] = "rate",
        [STRATUM_REFUSED_BANNED] = "banned",        [STRATUM_REFUSED_MEMORY] = "out_of_memory",
        [STRATUM_REFUSED_FILES] = "open_files",
    };
    static const char *const closes[STRATUM_CLOSES_COUNT] = {
        [STRATUM_CLOSE_DISCONNECTED] = "disconnected",
        [STRATUM_CLOSE_PAUSED] = "no_work",
        [STRATUM_CLOSE_DRAINED] = "stopping",
        [STRATUM_CLOSE_NO_FIRST_LINE] = "no_first_line",
        [STRATUM_CLOSE_NOT_AUTHORIZED] = "not_authorized",
        [STRATUM_CLOSE_DEVICE_REFUSED] = "device_refused",
        [STRATUM_CLOSE_IDLE] = "idle",
        [STRATUM_CLOSE_SLOW_READER] = "slow_reader",
        [STRATUM_CLOSE_LINE_TOO_LONG] = "line_too_long",
        [STRATUM_CLOSE_JUNK] = "junk",
        [STRATUM_CLOSE_NOT_STRATUM] = "not_stratum",
        [STRATUM_CLOSE_STRATUM_V2] = "stratum_v2",
        [STRATUM_CLOSE_FLOOD] = "flood",
        [STRATUM_CLOSE_INVALID_SHARES] = "invalid_shares",
        [STRATUM_CLOSE_NO_JOB] = "no_job",
        [STRATUM_CLOSE_MEMORY] = "out_of_memory",
        [STRATUM_CLOSE_RESUMED] = "resumed",
        [STRATUM_CLOSE_BUSY] = "busy",
        [STRATUM_CLOSE_OPERATOR] = "operator",
        [STRATUM_CLOSE_EXTRANONCE] = "extranonce",
        [STRATUM_CLOSE_GAVE_WAY] = "gave_way",
    };
    prometheus_begin(text, "shoal_connections_refused_total",
                     "Refused connections of miners by reason.", "reason");
    for (unsigned i = STRATUM_CONNECTED + 1; i < STRATUM_REFUSALS_COUNT; i++)
        prometheus_add(text, refusals[i], (double)totals->refusals[i]);
    prometheus_begin(text, "shoal_sessions_closed_total", "Closed connections of miners by reason.",
                     "reason");
    for (unsigned i = 0; i < STRATUM_CLOSES_COUNT; i++)
        prometheus_add(text, closes[i], (double)totals->closes[i]);
}

static void write_miners(const struct document_sources *sources, struct prometheus_text *text)
{
    struct now now = view_now(sources->view);
    struct stratum_totals totals = view_stratum_totals(sources->view);
    struct worker_counts workers =
        miner_book_count_workers(sources->books->miner_book, nullptr, now);
    prometheus_write(
        text, "shoal_miners_served",
        "1 while the node serves miners, 0 while it has no work for them or is drained.",
        totals.is_paused ? 0 : 1);
    prometheus_begin(text, "shoal_workers",
                     "Workers of this node's miners by state, as the dashboard shows it.", "state");
    for (unsigned i = 0; i < WORKER_STATES_COUNT; i++)
        prometheus_add(text, worker_state_text((enum worker_state)i), (double)workers.of[i]);
    write_connections(text, &totals);
    prometheus_write(text, "shoal_lines_total", "Lines received from miners.",
                     (double)totals.lines);
    prometheus_write(text, "shoal_junk_lines_total", "Received lines that are not Stratum.",
                     (double)totals.lines_junk);
}

// NaN without a template.
static double template_age_s(const struct document_sources *sources, enum coin coin,
                             const struct backend_view *daemons)
{
    struct view_borrowing borrowing = view_borrowing(sources->view, coin);
    if (borrowing.template_age_ms >= 0)
        return (double)borrowing.template_age_ms / 1e3;
    return daemons->has_work ? (double)daemons->template_age_ms / 1e3 : NAN;
}

static void write_template(const struct metrics *metrics, const struct backend_view *view,
                           struct prometheus_text *text)
{
    struct view_work work = view_work(metrics->sources->view);
    const struct block_template *made = work.templates[COIN_OWN];
    int64_t now_ms = view_now(metrics->sources->view).mono.ms;
    bool has_work = work.is_served && metrics->work_made_ms >= 0;
    prometheus_begin(text, "shoal_templates_total",
                     "Templates from the daemons: for a new block, or refreshed transactions.",
                     "kind");
    prometheus_add(text, "new_block", (double)metrics->templates_new);
    prometheus_add(text, "refresh", (double)metrics->templates_refreshed);
    prometheus_write(text, "shoal_template_height",
                     "Height of the block being mined; NaN without a template.",
                     made != nullptr ? (double)made->height : NAN);
    prometheus_write(text, "shoal_template_age_seconds",
                     "Time since the current template was requested; NaN without one.",
                     made != nullptr ? template_age_s(metrics->sources, COIN_OWN, view) : NAN);
    prometheus_write(text, "shoal_template_transactions",
                     "Transactions in the template; NaN without one, or if it is borrowed.",
                     made != nullptr && !block_template_is_borrowed(made) ? (double)made->txs_count
                                                                          : NAN);
    prometheus_write(text, "shoal_template_value_sats",
                     "Value of the block being mined, in satoshi; NaN without a template.",
                     made != nullptr ? (double)made->coinbase_value : NAN);
    prometheus_write(text, "shoal_work_age_seconds",
                     "Time since miners received new work; NaN without work.",
                     has_work ? (double)(now_ms - metrics->work_made_ms) / 1e3 : NAN);
    prometheus_write(text, "shoal_work_behind_seconds",
                     "Time since a new block appeared that has no work yet; 0 if there is work.",
                     (double)work.behind_ms / 1e3);
}

static void write_ready(const struct backend_view *view, const char *name, const char *help,
                        struct prometheus_text *text)
{
    prometheus_begin(text, name, help, "daemon");
    for (size_t i = 0; i < view->daemons_count; i++)
        prometheus_add(text, (const char[]){(char)('1' + i), '\0'},
                       view->daemons[i].state == DAEMON_READY ? 1 : 0);
}

static void write_daemons(const struct backend_view *view, struct prometheus_text *text)
{
    static const char *const states[] = {[DAEMON_CHECKING] = "checking",
                                         [DAEMON_READY] = "ready",
                                         [DAEMON_SYNCING] = "syncing",
                                         [DAEMON_WRONG_CHAIN] = "wrong_chain",
                                         [DAEMON_DOWN] = "down"};
    unsigned by_state[DAEMON_DOWN + 1] = {}, too_old = 0;
    for (size_t i = 0; i < view->daemons_count; i++) {
        by_state[view->daemons[i].state]++;
        too_old += error_is_set(&view->daemons[i].warning) ? 1 : 0;
    }
    prometheus_begin(text, "shoal_daemons", "Coin daemons by state.", "state");
    for (unsigned i = 0; i <= DAEMON_DOWN; i++)
        prometheus_add(text, states[i], by_state[i]);
    write_ready(view, "shoal_daemon_ready",
                "1 if the daemon can supply work; numbered in the order of the configuration.",
                text);
    prometheus_write(text, "shoal_daemons_too_old",
                     "Coin daemons that lack consensus rules of their chain.", too_old);
    prometheus_write(text, "shoal_block_submissions_open",
                     "Block submissions without an answer, counted per block and daemon.",
                     (double)view->submissions_count);
}

// Found blocks of one coin by fate, and accepted ones by state.
static void write_blocks(const struct document_sources *sources, enum coin coin,
                         const char *const block_metrics[3][2], struct prometheus_text *text)
{
    // Blocks without an answer follow after the fates.
    static const char *const fates[] = {
        [BLOCK_ACCEPTED] = "accepted",         [BLOCK_KNOWN] = "known",
        [BLOCK_INCONCLUSIVE] = "inconclusive", [BLOCK_STALE] = "stale",
        [BLOCK_REJECTED] = "rejected",         [BLOCK_UNREACHABLE] = "unreachable",
        [BLOCK_UNREACHABLE + 1] = "open"};
    static const char *const states[] = {[BLOCK_IN_CHAIN] = "in_chain",
                                         [BLOCK_ORPHANED] = "orphaned",
                                         [BLOCK_MATURE] = "mature",
                                         [BLOCK_PENDING] = "unconfirmed"};
    unsigned by_fate[BLOCK_UNREACHABLE + 2] = {}, by_state[BLOCK_PENDING + 1] = {};
    struct ledger_list blocks = ledger_found(sources->books->ledger, coin);
    bool lacks_daemon = !ledger_has_tip(sources->books->ledger, coin);
    for (size_t i = 0; i < blocks.count; i++) {
        const struct ledger_block *block = blocks.items[i];
        by_fate[block->find.has_fate ? (unsigned)block->find.fate : BLOCK_UNREACHABLE + 1]++;
        // An accepted block that is still pending counts as in the chain if the node has a daemon,
        // which will soon report it there.
        bool is_due = block->state == BLOCK_PENDING && !lacks_daemon;
        enum block_state state = block_is_disputed(block)        ? BLOCK_PENDING
                                 : block->state == BLOCK_VOUCHED ? BLOCK_MATURE
                                                                 : block->state;
        by_state[is_due ? BLOCK_IN_CHAIN : state] += block_is_taken(block) ? 1 : 0;
    }
    prometheus_begin(text, block_metrics[0][0], block_metrics[0][1], "fate");
    for (unsigned i = 0; i <= BLOCK_UNREACHABLE + 1; i++)
        prometheus_add(text, fates[i], by_fate[i]);
    prometheus_begin(text, block_metrics[1][0], block_metrics[1][1], "place");
    for (unsigned i = 0; i <= BLOCK_PENDING; i++)
        prometheus_add(text, states[i], by_state[i]);
    unsigned by_loss[LOSS_STALE + 1] = {};
    blocks = ledger_blocks(sources->books->ledger, coin);
    for (size_t i = 0; i < blocks.count; i++)
        by_loss[blocks.items[i]->loss.verdict] += block_is_listed_as_lost(blocks.items[i]) ? 1 : 0;
    prometheus_begin(text, block_metrics[2][0], block_metrics[2][1], "loss");
    for (enum block_loss loss = LOSS_UNKNOWN; loss <= LOSS_STALE; loss++)
        prometheus_add(text, block_loss_text(loss), by_loss[loss]);
}

// `block_metrics` has the name and help text of three metrics: the state, the age and the answers.
static void write_self_check(const struct document_sources *sources, enum coin coin,
                             const char *const block_metrics[3][2], struct prometheus_text *text)
{
    struct view_self_check check = view_self_check(sources->view, coin);
    int64_t age_ms = view_now(sources->view).wall.ms - check.checked_at.ms;
    prometheus_begin(text, block_metrics[0][0], block_metrics[0][1], "state");
    for (size_t i = 0; i < VIEW_SELF_CHECK_STATES_COUNT; i++)
        prometheus_add(text, view_self_check_states[i],
                       strcmp(check.state, view_self_check_states[i]) == 0 ? 1 : 0);
    prometheus_write(text, block_metrics[1][0], block_metrics[1][1],
                     check.is_answered ? (double)age_ms / 1e3 : NAN);
    prometheus_begin(text, block_metrics[2][0], block_metrics[2][1], "answer");
    prometheus_add(text, "valid", (double)check.valid_count);
    prometheus_add(text, "refused", (double)check.refused_count);
    prometheus_add(text, "inconclusive", (double)check.inconclusive_count);
}

static void write_work(const struct metrics *metrics, struct prometheus_text *text)
{
    static const char *const block_metrics[3][2] = {
        {"shoal_blocks",
         "Blocks found by this node's miners by the daemons' answer; open: no answer yet."},
        {"shoal_blocks_placed", "Accepted blocks by their current place in the coin's chain."},
        {"shoal_blocks_lost", "Lost blocks of the whole pool by their cause."}};
    static const char *const checks[3][2] = {
        {"shoal_self_check", "1 for the state of the self-check, 0 for the others."},
        {"shoal_self_check_age_seconds", "Time since its last result; NaN before the first."},
        {"shoal_self_check_answers_total", "Test blocks by the daemon's answer."}};
    struct view_daemons daemons;
    view_daemons(metrics->sources->view, COIN_OWN, &daemons);
    write_template(metrics, &daemons.backend, text);
    write_daemons(&daemons.backend, text);
    write_blocks(metrics->sources, COIN_OWN, block_metrics, text);
    write_self_check(metrics->sources, COIN_OWN, checks, text);
}

// Only in pools with an auxiliary chain.
static void write_aux(const struct document_sources *sources, struct prometheus_text *text)
{
    static const char *const block_metrics[3][2] = {
        {"shoal_aux_blocks", "The same by the daemons' answer; open: no answer yet."},
        {"shoal_aux_blocks_placed", "Accepted ones by their current place in the auxiliary chain."},
        {"shoal_aux_blocks_lost", "Lost auxiliary blocks of the whole pool by their cause."}};
    static const char *const checks[3][2] = {
        {"shoal_aux_self_check", "1 for the state of the auxiliary chain's self-check."},
        {"shoal_aux_self_check_age_seconds", "Time since its last result; NaN before the first."},
        {"shoal_aux_self_check_answers_total", "Test blocks by the auxiliary daemon's answer."}};
    const struct block_template *newest = view_work(sources->view).templates[COIN_AUX];
    struct view_next_block next = view_next_block(sources->view, COIN_AUX);
    struct view_daemons daemons;
    view_daemons(sources->view, COIN_AUX, &daemons);
    const struct backend_view *view = &daemons.backend;
    prometheus_write(text, "shoal_aux_template_height",
                     "Height of the next block of the auxiliary chain; NaN without a template.",
                     newest == nullptr ? NAN : (double)newest->height);
    prometheus_write(text, "shoal_aux_template_value_sats",
                     "Value of that block in base units; NaN without a template.",
                     newest == nullptr ? NAN : (double)newest->coinbase_value);
    prometheus_write(text, "shoal_aux_template_age_seconds",
                     "Time since its template was requested; NaN without a template.",
                     template_age_s(sources, COIN_AUX, view));
    prometheus_write(text, "shoal_aux_payouts", "Payouts of that block; NaN without work.",
                     next.has_work ? (double)next.outputs_count : NAN);
    prometheus_write(text, "shoal_aux_daemons_ready", "Auxiliary daemons that can supply work.",
                     (double)view->ready_count);
    write_ready(view, "shoal_aux_daemon_ready", "1 if the auxiliary daemon can supply work.", text);
    prometheus_write(text, "shoal_aux_blocks_found_total",
                     "Auxiliary blocks found by this node's miners, also before a restart.",
                     (double)ledger_count_found(sources->books->ledger, COIN_AUX, FINDS_POOL).all);
    prometheus_write(text, "shoal_aux_solo_blocks_found_total",
                     "Auxiliary solo blocks, which shoal_aux_blocks_found_total does not count.",
                     (double)ledger_count_found(sources->books->ledger, COIN_AUX, FINDS_SOLO).all);
    write_blocks(sources, COIN_AUX, block_metrics, text);
    write_self_check(sources, COIN_AUX, checks, text);
}

static void write_chain(const struct metrics *metrics, struct prometheus_text *text)
{
    const struct document_sources *sources = metrics->sources;
    struct link_view tip = sharechain_tip(sources->sharechain);
    double now_s = (double)view_now(sources->view).wall.ms / 1e3;
    prometheus_write(text, "shoal_chain_tip_age_seconds",
                     "Time since the timestamp of the best link; NaN before the first link.",
                     tip.height > 0 ? fmax(now_s - tip.time, 0) : NAN);
    prometheus_write(text, "shoal_chain_spacing_seconds", "Target time between links.",
                     sources->pool->link_spacing);
    prometheus_write(text, "shoal_chain_root_height",
                     "Height of the oldest link that is stored completely.",
                     sharechain_root_height(sources->sharechain));
    prometheus_write(text, "shoal_chain_reorganisations_total",
                     "Reorganisations: switches to a branch with more work.",
                     (double)metrics->reorganisations);
    prometheus_write(text, "shoal_chain_links_left_total",
                     "Links removed from the best chain by reorganisations.",
                     (double)metrics->links_left);
    prometheus_write(text, "shoal_store_committed_bytes_total",
                     "Data written to disk, without the overhead of database pages.",
                     (double)view_times(sources->view).committed_bytes);
}

static void write_web(const struct http_server_counts *http, struct prometheus_text *text)
{
    prometheus_write(text, "shoal_http_connections", "Connections to the dashboard and the API.",
                     (double)http->connections);
    prometheus_write(text, "shoal_http_streams", "Connections that receive live events.",
                     (double)http->streams);
    prometheus_write(text, "shoal_http_requests_total", "Requests to the dashboard and the API.",
                     (double)http->requests);
    prometheus_write(text, "shoal_http_refused_total", "Connections refused because of a limit.",
                     (double)http->refused);
    prometheus_write(text, "shoal_http_streams_dropped_total",
                     "Event streams closed because the client was too slow.",
                     (double)http->dropped);
}

// The process, with the standard names of Prometheus client libraries.

// Newer kernels report the number of files as the size of the directory. On older ones count the
// entries, without ".", ".." and the descriptor that reads them.
static double count_files(void)
{
    struct stat status;
    if (stat("/proc/self/fd", &status) == 0 && status.st_size > 0)
        return (double)status.st_size;
    DIR *folder = opendir("/proc/self/fd");
    if (folder == nullptr)
        return NAN;
    double count = -3;
    while (readdir(folder) != nullptr)
        count++;
    closedir(folder);
    return count;
}

static void write_process(const struct metrics *metrics, struct prometheus_text *text)
{
    struct rusage usage = {};
    struct rlimit limit = {};
    char line[128] = "";
    char *at = line;
    getrusage(RUSAGE_SELF, &usage);
    bool has_limit = getrlimit(RLIMIT_NOFILE, &limit) == 0;
    FILE *file = fopen("/proc/self/statm", "r");
    bool is_read = file != nullptr && fgets(line, sizeof(line), file) != nullptr;
    if (file != nullptr)
        fclose(file);
    // The first two numbers of statm are pages of virtual and resident memory.
    double page_size = is_read ? (double)sysconf(_SC_PAGESIZE) : NAN;
    double virtual = (double)strtoull(at, &at, 10) * page_size;
    prometheus_write(text, "process_cpu_seconds_total", "Processor time used, user and system.",
                     (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
                         (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6);
    prometheus_write(text, "process_resident_memory_bytes", "Resident memory.",
                     (double)strtoull(at, nullptr, 10) * page_size);
    prometheus_write(text, "process_virtual_memory_bytes", "Virtual memory.", virtual);
    prometheus_write(text, "process_open_fds", "Open files and sockets.", count_files());
    prometheus_write(text, "process_max_fds", "Limit of open files and sockets.",
                     has_limit ? (double)limit.rlim_cur : NAN);
    prometheus_write(text, "process_start_time_seconds",
                     "Start time of the process, in seconds since 1970.",
                     (double)view_node(metrics->sources->view).started.ms / 1e3);
    const struct prometheus_label build[] = {{"version", SHOAL_VERSION}, {"commit", commit_id}};
    prometheus_write_info(text, "shoal_build_info",
                          "1, with the version and the commit of the program as labels.", build,
                          sizeof(build) / sizeof(build[0]));
    prometheus_begin(text, "shoal_pool_info", "1, with the name of the pool as label.", "pool");
    prometheus_add(text, metrics->sources->pool->name, 1);
    prometheus_write(
        text, "shoal_log_lines_dropped_total", "Log lines dropped because the output was not read.",
        metrics->log_output == nullptr ? 0 : (double)log_output_dropped(metrics->log_output));
}

static void write_stages(const struct metrics *metrics, struct prometheus_text *text)
{
    const struct view_times times = view_times(metrics->sources->view);
    // A stage without a name belongs to the previous metric, with another label value.
    const struct {
        const struct prometheus_histogram *histogram;
        const char *name, *help, *label, *value;
    } stages[] = {
        {times.submit, "shoal_submit_answer_seconds",
         "Time from receiving a submit to its answer, disk write included.", nullptr, nullptr},
        {times.work_made, "shoal_new_block_seconds",
         "Time from the daemon's report of a new block to each stage.", "stage", "work_made"},
        {times.first_notified, .value = "first_notified"},
        {times.last_notified, .value = "last_notified"},
        {times.first_peer, "shoal_share_relay_seconds",
         "Time from a miner's share to its first and last peer.", "stage", "first_peer"},
        {times.last_peer, .value = "last_peer"},
        {times.block, "shoal_block_answer_seconds",
         "Time from finding a block to the first daemon's answer.", nullptr, nullptr},
        {times.commit, "shoal_store_commit_seconds", "Duration of a synced write to disk.", nullptr,
         nullptr},
        {times.turn, "shoal_loop_turn_seconds",
         "Duration of one turn of the event loop; new events wait meanwhile.", nullptr, nullptr},
    };
    for (size_t i = 0; i < sizeof(stages) / sizeof(stages[0]); i++) {
        if (stages[i].name != nullptr)
            prometheus_begin_histogram(text, stages[i].name, stages[i].help, stages[i].label);
        prometheus_add_histogram(text, stages[i].value, stages[i].histogram);
    }
}

static void write_traces(const struct exporter *exporter, struct prometheus_text *text)
{
    struct exporter_counts counts =
        exporter == nullptr ? (struct exporter_counts){} : exporter_counts(exporter);
    prometheus_write(text, "shoal_traces_sent_total", "Traces that the collector has accepted.",
                     (double)counts.sent);
    prometheus_write(text, "shoal_traces_dropped_total",
                     "Traces dropped because the collector was slow, down, or refused them.",
                     (double)counts.dropped);
}

void metrics_write(const struct metrics *metrics, const struct http_server_counts *http,
                   struct buffer *out)
{
    struct prometheus_text text = {.out = out};
    metrics_write_columns(metrics->sources, &text);
    write_alerts(metrics->sources, &text);
    write_miners(metrics->sources, &text);
    write_work(metrics, &text);
    write_chain(metrics, &text);
    metrics_write_network(metrics->sources, &text);
    write_web(http, &text);
    write_process(metrics, &text);
    write_stages(metrics, &text);
    write_traces(metrics->sources->exporter, &text);
    if (metrics->sources->pool->aux_chain != nullptr)
        write_aux(metrics->sources, &text);
}

void metrics_write_name(const struct metrics *metrics, bool is_private, struct buffer *out)
{
    struct prometheus_text text = {.out = out};
    char name[CONFIG_NODE_NAME_SIZE];
    view_node_name(metrics->sources->view, is_private, name);
    prometheus_begin(&text, "shoal_node_info", "1, with the name of the node as label.", "node");
    prometheus_add(&text, name, 1);
}
