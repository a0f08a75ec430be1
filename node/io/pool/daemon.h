// Checks a coin daemon and reads the anchor of a new pool from it. Blocks; used by `shoal pool` and
// by the first start.
#ifndef SHOAL_NODE_IO_POOL_DAEMON_H
#define SHOAL_NODE_IO_POOL_DAEMON_H

#include <stdint.h>
#include "node/base/error.h"
#include "node/io/pool/file.h"
#include "node/io/net/loop.h"

struct pool_daemon {
    const char *url; // nullptr: none
    const char *user;
    const char *password;
    const char *cookie_file;
    const char *proxy; // the key proxy, for a daemon with an onion address; may be nullptr
};

// What a daemon reports about its chain.
struct pool_daemon_state {
    bool is_reached;  // something listens there, even if the check failed
    bool is_accepted; // the credentials were accepted, even if the check failed
    int64_t height;
    double difficulty; // difficulty at that height; 0: not reported
    bool is_syncing;
    bool is_blocks_only;
    bool lacks_fast_blocks; // its sync has not reached the chain's change to fast blocks
    const char *other_coin; // title of the coin that its blocks show, if that is not the wanted one
    bool lacks_anchor;      // it has another block at the height of the pool's anchor
    // While its blocks fit several chains: the one that its program suggests. Else nullptr.
    const struct chain_params *hinted;
};
// Checks that a daemon accepts the credentials and runs this chain. With a pool on that chain, it
// also compares the anchor, if the daemon has reached it. False with an error.
bool pool_daemon_check(const struct pool_daemon *daemon, const struct chain_params *chain,
                       const struct pool *pool, struct pool_daemon_state *state,
                       struct error *error);
// Sets the anchor keys from a running daemon; pool->chain must be set. False with an error.
bool pool_daemon_anchor(const struct pool_daemon *daemon, struct pool *pool, struct error *error);

#endif
