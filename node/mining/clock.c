#include "node/mining/clock.h"
#include <stdio.h>
#include <stdlib.h>
#include "node/coin/block_template.h"
#include "node/mining/chain_port/chain_port.h"
#include "node/io/net/loop.h"
#include "node/mining/swarm/swarm.h"
#include "node/base/text/units.h"

// Coin daemons refuse a block dated further ahead than this (MAX_FUTURE_BLOCK_TIME of bitcoind).
// For a fast block, the limit is a tenth of it.
#define BLOCK_AHEAD_S 7200
// Tolerance for a clock that is behind: links may be dated this far ahead of it.
#define SLACK_S 60
// A verdict ends if no blocks have confirmed it for this long: they may have been dated ahead.
#define CONFIRMED_MS (3 * 3600 * 1000)

// The blocks per level at the next block: more than 1 once fast blocks have begun. The median time
// shows this even while the node lacks the headers.
static int64_t blocks_per_level(const struct clock_evidence *evidence, int64_t median_time)
{
    uint32_t from = evidence->chain->fast_time;
    return from != 0 && median_time >= from && !evidence->stays_slow ? FAST_BLOCKS_PER_LEVEL : 1;
}

// How far this median time may be ahead of a correct clock.
static int64_t median_ahead_max_s(const struct clock_evidence *evidence, int64_t median_time)
{
    // On chains with cheap blocks their times prove little: easy blocks are dated ahead on
    // purpose, and a regtest makes hundreds in a second.
    if (chain_has_cheap_blocks(evidence->chain))
        return BLOCK_AHEAD_S;
    // The median of fast blocks is only five minutes old. Miners that roll the time can put it
    // ahead of all clocks, which would stop each node of the pool.
    int64_t blocks = blocks_per_level(evidence, median_time);
    return blocks > 1 ? BLOCK_AHEAD_S / blocks + SLACK_S : SLACK_S;
}

// Smallest possible lag of the clock behind the coin's blocks; 0 if there is none. The evidence of
// one block stays valid for a while, as the monotonic clock runs. Without that, miners would be
// served and disconnected in turn as blocks arrive early or late.
static int64_t behind_blocks_s(struct node_clock *clock, const struct clock_evidence *evidence,
                               struct now now)
{
    int64_t median_time = evidence->median_time;
    int64_t tolerated_s =
        median_ahead_max_s(evidence, median_time != 0 ? median_time : clock->median_time);
    if (median_time != 0) {
        // The median time never falls along a chain, so the daemon has left the earlier blocks.
        bool is_void = median_time < clock->median_time || mono_is_due(clock->valid_until, now);
        int64_t least_ms = 1000 * median_time - now.mono.ms;
        if (is_void || least_ms > clock->least_ms)
            clock->least_ms = least_ms;
        if (is_void || median_time - wall_seconds(now.wall) > tolerated_s)
            clock->valid_until = mono_after(now.mono, CONFIRMED_MS);
        clock->median_time = median_time;
    }
    if (mono_is_due(clock->valid_until, now))
        return 0;
    int64_t behind_s = (clock->least_ms + now.mono.ms - now.wall.ms) / 1000;
    return behind_s > tolerated_s ? behind_s : 0;
}

// The coin's network refuses blocks that are dated this far ahead. Peers alone do not prove that a
// clock is ahead; twelve intervals without a block must confirm it.
static bool is_far_ahead(const struct clock_evidence *evidence, struct now now)
{
    int64_t limit_s = BLOCK_AHEAD_S / blocks_per_level(evidence, evidence->median_time);
    return evidence->ahead_of_peers_s > limit_s && evidence->block_time != 0 &&
           wall_seconds(now.wall) - evidence->block_time > limit_s;
}

// The node waits for its peers, and a clock this wrong would make it ignore their newest links.
static bool is_kept_out(const struct clock_evidence *evidence, int64_t ahead_s)
{
    return evidence->is_held_back && (ahead_s > CHAIN_PORT_HOLD_S || ahead_s < -CHAIN_PORT_HOLD_S);
}

// The times of strangers must not stop solo work, which depends on no peer.
static bool is_refused_by_peers(const struct clock_evidence *evidence, struct now now)
{
    return !evidence->is_solo &&
           (is_far_ahead(evidence, now) || is_kept_out(evidence, evidence->ahead_of_peers_s));
}

static void write_hint(const struct clock_evidence *evidence, struct clock_view *view)
{
    int64_t ahead_s = evidence->ahead_of_few_s;
    char off[UNITS_TEXT_SIZE];
    // With a clock that is only minutes behind, the peers' newest links are always held back.
    if (!is_kept_out(evidence, ahead_s) && !(evidence->is_held_back && ahead_s < -SLACK_S))
        return;
    units_duration(ahead_s < 0 ? -ahead_s : ahead_s, off);
    snprintf(view->hint, sizeof(view->hint),
             " Another node has a time that is about %s %s: check this machine's clock.", off,
             ahead_s < 0 ? "later" : "earlier");
}

void clock_check(struct node_clock *clock, const struct clock_evidence *evidence, struct now now,
                 struct clock_view *view)
{
    int64_t blocks_s = behind_blocks_s(clock, evidence, now);
    // A pool has no link to work on before its start. The pool file may come from a machine whose
    // clock was ahead, so this ends when the start time is reached.
    int64_t pool_s = evidence->pool_time - wall_seconds(now.wall);
    int64_t behind_s = pool_s >= SLACK_S && pool_s > blocks_s ? pool_s : blocks_s;
    bool is_least = behind_s > 0 && -evidence->ahead_of_peers_s < behind_s;
    *view = (struct clock_view){.ahead_s = is_least ? -behind_s : evidence->ahead_of_peers_s,
                                .is_disputed = evidence->ahead_of_few_s != 0};
    if (view->ahead_s == 0) {
        write_hint(evidence, view);
        return;
    }
    view->is_refused = behind_s > 0 || is_refused_by_peers(evidence, now);
    char off[UNITS_TEXT_SIZE];
    units_duration(view->ahead_s < 0 ? -view->ahead_s : view->ahead_s, off);
    snprintf(view->text, sizeof(view->text), "this machine's clock is %s %s %s",
             is_least ? "at least" : "about", off, view->ahead_s < 0 ? "behind" : "ahead");
}

const char *clock_advice(const struct clock_view *view)
{
    return view->is_refused
               ? "Set the clock, best by NTP: \"sudo timedatectl set-ntp true\". The node then "
                 "gives miners work again within seconds."
               : "Set the clock, best by NTP: \"sudo timedatectl set-ntp true\". Until then other "
                 "nodes may refuse work from this node.";
}

// Only the daemon's chain counts. Headers from peers may have any time, and cost little on some
// chains. Without a daemon, the best header takes its place: a lender cannot choose that one.
static void find_blocks(const struct node_clock *clock, const struct block_template *newest,
                        struct clock_evidence *evidence)
{
    if (newest == nullptr)
        return;
    const struct header_chain *headers = sharechain_headers(clock->core->sharechain);
    const struct header_node *block = block_template_is_borrowed(newest)
                                          ? header_chain_best(headers)
                                          : header_chain_find(headers, &newest->prev);
    if (block != nullptr) {
        evidence->median_time = block->median_time;
        evidence->block_time = block->time;
        evidence->stays_slow = block->pace.stays_slow;
    } else if (newest->has_min_time) {
        // Before the node has joined, its daemon has headers that the share-chain lacks.
        evidence->median_time = (int64_t)newest->min_time - 1;
        evidence->stays_slow = block_template_has_pace(newest, evidence->chain, PACE_USUAL);
    }
}

int64_t clock_block_time(const struct node_clock *clock, const struct block_template *newest)
{
    struct clock_evidence evidence = {.chain = clock->core->pool->chain};
    find_blocks(clock, newest, &evidence);
    if (evidence.block_time != 0 || evidence.median_time == 0)
        return evidence.block_time;
    // The median of eleven blocks is the time of the sixth newest.
    return evidence.median_time +
           5 * (int64_t)evidence.chain->spacing / blocks_per_level(&evidence, evidence.median_time);
}

// If this clock were ahead by much, the coin's newest block would have arrived as old as that. The
// margin is wide, because a seed's record tells its time only to an hour.
static int64_t ahead_unless_refuted_s(const struct node_clock *clock, int64_t ahead_ms)
{
    int64_t age_s = tip_ages_last_s(clock->tip_ages, net_loop_now(clock->core->loop));
    return ahead_ms / 1000 > 2 * llabs(age_s) + TIP_OLD_S ? 0 : ahead_ms / 1000;
}

void clock_view(struct node_clock *clock, const struct block_template *newest,
                struct clock_view *view)
{
    struct clock_evidence evidence = {.chain = clock->core->pool->chain,
                                      .pool_time = clock->core->pool->genesis_time};
    struct swarm_view swarm = swarm_view(clock->swarm);
    find_blocks(clock, newest, &evidence);
    evidence.ahead_of_peers_s = ahead_unless_refuted_s(clock, swarm.clock_ahead_ms);
    evidence.ahead_of_few_s = ahead_unless_refuted_s(clock, swarm.clock_hint_ms);
    evidence.is_held_back = !swarm_is_synced(clock->swarm);
    evidence.is_solo = clock->is_solo;
    clock_check(clock, &evidence, net_loop_now(clock->core->loop), view);
    view->apart_s = ahead_unless_refuted_s(clock, swarm.clock_apart_ms);
}

const char *clock_refuses_work(struct node_clock *clock, const struct block_template *newest,
                               bool is_solo)
{
    struct clock_view view;
    clock->is_solo = is_solo;
    clock_view(clock, newest, &view);
    if (!view.is_refused)
        return nullptr; // an earlier caller may still display the last reason
    clock->refused = view;
    return clock->refused.text;
}
