// Auxiliary payments and addresses, which belong to a miner only through the pairs in its shares.
#include "node/view/money/news.h"
#include <stdlib.h>
#include <string.h>
#include "node/view/money/aux_chain.h"
#include "node/view/work/chain.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define MINERS 8

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(ledger_checked_height) __wrap_ledger_checked_height;
typeof(stratum_next_lines) __wrap_stratum_next_lines;

// The fixture has no auxiliary daemon to ask.
int64_t __wrap_ledger_checked_height(const struct ledger *ledger, enum coin coin)
{
    return ledger_tip_height(ledger, coin);
}

// The only session is not authorized yet.
bool __wrap_stratum_next_lines(const struct stratum *, struct stratum_walk *walk, struct now,
                               stratum_line_visitor *visit, void *context)
{
    visit(context, &(struct stratum_session_line){.channel = {1}});
    return walk->is_done = true;
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static void mine(struct node_fixture *fixture, uint32_t miner, enum maker_want want)
{
    struct sharechain *chain = fixture->node.sharechain;
    struct made_share made;
    const struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(chain))->id,
                                    .now = {fixture->clock_s++ * 1000},
                                    .script = maker_script(miner),
                                    .aux_script = maker_aux_script(miner),
                                    .want = want,
                                    .salt = ++fixture->salt};
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

static void read_pairs(struct aux_book *book)
{
    while (!aux_book_is_current(book))
        aux_book_follow(book, nullptr);
}

// Miner i is paid i + 1. Sets its bit.
static void add_payment(void *sum, const struct view_news *news)
{
    const struct script payout = maker_script((uint32_t)news->sats - 1);
    assert_true(script_equal(news->payout, &payout));
    *(uint64_t *)sum += UINT64_C(1) << (news->sats - 1);
}

UNIT_TEST(payments_wait_for_the_pairs_and_are_news_only_for_miners_of_this_node,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct coinbase_output outputs[MINERS];
    uint64_t sum = 0;
    for (uint32_t i = 0; i < MINERS; i++) {
        const struct script payout = maker_script(i);
        const struct stratum_session_view session = {
            .channel = {i + 1}, .worker = "rig", .kind = "bitaxe", .team = "", .payout = &payout};
        mine(fixture, 3 * i % MINERS, MAKER_LINK); // not in the order of their scripts
        outputs[i] = (struct coinbase_output){i + 1, maker_aux_script(i)};
        if (i != 4)
            miner_book_connected(node->books.miner_book, &session, net_loop_now(node->loop));
    }
    const struct ledger_block facts = {
        .coin = COIN_AUX, .id = {{1}}, .height = 10, .outputs = outputs, .outputs_count = MINERS};
    node_fixture_place(fixture, ledger_add(node->books.ledger, &facts), 6);
    const struct view_news_reader reader = {.visit = add_payment, .context = &sum};
    view_each_new_payment(node->view, COIN_AUX, 0, &reader);
    assert_int_equal(sum, 0);
    read_pairs(node->books.aux_book);
    assert_int_equal(view_each_new_payment(node->view, COIN_AUX, 0, &reader), 10);
    assert_int_equal(sum, 0xff - (1 << 4));
}

UNIT_TEST(cheap_claim_of_a_block_is_no_unconfirmed_payment, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    struct block_template in_work = {.bits = 0x1b0404cb};
    double work = ledger_block_work(in_work.bits);
    struct ledger_block claim = {
        .coin = COIN_AUX, .state = BLOCK_PENDING, .work_expected = work / 8};
    assert_false(view_maturity(node->view, &claim).is_unconfirmed);
    node->mining.merged.block_template = &in_work;
    assert_true(view_maturity(node->view, &claim).is_unconfirmed);
    claim.work_expected = work / 32;
    assert_false(view_maturity(node->view, &claim).is_unconfirmed);
    node->mining.merged.block_template = nullptr;
}

static void keep_pair(void *kept, const struct view_pair *pair)
{
    *(struct view_pair *)kept = *pair;
}

UNIT_TEST(credited_and_loose_shares_of_a_pair_are_added_up, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct script payout = maker_script(1);
    struct view_beside beside;
    struct view_pair pair = {.shares = 0};
    for (int i = 0; i < 3; i++)
        mine(fixture, 1, MAKER_LINK);
    mine(fixture, 1, MAKER_GRAIN);
    read_pairs(fixture->node.books.aux_book);
    view_beside_init(&beside, fixture->node.view, COIN_OWN);
    view_beside_each(&beside, &payout, keep_pair, &pair);
    assert_true(pair.shares == 4 && pair.part == 1);
    view_beside_clear(&beside);
}

UNIT_TEST(session_that_is_not_authorized_causes_no_advice, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct miner_view miner = {.payout = maker_script(1)};
    struct view_aux_earnings earnings;
    struct view_aux_miners miners = {};
    assert_true(view_aux_miners_step(&miners, fixture->node.view, &miner.payout));
    view_aux_earnings_init(&earnings, fixture->node.view, &miner, &miners);
    assert_string_equal(earnings.advice.text, "");
    view_aux_earnings_clear(&earnings);
}
