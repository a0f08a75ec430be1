// The card of the pool. The new pool is saved as a name or as an invitation without seeds, so one
// file has the whole change. io/pool/pool_earlier.h keeps the pool that the node leaves.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/api/settings/settings_card.h"
#include "node/base/memory.h"
#include "node/config/typed.h"
#include "node/io/pool/pool_earlier.h"
#include "node/io/pool/pool_value.h"
#include "node/mining/swarm/swarm.h"
#include "sharechain/pool_built_in.h"

// How a node joins its pool.
static const char *const joining_keys[] = {"seed", "secret", "first-node", "rendezvous"};
#define JOINING_COUNT (sizeof(joining_keys) / sizeof(joining_keys[0]))
// Values that are wrong for another coin, besides those of its daemon.
static const char *const coin_keys[] = {"upstream-url", "upstream-user", "upstream-password",
                                        "coin-price", "aux-coin-price"};
#define COIN_KEYS_COUNT (sizeof(coin_keys) / sizeof(coin_keys[0]))

struct pool_wish {
    char text[SETTINGS_TEXT_SIZE];
    struct invitation invitation; // zeros without one
    struct config_list seeds;
    struct config earlier;
};

static void write_value(const struct pool *pool, char out[INVITATION_TEXT_SIZE])
{
    struct invitation invitation = {.pool_size = 0};
    struct buffer canonical;
    buffer_init_fixed(&canonical, invitation.pool, sizeof(invitation.pool));
    pool_write_canonical(pool, &canonical);
    invitation.pool_size = canonical.size;
    if (pool_is_built_in(pool) || !invitation_encode(&invitation, out))
        snprintf(out, INVITATION_TEXT_SIZE, "%s", pool->name);
}

static bool find_earlier(struct settings_change *change, const char *text)
{
    char id[POOL_EARLIER_ID_SIZE];
    struct pool_earlier_list list;
    pool_earlier_list(change->running.data, &list);
    for (size_t i = 0; i < list.count; i++) {
        pool_earlier_id(&list.pools[i].id, id);
        if (strcasecmp(id, text) == 0) {
            change->pool = list.pools[i];
            return true;
        }
    }
    return false;
}

// The text is never used as a path.
static bool read_pool(struct settings_change *change, struct pool_wish *wish)
{
    struct error error;
    struct pool_error wrong;
    settings_member_plain(change, "pool", wish->text);
    if (pool_built_in_find(wish->text, &change->pool) || find_earlier(change, wish->text))
        return true;
    if (pool_parse(wish->text, strlen(wish->text), &change->pool, &wrong))
        return true;
    switch (invitation_text_read(text_span_of(wish->text), &wish->invitation, &error)) {
    case INVITATION_OK:
        return pool_value_of_invitation(&wish->invitation, &change->pool, &error) ||
               settings_fail(change, "pool", error.text);
    case INVITATION_REFUSED:
        return settings_fail(change, "pool", error.text);
    case INVITATION_ABSENT:
        break;
    }
    if (strchr(wish->text, '=') == NULL)
        return settings_fail(change, "pool",
                             "Choose a public pool, paste an invitation, or upload a pool file.");
    return api_problem_set(&change->problem, 400, "pool",
                           "This is not a valid pool file: line %u: %s%s%s", wrong.line, wrong.key,
                           wrong.key[0] == '\0' ? "" : ": ", wrong.cause.text);
}

static bool read_seeds(struct settings_change *change, struct pool_wish *wish)
{
    struct error problem;
    struct config_list *seeds = &wish->seeds;
    settings_member(change, "seeds", wish->text);
    if (!typed_seeds(wish->text, seeds, &problem))
        return settings_fail(change, "seeds", problem.text);
    for (size_t i = 0; i < wish->invitation.seeds_count && seeds->count < CONFIG_LIST_MAX; i++)
        memcpy(seeds->items[seeds->count++], wish->invitation.seeds[i], INVITATION_SEED_SIZE);
    return true;
}

static bool set_joining(struct settings_change *change, struct pool_wish *wish)
{
    struct error ignored;
    for (size_t i = 0; i < JOINING_COUNT; i++)
        config_copy_key(&change->setup, &wish->earlier, joining_keys[i]);
    if (wish->invitation.pool_size > 0)
        config_setup_remove(&change->setup, "secret");
    settings_member_plain(change, "secret", wish->text);
    const char *secret = wish->text[0] != '\0' ? wish->text : wish->invitation.secret;
    bool may_search = wish->invitation.has_rendezvous &&
                      !settings_is_locked(&change->before, "rendezvous", &ignored);
    return (wish->seeds.count == 0 || settings_set_list(change, "seeds", "seed", &wish->seeds)) &&
           (secret[0] == '\0' || settings_set(change, "secret", "secret", secret)) &&
           (!may_search || settings_set(change, "pool", "rendezvous", "1"));
}

static bool set_daemons(struct settings_change *change, struct pool_wish *wish)
{
    bool has_other_coin = change->pool.chain != change->left.chain;
    bool has_other_aux = change->pool.aux_chain != change->left.aux_chain;
    bool was_sought = change->before.daemon.urls.count == 0, is_set = true;
    if (has_other_aux)
        settings_daemon_replace(&change->setup, &wish->earlier, true);
    settings_member_plain(change, "url", wish->text);
    if (wish->text[0] != '\0')
        is_set = settings_daemon_edit_typed(change);
    else if (has_other_coin && wish->earlier.daemon.urls.count > 0)
        settings_daemon_replace(&change->setup, &wish->earlier, false);
    else if (has_other_coin || was_sought)
        is_set = settings_daemon_edit_local(change);
    return is_set && (!(has_other_aux || was_sought) || settings_daemon_keep_aux(change));
}

static bool edit_pool(struct settings_change *change, struct pool_wish *wish)
{
    char value[INVITATION_TEXT_SIZE], path[CONFIG_PATH_SIZE];
    struct error error;
    change->left = change->pool;
    if (!read_pool(change, wish) || !read_seeds(change, wish))
        return false;
    change->is_return =
        pool_earlier_path(change->running.data, &change->pool.id, path) && wish->seeds.count == 0;
    if (!config_setup_read(path, &wish->earlier, &error))
        return api_problem_set(&change->problem, 409, "pool", "%s", error.text);
    for (size_t i = 0; change->pool.chain != change->left.chain && i < COIN_KEYS_COUNT; i++)
        config_copy_key(&change->setup, &wish->earlier, coin_keys[i]);
    write_value(&change->pool, value);
    return settings_set(change, "pool", "pool", value) && set_joining(change, wish) &&
           set_daemons(change, wish);
}

static bool edit(struct settings_change *change)
{
    struct pool_wish *wish = memory_new(1, sizeof(*wish));
    bool is_edited = edit_pool(change, wish);
    explicit_bzero(wish, sizeof(*wish));
    free(wish);
    return is_edited;
}

static bool test_keys(struct settings_change *change)
{
    struct error sentence;
    const struct config *fresh = &change->fresh;
    if (hash_equal(&change->pool.id, &change->left.id) &&
        strcasecmp(fresh->secret, change->running.secret) == 0)
        return api_problem_set(&change->problem, 409, "pool", "The node is in this pool already.");
    if (change->pool.aux_chain == NULL && fresh->aux_daemon.urls.count > 0) {
        (void)settings_is_locked(fresh, "aux-daemon", &sentence);
        return api_problem_set(&change->problem, 409, "pool",
                               "This pool mines one coin only. %.450s", sentence.text);
    }
    return true;
}

// Writes the files for the way back: after a start that fails, and for the operator.
static bool keep_left(struct settings_change *change)
{
    char path[CONFIG_PATH_SIZE], value[INVITATION_TEXT_SIZE];
    struct error wrong;
    struct error error;
    struct config *left = memory_new(1, sizeof(*left));
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_BEFORE, change->running.data);
    bool is_kept = (config_setup_read(change->path, left, &error) ||
                    api_problem_set(&change->problem, 409, NULL, "%s", error.text)) &&
                   settings_write(change, path, left);
    write_value(&change->left, value);
    (void)config_setup_set(left, "pool", value, &wrong);
    (void)pool_earlier_path(change->running.data, &change->left.id, path);
    is_kept = is_kept && settings_write(change, path, left);
    explicit_bzero(left, sizeof(*left));
    free(left);
    return is_kept;
}

// In an earlier pool the node has saved peers, and with rendezvous it searches for them.
static bool test(struct settings_change *change)
{
    char daemon[SETTINGS_RESULT_SIZE];
    const struct pool *pool = &change->pool;
    bool may_search = swarm_wants_rendezvous(&change->fresh, pool);
    if (!test_keys(change) || !settings_daemon.test(change))
        return false;
    memcpy(daemon, change->result, sizeof(daemon));
    snprintf(change->result, sizeof(change->result), "The pool is %s. %.120s%s", pool->name, daemon,
             pool_is_built_in(pool) ? " " POOL_BUILT_IN_PUBLIC
             : may_search           ? " " INVITATION_RENDEZVOUS_PUBLIC
                                    : "");
    return settings_seeds_test(change, !may_search && !change->is_return) &&
           (change->is_test || keep_left(change));
}

const struct settings_card settings_pool = {.edit = edit, .test = test, .needs_restart = true};
