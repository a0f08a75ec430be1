#include "node/mining/trial/trial_daemon.h"
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/io/daemon/local.h"

static bool is_usual_port(const struct chain_params *chain, const char *url)
{
    char port[8];
    snprintf(port, sizeof(port), ":%u", (unsigned)chain->rpc_port);
    const char *at = strstr(url, port);
    return at != NULL && strchr("/?#", at[strlen(port)]) != NULL;
}

bool trial_daemon_check(const struct pool_daemon *daemon, const struct chain_params *chain,
                        struct trial_daemon *found)
{
    bool is_good = pool_daemon_check(daemon, chain, &found->state, &found->error);
    // A daemon without peers passes the check, although it refuses a template.
    if (is_good)
        error_clear(&found->error);
    found->chain = is_good ? chain : NULL;
    return is_good;
}

// The chain that the port suggests, or else the path of the cookie file; NULL: none.
static const struct chain_params *guess_chain(const struct pool_daemon *daemon)
{
    const struct chain_params *chain;
    for (size_t i = 0; (chain = chain_params_row(i)) != NULL; i++) {
        if (is_usual_port(chain, daemon->url))
            return chain;
    }
    for (size_t i = 0; daemon->cookie_file != NULL && (chain = chain_params_row(i)) != NULL; i++) {
        char word[LOCAL_WORD_SIZE];
        local_coin_word(chain, word);
        if (strstr(daemon->cookie_file, word) != NULL)
            return chain;
    }
    return NULL;
}

// Several coins call their chain "main". The first block or the rules of a template tell them
// apart. The guess decides if neither does, and selects the advice in an error.
bool trial_daemon_detect(const struct pool_daemon *daemon, struct trial_daemon *found)
{
    const struct chain_params *chain, *usual = guess_chain(daemon);
    if (usual != NULL && trial_daemon_check(daemon, usual, found))
        return true;
    struct trial_daemon first = *found; // its error fits best
    for (size_t i = 0; (chain = chain_params_row(i)) != NULL; i++) {
        if (chain != usual && trial_daemon_check(daemon, chain, found))
            return true;
        if (i == 0 && usual == NULL)
            first = *found;
        if (!found->state.is_accepted)
            break;
    }
    *found = first;
    return false;
}

bool trial_daemon_find(const struct chain_params *chain, struct trial_daemon *found)
{
    *found = (struct trial_daemon){.chain = NULL};
    local_url(chain, found->url);
    struct pool_daemon daemon = {.url = found->url};
    bool is_good = trial_daemon_check(&daemon, chain, found);
    if (is_good || !found->state.is_reached)
        return is_good;
    for (size_t i = 0; !is_good && i < LOCAL_COOKIES_COUNT; i++) {
        local_cookie_path(chain, i, found->cookie, sizeof(found->cookie));
        daemon.cookie_file = found->cookie;
        is_good = access(found->cookie, R_OK) == 0 && trial_daemon_check(&daemon, chain, found);
    }
    if (!is_good)
        found->cookie[0] = '\0';
    found->chain = chain;
    return true;
}

bool trial_daemon_is_usual(const char *url, const char *cookie)
{
    const struct chain_params *chain;
    char usual[CONFIG_TEXT_SIZE];
    for (size_t i = 0; (chain = chain_params_row(i)) != NULL; i++) {
        local_url(chain, usual);
        bool has_url = strcmp(url, usual) == 0;
        for (size_t j = 0; has_url && j < LOCAL_COOKIES_COUNT; j++) {
            local_cookie_path(chain, j, usual, sizeof(usual));
            if (strcmp(cookie, usual) == 0)
                return true;
        }
    }
    return false;
}

// Coins share the names of their chains, and a daemon without a template does not show its rules.
// The anchor tells them apart.
bool trial_daemon_check_pool(const struct pool_daemon *daemon, const struct pool *pool,
                             struct trial_daemon *found)
{
    struct trial_daemon other = {.chain = NULL};
    bool is_usable = trial_daemon_check(daemon, pool->chain, found);
    if (is_usable && !pool_daemon_has_other_anchor(daemon, pool))
        return true;
    bool is_other_coin = found->state.is_accepted && trial_daemon_detect(daemon, &other) &&
                         other.chain != pool->chain;
    found->is_of_other_chain = is_usable || is_other_coin;
    if (found->is_of_other_chain)
        error_set(&found->error,
                  "The pool is on %s, but your coin daemon is on %s. Choose a daemon of the pool's "
                  "chain, or another pool.",
                  pool->chain->name,
                  is_other_coin ? other.chain->name : "a chain without the pool's anchor block");
    return false;
}
