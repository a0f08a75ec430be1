// One knock at the TCP port of a seed (docs/protocol/wire.md, Knock over TCP), for seeds.c.
// No handshake follows, so it needs no identity.
#ifndef SHOAL_NODE_MINING_TRIAL_KNOCK_H
#define SHOAL_NODE_MINING_TRIAL_KNOCK_H

#include "dht/transport/identity.h"
#include "node/config/check.h"
#include "node/io/net/loop.h"

enum trial_knock_result {
    TRIAL_KNOCK_UNREACHED,
    TRIAL_KNOCK_REFUSED, // the port is open, but no answer has come
    TRIAL_KNOCK_OTHER_KEY,
    TRIAL_KNOCK_INVALID_RECORD,
    TRIAL_KNOCK_ANSWERED,
};

struct trial_knock_options {
    const char *host; // an IP address; behind a proxy also a name
    const struct seed_name *seed;
    const struct membership *membership; // must outlive the knock
    const struct env *env;
    // Called at most once. `key` is nullptr unless the seed has answered.
    void (*ended)(void *context, enum trial_knock_result result, const struct dht_key *key);
    void *context;
};

// The caller needs a time-out: the knock never ends if the server accepts and stays silent.
struct trial_knock *trial_knock_new(struct net_loop *loop,
                                    const struct trial_knock_options *options);
void trial_knock_free(struct trial_knock *knock);

#endif
