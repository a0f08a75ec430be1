#include "node/mining/blocks.h"
#include <stdio.h>
#include "node/base/backoff.h"
#include "node/mining/daemons.h"
#include "node/mining/stopwatch.h"

#define RETRY_MS 1000
// The newest block is read this late: its template comes first, and its share may be on the way.
#define NEWEST_AFTER_MS 2000
// A request for a block is followed by a pause this many times as long, to spare the daemon.
#define PAUSE_FACTOR 3
#define TRIES_MAX    5 // for a block, while the daemon works otherwise
#define STALLED_MS   5000
#define SEEK_MS      250 // between two steps for the transaction ids of earlier payments
// Blocks that no daemon has supplied are requested again after this time, which doubles.
#define REFUSED_FIRST_MS INT64_C(60000)
#define REFUSED_MAX_MS   (INT64_C(6) * 3600000)

// The end of the turn takes the step.
static void on_timer(void *context, struct now now)
{
    (void)context;
    (void)now;
}

void blocks_open(struct node_blocks *blocks)
{
    blocks->timer = net_timer_new(blocks->core->loop, on_timer, blocks);
}

void blocks_close(struct node_blocks *blocks)
{
    net_timer_free(blocks->timer);
}

static const char *chain_name(const struct node_blocks *blocks)
{
    const struct pool *pool = blocks->core->pool;
    return blocks->coin == COIN_AUX ? pool->aux_chain->params.name : pool->chain->name;
}

static void publish(const struct node_blocks *blocks, const struct ledger_block *block)
{
    core_publish(blocks->core, &(struct event){.kind = EVENT_BLOCK, .block = block});
}

struct ledger_block *blocks_add(struct node_blocks *blocks, const struct ledger_block *block)
{
    struct ledger_block *added = ledger_add_found(blocks->books->ledger, block);
    publish(blocks, added);
    return added;
}

void blocks_keep(struct node_blocks *blocks, struct ledger_block *block, const void *bytes,
                 size_t size)
{
    ledger_keep_bytes(blocks->books->ledger, block, bytes, size);
}

void blocks_submit_relayed(struct node_blocks *blocks, const struct hash256 *id, const void *bytes,
                           size_t size)
{
    // The id of a Litecoin block does not cover all of it, and a daemon's answer names only the id.
    // The rejection of a peer's altered copy would count as that of the block found here, which the
    // node submits from its own bytes anyway.
    const struct ledger_block *block = ledger_find(blocks->books->ledger, blocks->coin, id);
    if (block != NULL && block_is_found_here(block))
        return;
    char hash[65];
    hash_to_display(id, hash);
    log_event(blocks->core->log, LOG_INFO, "network",
              "block received from peer, submitting to daemons", LOG_TEXT("hash", hash),
              LOG_U64("bytes", size));
    daemons_submit_block(blocks->daemons, id, bytes, size);
}

static void offer_again(struct node_blocks *blocks, struct ledger_block *block, const char *reason)
{
    struct buffer bytes;
    buffer_init(&bytes, LIMIT_RPC_REPLY_SIZE);
    enum found kept = ledger_read_bytes(blocks->books->ledger, block, &bytes);
    if (kept == FOUND_YES) {
        log_event(blocks->core->log, LOG_WARN, "blocks", "submitting a found block again",
                  LOG_TEXT("reason", reason), LOG_I64("height", block->height),
                  LOG_TEXT("user", block->find.user));
        backend_submit_block(blocks->daemons->backend, &block->id, bytes.data, bytes.size);
        block->find.is_offered = true;
    }
    block->find.due_reason = kept == FOUND_LATER ? reason : NULL;
    blocks->has_due |= kept == FOUND_LATER;
    buffer_clear(&bytes);
}

static void offer_due(struct node_blocks *blocks)
{
    struct ledger_list found = ledger_found(blocks->books->ledger, blocks->coin);
    blocks->has_due = false;
    for (size_t i = 0; i < found.count; i++) {
        if (found.items[i]->find.due_reason != NULL)
            offer_again(blocks, found.items[i], found.items[i]->find.due_reason);
    }
}

void blocks_resume(struct node_blocks *blocks)
{
    struct ledger *ledger = blocks->books->ledger;
    if (ledger == NULL || blocks->daemons->backend == NULL)
        return;
    ledger_set_tip(ledger, blocks->coin, NULL); // these daemons are asked about all blocks
    blocks->arrivals = 0;
    blocks->wanted_height = 0;
    struct ledger_list found = ledger_found(ledger, blocks->coin);
    for (size_t i = 0; i < found.count; i++) {
        if (found.items[i]->find.is_kept && !block_is_taken(found.items[i]))
            offer_again(blocks, found.items[i], "no daemon has accepted it yet");
    }
}

// With several daemons the best result counts: one that accepted the block is enough.
static bool is_better_fate(enum block_fate a, enum block_fate b)
{
    static const int rank[] = {
        [BLOCK_ACCEPTED] = 5, [BLOCK_KNOWN] = 4,    [BLOCK_INCONCLUSIVE] = 3,
        [BLOCK_STALE] = 2,    [BLOCK_REJECTED] = 1, [BLOCK_UNREACHABLE] = 0,
    };
    return rank[a] > rank[b];
}

static void set_fate(struct node_blocks *blocks, struct ledger_block *block, enum block_fate fate,
                     const char *reason)
{
    block->find.has_fate = true;
    block->find.fate = fate;
    snprintf(block->find.reason, sizeof(block->find.reason), "%s", reason);
    ledger_save_fate(blocks->books->ledger, block);
}

void blocks_result(void *context, const struct block_report *report)
{
    struct node_blocks *blocks = context;
    char hash[65];
    hash_to_display(&report->hash, hash);
    bool is_good = report->fate == BLOCK_ACCEPTED || report->fate == BLOCK_KNOWN;
    struct ledger_block *block = ledger_find(blocks->books->ledger, blocks->coin, &report->hash);
    bool is_ours = block != NULL && block_is_found_here(block);
    log_event(blocks->core->log, is_good ? LOG_INFO : LOG_WARN, "blocks",
              is_ours ? "result of a found block" : "result of a block found by a peer",
              LOG_TEXT("chain", chain_name(blocks)), LOG_TEXT("hash", hash),
              LOG_U64("daemon", report->daemon + 1),
              LOG_TEXT("fate", block_fate_text(report->fate)), LOG_TEXT("reason", report->reason));
    if (!is_ours)
        return;
    struct block_find *find = &block->find;
    find->is_offered = false;
    if (blocks->coin == COIN_OWN && find->found_ns != 0 && report->fate != BLOCK_UNREACHABLE)
        stopwatch_block_answered(blocks->stopwatch, find->found_ns);
    find->found_ns = 0;
    if (!find->has_fate || is_better_fate(report->fate, find->fate)) {
        set_fate(blocks, block, report->fate, report->reason);
        publish(blocks, block);
    }
    if (report->is_final_for_all && !block_is_taken(block))
        ledger_drop_bytes(blocks->books->ledger, block);
}

static void on_checked(void *context, struct ledger_block *block, enum block_state before,
                       bool is_above_chain)
{
    struct node_blocks *blocks = context;
    struct ledger *ledger = blocks->books->ledger;
    const struct block_find *find = &block->find;
    bool is_paying = block_is_paying(block);
    if (block->state == BLOCK_ORPHANED && before != BLOCK_ORPHANED)
        log_event(blocks->core->log, LOG_WARN, "blocks", "found block is not on the best chain",
                  LOG_I64("height", block->height), LOG_TEXT("user", find->user));
    // The answer to submitblock is late or was lost, or the daemon has the block from elsewhere.
    if (is_paying && !block_is_taken(block))
        set_fate(blocks, block, BLOCK_KNOWN, "");
    // No reorganisation brings back or takes away a block that is this deep.
    if (ledger_tip_height(ledger, blocks->coin) - block->height + 1 >=
            ledger_maturity(ledger, blocks->coin) &&
        !is_above_chain && block->state != BLOCK_IN_CHAIN)
        ledger_drop_bytes(ledger, block);
    if (block->state != before)
        publish(blocks, block);
    // The daemon has crashed and lost its last blocks, or the block has never reached it.
    bool is_missing = is_above_chain ||
                      (!is_paying && (before == BLOCK_IN_CHAIN || find->fate == BLOCK_UNREACHABLE));
    if (is_missing && find->is_kept && find->has_fate && !find->is_offered &&
        !block_is_refused(block))
        offer_again(blocks, block, "not on the daemon's chain");
}

void blocks_answered(void *context, const struct watch_question *question, const struct hash256 *id)
{
    struct node_blocks *blocks = context;
    bool is_wanted = !question->is_by_id && question->height == blocks->wanted_height;
    if (is_wanted && id != NULL)
        blocks->wanted = *id;
    // The tip is newer than a chain that ends below the wanted block.
    if (blocks->unanswered > 0 && (id != NULL || !is_wanted) && --blocks->unanswered == 0)
        blocks->ask_at = net_loop_now(blocks->core->loop).mono;
    ledger_receive(blocks->books->ledger, blocks->coin,
                   &(struct ledger_answer){question, id, on_checked, blocks});
}

static bool next_height(struct node_blocks *blocks, enum block_need need, int64_t *height)
{
    struct ledger *ledger = blocks->books->ledger;
    return need == NEED_SCAN     ? ledger_scan_height(ledger, blocks->coin, height)
           : need == NEED_UNREAD ? ledger_unread_height(ledger, blocks->coin, height)
                                 : ledger_txid_height(ledger, blocks->coin, height);
}

// Gives the ledger the wanted block, or NULL. True if that begins a gap.
static bool deliver(struct node_blocks *blocks, const uint8_t *bytes, size_t size)
{
    struct ledger *ledger = blocks->books->ledger;
    int64_t height;
    if (!next_height(blocks, blocks->need, &height) || height != blocks->wanted_height)
        return false; // the ledger has moved on during the request
    if (blocks->need == NEED_SCAN)
        return ledger_scan_block(ledger, blocks->coin, bytes, size);
    if (blocks->need == NEED_UNREAD)
        return ledger_unread_block(ledger, blocks->coin, bytes, size);
    ledger_txid_block(ledger, blocks->coin, bytes, size);
    blocks->seek_at = mono_after(net_loop_now(blocks->core->loop).mono, SEEK_MS);
    return false;
}

static void on_block_arrived(void *context, const uint8_t *bytes, size_t size, const char *error)
{
    struct node_blocks *blocks = context;
    struct mono_time now = net_loop_now(blocks->core->loop).mono;
    blocks->ask_at = now;
    blocks->read_at = mono_after(now, PAUSE_FACTOR * (now.ms - blocks->requested_at.ms));
    blocks->tries = 0;
    if (bytes == NULL) {
        blocks->refusers |= 1u << blocks->daemon;
        if (watch_choose_daemon(blocks->daemons->backend, blocks->refusers, &blocks->daemon))
            return;
    } else if (blocks->need != NEED_SCAN) {
        blocks->old_daemon = blocks->daemon;
    }
    bool begins_gap = deliver(blocks, bytes, size);
    if (begins_gap)
        log_event(blocks->core->log, LOG_WARN, "blocks",
                  "coin daemon does not supply a block, records of payments may have a gap",
                  LOG_TEXT("chain", chain_name(blocks)), LOG_I64("height", blocks->wanted_height),
                  LOG_TEXT("problem", error));
    if (bytes == NULL && (begins_gap || !blocks->has_refused)) {
        blocks->retry_ms =
            backoff_next(begins_gap ? 0 : blocks->retry_ms, REFUSED_FIRST_MS, REFUSED_MAX_MS);
        blocks->retry_at = mono_after(now, blocks->retry_ms);
        blocks->has_refused = true;
    }
    blocks->wanted_height = 0;
}

// A daemon that has just begun to work may be another one, with all blocks.
static void retry_if_due(struct node_blocks *blocks, struct now now)
{
    uint64_t arrivals = watch_arrivals(blocks->daemons->backend);
    bool has_new_daemon = arrivals > blocks->arrivals;
    blocks->arrivals = arrivals;
    if (!blocks->has_refused || !(has_new_daemon || mono_is_due(blocks->retry_at, now)))
        return;
    blocks->has_refused = false;
    ledger_retry(blocks->books->ledger, blocks->coin);
}

static void follow_tip(struct node_blocks *blocks, struct now now)
{
    struct ledger *ledger = blocks->books->ledger;
    struct watch_tip tip;
    bool has_daemon = blocks->daemons->backend != NULL;
    bool has_tip = has_daemon && watch_tip(blocks->daemons->backend, &tip);
    if (has_tip && !hash_equal(&tip.id, &blocks->tip.id)) {
        blocks->tip = tip;
        blocks->tip_at = now.mono;
    }
    ledger_set_tip(ledger, blocks->coin, has_tip ? &tip : NULL);
    bool is_behind = ledger_scan_is_behind(ledger, blocks->coin);
    if (!is_behind || blocks->behind_since.ms == 0)
        blocks->behind_since.ms = is_behind ? now.mono.ms : 0;
    ledger_set_stalled(ledger, blocks->coin,
                       !has_daemon ||
                           (is_behind && now.mono.ms - blocks->behind_since.ms >= STALLED_MS));
}

// Returns when the next step is due; MONO_NEVER: none is needed.
static struct mono_time seek_txid(struct node_blocks *blocks, struct now now)
{
    if (!mono_is_due(blocks->seek_at, now))
        return blocks->seek_at;
    if (!ledger_seek_txid(blocks->books->ledger, blocks->coin))
        return MONO_NEVER;
    blocks->seek_at = mono_after(now.mono, SEEK_MS);
    return blocks->seek_at;
}

// Chooses the next block to read. False if there is none.
static bool choose_block(struct node_blocks *blocks, bool is_synced)
{
    enum block_need need = is_synced ? NEED_SCAN : NEED_TXID;
    int64_t height;
    for (; !next_height(blocks, need, &height); need++) {
        if (need == NEED_TXID)
            return false;
    }
    if (need != blocks->need || height != blocks->wanted_height) {
        blocks->need = need;
        blocks->wanted_height = height;
        blocks->wanted = (struct hash256){{0}};
        blocks->daemon = need == NEED_SCAN ? LIMIT_DAEMONS : blocks->old_daemon;
        blocks->refusers = 0;
        blocks->tries = 0;
    }
    // The daemons that were left to ask may have failed since.
    if (!watch_choose_daemon(blocks->daemons->backend, blocks->refusers, &blocks->daemon))
        blocks->refusers = 0;
    return watch_choose_daemon(blocks->daemons->backend, blocks->refusers, &blocks->daemon);
}

// Returns when the next block is due; MONO_NEVER: there is none.
static struct mono_time plan_scan(struct node_blocks *blocks, bool is_synced)
{
    // The ledger could not take the block, and would want it again and again.
    if (store_is_silent(blocks->core->store) || !choose_block(blocks, is_synced))
        return MONO_NEVER;
    struct mono_time newest_at = mono_after(blocks->tip_at, NEWEST_AFTER_MS);
    bool is_early =
        blocks->wanted_height == blocks->tip.height && newest_at.ms > blocks->read_at.ms;
    return is_early ? newest_at : blocks->read_at;
}

// Sends the next request, the ledger's questions first. Returns when to call again.
static struct mono_time request(struct node_blocks *blocks, bool is_synced, struct now now)
{
    const struct watch_events events = {blocks, blocks_answered, on_block_arrived};
    struct watch_question questions[WATCH_QUESTIONS_MAX];
    struct mono_time scan_at = plan_scan(blocks, is_synced);
    bool is_scan_due = mono_is_due(scan_at, now);
    size_t count =
        ledger_questions(blocks->books->ledger, blocks->coin, questions, WATCH_QUESTIONS_MAX - 1);
    if (is_scan_due && hash_is_zero(&blocks->wanted))
        questions[count++] = (struct watch_question){.height = blocks->wanted_height};
    if (count == 0 && !is_scan_due)
        return scan_at;
    blocks->ask_at = mono_after(now.mono, RETRY_MS); // unless all is answered
    blocks->unanswered = count;
    blocks->requested_at = now.mono;
    if (count > 0) {
        watch_ask(blocks->daemons->backend, questions, count, &events);
        return blocks->ask_at;
    }
    if (blocks->tries++ < TRIES_MAX)
        watch_request_block(blocks->daemons->backend, blocks->daemon, &blocks->wanted, &events);
    else
        on_block_arrived(blocks, NULL, 0, "no usable answer to getblock");
    // Each try begins with the id, so that a daemon that is down uses up none.
    blocks->wanted = (struct hash256){{0}};
    return blocks->ask_at;
}

void blocks_turn_ended(struct node_blocks *blocks, bool is_synced, struct now now)
{
    if (blocks->coin == COIN_AUX && blocks->core->pool->aux_chain == NULL)
        return;
    follow_tip(blocks, now);
    if (blocks->daemons->backend == NULL)
        return;
    if (blocks->has_due)
        offer_due(blocks);
    if (watch_is_busy(blocks->daemons->backend))
        return;
    retry_if_due(blocks, now);
    struct mono_time seek_at = seek_txid(blocks, now);
    struct mono_time ask_at =
        mono_is_due(blocks->ask_at, now) ? request(blocks, is_synced, now) : blocks->ask_at;
    net_timer_start(blocks->timer, mono_min(seek_at, ask_at));
}
