#include "tests/sim/income.h"

#include "tests/sim/miner.h"

void income_begin(struct full_net *net)
{
    net->counts_income = true;
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->income = (struct income){.booked_us = net->swarm.sim->now_us};
}

static struct full_node *owner_of(const struct full_net *net, enum coin coin,
                                  const struct script *script)
{
    for (size_t i = 0; i < net->count; i++) {
        const struct payee payee = miner_payee(net->nodes[i]);
        if (script_equal(script, coin == COIN_AUX ? &payee.aux : &payee.payout))
            return net->nodes[i];
    }
    return nullptr;
}

static void divide(const struct full_node *finder, const struct mint *mint, enum coin coin,
                   double hashes)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    const struct payee payee = miner_payee(finder);
    uint64_t value = coin == COIN_AUX ? mint->aux_work.value : mint->coinbase_value;
    size_t count = mint_outputs(mint, coin, &payee, outputs);
    for (size_t i = 0; i < count; i++) {
        struct full_node *owner = owner_of(finder->net, coin, &outputs[i].script);
        if (owner != nullptr)
            owner->income.earned[coin] += hashes * (double)outputs[i].amount / (double)value;
    }
}

void income_book(struct full_node *node)
{
    const struct miner *miner = &node->miner;
    struct income *income = &node->income;
    int64_t now_us = node->net->swarm.sim->now_us;
    if (!node->net->counts_income || income->booked_us == now_us)
        return;
    bool has_job = miner->jobs_count > 0 && miner->jobs[0].from_us <= income->booked_us;
    double hashes = miner->hashrate * (double)(now_us - income->booked_us) / 1e6;
    income->booked_us = now_us;
    income->hashes += hashes;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        if (!has_job)
            income->earned[coin] += hashes;
        else if (coin == COIN_OWN || miner->jobs[0].mint->has_aux_work)
            divide(node, miner->jobs[0].mint, coin, hashes);
    }
}

double income_percent(const struct full_node *node, enum coin coin)
{
    for (size_t i = 0; i < node->net->count; i++)
        income_book(node->net->nodes[i]);
    return 100 * node->income.earned[coin] / node->income.hashes;
}
