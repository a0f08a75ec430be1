// Tokens prove that a sender receives datagrams at its address (docs/protocol/wire.md, Datagrams):
// the node gives an address 8 bytes, and the next request returns them.
//
// No state per address is kept: a token is a keyed hash of the address. Keys rotate, so a token is
// valid for 10 to 20 minutes. Plain data; the keys are secret.
#ifndef SHOAL_DHT_KADEMLIA_TOKEN_H
#define SHOAL_DHT_KADEMLIA_TOKEN_H

#include <stdint.h>
#include "dht/transport/endpoint.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define TOKEN_PERIOD_MS 600000 // minimum validity of a token; the maximum is twice this
#define TOKEN_NONE      0      // no token has this value

struct token_keys {
    uint8_t current[16];
    uint8_t previous[16];
    struct mono_time rotate_at;
};

void token_keys_init(struct token_keys *keys, const struct env *env, struct mono_time now);
// Replaces the keys when due. Call before any other use in a turn.
void token_keys_rotate(struct token_keys *keys, const struct env *env, struct mono_time now);
// The port is not included: behind NAT it may change with every datagram.
uint64_t token_make(const struct token_keys *keys, const struct ip *address);
bool token_is_valid(const struct token_keys *keys, const struct ip *address, uint64_t token);

#endif
