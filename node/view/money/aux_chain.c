#include "node/view/money/aux_chain.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/coin/chain_names.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/chain.h"
#include "node/view/work/daemons.h"
#include "node/view/state.h"

static const struct script *own_side(const struct view_beside *beside, const struct aux_pair *pair)
{
    return beside->coin == COIN_OWN ? &pair->payout : &pair->aux;
}

static void add_pair(struct view_beside *beside, const struct aux_pair *pair)
{
    MEMORY_APPEND(beside->pairs, beside->count, beside->capacity, *pair);
}

static void add_loose(void *context, const struct share_view *share)
{
    const struct aux_pair pair = {.payout = share->payout_script,
                                  .aux = share->aux_script,
                                  .work = share->weight,
                                  .shares = 1};
    add_pair(context, &pair);
}

static int compare_by_payout(const void *a, const void *b)
{
    const struct aux_pair *left = a, *right = b;
    int order = script_compare(&left->payout, &right->payout);
    return order != 0 ? order : script_compare(&left->aux, &right->aux);
}

// Adds up neighbours with the same two addresses.
static void merge_pairs(struct view_beside *beside)
{
    size_t kept = 0;
    for (size_t i = 0; i < beside->count; i++) {
        const struct aux_pair *pair = &beside->pairs[i];
        struct aux_pair *last = kept == 0 ? nullptr : &beside->pairs[kept - 1];
        if (last == nullptr || compare_by_payout(last, pair) != 0) {
            beside->pairs[kept++] = *pair;
            continue;
        }
        last->work = u256_add(&last->work, &pair->work);
        last->shares += pair->shares;
    }
    beside->count = kept;
}

void view_beside_init(struct view_beside *beside, const struct view *view, enum coin coin)
{
    const struct aux_pair *pair;
    size_t cursor = 0;
    *beside = (struct view_beside){.coin = coin};
    if (view->pool->aux_chain == nullptr)
        return;
    while ((pair = aux_book_next(view->books->aux_book, &cursor)) != nullptr)
        add_pair(beside, pair);
    sharechain_each_loose(view->core->sharechain, add_loose, beside);
    if (beside->count > 0)
        qsort(beside->pairs, beside->count, sizeof(beside->pairs[0]),
              coin == COIN_OWN ? compare_by_payout : aux_pair_compare_by_aux);
    merge_pairs(beside);
}

void view_beside_clear(struct view_beside *beside)
{
    free(beside->pairs);
}

struct aux_pair_key {
    const struct view_beside *beside;
    const struct script *script;
};

static bool is_before(const void *pair, const void *wanted)
{
    const struct aux_pair_key *key = wanted;
    return script_compare(own_side(key->beside, pair), key->script) < 0;
}

// The first pair of the script; *count: the number of its pairs.
static const struct aux_pair *find_pairs(const struct view_beside *beside,
                                         const struct script *script, size_t *count)
{
    const struct aux_pair_key key = {beside, script};
    size_t first =
        sorted_index(&key, beside->pairs, beside->count, sizeof(*beside->pairs), is_before);
    *count = 0;
    while (first + *count < beside->count &&
           script_equal(own_side(beside, &beside->pairs[first + *count]), script))
        (*count)++;
    return *count == 0 ? nullptr : &beside->pairs[first];
}

static double work_of(const struct aux_pair *pairs, size_t count)
{
    double work = 0;
    for (size_t i = 0; i < count; i++)
        work += u256_to_double(&pairs[i].work);
    return work;
}

void view_beside_each(const struct view_beside *beside, const struct script *script,
                      view_pair_visit *visit, void *context)
{
    size_t count;
    const struct aux_pair *pairs = find_pairs(beside, script, &count);
    double work = work_of(pairs, count);
    for (size_t i = 0; i < count; i++) {
        struct view_pair pair = {
            .payee = beside->coin == COIN_OWN ? (struct view_payee){COIN_AUX, &pairs[i].aux}
                                              : (struct view_payee){COIN_OWN, &pairs[i].payout},
            .part = work > 0 ? u256_to_double(&pairs[i].work) / work : 0,
            .shares = pairs[i].shares,
        };
        if (pairs[i].aux.size > 0)
            visit(context, &pair);
    }
}

// The payouts of the next block of the auxiliary chain.
struct aux_outlook {
    const struct pair_book *pairs;
    struct view_payees payees;
    double sum;
    uint64_t value_sats;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t outputs_count;
    struct view_aux_earnings *earnings; // of the miner whose addresses are being added
};

static void read_outlook(struct aux_outlook *outlook, const struct view *view)
{
    const struct mint *mint = view->mining->work.mint;
    if (mint == nullptr || mint->is_aux_solo)
        return;
    struct hash256 epoch = view_epoch(view);
    view_payees_read(view, &epoch, COIN_AUX, &outlook->payees);
    for (size_t i = 0; i < outlook->payees.count; i++)
        outlook->sum += u256_to_double(&outlook->payees.items[i].weight);
    outlook->value_sats = mint->aux_work.value;
    outlook->outputs_count = mint_outputs(mint, COIN_AUX, nullptr, outlook->outputs);
}

static double window_part(const struct aux_outlook *outlook, const struct script *script)
{
    for (size_t i = 0; i < outlook->payees.count && outlook->sum > 0; i++) {
        if (script_equal(&outlook->payees.items[i].script, script))
            return u256_to_double(&outlook->payees.items[i].weight) / outlook->sum;
    }
    return 0;
}

static void add_address(void *context, const struct view_pair *pair)
{
    struct aux_outlook *outlook = context;
    struct view_aux_address *row =
        &outlook->earnings->addresses[outlook->earnings->addresses_count++];
    const struct script *script = pair->payee.script;
    double part = window_part(outlook, script);
    const struct payee payee = {*outlook->earnings->payout, *script};
    if (pair_book_counts(outlook->pairs, &payee) != FOUND_NO)
        outlook->earnings->part += part;
    *row = (struct view_aux_address){.pair = *pair};
    for (size_t i = 0; i < outlook->outputs_count; i++) {
        if (script_equal(&outlook->outputs[i].script, script))
            row->next_block_sats = outlook->outputs[i].amount;
    }
    row->expected_sats = (uint64_t)(part * (double)outlook->value_sats);
}

static void count_miner(void *context, const struct stratum_session_line *session)
{
    struct view_aux_miners *miners = context;
    if (session->payee == nullptr || !script_equal(&session->payee->payout, &miners->payout))
        return;
    if (session->payee->aux.size == 0)
        miners->unpaid++;
    else
        miners->paid++;
}

bool view_aux_miners_step(struct view_aux_miners *miners, const struct view *view,
                          const struct script *payout)
{
    miners->payout = *payout;
    return view->pool->aux_chain == nullptr ||
           stratum_next_lines(view->mining->miners.stratum, &miners->walk, view_now(view),
                              count_miner, miners);
}

// Why the address earns nothing on the auxiliary chain, and what to do. Empty if it earns there.
static void advise(const struct view *view, const struct view_aux_miners *miners, bool is_paid,
                   struct error *out)
{
    const char *chain = chain_title(&view->pool->aux_chain->params);
    bool is_here = miners->paid + miners->unpaid > 0;
    bool has_daemon = view_has_daemon(view, COIN_AUX);
    error_clear(out);
    bool lacks_work = is_here && view->mining->merged.block_template == nullptr;
    if (lacks_work && view_lacks_own_work(view, COIN_AUX))
        error_set(out,
                  "Work at this node earns nothing on %s, because no peer lends it a template of "
                  "that chain: set aux-daemon, or mine at another node.",
                  chain);
    else if (lacks_work)
        error_set(out,
                  "Work at this node earns nothing on %s, because %s: %s, or mine at another node.",
                  chain,
                  has_daemon ? "its full node of that chain does not respond"
                             : "it has no full node of that chain",
                  has_daemon ? "check that full node" : "set aux-daemon");
    else if (miners->unpaid > 0 || (!is_here && !is_paid))
        error_set(out, "To be paid on %s as well, put %s=ADDRESS into the password of %s.", chain,
                  view->pool->aux_chain->password_key,
                  miners->paid > 0 ? "all your miners" : "your miner");
}

void view_aux_earnings_init(struct view_aux_earnings *earnings, const struct view *view,
                            const struct miner_view *miner, const struct view_aux_miners *miners)
{
    struct aux_outlook outlook = {.pairs = ledger_pairs(view->books->ledger), .earnings = earnings};
    *earnings = (struct view_aux_earnings){.payout = &miner->payout};
    read_outlook(&outlook, view);
    view_beside_init(&earnings->beside, view, COIN_OWN);
    earnings->pairs = find_pairs(&earnings->beside, &miner->payout, &earnings->pairs_count);
    earnings->addresses = memory_new(earnings->pairs_count, sizeof(*earnings->addresses));
    view_beside_each(&earnings->beside, &miner->payout, add_address, &outlook);
    bool is_paid = earnings->pairs_count == 0 || earnings->addresses_count > 0;
    advise(view, miners, is_paid, &earnings->advice);
    free(outlook.payees.items);
}

void view_aux_earnings_clear(struct view_aux_earnings *earnings)
{
    free(earnings->addresses);
    view_beside_clear(&earnings->beside);
}
