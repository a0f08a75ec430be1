#include "tests/sim/lag_model.h"

#include "node/base/memory.h"
#include "node/books/payments/ledger.h"
#include "node/mining/daemons/chain_behind.h"
#include "sharechain/state.h"

#define STILL_MS 600000

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
struct ledger_block *__wrap_ledger_find(const struct ledger *ledger, enum coin coin,
                                        const struct hash256 *id);
const struct refused_branches *__wrap_backend_refused_branches(struct backend *backend);

struct ledger_block *__wrap_ledger_find(const struct ledger *, enum coin, const struct hash256 *)
{
    return nullptr;
}

const struct refused_branches *__wrap_backend_refused_branches(struct backend *)
{
    static const struct refused_branches none;
    return &none;
}
// NOLINTEND(bugprone-reserved-identifier)

struct chain_behind *lag_model_new(void)
{
    return memory_new(1, sizeof(struct chain_behind));
}

enum daemon_offer lag_model_judge(struct chain_behind *lag, struct sharechain *chain,
                                  const struct hash256 *tip, int64_t height, struct now now)
{
    const struct node_core core = {
        .pool = chain->pool, .log = chain->env->log, .sharechain = chain};
    const struct block_template newest = {.prev = *tip, .height = height + 1};
    chain_behind_judge(lag, &(struct behind_evidence){.core = &core, .block_template = &newest},
                       now);
    if (lag->state == BEHIND_PROVEN)
        return DAEMON_OFFER_BEHIND;
    return lag->state == BEHIND_NO ? DAEMON_OFFER_GOOD : DAEMON_OFFER_MAYBE_BEHIND;
}

bool lag_model_wants_headers(const struct chain_behind *lag, struct now now)
{
    return mono_is_due(mono_after(lag->tip_at, STILL_MS), now);
}
