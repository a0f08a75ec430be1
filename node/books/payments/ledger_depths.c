// Converts depths that stand for a duration, such as coinbase maturity, into heights
// (node/coin/pace.h). They are measured in ticks, as the coin measures maturity: a difference of
// levels could be nine fast blocks short.
#include "node/books/payments/ledger_state.h"

struct pace ledger_pace(const struct ledger *ledger, enum coin coin)
{
    if (coin != COIN_OWN)
        return PACE_USUAL;
    const struct chain_query_tip *tip = &ledger->books[coin].tip;
    const struct header_chain *headers = sharechain_headers(ledger->chain);
    const struct header_node *best = header_chain_best(headers);
    const struct header_node *known = header_chain_find(headers, &tip->id);
    if (known != nullptr)
        return pace_is_fast(known->pace, known->height + 1) ? known->pace : best->pace;
    // After an outage, the daemon's tip arrives before its headers. Until then, assume the earliest
    // possible switch to fast blocks, because a block that has become mature stays so.
    return chain_pace_at(sharechain_pool(ledger->chain)->chain, best->pace, best->height + 1,
                         tip->median_time);
}

struct pace ledger_depth_pace(const struct ledger *ledger, enum coin coin)
{
    struct pace of_daemon = ledger->books[coin].tip.other_pace;
    return pace_is_set(of_daemon) ? of_daemon : ledger_pace(ledger, coin);
}

int64_t ledger_height_above(const struct ledger *ledger, enum coin coin, int64_t height,
                            int64_t levels)
{
    struct pace pace = ledger_depth_pace(ledger, coin);
    return pace_height_at(pace, pace_ticks(pace, height) + levels * TICKS_PER_LEVEL);
}

int64_t ledger_height_below(const struct ledger *ledger, enum coin coin, int64_t height,
                            int64_t levels)
{
    struct pace pace = ledger_depth_pace(ledger, coin);
    return pace_height_at(pace, pace_ticks(pace, height) - levels * TICKS_PER_LEVEL + 1) - 1;
}

int64_t ledger_maturity(const struct ledger *ledger, enum coin coin, int64_t height)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    const struct aux_chain *aux = pool->aux_chain;
    int64_t levels =
        coin == COIN_AUX && aux != nullptr ? aux->params.maturity : pool->chain->maturity;
    return ledger_height_above(ledger, coin, height, levels) - height;
}

bool ledger_is_recent(const struct header_node *best, int64_t height)
{
    return levels_above(header_level(best), pace_level(best->pace, height)) <= HEADER_CHAIN_RECENT;
}
