// The blocks of a main network from the real anchor on, and what its rules require of the next one.
// The chain keeps the blocks that it has left, but takes no further ones on their branch.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_CHAIN_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_CHAIN_H

#include "node/base/bytes.h"
#include "node/base/collections/map.h"
#include "node/base/encoding/u256.h"
#include "tests/world/scenes/mainnet/coins.h"

#define MAINNET_HEADER_SIZE 80

struct mainnet_block {
    uint8_t header[MAINNET_HEADER_SIZE];
    uint32_t version, time, bits;
    struct hash256 prev, merkle_root, id;
    int64_t height;
    struct buffer bytes; // of a submitted block; otherwise empty
};

struct mainnet_chain {
    const struct mainnet_coin *coin;
    struct mainnet_block **blocks; // the anchor is the first one
    size_t count, capacity;
    struct map *by_id;
    bool has_upgrade;  // to the fast blocks of Bitcoin Cash
    bool is_postponed; // it has no upgrade on the day, and announces one for half a year later
    int64_t last_slow; // the height before the first fast block; 0: none yet
};

// Reads a header. The height is not set.
struct mainnet_block mainnet_header_read(struct reader *reader);
struct mainnet_block mainnet_anchor(const struct mainnet_coin *coin);
struct u256 mainnet_target(uint32_t bits);

void mainnet_chain_init(struct mainnet_chain *chain, const struct mainnet_coin *coin,
                        const struct env *env);
void mainnet_chain_clear(struct mainnet_chain *chain);
const struct mainnet_block *mainnet_tip(const struct mainnet_chain *chain);
struct mainnet_block *mainnet_chain_append(struct mainnet_chain *chain, struct mainnet_block block);
// Adds an empty block of another pool, with this time or the earliest valid one.
void mainnet_chain_mine(struct mainnet_chain *chain, int64_t time);
// Changes to the blocks of the other chain, as far as they have the bits that this one requires.
void mainnet_chain_follow(struct mainnet_chain *chain, const struct mainnet_chain *other);
bool mainnet_chain_has(const struct mainnet_chain *chain, const struct mainnet_block *block);
void mainnet_block_write(const struct mainnet_block *block, struct buffer *out);

bool mainnet_has_segwit(const struct mainnet_chain *chain);
uint32_t mainnet_median_time(const struct mainnet_chain *chain);
// 10 if the next block is fast, otherwise 1.
uint32_t mainnet_speed(const struct mainnet_chain *chain);
uint32_t mainnet_next_version(const struct mainnet_chain *chain);
uint32_t mainnet_next_bits(const struct mainnet_chain *chain);
// The same for a block of this time, which may be an easy one of chipnet.
uint32_t mainnet_bits_at(const struct mainnet_chain *chain, int64_t time);
uint64_t mainnet_next_subsidy(const struct mainnet_chain *chain);
// Four times the limit of the size, if the coin has no segwit.
uint64_t mainnet_weight_limit(const struct mainnet_chain *chain);

#endif
