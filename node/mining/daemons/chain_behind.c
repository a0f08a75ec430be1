#include "node/mining/daemons/chain_behind.h"
#include "node/books/payments/ledger.h"

// Two levels in quick succession are normal. A daemon that lacks them for this long has lost its
// peers, or follows other rules.
#define LEAD_LEVELS 2
#define LEAD_MS     INT64_C(600000)
// Miners that skip validation soon leave an invalid branch. This lead is that of the whole network.
#define FORK_LEVELS 6
// With a block every ten minutes, such a pause happens by chance once in 1200 years.
#define STILL_MS INT64_C(10800000)
// With a block a minute, such a pause happens by chance once in 900 years.
#define AUX_STILL_MS INT64_C(1200000)
// After a shorter pause, the blocks that the shares of peers name may still be on their way.
#define AUX_LEAD_MS INT64_C(60000)

static bool is_test_chain(const struct lag_evidence *evidence)
{
    return chain_has_cheap_blocks(evidence->core->pool->chain);
}

// Returns true if the daemon has a new tip that has come from the coin's network.
static bool follow_tip(struct chain_lag *lag, const struct lag_evidence *evidence)
{
    const struct block_template *newest = evidence->block_template;
    if (hash_equal(&lag->tip, &newest->prev))
        return false;
    bool is_first = hash_is_zero(&lag->tip);
    lag->tip = newest->prev;
    lag->height = newest->height - 1;
    return !is_first && ledger_find(evidence->ledger, evidence->coin, &lag->tip) == NULL &&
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
    return levels_above(header_level(header), pace_level(header->pace, height)) >= LEAD_LEVELS;
}

// After a start of the node or the daemon, the lead may be old already. The time of the header that
// completed it then stands for its arrival.
static int64_t lead_at_start_ms(const struct header_node *best, int64_t height, struct now now)
{
    const struct header_node *first = best;
    while (first->parent != NULL && is_far_above(first->parent, height))
        first = first->parent;
    return header_age_ms(first, now);
}

static enum lag_state judge_own(struct chain_lag *lag, const struct lag_evidence *evidence,
                                struct now now)
{
    const struct header_chain *headers = sharechain_headers(evidence->core->sharechain);
    const struct hash256 *prev = &evidence->block_template->prev;
    const struct header_node *best = header_chain_best(headers);
    const struct header_node *tip =
        hash_equal(&best->id, prev) ? best : header_chain_find(headers, prev);
    if (tip == NULL && !header_chain_has(headers, prev))
        return lag->state; // its header is still being fetched
    bool is_first = hash_is_zero(&lag->tip), has_new_tip = follow_tip(lag, evidence);
    if (is_first || has_new_tip) // a restart of the node must not make an old tip young
        lag->tip_at.ms = now.mono.ms - (is_first && tip != NULL ? header_age_ms(tip, now) : 0);
    lag->is_still = !is_test_chain(evidence) && now.mono.ms - lag->tip_at.ms >= STILL_MS;
    if (has_new_tip && is_test_chain(evidence) && !is_on_best_branch(headers, lag->height, prev))
        lag->dead_end = best->id;
    lag->pool_height = best->height;
    bool was_on_fork = lag->is_on_fork;
    lag->is_on_fork = false;
    // A tip that has left memory is weeks old.
    bool is_led = is_far_above(best, lag->height) &&
                  (tip == NULL || header_node_leads(best, tip, LEAD_LEVELS));
    if (!is_led || hash_equal(&best->id, &lag->dead_end))
        return LAG_NONE;
    const struct refused_branches *refused = backend_refused_branches(evidence->backend);
    if (refused != NULL ? is_refused(headers, refused) : was_on_fork) {
        lag->is_on_fork = tip == NULL || header_node_leads(best, tip, FORK_LEVELS);
        return LAG_NONE;
    }
    if (lag->state == LAG_UNKNOWN)
        lag->since.ms = now.mono.ms - lead_at_start_ms(best, lag->height, now);
    else if (lag->state == LAG_NONE)
        lag->since = now.mono;
    bool is_sure = refused != NULL && now.mono.ms - lag->since.ms >= LEAD_MS;
    return is_sure || lag->state == LAG_BEHIND ? LAG_BEHIND : LAG_SUSPECTED;
}

// The least time of a template is that of the sixth newest block. The five blocks after that one
// have taken less than AUX_STILL_MS, so the tip has at least the remaining age.
static int64_t stillness_at_start_ms(const struct block_template *first)
{
    int64_t age_ms = 1000 * ((int64_t)first->time - first->min_time) - AUX_STILL_MS;
    return age_ms > 0 ? age_ms : 0;
}

static enum lag_state judge_aux(struct chain_lag *lag, const struct lag_evidence *evidence,
                                struct now now)
{
    if (hash_is_zero(&lag->tip))
        lag->since.ms = now.mono.ms - stillness_at_start_ms(evidence->block_template);
    if (follow_tip(lag, evidence)) {
        lag->since = now.mono;
        lag->pool_height = 0;
        return LAG_NONE;
    }
    if (is_test_chain(evidence) && lag->pool_height < lag->height + LEAD_LEVELS)
        return lag->state == LAG_UNKNOWN ? LAG_UNKNOWN : LAG_NONE;
    return now.mono.ms - lag->since.ms >= AUX_STILL_MS ? LAG_BEHIND : lag->state;
}

void chain_lag_judge(struct chain_lag *lag, const struct lag_evidence *evidence, struct now now)
{
    const struct pool *pool = evidence->core->pool;
    bool is_aux = evidence->coin == COIN_AUX, was_behind = lag->state == LAG_BEHIND;
    lag->state = is_aux ? judge_aux(lag, evidence, now) : judge_own(lag, evidence, now);
    if (was_behind == (lag->state == LAG_BEHIND))
        return;
    const char *chain = is_aux ? pool->aux_chain->params.name : pool->chain->name;
    if (was_behind)
        log_event(evidence->core->log, LOG_INFO, "work", "coin daemon gets new blocks again",
                  LOG_TEXT("chain", chain), LOG_I64("height", lag->height));
    else
        log_event(evidence->core->log, LOG_ERROR, "work",
                  is_aux ? "coin daemon has had no new block for 20 minutes"
                         : "peers have a longer chain than the coin daemon",
                  LOG_TEXT("chain", chain), LOG_I64("height", lag->height),
                  LOG_I64("longer_height", lag->pool_height),
                  LOG_TEXT("what_to_do", "check the daemon's network connection and version; "
                                         "blocks found on its chain may be orphaned"));
}

bool chain_lag_is_cut_off(const struct chain_lag *lag, enum coin coin, struct now now)
{
    bool is_led_by_shares = coin == COIN_AUX && !hash_is_zero(&lag->tip) &&
                            lag->pool_height >= lag->height + LEAD_LEVELS &&
                            now.mono.ms - lag->since.ms >= AUX_LEAD_MS;
    return lag->state == LAG_BEHIND || lag->is_still || is_led_by_shares;
}

bool chain_lag_lacks_blocks(const struct chain_lag *lag, enum coin coin, struct now now)
{
    return lag->state == LAG_SUSPECTED || lag->is_on_fork || chain_lag_is_cut_off(lag, coin, now);
}

void chain_lag_interrupt(struct chain_lag *lag)
{
    if (lag->state == LAG_NONE)
        lag->state = LAG_UNKNOWN;
}

void chain_lag_fields(struct codec *codec, struct chain_lag *lag)
{
    lag->state = codec_enum(codec, "state", lag->state, LAG_BEHIND + 1);
    codec_mono(codec, "since", &lag->since);
    codec_mono(codec, "tip_at", &lag->tip_at);
    codec_hash(codec, "tip", &lag->tip);
    codec_i64(codec, "height", &lag->height);
    codec_i64(codec, "pool_height", &lag->pool_height);
    codec_bool(codec, "is_on_fork", &lag->is_on_fork);
    codec_hash(codec, "dead_end", &lag->dead_end);
}

void chain_lag_note_share(struct chain_lag *lag, const struct new_share *news)
{
    int64_t height = (int64_t)news->share->aux_work.height - 1;
    if (news->share->has_aux_work && !news->is_fetched && height > lag->pool_height)
        lag->pool_height = height;
}
