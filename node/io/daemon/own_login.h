// The login that the node chooses for a daemon on its machine, and a configuration with which that
// daemon accepts it. A service cannot read the cookie file of a daemon that another user runs, so
// the secret goes the other way: it stays in a cookie file of the data directory (local.h), and the
// owner copies only its hash. The daemon still writes its own cookie file for other programs.
#ifndef SHOAL_NODE_IO_DAEMON_OWN_LOGIN_H
#define SHOAL_NODE_IO_DAEMON_OWN_LOGIN_H

#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/coin/chain_params.h"

struct own_login {
    char rpcauth[400]; // USER:SALT$HASH; constant while the cookie file is unchanged
};

// Reads the login, or creates it if the data directory has none. Blocks.
bool own_login_open(const char *data, struct own_login *login, struct error *error);
// Writes a whole configuration file for a new, pruned daemon of a chain with daemon_rpc_option.
// proxy: the node's, as in its configuration; empty: none.
void own_login_write_conf(const struct own_login *login, const struct chain_params *chain,
                          const char *proxy, struct buffer *out);

#endif
