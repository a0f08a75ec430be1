#include "sharechain/rules/retarget.h"
#include <assert.h>
#include "node/coin/pow/target.h"

int64_t retarget_x(const struct pool *pool, uint32_t time, uint32_t anchor_time)
{
    // Section 4: dt and x.
    int64_t dt = (int64_t)time - (int64_t)anchor_time;
    int64_t dt_max = 4 * (int64_t)pool->half_life;
    if (dt > dt_max)
        dt = dt_max;
    int64_t scaled = (dt - (int64_t)pool->link_spacing) * 65536;
    int64_t half_life = (int64_t)pool->half_life;
    return scaled / half_life - (scaled % half_life < 0 ? 1 : 0); // rounded down
}

// 65536 * 2^(f / 65536), by the polynomial of section 4.
static uint64_t power_of_two_fraction(uint64_t f)
{
    // Section 4: factor.
    u128 sum = (u128)195766423245049u * f + (u128)971821376u * f * f + (u128)5127u * f * f * f +
               ((u128)1 << 47);
    return 65536 + (uint64_t)(sum >> 48);
}

// floor(target * factor / 2^shift), at most 2^256 - 1. The product has up to 273 bits and is kept
// as high * 2^64 + low.
static struct u256 scale_target(const struct u256 *target, uint64_t factor, uint64_t shift)
{
    struct u256 upper = u256_shift_right(target, 64);
    struct u256 high = u256_multiply_u64(&upper, factor, nullptr);
    u128 low_product = (u128)target->limbs[0] * factor;
    struct u256 carry = u256_from_u64((uint64_t)(low_product >> 64));
    high = u256_add(&high, &carry);
    if (shift >= 64)
        return shift - 64 >= 256 ? u256_from_u64(0) : u256_shift_right(&high, (unsigned)shift - 64);
    if (u256_bit_length(&high) + 64 - shift > 256)
        return u256_max();
    struct u256 scaled = u256_shift_left(&high, 64 - (unsigned)shift);
    struct u256 remainder = u256_from_u64((uint64_t)low_product >> shift);
    return u256_add(&scaled, &remainder);
}

// target * 2^(x / 65536), at most 2^256 - 1.
static struct u256 scale_by_power(const struct u256 *target, int64_t x)
{
    uint64_t f = (uint64_t)x & 65535;
    int64_t i = (x - (int64_t)f) / 65536;
    // Section 4 shifts left by i, then right by 16. One shift does both.
    uint64_t right = i < 16 ? (uint64_t)(16 - i) : 0;
    struct u256 scaled = scale_target(target, power_of_two_fraction(f), right);
    if (i > 16) {
        bool fits = (int64_t)u256_bit_length(&scaled) + i - 16 <= 256;
        scaled = fits ? u256_shift_left(&scaled, (unsigned)(i - 16)) : u256_max();
    }
    return scaled;
}

// The bits of a target, at least 1 and at most `easiest`.
static uint32_t limited_bits(struct u256 target, const struct u256 *easiest)
{
    if (u256_is_zero(&target))
        target = u256_from_u64(1);
    return target_compact(u256_compare(&target, easiest) > 0 ? easiest : &target);
}

uint32_t retarget_link_bits(const struct pool *pool, uint32_t bits, uint32_t time,
                            uint32_t anchor_time)
{
    struct u256 target;
    struct u256 easiest;
    bool expands = target_expand(bits, &target) && target_expand(pool->easiest_bits, &easiest);
    assert(expands); // both were checked when their objects were decoded
    return limited_bits(scale_by_power(&target, retarget_x(pool, time, anchor_time)), &easiest);
}

uint32_t retarget_asert_bits(const struct chain_params *params, struct pace pace, int64_t height,
                             uint32_t time)
{
    const struct asert_schedule *schedule = &params->asert;
    struct u256 target;
    struct u256 limit;
    bool expands =
        target_expand(schedule->bits, &target) && target_expand(params->bits_limit, &limit);
    assert(expands);
    int64_t ticks = pace_ticks(pace, height) - pace_ticks(PACE_USUAL, schedule->height);
    int64_t late_s = (int64_t)time - schedule->time - ticks * params->spacing / TICKS_PER_LEVEL;
    // The coin rounds x towards zero, unlike section 4.
    struct u256 of_level = scale_by_power(&target, late_s * 65536 / schedule->half_life_s);
    bool overflowed = false;
    struct u256 of_block =
        u256_multiply_u64(&of_level, pace_blocks_per_level(pace, height + 1), &overflowed);
    return limited_bits(overflowed ? limit : of_block, &limit);
}

uint32_t retarget_ease(const struct pool *pool, uint32_t bits, struct level prev, struct level tip)
{
    int64_t doublings = levels_above(prev, tip) - DETACHED_LEVELS;
    if (pool->version < 3 || doublings < 1)
        return bits;
    struct u256 target;
    struct u256 easiest;
    bool expands = target_expand(bits, &target) && target_expand(pool->easiest_bits, &easiest);
    assert(expands);
    if ((int64_t)u256_bit_length(&target) + doublings > 256)
        return pool->easiest_bits;
    struct u256 eased = u256_shift_left(&target, (unsigned)doublings);
    return u256_compare(&eased, &easiest) > 0 ? pool->easiest_bits : target_compact(&eased);
}

bool retarget_grain_target(const struct pool *pool, const struct u256 *link_target,
                           uint8_t grain_shift, struct u256 *grain_target)
{
    // Section 4: grain target, not below the link target.
    bool overflowed = false;
    struct u256 one = u256_from_u64(1);
    struct u256 cap = u256_shift_left(&one, 255);
    struct u256 target = u256_multiply_u64(link_target, pool->grains_per_link, &overflowed);
    if (overflowed || u256_compare(&target, &cap) > 0)
        target = cap;
    *grain_target = u256_shift_right(&target, grain_shift);
    return u256_compare(grain_target, link_target) >= 0;
}
