// A minimal chain for tests of dht/ that do not need the share-chain: links with a parent and
// grains without one, no coins, credits or proof of work. Implements struct network_chain.
//
//   share = u8 version=1, header(80) = u8 is_link, u32 height, bytes(32) previous, u32 nonce, zeros
//
// Its id is the header's double SHA-256; version 0xee is an invalid share. A body is one zero byte:
// no grains. A block is the header followed by any bytes.
#ifndef SHOAL_TESTS_SUPPORT_PLAIN_CHAIN_H
#define SHOAL_TESTS_SUPPORT_PLAIN_CHAIN_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/gossip.h"
#include "node/base/encoding/hash.h"

#define PLAIN_SHARE_SIZE 81
#define PLAIN_SHARES_MAX 4096
#define PLAIN_PLACES     (2 * PLAIN_SHARES_MAX)

struct plain_share {
    struct hash256 id;
    uint8_t bytes[PLAIN_SHARE_SIZE];
    bool is_link;
    bool waits;
    uint32_t source;
    uint32_t height;
    struct hash256 previous;
};

struct plain_chain {
    struct hash256 pool_id;
    struct plain_share *shares;
    size_t count;
    uint16_t places[PLAIN_PLACES]; // shares by id: index plus one; 0: none
    struct chain_tip tip;
    size_t judged;          // number of calls of add_share
    bool is_strict;         // no share counts as plausible
    bool is_late;           // reads of shares give FOUND_LATER
    struct hash256 working; // id that counts as proof of work
    struct network_chain table;
    // Called from inside add_share for each share that became valid.
    void (*became_valid)(void *context, const struct new_share *share);
    void (*moved)(void *context);
    void *context;
};

void plain_chain_init(struct plain_chain *chain, const struct hash256 *pool_id);
void plain_chain_clear(struct plain_chain *chain);
// Creates an own share, a link on the tip or a grain, and returns its id.
struct hash256 plain_chain_mine(struct plain_chain *chain, bool is_link, uint32_t nonce);
// Writes the bytes of a share as a peer could send it.
void plain_share_make(uint8_t bytes[PLAIN_SHARE_SIZE], bool is_link, uint32_t height,
                      const struct hash256 *previous, uint32_t nonce);
bool plain_chain_has(const struct plain_chain *chain, const struct hash256 *id);

#endif
