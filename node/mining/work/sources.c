#include "node/mining/work/sources.h"
#include "node/books/books.h"
#include "node/mining/loans/borrower.h"

#define DAEMON_START_MS 5000 // for the first template of a daemon that has not failed
#define FIRST_LOAN_MS   3000 // for a connected peer to lend a template
#define NEW_LEAD_MS     3000 // a loan causes a turn each second, so at least two of these count

void sources_open(struct coin_sources *sources)
{
    sources->starting_until =
        mono_after(net_loop_now(sources->daemons->core->loop).mono, DAEMON_START_MS);
}

void sources_drop_own(struct coin_sources *sources)
{
    block_template_release(sources->own);
    sources->own = nullptr;
}

void sources_template_changed(void *context, struct block_template *block_template,
                              bool is_new_block)
{
    struct coin_sources *sources = context;
    block_template_hold(block_template);
    sources_drop_own(sources);
    sources->own = block_template;
    sources->own_at = net_loop_now(sources->daemons->core->loop).mono;
    sources->is_new_block |= is_new_block;
    sources->has_failed_since = false;
    error_clear(&sources->expiry);
}

void sources_template_expired(void *context, const char *reason)
{
    struct coin_sources *sources = context;
    error_set(&sources->expiry, "%s", reason);
    chain_behind_interrupt(&sources->daemons->behind);
}

bool sources_continue(struct coin_sources *sources, struct block_template *block_template)
{
    struct node_daemons *daemons = sources->daemons;
    if (block_template_is_borrowed(block_template)) {
        borrower_continue(sources->borrower, daemons->coin, block_template);
        return true;
    }
    if (block_template == nullptr)
        return false;
    backend_continue(daemons->backend, block_template);
    sources_template_changed(sources, block_template, false);
    return true;
}

static enum daemon_offer look_at_daemons(struct coin_sources *sources, struct now now)
{
    struct node_daemons *daemons = sources->daemons;
    bool is_expired = error_is_set(&sources->expiry);
    if (sources->own == nullptr && (is_expired || daemons_fail(daemons)))
        return DAEMON_OFFER_NONE;
    if (sources->own == nullptr)
        return mono_is_due(sources->starting_until, now) ? DAEMON_OFFER_SLOW
                                                         : DAEMON_OFFER_STARTING;
    if (is_expired)
        return DAEMON_OFFER_EXPIRED;
    // A daemon that answers again may have another tip by now, so only a template ends the doubt.
    sources->has_failed_since |= daemons_fail(daemons);
    const struct behind_evidence evidence = {
        .core = daemons->core,
        .ledger = sources->books->ledger,
        .backend = daemons->backend,
        .coin = daemons->coin,
        .block_template = sources->own,
        .is_tip_handed = blocks_handed_find(sources->handed, &sources->own->prev) != nullptr,
        .tip_time_s = backend_tip_time(daemons->backend, &sources->own->prev)};
    int64_t slow_height = sources->agreement.slow_height;
    if (sources->agreement.state == AGREEMENT_DIFFERS) // Headers measure no chain of other rules.
        daemons->behind =
            (struct chain_behind){.state = slow_height > 0 ? BEHIND_PROVEN : BEHIND_UNKNOWN,
                                  .height = sources->own->height - 1,
                                  .pool_height = slow_height};
    else if (!sources->has_failed_since)
        chain_behind_judge(&daemons->behind, &evidence, now);
    if (daemons->behind.state == BEHIND_PROVEN)
        return DAEMON_OFFER_BEHIND;
    if (sources->has_failed_since)
        return DAEMON_OFFER_FAILED_SINCE;
    return daemons->behind.state == BEHIND_NO ? DAEMON_OFFER_GOOD : DAEMON_OFFER_MAYBE_BEHIND;
}

static enum peers_offer look_at_peers(const struct coin_sources *sources, struct now now)
{
    enum coin coin = sources->daemons->coin;
    const struct block_template *lent = borrower_template(sources->borrower, coin);
    if (!borrower_is_allowed(sources->borrower, coin))
        return PEERS_OFFER_FORBIDDEN;
    if (lent == nullptr)
        return sources->seeks_peers && mono_is_due(sources->untried_until, now)
                   ? PEERS_OFFER_NONE
                   : PEERS_OFFER_UNTRIED;
    return sources->own != nullptr && lent->height <= sources->own->height ? PEERS_OFFER_LEVEL
                                                                           : PEERS_OFFER_AHEAD;
}

// When the daemon's clock passes the mark after which the block of its template is an easy one. It
// announces no new template then, and the jobs of the old one cannot have a later time.
static struct mono_time becomes_easy_at(const struct coin_sources *sources)
{
    const struct node_core *core = sources->daemons->core;
    const struct block_template *own = sources->own;
    if (!core->pool->chain->has_easy_blocks || own == nullptr || own->is_provisional ||
        sources->own_at.ms == MONO_NEVER.ms)
        return MONO_NEVER;
    const struct header_chain *headers = sharechain_headers(core->sharechain);
    const struct header_node *prev = header_chain_find(headers, &own->prev);
    int64_t mark = prev != nullptr ? header_chain_easy_mark(headers, prev) : INT64_MAX;
    return mark == INT64_MAX || own->time > mark
               ? MONO_NEVER
               : mono_after(sources->own_at, 1000 * (mark + 1 - own->time));
}

struct coin_facts sources_look(struct coin_sources *sources, struct now now)
{
    const struct chain_behind *behind = &sources->daemons->behind;
    if (sources->own != nullptr && sources->daemons->coin == COIN_OWN)
        agreement_judge(&sources->agreement, sources->daemons->core, sources->daemons->backend,
                        sources->own);
    else if (sources->agreement.is_slow_on_u)
        sources->agreement = (struct agreement){};
    enum daemon_offer daemon = look_at_daemons(sources, now);
    struct coin_facts facts = {
        .daemon = daemon,
        .peers = look_at_peers(sources, now),
        .is_forked = behind->is_on_fork,
        .is_outdated = sources->own != nullptr && backend_is_outdated(sources->daemons->backend),
        .is_stalled = behind->is_stalled,
        .is_still = behind->is_still,
        .has_late_blocks = sources->books->efficiency.coins[sources->daemons->coin].is_daemon_late,
        .is_refused = sources->is_refused,
        .disagrees = sources->agreement.state == AGREEMENT_DIFFERS};
    if (facts.peers != PEERS_OFFER_AHEAD)
        sources->level_at = now.mono;
    facts.is_lead_new = !mono_is_due(mono_after(sources->level_at, NEW_LEAD_MS), now);
    return facts;
}

struct chosen_template sources_follow(struct coin_sources *sources, const struct coin_plan *plan,
                                      struct now now)
{
    enum coin coin = sources->daemons->coin;
    const struct chosen_template own = {sources->own, sources->is_new_block};
    sources->is_new_block = false;
    if (mono_is_due(becomes_easy_at(sources), now)) {
        sources->own_at = MONO_NEVER;
        backend_refresh(sources->daemons->backend);
    }
    if (plan->seeks_peers && !sources->seeks_peers)
        sources->untried_until = mono_after(now.mono, FIRST_LOAN_MS);
    sources->seeks_peers = plan->seeks_peers;
    borrower_want(sources->borrower, coin, plan->seeks_peers);
    if (plan->source == WORK_SOURCE_DAEMON)
        return own;
    if (error_is_set(&sources->expiry))
        sources_drop_own(sources);
    return (struct chosen_template){.block_template = borrower_template(sources->borrower, coin)};
}

struct mono_time sources_deadline(const struct coin_sources *sources, struct now now)
{
    struct mono_time next =
        mono_min(mono_is_due(sources->starting_until, now) ? MONO_NEVER : sources->starting_until,
                 mono_is_due(sources->untried_until, now) ? MONO_NEVER : sources->untried_until);
    return mono_min(next, becomes_easy_at(sources));
}
