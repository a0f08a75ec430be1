#include "tests/world/scale.h"

#include "node/coin/pow/pow.h"
#include "stratum/devices/miner_kind.h"
#include "tests/world/io/internal.h"

#define KINDS_MAX 128

void world_scale_difficulty(struct world *world)
{
    assert_int_equal(world->hosts_count, 0);
    world->is_scaled = true;
}

bool world_is_scaled(const struct world *world)
{
    return world != nullptr && world->is_scaled;
}

static const struct miner_kind *scale_kind(const struct miner_kind *kind)
{
    static struct miner_kind scaled[KINDS_MAX];
    if (!world_is_scaled(the_world))
        return kind;
    size_t i = (size_t)(kind - miner_kind_at(0));
    assert_true(i < KINDS_MAX);
    scaled[i] = *kind;
    scaled[i].hashrate_typical /= SCALE_HASHES;
    return &scaled[i];
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
const struct pow_algorithm *__real_pow_algorithm(enum pow_kind kind);
const struct pow_algorithm *__wrap_pow_algorithm(enum pow_kind kind);
const struct pow_algorithm *__wrap_pow_algorithm(enum pow_kind kind)
{
    static struct pow_algorithm scaled[POW_SCRYPT + 1];
    if (!world_is_scaled(the_world))
        return __real_pow_algorithm(kind);
    scaled[kind] = *__real_pow_algorithm(kind);
    scaled[kind].difficulty_scale = UINT32_MAX;
    return &scaled[kind];
}

struct pow_memory *__real_pow_memory_new(enum pow_kind kind);
struct pow_memory *__wrap_pow_memory_new(enum pow_kind kind);
struct pow_memory *__wrap_pow_memory_new(enum pow_kind kind)
{
    return __real_pow_memory_new(world_is_scaled(the_world) ? POW_SHA256D : kind);
}

const struct miner_kind *__real_miner_kind_find(const char *agent, bool is_v2);
const struct miner_kind *__wrap_miner_kind_find(const char *agent, bool is_v2);
const struct miner_kind *__wrap_miner_kind_find(const char *agent, bool is_v2)
{
    return scale_kind(__real_miner_kind_find(agent, is_v2));
}

const struct miner_kind *__real_miner_kind_find_extended(const char *agent, uint16_t size);
const struct miner_kind *__wrap_miner_kind_find_extended(const char *agent, uint16_t size);
const struct miner_kind *__wrap_miner_kind_find_extended(const char *agent, uint16_t size)
{
    return scale_kind(__real_miner_kind_find_extended(agent, size));
}
// NOLINTEND(bugprone-reserved-identifier)
