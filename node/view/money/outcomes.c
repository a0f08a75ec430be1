#include "node/view/money/outcomes.h"
#include <math.h>
#include <string.h>
#include "node/books/own_breakdowns.h"
#include "node/books/payments/breakdowns.h"
#include "node/view/state.h"

static const struct payout_line *find_line(const struct breakdown *breakdown,
                                           const struct script *payout)
{
    for (size_t i = 0; i < breakdown->lines_count; i++) {
        if (script_equal(&breakdown->lines[i].script, payout))
            return &breakdown->lines[i];
    }
    return nullptr;
}

static void name(struct view_outcome *row, const char *outcome, const char *text)
{
    row->outcome = outcome;
    row->text = text;
}

static void read_breakdown(struct view_outcome *row, const struct breakdown *breakdown,
                           const struct script *payout)
{
    const struct payout_line *line = find_line(breakdown, payout);
    if (breakdown->scripts_count == 0) {
        name(row, "finder_only", "the block paid only its finder");
    } else if (line != nullptr) {
        row->has_due = true;
        row->due_sats = line->due_sats;
        row->amount_sats = line->paid_sats;
        row->chance = line->outcome == PAYOUT_EXACT ? NAN : line->chance;
        if (line->outcome == PAYOUT_EXACT)
            name(row, "exact", "paid exactly");
        else if (line->outcome == PAYOUT_DRAWN)
            name(row, "drawn", "drawn by lot");
        else
            name(row, "not_drawn", "not drawn by lot");
    } else if (breakdown->lines_count == breakdown->scripts_count) {
        row->has_due = true;
        name(row, "no_work", "no work of this address counted for it");
    }
}

static struct view_outcome make_outcome(const struct view *view, const struct ledger_block *block,
                                        const struct script *payout)
{
    const struct view_payment paid = view_block_payment(view, block, payout);
    struct view_outcome row = {.id = block->id,
                               .height = block->height,
                               .time_s = block->time,
                               .outcome = "unknown",
                               .text = "this node has no record of the reason",
                               .amount_sats = paid.amount_sats,
                               .chance = NAN};
    const struct breakdown *whole = own_breakdowns_newest(view->books->own_breakdowns, &block->id);
    if (block->state == BLOCK_ORPHANED || paid.maturity.loss != nullptr) {
        row.amount_sats = 0;
        name(&row, "lost", "the block was lost, and pays nobody");
    } else if (whole != nullptr) {
        read_breakdown(&row, whole, payout);
    } else if (view_mines_here(view, payout)) {
        struct breakdown saved;
        if (breakdowns_read(view->books->store, COIN_OWN, &block->id, &saved) == FOUND_YES)
            read_breakdown(&row, &saved, payout);
        breakdown_clear(&saved);
    }
    return row;
}

void view_outcomes(const struct view *view, const struct script *payout,
                   struct view_outcomes *outcomes)
{
    const struct ledger_list blocks = ledger_blocks(view->books->ledger, COIN_OWN);
    memset(outcomes, 0, sizeof(*outcomes));
    for (size_t i = blocks.count; i > 0 && outcomes->count < VIEW_OUTCOMES_MAX; i--) {
        const struct ledger_block *block = blocks.items[i - 1];
        if (block->is_solo || !(ledger_is_pool_block(block) || block_is_found_here(block)))
            continue;
        const struct view_outcome row = make_outcome(view, block, payout);
        outcomes->blocks[outcomes->count++] = row;
        outcomes->due_sats += row.due_sats;
        outcomes->amount_sats += row.has_due ? row.amount_sats : 0;
    }
}
