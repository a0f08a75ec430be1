// Solo miners in documents: their part, their blocks, and what the pool's figures leave out.
#include <stdio.h>
#include <string.h>
#include "node/coin/address.h"
#include "node/view/money/news.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define VALUE  5000012345
#define SCRIPT 9 // has no work in the pool

static void ask_address(struct node_fixture *fixture, const char *command, struct answer *answer)
{
    char address[ADDRESS_SIZE_MAX], request[200];
    struct script payout = maker_script(SCRIPT);
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    snprintf(request, sizeof(request), "{\"command\":\"%s\",\"address\":\"%s\"}", command, address);
    ask(&fixture->node, answer, request);
}

// A worker with an hour of shares.
static void mine(struct idle_node *node, const char *name, unsigned solo_percent, uint64_t session)
{
    struct script payout = maker_script(SCRIPT);
    struct now now = net_loop_now(node->loop);
    const struct stratum_session_view view = {.channel = {session},
                                              .worker = name,
                                              .kind = "bitaxe",
                                              .team = "",
                                              .payout = &payout,
                                              .solo_percent = solo_percent};
    const struct stratum_checked_share checked = {.channel = {session},
                                                  .worker = name,
                                                  .verdict = STRATUM_ACCEPTED,
                                                  .difficulty = 1,
                                                  .solo_percent = (uint8_t)solo_percent};
    miner_book_connected(node->books.miner_book, &view, now);
    for (int i = 0; i < 60; i++) {
        now.mono.ms += 60000;
        now.wall.ms += 60000;
        miner_book_checked(node->books.miner_book, &checked, now);
    }
}

// A header of the coin's chain that no share of the pool explains.
static struct ledger_block *find_solo_block(struct node_fixture *fixture)
{
    struct idle_node *node = &fixture->node;
    node_fixture_add_blocks(fixture, 1);
    const struct header_node *best = header_chain_best(sharechain_headers(node->sharechain));
    const struct ledger_block block = {.id = best->id,
                                       .height = best->height,
                                       .find.found_at = fixture->clock_s,
                                       .value_sats = VALUE,
                                       .payout_script = maker_script(SCRIPT),
                                       .find.user = "ana.rig",
                                       .is_solo = true,
                                       .find.has_fate = true,
                                       .find.fate = BLOCK_ACCEPTED};
    struct ledger_block *added = blocks_add(&node->mining.coins[COIN_OWN].blocks, &block);
    node_fixture_place(fixture, added, 1);
    return added;
}

static bool is_solo(struct json_value object)
{
    bool is_solo;
    assert_true(json_to_bool(json_get(object, "is_solo"), &is_solo));
    return is_solo;
}

static void assert_one_payment(struct json_value payments)
{
    assert_int_equal(json_size(payments), 1);
    assert_text_has(json_first(payments), "amount_sats", "5000012345");
    assert_text_has(json_first(payments), "place", "in_chain");
    assert_true(is_solo(json_first(payments)));
}

static int set_up(void **state)
{
    node_fixture_set_up(state);
    node_fixture_grow(*state, 30, 3);
    return 0;
}

UNIT_TEST(solo_block_is_a_payment_of_its_miner, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct answer answer;
    node_fixture_mint(fixture);
    const struct ledger_block *block = find_solo_block(fixture);
    node_fixture_mint(fixture);
    ask_address(fixture, "payments", &answer);
    assert_one_payment(json_get(answer.root, "payments"));
    answer_clear(&answer);
    ask_address(fixture, "address", &answer);
    assert_one_payment(json_get(answer.root, "paid"));
    answer_clear(&answer);

    char request[100], id[65];
    hash_to_display(&block->id, id);
    snprintf(request, sizeof(request), "{\"command\":\"block\",\"id\":\"%s\"}", id);
    ask(node, &answer, request);
    assert_true(is_solo(json_get(answer.root, "found")));
    assert_int_equal(json_size(json_get(answer.root, "outputs")), 1);
    answer_clear(&answer);

    node_fixture_place(fixture, block, -1);
    ask_address(fixture, "payments", &answer);
    assert_int_equal(json_size(json_get(answer.root, "payments")), 0);
    answer_clear(&answer);
}

UNIT_TEST(pool_does_not_count_solo_blocks, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    node_fixture_find_block(fixture);
    find_solo_block(fixture);
    find_solo_block(fixture);
    node_fixture_mint(fixture);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_int_equal(get_u64(json_get(answer.root, "found"), "blocks"), 1);
    assert_int_equal(get_u64(json_get(answer.root, "found"), "solo_blocks"), 2);
    answer_clear(&answer);
    ask(&fixture->node, &answer, "{\"command\":\"luck\"}");
    struct json_value spans = json_get(answer.root, "spans");
    for (struct json_value v = json_first(spans); json_exists(v); v = json_next(v))
        assert_true(get_u64(v, "found_here") <= 1);
    answer_clear(&answer);
}

static double get_number(struct json_value object, const char *name)
{
    double number;
    assert_true(json_to_double(json_get(object, name), &number));
    return number;
}

UNIT_TEST(earnings_count_the_part_for_the_pool, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    node_fixture_mint(fixture);
    mine(&fixture->node, "pool", 0, 101);
    ask_address(fixture, "address", &answer);
    double all = get_number(json_get(answer.root, "earnings"), "hashrate");
    assert_true(all > 0);
    assert_true(json_is_null(json_get(json_get(answer.root, "earnings"), "solo")));
    answer_clear(&answer);

    mine(&fixture->node, "part", 50, 102);
    ask_address(fixture, "address", &answer);
    struct json_value earnings = json_get(answer.root, "earnings");
    double pool = get_number(earnings, "hashrate");
    double solo = get_number(json_get(earnings, "solo"), "hashrate");
    assert_true(solo > 0.3 * pool && solo < 0.36 * pool); // a quarter of all
    assert_true(get_number(json_get(earnings, "solo"), "block_chance_year") > 0);
    assert_text_has(json_get(earnings, "solo"), "value_sats", "");
    answer_clear(&answer);
}

struct told {
    size_t count;
    uint64_t sats;
};

static void note_payment(void *visitor, const struct view_news *payment)
{
    struct told *told = visitor;
    told->count++;
    told->sats += payment->sats;
    assert_true(payment->is_solo);
}

UNIT_TEST(solo_block_is_told_when_it_is_found_and_when_it_is_deep, set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct told found = {}, paid = {};
    const struct ledger_block *block = find_solo_block(fixture);
    int64_t height = block->height;
    view_each_new_block(node->view, COIN_OWN, 0, note_payment, &found);
    assert_int_equal(found.sats, VALUE);
    const struct view_news_reader reader = {.visit = note_payment, .context = &paid};
    view_each_new_payment(node->view, COIN_OWN, height - 1, &reader);
    assert_int_equal(paid.count, 0);
    node_fixture_grow(fixture, 30, 3);
    node_fixture_follow(fixture);
    view_each_new_payment(node->view, COIN_OWN, height - 1, &reader);
    assert_int_equal(paid.count, 1);
    assert_int_equal(paid.sats, VALUE);
}
