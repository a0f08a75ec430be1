// The card of the ways in which a node finds the others of its pool: seeds, rendezvous, the secret,
// or none as the first node.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/api/settings/card.h"
#include "node/base/encoding/hex.h"
#include "node/config/check.h"
#include "node/config/replaced.h"
#include "node/config/table.h"
#include "node/config/values/proxy_url.h"
#include "node/config/typed.h"
#include "node/io/pool/value.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/trial/seeds.h"
#include "sharechain/pool/built_in.h"

static void describe(struct settings_change *change, const struct trial_seeds *trial,
                     bool has_answer)
{
    char *end = change->result + strlen(change->result);
    struct buffer out =
        buffer_init_fixed(end, sizeof(change->result) - (size_t)(end - change->result) - 1);
    write_text(&out, end == change->result ? "" : " ");
    for (size_t i = 0; i < trial->seeds->count; i++) {
        const char *seed = trial->seeds->items[i];
        write_format(&out, "%sThe seed %.*s %s.", i == 0 ? "" : " ", (int)strcspn(seed, "/"), seed,
                     trial->has_answered[i]  ? "answers"
                     : trial->lacks_proxy[i] ? "was not asked, because " PROXY_ONION
                                             : "does not answer");
    }
    if (!has_answer && change->has_invited_secret)
        write_text(&out, " Check that this is the newest invitation.");
    end[out.size] = '\0';
}

bool settings_has_way_in(const struct config *config, const struct pool *pool)
{
    return config->is_first_node || config->seed.count > 0 ||
           (pool != nullptr && swarm_wants_rendezvous(config, pool));
}

bool settings_is_first_node(const struct settings_change *change)
{
    if (change->is_first_start || change->before.is_first_node != change->fresh.is_first_node)
        return change->fresh.is_first_node;
    return change->is_first_node != change->toggles_first_node;
}

bool settings_seeds_fail_behind_proxy(struct settings_change *change)
{
    return settings_fail(change, "seeds",
                         "Behind a proxy, the node cannot search for the pool. Enter a seed, "
                         "HOST:PORT of a running node, or use the invitation of a member that "
                         "accepts connections.");
}

bool settings_seeds_test(struct settings_change *change, bool must_answer)
{
    const struct config *fresh = &change->fresh;
    struct trial_seeds trial = {.pool = &change->pool,
                                .secret = fresh->secret,
                                .proxy = settings_trial_proxy(change),
                                .is_first_start = change->is_first_start,
                                .data = change->running.data,
                                .seeds = &fresh->seed};
    bool stays_first = change->left.chain == nullptr && settings_is_first_node(change);
    bool has_way_in = stays_first || settings_has_way_in(fresh, &change->pool);
    if (fresh->proxy[0] != '\0' && !has_way_in)
        return settings_seeds_fail_behind_proxy(change);
    bool was_founder = config_setup_is_founder(fresh) && !change->before.is_first_node;
    if (fresh->seed.count == 0)
        return has_way_in || was_founder || change->is_return ||
               settings_fail(change, "seeds",
                             "Enter a seed: HOST:PORT of a running node of the pool. Without one, "
                             "this node cannot find the others.");
    bool has_answer = trial_seeds_run(&trial);
    if (!has_answer && must_answer)
        return settings_fail(change, "seeds", trial.problem.text);
    describe(change, &trial, has_answer);
    return true;
}

void settings_seeds_add(struct config_list *seeds, const struct config_list *more)
{
    for (size_t i = 0; i < more->count; i++)
        config_add_seed(seeds, more->items[i]);
}

void settings_seeds_add_invited(struct config_list *seeds, const struct invitation *invitation)
{
    for (size_t i = 0; i < invitation->seeds_count; i++)
        config_add_seed(seeds, invitation->seeds[i]);
}

static bool stays_in_pool(const struct settings_change *change)
{
    return !change->is_first_start &&
           (change->left.chain == nullptr || hash_equal(&change->left.id, &change->pool.id));
}

// With the edits so far.
static bool is_private(const struct settings_change *change)
{
    bool is_edited = change->has_other_secret ||
                     (!stays_in_pool(change) && !settings_is_overridden(change, "secret"));
    return (is_edited ? &change->setup : &change->before)->secret[0] != '\0';
}

static bool has_private_invitation(const struct config *config)
{
    char secret[sizeof(config->secret)];
    config_invited_secret(config, secret);
    bool is_private = secret[0] != '\0';
    explicit_bzero(secret, sizeof(secret));
    return is_private;
}

// Within a pool, another secret replaces the present one, which is then remembered.
static bool set_secret(struct settings_change *change, const char *member, const char *secret)
{
    char replaced[CONFIG_TEXT_SIZE];
    struct error ignored;
    const struct config *before = &change->before;
    if (!stays_in_pool(change))
        return settings_set(change, member, "secret", secret);
    if (strcasecmp(secret, before->secret) == 0 && !change->has_other_secret)
        return true;
    if (secret[0] == '\0' && has_private_invitation(before))
        return settings_refuse(change, 409, member,
                               "The invitation in the setting pool makes this pool private. Put "
                               "one without a secret there.");
    change->has_other_secret = true;
    config_write_replaced(before, change->running.secret, replaced);
    return settings_set(change, member, "secret", secret) &&
           (replaced[0] == '\0' ||
            config_setup_set(&change->setup, "replaced-secrets", replaced, &ignored));
}

static bool fail_fixed_secret(struct settings_change *change, const char *member)
{
    struct error lock;
    (void)settings_is_locked(&change->before, nullptr, "secret", &lock);
    return settings_refuse(change, 400, member,
                           "This node is configured with another secret than that of the "
                           "invitation. %s",
                           lock.text);
}

bool settings_seeds_follow(struct settings_change *change, const char *member,
                           const struct invitation *invitation)
{
    const char *secret = invitation->secret;
    bool is_fixed = settings_is_overridden(change, "secret");
    change->has_invited_secret = secret[0] != '\0';
    change->has_invited_rendezvous = invitation->has_rendezvous;
    change->has_invited_maker = invitation->maker[0] != '\0';
    if (!settings_loans_trust_maker(change, invitation))
        return false;
    if (is_fixed && secret[0] != '\0' && strcasecmp(secret, change->before.secret) != 0)
        return fail_fixed_secret(change, member);
    if (!is_fixed && !set_secret(change, member, secret))
        return false;
    // A built-in pool searches by default, and a changed key would restart the node for nothing.
    bool searches = change->setup.rendezvous == CONFIG_AUTO && pool_is_built_in(&change->pool);
    return !invitation->has_rendezvous || searches ||
           settings_is_overridden(change, "rendezvous") ||
           settings_set(change, member, "rendezvous", "1");
}

bool settings_seeds_check_private(struct settings_change *change, const char *member,
                                  const struct invitation *invitation)
{
    return invitation->secret[0] != '\0' || !is_private(change) ||
           settings_is_overridden(change, "secret") ||
           settings_fail(change, member,
                         "This node's pool is private, but the invitation has no secret. Ask for a "
                         "newer one. If the pool is open now, paste it into the \"Finding other "
                         "nodes\" card, and turn off Private there.");
}

// A page sends all its check boxes. Only one that differs sets its key, so the others keep their
// defaults and cause no restart.
static bool edit_switch(struct settings_change *change, const char *member, const char *key,
                        bool is_on)
{
    enum config_choice choice = settings_member_switch(change, member);
    return choice == CONFIG_AUTO || (choice == CONFIG_ON) == is_on ||
           settings_set(change, member, key, is_on ? "0" : "1");
}

bool settings_seeds_create_secret(struct settings_change *change, const char *member)
{
    uint8_t secret[CONFIG_SECRET_SIZE];
    char text[2 * CONFIG_SECRET_SIZE + 1];
    randombytes_buf(secret, sizeof(secret));
    hex_encode(secret, sizeof(secret), text);
    change->has_created_secret = set_secret(change, member, text);
    explicit_bzero(secret, sizeof(secret));
    explicit_bzero(text, sizeof(text));
    return change->has_created_secret;
}

// Replaces the pool's secret by a new one. Must run after the other edits of the card.
static bool replace_secret(struct settings_change *change)
{
    struct error lock;
    const struct config *before = &change->before;
    size_t row = config_row_index(config_row_find("secret"));
    if (pool_is_built_in(&change->pool) && change->running.secret[0] == '\0')
        return settings_fail(change, "new_secret", "A public pool has no secret.");
    if (settings_proxy_is_set(change))
        return settings_fail(change, "new_secret",
                             "Behind its proxy, this node cannot invite the others. Ask another "
                             "member to replace the secret.");
    if (settings_is_locked(before, nullptr, "secret", &lock))
        return settings_refuse(
            change, 409, "new_secret", "%s %s", lock.text,
            before->given[row] == CONFIG_LAYER_FILE
                ? "If you remove it, try again without a restart, which could let former members "
                  "in."
                : "\"shoal pool secret\" prints a new secret; restart the node with it.");
    if (!change->has_created_secret && change->has_other_secret)
        return settings_fail(change, "new_secret",
                             "Another field changes the secret, too. Use only one of them.");
    return settings_seeds_create_secret(change, "new_secret");
}

static bool edit_secret(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE];
    uint8_t secret[CONFIG_SECRET_SIZE];
    enum config_choice choice = settings_member_switch(change, "private");
    settings_member_plain(change, "secret", text);
    if (text[0] == '\0' && (choice == CONFIG_AUTO || (choice == CONFIG_ON) == is_private(change)))
        return true;
    if (text[0] == '\0' && choice == CONFIG_ON)
        return settings_seeds_create_secret(change, "secret");
    bool is_set = text[0] == '\0' || config_parse_secret(text, secret)
                      ? set_secret(change, "secret", text)
                      : settings_fail(change, "secret",
                                      "The secret of a private pool has 64 digits, 0 to f.");
    explicit_bzero(secret, sizeof(secret));
    explicit_bzero(text, sizeof(text));
    return is_set;
}

static bool edit_first_node(struct settings_change *change)
{
    enum config_choice choice = settings_member_switch(change, "first_node");
    bool is_set = settings_holder(change, "first-node")->is_first_node;
    if (choice == CONFIG_ON && pool_is_built_in(&change->pool))
        return settings_fail(change, "first_node", "A public pool has no first node.");
    if (change->is_first_start ||
        (config_is_site(&change->running) && is_set == change->is_first_node))
        return edit_switch(change, "first_node", "first-node", is_set);
    change->toggles_first_node = change->is_first_node
                                     ? choice == CONFIG_OFF
                                     : choice == CONFIG_ON && !change->has_synced_peer;
    return true;
}

bool settings_seeds_edit_switches(struct settings_change *change)
{
    return edit_switch(
               change, "rendezvous", "rendezvous",
               swarm_wants_rendezvous(settings_holder(change, "rendezvous"), &change->pool)) &&
           edit_first_node(change) && edit_secret(change);
}

static bool take_invitation(struct settings_change *change, const struct invitation *invitation)
{
    struct error error;
    struct pool pool;
    struct config_list seeds = {.count = 0};
    if (!pool_value_of_invitation(invitation, &pool, &error))
        return settings_fail(change, "seeds", error.text);
    if (!hash_equal(&pool.id, &change->pool.id))
        return settings_refuse(change, 400, "seeds",
                               "This invitation is to another pool, %s. To change the pool, paste "
                               "it into the Pool card.",
                               pool.name);
    settings_seeds_add_invited(&seeds, invitation);
    settings_seeds_add(&seeds, &change->before.seed);
    return settings_seeds_check_private(change, "seeds", invitation) &&
           (invitation->seeds_count == 0 || settings_set_list(change, "seeds", "seed", &seeds)) &&
           settings_seeds_follow(change, "seeds", invitation);
}

bool settings_seeds_edit(struct settings_change *change, const char *text)
{
    struct error problem;
    struct config_list seeds;
    struct invitation invitation;
    enum invitation_result result = invitation_text_read(text_span_of(text), &invitation, &problem);
    bool is_set;
    if (result == INVITATION_OK)
        is_set = take_invitation(change, &invitation);
    else if (result == INVITATION_ABSENT && typed_seeds(text, &seeds, &problem))
        is_set = settings_set_list(change, "seeds", "seed", &seeds);
    else
        is_set = settings_fail(change, "seeds", problem.text);
    invitation_clear(&invitation);
    return is_set;
}

// The check boxes come first: the page sends them as they were, and an invitation overrides them.
static bool edit(struct settings_change *change)
{
    char text[SETTINGS_TEXT_SIZE];
    bool has_seeds = settings_member(change, "seeds", text);
    bool is_set =
        settings_seeds_edit_switches(change) && (!has_seeds || settings_seeds_edit(change, text));
    explicit_bzero(text, sizeof(text));
    return is_set &&
           (settings_member_switch(change, "new_secret") != CONFIG_ON || replace_secret(change));
}

static bool has_new_seed(const struct settings_change *change)
{
    struct config_list all = change->before.seed;
    settings_seeds_add(&all, &change->fresh.seed);
    return all.count > change->before.seed.count;
}

// Seeds that are down must not keep the operator from choosing another way to the pool.
static bool test(struct settings_change *change)
{
    const struct config *before = &change->before, *fresh = &change->fresh;
    bool has_other_way =
        before->rendezvous != fresh->rendezvous || before->is_first_node != fresh->is_first_node ||
        change->toggles_first_node || (change->is_first_node && !has_new_seed(change)) ||
        (change->has_invited_rendezvous && swarm_wants_rendezvous(fresh, &change->pool));
    if (settings_member_switch(change, "first_node") == CONFIG_ON && !change->is_first_node)
        snprintf(change->result, sizeof(change->result), "%s",
                 settings_is_first_node(change)
                     ? "First node is on."
                     : "First node stays off, because another member is connected.");
    // No seed knows a newly created secret, so the seeds cannot be tested.
    if (change->has_created_secret && !change->has_invited_secret) {
        snprintf(change->result, sizeof(change->result),
                 "The other nodes need the new invitation of this one.");
        return true;
    }
    if (fresh->seed.count > 0)
        return settings_seeds_test(change, !has_other_way);
    if (change->result[0] == '\0')
        snprintf(change->result, sizeof(change->result), "The node needs no seed.");
    // The node that created the pool never had a seed. It reconnects to the peers that have joined
    // it.
    return ((change->has_had_peers || change->toggles_first_node) && before->seed.count == 0) ||
           settings_seeds_test(change, true);
}

const struct settings_card settings_seeds = {"seeds", edit, test};
