// Where a coin daemon on this machine usually has its RPC port and its cookie file. Used by the
// first start, and by a node without a configured daemon.
#ifndef SHOAL_NODE_IO_DAEMON_LOCAL_H
#define SHOAL_NODE_IO_DAEMON_LOCAL_H

#include <stddef.h>
#include "node/coin/chain_params.h"

#define LOCAL_URL_SIZE      32
#define LOCAL_WORD_SIZE     32
#define LOCAL_COOKIES_COUNT 4

void local_url(const struct chain_params *params, char url[LOCAL_URL_SIZE]);
// The word in the names of the daemon's directories: "bitcoin" for bitcoind.
void local_coin_word(const struct chain_params *params, char word[LOCAL_WORD_SIZE]);
// Usual path i of the cookie file, i < LOCAL_COOKIES_COUNT. The first is in the home directory.
// The second is the configuration file there, which replaces the cookie file if it has a password.
void local_cookie_path(const struct chain_params *params, size_t i, char *path, size_t size);
// The key that configures a daemon of this chain instead, for messages.
const char *local_config_key(const struct chain_params *params);

#endif
