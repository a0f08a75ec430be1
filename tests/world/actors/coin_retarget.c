#include "tests/world/actors/coin_retarget.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/headers/chain.h"
#include "sharechain/rules/retarget.h"
#include "tests/world/io/internal.h"

void coin_retarget_set(struct world *world, uint32_t bits)
{
    world->retarget_bits = bits;
}

void coin_retarget_set_fast(struct world *world, uint32_t bits)
{
    world->fast_bits = bits;
}

static const struct pool *add_retarget(struct world *world, const struct pool *pool)
{
    if (world == nullptr || (world->retarget_bits == 0 && world->fast_bits == 0))
        return pool;
    struct chain_params *chain = memory_copy(pool->chain, sizeof(*chain));
    struct pool *copy = memory_copy(pool, sizeof(*copy));
    world_at_end(world, free, chain);
    world_at_end(world, free, copy);
    if (world->fast_bits != 0)
        chain->bits_rule = BITS_ASERT;
    else if (chain->bits_rule == BITS_CONSTANT)
        chain->bits_limit = world->retarget_bits;
    else
        chain->bits_rule = BITS_RETARGET;
    copy->chain = chain;
    return copy;
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
struct header_chain *__real_header_chain_new(const struct env *env, const struct pool *pool,
                                             const struct header_chain_events *events);
struct header_chain *__wrap_header_chain_new(const struct env *env, const struct pool *pool,
                                             const struct header_chain_events *events);
struct header_chain *__wrap_header_chain_new(const struct env *env, const struct pool *pool,
                                             const struct header_chain_events *events)
{
    return __real_header_chain_new(env, add_retarget(the_world, pool), events);
}

// The real formula overflows with targets that are as easy as those of a world.
uint32_t __real_chain_retarget_bits(const struct chain_params *params, uint32_t bits,
                                    int64_t first_time, int64_t last_time);
uint32_t __wrap_chain_retarget_bits(const struct chain_params *params, uint32_t bits,
                                    int64_t first_time, int64_t last_time);
uint32_t __wrap_chain_retarget_bits(const struct chain_params *params, uint32_t bits,
                                    int64_t first_time, int64_t last_time)
{
    if (the_world != nullptr && the_world->retarget_bits != 0)
        return the_world->retarget_bits;
    return __real_chain_retarget_bits(params, bits, first_time, last_time);
}

uint32_t __real_retarget_asert_bits(const struct chain_params *params, struct pace pace,
                                    int64_t height, uint32_t time);
uint32_t __wrap_retarget_asert_bits(const struct chain_params *params, struct pace pace,
                                    int64_t height, uint32_t time);
uint32_t __wrap_retarget_asert_bits(const struct chain_params *params, struct pace pace,
                                    int64_t height, uint32_t time)
{
    if (the_world != nullptr && the_world->fast_bits != 0)
        return pace_is_fast(pace, height + 1) ? the_world->fast_bits : params->bits_limit;
    return __real_retarget_asert_bits(params, pace, height, time);
}
// NOLINTEND(bugprone-reserved-identifier)
