// The hashes of several coinbases or headers, and the merkle roots of coinbases with the same
// branch. A processor that has AVX2 but no SHA instructions computes eight of them in the time of
// about two, and with AVX-512 in the time of one.
#ifndef SHOAL_NODE_COIN_POW_ROOTS_H
#define SHOAL_NODE_COIN_POW_ROOTS_H

#include <stddef.h>
#include "node/coin/pow/sha256.h"

#define ROOTS_MAX 8

// A message: what `begun` has absorbed, then the middle, then the tail.
struct roots_message {
    struct sha256 begun;
    const uint8_t *middle;
    size_t middle_size, tail_size;
    uint8_t tail[80];
};

// The functions of an instruction set. Each lane of a vector has one message.
struct roots_engine {
    void (*compress)(uint32_t states[8][ROOTS_MAX], const uint8_t *const blocks[ROOTS_MAX]);
    void (*climb)(struct hash256 leaves[ROOTS_MAX], const struct hash256 *branch, size_t depth);
};
extern const struct roots_engine roots_engine_avx2, roots_engine_avx512; // x86-64 only

// The fastest engine for `count` hashes. Here and below, a nullptr engine hashes one at a time.
const struct roots_engine *roots_find_engine(size_t count);
// SHA256d of up to ROOTS_MAX messages. With an engine, the longest message determines the time.
void roots_hash(const struct roots_engine *engine, const struct roots_message *messages,
                size_t count, struct hash256 *hashes);
// Replaces the first `count` leaves with their roots. The others must be initialised, and may
// change.
void roots_compute(const struct roots_engine *engine, struct hash256 leaves[ROOTS_MAX],
                   size_t count, const struct hash256 *branch, size_t depth);
// Computes a level of a merkle tree in place: `count` parents from twice as many nodes.
void roots_join_pairs(const struct roots_engine *engine, struct hash256 *nodes, size_t count);

#endif
