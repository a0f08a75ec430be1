#include "node/mining/fork_watch.h"
#include "node/base/telemetry/log.h"

// A crash forgets the watched forks, so a known loss waits only about as long as two links take.
#define WAIT_MS 60000

struct local_miners {
    const struct miner_book *book;
    struct now now;
};

static bool mines_here(void *context, const struct script *script)
{
    const struct local_miners *miners = context;
    struct miner_view view;
    return miner_book_find(miners->book, script, miners->now, &view) &&
           view.figures.share_at.ms != 0;
}

// In a full list, the shallowest fork is the least likely to cost credit.
static void add(struct fork_watch *watch, struct watched_fork fork)
{
    if (watch->count < FORKS_WATCHED_MAX) {
        watch->forks[watch->count++] = fork;
        return;
    }
    struct watched_fork *shallowest = watch->forks;
    for (struct watched_fork *at = watch->forks; at < watch->forks + watch->count; at++)
        shallowest = at->depth < shallowest->depth ? at : shallowest;
    if (shallowest->depth < fork.depth)
        *shallowest = fork;
}

void fork_watch_tip_changed(struct fork_watch *watch, const struct new_tip *tip, struct now now)
{
    watch->look_at = now.mono;
    if (tip->is_replaced) // chain_news.c reports that
        watch->count = 0;
    else if (tip->depth > 0)
        add(watch, (struct watched_fork){tip->before, tip->depth, mono_after(now.mono, WAIT_MS)});
}

static void report(const struct fork_watch *watch, const struct branch_loss *branch)
{
    const struct fork_loss loss = {.links_left = branch->links_left,
                                   .lost_part = branch->all > 0 ? branch->lost / branch->all : 0,
                                   .lost_aux_part =
                                       branch->all > 0 ? branch->lost_aux / branch->all : 0,
                                   .since = {INT64_C(1000) * branch->time}};
    log_event(watch->core->log, LOG_WARN, "sharechain", "switched to a branch after a deep fork",
              LOG_U64("links_left", loss.links_left), LOG_NUMBER("lost_part", loss.lost_part),
              LOG_NUMBER("lost_aux_part", loss.lost_aux_part));
    core_publish(watch->core, &(struct event){.kind = EVENT_DEEP_FORK, .fork = loss});
}

// Returns true if the fork needs no further look.
static bool settle(struct fork_watch *watch, const struct watched_fork *fork,
                   struct local_miners *miners, bool is_behind)
{
    struct branch_loss loss;
    if (!sharechain_branch_loss(watch->core->sharechain, &fork->left, mines_here, miners, &loss))
        return true;
    bool is_news = loss.lost + loss.lost_aux > 0 || loss.links_left > SHARECHAIN_DEEP_FORK;
    bool is_final = !loss.is_open && !is_behind;
    if (!is_news)
        return is_final;
    if (!is_final && !mono_is_due(fork->due_at, miners->now)) {
        watch->look_at = mono_min(watch->look_at, fork->due_at);
        return false;
    }
    report(watch, &loss);
    return true;
}

void fork_watch_follow(struct fork_watch *watch, const struct miner_book *miners, bool is_behind,
                       struct now now)
{
    struct local_miners local = {miners, now};
    if (miners == nullptr || !mono_is_due(watch->look_at, now))
        return;
    watch->look_at = is_behind ? now.mono : MONO_NEVER;
    for (size_t i = watch->count; i-- > 0;) {
        if (settle(watch, &watch->forks[i], &local, is_behind))
            watch->forks[i] = watch->forks[--watch->count];
    }
}

void fork_watch_finish(struct fork_watch *watch, const struct miner_book *miners, struct now now)
{
    watch->look_at = now.mono;
    for (size_t i = 0; i < watch->count; i++)
        watch->forks[i].due_at = now.mono;
    fork_watch_follow(watch, miners, false, now);
}
