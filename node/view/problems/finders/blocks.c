// The problems of blocks that pay nothing: those of this node that its daemon has rejected, and all
// others that were lost by a fault (node/books/payments/ledger_losses.c).
#include <inttypes.h>
#include <stdlib.h>
#include "node/view/problems/search.h"
#include "node/view/work/chain.h"
#include "node/view/work/daemons.h"

// Such a block is a problem for this long. The next block may be years away, so it cannot end
// the problem. Neither can the self-check, which leaves out the proof of work.
#define SHOWN_S 86400
// One daemon may reject a block that another one accepts. The others get this long to answer.
#define OTHER_DAEMONS_S 60

// The ledger has the fate, so the problem survives a restart. It keeps the bytes of a rejected
// block only while a daemon has yet to answer. The age counts in both directions, because a clock
// that was years ahead must not leave the problem standing for years.
static bool is_alarming(const struct ledger_block *block, int64_t now_s)
{
    int64_t age_s = llabs(now_s - block->find.found_at);
    return block_is_rejected(block) && age_s < SHOWN_S &&
           (!block->find.is_kept || age_s >= OTHER_DAEMONS_S);
}

// The finders run every second, and the ledger keeps each block that this node has ever found.
static bool has_recent_fault(const struct problem_search *search)
{
    return ledger_last_fault_s(search->view->books->ledger, search->coin) >
           wall_seconds(view_now(search->view).wall) - SHOWN_S;
}

static enum finding find_rejected(struct problem_search *search)
{
    if (!has_recent_fault(search))
        return FINDING_ABSENT;
    enum coin coin = search->coin;
    struct ledger_list found = ledger_found(search->view->books->ledger, coin);
    int64_t now_s = wall_seconds(view_now(search->view).wall);
    const struct ledger_block *newest = nullptr;
    size_t count = 0;
    for (size_t i = 0; i < found.count; i++) {
        if (!is_alarming(found.items[i], now_s))
            continue;
        newest = found.items[i];
        count++;
    }
    if (newest == nullptr)
        return FINDING_ABSENT;
    write_format(&search->text, "%s rejected %sblock %" PRId64 " of this node.",
                 problem_daemon_product(search, coin), newest->is_solo ? "solo " : "",
                 newest->height);
    if (count > 1)
        write_format(&search->text, " It has rejected %zu blocks within a day.", count);
    write_format(
        &search->advice,
        "Reason: %s. The block pays nothing, and the next one may fail, too. Update shoal "
        "and the full node, and report a bug with both logs. This problem is shown for a day.",
        view_quote(newest->find.reason).text);
    return problem_add(
        search,
        (struct view_problem){.is_error = true, .happened_at = {1000 * newest->find.found_at}});
}

PROBLEM_ROW(block_rejected, "A found block was rejected",
            "A day has passed without a rejected block", SUBJECT_OWN, .find = find_rejected,
            .cost = COST_DIRECT, .action = SHOW_BLOCKS, .aux_code = "aux_block_rejected",
            .list = LIST_OF_BLOCKS, .health = HEALTH_LISTS);

static bool is_handed(const struct ledger_block *block)
{
    return (block->loss.signs & SIGN_HANDED) != 0;
}

static bool is_doubted(const struct ledger_block *block)
{
    return (block->loss.signs & (SIGN_DOUBTED | SIGN_REPLACED)) == SIGN_DOUBTED;
}

static const char *advice_for(const struct ledger_block *block)
{
    if (is_handed(block) && block->loss.verdict != LOSS_REJECTED)
        return "Check that your full node runs and receives new blocks. If it did at that time, "
               "the borrower was late.";
    if (is_handed(block))
        return "The template of this node or the borrower is at fault. If the self-check passes, "
               "it is the borrower.";
    if (!block_is_found_here(block))
        return "The finder's node, full node or lender is at fault. If more blocks are lost, tell "
               "the finder or change the pool.";
    if (block->loss.verdict == LOSS_STALE)
        return "Check that your full node or lender receives new blocks.";
    return "Check your full node. Without one, add one or choose another lender.";
}

static void word_loss(struct problem_search *search, const struct ledger_block *block, size_t count)
{
    const char *whose = block_is_found_here(block) ? "this node"
                        : is_handed(block)         ? "a borrower"
                                                   : "the pool";
    bool is_settled = ledger_loss_is_settled(search->view->books->ledger, block);
    write_format(&search->text, "The %s %sblock %" PRId64 " of %s %s. %s",
                 problem_coin_title(search, block->coin), block->is_solo ? "solo " : "",
                 block->height, whose, is_settled ? "is lost" : "may be lost",
                 is_settled          ? view_loss_sentence(block->loss.verdict)
                 : is_doubted(block) ? "The templates of the lender do not confirm it."
                                     : "Its delivery has failed so far.");
    if (count > 1)
        write_format(&search->text, " Faults have cost %zu blocks within a day.", count);
    // The reason of a failed submission may name the daemon's address, which visitors must not see.
    if (block->loss.verdict == LOSS_REJECTED)
        write_format(&search->advice, "Reason: %s. ", view_quote(block_loss_reason(block)).text);
    write_format(&search->advice, "The block pays nothing%s. %s This problem is shown for a day.",
                 is_settled          ? ""
                 : is_doubted(block) ? " unless the chain has it; a block explorer shows that"
                                     : " unless it reaches the chain before another one",
                 advice_for(block));
}

// A lost block is an error only if it was found here, so that the operator can act. Neither a
// stranger's block nor a block that is merely doubted may make the node's checks fail.
static enum finding find_lost(struct problem_search *search)
{
    if (!has_recent_fault(search))
        return FINDING_ABSENT;
    struct ledger_list blocks = ledger_blocks(search->view->books->ledger, search->coin);
    int64_t now_s = wall_seconds(view_now(search->view).wall);
    const struct ledger_block *newest = nullptr;
    size_t count = 0;
    bool has_own = false;
    for (size_t i = 0; i < blocks.count; i++) {
        const struct ledger_block *block = blocks.items[i];
        if (!block_is_lost_by_fault(block) || block_is_rejected(block) ||
            llabs(now_s - block->loss.fault_at) >= SHOWN_S)
            continue;
        if (newest == nullptr || block->loss.fault_at >= newest->loss.fault_at)
            newest = block;
        has_own |= block_is_found_here(block) && !is_doubted(block);
        count++;
    }
    if (newest == nullptr)
        return FINDING_ABSENT;
    word_loss(search, newest, count);
    return problem_add(
        search,
        (struct view_problem){.is_error = has_own, .happened_at = {1000 * newest->loss.fault_at}});
}

PROBLEM_ROW(block_lost, "A found block is missing", "No block of the last day is lost by a fault",
            SUBJECT_OWN, .find = find_lost, .cost = COST_DIRECT, .action = SHOW_BLOCKS,
            .aux_code = "aux_block_lost", .list = LIST_OF_BLOCKS, .health = HEALTH_LISTS);
