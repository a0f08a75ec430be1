#include "node/mining/daemons/chain_behind.h"
#include "node/books/payments/ledger.h"

// A daemon that lacks BEHIND_LEVELS for this long has lost its peers, or follows other rules.
#define LEAD_MS INT64_C(600000)
// A lead must be seen for this long, even if the times in its headers are older.
#define LEAD_SEEN_MS INT64_C(60000)
// Miners that skip validation soon leave an invalid branch. This lead is that of the whole network.
#define FORK_LEVELS 6
// A daemon that is that far behind and has a younger block may be catching up.
#define STALLED_MS INT64_C(1800000)
// With a block every ten minutes, such a pause happens by chance once in 1200 years.
#define STILL_BLOCKS 18
// A shorter pause can be an outage of the line, or follow from a loss of the coin's hashrate.
#define STILL_MS_MIN INT64_C(2700000)
// With a block a minute, such a pause happens by chance once in 900 years.
#define AUX_STILL_MS INT64_C(1200000)
// Fewer than six blocks in this time are rarer still.
#define AUX_CRAWL_MS INT64_C(2400000)
// After a shorter pause, the blocks that the shares of peers name may still be on their way.
#define AUX_LEAD_MS INT64_C(60000)

static bool is_test_chain(const struct behind_evidence *evidence)
{
    return chain_has_cheap_blocks(evidence->core->pool->chain);
}

// Returns true if the daemon has a new tip that has come from the coin's network.
static bool follow_tip(struct chain_behind *behind, const struct behind_evidence *evidence)
{
    const struct block_template *newest = evidence->block_template;
    if (hash_equal(&behind->tip, &newest->prev))
        return false;
    bool is_first = hash_is_zero(&behind->tip);
    behind->tip = newest->prev;
    behind->height = newest->height - 1;
    return !is_first && ledger_find(evidence->ledger, evidence->coin, &behind->tip) == nullptr &&
           !evidence->is_tip_handed;
}

static bool is_on_best_branch(const struct header_chain *headers, int64_t height,
                              const struct hash256 *id)
{
    const struct header_node *best = header_chain_best(headers);
    return height <= best->height &&
           header_chain_is_on_branch(headers, best, height, id) == FOUND_YES;
}

// The daemon may know less of a refused branch than the node does, or more.
static bool is_refused(const struct header_chain *headers, const struct refused_branches *refused)
{
    for (size_t i = 0; i < refused->count; i++) {
        if (refused->tips[i].height > header_chain_best(headers)->height ||
            is_on_best_branch(headers, refused->tips[i].height, &refused->tips[i].id))
            return true;
    }
    return false;
}

static int64_t header_age_ms(const struct header_node *header, struct now now)
{
    int64_t age_ms = now.wall.ms - INT64_C(1000) * header->time;
    return age_ms > 0 ? age_ms : 0;
}

static bool is_far_above(const struct header_node *header, int64_t height)
{
    return levels_above(header_level(header), pace_level(header->pace, height)) >= BEHIND_LEVELS;
}

// `tip` is the daemon's, at this height. If it has left memory, it is weeks old.
static bool leads(const struct header_node *header, const struct header_node *tip, int64_t height)
{
    return is_far_above(header, height) &&
           (tip == nullptr || header_node_leads(header, tip, BEHIND_LEVELS));
}

// Estimates how long the headers have led the daemon. After a start of the node or the daemon, and
// when many headers arrive after an outage, the lead may be old already, so it counts from the time
// in the first header that is BEHIND_LEVELS ahead.
static int64_t lead_age_ms(const struct header_node *best, const struct header_node *tip,
                           int64_t height, struct now now)
{
    const struct header_node *first = best;
    while (first->parent != nullptr && leads(first->parent, tip, height))
        first = first->parent;
    return header_age_ms(first, now);
}

static int64_t still_ms(const struct chain_params *chain, const struct header_node *best)
{
    int64_t block_ms =
        INT64_C(1000) * chain->spacing / pace_blocks_per_level(best->pace, best->height + 1);
    return STILL_BLOCKS * block_ms > STILL_MS_MIN ? STILL_BLOCKS * block_ms : STILL_MS_MIN;
}

// Without shares, headers arrive only with a poll, up to ten minutes after their blocks. A fast
// clock makes them look older still, but no lead began before the daemon's last tip.
static struct mono_time lead_start(const struct chain_behind *behind,
                                   const struct header_node *best, const struct header_node *tip,
                                   struct now now)
{
    int64_t age_ms = lead_age_ms(best, tip, behind->height, now), most_ms = LEAD_MS - LEAD_SEEN_MS;
    struct mono_time dated = mono_after(now.mono, -(age_ms < most_ms ? age_ms : most_ms));
    return dated.ms > behind->tip_at.ms ? dated : behind->tip_at;
}

// A tip counts from its arrival, because a fast clock makes every header look old. But a restart, a
// change to a daemon that is no further, or a single late block must not make a dead chain young.
static void date_tip(struct chain_behind *behind, bool is_no_progress,
                     const struct header_node *tip, struct now now)
{
    bool is_first_sign = behind->is_still && !behind->has_late_tip;
    bool is_by_header = tip != nullptr && (is_no_progress || is_first_sign);
    behind->tip_at = mono_after(now.mono, is_by_header ? -header_age_ms(tip, now) : 0);
    behind->has_late_tip = is_first_sign && !is_no_progress;
}

static enum behind_state judge_own(struct chain_behind *behind,
                                   const struct behind_evidence *evidence, struct now now)
{
    const struct header_chain *headers = sharechain_headers(evidence->core->sharechain);
    const struct hash256 *prev = &evidence->block_template->prev;
    const struct header_node *best = header_chain_best(headers);
    const struct header_node *tip =
        hash_equal(&best->id, prev) ? best : header_chain_find(headers, prev);
    if (tip == nullptr && !header_chain_has(headers, prev))
        return behind->state; // its header is still being fetched
    int64_t height_before = behind->height;
    bool is_first = hash_is_zero(&behind->tip), has_new_tip = follow_tip(behind, evidence);
    if (is_first || has_new_tip)
        date_tip(behind, is_first || behind->height <= height_before, tip, now);
    behind->is_still = !is_test_chain(evidence) && now.mono.ms - behind->tip_at.ms >=
                                                       still_ms(evidence->core->pool->chain, best);
    if (has_new_tip && is_test_chain(evidence) && !is_on_best_branch(headers, behind->height, prev))
        behind->dead_end = best->id;
    behind->pool_height = best->height;
    bool was_on_fork = behind->is_on_fork;
    behind->is_on_fork = behind->is_stalled = false;
    if (!leads(best, tip, behind->height) || hash_equal(&best->id, &behind->dead_end))
        return BEHIND_NO;
    bool is_far_ahead = tip == nullptr || header_node_leads(best, tip, FORK_LEVELS);
    const struct refused_branches *refused = backend_refused_branches(evidence->backend);
    if (refused != nullptr ? is_refused(headers, refused) : was_on_fork) {
        behind->is_on_fork = is_far_ahead;
        return BEHIND_NO;
    }
    if (behind->state == BEHIND_UNKNOWN || behind->state == BEHIND_NO)
        behind->since = lead_start(behind, best, tip, now);
    if (behind->state == BEHIND_UNKNOWN || (is_far_ahead && behind->state != BEHIND_PROVEN))
        behind->since = mono_min(
            behind->since, mono_after(now.mono, -lead_age_ms(best, tip, behind->height, now)));
    bool is_sure = refused != nullptr && now.mono.ms - behind->since.ms >= LEAD_MS;
    if (!is_sure && behind->state != BEHIND_PROVEN)
        return BEHIND_SUSPECTED;
    behind->is_stalled = is_far_ahead && !is_test_chain(evidence) &&
                         (tip == nullptr || header_age_ms(tip, now) > STALLED_MS);
    return BEHIND_PROVEN;
}

// The age of a time in an auxiliary header. It takes the slower of two clocks, the node's and the
// daemon's, so that one fast clock does not shorten a limit.
static int64_t aux_age_ms(const struct block_template *newest, int64_t time_s, struct now now)
{
    int64_t now_s = wall_seconds(now.wall);
    return 1000 * ((now_s < newest->time ? now_s : newest->time) - time_s);
}

static enum behind_state judge_aux(struct chain_behind *behind,
                                   const struct behind_evidence *evidence, struct now now)
{
    const struct block_template *newest = evidence->block_template;
    enum behind_state state = behind->state;
    // A template's min_time follows the median of eleven blocks, which is the sixth newest.
    bool is_crawling = aux_age_ms(newest, newest->min_time, now) >= AUX_CRAWL_MS;
    if (hash_is_zero(&behind->tip))
        behind->since = now.mono;
    if (follow_tip(behind, evidence)) {
        behind->since = behind->tip_at = now.mono;
        state = BEHIND_NO;
        if (!is_crawling)
            behind->pool_height = 0;
    }
    // A restart must not make an old tip young. Later tips count from their arrival, because a
    // miner can date a header minutes early.
    if (behind->tip_at.ms == 0 && evidence->tip_time_s > 0)
        behind->since = mono_min(
            behind->since, mono_after(now.mono, -aux_age_ms(newest, evidence->tip_time_s, now)));
    if (is_test_chain(evidence) && behind->pool_height < behind->height + BEHIND_LEVELS)
        return state == BEHIND_UNKNOWN ? BEHIND_UNKNOWN : BEHIND_NO;
    return is_crawling || now.mono.ms - behind->since.ms >= AUX_STILL_MS ? BEHIND_PROVEN : state;
}

void chain_behind_judge(struct chain_behind *behind, const struct behind_evidence *evidence,
                        struct now now)
{
    const struct pool *pool = evidence->core->pool;
    bool is_aux = evidence->coin == COIN_AUX, was_behind = behind->state == BEHIND_PROVEN;
    behind->state = is_aux ? judge_aux(behind, evidence, now) : judge_own(behind, evidence, now);
    if (was_behind == (behind->state == BEHIND_PROVEN))
        return;
    const char *chain = is_aux ? pool->aux_chain->params.name : pool->chain->name;
    if (was_behind)
        log_event(evidence->core->log, LOG_INFO, "work", "coin daemon gets new blocks again",
                  LOG_TEXT("chain", chain), LOG_I64("height", behind->height));
    else
        log_event(evidence->core->log, LOG_ERROR, "work",
                  is_aux ? "coin daemon gets too few new blocks"
                         : "peers have a longer chain than the coin daemon",
                  LOG_TEXT("chain", chain), LOG_I64("height", behind->height),
                  LOG_I64("longer_height", behind->pool_height),
                  LOG_TEXT("what_to_do", "check the daemon's network connection and version; "
                                         "blocks found on its chain may be orphaned"));
}

bool chain_behind_is_cut_off(const struct chain_behind *behind, enum coin coin, struct now now)
{
    bool is_led_by_shares = coin == COIN_AUX && !hash_is_zero(&behind->tip) &&
                            behind->pool_height >= behind->height + BEHIND_LEVELS &&
                            now.mono.ms - behind->since.ms >= AUX_LEAD_MS;
    return behind->state == BEHIND_PROVEN || behind->is_still || is_led_by_shares;
}

bool chain_behind_lacks_blocks(const struct chain_behind *behind, enum coin coin, struct now now)
{
    return behind->state == BEHIND_SUSPECTED || behind->is_on_fork ||
           chain_behind_is_cut_off(behind, coin, now);
}

void chain_behind_interrupt(struct chain_behind *behind)
{
    if (behind->state == BEHIND_NO)
        behind->state = BEHIND_UNKNOWN;
}

void chain_behind_fields(struct codec *codec, struct chain_behind *behind)
{
    behind->state = codec_enum(codec, "state", behind->state, BEHIND_PROVEN + 1);
    codec_mono(codec, "since", &behind->since);
    codec_mono(codec, "tip_at", &behind->tip_at);
    codec_hash(codec, "tip", &behind->tip);
    codec_i64(codec, "height", &behind->height);
    codec_i64(codec, "pool_height", &behind->pool_height);
    codec_bool(codec, "is_on_fork", &behind->is_on_fork);
    codec_hash(codec, "dead_end", &behind->dead_end);
}

void chain_behind_note_share(struct chain_behind *behind, const struct new_share *news)
{
    int64_t height = (int64_t)news->share->aux_work.height - 1;
    if (news->share->has_aux_work && !news->is_fetched && height > behind->pool_height)
        behind->pool_height = height;
}
