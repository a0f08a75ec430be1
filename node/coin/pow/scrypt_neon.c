// Scrypt with NEON, which every 64-bit ARM processor has. A 128-bit vector holds words of one hash
// (WIDTH 1). scrypt_vector.h interleaves four such vectors, so the engine computes four hashes
// (lanes) at once.
#include "node/coin/pow/cpu.h"

#include <arm_neon.h>

#define VECTOR uint32x4_t
#define WIDTH  1
#define ADD    vaddq_u32
#define XOR    veorq_u32
// All three permutations in use rotate the four words. The lowest two bits of `order` say by how
// many words.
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
