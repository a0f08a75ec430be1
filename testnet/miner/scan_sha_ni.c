// Compiled with -msha -msse4.1; see scan_kernel.h.
#include "testnet/miner/scan_kernel.h"

#include <immintrin.h>
#include <stddef.h>
#include "node/coin/pow/cpu.h"

// The working variables of SHA-256 in the order required by the instructions.
struct scan_variables {
    __m128i abef;
    __m128i cdgh;
};

static inline __m128i words4(uint32_t w0, uint32_t w1, uint32_t w2, uint32_t w3)
{
    return _mm_set_epi32((int)w3, (int)w2, (int)w1, (int)w0);
}

static inline struct scan_variables state_of(const uint32_t h[8])
{
    return (struct scan_variables){words4(h[5], h[4], h[1], h[0]), words4(h[7], h[6], h[3], h[2])};
}

// One compression under way. It is passed by value, so that it stays in registers also in a build
// with sanitizers.
struct scan_lane {
    struct scan_variables s;
    __m128i w0, w1, w2, w3; // the next sixteen words of the schedule
};

struct scan_pair {
    struct scan_lane even, odd;
};

static inline struct scan_lane four_rounds(struct scan_lane lane, __m128i constants)
{
    __m128i sum = _mm_add_epi32(lane.w0, constants);
    __m128i cdgh = _mm_sha256rnds2_epu32(lane.s.cdgh, lane.s.abef, sum);
    __m128i abef = _mm_sha256rnds2_epu32(lane.s.abef, cdgh, _mm_shuffle_epi32(sum, 0x0e));
    __m128i next =
        _mm_add_epi32(_mm_sha256msg1_epu32(lane.w0, lane.w1), _mm_alignr_epi8(lane.w3, lane.w2, 4));
    return (struct scan_lane){
        {abef, cdgh}, lane.w1, lane.w2, lane.w3, _mm_sha256msg2_epu32(next, lane.w3)};
}

// Two computations in parallel, each hiding the latency of the other.
static inline struct scan_pair all_rounds(struct scan_lane even, struct scan_lane odd)
{
    for (size_t t = 0; t < 64; t += 4) {
        __m128i constants = _mm_loadu_si128((const void *)(sha256_constants + t));
        even = four_rounds(even, constants);
        odd = four_rounds(odd, constants);
    }
    return (struct scan_pair){even, odd};
}

// The second block of the header: its last three words, the nonce and the padding.
static inline struct scan_lane tail_block(struct scan_variables midstate, __m128i tail,
                                          uint32_t nonce)
{
    // The nonce is little-endian in the header.
    __m128i words = _mm_insert_epi32(tail, (int)__builtin_bswap32(nonce), 3);
    return (struct scan_lane){midstate, words, words4(0x80000000, 0, 0, 0), _mm_setzero_si128(),
                              words4(0, 0, 0, 640)};
}

// The block of the second hash, from the variables before and after the rounds of the first.
static inline struct scan_lane digest_block(struct scan_variables initial,
                                            struct scan_variables before,
                                            struct scan_variables after)
{
    // Reorders f e b a and h g d c, as in memory, to a b c d and e f g h.
    __m128i efab = _mm_shuffle_epi32(_mm_add_epi32(before.abef, after.abef), 0xb1);
    __m128i ghcd = _mm_shuffle_epi32(_mm_add_epi32(before.cdgh, after.cdgh), 0xb1);
    return (struct scan_lane){initial, _mm_unpackhi_epi64(efab, ghcd),
                              _mm_unpacklo_epi64(efab, ghcd), words4(0x80000000, 0, 0, 0),
                              words4(0, 0, 0, 256)};
}

// A hash is a little-endian number of big-endian words, so its highest bits are in the last word.
static inline uint32_t high_bits(struct scan_variables initial, struct scan_variables after)
{
    return __builtin_bswap32((uint32_t)_mm_cvtsi128_si32(_mm_add_epi32(initial.cdgh, after.cdgh)));
}

uint64_t scan_kernel_sha_ni(const struct scan_kernel *kernel, uint32_t first, uint64_t count)
{
    const struct scan_variables midstate = state_of(kernel->midstate);
    const struct scan_variables initial = state_of(sha256_initial);
    const __m128i tail = words4(kernel->tail[0], kernel->tail[1], kernel->tail[2], 0);
    const uint32_t high_max = kernel->high_max;
    for (uint64_t offset = 0; offset < count; offset += SCAN_SHA_NI_LANES) {
        uint32_t nonce = first + (uint32_t)offset;
        struct scan_pair pair =
            all_rounds(tail_block(midstate, tail, nonce), tail_block(midstate, tail, nonce + 1));
        pair = all_rounds(digest_block(initial, midstate, pair.even.s),
                          digest_block(initial, midstate, pair.odd.s));
        if (high_bits(initial, pair.even.s) <= high_max)
            return offset;
        if (high_bits(initial, pair.odd.s) <= high_max)
            return offset + 1;
    }
    return count;
}
