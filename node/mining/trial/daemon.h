// Finds coin daemons and detects their chain, for the first start and for Settings. Calls block.
#ifndef SHOAL_NODE_MINING_TRIAL_DAEMON_H
#define SHOAL_NODE_MINING_TRIAL_DAEMON_H

#include "node/base/error.h"
#include "node/io/pool/daemon.h"
#include "node/config/config.h"

struct trial_daemon {
    char url[CONFIG_TEXT_SIZE];
    char cookie[CONFIG_TEXT_SIZE];
    const struct chain_params *chain; // nullptr: unknown
    struct pool_daemon_state state;
    bool is_of_other_chain; // trial_daemon_check_pool: it does not run the pool's chain
    struct error error;     // "" if the daemon is usable
};

// Checks that a daemon runs this chain, and sets *found. On failure, sets found->error.
bool trial_daemon_check(const struct pool_daemon *daemon, const struct chain_params *chain,
                        struct trial_daemon *found);
// As trial_daemon_check, for a pool's chain, which must contain the pool's anchor block.
bool trial_daemon_check_pool(const struct pool_daemon *daemon, const struct pool *pool,
                             struct trial_daemon *found);
// As trial_daemon_check, for a daemon whose chain is unknown.
bool trial_daemon_detect(const struct pool_daemon *daemon, struct trial_daemon *found);
// The alternative RPC port for a daemon whose namesake (local.h) occupies the usual one. 0 if the
// chain has no namesake.
uint16_t trial_daemon_spare_port(const struct chain_params *chain);
// Looks for a daemon of this chain on this machine, at the spare and the usual RPC port, and tries
// the usual cookie files. False if nothing listens there. found->error is set if the daemon needs a
// user and a password, or if it has accepted the node and is not usable, for example because it
// runs another coin. data: the data directory.
bool trial_daemon_find(const struct chain_params *chain, const char *data,
                       struct trial_daemon *found);
// True if trial_daemon_find could return this URL and cookie file. A page may choose no other
// cookie file: otherwise it could make the node send any of its files to any address.
bool trial_daemon_is_usual(const char *data, const char *url, const char *cookie);
#define TRIAL_DAEMON_UNUSUAL                                                                       \
    "Choose a cookie file that the node has found, or enter user and password."

#endif
