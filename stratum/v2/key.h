// Key pairs for the handshake of Stratum V2 (noise.h), and a stock of them that is made in
// advance: a pair costs as much CPU as all other steps of a handshake, and many miners connect at
// once after an outage.
#ifndef SHOAL_STRATUM_V2_KEY_H
#define SHOAL_STRATUM_V2_KEY_H

#include <stddef.h>
#include "node/base/env.h"
#include "node/coin/curve.h"

#define V2_KEY_STOCK_MAX 64

// Contains a secret: call v2_key_clear.
struct v2_key {
    uint8_t secret[CURVE_SECRET_SIZE];
    struct ellswift encoded; // the public key
};

void v2_key_init(struct v2_key *key, const struct env *env);
// The key pair of a given secret; false if it is invalid.
bool v2_key_from_secret(struct v2_key *key, const uint8_t secret[CURVE_SECRET_SIZE],
                        const struct env *env);
void v2_key_clear(struct v2_key *key);

// Keys for a single handshake each. A zeroed struct is an empty stock.
struct v2_key_stock {
    struct v2_key keys[V2_KEY_STOCK_MAX];
    size_t count;
};

// Adds one key; call it while the node is idle. False if the stock is full.
bool v2_key_stock_add(struct v2_key_stock *stock, const struct env *env);
// Moves a key out of the stock, or makes one if it is empty.
void v2_key_stock_take(struct v2_key_stock *stock, const struct env *env, struct v2_key *key);

#endif
