#include "node/mining/daemons/chain_reader.h"
#include "node/base/pacing/backoff.h"
#include "node/io/pool/coins.h"
#include "node/mining/daemons/daemons.h"

// A request that has ended without all its answers is repeated this long after its beginning.
#define RETRY_MS 1000
// The newest block is read after this delay. The daemon should make the next template first, and
// the share of that block may be on its way.
#define NEWEST_AFTER_MS 2000
// A request for a block is followed by a pause this many times as long, to spare the daemon.
#define PAUSE_FACTOR 3
#define TRIES_MAX    5    // requests for one block to a daemon that answers other calls
#define STALLED_MS   5000 // a scan that is behind for this long counts as a gap
#define SEEK_MS      250  // between two steps for the transaction ids of earlier payments
// Blocks that no daemon has supplied are requested again after this time, which doubles.
#define REFUSED_FIRST_MS INT64_C(60000)
#define REFUSED_MAX_MS   (INT64_C(6) * 3600000)

void chain_reader_open(struct chain_reader *reader)
{
    // The timer only wakes the loop. chain_reader_turn_ended does the work.
    reader->timer = net_timer_new(reader->core->loop, nullptr, nullptr);
}

void chain_reader_close(struct chain_reader *reader)
{
    net_timer_free(reader->timer);
}

void chain_reader_restart(struct chain_reader *reader)
{
    // Without a tip, the next one counts as new, so that all blocks are checked again.
    ledger_set_tip(reader->books->ledger, reader->coin, nullptr);
    reader->arrivals = 0;
    reader->wanted_height = 0;
}

const char *chain_reader_name(const struct chain_reader *reader)
{
    return pool_coins_chain(reader->core->pool, reader->coin)->name;
}

void chain_reader_answered(void *context, const struct chain_query_question *question,
                           const struct hash256 *id)
{
    struct chain_reader *reader = context;
    bool is_wanted = !question->is_by_id && question->height == reader->wanted_height;
    if (is_wanted && id != nullptr)
        reader->wanted = *id;
    // If all is answered, the next request may follow at once. But a daemon that lacks the wanted
    // height has a shorter chain than the known tip, and asking it again without a pause would
    // spin.
    if (reader->unanswered > 0 && (id != nullptr || !is_wanted) && --reader->unanswered == 0)
        reader->ask_at = net_loop_now(reader->core->loop).mono;
    ledger_receive(reader->books->ledger, reader->coin,
                   &(struct ledger_answer){question, id, reader->checked, reader->context});
}

static bool next_height(struct chain_reader *reader, enum block_need need, int64_t *height)
{
    struct ledger *ledger = reader->books->ledger;
    return need == NEED_SCAN     ? ledger_scan_height(ledger, reader->coin, height)
           : need == NEED_UNREAD ? ledger_unread_height(ledger, reader->coin, height)
                                 : ledger_txid_height(ledger, reader->coin, height);
}

// Gives the ledger the wanted block, or nullptr. True if that begins a gap.
static bool deliver(struct chain_reader *reader, const uint8_t *bytes, size_t size)
{
    struct ledger *ledger = reader->books->ledger;
    int64_t height;
    if (!next_height(reader, reader->need, &height) || height != reader->wanted_height)
        return false; // the ledger has moved on during the request
    if (reader->need == NEED_SCAN)
        return ledger_scan_block(ledger, reader->coin, bytes, size);
    if (reader->need == NEED_UNREAD)
        return ledger_unread_block(ledger, reader->coin, bytes, size);
    ledger_txid_block(ledger, reader->coin, bytes, size);
    reader->seek_at = mono_after(net_loop_now(reader->core->loop).mono, SEEK_MS);
    return false;
}

static void on_block_arrived(void *context, const uint8_t *bytes, size_t size, const char *error)
{
    struct chain_reader *reader = context;
    struct mono_time now = net_loop_now(reader->core->loop).mono;
    reader->ask_at = now;
    reader->read_at = mono_after(now, PAUSE_FACTOR * (now.ms - reader->requested_at.ms));
    reader->tries = 0;
    if (bytes == nullptr) {
        reader->refusers |= 1u << reader->daemon;
        if (chain_query_choose_daemon(reader->daemons->backend, reader->refusers, &reader->daemon))
            return;
    } else if (reader->need != NEED_SCAN) {
        reader->old_daemon = reader->daemon;
    }
    bool begins_gap = deliver(reader, bytes, size);
    if (begins_gap)
        log_event(reader->core->log, LOG_WARN, "blocks",
                  "coin daemon does not supply a block, records of payments may have a gap",
                  LOG_TEXT("chain", chain_reader_name(reader)),
                  LOG_I64("height", reader->wanted_height), LOG_TEXT("problem", error));
    if (bytes == nullptr && (begins_gap || !reader->has_refused)) {
        reader->retry_ms =
            backoff_next(begins_gap ? 0 : reader->retry_ms, REFUSED_FIRST_MS, REFUSED_MAX_MS);
        reader->retry_at = mono_after(now, reader->retry_ms);
        reader->has_refused = true;
    }
    reader->wanted_height = 0;
}

// A daemon that has just begun to work may be another one, with all blocks.
static void retry_if_due(struct chain_reader *reader, struct now now)
{
    uint64_t arrivals = chain_query_arrivals(reader->daemons->backend);
    bool has_new_daemon = arrivals > reader->arrivals;
    reader->arrivals = arrivals;
    if (!reader->has_refused || !(has_new_daemon || mono_is_due(reader->retry_at, now)))
        return;
    reader->has_refused = false;
    ledger_retry(reader->books->ledger, reader->coin);
}

static void follow_tip(struct chain_reader *reader, struct now now)
{
    struct ledger *ledger = reader->books->ledger;
    struct chain_query_tip tip;
    struct backend *backend = reader->daemons->backend;
    bool has_daemon =
        backend != nullptr && (reader->coin == COIN_OWN || !backend_is_only_sought(backend));
    bool has_tip = has_daemon && chain_query_tip(backend, &tip);
    if (has_tip && !hash_equal(&tip.id, &reader->tip.id)) {
        reader->tip = tip;
        reader->tip_at = now.mono;
    }
    ledger_set_tip(ledger, reader->coin, has_tip ? &tip : nullptr);
    const struct chain_behind *behind = &reader->daemons->behind;
    ledger_review_disputes(ledger, reader->coin,
                           chain_behind_is_cut_off(behind, reader->coin, now));
    bool is_behind = ledger_scan_is_behind(ledger, reader->coin) ||
                     chain_behind_lacks_blocks(behind, reader->coin, now);
    if (!is_behind || reader->behind_since.ms == 0)
        reader->behind_since.ms = is_behind ? now.mono.ms : 0;
    ledger_set_stalled(ledger, reader->coin,
                       !has_daemon ||
                           (is_behind && now.mono.ms - reader->behind_since.ms >= STALLED_MS));
}

// Returns when the next step is due; MONO_NEVER: none is needed.
static struct mono_time seek_txid(struct chain_reader *reader, struct now now)
{
    if (!mono_is_due(reader->seek_at, now))
        return reader->seek_at;
    if (!ledger_seek_txid(reader->books->ledger, reader->coin))
        return MONO_NEVER;
    reader->seek_at = mono_after(now.mono, SEEK_MS);
    return reader->seek_at;
}

// Chooses the next block to read. False if there is none.
static bool choose_block(struct chain_reader *reader)
{
    enum block_need need = NEED_SCAN;
    int64_t height;
    for (; !next_height(reader, need, &height); need++) {
        if (need == NEED_TXID)
            return false;
    }
    if (need != reader->need || height != reader->wanted_height) {
        reader->need = need;
        reader->wanted_height = height;
        reader->wanted = (struct hash256){};
        reader->daemon = need == NEED_SCAN ? LIMIT_DAEMONS : reader->old_daemon;
        reader->refusers = 0;
        reader->tries = 0;
    }
    // If the daemons that were left to ask have failed since, those that refused get another
    // chance.
    if (!chain_query_choose_daemon(reader->daemons->backend, reader->refusers, &reader->daemon))
        reader->refusers = 0;
    return chain_query_choose_daemon(reader->daemons->backend, reader->refusers, &reader->daemon);
}

// Returns when the next block is due; MONO_NEVER: there is none.
static struct mono_time plan_scan(struct chain_reader *reader)
{
    // While the store is silent, the ledger could not take the block, and would request it again
    // and again.
    if (store_is_silent(reader->core->store) || !choose_block(reader))
        return MONO_NEVER;
    struct mono_time newest_at = mono_after(reader->tip_at, NEWEST_AFTER_MS);
    bool is_early =
        reader->wanted_height == reader->tip.height && newest_at.ms > reader->read_at.ms;
    return is_early ? newest_at : reader->read_at;
}

// Sends the next request, the ledger's questions first. Returns when to call again.
static struct mono_time request(struct chain_reader *reader, struct now now)
{
    const struct chain_query_events events = {reader, chain_reader_answered, on_block_arrived};
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    struct mono_time scan_at = plan_scan(reader);
    bool is_scan_due = mono_is_due(scan_at, now);
    size_t count = ledger_questions(reader->books->ledger, reader->coin, questions,
                                    CHAIN_QUERY_QUESTIONS_MAX - 1);
    if (is_scan_due && hash_is_zero(&reader->wanted))
        questions[count++] = (struct chain_query_question){.height = reader->wanted_height};
    if (count == 0 && !is_scan_due)
        return scan_at;
    reader->ask_at = mono_after(now.mono, RETRY_MS); // unless all is answered
    reader->unanswered = count;
    reader->requested_at = now.mono;
    if (count > 0) {
        chain_query_ask(reader->daemons->backend, questions, count, &events);
        return reader->ask_at;
    }
    if (reader->tries++ < TRIES_MAX)
        chain_query_request_block(reader->daemons->backend, reader->daemon, &reader->wanted,
                                  &events);
    else
        on_block_arrived(reader, nullptr, 0, "no usable answer to getblock");
    // Each try begins with the question for the block's id. A daemon that is down does not answer
    // that, so an outage uses up no tries and is not mistaken for a refusal.
    reader->wanted = (struct hash256){};
    return reader->ask_at;
}

void chain_reader_turn_ended(struct chain_reader *reader, struct now now)
{
    if (reader->coin == COIN_AUX && reader->core->pool->aux_chain == nullptr)
        return;
    follow_tip(reader, now);
    if (reader->daemons->backend == nullptr || chain_query_is_busy(reader->daemons->backend))
        return;
    retry_if_due(reader, now);
    struct mono_time seek_at = seek_txid(reader, now);
    struct mono_time ask_at =
        mono_is_due(reader->ask_at, now) ? request(reader, now) : reader->ask_at;
    net_timer_start(reader->timer, mono_min(seek_at, ask_at));
}
