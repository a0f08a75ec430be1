// Four lanes in 128-bit vectors, which every 64-bit ARM processor has.
#include "node/coin/pow/cpu.h"

#include <arm_neon.h>

#define VECTOR uint32x4_t
#define WIDTH  1
#define ADD    vaddq_u32
#define XOR    veorq_u32
// The three permutations are rotations by the number of words in their lowest two bits.
#define SHUFFLE(x, order)    vextq_u32((x), (x), (order) % 4)
#define ROTATE_LEFT(x, bits) vsriq_n_u32(vshlq_n_u32((x), (bits)), (x), 32 - (bits))

static inline void load_rows(uint32x4_t rows[4], const uint8_t *const from[WIDTH])
{
    for (size_t r = 0; r < 4; r++)
        rows[r] = vreinterpretq_u32_u8(vld1q_u8(from[0] + 16 * r));
}

static inline void store_rows(uint8_t *const to[WIDTH], const uint32x4_t rows[4])
{
    for (size_t r = 0; r < 4; r++)
        vst1q_u8(to[0] + 16 * r, vreinterpretq_u8_u32(rows[r]));
}

static inline void first_words(uint32_t words[WIDTH], uint32x4_t row)
{
    words[0] = vgetq_lane_u32(row, 0);
}

#include "node/coin/pow/scrypt_vector.h"

const struct scrypt_engine scrypt_engine_neon = {
    .name = "neon x4",
    .lanes = LANES,
    .mix = mix_lanes,
};
