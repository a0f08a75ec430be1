// Each output of a found block has the amount that protocol.md gives it, in sections 7 and 8, and
// the outputs add up to the subsidy and all fees.
//
// The finder's node only lists the links with their shares and weights. Epoch, window, inclusion
// fees and split are computed here, without the node's code. The draw among small miners is not
// repeated: only the number of its winners and their amounts must be right.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "tests/world/search/judge.h"

#define MINERS_MAX (STAGE_DEVICES_MAX + STAGE_NEWCOMERS_MAX)
#define LINKS_MAX  2048
#define PERIOD     2016

struct judged_link {
    const char *id;
    const struct judged_link *anchor; // nullptr: link 0
    int64_t tip_height;
    bool is_aux_known; // the auxiliary credits of this link and its ancestors are
    int64_t credits[COINS_COUNT][MINERS_MAX];
};

struct payouts_memory {
    size_t finds_count; // that are checked
    size_t links_count;
    struct judged_link links[LINKS_MAX];
};

struct payout_check {
    struct judge *judge;
    struct payouts_memory *memory;
    const struct find *find;
    enum coin coin;
    const struct coin_daemon *network;
    const struct block_entry *block;
    struct pace pace;
};

// What a block owes, as parts of its value.
struct owed_parts {
    double exact[MINERS_MAX]; // 0: it is in the draw, or has no credit
    double prize;
    int64_t winners;
};

static int64_t level_of(const struct payout_check *check, int64_t height)
{
    return pace_level(check->pace, height).number;
}

// nullptr for a share that no story records, such as that of a newcomer.
static const struct find *find_share(const struct stage *stage, struct json_value share)
{
    for (size_t i = stage->finds_count; i > 0; i--) {
        if (json_text_equals(json_get(share, "id"), stage->finds[i - 1].share.id))
            return &stage->finds[i - 1];
    }
    return nullptr;
}

static size_t miner_of(struct judge *judge, struct json_value share)
{
    const struct find *find = find_share(judge->stage, share);
    if (find != nullptr)
        return find->device->number;
    for (size_t i = 0; i < judge_miners_count(judge); i++) {
        if (json_text_equals(json_get(share, "address"), judge_miner(judge, i, COIN_OWN).address))
            return i;
    }
    judge_fail(judge, "wrong payout", "no miner has found the share %s", text_at(share, "id"));
    return 0;
}

static bool is_detached(const struct payout_check *check, const struct judged_link *anchor,
                        int64_t prev_height)
{
    return anchor == nullptr ||
           level_of(check, prev_height) >= level_of(check, anchor->tip_height) + EPOCH_LEVELS;
}

// Only a job with an auxiliary block names the miner's address on that chain.
static bool earns(const struct find *find, enum coin coin)
{
    return coin == COIN_OWN || (find != nullptr && find->aux_height > 0);
}

// A kill can cut off the answer to a share, and the status may not show a device's last job.
static bool is_aux_known(const struct find *find)
{
    return find != nullptr && find->is_job_listed;
}

static void add_credits(const struct payout_check *check, struct json_value listed,
                        struct judged_link *link)
{
    const struct stage *stage = check->judge->stage;
    size_t finder = miner_of(check->judge, listed);
    const struct find *own = find_share(stage, listed);
    link->is_aux_known =
        is_aux_known(own) && (link->anchor == nullptr || link->anchor->is_aux_known);
    for (enum coin coin = 0; coin < stage->coins; coin++) {
        if (earns(own, coin) && !is_detached(check, link->anchor, link->tip_height))
            link->credits[coin][finder] = strtoll(text_at(listed, "weight"), nullptr, 10);
        for (struct json_value grain = json_first(json_get(listed, "included")); json_exists(grain);
             grain = json_next(grain)) {
            const struct find *find = find_share(stage, grain);
            int64_t weight = strtoll(text_at(grain, "weight"), nullptr, 10);
            int64_t fee = weight * stage->pool.inclusion_fee_bp / 10000;
            link->is_aux_known &= is_aux_known(find);
            if (!earns(find, coin) ||
                (coin == COIN_AUX && find->prev_height + EPOCH_LEVELS <= link->tip_height))
                continue;
            link->credits[coin][finder] += earns(own, coin) ? fee : 0;
            link->credits[coin][miner_of(check->judge, grain)] += weight - fee;
        }
    }
}

// nullptr for link 0, and if the finder's node has no such link.
// NOLINTNEXTLINE(misc-no-recursion): ends at a link that was read before
static const struct judged_link *read_link(const struct payout_check *check, const char *id)
{
    struct payouts_memory *memory = check->memory;
    for (size_t i = memory->links_count; i > 0; i--) {
        if (strcmp(memory->links[i - 1].id, id) == 0)
            return &memory->links[i - 1];
    }
    struct json_value listed =
        shoal_ask(check->find->device->site->node, "{\"command\":\"link\",\"id\":\"%s\"}", id);
    if (!json_is_present(json_get(listed, "height")) || integer_at(listed, "height") == 0)
        return nullptr;
    const struct judged_link *anchor = read_link(check, text_at(listed, "anchor"));
    if (anchor == nullptr && integer_at(listed, "height") > 1)
        return nullptr;
    assert_true(memory->links_count < LINKS_MAX);
    struct judged_link *link = &memory->links[memory->links_count++];
    link->id = id;
    link->anchor = anchor;
    link->tip_height = integer_at(listed, "tip_height");
    add_credits(check, listed, link);
    return link;
}

static double window_work(const struct payout_check *check, const struct judged_link *epoch)
{
    const struct stage *stage = check->judge->stage;
    const struct block_entry *first =
        chain_at(coin_daemon_chain(stage->networks[COIN_OWN]), epoch->tip_height / PERIOD * PERIOD);
    uint32_t bits = first->block.header.bits;
    double work = floor(ldexp(1, 256 - 8 * ((int)(bits >> 24) - 3)) / (bits & 0xffffff));
    return work * pace_blocks_per_level(check->pace, first->height) * stage->pool.window_multiple /
           1000;
}

static bool is_too_old(const struct payout_check *check, const struct judged_link *link,
                       const struct judged_link *epoch)
{
    return level_of(check, link->tip_height) + check->judge->stage->pool.window_blocks <
           level_of(check, epoch->tip_height);
}

// Returns the sum.
static int64_t add_window(const struct payout_check *check, const struct judged_link *anchor,
                          int64_t weights[MINERS_MAX])
{
    const struct judged_link *epoch = anchor;
    int64_t own_sum = 0, sum = 0;
    if (is_detached(check, anchor, check->find->prev_height))
        return 0;
    while (epoch != nullptr && level_of(check, epoch->tip_height) + EPOCH_LEVELS >
                                   level_of(check, check->find->prev_height))
        epoch = epoch->anchor;
    for (const struct judged_link *link = epoch;
         link != nullptr && !is_too_old(check, link, epoch) &&
         (double)own_sum < window_work(check, epoch);
         link = link->anchor) {
        for (size_t i = 0; i < MINERS_MAX; i++) {
            own_sum += link->credits[COIN_OWN][i];
            sum += link->credits[check->coin][i];
            weights[i] += link->credits[check->coin][i];
        }
    }
    return sum;
}

static int64_t paid_to(const struct payout_check *check, size_t miner)
{
    return coin_daemon_paid_by(check->network, check->block,
                               judge_miner(check->judge, miner, check->coin).address);
}

// The heavier miner comes first, and of two equal ones that with the lower script.
static bool comes_before(const struct payout_check *check, const int64_t *weights, size_t a,
                         size_t b)
{
    if (weights[a] != weights[b] || weights[a] == 0)
        return weights[a] > weights[b];
    struct script scripts[2];
    for (size_t i = 0; i < 2; i++) {
        const char *address = judge_miner(check->judge, i == 0 ? a : b, check->coin).address;
        assert_int_equal(address_decode(judge_chain(check->judge, check->coin), address,
                                        strlen(address), &scripts[i]),
                         ADDRESS_OK);
    }
    return memcmp(scripts[0].bytes, scripts[1].bytes, scripts[0].size) < 0;
}

static struct owed_parts split(const struct payout_check *check, const int64_t weights[MINERS_MAX],
                               int64_t sum)
{
    const struct pool *pool = &check->judge->stage->pool;
    bool is_aux = check->coin == COIN_AUX;
    uint64_t least = is_aux ? pool->aux_chain->min_payout : pool->min_payout;
    uint64_t subsidy = chain_reward(coin_daemon_chain(check->network), check->block->parent);
    int64_t places = is_aux ? pool->aux_chain->outputs : pool->outputs, rest = sum;
    struct owed_parts owed = {.winners = 0};
    for (;; places--) {
        size_t next = MINERS_MAX;
        for (size_t i = 0; i < MINERS_MAX; i++) {
            if (owed.exact[i] == 0 && (next == MINERS_MAX || comes_before(check, weights, i, next)))
                next = i;
        }
        int64_t affordable = (int64_t)((u128)rest * subsidy / ((u128)sum * least));
        owed.winners = affordable < places ? affordable : places;
        if (owed.winners == 0 || weights[next] * owed.winners < rest)
            break;
        owed.exact[next] = (double)weights[next] / (double)sum;
        rest -= weights[next];
    }
    if (owed.winners > 0 || rest == sum) {
        owed.winners += owed.winners == 0;
        owed.prize = (double)rest / (double)(sum * owed.winners);
        return owed;
    }
    // The rest is worth less than one payout, so the draw may have one winner or none.
    for (size_t i = 0; i < judge_miners_count(check->judge); i++)
        owed.winners |= owed.exact[i] == 0 && paid_to(check, i) > 0;
    owed.prize = owed.winners > 0 ? (double)least / (double)subsidy : 0;
    for (size_t i = 0; i < MINERS_MAX; i++)
        owed.exact[i] *= (1 - owed.prize) * (double)sum / (double)(sum - rest);
    return owed;
}

static int64_t sum_outputs(const struct tx_view *tx)
{
    int64_t sats = 0;
    struct tx_outputs walk = tx_outputs_begin(tx);
    for (struct tx_output output; tx_outputs_next(&walk, &output);)
        sats += (int64_t)output.amount;
    return sats;
}

static void check_outputs(const struct payout_check *check, const struct judged_link *anchor)
{
    if (check->coin == COIN_AUX && anchor != nullptr && !anchor->is_aux_known)
        return;
    int64_t weights[MINERS_MAX] = {};
    int64_t sum = add_window(check, anchor, weights);
    if (sum == 0)
        sum = weights[check->find->device->number] = 1;
    struct owed_parts owed = split(check, weights, sum);
    double value = (double)sum_outputs(&check->block->block.txs[0]);
    for (size_t i = 0; i < judge_miners_count(check->judge); i++) {
        double paid = (double)paid_to(check, i);
        bool has_won = owed.exact[i] == 0 && weights[i] > 0 && paid > 0;
        double due = value * (has_won ? owed.prize : owed.exact[i]);
        if (fabs(paid - due) >= 2) // each of two roundings moves less than one satoshi
            judge_fail(check->judge, "wrong payout",
                       "%s block %lld of device %s pays %.0f instead of %.0f to %s",
                       judge_chain(check->judge, check->coin)->name,
                       (long long)check->block->height, check->find->device->name, paid, due,
                       judge_miner(check->judge, i, check->coin).address);
    }
}

static int64_t fees_of(const struct chain *chain, const struct block *block)
{
    int64_t sats = 0;
    for (const struct tx_view *tx = block->txs + 1; tx < block->txs + block->txs_count; tx++) {
        struct tx_inputs walk = tx_inputs_begin(tx);
        for (struct tx_input input; tx_inputs_next(&walk, &input);) {
            struct unspent_output spent;
            assert_true(coins_find(chain_coins(chain), &input.txid, input.index, &spent));
            sats += (int64_t)spent.amount;
        }
        sats -= sum_outputs(tx);
    }
    return sats;
}

static void check_sum(const struct payout_check *check)
{
    const struct chain *chain = coin_daemon_chain(check->network);
    const struct block *block = &check->block->block;
    int64_t paid = 0;
    int64_t due = (int64_t)chain_reward(chain, check->block->parent) + fees_of(chain, block);
    // A solo job has the value of the daemon's template, even if that daemon is wrong.
    if (check->find->has_other_rules && !check->find->is_for_pool)
        due = sum_outputs(&block->txs[0]);
    for (size_t i = 0; i < judge_miners_count(check->judge); i++)
        paid += paid_to(check, i);
    if (paid != due)
        judge_fail(check->judge, "unpaid block",
                   "%s block %lld of device %s pays its miners %lld instead of %lld",
                   judge_chain(check->judge, check->coin)->name, (long long)check->block->height,
                   check->find->device->name, (long long)paid, (long long)due);
}

static void check_block(const struct payout_check *check)
{
    const struct find *find = check->find;
    const struct site *site = find->device->site;
    check_sum(check);
    if (find->device->is_solo) {
        check_outputs(check, nullptr);
        return;
    }
    if (!shoal_is_running(site->node) || site->started_ms >= find->at_ms)
        return;
    // A block is no link if the pool's target has become harder than the coin's, or if it is solo.
    const struct judged_link *link = read_link(check, find->share.id);
    if (link != nullptr)
        check_outputs(check, link->anchor);
    else if (find->is_for_pool)
        check_outputs(check, read_link(check, find->best_link));
}

static void look(struct judge *judge, void *context)
{
    struct payouts_memory *memory = context;
    const struct stage *stage = judge->stage;
    for (; memory->finds_count < stage->finds_count; memory->finds_count++) {
        struct payout_check check = {judge, memory, &stage->finds[memory->finds_count],
                                     .pace = stage_pace(stage->networks[COIN_OWN])};
        if (stage_now(stage) - check.find->at_ms < SECOND)
            break;
        // Links are read before the nodes prune them.
        if (stage->plan->store == PLAN_STORE_OUTDATED &&
            shoal_is_running(check.find->device->site->node))
            (void)read_link(&check, check.find->best_link);
        for (; check.coin < stage->coins; check.coin++) {
            check.network = stage->networks[check.coin];
            check.block = check.find->is_block[check.coin]
                              ? stage_find_block(check.network, check.find, check.coin)
                              : nullptr;
            if (check.block != nullptr && check.block->is_active)
                check_block(&check);
        }
    }
}

const struct judge_rule rule_payouts = {sizeof(struct payouts_memory), .look = look};
