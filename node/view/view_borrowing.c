#include "node/view/view_borrowing.h"
#include <inttypes.h>
#include "node/coin/chain_names.h"
#include "node/io/pool/pool_coins.h"
#include "node/mining/lender.h"
#include "node/view/view_daemons.h"
#include "node/view/view_state.h"

bool view_is_borrowing(const struct view *view, enum coin coin)
{
    return view->mining->coins[coin].borrowing.state == BORROW_ACTIVE;
}

bool view_lacks_own_work(const struct view *view, enum coin coin)
{
    return view_is_borrowing(view, coin) ||
           view->mining->coins[coin].borrowing.state == BORROW_SEEKING;
}

bool view_mines_coin(const struct view *view, enum coin coin)
{
    return view_has_daemon(view, coin) || view->mining->coins[coin].borrowing.state != BORROW_OFF;
}

static void find_own_daemon(const struct view *view, enum coin coin,
                            struct view_borrowing *borrowing)
{
    struct view_daemons daemons;
    view_daemons(view, coin, &daemons);
    for (size_t i = 0; i < daemons.backend.daemons_count; i++) {
        const struct daemon_view *daemon = &daemons.backend.daemons[i];
        enum own_daemon own = daemon->state == DAEMON_READY     ? OWN_DAEMON_READY
                              : daemon->state == DAEMON_SYNCING ? OWN_DAEMON_SYNCING
                                                                : OWN_DAEMON_FAILING;
        borrowing->own = own > borrowing->own ? own : borrowing->own;
        if (own != OWN_DAEMON_SYNCING || daemon->height <= borrowing->daemon_height)
            continue;
        borrowing->daemon_height = daemon->height;
        borrowing->wanted_height =
            daemon->wanted_height > daemon->height ? daemon->wanted_height : -1;
    }
}

// The way to templates of the node's own.
static void advise(struct view_borrowing *borrowing, enum coin coin, const char *program)
{
    struct error *advice = &borrowing->advice;
    switch (borrowing->own) {
    case OWN_DAEMON_NONE:
        error_append(advice, "Install %s, and %s.", program,
                     coin == COIN_AUX ? "set aux-daemon to its URL" : "set daemon to its URL");
        break;
    case OWN_DAEMON_FAILING:
        error_append(advice, "Your %s does not work. Run \"shoal daemons\" to see why.", program);
        break;
    case OWN_DAEMON_SYNCING:
        error_append(advice, "Your %s is syncing", program);
        if (borrowing->wanted_height > 0)
            error_append(advice, ", at block %" PRId64 " of %" PRId64, borrowing->daemon_height,
                         borrowing->wanted_height);
        error_append(advice, ". The node changes to its templates by itself.");
        break;
    case OWN_DAEMON_READY:
        error_append(advice, "The node waits for a template of your %s.", program);
        break;
    }
}

static void explain(const struct view *view, enum coin coin, struct view_borrowing *borrowing)
{
    const struct chain_params *chain = pool_coins_chain(view->pool, coin);
    bool is_active = view_is_borrowing(view, coin);
    if (is_active)
        error_set(&borrowing->text,
                  "This node borrows its %s templates. Miners earn credit as usual. But the lender "
                  "chooses the transactions and can spoil or withhold a block, and payments stay "
                  "unconfirmed.",
                  chain_title(chain));
    else
        error_set(&borrowing->text, "This node has no %s work: no peer lends it a template.",
                  chain_title(chain));
    advise(borrowing, coin, chain->daemon_name);
    if (is_active)
        return;
    error_append(&borrowing->advice, " To borrow, the node must reach a node of the pool that has "
                                     "a daemon and lends; ask a member for that.");
    if (coin == COIN_OWN && view->config->upstream_url.count == 0)
        error_append(&borrowing->advice,
                     " To mine elsewhere meanwhile, enter a pool in upstream-url.");
}

void view_borrowing(const struct view *view, enum coin coin, struct view_borrowing *borrowing)
{
    static const char *const states[] = {[BORROW_OFF] = "off",
                                         [BORROW_STANDBY] = "standby",
                                         [BORROW_SEEKING] = "seeking",
                                         [BORROW_ACTIVE] = "active"};
    static const char *const daemons[] = {[OWN_DAEMON_NONE] = "none",
                                          [OWN_DAEMON_FAILING] = "failing",
                                          [OWN_DAEMON_SYNCING] = "syncing",
                                          [OWN_DAEMON_READY] = "ready"};
    const struct borrow_status *status = &view->mining->coins[coin].borrowing;
    *borrowing = (struct view_borrowing){.lenders_left = status->lenders_left,
                                         .blocks_handed_over = status->blocks_handed_over,
                                         .state = states[status->state],
                                         .daemon_height = -1,
                                         .wanted_height = -1,
                                         .template_age_ms = -1};
    find_own_daemon(view, coin, borrowing);
    borrowing->daemon = daemons[borrowing->own];
    if (status->state == BORROW_ACTIVE) {
        swarm_endpoint_text(view->mining->swarm, &status->lender_endpoint, borrowing->lender);
        borrowing->template_age_ms = view_now(view).mono.ms - status->template_at.ms;
    }
    if (view_lacks_own_work(view, coin))
        explain(view, coin, borrowing);
}

struct view_lending view_lending(const struct view *view)
{
    struct view_lending lending = {.has_aux = view->pool->aux_chain != NULL};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        if (view->mining->coins[coin].lender == NULL)
            continue;
        struct lender_view lender = lender_view(view->mining->coins[coin].lender);
        lending.is_on |= lender.is_on;
        lending.borrowers[coin] = lender.borrowers;
        lending.blocks_completed[coin] = lender.blocks_completed;
    }
    return lending;
}
