// The problems of found blocks that pay nothing.
#include <inttypes.h>
#include <stdlib.h>
#include "node/view/problem_search.h"
#include "node/view/view_daemons.h"

// A rejected block is a problem for this long. The next block may be years away, so it cannot end
// the problem. Neither can the self-check, which leaves out the proof of work.
#define REJECTED_S 86400
// One daemon may reject a block that another one accepts. The others get this long to answer.
#define OTHER_DAEMONS_S 60

// A block that has lost a race is stale or inconclusive, never rejected.
static bool is_rejected(const struct ledger_block *block)
{
    return block->find.has_fate && block->find.fate == BLOCK_REJECTED;
}

uint64_t view_count_rejected_blocks(const struct view *view, bool is_solo)
{
    struct ledger_list found = ledger_found(view->books->ledger, COIN_OWN);
    uint64_t count = 0;
    for (size_t i = 0; i < found.count; i++)
        count += found.items[i]->is_solo == is_solo && is_rejected(found.items[i]) ? 1 : 0;
    return count;
}

// The ledger has the fate, so the problem survives a restart. It keeps the bytes of a rejected
// block only while a daemon has yet to answer. The age counts in both directions, because a clock
// that was years ahead must not leave the problem standing for years.
static bool is_alarming(const struct ledger_block *block, int64_t now_s)
{
    int64_t age_s = llabs(now_s - block->find.found_at);
    return is_rejected(block) && age_s < REJECTED_S &&
           (!block->find.is_kept || age_s >= OTHER_DAEMONS_S);
}

void problem_find_failed_blocks(struct problem_search *search, enum coin coin)
{
    struct ledger_list found = ledger_found(search->view->books->ledger, coin);
    int64_t now_s = wall_seconds(view_now(search->view).wall);
    const struct ledger_block *newest = NULL;
    size_t count = 0;
    for (size_t i = 0; i < found.count; i++) {
        if (!is_alarming(found.items[i], now_s))
            continue;
        newest = found.items[i];
        count++;
    }
    if (newest == NULL)
        return;
    write_format(&search->text, "The %s daemon rejected %sblock %" PRId64 " of this node.",
                 problem_coin_title(search, coin), newest->is_solo ? "solo " : "", newest->height);
    if (count > 1)
        write_format(&search->text, " It has rejected %zu blocks within a day.", count);
    write_format(
        &search->advice,
        "Reason: %s. The block pays nothing, and the next one may fail, too. Update shoal "
        "and the daemon, and report a bug with both logs. This problem is shown for a day.",
        view_quote(newest->find.reason).text);
    problem_add(search, (struct view_problem){.kind = PROBLEM_BLOCK_REJECTED,
                                              .coin = coin,
                                              .is_error = true,
                                              .happened_at = {1000 * newest->find.found_at}});
}
