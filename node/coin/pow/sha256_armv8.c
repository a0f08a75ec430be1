// Compiled with -march=armv8-a+crypto; runs only where cpu_features() has CPU_ARM_SHA2.

#include <arm_neon.h>
#include "node/coin/pow/cpu.h"

#define VECTOR    uint32x4_t
#define VARIABLES struct armv8_variables

// (a, b, c, d) and (e, f, g, h).
struct armv8_variables {
    uint32x4_t first;
    uint32x4_t second;
};

static inline struct armv8_variables variables_pack(uint32x4_t abcd, uint32x4_t efgh)
{
    return (struct armv8_variables){abcd, efgh};
}

static inline void variables_unpack(struct armv8_variables v, uint32x4_t *abcd, uint32x4_t *efgh)
{
    *abcd = v.first;
    *efgh = v.second;
}

static inline uint32x4_t load(const void *words)
{
    return vreinterpretq_u32_u8(vld1q_u8(words));
}

static inline void store(void *words, uint32x4_t vector)
{
    vst1q_u8(words, vreinterpretq_u8_u32(vector));
}

static inline uint32x4_t swap_bytes(uint32x4_t words)
{
    return vreinterpretq_u32_u8(vrev32q_u8(vreinterpretq_u8_u32(words)));
}

static inline uint32x4_t add(uint32x4_t a, uint32x4_t b)
{
    return vaddq_u32(a, b);
}

static inline uint32x4_t four_words(uint32_t w0, uint32_t w1, uint32_t w2, uint32_t w3)
{
    return (uint32x4_t){w0, w1, w2, w3};
}

static inline void four_rounds(struct armv8_variables *v, uint32x4_t sum)
{
    uint32x4_t abcd = v->first;
    v->first = vsha256hq_u32(abcd, v->second, sum);
    v->second = vsha256h2q_u32(v->second, abcd, sum);
}

static inline uint32x4_t next_words(uint32x4_t w0, uint32x4_t w1, uint32x4_t w2, uint32x4_t w3)
{
    return vsha256su1q_u32(vsha256su0q_u32(w0, w1), w2, w3);
}

#include "node/coin/pow/sha256_vector.h"

const struct sha256_engine sha256_engine_armv8 = {
    .name = "armv8",
    .cpu_needs = CPU_ARM_SHA2,
    .blocks = vector_blocks,
    .hash_digest = vector_hash_digest,
    .hash_two_blocks = vector_hash_two_blocks,
    .hash_two_messages = vector_hash_two_messages,
};
