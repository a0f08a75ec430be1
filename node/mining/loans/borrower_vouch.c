#include "node/mining/loans/borrower_vouch.h"
#include "node/mining/daemons/daemons.h"
#include "node/mining/swarm/swarm.h"

#define ASK_MS      30000
#define ANSWERED_MS (INT64_C(3) * ASK_MS)

// The question is sent even without any block, because its answer shows that blocks of this time
// would be confirmed.
static void ask(struct borrower_vouch *vouch, struct now now)
{
    struct hash256 ids[LOAN_AUX_IDS_MAX];
    size_t count = ledger_lender_questions(vouch->blocks->books->ledger, ids, LOAN_AUX_IDS_MAX);
    vouch->ask_at = mono_after(now.mono, ASK_MS);
    swarm_ask_aux_ids(vouch->swarm, ids, count);
}

void borrower_vouch_look(struct borrower_vouch *vouch, const struct block_template *lent,
                         bool is_active, struct now now)
{
    const struct node_blocks *blocks = vouch->blocks;
    struct ledger *ledger = blocks->books->ledger;
    const bool is_aux = blocks->coin == COIN_AUX;
    if (ledger == nullptr || (is_aux && blocks->core->pool->aux_chain == nullptr))
        return;
    // A daemon that is only starting or restarting is waited for.
    const struct ledger_lookout lookout = {
        .lacks_daemon = lent != nullptr || blocks->daemons->backend == nullptr,
        .sees_blocks = is_active && swarm_is_synced(vouch->swarm) &&
                       !swarm_is_apart(vouch->swarm) &&
                       !(is_aux && mono_is_due(vouch->answered_until, now)),
        .lent_height = lent == nullptr ? 0 : lent->height - 1};
    ledger_vouch(ledger, blocks->coin, &lookout, wall_seconds(now.wall));
    if (is_aux && is_active && ledger_is_vouching(ledger, COIN_AUX) &&
        mono_is_due(vouch->ask_at, now))
        ask(vouch, now);
}

void borrower_vouch_receive(struct borrower_vouch *vouch, const struct hash256 *ids,
                            const enum loan_place *places, size_t count)
{
    const struct node_blocks *blocks = vouch->blocks;
    vouch->answered_until = mono_after(net_loop_now(blocks->core->loop).mono, ANSWERED_MS);
    for (size_t i = 0; i < count; i++) {
        if (places[i] != LOAN_PLACE_OPEN)
            ledger_take_lender_word(blocks->books->ledger, &ids[i], places[i] == LOAN_PLACE_MATURE);
    }
}
