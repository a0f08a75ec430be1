// The card of borrowed and lent templates.
#include <stdio.h>
#include <string.h>
#include "node/api/settings/card.h"
#include "node/coin/chain_names.h"
#include "node/config/check.h"
#include "sharechain/pool/built_in.h"

bool settings_needs_lender(const struct pool *pool)
{
    return !chain_allows_empty_blocks(pool->chain) || pool->aux_chain != nullptr;
}

// Sets the key to `lenders` and the nodes in the text.
static bool set_lenders(struct settings_change *change, const char *member,
                        struct config_list *lenders, const char *text)
{
    struct error wrong;
    return config_read_lenders(text, lenders, &wrong)
               ? settings_set_list(change, member, "lender", lenders)
               : settings_refuse(change, 400, member, "The value %s.", wrong.text);
}

bool settings_loans_trust_maker(struct settings_change *change, const struct invitation *invitation)
{
    if (settings_member_switch(change, "trust") != CONFIG_ON)
        return true;
    if (invitation->maker[0] == '\0')
        return settings_fail(change, "trust",
                             "This invitation is of an earlier release, and does not name its "
                             "maker. Ask for that node's id, and enter it as a trusted lender.");
    struct config_list lenders = change->setup.lender;
    change->trusts_maker = true;
    return set_lenders(change, "trust", &lenders, invitation->maker);
}

static bool edit_lenders(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE];
    struct config_list lenders = {.count = 0};
    if (!settings_member(change, "lenders", text))
        return true;
    if (change->is_first_start) // the card of the pool may have added the invitation's maker
        lenders = change->setup.lender;
    bool is_set = set_lenders(change, "lenders", &lenders, text);
    explicit_bzero(text, sizeof(text)); // an invitation may have a secret
    return is_set;
}

// The cards of the daemons turn borrowing on before pool and lenders are known. The default returns
// if it already borrows, or if a needed lender is missing. The node then waits for its daemon, or
// mines for its fall-back pool; a saved "auto" records that the owner wants no daemon.
static bool settle_first_start(struct settings_change *change)
{
    if (change->problems_count > 0 || change->setup.borrow != CONFIG_ON)
        return true;
    bool is_private = settings_holder(change, "secret")->secret[0] != '\0';
    bool lacks_lender = !is_private && settings_holder(change, "lender")->lender.count == 0 &&
                        settings_needs_lender(&change->pool);
    if ((is_private || lacks_lender) && settings_holder(change, "daemon")->daemon.urls.count > 0)
        return settings_set(change, "lenders", "borrow-templates", "");
    if (!lacks_lender)
        return true;
    if (settings_holder(change, "upstream-url")->upstream_url.count > 0)
        return settings_set(change, "lenders", "borrow-templates", "auto");
    return settings_refuse(change, 400, "lenders",
                           "On %s, a node without a full node needs a lender that you trust, or a "
                           "fall-back pool.",
                           chain_title(change->pool.chain));
}

// An unchanged switch keeps "auto", which then follows a change of the pool.
static bool edit_choice(struct settings_change *change, const char *member, const char *key,
                        enum config_choice before, bool is_auto_on)
{
    return (before == CONFIG_AUTO &&
            settings_member_switch(change, member) == (is_auto_on ? CONFIG_ON : CONFIG_OFF)) ||
           settings_set_member(change, member, key);
}

static bool edit(struct settings_change *change)
{
    if (!edit_lenders(change))
        return false;
    if (change->is_first_start)
        return settle_first_start(change);
    return edit_choice(change, "borrow", "borrow-templates", change->before.borrow,
                       change->running.secret[0] != '\0') &&
           edit_choice(change, "lend", "lend-templates", change->before.lend_templates,
                       pool_is_built_in(&change->pool));
}

// The list of lenders outlasts a change of pool, but these nodes may not be in the new pool. True
// if the node may thus have no lender there. All members of a private pool lend, and so does a
// trusted maker of the invitation.
static bool may_leave_lenders(const struct settings_change *change)
{
    return change->left.chain != nullptr && !hash_equal(&change->left.id, &change->pool.id) &&
           change->fresh.secret[0] == '\0' && !change->trusts_maker;
}

const char *settings_loans_describe(const struct settings_change *change)
{
    if (!config_borrows(&change->fresh))
        return "does not borrow";
    if (config_has_trusted_lenders(&change->fresh))
        return may_leave_lenders(change)
                   ? "can borrow only if one of your trusted lenders is in that pool too"
                   : "borrows its templates from a trusted lender";
    return settings_needs_lender(&change->pool)
               ? "cannot borrow until you name a lender that you trust"
               : "mines empty blocks, which earn no fees";
}

static bool test(struct settings_change *change)
{
    enum config_choice lend = change->fresh.lend_templates;
    bool lends = lend == CONFIG_AUTO ? pool_is_built_in(&change->pool) : lend == CONFIG_ON;
    snprintf(change->result, sizeof(change->result),
             "The node %s its templates. Without a working full node, it %s.",
             lends ? "lends" : "does not lend", settings_loans_describe(change));
    return true;
}

const struct settings_card settings_templates = {"templates", edit, test};
