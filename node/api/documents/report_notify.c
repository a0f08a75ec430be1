#include "node/api/documents/report_notify.h"
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/coin/address_typed.h"
#include "node/api/notify/notify.h"
#include "node/api/documents/report_parts.h"

// Confirmations after which a payment is reported; hardly any block is replaced then.
#define PAYMENT_DEPTH 6
// The daemon has this number of blocks to report the state of one.
#define STATE_BLOCKS 30
// A block of this age without an answer from a daemon does not hold back the next ones.
#define UNDECIDED_S 3600
#define MARGIN_MS   3600000

static bool is_serving(void *context)
{
    const struct report_sources *sources = context;
    struct stratum_totals totals;
    stratum_totals(sources->stratum, net_loop_now(sources->loop), &totals);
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

// The hashrate of an hour decides about the margin, so a worker must have mined for an hour.
static void add_margin(const struct worker_visit *visit, const struct worker_view *view,
                       struct notify_worker *worker)
{
    struct report_power power;
    int64_t mined_ms = net_loop_now(visit->sources->loop).wall.ms - view->since.ms;
    if (view->state != WORKER_MINING || mined_ms < MARGIN_MS ||
        !report_worker_power(visit->sources, visit->payout, view, &power) || isnan(power.income))
        return;
    worker->income = power.income;
    worker->cost = power.cost;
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
        .is_checked = pace->is_checked,
        .is_low = pace->is_low,
        .has_rejects = pace->has_rejects,
        .hashrate = pace->hashrate,
        .usual = pace->usual,
        .rejected_part = pace->rejected_part,
    };
    add_margin(visit, view, &worker);
    if (view->state != WORKER_INACTIVE)
        visit->seen(visit->visitor, &worker);
}

static void see_workers(void *context, const struct miner_view *view)
{
    struct worker_visit *visit = context;
    visit->payout = &view->payout;
    miner_book_each_worker(visit->sources->miner_book, &view->payout,
                           net_loop_now(visit->sources->loop), see_worker, visit);
}

static void each_worker(void *context, notify_worker_seen *seen, void *visitor)
{
    struct worker_visit visit = {context, seen, visitor, NULL};
    miner_book_each(visit.sources->miner_book, net_loop_now(visit.sources->loop), see_workers,
                    &visit);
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
    struct worker_counts counts = miner_book_count_workers(
        visit->sources->miner_book, &view->payout, net_loop_now(visit->sources->loop));
    miner.mining = counts.of[WORKER_MINING] + counts.of[WORKER_LOW];
    miner.workers = miner.mining + counts.of[WORKER_SILENT] + counts.of[WORKER_AWAY];
    visit->seen(visit->visitor, &miner);
}

static void each_miner(void *context, notify_miner_seen *seen, void *visitor)
{
    struct miner_visit visit = {context, seen, visitor};
    miner_book_each(visit.sources->miner_book, net_loop_now(visit.sources->loop), see_miner,
                    &visit);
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
    notify_problem_seen *seen;
    void *visitor;
};

static void see_problem(void *context, const struct report_problem *found)
{
    const struct problem_visit *visit = context;
    struct notify_problem problem = {found->code, found->text, found->advice};
    if (!found->is_intended)
        visit->seen(visit->visitor, &problem);
}

static void each_problem(void *context, notify_problem_seen *seen, void *visitor)
{
    struct problem_visit visit = {seen, visitor};
    report_each_problem(context, see_problem, &visit);
}

// Coins of test chains have no name.
static const char *coin_name(const struct report_sources *sources, enum coin coin)
{
    const char *name = report_chain_params(sources, coin)->coin;
    const char *unnamed = coin == COIN_AUX ? "aux coins" : "coins";
    return name != NULL ? name : unnamed;
}

static void see_outputs(const struct report_sources *sources, const struct paid_block *block,
                        notify_payment_seen *seen, void *visitor)
{
    for (size_t i = 0; i < block->outputs_count; i++) {
        const struct coinbase_output *output = &block->outputs[i];
        struct miner_view view;
        struct notify_payment payment = {
            .payout = &output->script,
            .coin = coin_name(sources, COIN_OWN),
            .height = block->height,
            .sats = output->amount,
            .at_s = block->time,
        };
        if (miner_book_find(sources->miner_book, &output->script, net_loop_now(sources->loop),
                            &view))
            seen(visitor, &payment);
    }
}

// Without a beginning (INT64_MAX), blocks that the book does not have yet are history, too.
static int64_t each_own_payment(const struct report_sources *sources, int64_t above,
                                notify_payment_seen *seen, void *visitor)
{
    int64_t newest = above == INT64_MAX
                         ? header_chain_best(sharechain_headers(sources->sharechain))->height
                         : payout_book_height(sources->payout_book);
    int64_t deep = newest - PAYMENT_DEPTH + 1;
    size_t begin = payout_book_count(sources->payout_book);
    while (begin > 0 && payout_book_get(sources->payout_book, begin - 1)->height > above)
        begin--;
    for (size_t i = begin; i < payout_book_count(sources->payout_book); i++) {
        const struct paid_block *block = payout_book_get(sources->payout_book, i);
        int64_t confirmations;
        (void)report_paid_state(sources, block, &confirmations);
        if (block->height <= deep && confirmations > 0)
            see_outputs(sources, block, seen, visitor);
    }
    return deep;
}

// The payout address of a miner of this node that has this auxiliary address; NULL if there is
// none.
static const struct script *find_payee(const struct report_sources *sources,
                                       const struct script *aux)
{
    size_t cursor = 0;
    const struct aux_pair *pair;
    while ((pair = aux_book_next(sources->aux_book, &cursor)) != NULL) {
        struct miner_view view;
        if (script_equal(&pair->aux, aux) &&
            miner_book_find(sources->miner_book, &pair->payout, net_loop_now(sources->loop), &view))
            return &pair->payout;
    }
    return NULL;
}

static void see_aux_outputs(const struct report_sources *sources,
                            const struct aux_paid_block *block, notify_payment_seen *seen,
                            void *visitor)
{
    for (size_t i = 0; i < block->outputs_count; i++) {
        struct notify_payment payment = {
            .payout = find_payee(sources, &block->outputs[i].script),
            .aux_script = &block->outputs[i].script,
            .coin = coin_name(sources, COIN_AUX),
            .height = block->height,
            .sats = block->outputs[i].amount,
            .at_s = block->time,
        };
        if (payment.payout != NULL)
            seen(visitor, &payment);
    }
}

// The auxiliary daemon reports the state of each block, and its template the height of the chain.
static int64_t each_aux_payment(const struct report_sources *sources, int64_t above,
                                notify_payment_seen *seen, void *visitor)
{
    const struct block_template *next = sources->merged->block_template;
    if (next == NULL)
        return -1;
    int64_t deep = next->height - PAYMENT_DEPTH;
    for (size_t i = 0; i < sources->aux_paid->count; i++) {
        const struct aux_paid_block *block = &sources->aux_paid->blocks[i];
        bool is_awaited = !block->has_state && block->height > deep - STATE_BLOCKS;
        if (is_awaited && block->height > above && block->height <= deep)
            return block->height - 1;
        if (block->height > above && block->height <= deep && block->has_state &&
            block->state != BLOCK_ORPHANED)
            see_aux_outputs(sources, block, seen, visitor);
    }
    return deep;
}

static int64_t each_payment(void *context, enum coin coin, int64_t above, notify_payment_seen *seen,
                            void *visitor)
{
    int64_t deep = coin == COIN_OWN ? each_own_payment(context, above, seen, visitor)
                                    : each_aux_payment(context, above, seen, visitor);
    bool is_known = deep >= 0 && above != INT64_MAX;
    const struct node_blocks *blocks = report_blocks_of(context, coin);
    for (size_t i = 0; i < blocks->count && is_known; i++) {
        const struct found_block *block = &blocks->items[i];
        const struct notify_payment payment = {
            .payout = &block->payout_script,
            .aux_script = coin == COIN_AUX ? &block->aux_script : NULL,
            .coin = coin_name(context, coin),
            .height = block->height,
            .sats = block->coinbase_value,
            .at_s = block->found_at,
            .is_solo = true,
        };
        if (block->height > above && block->height <= deep && report_is_paid(context, block))
            seen(visitor, &payment);
    }
    return is_known && deep < above ? above : deep;
}

// The user name is ADDRESS.WORKER.
static const char *worker_of(const struct found_block *block)
{
    const char *point = strchr(block->user, '.');
    return point == NULL ? "" : point + 1;
}

static uint64_t each_block(void *context, enum coin coin, uint64_t after, notify_payment_seen *seen,
                           void *visitor)
{
    const struct report_sources *sources = context;
    const struct node_blocks *blocks = report_blocks_of(sources, coin);
    int64_t now_s = wall_seconds(net_loop_now(sources->loop).wall);
    if (after == UINT64_MAX)
        return blocks->count == 0 ? 0 : blocks->items[blocks->count - 1].number;
    for (size_t i = 0; i < blocks->count; i++) {
        const struct found_block *block = &blocks->items[i];
        struct notify_payment payment = {
            .payout = &block->payout_script,
            .coin = coin_name(sources, coin),
            .height = block->height,
            .sats = block->coinbase_value,
            .at_s = block->found_at,
            .user = worker_of(block),
            .is_solo = block->is_solo,
        };
        if (block->number <= after)
            continue;
        if (!block->has_fate && now_s - block->found_at < UNDECIDED_S)
            break;
        if (blocks_is_taken(block))
            seen(visitor, &payment);
        after = block->number;
    }
    return after;
}

static double block_difficulty(void *context)
{
    return report_network_difficulty(context);
}

struct notify_source report_notify_source(struct report_sources *sources)
{
    return (struct notify_source){
        .context = sources,
        .is_serving = is_serving,
        .each_worker = each_worker,
        .each_problem = each_problem,
        .each_miner = each_miner,
        .each_payment = each_payment,
        .each_block = each_block,
        .block_difficulty = block_difficulty,
        .address = write_address,
        .aux_address = write_aux_address,
        .script = read_address,
    };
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
