#include "node/mining/waste.h"
#include <math.h>
#include "node/mining/work/coin_mining.h"
#include "node/mining/work/merged.h"

#define COMPARED_MS   600000 // after the last share of another node
#define GAPS_AVERAGED 16
#define UNSEEN_FACTOR 2
// Scales the cap on the work that a remote connection's rejected share counts for (believed_work).
#define REJECTED_FACTOR 4
#define ECHO_MS         1000
#define REJECTS_FADING  0.99 // about the last 100 rejected shares decide the advice

static struct now now_of(const struct node_waste *waste)
{
    return net_loop_now(waste->work->core->loop);
}

static struct seen_block tip_of(const struct block_template *block_template)
{
    return (struct seen_block){block_template->prev, block_template->height - 1};
}

static struct seen_block aux_tip_of(const struct aux_work *aux)
{
    return (struct seen_block){aux->prev, (int64_t)aux->height - 1};
}

// Shares

bool waste_can_compare(const struct node_waste *waste, enum coin coin)
{
    const struct coin_waste *of = &waste->coins[coin];
    return of->has_had_news && !mono_is_due(mono_after(of->news_at, COMPARED_MS), now_of(waste));
}

static void count(struct node_waste *waste, enum coin coin, struct tallied_share share)
{
    share.is_compared &= waste_can_compare(waste, coin);
    waste->coins[coin].accepted += share.fate == COUNTED_USEFUL ? share.work : 0;
    efficiency_add_share(&waste->books->efficiency.coins[coin], &share);
}

// A share that was under way when the block changed is accepted, but can be no block.
static void count_own(struct node_waste *waste, const struct stratum_share *found,
                      struct tallied_share share)
{
    const struct node_workbase *base = found->owner;
    const struct mint *mint = base->mint;
    const struct mint *newest = waste->work->mint != nullptr ? waste->work->mint : mint;
    share.fate = hash_equal(&mint->prev, &newest->prev) ? COUNTED_USEFUL : COUNTED_LATE;
    count(waste, COIN_OWN, share);
    share.fate = mint->aux_work.height >= newest->aux_work.height ? COUNTED_USEFUL : COUNTED_LATE;
    if (base->aux_template != nullptr && found->payee->aux.size > 0)
        count(waste, COIN_AUX, share);
}

// A rejected share proves no work, and its sender has chosen its difficulty. So a stranger's
// rejects must weigh little beside the work that the same connection has proved.
static double believed_work(const struct node_waste *waste,
                            const struct stratum_session_view *miner)
{
    double rejects = 0;
    for (size_t verdict = STRATUM_ACCEPTED + 1; verdict < STRATUM_VERDICTS_COUNT; verdict++)
        rejects += (double)miner->shares[verdict];
    return REJECTED_FACTOR * miner->work_accepted / waste->books->hashes_per_difficulty / rejects;
}

// A faulty chip reports one result many times in a row, which costs no work. A duplicate that comes
// later was hashed again. A standard channel of Stratum V2 gets a new job for each duplicate, so
// the job of its further copies is soon unknown.
static bool is_echo(struct node_waste *waste, const struct stratum_checked_share *checked,
                    struct wall_time share_at)
{
    struct wall_time now = now_of(waste).wall;
    bool continues =
        checked->channel.number == waste->echoing.number && now.ms - waste->echo_at.ms < ECHO_MS;
    bool is_copy = checked->verdict == STRATUM_DUPLICATE ||
                   (continues && checked->verdict == STRATUM_JOB_UNKNOWN);
    if (!is_copy || (!continues && now.ms - share_at.ms >= ECHO_MS))
        return false;
    waste->echoing = checked->channel;
    waste->echo_at = now;
    return true;
}

static void count_rejected(struct node_waste *waste, const struct stratum_checked_share *checked,
                           struct tallied_share share)
{
    struct stratum_session_view miner;
    if (!stratum_find_session(waste->work->stratum, checked->channel, now_of(waste), &miner))
        return;
    if (is_echo(waste, checked, miner.share_at))
        return;
    share.fate = COUNTED_REJECTED;
    share.is_compared = miner.has_own_jobs;
    share.work = share.work > 0 ? share.work : miner.difficulty; // its job may be unknown
    if (share.is_remote)
        share.work = fmin(share.work, believed_work(waste, &miner));
    if (share.work <= 0)
        return;
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        waste->rejected[i] *= REJECTS_FADING;
    waste->rejected[checked->verdict] += share.work;
    count(waste, COIN_OWN, share);
    if (miner.has_own_jobs && miner.aux_payout != nullptr &&
        waste->work->plan.coins[COIN_AUX].is_mined)
        count(waste, COIN_AUX, share);
}

void waste_share_checked(struct node_waste *waste, const struct stratum_checked_share *checked)
{
    const struct tallied_share share = {.fate = COUNTED_UPSTREAM,
                                        .work = checked->difficulty,
                                        .is_compared = checked->is_own,
                                        .is_remote = !checked->is_nearby};
    if (checked->is_guest || checked->payout == nullptr) // a closed session may have been a guest's
        return;
    if (checked->verdict != STRATUM_ACCEPTED)
        count_rejected(waste, checked, share);
    else if (checked->is_own)
        count_own(waste, checked->share, share);
    else
        count(waste, COIN_OWN, share);
}

// Blocks

static void note_block(struct node_waste *waste, enum coin coin, struct seen_block block)
{
    struct coin_waste *of = &waste->coins[coin];
    // Empty blocks follow the headers themselves, so a stranger could prove its own header.
    if (coin == COIN_AUX || !block_template_is_empty_block(waste->work->block_template))
        block_delay_note(&of->jobs, &block, of->accepted);
    block_delay_note(&of->daemon, &block, (double)now_of(waste).mono.ms);
}

static void note_news(struct node_waste *waste, enum coin coin)
{
    struct coin_waste *of = &waste->coins[coin];
    struct mono_time now = now_of(waste).mono;
    if (waste_can_compare(waste, coin))
        of->news_gap_ms += ((double)(now.ms - of->news_at.ms) - of->news_gap_ms) / GAPS_AVERAGED;
    of->has_had_news = true;
    of->news_at = now;
}

void waste_share_became_valid(struct node_waste *waste, const struct new_share *news)
{
    if (news->is_own || news->is_fetched || news->is_announced)
        return;
    note_news(waste, COIN_OWN);
    if (!news->share->has_aux_work || news->share->aux_work.height == 0)
        return;
    note_news(waste, COIN_AUX);
    note_block(waste, COIN_AUX, aux_tip_of(&news->share->aux_work));
}

static const struct header_chain *headers_of(const struct node_waste *waste, enum coin coin)
{
    return coin == COIN_AUX ? nullptr : sharechain_headers(waste->work->core->sharechain);
}

static void follow_jobs(struct node_waste *waste, enum coin coin, struct seen_block tip)
{
    struct coin_waste *of = &waste->coins[coin];
    efficiency_mark_late(
        &waste->books->efficiency.coins[coin],
        block_delay_follow(&of->jobs, &tip, headers_of(waste, coin), of->accepted));
}

// Estimates the part of a daemon's delay that the node has missed. A delay is seen only from the
// next share of another node on, and in a small pool often not at all. If shares come at random
// times, adding one average gap to each seen delay makes up for both. The limit keeps a few short
// delays from looking long by chance.
static double unseen_ms(const struct coin_waste *of, double seen_ms)
{
    return fmin(of->news_gap_ms, UNSEEN_FACTOR * seen_ms);
}

static void follow_daemon(struct node_waste *waste, enum coin coin, struct now now)
{
    const struct coin_mining *mining = &waste->work->coins[coin];
    struct coin_waste *of = &waste->coins[coin];
    // A daemon that is down or syncs has a problem of its own.
    if (mining->sources.own == nullptr || mining->sources.has_failed_since) {
        block_delay_interrupt(&of->daemon);
        return;
    }
    const struct seen_block tip = tip_of(mining->sources.own);
    double ms = block_delay_follow(&of->daemon, &tip, headers_of(waste, coin), (double)now.mono.ms);
    if (ms <= 0)
        return;
    if (mining->borrowing.state != BORROW_ACTIVE) // a lender announces each block at once
        ms = fmin(ms + unseen_ms(of, ms), (double)(now.mono.ms - of->daemon_late_at.ms));
    of->daemon_late_at = now.mono;
    efficiency_add_daemon_delay(&waste->books->efficiency.coins[coin], ms);
}

void waste_turn_ended(struct node_waste *waste, struct now now)
{
    const struct node_work *work = waste->work;
    const struct mint *mint = work->mint;
    const struct header_node *best = header_chain_best(headers_of(waste, COIN_OWN));
    if (mint != nullptr)
        follow_jobs(waste, COIN_OWN, (struct seen_block){mint->prev, mint->height - 1});
    if (mint != nullptr && mint->aux_work.height > 0)
        follow_jobs(waste, COIN_AUX, aux_tip_of(&mint->aux_work));
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        follow_daemon(waste, coin, now);
    note_block(waste, COIN_OWN, (struct seen_block){best->id, best->height});
    if (work->merged->block_template != nullptr)
        note_block(waste, COIN_AUX, tip_of(work->merged->block_template));
}
