// Decides which blocks of the ledger are lost, and why (enum block_loss).
//
// A daemon cannot say why it lacks a block, and the times in headers are minutes off. So the node
// watches: it compares when it learned of a block with when the chain reached that height. Each
// observation sets a *sign* (enum loss_sign), and signs and fate give the verdict. The first row
// that applies counts:
//
//   the chain has the block                                      none; this also ends a verdict
//   the daemon has rejected it                                   rejected
//   its hash meets the daemon's bits, but not the claimed ones   undelivered
//   a lender has taken it, and its tips leave that in doubt      undelivered, but not settled
//   no other block has its height yet:
//     it was found here, and its delivery has failed             undelivered
//     otherwise                                                  none
//   the chain had passed its height long before it was found     stale
//   it was replaced while the daemon of its template was behind:
//     its rival is dated long after it                           undelivered
//     otherwise                                                  unknown
//   the chain had time to take it, or its delivery has failed    undelivered
//   its rival came at about the same time, or replaced it        race
//   the node did not watch at that time                          unknown
//
// The *witness* of the chain is the own daemon while that is current. Otherwise it is the best
// header, and for the auxiliary chain the lender.
//
// Invariants:
// - The block of another node is a fault only if its hash meets the bits of a recent template of
//   the own daemon. A false alarm therefore costs the work of a real block.
// - Without that work, an auxiliary block is a false claim, which is neither listed nor stored.
// - A time without a witness gives no sign, so a first sync or a restart raises no alarm by itself.
// - An auxiliary daemon that seems cut off may be on a weak fork, so it makes no block of another
//   node overdue.
// - A verdict changes no state and no payment. It can only prolong a dispute.
//
// Limits:
// - A withheld block looks like a race if a rival happens to follow within RACE_MS. By calculation,
//   that is 5 % of them on Bitcoin, 18 % on Litecoin and 39 % with a block a minute.
// - A race looks stale to its finder if the rival's template was older than STALE_FIND_S. A finder
//   or lender whose daemon was away may call a block a race if it was late by less than that.
// - If only a peer has delivered a find, it "may be lost" until a header builds on it or the own
//   daemon returns.
// - A lender lists a borrower's solo block only if its daemon rejects it.
// - A share that hides a block's work behind harder bits is noticed only as it arrives, not in a
//   later sync.
// - Dogecoin has no headers here. Without a daemon, a replaced block stays unconfirmed unless a
//   lender's template builds on another block of exactly its height.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/telemetry/log.h"
#include "node/books/payments/ledger_state.h"

// A block crosses the coin's network in seconds. If a rival arrives more than this time after a
// block, the block was not lost in a race.
#define RACE_MS 30000
// Miners leave a tip within this time, also behind a slow daemon.
#define STALE_S INT64_C(120)
// A block is stale if its header is dated this long after its rival's. The margin is wide, because
// the two times come from different clocks.
#define STALE_HEADER_S 1200
#define STALE_FIND_S   300 // the margin for a find, or a block on this node's template
// A reorganisation gains one height. A daemon that gains this many at once was cut off.
#define LEAP_HEIGHTS 3
// Headers that lead by this much overrule the last answer of a daemon that no longer works.
#define LEAD_LEVELS 2
// Daemons and lenders report the result of a find within this time, unless they are away.
#define RESULT_MS 120000
// By then every submission has ended. A find without a fate was interrupted by a restart.
#define GIVEN_UP_MS 660000
// An auxiliary block that stays above a growing chain for this long has a false height.
#define ABOVE_MS 3600000
#define NEWS_S   86400 // the loss of an older block is not reported as new
// An auxiliary tip lasts this long once in 3,000 blocks. The time is shorter than the lifetime of a
// disconnected lender's template.
#define STUCK_MS 480000
// A find made more than this long before the start is not doubted. It may come from a release that
// did not store what it saw of the lender's tips.
#define DOUBT_MS 3600000

enum block_place { PLACE_OPEN, PLACE_IN_CHAIN, PLACE_REPLACED };

struct loss_pass {
    struct ledger *ledger;
    struct coin_book *book;
    struct loss_tracker *tracker;
    const struct header_node *best; // nullptr with COIN_AUX
    struct now now;
    bool is_on_dead_tip; // miners work on the template of a daemon that is behind
};

const char *block_loss_text(enum block_loss loss)
{
    static const char *const texts[] = {[LOSS_UNKNOWN] = "unknown",
                                        [LOSS_RACE] = "race",
                                        [LOSS_REJECTED] = "rejected",
                                        [LOSS_UNDELIVERED] = "undelivered",
                                        [LOSS_STALE] = "stale"};
    return texts[loss];
}

static bool has_sign(const struct ledger_block *block, unsigned signs)
{
    return (block->loss.signs & signs) != 0;
}

static bool has_fate(const struct ledger_block *block, enum block_fate fate)
{
    return block->find.has_fate && block->find.fate == fate;
}

static bool is_of_own_template(const struct ledger_block *block)
{
    return block_is_found_here(block) || has_sign(block, SIGN_HANDED);
}

// Estimates when the block was mined. The share's time is preferred, because an auxiliary header
// keeps the time of its template. Miners may date a header ahead, but no block was found after the
// node saw it.
static int64_t mined_at(const struct loss_pass *pass, const struct ledger_block *block)
{
    if (block_is_found_here(block))
        return block->find.found_at;
    int64_t dated_s = block->share_time != 0 ? block->share_time : block->time;
    int64_t seen_s =
        wall_seconds(pass->now.wall) - (pass->now.mono.ms - block->loss.seen_at.ms) / 1000;
    return dated_s < seen_s ? dated_s : seen_s;
}

// True if `ms` have passed since `since`. If not, schedules another pass for that moment.
static bool has_passed(const struct loss_pass *pass, struct mono_time since, int64_t ms)
{
    struct mono_time due = mono_after(since, ms);
    if (mono_is_due(due, pass->now))
        return true;
    pass->tracker->pass_at = mono_min(pass->tracker->pass_at, due);
    return false;
}

// The wait for the result of a find begins anew after a restart, which submits the block again.
static bool has_waited(const struct loss_pass *pass, const struct ledger_block *block, int64_t ms)
{
    return has_passed(pass, block->loss.seen_at, ms) &&
           has_passed(pass, pass->tracker->began_at, ms);
}

// Anyone can make an easy block by dating it ahead. Daemons hold such blocks back, and many of them
// are replaced.
static bool has_easy_blocks(const struct loss_pass *pass)
{
    return sharechain_pool(pass->ledger->chain)->chain->has_easy_blocks;
}

// The finder adds the header of its own block, so only a header on top of it is evidence.
static enum block_place place_by_headers(const struct loss_pass *pass,
                                         const struct ledger_block *block)
{
    static const enum block_place of_old_headers[] = {[HEADERS_UNKNOWN] = PLACE_OPEN,
                                                      [HEADERS_HAVE_IT] = PLACE_IN_CHAIN,
                                                      [HEADERS_HAVE_OTHER] = PLACE_REPLACED};
    const struct header_node *header = ledger_find_header(pass->ledger, pass->best, block->height);
    if (header == nullptr)
        return of_old_headers[ledger_header_evidence(pass->ledger, block)];
    if (!hash_equal(&header->id, &block->id))
        return PLACE_REPLACED;
    return header == pass->best ? PLACE_OPEN : PLACE_IN_CHAIN;
}

// A daemon that has lost its peers still accepts a block. It stays on its tip, and later leaps to
// the coin's chain.
static bool looks_cut_off(const struct loss_pass *pass, const struct trail_tip *tip)
{
    const struct trail_tip *next = tip_trail_find(&pass->tracker->trail, tip->height + 1);
    if (next != nullptr)
        return next->height - tip->height >= LEAP_HEIGHTS &&
               next->seen_at.ms - tip->seen_at.ms >= RACE_MS;
    return !chain_has_cheap_blocks(sharechain_pool(pass->ledger->chain)->chain) &&
           has_passed(pass, tip->seen_at, STUCK_MS);
}

static enum block_place place_by_lender(const struct loss_pass *pass,
                                        const struct ledger_block *block)
{
    const struct trail_tip *tip = tip_trail_find(&pass->tracker->trail, block->height);
    if (tip == nullptr || tip->height != block->height)
        return PLACE_OPEN;
    if (!hash_equal(&tip->id, &block->id))
        return PLACE_REPLACED;
    return block_is_found_here(block) && looks_cut_off(pass, tip) ? PLACE_OPEN : PLACE_IN_CHAIN;
}

// True if the best headers lead the daemon's last tip by LEAD_LEVELS. After a restart that tip is
// unknown, but it was at least as high as this block, which the daemon had in its chain. Called
// only with WITNESS_HEADERS.
static bool is_answer_outdated(const struct loss_pass *pass, const struct ledger_block *block)
{
    assert(pass->best != nullptr);
    int64_t height =
        pass->book->tip.height > block->height ? pass->book->tip.height : block->height;
    return block_is_paying(block) &&
           pass->best->height >=
               ledger_height_above(pass->ledger, block->coin, height, LEAD_LEVELS);
}

static enum block_place place_of(const struct loss_pass *pass, const struct ledger_block *block)
{
    if (block->state == BLOCK_MATURE || block->state == BLOCK_VOUCHED)
        return PLACE_IN_CHAIN;
    // A find that was orphaned while the node was in another pool has no verdict in this store.
    bool lacks_verdict =
        block->state == BLOCK_ORPHANED && block_is_found_here(block) && !block_is_lost(block);
    if (pass->tracker->witness == WITNESS_HEADERS &&
        (block->state == BLOCK_PENDING || lacks_verdict || pass->tracker->is_daemon_behind ||
         is_answer_outdated(pass, block)))
        return place_by_headers(pass, block);
    if (block->state == BLOCK_PENDING)
        return pass->tracker->witness == WITNESS_LENDER ? place_by_lender(pass, block) : PLACE_OPEN;
    if (pass->tracker->witness != WITNESS_DAEMON)
        return PLACE_OPEN;
    // Only a new answer of the daemon ends a verdict.
    if (block_is_paying(block) && block_is_lost(block) &&
        block->upkeep.checked != pass->book->serial)
        return PLACE_OPEN;
    // A daemon counts as behind only after some minutes. Until then, longer headers that contradict
    // it leave the question open.
    enum block_place place = block_is_paying(block) ? PLACE_IN_CHAIN : PLACE_REPLACED;
    bool is_led = pass->best != nullptr && pass->best->height > pass->book->tip.height;
    enum block_place other = is_led ? place_by_headers(pass, block) : PLACE_OPEN;
    return other == PLACE_OPEN || other == place ? place : PLACE_OPEN;
}

static void begin_watching(const struct loss_pass *pass, struct ledger_block *block)
{
    int64_t age_s =
        block_is_found_here(block) ? wall_seconds(pass->now.wall) - block->find.found_at : 0;
    age_s = age_s < 0 ? 0 : age_s > NEWS_S ? NEWS_S : age_s;
    block->loss.is_watched = true;
    block->loss.seen_at = mono_after(pass->now.mono, -1000 * age_s);
    if (block_is_found_here(block) && pass->is_on_dead_tip && age_s < STALE_S)
        block->loss.signs |= SIGN_DEAD_TIP;
}

static void read_reports(const struct loss_pass *pass)
{
    struct loss_tracker *tracker = pass->tracker;
    for (size_t i = 0; i < tracker->reports_ring.count; i++) {
        const struct peer_block_report *report = &tracker->reports[i];
        struct ledger_block *block = map_find(pass->book->by_id, &report->id);
        if (block == nullptr)
            continue;
        block->loss.signs |= report->is_rejected ? SIGN_REJECTED : SIGN_TAKEN;
        if (report->is_handed && !has_easy_blocks(pass))
            block->loss.signs |= SIGN_HANDED;
        if (report->is_rejected && block->loss.reason[0] == '\0')
            snprintf(block->loss.reason, sizeof(block->loss.reason), "%s", report->reason);
    }
}

static bool meets_templates(const struct loss_pass *pass, const struct ledger_block *block)
{
    return !hash_is_zero(&block->pow) && tip_trail_is_met(&pass->tracker->trail, &block->pow);
}

// The signs of a block above the chain.
static unsigned observe_wait(const struct loss_pass *pass, const struct ledger_block *block)
{
    const struct tip_trail *trail = &pass->tracker->trail;
    const struct trail_tip *tip = &trail->tips[trail->count - 1];
    if (ledger_is_unseen(block) && has_passed(pass, block->loss.seen_at, ABOVE_MS) &&
        tip->seen_at.ms - trail->tips[0].seen_at.ms >= ABOVE_MS)
        return SIGN_OVERDUE | SIGN_REPLACED;
    // If the headers have a rival, it is the daemon that is late. A slow one may hang.
    bool is_overdue =
        !block->loss.was_unwitnessed && !pass->tracker->is_daemon_slow &&
        tip->height + 1 == block->height && place_by_headers(pass, block) == PLACE_OPEN &&
        has_passed(pass, block->loss.seen_at, RACE_MS) && has_passed(pass, tip->seen_at, RACE_MS);
    return is_overdue ? SIGN_OVERDUE : 0;
}

// The signs of a block whose height the chain has reached with this tip.
static unsigned observe_rival(const struct loss_pass *pass, const struct ledger_block *block,
                              const struct trail_tip *tip)
{
    int64_t late_ms = block->loss.seen_at.ms - tip->seen_at.ms;
    bool is_own = block_is_found_here(block);
    if (hash_equal(&tip->id, &block->id))
        return 0;
    // A peer's share may have been delayed, so its own time must be late, too.
    bool is_mined_late = tip->time != 0 && mined_at(pass, block) > tip->time + STALE_S;
    if (late_ms > 1000 * STALE_S)
        return is_own || is_mined_late ? SIGN_STALE : 0;
    // The first tip only shows when the node began to watch.
    return tip != &pass->tracker->trail.tips[0] && -late_ms <= RACE_MS ? SIGN_CONTESTED : 0;
}

// True if the daemon has just caught up with the auxiliary chain, which has no headers to show it.
static bool has_leapt(const struct loss_pass *pass)
{
    const struct tip_trail *trail = &pass->tracker->trail;
    if (pass->best != nullptr || pass->tracker->witness != WITNESS_DAEMON || trail->count < 2)
        return false;
    const struct trail_tip *tip = &trail->tips[trail->count - 1], *before = tip - 1;
    return tip->height - before->height >= LEAP_HEIGHTS &&
           tip->seen_at.ms - before->seen_at.ms >= RACE_MS;
}

// The seconds from the date of its rival's header until the block was mined; 0 if that is unknown.
static int64_t seconds_after_rival(const struct loss_pass *pass, const struct ledger_block *block)
{
    const struct header_node *header = ledger_find_header(pass->ledger, pass->best, block->height);
    uint32_t rival_time = header != nullptr ? header->time : 0;
    // An auxiliary header is as old as its template, so a race that the node has seen counts more.
    if (header == nullptr && is_of_own_template(block) && !has_sign(block, SIGN_CONTESTED))
        rival_time = block->loss.rival_time;
    return rival_time == 0 || has_easy_blocks(pass) ? 0 : mined_at(pass, block) - rival_time;
}

static unsigned observe_replacement(const struct loss_pass *pass, const struct ledger_block *block)
{
    bool is_new = !has_sign(block, SIGN_REPLACED);
    bool has_just_left = is_new && has_sign(block, SIGN_WAS_IN_CHAIN);
    // A daemon that has merely stopped may have missed the end of a race.
    bool was_cut_off = (is_new && block_is_paying(block) && pass->tracker->is_daemon_behind) ||
                       (has_just_left && has_leapt(pass));
    int64_t late_s = seconds_after_rival(pass, block);
    int64_t margin_s = is_of_own_template(block) ? STALE_FIND_S : STALE_HEADER_S;
    unsigned signs = SIGN_REPLACED;
    // The state of this node's daemon is no evidence against a block on another node's template.
    // An own block may have lost a race before the daemon was cut off, so only the dates tell.
    if (has_sign(block, SIGN_CUT_OFF) || (was_cut_off && is_of_own_template(block))) {
        signs |= SIGN_CUT_OFF | (-late_s > STALE_S ? SIGN_OVERDUE : 0);
        margin_s = STALE_S;
    }
    return signs | (has_sign(block, SIGN_DEAD_TIP) || late_s > margin_s ? SIGN_STALE : 0);
}

// True for an auxiliary find that only a lender's word supports.
static bool relies_on_lender(const struct ledger_block *block)
{
    return block->coin == COIN_AUX && !block->find.is_kept && block->state == BLOCK_PENDING &&
           block_is_taken(block);
}

// True if a lender has accepted this find, but its tips do not confirm that. Called only with
// PLACE_OPEN. Once the lender's tips have skipped the block's height, no later tip can decide it.
// The signs of a find from another pool have stayed in that pool's store.
static bool is_doubted(const struct loss_pass *pass, const struct ledger_block *block)
{
    const struct trail_tip *tip = tip_trail_find(&pass->tracker->trail, block->height);
    if (pass->tracker->witness == WITNESS_DAEMON || !relies_on_lender(block) ||
        has_sign(block, SIGN_REPLACED))
        return false;
    // With a tip at the block's height, the place is open only if the lender looks cut off.
    if (has_sign(block, SIGN_WAS_IN_CHAIN))
        return tip != nullptr && tip->height == block->height;
    return !block->find.is_carried && has_waited(pass, block, RESULT_MS) &&
           pass->tracker->began_at.ms - block->loss.seen_at.ms < DOUBT_MS;
}

static unsigned observe(const struct loss_pass *pass, const struct ledger_block *block,
                        enum block_place place)
{
    const struct loss_tracker *tracker = pass->tracker;
    const struct trail_tip *reached = tip_trail_find(&tracker->trail, block->height);
    bool is_own = block_is_found_here(block), has_daemon = tracker->witness == WITNESS_DAEMON;
    unsigned signs = place == PLACE_REPLACED ? observe_replacement(pass, block) : 0;
    if (has_daemon && meets_templates(pass, block))
        signs |= SIGN_WORK;
    if (place == PLACE_OPEN && is_doubted(pass, block))
        signs |= SIGN_DOUBTED;
    if (block_is_paying(block) || has_sign(block, SIGN_WAS_IN_CHAIN))
        return signs | SIGN_WAS_IN_CHAIN;
    if (is_own && !block->find.has_fate && has_waited(pass, block, RESULT_MS))
        signs |= SIGN_OVERDUE;
    if (is_own && !block->find.is_kept && !block_is_taken(block) &&
        has_waited(pass, block, GIVEN_UP_MS))
        signs |= SIGN_GIVEN_UP;
    if (tracker->trail.count == 0 || !(is_own || has_daemon))
        return signs;
    // The block was the tip itself, so its rival became known with a later one.
    const struct trail_tip *next = tip_trail_find(&tracker->trail, block->height + 1);
    if (place == PLACE_REPLACED && next != nullptr && hash_equal(&reached->id, &block->id))
        reached = next;
    return signs |
           (reached == nullptr ? observe_wait(pass, block) : observe_rival(pass, block, reached));
}

static bool has_failed_delivery(const struct loss_pass *pass, const struct ledger_block *block)
{
    int64_t wait_ms = block->find.has_fate ? RACE_MS : GIVEN_UP_MS;
    if (has_sign(block, SIGN_WAS_IN_CHAIN) || block_is_taken(block) || block_is_refused(block))
        return false;
    // A change of pool has ended its delivery unseen, so the daemon may have accepted it.
    if (block->find.is_carried && !block->find.has_fate)
        return false;
    // A verdict that is based on the failure outlasts a restart.
    return block_is_lost_by_fault(block) || block->loss.verdict == LOSS_RACE ||
           has_waited(pass, block, wait_ms);
}

static enum block_loss judge_cut_off(const struct ledger_block *block)
{
    return has_sign(block, SIGN_OVERDUE) ? LOSS_UNDELIVERED : LOSS_UNKNOWN;
}

static enum block_loss judge_find(const struct loss_pass *pass, const struct ledger_block *block)
{
    const struct mono_time seen_at = block->loss.seen_at;
    // The bytes are kept while another daemon may still accept the block.
    if (has_fate(block, BLOCK_REJECTED))
        return !block->find.is_kept || has_passed(pass, seen_at, RESULT_MS) ? LOSS_REJECTED
                                                                            : LOSS_NONE;
    if (has_sign(block, SIGN_DOUBTED))
        return LOSS_UNDELIVERED;
    bool has_failed = has_failed_delivery(pass, block);
    if (!has_failed && !has_sign(block, SIGN_REPLACED) && !has_fate(block, BLOCK_STALE))
        return LOSS_NONE;
    if (has_sign(block, SIGN_STALE))
        return LOSS_STALE;
    if (has_sign(block, SIGN_CUT_OFF))
        return judge_cut_off(block);
    if (has_sign(block, SIGN_CONTESTED | SIGN_WAS_IN_CHAIN))
        return LOSS_RACE;
    if (has_failed || has_sign(block, SIGN_OVERDUE))
        return LOSS_UNDELIVERED;
    return has_fate(block, BLOCK_STALE) || has_fate(block, BLOCK_INCONCLUSIVE) ? LOSS_RACE
                                                                               : LOSS_UNKNOWN;
}

// Consensus checks the bits of the pool's own coin only. A lender's bits are enough to list a block
// until a daemon has judged it.
static bool is_false_claim(const struct loss_pass *pass, const struct ledger_block *block)
{
    if (block->coin == COIN_OWN || block->upkeep.is_stored || meets_templates(pass, block))
        return false;
    return pass->tracker->witness == WITNESS_DAEMON || !block_is_lost(block);
}

static enum block_loss judge_foreign(const struct loss_pass *pass, const struct ledger_block *block)
{
    bool has_work = has_sign(block, SIGN_WORK | SIGN_HANDED);
    bool is_valid = has_sign(block, SIGN_TAKEN | SIGN_WAS_IN_CHAIN);
    // Another daemon may accept the block, or another copy of it.
    if (has_work && has_sign(block, SIGN_REJECTED) && !is_valid)
        return block->loss.verdict == LOSS_REJECTED ||
                       has_passed(pass, block->loss.seen_at, RACE_MS)
                   ? LOSS_REJECTED
                   : LOSS_NONE;
    if (has_work && has_sign(block, SIGN_FALSE_BITS))
        return LOSS_UNDELIVERED;
    if (!has_sign(block, SIGN_REPLACED))
        return LOSS_NONE;
    if (!has_work && is_false_claim(pass, block))
        return LOSS_FALSE_CLAIM;
    if (has_work && has_sign(block, SIGN_STALE))
        return LOSS_STALE;
    if (has_sign(block, SIGN_CUT_OFF))
        return judge_cut_off(block);
    if (is_valid || has_sign(block, SIGN_CONTESTED))
        return LOSS_RACE;
    return has_work && has_sign(block, SIGN_OVERDUE) ? LOSS_UNDELIVERED : LOSS_UNKNOWN;
}

void coin_book_note_fault(struct coin_book *book, const struct ledger_block *block)
{
    int64_t *last_s = &book->losses.last_fault_s;
    if (block_is_rejected(block) && block->find.found_at > *last_s)
        *last_s = block->find.found_at;
    if (block_is_lost_by_fault(block) && block->loss.fault_at > *last_s)
        *last_s = block->loss.fault_at;
}

int64_t ledger_last_fault_s(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].losses.last_fault_s;
}

static void set_verdict(const struct loss_pass *pass, struct ledger_block *block,
                        enum block_loss verdict)
{
    int64_t now_s = wall_seconds(pass->now.wall), found_s = block_found_at(block);
    // A daemon may stay on a dead tip for days.
    bool is_news = llabs(now_s - found_s) < NEWS_S ||
                   has_sign(block, SIGN_WAS_IN_CHAIN | SIGN_REJECTED) ||
                   (has_sign(block, SIGN_OVERDUE) && !block_is_found_here(block));
    bool was_fault = block_is_lost_by_fault(block);
    pass->book->disputes.is_current &= verdict == block->loss.verdict;
    block->loss.verdict = verdict;
    if (was_fault || !block_is_lost_by_fault(block))
        return;
    char hash[65];
    hash_to_display(&block->id, hash);
    block->loss.fault_at = is_news ? now_s : found_s;
    coin_book_note_fault(pass->book, block);
    log_event(pass->ledger->env->log, is_news ? LOG_WARN : LOG_DEBUG, "blocks", "block lost",
              LOG_I64("height", block->height), LOG_TEXT("hash", hash),
              LOG_TEXT("loss", block_loss_text(verdict)));
}

// Signs for or against a fault are stored without a verdict, too: they cannot be observed again.
static bool needs_record(const struct ledger_block *block)
{
    bool is_cleared = block_is_found_here(block) && block->state == BLOCK_PENDING &&
                      (!block_is_taken(block) || relies_on_lender(block)) &&
                      has_sign(block, SIGN_WAS_IN_CHAIN);
    return block_is_lost(block) || is_cleared || has_sign(block, SIGN_HANDED | SIGN_DISPUTED) ||
           (has_sign(block, SIGN_OVERDUE | SIGN_REJECTED | SIGN_DEAD_TIP) &&
            (block_is_found_here(block) || has_sign(block, SIGN_WORK)));
}

// The auxiliary chain has no headers to show that the daemon's next block is on a weak fork. Such a
// block also makes the daemon look healthy for a while, so the doubt stays with the waiting block.
static void doubt_witness(const struct loss_pass *pass, struct ledger_block *block)
{
    const struct tip_trail *trail = &pass->tracker->trail;
    if (block->coin != COIN_AUX || is_of_own_template(block) || has_sign(block, SIGN_REPLACED) ||
        pass->tracker->witness != WITNESS_DAEMON || tip_trail_find(trail, block->height) != nullptr)
        return;
    if (pass->book->disputes.is_cut_off || looks_cut_off(pass, &trail->tips[trail->count - 1])) {
        block->loss.was_unwitnessed = true;
        block->loss.signs &= ~(uint32_t)SIGN_OVERDUE;
    }
}

static void examine(const struct loss_pass *pass, struct ledger_block *block)
{
    struct loss_record *loss = &block->loss;
    enum block_loss verdict = LOSS_NONE;
    enum block_place place = place_of(pass, block);
    if (!loss->is_watched)
        begin_watching(pass, block);
    if (place == PLACE_IN_CHAIN) {
        loss->signs &=
            block->state == BLOCK_MATURE ? 0 : SIGN_DEAD_TIP | SIGN_HANDED | SIGN_DISPUTED;
        loss->signs |= SIGN_WAS_IN_CHAIN;
    } else {
        doubt_witness(pass, block);
        loss->signs |= observe(pass, block, place);
        verdict = block_is_found_here(block) ? judge_find(pass, block) : judge_foreign(pass, block);
    }
    bool has_changed = verdict != loss->verdict || loss->signs != loss->stored_signs;
    set_verdict(pass, block, verdict);
    if (!needs_record(block))
        ledger_unstore_loss(pass->ledger, block);
    else if (has_changed || !loss->is_stored)
        ledger_store_loss(pass->ledger, block);
}

// True if the witness or its tip is new.
static bool follow_witness(const struct loss_pass *pass, const struct ledger_sight *sight)
{
    struct loss_tracker *tracker = pass->tracker;
    const struct block_template *block_template = sight->block_template;
    enum chain_witness witness = pass->best != nullptr ? WITNESS_HEADERS : WITNESS_NONE;
    struct trail_tip tip = {.seen_at = pass->now.mono};
    if (block_template != nullptr && !block_template_is_borrowed(block_template))
        witness = WITNESS_DAEMON;
    else if (block_template != nullptr && pass->best == nullptr)
        witness = WITNESS_LENDER;
    bool is_new = witness != tracker->witness ||
                  sight->is_daemon_behind != tracker->is_daemon_behind ||
                  sight->is_daemon_slow != tracker->is_daemon_slow;
    if (witness != tracker->witness)
        tracker->trail = (struct tip_trail){.count = 0};
    tracker->witness = witness;
    tracker->is_daemon_behind = sight->is_daemon_behind;
    tracker->is_daemon_slow = sight->is_daemon_slow;
    if (witness == WITNESS_NONE)
        return is_new;
    if (witness == WITNESS_HEADERS) {
        tip.id = pass->best->id;
        tip.height = pass->best->height;
    } else {
        bool is_cheap =
            chain_bits_are_easy(sharechain_pool(pass->ledger->chain)->chain, block_template->bits);
        tip.id = block_template->prev;
        tip.height = block_template->height - 1;
        tip.bits = is_cheap ? 0 : block_template->bits;
        tip.time = block_template->time;
    }
    return tip_trail_add(&tracker->trail, &tip) || is_new;
}

static void add_find(struct ledger_finds *finds, const struct ledger_block *block)
{
    finds->all++;
    finds->rejected += block_is_rejected(block);
    finds->lost += !block_is_rejected(block) && (block_is_lost(block) || block_is_refused(block) ||
                                                 block->state == BLOCK_ORPHANED);
}

static void count_finds(const struct coin_book *book, struct ledger_finds finds[FINDS_ALL + 1])
{
    finds[FINDS_POOL] = finds[FINDS_SOLO] = finds[FINDS_ALL] = (struct ledger_finds){};
    for (size_t i = 0; i < book->found.count; i++) {
        const struct ledger_block *block = book->found.items[i];
        add_find(&finds[block->is_solo ? FINDS_SOLO : FINDS_POOL], block);
        add_find(&finds[FINDS_ALL], block);
    }
}

struct ledger_finds ledger_count_found(const struct ledger *ledger, enum coin coin, enum finds of)
{
    const struct coin_book *book = &ledger->books[coin];
    struct ledger_finds finds[FINDS_ALL + 1];
    if (!book->losses.has_news && book->losses.finds[FINDS_ALL].all == book->found.count)
        return book->losses.finds[of];
    count_finds(book, finds);
    return finds[of];
}

struct mono_time ledger_find_losses(struct ledger *ledger, enum coin coin,
                                    const struct ledger_sight *sight, struct now now)
{
    struct coin_book *book = &ledger->books[coin];
    struct loss_tracker *tracker = &book->losses;
    const struct header_node *best = header_chain_best(sharechain_headers(ledger->chain));
    const struct loss_pass pass = {.ledger = ledger,
                                   .book = book,
                                   .tracker = tracker,
                                   .best = coin == COIN_OWN ? best : nullptr,
                                   .now = now,
                                   .is_on_dead_tip =
                                       sight->is_daemon_behind && !sight->is_borrowing};
    if (!follow_witness(&pass, sight) && !tracker->has_news && !mono_is_due(tracker->pass_at, now))
        return tracker->pass_at;
    if (tracker->began_at.ms == 0)
        tracker->began_at = now.mono;
    tracker->has_news = false;
    tracker->pass_at = MONO_NEVER;
    read_reports(&pass);
    for (size_t i = 0; i < book->blocks.count; i++)
        examine(&pass, book->blocks.items[i]);
    count_finds(book, tracker->finds);
    return tracker->pass_at;
}

void ledger_note_report(struct ledger *ledger, enum coin coin, const struct block_report *report,
                        bool is_handed)
{
    struct loss_tracker *tracker = &ledger->books[coin].losses;
    if (report->fate != BLOCK_REJECTED && !block_fate_is_taken(report->fate))
        return;
    struct peer_block_report *noted =
        &tracker->reports[ring_push(&tracker->reports_ring, REPORTS_MAX)];
    noted->id = report->hash;
    noted->is_handed = is_handed;
    noted->is_rejected = report->fate == BLOCK_REJECTED;
    snprintf(noted->reason, sizeof(noted->reason), "%s", report->reason);
    tracker->has_news = true;
}

bool ledger_loss_is_settled(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct tip_trail *trail = &ledger->books[block->coin].losses.trail;
    if (block->loss.verdict == LOSS_UNDELIVERED)
        return has_sign(block, SIGN_REPLACED | SIGN_GIVEN_UP | SIGN_FALSE_BITS) ||
               block_is_refused(block);
    return block_is_lost_by_fault(block) || (block->loss.verdict != LOSS_NONE &&
                                             tip_trail_find(trail, block->height + 1) != nullptr);
}
