// The SHA-256d loops of scan.c. Each has a file of its own because it is compiled for its own
// instruction set, and may run only after a check of cpu_features().
#ifndef SHOAL_TESTNET_MINER_SCAN_KERNEL_H
#define SHOAL_TESTNET_MINER_SCAN_KERNEL_H

#include <stdint.h>

struct scan_kernel {
    uint32_t midstate[8];
    uint32_t tail[3];  // header words 16..18: end of the merkle root, time, bits
    uint32_t high_max; // limit for the 32 most significant bits of a hash
};

// Returns the offset of the first nonce from `first` whose hash passes high_max, `count` if there
// is none. Nonces are hashed in groups, one for each lane.
typedef uint64_t scan_kernel_function(const struct scan_kernel *kernel, uint32_t first,
                                      uint64_t count);

// x86-64 only:
enum { SCAN_SHA_NI_LANES = 2, SCAN_VECTOR_LANES = 8 };
scan_kernel_function scan_kernel_sha_ni;
scan_kernel_function scan_kernel_avx2;
scan_kernel_function scan_kernel_avx512;

#endif
