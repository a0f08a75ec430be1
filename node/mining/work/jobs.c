#include "node/mining/work/jobs.h"
#include "node/coin/pow/target.h"
#include "node/mining/work/merged.h"
#include "node/mining/work/solo.h"
#include "node/mining/swarm/swarm.h"

// While this node needs a share that proves its work, one job in this many carries the node tag
// instead of the miner's team.
#define JOBS_PER_PROOF 8
// On regtest, a miner that exceeds either limit gets its own difficulty instead of the grain's. The
// two limits are equal at the default rate of shares.
#define REGTEST_LINKS_PER_SECOND 4
#define REGTEST_LINKS_PER_SHARE  16

// For a job that proves this node's work, only the connection's hashrate counts, not the address's
// part of the pool. If the address also mines at large nodes, a small node would otherwise wait too
// long for a share.
static uint8_t choose_shift(const struct node_work *work, const struct mint *mint,
                            const struct stratum_job_request *request, const struct payee *payee,
                            bool is_proof)
{
    struct grain_wish wish = {.hashrate = request->hashrate,
                              .difficulty_min = request->difficulty_min};
    if (!is_proof) {
        wish.part = address_parts_get(&work->parts, &payee->payout);
        wish.window_links = work->parts.window_links;
    }
    return grain_shift_choose(work->core->pool, mint, &wish);
}

// Every share of regtest is a block, which no surge may drop. Only a harder job stops a flood. A
// devchain can have such blocks, too; its operator then asks for harder jobs by a high minimum.
static bool floods_regtest(const struct node_core *core, const struct mint *mint,
                           const struct stratum_job_request *request)
{
    const struct chain_params *chain = core->pool->chain;
    if (!chain_is_toy(chain))
        return false;
    const struct u256 hashes = target_work(&mint->link_target);
    double difficulty = target_to_difficulty(&mint->link_target, pow_algorithm(chain->pow));
    if (chain->bits_rule != BITS_CONSTANT)
        return core->config->stratum_difficulty_min > REGTEST_LINKS_PER_SHARE * difficulty;
    return request->difficulty_min > REGTEST_LINKS_PER_SHARE * difficulty ||
           (!request->is_fixed &&
            request->hashrate > REGTEST_LINKS_PER_SECOND * u256_to_double(&hashes));
}

struct payee jobs_payee(const struct node_workbase *base, const struct payee *payee)
{
    struct payee paid = *payee;
    if (base->aux_template == nullptr)
        paid.aux = (struct script){};
    return paid;
}

void jobs_share_info(const struct node_workbase *base, const struct payee *payee,
                     const struct stratum_commitment *commitment, struct share_info *info)
{
    const struct payee paid = jobs_payee(base, payee);
    mint_share_info(base->mint, &paid, commitment->grain_shift, info);
    if (commitment->tag != 0) {
        struct team team = team_of_number(commitment->tag);
        team_to_tag(&team, info->node_tag);
    }
}

bool jobs_may_take_fee(const struct mint *mint, bool has_aux_address)
{
    bool earns_aux = has_aux_address && mint->aux_work.height > 0;
    return !mint->is_alone && !mint->is_solo && !(earns_aux && mint->is_aux_solo);
}

bool jobs_commitment(struct node_work *work, const struct stratum_job_request *request,
                     struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    const struct node_workbase *base = request->owner;
    const struct mint *mint = base->mint;
    struct share_info info;
    if (base->aux_template == nullptr && stratum_group_of(request->payee) == STRATUM_BOTH_COINS &&
        work_refuses_both_coins(work)) {
        merged_log_refusal(work->merged);
        return false;
    }
    commitment->is_fee = request->fee_payee != nullptr && !request->is_solo &&
                         jobs_may_take_fee(mint, request->payee->aux.size > 0);
    const struct payee *payee = commitment->is_fee ? request->fee_payee : request->payee;
    const struct payee paid = jobs_payee(base, payee);
    // A daemon with other rules may have fast blocks before the pool.
    bool is_fast = pace_is_fast(mint->pace, mint->height) || work_disagrees(work);
    if (request->is_solo || mint->is_alone) {
        solo_commitment(work->core->pool->chain, base, &paid, commitment, own_prefix);
        commitment->is_fast = is_fast;
        return !own_prefix->failed;
    }
    // Shares with a team tag do not identify the node, so some jobs carry the node tag as proof.
    bool is_proof = swarm_wants_proof(work->swarm) && ++work->jobs_made % JOBS_PER_PROOF == 0;
    commitment->tag = is_proof || commitment->is_fee ? 0 : team_to_number(request->team);
    commitment->grain_shift = choose_shift(work, mint, request, payee, is_proof);
    jobs_share_info(base, payee, commitment, &info);
    commitment->share_info_hash = share_info_hash(&info);
    commitment->grain_target = mint_grain_target(mint, commitment->grain_shift);
    commitment->surge_shift = surge_job_shift(&work->surge, &commitment->grain_target,
                                              net_loop_now(work->core->loop).mono);
    if (floods_regtest(work->core, mint, request))
        commitment->surge_shift = UINT8_MAX;
    commitment->link_target = mint->link_target;
    commitment->time_max = mint->header_time_max;
    commitment->is_fast = is_fast;
    if (mint->is_solo)
        mint_write_prefix(mint, &paid, own_prefix);
    else if (mint->is_aux_solo)
        mint_write_head(mint, &paid, own_prefix);
    return !own_prefix->failed;
}
