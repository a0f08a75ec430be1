// Gives real devices the difficulty floors of a main chain (stratum/difficulty/floor.c). Stories
// run on a test chain, where an unknown ASIC has none: during its warm-up, vardiff would fall to
// 1e-9.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/stratum.h"
#include "tests/world/io/internal.h"
#include "tests/world/scale.h"

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
struct stratum *__real_stratum_new(const struct env *env, const struct stratum_events *events,
                                   const struct stratum_config *config);
struct stratum *__wrap_stratum_new(const struct env *env, const struct stratum_events *events,
                                   const struct stratum_config *config);
struct stratum *__wrap_stratum_new(const struct env *env, const struct stratum_events *events,
                                   const struct stratum_config *config)
{
    if (!world_is_scaled(the_world))
        return __real_stratum_new(env, events, config);
    struct chain_params *chain = memory_copy(config->chain, sizeof(*chain));
    world_at_end(the_world, free, chain);
    chain->bits_rule = BITS_RETARGET; // the engine reads it only for the floors
    struct stratum_config changed = *config;
    changed.chain = chain;
    return __real_stratum_new(env, events, &changed);
}
// NOLINTEND(bugprone-reserved-identifier)
