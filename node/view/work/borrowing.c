#include "node/view/work/borrowing.h"
#include <inttypes.h>
#include <math.h>
#include "node/base/text/units.h"
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"
#include "node/io/pool/coins.h"
#include "node/mining/loans/lender.h"
#include "node/view/work/daemons.h"
#include "node/view/state.h"

// A club may not mine the auxiliary coin at all, and the default does not say that the owner wants
// it. So the search for a lender stays hidden until the node has a daemon, or has lost such work.
static bool is_optional(const struct view *view, enum coin coin)
{
    return coin == COIN_AUX && view->config->borrow == CONFIG_AUTO &&
           !view_has_daemon(view, coin) &&
           !(view->config->aux_required && firsts_has(&view->mining->firsts, FIRST_AUX_TEMPLATE));
}

// A daemon that is behind or has just failed stays in use while the peers offer nothing better.
static enum borrow_state state_of(const struct view *view, enum coin coin)
{
    enum borrow_state state = view->mining->coins[coin].borrowing.state;
    bool uses_daemon = view->mining->work.plan.coins[coin].source == WORK_SOURCE_DAEMON;
    if (state != BORROW_ACTIVE && is_optional(view, coin))
        return BORROW_OFF;
    return state != BORROW_OFF && uses_daemon ? BORROW_STANDBY : state;
}

bool view_may_borrow(const struct view *view, enum coin coin)
{
    return state_of(view, coin) != BORROW_OFF;
}

bool view_is_borrowing(const struct view *view, enum coin coin)
{
    return state_of(view, coin) == BORROW_ACTIVE;
}

bool view_lacks_own_work(const struct view *view, enum coin coin)
{
    return view_is_borrowing(view, coin) || state_of(view, coin) == BORROW_SEEKING;
}

bool view_mines_coin(const struct view *view, enum coin coin)
{
    return view_has_daemon(view, coin) || view_may_borrow(view, coin);
}

static void find_own_daemon(const struct view *view, enum coin coin,
                            struct view_borrowing *borrowing)
{
    const struct config_daemons *configured =
        coin == COIN_AUX ? &view->config->aux_daemon : &view->config->daemon;
    struct backend_view seen;
    backend_get_view(view->mining->coins[coin].daemons.backend, &seen);
    for (size_t i = 0; i < seen.daemons_count; i++) {
        const struct daemon_view *daemon = &seen.daemons[i];
        if (configured->urls.count == 0 && !view_daemon_has_appeared(view, coin, daemon)) {
            borrowing->is_port_taken = view_daemon_is_foreign(view, coin, daemon);
            continue; // the node only looks for it
        }
        enum own_daemon own = daemon->state == DAEMON_READY     ? OWN_DAEMON_READY
                              : daemon->state == DAEMON_SYNCING ? OWN_DAEMON_SYNCING
                                                                : OWN_DAEMON_FAILING;
        borrowing->own = own > borrowing->own ? own : borrowing->own;
        if (own != OWN_DAEMON_SYNCING || daemon->height <= borrowing->daemon_height)
            continue;
        borrowing->daemon_height = daemon->height;
        borrowing->sync_percent =
            daemon->progress > 0 ? (int64_t)fmin(100 * daemon->progress, 99) : -1;
        borrowing->is_daemon_alone = daemon->error.code == ERROR_NO_PEERS;
        borrowing->wanted_height =
            daemon->wanted_height > daemon->height ? daemon->wanted_height : -1;
    }
}

// Advises the owner how to get templates from a daemon of their own.
static void advise(const struct view *view, struct view_borrowing *borrowing, enum coin coin)
{
    const char *program = borrowing->product;
    struct error *advice = &borrowing->advice;
    switch (borrowing->own) {
    case OWN_DAEMON_NONE:
        if (view_has_had_daemon(view, coin)) {
            error_append(advice, "This node has had a full node before. Check that it still runs.");
            break;
        }
        error_append(advice, "Install %s", program);
        if (borrowing->product_url != nullptr)
            error_append(advice, " (%s) with the configuration from Settings",
                         borrowing->product_url);
        error_append(advice, ". If it runs on another machine, %s.",
                     coin == COIN_AUX ? "enter its URL (set aux-daemon)"
                                      : "enter its URL (set daemon)");
        break;
    case OWN_DAEMON_FAILING:
        error_append(advice, "Your %s does not work. The overview (\"shoal daemons\") shows why.",
                     program);
        break;
    case OWN_DAEMON_SYNCING:
        error_append(advice, "Your %s is syncing", program);
        if (borrowing->wanted_height > 0)
            error_append(advice, ", at block %" PRId64 " of %" PRId64, borrowing->daemon_height,
                         borrowing->wanted_height);
        error_append(advice, "%s",
                     borrowing->is_daemon_alone
                         ? ", but has no peers. Check its network connection."
                         : ". The node changes to its templates by itself.");
        break;
    case OWN_DAEMON_READY:
        error_append(advice,
                     view->mining->work.facts.coins[coin].is_outdated
                         ? "Upgrade your %s."
                         : "The node waits for a current template of your %s.",
                     program);
        break;
    }
}

static void explain_source(enum borrow_source source, const char *title, bool is_resting,
                           struct error *text)
{
    if (source == BORROW_EMPTY_BLOCKS)
        error_set(
            text,
            "This node mines empty %s blocks. %s, and payments stay unconfirmed until they are "
            "mature.",
            title,
            is_resting
                ? "Their finder gives up the fees"
                : "Miners earn credit as usual. But the pool gives up the fees of these blocks");
    else
        error_set(text,
                  "This node borrows its %s templates%s the trusted lender chooses the "
                  "transactions and can spoil or withhold a block, and payments stay unconfirmed "
                  "until they are mature.",
                  title, is_resting ? ":" : ". Miners earn credit as usual. But");
}

// The last template of a lost lender stays in use for a short time.
static void explain_lack(enum borrow_lack lack, const char *title, bool has_last,
                         struct error *text)
{
    static const char *const causes[] = {
        [BORROW_LACKS_OFFER] = "no peer lends it a template",
        [BORROW_LACKS_TRUST] = "no trusted lender is named",
        [BORROW_LACKS_CONNECTION] = "no trusted lender is connected",
        [BORROW_LACKS_NEW_BLOCK] = "the newest block of its lenders is too old"};
    error_set(text, "This node %s %s work: %s.", has_last ? "is about to lose its" : "has no",
              title, causes[lack]);
}

// The text is public, so it has the beginning of the lender's id and not its address.
static void explain_bar(const struct borrow_status *status, int64_t left_ms, struct error *text)
{
    char id[65], left[UNITS_TEXT_SIZE];
    hash_to_hex(&status->barred, id);
    if (status->barred_until.ms == MONO_NEVER.ms) {
        error_append(text, " The lender %.12s has spoiled a block, and is barred.", id);
        return;
    }
    units_duration((left_ms + 999) / 1000, left);
    error_append(text, " The lender %.12s has %s, and is barred for another %s.", id,
                 status->has_spoiled_block ? "spoiled a block" : "sent an invalid template", left);
}

// Advises the owner how to get templates from a lender.
static void advise_loan(const struct view *view, const struct borrow_status *status,
                        struct error *advice)
{
    if (status->lack == BORROW_LACKS_TRUST)
        error_append(advice, " To borrow, name a lender that you trust (set lender).");
    else if (status->lack == BORROW_LACKS_CONNECTION)
        error_append(advice, " To borrow, check that your lender runs and can be reached, and "
                             "compare the node id that you entered (lender).");
    else if (status->lack == BORROW_LACKS_NEW_BLOCK)
        error_append(advice,
                     " If the coin has newer blocks, a lender's full node is behind; tell its "
                     "owner.");
    else if (status->state == BORROW_ACTIVE && !config_has_trusted_lenders(view->config))
        error_append(advice,
                     " To earn the fees until then, name a lender that you trust (set lender).");
    else if (firsts_has(&view->mining->firsts, FIRST_PEER)) // a founder may have no member yet
        error_append(advice, " To borrow, ask a member whether their node and full node run, and "
                             "whether lending is on there (lend-templates = 1).");
}

static void explain(const struct view *view, enum coin coin, struct view_borrowing *borrowing)
{
    const struct borrow_status *status = &view->mining->coins[coin].borrowing;
    const struct chain_params *chain = pool_coins_chain(view->pool, coin);
    int64_t barred_ms = status->barred_until.ms - view_now(view).mono.ms;
    bool is_active = status->state == BORROW_ACTIVE;
    if (is_active)
        explain_source(status->source, chain_title(chain), view->mining->work.facts.is_resting,
                       &borrowing->text);
    else
        explain_lack(status->lack, chain_title(chain), view->mining->work.plan.coins[coin].is_mined,
                     &borrowing->text);
    advise(view, borrowing, coin);
    struct error loan = {}, own = borrowing->advice;
    if (barred_ms > 0)
        explain_bar(status, barred_ms, &borrowing->text);
    else if (!is_active || status->source == BORROW_EMPTY_BLOCKS)
        advise_loan(view, status, &loan);
    // The member of a club usually has no full node by choice.
    if (error_is_set(&loan) && borrowing->own == OWN_DAEMON_NONE && !view->core->is_built_in)
        error_set(&borrowing->advice, "%s %s", loan.text + 1, own.text);
    else
        error_append(&borrowing->advice, "%s", loan.text);
    if (status->is_bar_lasting)
        error_append(&borrowing->advice,
                     " To replace the barred lender, name a lender that you trust (set lender). To "
                     "use it again, turn borrowing off and on.");
    if (!is_active && (coin == COIN_OWN || view->config->aux_required) &&
        view->config->upstream_url.count == 0 && chain_real_network(view->pool->chain) == nullptr)
        error_append(&borrowing->advice,
                     " To mine elsewhere meanwhile, add a fall-back pool (upstream-url).");
}

struct view_borrowing view_borrowing(const struct view *view, enum coin coin)
{
    static const char *const states[] = {[BORROW_OFF] = "off",
                                         [BORROW_STANDBY] = "standby",
                                         [BORROW_SEEKING] = "seeking",
                                         [BORROW_ACTIVE] = "active"};
    static const char *const sources[] = {[BORROW_FROM_TRUSTED] = "trusted",
                                          [BORROW_EMPTY_BLOCKS] = "empty"};
    static const char *const daemons[] = {[OWN_DAEMON_NONE] = "none",
                                          [OWN_DAEMON_FAILING] = "failing",
                                          [OWN_DAEMON_SYNCING] = "syncing",
                                          [OWN_DAEMON_READY] = "ready"};
    const struct borrow_status *status = &view->mining->coins[coin].borrowing;
    struct view_borrowing borrowing = {.lenders_left = status->lenders_left,
                                       .blocks_handed_over = status->blocks_handed_over,
                                       .state = states[state_of(view, coin)],
                                       .source = "none",
                                       .daemon_height = -1,
                                       .wanted_height = -1,
                                       .sync_percent = -1,
                                       .template_age_ms = -1};
    borrowing.allows_empty_blocks =
        coin == COIN_OWN && chain_allows_empty_blocks(view->pool->chain);
    const struct chain_params *chain = pool_coins_chain(view->pool, coin);
    if (chain != nullptr) {
        borrowing.product = chain->daemon_product;
        borrowing.product_url = chain->daemon_site;
    }
    find_own_daemon(view, coin, &borrowing);
    borrowing.daemon = daemons[borrowing.own];
    if (view_is_borrowing(view, coin)) {
        borrowing.source = sources[status->source];
        if (status->source != BORROW_EMPTY_BLOCKS)
            swarm_endpoint_text(view->mining->swarm, &status->lender_endpoint, borrowing.lender);
        borrowing.template_age_ms = view_now(view).mono.ms - status->template_at.ms;
    }
    if (view_lacks_own_work(view, coin))
        explain(view, coin, &borrowing);
    return borrowing;
}

struct view_lending view_lending(const struct view *view)
{
    struct view_lending lending = {.has_aux = view->pool->aux_chain != nullptr};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct lender_view lender = lender_view(view->mining->coins[coin].lender);
        lending.is_on |= lender.is_on;
        lending.borrowers[coin] = lender.borrowers;
        lending.blocks_completed[coin] = lender.blocks_completed;
    }
    return lending;
}
