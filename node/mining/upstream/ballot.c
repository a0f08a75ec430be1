#include "node/mining/upstream/ballot.h"

struct witness_search {
    struct ballot *ballot;
    const struct pool_answers *answers;
    ballot_pool_of *pool_of;
    struct now now;
};

void ballot_open(struct ballot *ballot, size_t pool, const struct upstream_answer *rejected)
{
    *ballot = (struct ballot){.is_open = true, .pool = pool, .miner = rejected->miner};
    error_set(&ballot->rejection, "%s", rejected->rejection);
}

static void add_witness(void *context, const struct stratum_session_line *miner)
{
    const struct witness_search *search = context;
    if (!miner->peer->is_guest && search->pool_of(miner->feed, search->now) == search->ballot->pool)
        answers_vote(search->answers, miner->channel.number, search->now, &search->ballot->votes);
}

bool ballot_continue(struct ballot *ballot, struct pool_list *pools, const struct stratum *stratum,
                     ballot_pool_of *pool_of, struct now now)
{
    struct witness_search search = {ballot, &pools->items[ballot->pool].answers, pool_of, now};
    ballot->is_open = !stratum_next_lines(stratum, &ballot->walk, now, add_witness, &search) &&
                      !ballot->votes.has_proof;
    if (ballot->is_open)
        return false;
    struct stratum_session_view suspect = {.user = ""};
    stratum_find_session(stratum, (struct channel_id){ballot->miner}, now, &suspect);
    const struct upstream_answer answer = {ballot->miner, .rejection = ballot->rejection.text};
    return pool_list_judge(pools, ballot->pool, &answer,
                           &(struct pool_witnesses){ballot->votes, suspect.user}, now);
}
