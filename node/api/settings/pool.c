// The card of the pool. The chosen pool is saved as a name or as an invitation without seeds, so
// one file has the whole change. io/pool/earlier.h keeps the pool that the node leaves.
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/api/settings/card.h"
#include "node/base/memory.h"
#include "node/coin/address_typed.h"
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"
#include "node/config/values/proxy_url.h"
#include "node/config/typed.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/value.h"
#include "node/io/start_check.h"
#include "node/mining/swarm/swarm.h"
#include "sharechain/pool/built_in.h"
#include "sharechain/pool/anchor.h"

struct pool_wish {
    char text[LIMIT_POOL_FILE_SIZE + 1]; // the first start takes a whole mail or file
    struct pool pool;
    bool is_new;
    struct invitation invitation; // zeros without one
    struct config_list seeds;
    struct config earlier;
};

static bool find_earlier(const struct settings_change *change, const char *text, struct pool *pool)
{
    char id[POOL_EARLIER_ID_SIZE];
    struct pool_earlier_list list;
    pool_earlier_list(change->running.data, &list);
    for (size_t i = 0; i < list.count; i++) {
        pool_earlier_id(&list.pools[i].id, id);
        if (strcasecmp(id, text) == 0) {
            *pool = list.pools[i];
            return true;
        }
    }
    return false;
}

// The coin of a new or public pool: that of the request's daemon, else the current one. nullptr if
// that daemon has a problem.
static const struct chain_params *choose_chain(struct settings_change *change)
{
    char url[SETTINGS_TEXT_SIZE];
    if (change->is_first_start && change->daemon.chain == nullptr && change->problems_count == 0)
        (void)settings_fail(change, "pool",
                            "Without a full node, choose a public pool by its name, or join with "
                            "an invitation. A new pool needs a full node.");
    if (change->is_first_start)
        return change->daemon.chain;
    settings_member_plain(change, "url", url);
    bool has_url = url[0] != '\0';
    explicit_bzero(url, sizeof(url));
    if (!has_url)
        return change->pool.chain;
    bool has_answered = settings_daemon_edit_typed(change) && settings_daemon_detect(change);
    return has_answered ? change->daemon.chain : nullptr;
}

static bool find_public(struct settings_change *change, struct pool *pool)
{
    const struct chain_params *chain = choose_chain(change);
    return chain != nullptr &&
           (pool_built_in_find(chain->name, pool) ||
            settings_refuse(change, 400, "pool",
                            "There is no public pool on %s. Use an invitation, or create a pool.",
                            chain->name));
}

static bool read_invitation(struct settings_change *change, const char *member,
                            struct pool_wish *wish)
{
    struct error error;
    if (wish->text[0] == '\0')
        return settings_fail(change, member, "Paste the invitation of a member of the pool.");
    return (invitation_text_read(text_span_of(wish->text), &wish->invitation, &error) ==
                INVITATION_OK &&
            pool_value_of_invitation(&wish->invitation, &wish->pool, &error)) ||
           settings_fail(change, member, error.text);
}

// The text is never used as a path.
static bool read_any(struct settings_change *change, struct pool_wish *wish)
{
    struct error ignored;
    struct pool_error wrong;
    char word[SETTINGS_TEXT_SIZE];
    settings_member_plain(change, "pool", word);
    wish->is_new = strcmp(word, "new") == 0;
    if (wish->is_new)
        return (change->is_first_start || change->before.daemon.urls.count > 0 ||
                settings_daemon_edit_local(change)) &&
               settings_new_pool_make(change, choose_chain(change), &wish->pool);
    if (strcmp(word, "public") == 0)
        return find_public(change, &wish->pool);
    if (pool_built_in_find(word, &wish->pool) || find_earlier(change, word, &wish->pool) ||
        pool_parse(wish->text, strlen(wish->text), &wish->pool, &wrong))
        return true;
    if (invitation_text_read(text_span_of(wish->text), &wish->invitation, &ignored) !=
        INVITATION_ABSENT)
        return read_invitation(change, "pool", wish);
    if (strchr(wish->text, '=') == nullptr)
        return settings_fail(change, "pool",
                             "Choose a public pool, paste an invitation, or upload a pool file.");
    return settings_refuse(change, 400, "pool", "This is not a valid pool file: line %u: %s%s%s",
                           wrong.line, wrong.key, wrong.key[0] == '\0' ? "" : ": ",
                           wrong.cause.text);
}

static const char *pool_member(const struct settings_change *change)
{
    return json_is_present(settings_value(change, "invitation")) ? "invitation" : "pool";
}

static bool read_pool(struct settings_change *change, struct pool_wish *wish)
{
    const char *member = pool_member(change);
    struct json_value value = settings_value(change, member);
    if (json_is_present(value) && !json_to_text(value, wish->text, sizeof(wish->text)))
        return settings_fail(change, member,
                             "This is not a text of at most 64 KiB. Give only the invitation or "
                             "the pool file, and " PLAIN_TEXT_REMEDY ".");
    struct error error;
    bool is_read = strcmp(member, "pool") == 0 ? read_any(change, wish)
                                               : read_invitation(change, member, wish);
    return is_read &&
           (pool_anchor_check(&wish->pool, &error) || settings_fail(change, member, error.text));
}

static bool read_seeds(struct settings_change *change, struct pool_wish *wish)
{
    struct error problem;
    settings_member(change, "seeds", wish->text);
    if (!typed_seeds(wish->text, &wish->seeds, &problem))
        return settings_fail(change, "seeds", problem.text);
    settings_seeds_add_invited(&wish->seeds, &wish->invitation);
    return true;
}

static bool set_joining(struct settings_change *change, struct pool_wish *wish)
{
    return (wish->seeds.count == 0 || settings_set_list(change, "seeds", "seed", &wish->seeds)) &&
           (wish->invitation.pool_size == 0 ||
            settings_seeds_follow(change, pool_member(change), &wish->invitation)) &&
           (!wish->is_new || settings_set(change, "pool", "first-node", "1")) &&
           settings_seeds_edit_switches(change);
}

static bool set_daemons(struct settings_change *change, struct pool_wish *wish)
{
    bool has_other_coin = change->pool.chain != change->left.chain;
    if (change->pool.aux_chain != change->left.aux_chain)
        settings_daemon_replace(&change->setup, &wish->earlier, true);
    if (settings_daemon_has_none(change))
        return settings_daemon_edit_none(change, false);
    settings_member_plain(change, "url", wish->text);
    if (wish->text[0] != '\0')
        return settings_daemon_edit_typed(change);
    if (has_other_coin && wish->earlier.daemon.urls.count == 0)
        return settings_daemon_edit_other_coin(change);
    if (has_other_coin)
        settings_daemon_replace(&change->setup, &wish->earlier, false);
    return has_other_coin || change->before.daemon.urls.count > 0 ||
           settings_daemon_edit_local(change);
}

static bool set_pool(struct settings_change *change, struct pool_wish *wish)
{
    char value[INVITATION_TEXT_SIZE];
    change->pool = wish->pool;
    pool_value_write(&change->pool, value);
    return settings_set(change, "pool", "pool", value) && set_joining(change, wish);
}

// The page always sends the check box, but a program may omit it.
static bool stay_private(struct settings_change *change, const struct pool_wish *wish)
{
    return !wish->is_new || change->before.secret[0] == '\0' || change->setup.secret[0] != '\0' ||
           settings_member_switch(change, "private") != CONFIG_AUTO ||
           settings_seeds_create_secret(change, "private");
}

// The node stores no payout address, but it refuses miners with that of the previous coin.
static bool check_address(struct settings_change *change, const struct chain_params *chain)
{
    char text[SETTINGS_TEXT_SIZE];
    struct script script;
    struct error why;
    if (!json_is_present(settings_value(change, "address")))
        return true;
    settings_member_plain(change, "address", text);
    if (text[0] == '\0')
        return settings_refuse(change, 400, "address", "Enter an address from your %s wallet.",
                               chain_title(chain));
    return address_typed_decode_new(chain, text, &script, &why) ||
           settings_fail(change, "address", why.text);
}

static bool leave_pool(struct settings_change *change, struct pool_wish *wish)
{
    char path[CONFIG_PATH_SIZE];
    struct error error;
    if (!check_address(change, wish->pool.chain))
        return false;
    change->is_return =
        pool_earlier_path(change->running.data, &wish->pool.id, path) && wish->seeds.count == 0;
    if (!config_setup_read(path, &wish->earlier, &error))
        return settings_refuse(change, 409, "pool", "%s", error.text);
    const char *key;
    for (size_t i = 0;
         (key = pool_earlier_key(i, wish->pool.chain != change->left.chain)) != nullptr; i++)
        config_copy_key(&change->setup, &wish->earlier, key);
    // A trial on a test network often turns borrowing on. An owner who leaves it and enters a full
    // node has not chosen to borrow for real coins, so the trial's setting is dropped. The node
    // then reports a full node that it cannot reach, instead of borrowing in silence.
    if (chain_real_network(change->left.chain) != nullptr &&
        json_text_equals(settings_value(change, "place"), "url"))
        config_copy_key(&change->setup, &wish->earlier, "borrow-templates");
    config_setup_remove(&change->setup, "leave-pool"); // from follow_store
    change->needs_restart = true;
    return set_pool(change, wish) && stay_private(change, wish) && set_daemons(change, wish);
}

// An invitation to the current pool brings more ways to find its nodes.
static bool stay_in_pool(struct settings_change *change, struct pool_wish *wish)
{
    if (wish->seeds.count > 0)
        settings_seeds_add(&wish->seeds, &change->before.seed);
    return (wish->invitation.pool_size == 0 ||
            settings_seeds_check_private(change, pool_member(change), &wish->invitation)) &&
           set_joining(change, wish);
}

// True if the configuration from before the setup already lets the node join this pool. Rendezvous
// does not count if the node now has a proxy, which turns it off.
static bool had_way_in(const struct settings_change *change, const struct pool *pool)
{
    return settings_has_way_in(&change->before, settings_proxy_is_set(change) ? nullptr : pool);
}

// A former founder has no seed to enter, and its store may be outdated. So it waits for a member.
static bool resumes_store(const struct settings_change *change)
{
    return hash_equal(&change->stored.id, &change->pool.id) && !config_is_site(&change->before);
}

// Handles a first start whose pool is already configured. If the node has no way to find other
// nodes, it becomes the pool's first node.
static bool complete_pool(struct settings_change *change, struct pool_wish *wish)
{
    struct error ignored;
    if (invitation_text_read_value(change->before.pool, &wish->invitation, &ignored) ==
            INVITATION_OK &&
        !settings_loans_trust_maker(change, &wish->invitation))
        return false;
    if (had_way_in(change, &change->pool))
        return true;
    if (!read_seeds(change, wish))
        return false;
    if (wish->seeds.count > 0)
        return settings_set_list(change, "seeds", "seed", &wish->seeds);
    bool would_search = pool_is_built_in(&change->pool) || change->before.rendezvous == CONFIG_ON;
    if (would_search && settings_proxy_is_set(change))
        return settings_seeds_fail_behind_proxy(change);
    return settings_set(change, "seeds", "first-node", resumes_store(change) ? "0" : "1");
}

static bool leaves_store(const struct settings_change *change, const struct pool *next)
{
    return !hash_is_zero(&change->stored.id) && !hash_equal(&change->stored.id, &next->id);
}

// A node that has lost its `pool` setting has a store, and the page has warned of that.
static bool follow_store(struct settings_change *change)
{
    char id[POOL_EARLIER_ID_SIZE];
    struct error ignored;
    pool_earlier_id(&change->stored.id, id);
    if (resumes_store(change) && !settings_has_way_in(&change->setup, &change->pool))
        return settings_set(change, "pool", "first-node", "0");
    return !leaves_store(change, &change->pool) ||
           config_setup_set(&change->setup, "leave-pool", id, &ignored);
}

// Keys that were saved before stay, unless they contradict the choice: a node that joins is not the
// first one, and neither a public nor a new pool has the seeds or the secret of another one.
static bool enter_pool(struct settings_change *change, struct pool_wish *wish)
{
    bool is_public = pool_is_built_in(&wish->pool);
    if (is_public && change->before.is_first_node && settings_is_overridden(change, "first-node"))
        return settings_fail(change, nullptr,
                             "This node is configured as the first node of a pool, which a public "
                             "pool refuses. Remove that setting and restart the node.");
    bool cannot_search =
        !wish->invitation.has_rendezvous ||
        (change->before.rendezvous == CONFIG_OFF && settings_is_overridden(change, "rendezvous"));
    if (wish->invitation.pool_size > 0 && wish->seeds.count == 0 && cannot_search &&
        !settings_has_way_in(&change->before, &wish->pool))
        return settings_fail(change, nullptr,
                             "This node could not find the others: the invitation has no seed, and "
                             "this node may not search for them. Ask for the invitation of a "
                             "reachable node.");
    if (is_public || wish->seeds.count > 0 || wish->invitation.pool_size > 0 ||
        !change->setup.is_first_node)
        config_setup_remove(&change->setup, "first-node");
    if (is_public || wish->is_new || leaves_store(change, &wish->pool))
        config_setup_remove(&change->setup, "secret");
    if (wish->is_new)
        config_setup_remove(&change->setup, "seed");
    return set_pool(change, wish) && follow_store(change);
}

static bool edit_pool(struct settings_change *change, struct pool_wish *wish)
{
    if (!change->is_first_start)
        change->left = change->pool;
    if (change->is_first_start && change->pool.chain != nullptr)
        return complete_pool(change, wish);
    bool has_pool = read_pool(change, wish), has_seeds = read_seeds(change, wish);
    if (!has_pool || !has_seeds)
        return false;
    if (change->is_first_start)
        return enter_pool(change, wish);
    return hash_equal(&wish->pool.id, &change->left.id) ? stay_in_pool(change, wish)
                                                        : leave_pool(change, wish);
}

static bool edit(struct settings_change *change)
{
    struct pool_wish *wish = memory_new(1, sizeof(*wish));
    bool is_edited = edit_pool(change, wish);
    memory_free_secret(wish, sizeof(*wish));
    return is_edited;
}

static bool test_keys(struct settings_change *change)
{
    struct error sentence;
    const struct config *fresh = &change->fresh;
    if (change->pool.aux_chain == nullptr && fresh->aux_daemon.urls.count > 0) {
        (void)settings_is_locked(fresh, nullptr, "aux-daemon", &sentence);
        return settings_refuse(change, 409, "pool", "This pool mines one coin only. %.450s",
                               sentence.text);
    }
    return true;
}

// Keeps the settings of the pool that the node leaves, so that the operator can return to it.
static bool keep_left(struct settings_change *change, const struct pool *pool)
{
    char path[CONFIG_PATH_SIZE], value[INVITATION_TEXT_SIZE];
    struct error error;
    struct config *left = memory_new(1, sizeof(*left));
    bool is_read = config_setup_read(change->path, left, &error) ||
                   settings_refuse(change, 409, nullptr, "%s", error.text);
    pool_value_write(pool, value);
    (void)config_setup_set(left, "pool", value, &error);
    // After a loss of the settings, an earlier copy may be the last one with the secret.
    bool has_copy = pool_earlier_path(change->running.data, &pool->id, path);
    bool is_kept =
        is_read && ((has_copy && change->is_first_start) || settings_write(change, path, left));
    memory_free_secret(left, sizeof(*left));
    return is_kept;
}

// The node would not start in a pool whose coins cannot pay the addresses of its fee.
static bool test_fee(struct settings_change *change)
{
    struct payee fee;
    struct error error;
    return start_check_read_fee(&change->fresh, &change->pool, &fee, &error) ||
           settings_refuse(change, 409, nullptr, "%s", error.text);
}

// Tests the pool at the first start. To keep the setup short, contacts the seeds only if they are
// new and the node has no other way to join.
static bool test_first(struct settings_change *change)
{
    const struct config *fresh = &change->fresh;
    struct error error;
    if (leaves_store(change, &change->pool) &&
        !pool_earlier_check_change(fresh, &change->stored, &change->pool, &error))
        return settings_fail(change, nullptr, error.text);
    if (!test_fee(change) || !test_keys(change) || !settings_daemon_test(change))
        return false;
    if (fresh->is_first_node && config_borrows(fresh) && fresh->daemon.urls.count == 0)
        return settings_fail(
            change, "seeds",
            "The first node of a pool has no peer to borrow from. Enter a seed, or "
            "choose a full node.");
    // Seeds would fail with a proxy that has failed its test.
    bool is_hopeless = change->problems_count > 0 && fresh->seed.count > 0;
    return had_way_in(change, &change->pool) || fresh->is_first_node ||
           swarm_wants_rendezvous(fresh, &change->pool) ||
           (!is_hopeless && settings_seeds_test(change, true));
}

// A seed need not answer if the node returns to an earlier pool, whose peers it has saved, or if it
// can find peers by rendezvous.
static bool test(struct settings_change *change)
{
    char daemon[SETTINGS_RESULT_SIZE];
    const struct pool *pool = &change->pool;
    if (change->is_first_start)
        return test_first(change) &&
               (!leaves_store(change, &change->pool) || keep_left(change, &change->stored));
    bool may_search = swarm_wants_rendezvous(&change->fresh, pool);
    if (hash_equal(&pool->id, &change->left.id))
        return settings_has_changes(change) ? settings_seeds_test(change, !may_search)
                                            : settings_refuse(change, 409, pool_member(change),
                                                              "The node is in this pool already.");
    if (!test_fee(change) || !test_keys(change) || !settings_daemon_test(change))
        return false;
    memcpy(daemon, change->result, sizeof(daemon));
    snprintf(change->result, sizeof(change->result), "The pool is %s. %.220s%s", pool->name, daemon,
             change->fresh.proxy[0] != '\0' ? " " PROXY_PUBLIC
             : pool_is_built_in(pool)       ? " " POOL_BUILT_IN_PUBLIC
             : may_search                   ? " " INVITATION_RENDEZVOUS_PUBLIC
                                            : "");
    return settings_seeds_test(change, !may_search && !change->is_return) &&
           (change->is_test || keep_left(change, &change->left));
}

const struct settings_card settings_pool = {"pool", edit, test};
