#include "node/mining/trial/daemon.h"
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/base/addresses/url.h"
#include "node/coin/chain_names.h"
#include "node/io/daemon/lineage.h"
#include "node/io/daemon/local.h"

#define SPARE_PORT_DISTANCE 100

static bool check(const struct pool_daemon *daemon, const struct chain_params *chain,
                  const struct pool *pool, struct trial_daemon *found)
{
    bool is_good = pool_daemon_check(daemon, chain, pool, &found->state, &found->error);
    // A daemon without peers passes the check, although it refuses a template.
    if (is_good)
        error_clear(&found->error);
    found->chain = is_good ? chain : nullptr;
    return is_good;
}

bool trial_daemon_check(const struct pool_daemon *daemon, const struct chain_params *chain,
                        struct trial_daemon *found)
{
    return check(daemon, chain, nullptr, found);
}

// Like trial_daemon_check, but changes to the chain that the daemon's program suggests, if the
// daemon passes for that one, too.
static bool check_with_hint(const struct pool_daemon *daemon, const struct chain_params *chain,
                            struct trial_daemon *found)
{
    if (!trial_daemon_check(daemon, chain, found))
        return false;
    struct trial_daemon other = *found;
    const struct chain_params *hinted = found->state.hinted;
    if (hinted != nullptr && hinted != chain && trial_daemon_check(daemon, hinted, &other))
        *found = other;
    return true;
}

// Returns the chain that the port suggests, or else the path of the cookie file, or else nullptr.
static const struct chain_params *guess_chain(const struct pool_daemon *daemon)
{
    const struct chain_params *chain;
    const struct url url = url_split(daemon->url);
    uint16_t port;
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        if (url_read_port(&url, &port) && port == chain->rpc_port)
            return chain;
    }
    for (size_t i = 0; daemon->cookie_file != nullptr && (chain = chain_params_row(i)) != nullptr;
         i++) {
        char word[LOCAL_WORD_SIZE];
        local_coin_word(chain, word);
        if (strstr(daemon->cookie_file, word) != nullptr)
            return chain;
    }
    return nullptr;
}

// Several coins call their chain "main". Their blocks or the rules of a template tell them apart,
// or else the daemon's program. The guess decides if nothing does, and selects the advice in an
// error.
bool trial_daemon_detect(const struct pool_daemon *daemon, struct trial_daemon *found)
{
    const struct chain_params *chain, *usual = guess_chain(daemon);
    if (usual != nullptr && check_with_hint(daemon, usual, found))
        return true;
    struct trial_daemon first = *found; // If all chains fail, the first error is reported.
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        if (chain != usual && check_with_hint(daemon, chain, found))
            return true;
        if (i == 0 && usual == nullptr)
            first = *found;
        if (!found->state.is_accepted)
            break;
    }
    *found = first;
    return false;
}

uint16_t trial_daemon_spare_port(const struct chain_params *chain)
{
    return local_namesake(chain) == nullptr ? 0 : (uint16_t)(chain->rpc_port + SPARE_PORT_DISTANCE);
}

// Tries the usual cookie files on a daemon that has refused a call without a login. If the daemon
// accepts none, found->error is the most useful of its refusals.
static void try_cookies(const struct chain_params *chain, const char *data,
                        struct trial_daemon *found)
{
    const struct pool_daemon daemon = {.url = found->url, .cookie_file = found->cookie};
    struct error refusal = found->error;
    for (enum local_login i = 0; i < LOCAL_LOGINS_COUNT; i++) {
        local_login_path(chain, data, i, found->cookie, sizeof(found->cookie));
        if (access(found->cookie, R_OK) != 0)
            continue;
        // With rpcwhitelist, a daemon denies the calls of a correct login. A wrong login in a later
        // file must not hide that error.
        if (!trial_daemon_check(&daemon, chain, found) && found->error.code == ERROR_DENIED)
            refusal = found->error;
        if (found->state.is_accepted)
            return;
    }
    found->cookie[0] = '\0';
    if (refusal.code == ERROR_LOGIN)
        found->error.code = ERROR_LOGIN; // A last file without any login has set another code.
    else
        found->error = refusal;
}

// Returns whether a daemon answers at this URL, even if it is not usable.
static bool find_at(const char *url, const struct chain_params *chain, const char *data,
                    struct trial_daemon *found)
{
    *found = (struct trial_daemon){.chain = nullptr};
    snprintf(found->url, sizeof(found->url), "%s", url);
    bool is_good = trial_daemon_check(&(struct pool_daemon){.url = found->url}, chain, found);
    if (is_good || !found->state.is_reached)
        return is_good;
    if (!found->state.is_accepted)
        try_cookies(chain, data, found);
    found->chain = chain;
    return true;
}

// The spare port is tried first. The usual port may belong to another coin with the same early
// blocks (local_namesake), whose daemon passes the check until it has synced past them.
bool trial_daemon_find(const struct chain_params *chain, const char *data,
                       struct trial_daemon *found)
{
    uint16_t spare = trial_daemon_spare_port(chain);
    char url[LOCAL_URL_SIZE];
    snprintf(url, sizeof(url), "http://127.0.0.1:%u", (unsigned)spare);
    if (spare != 0 && find_at(url, chain, data, found) && found->state.is_accepted)
        return true;
    if (local_configured_url(chain, url) && find_at(url, chain, data, found) &&
        !error_is_set(&found->error))
        return true;
    local_url(chain, url);
    return find_at(url, chain, data, found);
}

bool trial_daemon_is_usual(const char *data, const char *url, const char *cookie)
{
    const struct chain_params *chain;
    char usual[CONFIG_TEXT_SIZE];
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        local_url(chain, usual);
        bool has_url = strcmp(url, usual) == 0 ||
                       (local_configured_url(chain, usual) && strcmp(url, usual) == 0);
        for (enum local_login j = 0; has_url && j < LOCAL_LOGINS_COUNT; j++) {
            local_login_path(chain, data, j, usual, sizeof(usual));
            if (strcmp(cookie, usual) == 0)
                return true;
        }
    }
    return false;
}

bool trial_daemon_check_pool(const struct pool_daemon *daemon, const struct pool *pool,
                             struct trial_daemon *found)
{
    struct trial_daemon other = {.chain = nullptr};
    if (check(daemon, pool->chain, pool, found))
        return true;
    const char *coin = found->state.other_coin;
    // Between chains with the same first block, the detection may rely on a hint alone.
    if (coin == nullptr && found->state.is_accepted && trial_daemon_detect(daemon, &other) &&
        other.chain != pool->chain && !lineage_shares_start(other.chain, pool->chain))
        coin = chain_title(other.chain);
    found->is_of_other_chain = coin != nullptr || found->state.lacks_anchor;
    if (found->is_of_other_chain)
        error_set(
            &found->error,
            "The pool is on %s, but your full node is on %s. Choose a full node of the pool's "
            "chain, or another pool.",
            chain_title(pool->chain),
            coin != nullptr ? coin : "a chain without the pool's anchor block");
    return false;
}
