// Shares do not name their node, so the node infers work at other nodes from its own records. Both
// tests below err about once in a thousand times; in doubt, an address counts as still mining, and
// as mining only at this node.
#include "node/view/money/credited.h"
#include <math.h>
#include "node/view/money/fee.h"
#include "node/view/state.h"

#define DAY_S          86400
#define CREDIT_DELAY_S 600   // the longest usual time from a share to the link that credits it
#define ERROR_CHANCE   0.001 // of calling a miner stopped
// The credited shares count as more than expected if the excess is above EXCESS_DEVIATIONS standard
// deviations plus EXCESS_SHARES. The second term covers small counts, whose distribution has a long
// tail.
#define EXCESS_DEVIATIONS 3
#define EXCESS_SHARES     4

// The chance that a miner finds no share in `silent_s`, after it has found n in `active_s`, is
// (active_s / (active_s + silent_s))^n. That allows for a rate that few shares tell only roughly.
static bool is_mining(const struct standings_pace *pace, int64_t now_s)
{
    double silent_s = (double)(now_s - pace->last_at - CREDIT_DELAY_S);
    double active_s = fmax((double)pace->last_at - pace->since, CREDIT_DELAY_S);
    if (pace->shares == 0 || silent_s <= 0)
        return pace->shares > 0;
    return pow(active_s / (active_s + silent_s), (double)pace->shares) > ERROR_CHANCE;
}

struct hashes_sum {
    int64_t since;
    double hashes;
};

static void add_stretch(void *context, const struct miner_stretch *stretch)
{
    struct hashes_sum *sum = context;
    if (stretch->begins_at + stretch->length_s > sum->since)
        sum->hashes += stretch->hashes;
}

// The work that this node has accepted from the address since that time, or a little earlier.
// Infinite while the store has not finished the read, so that no credit seems to exceed it.
static double hashes_here(const struct view *view, const struct script *payout, int64_t since)
{
    struct now now = view_now(view);
    struct hashes_sum sum = {.since = since - CREDIT_DELAY_S};
    bool is_within_day = wall_seconds(now.wall) - sum.since < 23 * 3600;
    const struct miner_span span = {is_within_day ? MINER_DAY : MINER_WEEK, now, nullptr};
    if (!miner_book_each_stretch(view->books->miner_book, payout, &span, add_stretch, &sum))
        return HUGE_VAL;
    return sum.hashes;
}

static bool exceeds(const struct standings_pace *pace, double hashes)
{
    double expected = (double)pace->shares * hashes / pace->work;
    return (double)pace->shares > expected + EXCESS_DEVIATIONS * sqrt(expected) + EXCESS_SHARES;
}

// The fee's address also gets work from the miners of other addresses. The node has that work only
// by days, so the credit of the same whole days is compared with it.
static bool has_other_work(const struct view *view, const struct miner_view *miner,
                           const struct standings_pace *pace, double pool_part)
{
    int64_t today = wall_seconds(view_now(view).wall) / DAY_S;
    int64_t first = ((int64_t)pace->since - CREDIT_DELAY_S) / DAY_S;
    first = first > today - STANDINGS_DAYS ? first : today - STANDINGS_DAYS + 1;
    struct standings_pace days = {.shares = 0};
    double fee = 0;
    for (int64_t day = first; day <= today && view_is_fee_address(view, miner); day++) {
        const struct standings_day credit =
            standings_day(view->books->standings, &miner->payout, day);
        days.work += credit.work;
        days.shares += credit.shares;
        fee += miner_book_fee_hashes(view->books->miner_book, &miner->payout, day);
    }
    if (fee > 0)
        return exceeds(&days, fee + pool_part * hashes_here(view, &miner->payout, first * DAY_S));
    return pace->last_at > wall_seconds(miner->figures.share_at) + CREDIT_DELAY_S ||
           exceeds(pace, pool_part * hashes_here(view, &miner->payout, pace->since));
}

// A node that is alone receives no shares from other nodes. It therefore has no evidence that an
// address is still mining at one of them.
static bool sees_other_nodes(const struct view *view)
{
    const struct mint *mint = view->mining->work.mint;
    return swarm_has_peers(view->mining->swarm) && (mint == nullptr || !mint->is_alone);
}

struct view_credited view_credited(const struct view *view, const struct miner_view *miner,
                                   double pool_part)
{
    struct view_credited credited = {.pace =
                                         standings_pace(view->books->standings, &miner->payout)};
    const struct standings_pace *pace = &credited.pace;
    credited.is_mining = is_mining(pace, wall_seconds(view_now(view).wall));
    credited.is_elsewhere = credited.is_mining && sees_other_nodes(view) &&
                            has_other_work(view, miner, pace, pool_part);
    return credited;
}
