// The cards of the two coins' daemons. User and password are saved as a part of the URL, so that no
// later URL inherits them.
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/api/settings/card.h"
#include "node/base/coin.h"
#include "node/api/settings/daemon.h"
#include "node/coin/chain_names.h"
#include "node/config/typed.h"
#include "node/io/daemon/lineage.h"
#include "node/io/daemon/local.h"
#include "node/mining/trial/daemon.h"
#include "sharechain/pool/built_in.h"

enum { KEY_URL, KEY_COOKIE, KEY_USER, KEY_PASSWORD, KEYS_COUNT };
static const char *const keys[2][KEYS_COUNT] = {
    {"daemon", "daemon-cookie", "daemon-user", "daemon-password"},
    {"aux-daemon", "aux-daemon-cookie", "aux-daemon-user", "aux-daemon-password"}};

static const struct config_daemons *daemons_of(const struct config *config, bool is_aux)
{
    return is_aux ? &config->aux_daemon : &config->daemon;
}

// Returns the pool's auxiliary chain, or nullptr. Before a pool is chosen, assumes the public pool
// of the daemon's chain, or else a new pool on it.
static const struct aux_chain *aux_chain_of(const struct settings_change *change)
{
    struct pool public;
    const struct chain_params *chain = change->daemon.chain;
    if (change->pool.chain != nullptr || chain == nullptr)
        return change->pool.aux_chain;
    return pool_built_in_find(chain->name, &public) ? public.aux_chain : aux_chain_usual(chain);
}

// During the first start, the chain may still be unknown. Any chain then serves to parse a URL.
static const struct chain_params *chain_of(const struct settings_change *change, bool is_aux)
{
    if (is_aux)
        return &aux_chain_of(change)->params;
    return change->pool.chain != nullptr ? change->pool.chain : chain_params_row(0);
}

// The first daemon that the node would use after the edits so far.
static struct pool_daemon edited_daemon(const struct settings_change *change, bool is_aux)
{
    const struct config_daemons *of[KEYS_COUNT];
    for (size_t i = 0; i < KEYS_COUNT; i++)
        of[i] = daemons_of(settings_is_overridden(change, keys[is_aux][i]) ? &change->before
                                                                           : &change->setup,
                           is_aux);
    return (struct pool_daemon){of[KEY_URL]->urls.items[0], of[KEY_USER]->user,
                                of[KEY_PASSWORD]->password, of[KEY_COOKIE]->cookie,
                                settings_trial_proxy(change)};
}

void settings_daemon_login(const struct config_daemons *daemons, const struct chain_params *chain,
                           struct http_url *login)
{
    if (daemons->urls.count == 0 || !http_url_parse(daemons->urls.items[0], chain->rpc_port, login))
        memset(login, 0, sizeof(*login));
    if (daemons->user[0] == '\0' && (daemons->password[0] == '\0' || login->user[0] != '\0'))
        return;
    snprintf(login->user, sizeof(login->user), "%s", daemons->user);
    snprintf(login->password, sizeof(login->password), "%s", daemons->password);
}

void settings_daemon_replace(struct config *setup, const struct config *from, bool is_aux)
{
    for (size_t i = 0; i < KEYS_COUNT; i++) {
        if (from == nullptr)
            config_setup_remove(setup, keys[is_aux][i]);
        else
            config_copy_key(setup, from, keys[is_aux][i]);
    }
}

static bool set_daemon(struct settings_change *change, bool is_aux, const char *url,
                       const char *cookie)
{
    settings_daemon_replace(&change->setup, nullptr, is_aux);
    return settings_set(change, "url", keys[is_aux][KEY_URL], url) &&
           (cookie[0] == '\0' || settings_set(change, "url", keys[is_aux][KEY_COOKIE], cookie));
}

struct typed_daemon {
    char url[SETTINGS_TEXT_SIZE], user[SETTINGS_TEXT_SIZE], password[SETTINGS_TEXT_SIZE];
    struct http_url login, stored;
};

static bool read_typed(struct settings_change *change, bool is_aux, struct typed_daemon *typed)
{
    struct error problem;
    settings_member_plain(change, "url", typed->url);
    settings_member_plain(change, "user", typed->user);
    settings_member_plain(change, "password", typed->password);
    settings_daemon_login(daemons_of(&change->before, is_aux), chain_of(change, is_aux),
                          &typed->stored);
    if (typed->url[0] == '\0')
        return is_aux || settings_fail(change, "url", "Enter the URL of your full node.");
    typed->url[CONFIG_TEXT_SIZE - 1] = '\0';
    if (!typed_daemon_url(typed->url, typed->user, typed->password, &problem))
        return settings_fail(change, "url", problem.text);
    return http_url_parse(typed->url, chain_of(change, is_aux)->rpc_port, &typed->login) ||
           settings_fail(change, "url", "URL, user or password is too long or not valid.");
}

static bool set_typed(struct settings_change *change, bool is_aux, const struct typed_daemon *typed)
{
    const struct http_url *login = &typed->login, *stored = &typed->stored;
    const char *cookie = daemons_of(&change->before, is_aux)->cookie;
    bool has_password = login->password[0] != '\0';
    if (typed->url[0] == '\0')
        return set_daemon(change, is_aux, "", "");
    if (!has_password && strcmp(login->url, stored->url) == 0 &&
        strcmp(login->user, stored->user) == 0)
        // The stored password or cookie stays with its URL.
        return settings_check_lock(change, "url", keys[is_aux][KEY_URL]);
    if (!has_password && login->user[0] != '\0')
        return settings_fail(change, "password",
                             "Enter the password. The node does not send a stored one to another "
                             "URL.");
    if (login->user[0] == '\0' && cookie[0] != '\0' && !change->is_first_start &&
        settings_is_overridden(change, keys[is_aux][KEY_COOKIE]))
        return settings_fail(change, "user",
                             "Enter user and password. The node does not send its cookie file to "
                             "another URL.");
    return set_daemon(change, is_aux, typed->url, "");
}

static bool edit_typed(struct settings_change *change, bool is_aux)
{
    struct typed_daemon typed = {.url = ""};
    bool is_set = read_typed(change, is_aux, &typed) && set_typed(change, is_aux, &typed);
    explicit_bzero(&typed, sizeof(typed));
    return is_set;
}

// Looks for a usable daemon of the chain on this machine. After a failure, found->error may have
// the reason.
static bool find_local(const struct settings_change *change, bool is_aux,
                       struct trial_daemon *found)
{
    const struct chain_params *chain = chain_of(change, is_aux);
    return trial_daemon_find(chain, change->before.data, found) && !error_is_set(&found->error) &&
           (!lineage_has_forks(chain) ||
            lineage_fits_hint(chain, found->state.hinted, found->url, &found->error));
}

static bool edit_local(struct settings_change *change, bool is_aux)
{
    struct trial_daemon found;
    if (find_local(change, is_aux, &found))
        return set_daemon(change, is_aux, found.url, found.cookie);
    if (found.state.is_accepted || (found.state.is_reached && found.error.code != ERROR_LOGIN))
        return settings_refuse(change, 400, "place", "The test failed: %s", found.error.text);
    const struct chain_params *chain = chain_of(change, is_aux);
    struct error caution = {};
    if (!found.state.is_reached)
        return settings_refuse(change, 400, "place",
                               "No %s answers at %.40s. Start it, or enter its URL. If the "
                               "commands in Settings installed it, paste them again.",
                               chain->daemon_product, found.url);
    if (local_namesake(chain) != nullptr)
        error_set(&caution, " If it is %s, leave it as it is.", local_namesake(chain));
    return settings_refuse(change, 400, "place",
                           "A program at %.40s refuses the login.%s If it is %s, restart it with "
                           "the rpcauth line from Settings, or enter its URL, user and password. "
                           "If the commands in Settings installed %s, paste them again.",
                           found.url, caution.text, chain->daemon_product, chain->daemon_product);
}

bool settings_daemon_edit_typed(struct settings_change *change)
{
    return edit_typed(change, false);
}

// Neither a locked key nor a missing daemon is a problem.
bool settings_daemon_edit_local(struct settings_change *change)
{
    struct error ignored;
    struct trial_daemon found;
    return settings_is_locked(&change->before, nullptr, keys[COIN_OWN][KEY_URL], &ignored) ||
           settings_is_locked(&change->before, nullptr, keys[COIN_OWN][KEY_COOKIE], &ignored) ||
           !find_local(change, false, &found) || set_daemon(change, false, found.url, found.cookie);
}

// A daemon that lacks the blocks in which two coins differ passes the test for both. The operator
// may name such a daemon, but the node does not choose one that seems to be of another coin.
bool settings_daemon_edit_other_coin(struct settings_change *change)
{
    struct trial_daemon found = {.chain = nullptr};
    if (!settings_daemon_edit_local(change))
        return false;
    const struct pool_daemon daemon = edited_daemon(change, false);
    if (daemon.url[0] == '\0' || !trial_daemon_detect(&daemon, &found) ||
        found.chain == change->pool.chain)
        return true;
    return settings_refuse(change, 400, "url",
                           "The pool is on %s, but your full node is on %s. Enter the URL of a "
                           "full node of the pool's chain, or choose another pool.",
                           chain_title(change->pool.chain), chain_title(found.chain));
}

bool settings_daemon_has_none(const struct settings_change *change)
{
    return json_text_equals(settings_value(change, "place"), "none");
}

// Turns borrowing on, and fails if the key is locked to off. At the first start, settings_set would
// skip a locked key silently, which would leave the node without work.
static bool set_borrowing(struct settings_change *change, const char *member)
{
    struct error sentence;
    if (!settings_is_locked(&change->before, nullptr, "borrow-templates", &sentence))
        return settings_set(change, member, "borrow-templates", "1");
    return config_borrows(&change->before) ||
           settings_refuse(change, 409, member, "%s", sentence.text);
}

// "No daemon yet": the node borrows the templates of this coin. Without the first daemon, it must
// do so in any pool, so the default is not enough.
bool settings_daemon_edit_none(struct settings_change *change, bool is_aux)
{
    return set_daemon(change, is_aux, "", "") &&
           ((is_aux && config_borrows(&change->before)) || set_borrowing(change, "place"));
}

static bool edit(struct settings_change *change, bool is_aux)
{
    if (settings_daemon_has_none(change))
        return settings_daemon_edit_none(change, is_aux);
    bool is_local = json_text_equals(settings_value(change, "place"), "local");
    return is_local ? edit_local(change, is_aux) : edit_typed(change, is_aux);
}

static bool fail_daemon(struct settings_change *change, const struct trial_daemon *found)
{
    const char *field = found->error.code == ERROR_LOGIN ? "password" : "url";
    // Name no field at the first start: its page may have none for the URL, if the daemon was found
    // automatically or set by a flag.
    if (change->is_first_start)
        return settings_fail(change, nullptr, found->error.text);
    return settings_refuse(change, 400, field, "%s%s",
                           found->is_of_other_chain ? "" : "The test failed: ", found->error.text);
}

static void write_answered(struct settings_change *change, const struct chain_params *chain,
                           const struct pool_daemon_state *state)
{
    struct buffer out = buffer_init_fixed(change->result, sizeof(change->result) - 1);
    write_format(&out, "The full node answers, on the chain %s at block %" PRId64 ".", chain->name,
                 state->height);
    if (state->is_syncing)
        write_text(&out, " It is still downloading the chain.");
    if (state->is_syncing && !config_borrows(&change->fresh))
        write_format(&out, " To mine meanwhile, set borrow-templates = 1%s.",
                     settings_needs_lender(&change->pool) ? " with a lender that you trust" : "");
    if (state->is_blocks_only)
        write_format(&out,
                     " Remove blocksonly from its configuration%s, or its blocks earn no fees.",
                     state->is_syncing ? " after the sync" : "");
    change->result[out.size] = '\0';
}

static bool test(struct settings_change *change, bool is_aux)
{
    const struct config_daemons *daemons = daemons_of(&change->fresh, is_aux);
    const struct chain_params *chain = chain_of(change, is_aux);
    const struct pool_daemon daemon = {daemons->urls.items[0], daemons->user, daemons->password,
                                       daemons->cookie, settings_trial_proxy(change)};
    struct trial_daemon found = {.chain = nullptr};
    const char *effect =
        is_aux && change->before.aux_daemon.urls.count > 0 && change->fresh.aux_required
            ? " It looks for one on this machine. While it lacks that coin, it sends away miners "
              "with an address for it."
            : "";
    // Borrowing by default is enough, unless the next start would then wait for the setup.
    if (daemons->urls.count == 0 &&
        (config_setup_needs_no_daemon(&change->fresh) ||
         (config_borrows(&change->fresh) && (is_aux || !change->fresh.setup)))) {
        snprintf(change->result, sizeof(change->result), "Without %s, the node %s.%s",
                 chain->daemon_product, settings_loans_describe(change), effect);
        return true;
    }
    if (daemons->urls.count == 0 && !is_aux)
        return settings_refuse(change, 400, "url",
                               "No %s was found on this machine. Enter its URL%s.",
                               chain->daemon_product, local_remote_advice(chain));
    if (daemons->urls.count == 0) {
        snprintf(change->result, sizeof(change->result), "The node has no URL of %s.%s",
                 chain->daemon_product, effect);
        return true;
    }
    if (!(is_aux ? trial_daemon_check(&daemon, chain, &found)
                 : trial_daemon_check_pool(&daemon, &change->pool, &found)))
        return fail_daemon(change, &found);
    write_answered(change, chain, &found.state);
    return true;
}

bool settings_daemon_test(struct settings_change *change)
{
    return test(change, false);
}

bool settings_daemon_anchor(struct settings_change *change, struct pool *pool)
{
    struct error error;
    const struct pool_daemon daemon = edited_daemon(change, false);
    if (daemon.url[0] == '\0')
        return settings_refuse(change, 409, nullptr,
                               "A new pool needs a block of %s. Set up the full node first.",
                               pool->chain->daemon_product);
    return pool_daemon_anchor(&daemon, pool, &error) || settings_fail(change, nullptr, error.text);
}

// The first start shows the daemons that the node has found, and sends URL and cookie file of the
// chosen one. Without a URL, the configured daemon stays.
static bool edit_first(struct settings_change *change)
{
    char url[SETTINGS_TEXT_SIZE], cookie[SETTINGS_TEXT_SIZE];
    settings_member_plain(change, "url", url);
    settings_member_plain(change, "cookie", cookie);
    if (cookie[0] != '\0')
        return trial_daemon_is_usual(change->before.data, url, cookie)
                   ? set_daemon(change, false, url, cookie)
                   : settings_fail(change, nullptr, TRIAL_DAEMON_UNUSUAL);
    return (url[0] == '\0' && edited_daemon(change, false).url[0] != '\0') ||
           edit_typed(change, false);
}

bool settings_daemon_detect(struct settings_change *change)
{
    const struct pool_daemon daemon = edited_daemon(change, false);
    return trial_daemon_detect(&daemon, &change->daemon) || fail_daemon(change, &change->daemon);
}

// The first start proposes to borrow while a daemon syncs. Both coins share the key, so a refusal
// holds only if the other coin does not borrow.
static bool edit_meanwhile(struct settings_change *change)
{
    if (settings_member_switch(change, "borrow") == CONFIG_ON)
        return set_borrowing(change, "borrow");
    return change->setup.borrow == CONFIG_ON ||
           settings_set_member(change, "borrow", "borrow-templates");
}

static bool edit_own(struct settings_change *change)
{
    // The daemon decides the coin, so the following cards need its answer for their edits.
    if (change->is_first_start && !settings_daemon_has_none(change))
        return edit_first(change) && settings_daemon_detect(change) && edit_meanwhile(change);
    if (settings_daemon_has_none(change))
        return settings_daemon_edit_none(change, false);
    return edit(change, false);
}

// At the first start, the card of the pool compares the daemon with its choice.
static bool test_own(struct settings_change *change)
{
    return change->is_first_start || test(change, false);
}

// Without a URL, the node takes the daemon on its machine, if there is one. A configured one may be
// down, since the node mines without it: only one from the page is tested.
static bool edit_first_aux(struct settings_change *change)
{
    char url[SETTINGS_TEXT_SIZE];
    settings_member_plain(change, "url", url);
    if (settings_daemon_has_none(change))
        return settings_daemon_edit_none(change, true);
    if (url[0] == '\0')
        return true;
    if (change->pool.chain == nullptr && change->daemon.chain == nullptr)
        return false; // the coin is unknown, and the first daemon or the pool has a problem
    if (aux_chain_of(change) == nullptr)
        return settings_fail(change, "url",
                             "This pool mines one coin only: leave out the second full node.");
    if (!edit_typed(change, true))
        return false;
    const struct pool_daemon daemon = edited_daemon(change, true);
    return trial_daemon_check(&daemon, chain_of(change, true), &change->aux_daemon) ||
           fail_daemon(change, &change->aux_daemon);
}

static bool edit_aux(struct settings_change *change)
{
    if (change->is_first_start)
        return edit_first_aux(change) && edit_meanwhile(change);
    return change->pool.aux_chain == nullptr
               ? settings_refuse(change, 409, nullptr, "This pool mines one coin only.")
               : edit(change, true);
}

static bool test_aux(struct settings_change *change)
{
    return change->is_first_start || test(change, true);
}

const struct settings_card settings_daemon = {"daemon", edit_own, test_own};
const struct settings_card settings_aux_daemon = {"aux-daemon", edit_aux, test_aux};
