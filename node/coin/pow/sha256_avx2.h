// SHA-256 of eight messages at once, one in each lane of a vector (FIPS 180-4, section 6.2.2). Only
// files that are compiled with -mavx2 or -mavx512vl include it.
#ifndef SHOAL_NODE_COIN_POW_SHA256_AVX2_H
#define SHOAL_NODE_COIN_POW_SHA256_AVX2_H

#include <immintrin.h>
#include "node/coin/pow/cpu.h"

static inline __m256i all_lanes(uint32_t word)
{
    return _mm256_set1_epi32((int)word);
}

static inline __m256i add(__m256i a, __m256i b)
{
    return _mm256_add_epi32(a, b);
}

#ifdef __AVX512VL__
#define ROTATE(x, bits)   _mm256_rorv_epi32(x, _mm256_set1_epi32(bits))
#define PARITY(a, b, c)   _mm256_ternarylogic_epi32(a, b, c, 0x96)
#define CHOICE(a, b, c)   _mm256_ternarylogic_epi32(a, b, c, 0xca)
#define MAJORITY(a, b, c) _mm256_ternarylogic_epi32(a, b, c, 0xe8)
#else
#define ROTATE(x, bits)                                                                            \
    _mm256_or_si256(_mm256_srli_epi32(x, bits), _mm256_slli_epi32(x, 32 - (bits)))
#define PARITY(a, b, c) _mm256_xor_si256(_mm256_xor_si256(a, b), c)
#define CHOICE(a, b, c) _mm256_xor_si256(_mm256_and_si256(a, b), _mm256_andnot_si256(a, c))
#define MAJORITY(a, b, c)                                                                          \
    _mm256_or_si256(_mm256_and_si256(a, b), _mm256_and_si256(c, _mm256_or_si256(a, b)))
#endif

static inline __m256i big_sigma(__m256i x, int first, int second, int third)
{
    return PARITY(ROTATE(x, first), ROTATE(x, second), ROTATE(x, third));
}

static inline __m256i small_sigma(__m256i x, int first, int second, int shift)
{
    return PARITY(ROTATE(x, first), ROTATE(x, second), _mm256_srli_epi32(x, shift));
}

static inline __m256i swap_bytes(__m256i x)
{
    const __m128i order = _mm_set_epi8(12, 13, 14, 15, 8, 9, 10, 11, 4, 5, 6, 7, 0, 1, 2, 3);
    return _mm256_shuffle_epi8(x, _mm256_broadcastsi128_si256(order));
}

// The block is the first 16 words of `w`; the first 8 become the digest.
static inline void compress_from(const __m256i start[8], __m256i w[64])
{
    for (size_t t = 16; t < 64; t++)
        w[t] = add(add(small_sigma(w[t - 2], 17, 19, 10), w[t - 7]),
                   add(small_sigma(w[t - 15], 7, 18, 3), w[t - 16]));
    __m256i a = start[0], b = start[1], c = start[2];
    __m256i d = start[3], e = start[4], f = start[5];
    __m256i g = start[6], h = start[7];
    for (size_t t = 0; t < 64; t++) {
        __m256i choice = CHOICE(e, f, g), majority = MAJORITY(a, b, c);
        __m256i sum = add(add(add(h, w[t]), all_lanes(sha256_constants[t])),
                          add(big_sigma(e, 6, 11, 25), choice));
        h = g;
        g = f;
        f = e;
        e = add(d, sum);
        d = c;
        c = b;
        b = a;
        a = add(sum, add(big_sigma(b, 2, 13, 22), majority));
    }
    const __m256i end[8] = {a, b, c, d, e, f, g, h};
    for (size_t i = 0; i < 8; i++)
        w[i] = add(end[i], start[i]);
}

// Like compress_from, with the same initial state in all lanes.
static inline void compress(const uint32_t start[8], __m256i w[64])
{
    __m256i state[8];
    for (size_t i = 0; i < 8; i++)
        state[i] = all_lanes(start[i]);
    compress_from(state, w);
}

// Writes the SHA-256 padding after the first `words` words, for a message of `bits` bits.
static inline void pad(__m256i w[16], size_t words, uint32_t bits)
{
    w[words] = all_lanes(0x80000000);
    for (size_t i = words + 1; i < 15; i++)
        w[i] = _mm256_setzero_si256();
    w[15] = all_lanes(bits);
}

#endif
