#include "node/api/documents/report_notify.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/sorted.h"
#include "node/coin/address_typed.h"
#include "node/notify/notify.h"
#include "node/api/documents/report_judged.h"
#include "node/mining/devices/devices.h"
#include "node/view/view_earnings.h"

// Confirmations after which a payment is reported; hardly any block is replaced then.
#define PAYMENT_DEPTH 6
// A backlog is reported in parts. Each ends with the block that reaches this number of payments.
#define PAYMENTS_AT_ONCE 4096
// A daemon that is more than a day behind gives no templates, so its tip is never this far back.
#define AHEAD_MAX_S (INT64_C(2) * 86400)
// A block of this age without an answer from a daemon does not hold back the next ones.
#define UNDECIDED_S 3600

static struct now now_of(const struct report_sources *sources)
{
    return book_clock_now(sources->book_clock, net_loop_now(sources->loop));
}

static bool is_serving(void *context)
{
    const struct report_sources *sources = context;
    struct stratum_totals totals;
    stratum_totals(sources->stratum, now_of(sources), &totals);
    return !totals.is_paused && !sources->core->is_stopping &&
           work_drain_reason(sources->work) == NULL;
}

struct worker_visit {
    const struct report_sources *sources;
    notify_worker_seen *seen;
    void *visitor;
    const struct script *payout;
};

static bool is_mining(const struct worker_view *view)
{
    return view->state == WORKER_MINING || view->state == WORKER_LOW;
}

static void add_device(const struct worker_visit *visit, struct notify_worker *worker)
{
    const struct report_sources *sources = visit->sources;
    const struct devices *devices = sources->miners->devices;
    struct device_figures figures;
    worker->device = devices_address(devices, worker->payout, worker->name);
    if (!devices_find(devices, worker->payout, worker->name, now_of(sources), &figures) ||
        isnan(figures.watts))
        return;
    worker->watts = figures.watts;
    worker->aux_part = view_aux_part(sources->view, worker->payout);
}

static void see_worker(void *context, const struct worker_view *view)
{
    const struct worker_visit *visit = context;
    const struct worker_pace *pace = view->pace;
    struct notify_worker worker = {
        .payout = visit->payout,
        .name = view->name,
        .is_mining = is_mining(view),
        .stopped_at = view->since,
        .share_at = view->figures.share_at,
        .work = view->figures.work_accepted,
        .is_checked = pace->is_checked,
        .is_low = pace->is_low,
        .has_rejects = pace->has_rejects,
        .hashrate = pace->hashrate,
        .usual = pace->usual,
        .rejected_part = pace->rejected_part,
    };
    add_device(visit, &worker);
    if (view->state != WORKER_INACTIVE)
        visit->seen(visit->visitor, &worker);
}

static void see_workers(void *context, const struct miner_view *view)
{
    struct worker_visit *visit = context;
    visit->payout = &view->payout;
    miner_book_each_worker(visit->sources->miner_book, &view->payout, now_of(visit->sources),
                           see_worker, visit);
}

static void each_worker(void *context, notify_worker_seen *seen, void *visitor)
{
    struct worker_visit visit = {context, seen, visitor, NULL};
    miner_book_each(visit.sources->miner_book, now_of(visit.sources), see_workers, &visit);
}

struct miner_visit {
    const struct report_sources *sources;
    notify_miner_seen *seen;
    void *visitor;
};

static void see_miner(void *context, const struct miner_view *view)
{
    const struct miner_visit *visit = context;
    struct notify_miner miner = {
        .payout = &view->payout,
        .hashrate_day = view->figures.hashrates[RATE_1D],
        .best_difficulty = view->figures.best_difficulty,
        .best_at = view->figures.best_at,
    };
    struct worker_counts counts =
        miner_book_count_workers(visit->sources->miner_book, &view->payout, now_of(visit->sources));
    miner.mining = counts.of[WORKER_MINING] + counts.of[WORKER_LOW];
    miner.workers = miner.mining + counts.of[WORKER_SILENT] + counts.of[WORKER_AWAY];
    visit->seen(visit->visitor, &miner);
}

static void each_miner(void *context, notify_miner_seen *seen, void *visitor)
{
    struct miner_visit visit = {context, seen, visitor};
    miner_book_each(visit.sources->miner_book, now_of(visit.sources), see_miner, &visit);
}

static bool write_on_chain(const struct chain_params *chain, const struct script *script,
                           char out[96])
{
    char address[ADDRESS_SIZE_MAX];
    bool has_address = address_encode(chain, script, address);
    snprintf(out, 96, "%s", has_address ? address : "");
    return has_address;
}

static bool write_address(void *context, const struct script *payout, char out[96])
{
    return write_on_chain(report_chain_params(context, COIN_OWN), payout, out);
}

static bool write_aux_address(void *context, const struct script *aux_script, char out[96])
{
    return write_on_chain(report_chain_params(context, COIN_AUX), aux_script, out);
}

static bool read_address(void *context, const char *address, struct script *out)
{
    const struct report_sources *sources = context;
    struct address_typed typed;
    address_typed_read(address, strlen(address), &typed);
    return address_decode(sources->pool->chain, typed.text, typed.size, out) == ADDRESS_OK;
}

struct problem_visit {
    const struct report_sources *sources;
    notify_problem_seen *seen;
    void *visitor;
};

// A daemon's verdict on a block is no short interruption that might end by itself.
static bool is_verdict(const char *code)
{
    for (enum judged_kind kind = 0; kind < JUDGED_KINDS_COUNT; kind++) {
        if (strcmp(code, report_judged_code(kind, COIN_OWN)) == 0 ||
            strcmp(code, report_judged_code(kind, COIN_AUX)) == 0)
            return true;
    }
    return false;
}

static void see_problem(void *context, const struct report_problem *found)
{
    const struct problem_visit *visit = context;
    struct notify_problem problem = {found->code, found->text, found->advice,
                                     is_verdict(found->code) ? NOTIFY_URGENT : NOTIFY_LASTING};
    // The message about stopped work has said that miners are not served.
    if (strcmp(found->code, "paused") == 0 &&
        visit->sources->self_checks[COIN_OWN].state == SELF_CHECK_STOPPED)
        problem.urgency = NOTIFY_UNDECIDED;
    // node/notify reports each failing receiver itself, and only to the others.
    if (!found->is_intended && strcmp(found->code, NOTIFY_FAILURE_CODE) != 0)
        visit->seen(visit->visitor, &problem);
}

// A restart forgets the result of the self-check, and solves nothing. The next result decides.
static void see_unchecked(const struct report_sources *sources, enum coin coin,
                          const struct problem_visit *visit)
{
    static const enum judged_kind kinds[] = {JUDGED_WORK_REFUSED, JUDGED_DAEMON_REFUSES,
                                             JUDGED_SHARE_REFUSED};
    if (sources->self_checks[coin].state != SELF_CHECK_NOT_YET)
        return;
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
        visit->seen(visit->visitor, &(struct notify_problem){report_judged_code(kinds[i], coin), "",
                                                             "", NOTIFY_UNDECIDED});
}

static void each_problem(void *context, notify_problem_seen *seen, void *visitor)
{
    const struct report_sources *sources = context;
    struct problem_visit visit = {sources, seen, visitor};
    report_each_problem(sources, see_problem, &visit);
    see_unchecked(sources, COIN_OWN, &visit);
    if (sources->aux_daemons->backend != NULL)
        see_unchecked(sources, COIN_AUX, &visit);
}

// Coins of test chains have no name.
static const char *coin_name(const struct report_sources *sources, enum coin coin)
{
    const char *name = report_chain_params(sources, coin)->coin;
    const char *unnamed = coin == COIN_AUX ? "aux coins" : "coins";
    return name != NULL ? name : unnamed;
}

static bool mines_here(const struct report_sources *sources, const struct script *payout)
{
    struct miner_view view;
    return miner_book_find(sources->miner_book, payout, now_of(sources), &view);
}

struct payment_visit {
    const struct report_sources *sources;
    notify_payment_seen *seen;
    void *visitor;
    size_t count; // of payments so far
    // Those of this node's miners, by their auxiliary address.
    const struct aux_pair **pairs;
    size_t pairs_count, pairs_capacity;
};

static int compare_pairs(const void *a, const void *b)
{
    const struct aux_pair *left = *(const struct aux_pair *const *)a;
    const struct aux_pair *right = *(const struct aux_pair *const *)b;
    int order = script_compare(&left->aux, &right->aux);
    return order != 0 ? order : script_compare(&left->payout, &right->payout);
}

static bool is_pair_before(const void *item, const void *aux_script)
{
    return script_compare(&(*(const struct aux_pair *const *)item)->aux, aux_script) < 0;
}

static void list_pairs(struct payment_visit *visit)
{
    const size_t size = sizeof(const struct aux_pair *);
    const struct aux_pair *pair;
    for (size_t cursor = 0; (pair = aux_book_next(visit->sources->aux_book, &cursor)) != NULL;) {
        if (!mines_here(visit->sources, &pair->payout))
            continue;
        visit->pairs = memory_grow(visit->pairs, visit->pairs_count, &visit->pairs_capacity, size);
        visit->pairs[visit->pairs_count++] = pair;
    }
    if (visit->pairs_count > 0)
        qsort(visit->pairs, visit->pairs_count, size, compare_pairs);
}

static void see_payment(struct payment_visit *visit, const struct notify_payment *payment)
{
    visit->count++;
    visit->seen(visit->visitor, payment);
}

// Each miner of this node that names the auxiliary address gets the payment.
static void see_aux_payment(struct payment_visit *visit, struct notify_payment *payment)
{
    size_t i = sorted_index(payment->aux_script, visit->pairs, visit->pairs_count,
                            sizeof(const struct aux_pair *), is_pair_before);
    for (; i < visit->pairs_count && script_equal(&visit->pairs[i]->aux, payment->aux_script);
         i++) {
        payment->payout = &visit->pairs[i]->payout;
        see_payment(visit, payment);
        payment->is_repeated = true;
    }
}

static void see_outputs(struct payment_visit *visit, const struct ledger_block *block)
{
    const struct report_sources *sources = visit->sources;
    for (size_t i = 0; i < block->outputs_count; i++) {
        const struct script *script = &block->outputs[i].script;
        struct notify_payment payment = {
            .payout = block->coin == COIN_AUX ? &block->payout_script : script,
            .aux_script = block->coin == COIN_AUX ? script : NULL,
            .coin = coin_name(sources, block->coin),
            .height = block->height,
            .sats = block->outputs[i].amount,
            .at_s = block->time,
            .is_solo = block->is_solo,
        };
        if (script_kind(script->bytes, script->size) == SCRIPT_OTHER)
            continue; // the finder has declined these coins
        if (block->coin == COIN_AUX && !block->is_solo)
            see_aux_payment(visit, &payment);
        else if (block->is_solo || mines_here(sources, script))
            see_payment(visit, &payment);
    }
}

// Without a beginning (INT64_MAX), blocks that the ledger does not have yet are history, too.
static int64_t each_payment(void *context, enum coin coin, int64_t above, notify_payment_seen *seen,
                            void *visitor)
{
    const struct report_sources *sources = context;
    int64_t complete = ledger_complete_height(sources->ledger, coin);
    int64_t deep = ledger_tip_height(sources->ledger, coin) - PAYMENT_DEPTH + 1;
    if (!ledger_has_tip(sources->ledger, coin))
        return -1;
    // A mark this far above the tip comes from a daemon of another chain.
    if (above > deep + AHEAD_MAX_S / report_chain_params(sources, coin)->spacing)
        return deep > 0 ? deep : 0;
    deep = deep < complete ? deep : complete;
    // Without all pairs, a payment could miss its miner, and would never be reported.
    if (deep <= above || (coin == COIN_AUX && !aux_book_is_current(sources->aux_book)))
        return above;
    struct ledger_list blocks = ledger_blocks(sources->ledger, coin);
    struct payment_visit visit = {.sources = sources, .seen = seen, .visitor = visitor};
    if (coin == COIN_AUX)
        list_pairs(&visit);
    for (size_t i = 0; i < blocks.count && blocks.items[i]->height <= deep; i++) {
        if (blocks.items[i]->height > above && block_is_paying(blocks.items[i]))
            see_outputs(&visit, blocks.items[i]);
        if (visit.count >= PAYMENTS_AT_ONCE)
            deep = blocks.items[i]->height;
    }
    free(visit.pairs);
    return deep;
}

// The user name is ADDRESS.WORKER.
static const char *worker_of(const struct ledger_block *block)
{
    const char *point = strchr(block->find.user, '.');
    return point == NULL ? "" : point + 1;
}

static uint64_t each_block(void *context, enum coin coin, uint64_t after, notify_payment_seen *seen,
                           void *visitor)
{
    const struct report_sources *sources = context;
    struct ledger_list found = ledger_found(sources->ledger, coin);
    int64_t now_s = wall_seconds(now_of(sources).wall);
    if (after == UINT64_MAX)
        return found.count == 0 ? 0 : found.items[found.count - 1]->find.number;
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        struct notify_payment payment = {
            .payout = &block->payout_script,
            .coin = coin_name(sources, coin),
            .height = block->height,
            .sats = block->value_sats,
            .at_s = block->find.found_at,
            .user = worker_of(block),
            .is_solo = block->is_solo,
        };
        if (block->find.number <= after)
            continue;
        if (!block->find.has_fate && now_s - block->find.found_at < UNDECIDED_S)
            break;
        if (block_is_taken(block) && !block->find.is_carried)
            seen(visitor, &payment);
        after = block->find.number;
    }
    return after;
}

static double block_difficulty(void *context)
{
    return view_network_difficulty(((const struct report_sources *)context)->view);
}

static struct view_market market(void *context)
{
    return view_market(((const struct report_sources *)context)->view);
}

struct notify_source report_notify_source(struct report_sources *sources)
{
    return (struct notify_source){
        .context = sources,
        .clock = sources->book_clock,
        .is_serving = is_serving,
        .each_worker = each_worker,
        .each_problem = each_problem,
        .each_miner = each_miner,
        .each_payment = each_payment,
        .each_block = each_block,
        .block_difficulty = block_difficulty,
        .market = market,
        .address = write_address,
        .aux_address = write_aux_address,
        .script = read_address,
    };
}

static const struct column failure_columns[] = {
    COLUMN("text", notify_failure, text, TEXT, "Names the receiver."),
    COLUMN("advice", notify_failure, advice, TEXT, "The reason, and what to do."),
};
static const struct schema failure_schema = SCHEMA(notify_failure, failure_columns);

struct delivery_row {
    struct notify_totals totals;
    enum api_role role;
};

static void put_failures(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct delivery_row *row = parent;
    struct notify_failure failure;
    for (size_t i = 0; row->role >= API_OPERATOR && i < row->totals.failing; i++) {
        if (notify_find_failure(sources->notify, i, &failure))
            SINK_PUT(sink, &failure);
    }
}

static const struct column delivery_columns[] = {
    COLUMN("failing", delivery_row, totals.failing, COUNT,
           "Receivers that have failed, and have accepted no message since.",
           .metric =
               METRIC("shoal_notify_receivers_failing", "Receivers of notifications that fail.")),
    COLUMN("waiting", delivery_row, totals.waiting, COUNT, "Messages that wait for receivers.",
           .metric = METRIC("shoal_notify_messages_waiting",
                            "Notifications that their receivers have not accepted yet.")),
    COLUMN("dropped", delivery_row, totals.dropped, COUNT,
           "Messages since the start that were refused, found no room, or lost their receiver.",
           .metric = METRIC("shoal_notify_messages_dropped_total",
                            "Notifications dropped: refused, queue full or receiver removed.")),
    LIST("failures", put_failures, failure_schema,
         "The failing receivers; empty for roles below operator."),
};
const struct schema report_delivery_schema = SCHEMA(delivery_row, delivery_columns);

void report_put_delivery(struct sink *sink, enum api_role role)
{
    const struct report_sources *sources = sink->context;
    struct delivery_row row = {.role = role};
    if (sources->notify != NULL)
        row.totals = notify_totals(sources->notify);
    SINK_PUT(sink, &row);
}

static void put_receivers(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    (void)parent;
    if (sources->notify != NULL)
        notify_put_receivers(sources->notify, sink);
}

static const struct column notifications_columns[] = {
    LIST("receivers", put_receivers, notify_receiver_schema, NULL),
};
static const struct schema notifications_schema =
    SCHEMA(report_call, notifications_columns, .name = "Notifications");

const struct report_document report_notifications_document = {
    .route = {.name = "notifications",
              .path = "notifications",
              .role = API_OPERATOR,
              .summary = "Receivers of notifications, without their secrets.",
              .schema = &notifications_schema},

};
