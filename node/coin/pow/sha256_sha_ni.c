// Compiled with -msha -msse4.1; runs only where cpu_features() has CPU_SHA_NI.

#include <immintrin.h>
#include "node/coin/pow/cpu.h"

#define VECTOR    __m128i
#define VARIABLES struct sha_ni_variables

// (a, b, e, f) and (c, d, g, h), most significant word first.
struct sha_ni_variables {
    __m128i first;
    __m128i second;
};

static inline struct sha_ni_variables variables_pack(__m128i abcd, __m128i efgh)
{
    __m128i badc = _mm_shuffle_epi32(abcd, 0xb1);
    __m128i hgfe = _mm_shuffle_epi32(efgh, 0x1b);
    return (struct sha_ni_variables){_mm_alignr_epi8(badc, hgfe, 8),
                                     _mm_blend_epi16(hgfe, badc, 0xf0)};
}

static inline void variables_unpack(struct sha_ni_variables v, __m128i *abcd, __m128i *efgh)
{
    __m128i feba = _mm_shuffle_epi32(v.first, 0x1b);
    __m128i dchg = _mm_shuffle_epi32(v.second, 0xb1);
    *abcd = _mm_blend_epi16(feba, dchg, 0xf0);
    *efgh = _mm_alignr_epi8(dchg, feba, 8);
}

static inline __m128i load(const void *words)
{
    return _mm_loadu_si128((const __m128i *)words);
}

static inline void store(void *words, __m128i vector)
{
    _mm_storeu_si128((__m128i *)words, vector);
}

static inline __m128i swap_bytes(__m128i words)
{
    return _mm_shuffle_epi8(words, _mm_set_epi64x(0x0c0d0e0f08090a0b, 0x0405060700010203));
}

static inline __m128i add(__m128i a, __m128i b)
{
    return _mm_add_epi32(a, b);
}

static inline __m128i four_words(uint32_t w0, uint32_t w1, uint32_t w2, uint32_t w3)
{
    return _mm_set_epi32((int)w3, (int)w2, (int)w1, (int)w0);
}

static inline void four_rounds(struct sha_ni_variables *v, __m128i sum)
{
    v->second = _mm_sha256rnds2_epu32(v->second, v->first, sum);
    v->first = _mm_sha256rnds2_epu32(v->first, v->second, _mm_shuffle_epi32(sum, 0x0e));
}

static inline __m128i next_words(__m128i w0, __m128i w1, __m128i w2, __m128i w3)
{
    __m128i sum = _mm_add_epi32(_mm_sha256msg1_epu32(w0, w1), _mm_alignr_epi8(w3, w2, 4));
    return _mm_sha256msg2_epu32(sum, w3);
}

#include "node/coin/pow/sha256_vector.h"

const struct sha256_engine sha256_engine_sha_ni = {
    .name = "sha-ni",
    .cpu_needs = CPU_SHA_NI,
    .blocks = vector_blocks,
    .hash_digest = vector_hash_digest,
    .hash_two_blocks = vector_hash_two_blocks,
    .hash_two_messages = vector_hash_two_messages,
};
