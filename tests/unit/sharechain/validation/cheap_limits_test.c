// The admission of cheap shares at sizes and hashes that are too rare to mine.
#include <string.h>
#include "node/coin/header.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define HARD_BITS    0x1b00ffff
#define EASY_BITS    0x2100ffff
#define ABOVE_BUDGET 2000000 // bytes

// A share of a peer on the best header. Its hash meets EASY_BITS, and no target of the pool.
struct offer {
    struct link *anchor;
    size_t size;
    uint8_t grain_shift;
    bool is_block;
};

static struct share share_of(const struct sharechain *chain, const struct offer *offer)
{
    const struct header header = {.prev = header_chain_best(chain->headers)->id,
                                  .bits = offer->is_block ? EASY_BITS : HARD_BITS};
    struct share share = {.info = {.anchor = *link_id(chain, offer->anchor),
                                   .link_height = offer->anchor->height + 1,
                                   .link_bits = offer->anchor->child_bits,
                                   .grain_shift = offer->grain_shift}};
    header_encode(&header, share.header);
    return share;
}

static bool is_kept(struct sharechain *chain, struct offer offer)
{
    const struct share share = share_of(chain, &offer);
    struct copy copy = {.share = &share, .source = 9, .size = offer.size};
    memset(copy.pow.bytes, 0xff, sizeof copy.pow.bytes);
    copy.pow.bytes[31] = 0xfe;
    return cheap_admit_share(chain, &copy, offer.anchor, header_chain_best(chain->headers));
}

// Link 0 is a cheap anchor in the chain of `a`, whose budget is used up.
static struct sharechain *open_without_budget(struct pair *pair, void **state)
{
    pair_open(pair, state, 1);
    struct sharechain *chain = pair->a.chain;
    assert_true(is_kept(chain, (struct offer){.anchor = chain->best, .size = ABOVE_BUDGET}));
    assert_false(is_kept(chain, (struct offer){.anchor = chain->genesis, .size = 1000}));
    return chain;
}

VERSION_TEST(current_share_of_any_size_is_kept_and_leaves_no_debt, 3)
{
    struct pair pair;
    struct sharechain *chain = open_without_budget(&pair, state);
    port_node_grow(&pair.a, &(struct port_growth){.links = 1, .seconds = 30, .scripts = 1},
                   &pair.clock_s);
    assert_true(is_kept(chain, (struct offer){.anchor = chain->genesis, .size = 1000}));
    pair_close(&pair);
}

VERSION_TEST(grain_shift_earns_bytes_up_to_a_limit, 3)
{
    struct pair pair;
    struct sharechain *chain = open_without_budget(&pair, state);
    struct offer offer = {.anchor = chain->genesis, .size = 1000, .grain_shift = 30};
    assert_true(is_kept(chain, offer));
    offer.size = 100 * (size_t)ABOVE_BUDGET;
    assert_false(is_kept(chain, offer));
    pair_close(&pair);
}

VERSION_TEST(block_is_kept_unless_it_has_the_minimum_difficulty_of_testnet4, 3)
{
    struct pair pair;
    struct sharechain *chain = open_without_budget(&pair, state);
    const struct offer block = {.anchor = chain->genesis, .size = 1000, .is_block = true};
    const struct pool *own = chain->pool;
    struct pool testnet = *own;
    testnet.chain = chain_params_by_name("testnet4");
    assert_true(is_kept(chain, block));
    chain->pool = &testnet;
    assert_false(is_kept(chain, block));
    chain->pool = own;
    pair_close(&pair);
}

// On a branch with the lowest difficulty, each share would be a block that is not even late.
VERSION_TEST(block_on_a_cheap_branch_of_chipnet_is_not_kept, 3)
{
    struct pair pair;
    struct sharechain *chain = open_without_budget(&pair, state);
    const struct pool *own = chain->pool;
    struct pool chipnet = *own;
    chipnet.chain = chain_params_by_name("chipnet");
    const struct share share =
        share_of(chain, &(struct offer){.anchor = chain->genesis, .is_block = true});
    struct header_node cheap = *header_chain_best(chain->headers);
    cheap.bits = cheap.usual_bits = cheap.period_bits = EASY_BITS;
    struct copy copy = {.share = &share, .source = 9, .size = 1000};
    memset(copy.pow.bytes, 0xff, sizeof copy.pow.bytes);
    copy.pow.bytes[31] = 0xfe;
    chain->pool = &chipnet;
    assert_false(cheap_admit_share(chain, &copy, chain->genesis, &cheap));
    chain->pool = own;
    pair_close(&pair);
}

VERSION_TEST(stored_link_needs_no_budget, 3)
{
    struct pair pair;
    struct sharechain *chain = open_without_budget(&pair, state);
    const struct candidate candidate = {.entry = best_at(chain, 1)->entry};
    assert_false(cheap_admit_link(chain, &candidate, 1));
    chain->is_loading = true;
    assert_true(cheap_admit_link(chain, &candidate, 1));
    chain->is_loading = false;
    pair_close(&pair);
}

static enum share_outlook outlook_of(struct sharechain *chain, const struct share *share)
{
    const struct share_arrival arrival = {.share = share, .id = &(struct hash256){{1}}, .size = 1};
    return sharechain_share_outlook(chain, &arrival);
}

VERSION_TEST(grain_on_an_unknown_block_or_a_detached_anchor_is_doubtful, 3)
{
    struct pair pair;
    uint8_t header[HEADER_SIZE];
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    const struct offer offer = {.anchor = chain->best->parent, .size = 1};
    struct share share = share_of(chain, &offer);
    assert_int_equal(outlook_of(chain, &share), SHARE_DECIDABLE);
    share.header[4] ^= 1; // prev
    assert_int_equal(outlook_of(chain, &share), SHARE_DOUBTFUL);
    while (!is_detached(offer.anchor, header_chain_best(chain->headers))) {
        maker_header(chain, header_chain_best(chain->headers), (uint32_t)++pair.clock_s, 1, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    }
    share = share_of(chain, &offer);
    assert_int_equal(outlook_of(chain, &share), SHARE_DOUBTFUL);
    assert_false(is_kept(chain, offer));
    pair_close(&pair);
}
