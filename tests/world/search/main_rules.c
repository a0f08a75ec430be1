#include "tests/world/search/main_rules.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/mining/daemons/chain_behind.h"
#include "tests/world/io/internal.h"

static bool is_used, is_judging;

void main_rules_use(void)
{
    is_used = true;
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
typeof(backend_new) __real_backend_new, __wrap_backend_new;
struct backend *__wrap_backend_new(struct net_loop *loop, const struct env *env,
                                   const struct backend_config *config,
                                   const struct backend_events *events, struct error *error)
{
    struct backend_config changed = *config;
    if (is_used) {
        struct chain_params *chain = memory_copy(config->params, sizeof(*chain));
        world_at_end(the_world, free, chain);
        chain->daemon_version_rules = chain->daemon_version_min = MAIN_RULES_OLD_VERSION + 1;
        chain->coin = chain->name; // the node checks for Knots only on the chain of a coin
        changed.params = chain;
    }
    return __real_backend_new(loop, env, &changed, events, error);
}

typeof(chain_behind_judge) __real_chain_behind_judge, __wrap_chain_behind_judge;
void __wrap_chain_behind_judge(struct chain_behind *behind, const struct behind_evidence *evidence,
                               struct now now)
{
    is_judging = is_used && evidence->coin == COIN_OWN;
    __real_chain_behind_judge(behind, evidence, now);
    is_judging = false;
}

typeof(chain_has_cheap_blocks) __real_chain_has_cheap_blocks, __wrap_chain_has_cheap_blocks;
bool __wrap_chain_has_cheap_blocks(const struct chain_params *chain)
{
    return !is_judging && __real_chain_has_cheap_blocks(chain);
}
// NOLINTEND(bugprone-reserved-identifier)
