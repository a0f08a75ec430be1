// The cards of the two coins' daemons. User and password are saved as a part of the URL, so that no
// later URL inherits them.
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/api/settings/settings_card.h"
#include "node/api/settings/settings_daemon.h"
#include "node/config/config_table.h"
#include "node/config/typed.h"
#include "node/io/daemon/local.h"
#include "node/mining/trial/trial_daemon.h"

enum { KEY_URL, KEY_COOKIE, KEY_USER, KEY_PASSWORD, KEYS_COUNT };
static const char *const keys[2][KEYS_COUNT] = {
    {"daemon", "daemon-cookie", "daemon-user", "daemon-password"},
    {"aux-daemon", "aux-daemon-cookie", "aux-daemon-user", "aux-daemon-password"}};

static const struct config_daemons *daemons_of(const struct config *config, bool is_aux)
{
    return is_aux ? &config->aux_daemon : &config->daemon;
}

static const struct chain_params *chain_of(const struct settings_change *change, bool is_aux)
{
    return is_aux ? &change->pool.aux_chain->params : change->pool.chain;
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
        if (from == NULL)
            config_setup_remove(setup, keys[is_aux][i]);
        else
            config_copy_key(setup, from, keys[is_aux][i]);
    }
}

static bool set_daemon(struct settings_change *change, bool is_aux, const char *url,
                       const char *cookie)
{
    settings_daemon_replace(&change->setup, NULL, is_aux);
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
        return is_aux || settings_fail(change, "url", "Enter the URL of your coin daemon.");
    typed->url[CONFIG_TEXT_SIZE - 1] = '\0';
    if (!typed_daemon_url(typed->url, typed->user, typed->password, &problem))
        return settings_fail(change, "url", problem.text);
    return http_url_parse(typed->url, chain_of(change, is_aux)->rpc_port, &typed->login) ||
           settings_fail(change, "url", "URL, user or password is too long or not valid.");
}

static bool set_typed(struct settings_change *change, bool is_aux, const struct typed_daemon *typed)
{
    const struct http_url *login = &typed->login, *stored = &typed->stored;
    const struct config *before = &change->before;
    size_t cookie_row = config_row_index(config_row_find(keys[is_aux][KEY_COOKIE]));
    bool has_password = login->password[0] != '\0';
    if (typed->url[0] == '\0')
        return set_daemon(change, is_aux, "", "");
    if (!has_password && strcmp(login->url, stored->url) == 0 &&
        strcmp(login->user, stored->user) == 0)
        return true; // the stored password or cookie stays with its URL
    if (!has_password && login->user[0] != '\0')
        return settings_fail(change, "password",
                             "Enter the password. The node does not send a stored one to another "
                             "URL.");
    if (login->user[0] == '\0' && before->given[cookie_row] > CONFIG_LAYER_SETUP &&
        daemons_of(before, is_aux)->cookie[0] != '\0')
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

// False with found->error, if there is one.
static bool find_local(const struct settings_change *change, bool is_aux,
                       struct trial_daemon *found)
{
    return trial_daemon_find(chain_of(change, is_aux), found) && !error_is_set(&found->error);
}

static bool edit_local(struct settings_change *change, bool is_aux)
{
    struct trial_daemon found;
    if (find_local(change, is_aux, &found))
        return set_daemon(change, is_aux, found.url, found.cookie);
    return api_problem_set(&change->problem, 400, "place",
                           found.state.is_reached
                               ? "The node found no cookie file that %s at %.40s accepts. Enter "
                                 "its URL, user and password."
                               : "No %s answers at %.40s. Start it, or enter its URL.",
                           chain_of(change, is_aux)->daemon_name, found.url);
}

// Neither a locked key nor a missing daemon is a problem.
static bool try_local(struct settings_change *change, bool is_aux)
{
    struct error ignored;
    struct trial_daemon found;
    return settings_is_locked(&change->before, keys[is_aux][KEY_URL], &ignored) ||
           settings_is_locked(&change->before, keys[is_aux][KEY_COOKIE], &ignored) ||
           !find_local(change, is_aux, &found) ||
           set_daemon(change, is_aux, found.url, found.cookie);
}

bool settings_daemon_edit_typed(struct settings_change *change)
{
    return edit_typed(change, false);
}

bool settings_daemon_edit_local(struct settings_change *change)
{
    return try_local(change, false);
}

bool settings_daemon_keep_aux(struct settings_change *change)
{
    return change->pool.aux_chain == NULL || change->setup.aux_daemon.urls.count > 0 ||
           try_local(change, true);
}

static bool edit(struct settings_change *change, bool is_aux)
{
    bool is_local = json_text_equals(json_get(json_root(change->request), "place"), "local");
    return is_local ? edit_local(change, is_aux) : edit_typed(change, is_aux);
}

static bool fail_daemon(struct settings_change *change, const struct trial_daemon *found)
{
    const char *field = found->error.code == ERROR_LOGIN ? "password" : "url";
    return api_problem_set(&change->problem, 400, field, "%s%s",
                           found->is_of_other_chain ? "" : "The test failed: ", found->error.text);
}

static bool test(struct settings_change *change, bool is_aux)
{
    const struct config_daemons *daemons = daemons_of(&change->fresh, is_aux);
    const struct chain_params *chain = chain_of(change, is_aux);
    const struct pool_daemon daemon = {daemons->urls.items[0], daemons->user, daemons->password,
                                       daemons->cookie};
    struct trial_daemon found = {.chain = NULL};
    if (daemons->urls.count == 0 && !is_aux)
        return api_problem_set(&change->problem, 400, "url",
                               "No %s was found on this machine. Enter its URL.",
                               chain->daemon_name);
    if (daemons->urls.count == 0) {
        snprintf(change->result, sizeof(change->result), "The node has no URL of %s.",
                 chain->daemon_name);
        return true;
    }
    if (!(is_aux ? trial_daemon_check(&daemon, chain, &found)
                 : trial_daemon_check_pool(&daemon, &change->pool, &found)))
        return fail_daemon(change, &found);
    snprintf(change->result, sizeof(change->result),
             "The daemon answers, on the chain %s at block %" PRId64 ".%s", chain->name,
             found.state.height,
             found.state.is_syncing ? " It is still downloading the chain." : "");
    return true;
}

static bool edit_own(struct settings_change *change)
{
    return edit(change, false) &&
           (change->before.daemon.urls.count > 0 || settings_daemon_keep_aux(change));
}

static bool test_own(struct settings_change *change)
{
    return test(change, false);
}

static bool edit_aux(struct settings_change *change)
{
    return change->pool.aux_chain == NULL
               ? api_problem_set(&change->problem, 409, NULL, "This pool mines one coin only.")
               : edit(change, true);
}

static bool test_aux(struct settings_change *change)
{
    return test(change, true);
}

const struct settings_card settings_daemon = {.edit = edit_own, .test = test_own};
const struct settings_card settings_aux_daemon = {.edit = edit_aux, .test = test_aux};
