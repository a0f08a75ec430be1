// The miner's inner loop: searches nonces. One scanner per thread. SHA-256d starts from the
// midstate of the header's first 64 bytes and computes nonces in parallel with SHA-NI, AVX2 or
// AVX-512; scrypt uses all lanes of node/coin/pow. Every result is verified by node/coin/pow before
// it is reported.
#ifndef SHOAL_TESTNET_MINER_SCAN_H
#define SHOAL_TESTNET_MINER_SCAN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"
#include "node/coin/header.h"
#include "node/coin/pow/pow.h"
#include "node/coin/pow/sha256.h"

#define SCAN_HITS_MAX 64

struct scan_work {
    uint8_t header[HEADER_SIZE]; // its nonce is ignored
    struct u256 target;
    struct sha256_midstate midstate; // of the header's first 64 bytes; set by scan_work_prepare
};

struct scan_hit {
    uint32_t nonce;
    struct hash256 hash;
};

struct scan_hits {
    size_t count;
    struct scan_hit hits[SCAN_HITS_MAX];
};

struct scanner;

struct scanner *scanner_new(enum pow_kind kind);
// The same; SHA-256d uses no more than these features of the processor (node/coin/pow/cpu.h).
struct scanner *scanner_new_with(enum pow_kind kind, unsigned features);
void scanner_free(struct scanner *scanner);
// Number of nonces that is most efficient to search at once.
uint32_t scanner_lanes(const struct scanner *scanner);

// Computes the midstate; call it after filling in the header.
void scan_work_prepare(struct scan_work *work);
// Searches the nonces first .. first + count - 1 in order (first + count <= 2^32) and stops when
// the list of results is full. Returns the number of nonces searched.
uint64_t scanner_scan(struct scanner *scanner, const struct scan_work *work, uint32_t first,
                      uint64_t count, struct scan_hits *hits);

#endif
