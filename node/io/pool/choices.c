#include "node/io/pool/choices.h"
#include "node/coin/pow/target.h"

// The easiest link target fits a tenth of the expected hashrate: the pool may shrink, and the value
// stays well within the factor of 100 that the protocol allows.
#define EASIEST_PART 10.0

// The time in which the expected hashrate finds a link at the easiest target.
static double easiest_seconds(uint32_t link_spacing)
{
    // Link times differ by at least one second. With a spacing of one second, links therefore never
    // come too fast and the target cannot become harder: it must fit from the start.
    return link_spacing == 1 ? 1 : link_spacing / EASIEST_PART;
}

uint32_t pool_easiest_bits(double hashrate, uint32_t link_spacing)
{
    double hashes = hashrate * easiest_seconds(link_spacing);
    // The protocol's easiest target is 2^255: two hashes.
    struct u256 one = u256_from_u64(1), target = u256_shift_left(&one, 255);
    if (hashes > 2) {
        struct u256 divisor = u256_from_u64((uint64_t)(hashes < 1e19 ? hashes : 1e19));
        struct u256 max = u256_max();
        target = u256_divide(&max, &divisor, nullptr);
    }
    return target_compact(&target);
}

double pool_expected_hashrate(const struct pool *pool)
{
    struct u256 hashes = target_bits_work(pool->easiest_bits);
    return u256_to_double(&hashes) / easiest_seconds(pool->link_spacing);
}
