#include "node/view/money/outcomes.h"
#include <math.h>
#include <string.h>
#include "node/books/own_breakdowns.h"
#include "node/books/payments/breakdowns.h"
#include "node/view/state.h"

// A payout address, and its addresses on the coin of the blocks.
struct payee_scripts {
    const struct script *payout;
    struct script items[PAYMENTS_SCRIPTS_MAX];
    size_t count;
};

static bool add_script(void *context, const struct script *script)
{
    struct payee_scripts *payee = context;
    if (script->size > 0)
        payee->items[payee->count++] = *script;
    return payee->count < PAYMENTS_SCRIPTS_MAX;
}

static bool has_script(const struct payee_scripts *payee, const struct script *script)
{
    for (size_t i = 0; i < payee->count; i++) {
        if (script_equal(&payee->items[i], script))
            return true;
    }
    return false;
}

// Returns the line that explains the block: the best paid one, or else that with the most work.
static const struct payout_line *add_lines(struct view_outcome *row,
                                           const struct breakdown *breakdown,
                                           const struct payee_scripts *payee)
{
    const struct payout_line *chief = nullptr;
    for (size_t i = 0; i < breakdown->lines_count; i++) {
        const struct payout_line *line = &breakdown->lines[i];
        if (!has_script(payee, &line->script))
            continue;
        row->due_sats += line->due_sats;
        row->amount_sats = (chief == nullptr ? 0 : row->amount_sats) + line->paid_sats;
        if (chief == nullptr || line->paid_sats > chief->paid_sats)
            chief = line;
    }
    return chief;
}

static void name(struct view_outcome *row, const char *outcome, const char *text)
{
    row->outcome = outcome;
    row->text = text;
}

static void read_breakdown(struct view_outcome *row, const struct breakdown *breakdown,
                           const struct payee_scripts *payee)
{
    const struct payout_line *line = add_lines(row, breakdown, payee);
    if (breakdown->scripts_count == 0) {
        name(row, "finder_only", "the block paid only its finder");
    } else if (line != nullptr) {
        row->has_due = true;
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
                                        const struct payee_scripts *payee)
{
    struct view_outcome row = {.id = block->id,
                               .height = block->height,
                               .time_s = block->time,
                               .outcome = "unknown",
                               .text = "this node has no record of the reason",
                               .chance = NAN};
    for (size_t i = 0; i < payee->count; i++)
        row.amount_sats += view_block_payment(view, block, &payee->items[i]).amount_sats;
    const struct breakdown *whole =
        own_breakdowns_newest(view->books->own_breakdowns, block->coin, &block->id);
    if (block->state == BLOCK_ORPHANED || view_maturity(view, block).loss != nullptr) {
        row.amount_sats = 0;
        name(&row, "lost", "the block was lost, and pays nobody");
    } else if (whole != nullptr) {
        read_breakdown(&row, whole, payee);
    } else if (view_mines_here(view, payee->payout)) {
        struct breakdown saved;
        if (breakdowns_read(view->books->store, block->coin, &block->id, &saved) == FOUND_YES)
            read_breakdown(&row, &saved, payee);
        breakdown_clear(&saved);
    }
    return row;
}

void view_outcomes(const struct view *view, enum coin coin, const struct script *payout,
                   struct view_outcomes *outcomes)
{
    const struct ledger_list blocks = ledger_blocks(view->books->ledger, coin);
    struct payee_scripts payee = {.payout = payout};
    memset(outcomes, 0, sizeof(*outcomes));
    if (coin == COIN_OWN)
        payee.items[payee.count++] = *payout;
    else if (!pair_book_each(ledger_pairs(view->books->ledger), COIN_OWN, payout, add_script,
                             &payee) ||
             payee.count == 0)
        return;
    for (size_t i = blocks.count; i > 0 && outcomes->count < VIEW_OUTCOMES_MAX; i--) {
        const struct ledger_block *block = blocks.items[i - 1];
        if (block->is_solo || !(ledger_is_pool_block(block) || block_is_found_here(block)))
            continue;
        const struct view_outcome row = make_outcome(view, block, &payee);
        outcomes->blocks[outcomes->count++] = row;
        outcomes->due_sats += row.due_sats;
        outcomes->amount_sats += row.has_due ? row.amount_sats : 0;
    }
}
