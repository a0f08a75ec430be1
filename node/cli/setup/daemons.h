// Finds coin daemons for the first start and detects their chain. Blocks; used by job.c.
#ifndef SHOAL_NODE_CLI_SETUP_DAEMONS_H
#define SHOAL_NODE_CLI_SETUP_DAEMONS_H

#include "node/cli/pool/pool_daemon.h"
#include "node/config/config.h"

struct setup_daemon {
    char url[CONFIG_TEXT_SIZE];
    char cookie[CONFIG_TEXT_SIZE];
    const struct chain_params *chain; // NULL: unknown
    struct pool_daemon_state state;
    char error[POOL_FILE_ERROR_SIZE]; // "" if the daemon is usable
};

// Checks that a daemon runs this chain, and sets *found. False with found->error.
bool setup_daemon_check(const struct pool_daemon *daemon, const struct chain_params *chain,
                        struct setup_daemon *found);
// The same for a daemon whose chain is unknown.
bool setup_daemon_detect(const struct pool_daemon *daemon, struct setup_daemon *found);
// Looks for a daemon of this chain on this machine, with its usual port and cookie file. False if
// nothing listens there; found->error is set if the daemon needs a user and a password.
bool setup_daemon_find(const struct chain_params *chain, struct setup_daemon *found);

#endif
