// Where a coin daemon on this machine usually has its RPC port and its cookie file. Used by the
// first start, and by a node without a configured daemon.
#ifndef SHOAL_NODE_IO_DAEMON_LOCAL_H
#define SHOAL_NODE_IO_DAEMON_LOCAL_H

#include <stddef.h>
#include "node/coin/chain_params.h"

#define LOCAL_URL_SIZE  32
#define LOCAL_WORD_SIZE 32

// The files that may hold the login of a daemon on this machine, in the order of the search.
enum local_login {
    LOCAL_HOME_COOKIE,    // ~/.bitcoin/.cookie, or where the configuration file there puts it
    LOCAL_HOME_CONF,      // ~/.bitcoin/bitcoin.conf; with a password in it, there is no cookie file
    LOCAL_SERVICE_COOKIE, // /var/lib/bitcoind/.cookie, of a system service
    LOCAL_USER_COOKIE,    // /home/bitcoin/.bitcoin/.cookie, of a daemon with a user of its own
    LOCAL_OWN_COOKIE,     // the login that the node has made, in its data directory (own_login.h)
    LOCAL_LOGINS_COUNT,
};

void local_url(const struct chain_params *params, char url[LOCAL_URL_SIZE]);
// The address with the rpcport of the daemon's configuration file in the home directory; false if
// that is the usual one. Blocks on the disk.
bool local_configured_url(const struct chain_params *params, char url[LOCAL_URL_SIZE]);
// Words to follow "enter its URL" if that file has rpcconnect with another host, else "". The
// search stays on this machine, because it tries all logins that it finds here. Blocks on the disk.
const char *local_remote_advice(const struct chain_params *params);
// The word in the names of the daemon's directories: "bitcoin" for bitcoind.
void local_coin_word(const struct chain_params *params, char word[LOCAL_WORD_SIZE]);
// The path of one of these files. LOCAL_HOME_COOKIE reads the configuration, so it blocks on the
// disk.
void local_login_path(const struct chain_params *params, const char *data, enum local_login login,
                      char *path, size_t size);
void local_own_cookie_path(const char *data, char *path, size_t size);
// The name of another coin's daemon that has the same program name, and thus the same folder:
// "Bitcoin Core" for Bitcoin Cash Node. Only earlier rows of the chain table count. nullptr if
// there is none.
const char *local_namesake(const struct chain_params *params);
// The key that configures a daemon of this chain instead, for messages.
const char *local_config_key(const struct chain_params *params);

#endif
