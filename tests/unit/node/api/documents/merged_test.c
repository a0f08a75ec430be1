// Documents of a pool with an auxiliary chain: both coins, each by its own rules.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/api/documents/ask.h"

#define DOGE_BLOCK UINT64_C(1000000000000)

static void assert_outputs_are_of(struct json_value outputs, const struct mint *mint,
                                  enum coin coin)
{
    struct coinbase_output *wanted = calloc(COINBASE_OUTPUTS_MAX, sizeof(*wanted));
    size_t count = mint_outputs(mint, coin, nullptr, wanted), i = 0;
    assert_int_equal(json_size(outputs), count);
    for (struct json_value v = json_first(outputs); json_exists(v); v = json_next(v), i++) {
        struct u256 amount = get_u256(v, "amount_sats");
        assert_int_equal(u256_low_u64(&amount), wanted[i].amount);
    }
    free(wanted);
}

static void assert_pays(struct json_value payee, const struct chain_params *params,
                        const struct script *script)
{
    char address[ADDRESS_SIZE_MAX];
    assert_true(address_encode(params, script, address));
    assert_true(json_text_equals(json_get(payee, "address"), address));
}

UNIT_TEST(payouts_list_both_coins, node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_mint(fixture);
    const struct mint *mint = fixture->node.mining.work.mint;
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"payouts\"}");
    struct json_value own = json_get(answer.root, "next_block");
    struct json_value aux = json_get(json_get(answer.root, "aux"), "next_block");
    assert_outputs_are_of(json_get(own, "outputs"), mint, COIN_OWN);
    assert_outputs_are_of(json_get(aux, "outputs"), mint, COIN_AUX);
    assert_int_equal(json_size(json_get(own, "outputs")), 3);
    assert_int_equal(json_size(json_get(aux, "outputs")), 2); // script 3 has no auxiliary address
    assert_int_equal(get_u64(aux, "height"), fixture->aux_work.height);
    struct u256 value = get_u256(aux, "value_sats"), expected = u256_from_u64(0);
    assert_int_equal(u256_low_u64(&value), DOGE_BLOCK);
    struct json_value payees = json_get(json_get(aux, "window"), "payees");
    assert_int_equal(json_size(payees), 2);
    for (struct json_value v = json_first(payees); json_exists(v); v = json_next(v)) {
        struct u256 part = get_u256(v, "expected_sats");
        expected = u256_add(&expected, &part);
    }
    assert_in_range(u256_low_u64(&expected), DOGE_BLOCK - 2, DOGE_BLOCK);
    answer_clear(&answer);
}

UNIT_TEST(auxiliary_payees_have_addresses_of_their_chain, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 60, 3);
    node_fixture_mint(fixture);
    const struct chain_params *params = &fixture->pool.aux_chain->params;
    struct coinbase_output *outputs = calloc(COINBASE_OUTPUTS_MAX, sizeof(*outputs));
    mint_outputs(fixture->node.mining.work.mint, COIN_AUX, nullptr, outputs);
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"payouts\"}");
    struct json_value block = json_get(json_get(answer.root, "aux"), "next_block");
    size_t i = 0;
    for (struct json_value v = json_first(json_get(block, "outputs")); json_exists(v);
         v = json_next(v))
        assert_pays(v, params, &outputs[i++].script);
    answer_clear(&answer);
    free(outputs);
}

UNIT_TEST(work_without_auxiliary_daemon_has_no_auxiliary_height, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    fixture->aux_work.height = 0;
    node_fixture_grow(fixture, 30, 3);
    node_fixture_mint(fixture);
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    struct json_value aux = json_get(json_get(answer.root, "job"), "aux");
    assert_true(json_is_null(json_get(aux, "height")));
    assert_true(json_is_null(json_get(aux, "expected_s")));
    answer_clear(&answer);
    ask(&fixture->node, &answer, "{\"command\":\"payouts\"}");
    aux = json_get(json_get(answer.root, "aux"), "next_block");
    assert_true(json_is_null(json_get(aux, "height")));
    answer_clear(&answer);
}

UNIT_TEST(status_names_the_auxiliary_chain_and_its_next_block, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 90, 3);
    node_fixture_mint(fixture);
    struct answer answer;
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    struct json_value pool = json_get(answer.root, "pool");
    assert_true(json_text_equals(json_get(pool, "aux_chain"), "devchain-aux"));
    assert_true(json_is_null(json_get(pool, "aux_coin")));
    struct json_value aux = json_get(json_get(answer.root, "job"), "aux");
    double expected_s;
    assert_int_equal(get_u64(aux, "height"), fixture->aux_work.height);
    assert_int_equal(get_u64(aux, "outputs"), 2);
    assert_true(json_to_double(json_get(aux, "expected_s"), &expected_s));
    assert_true(expected_s > 0);
    answer_clear(&answer);
}

static void follow(struct aux_book *book)
{
    for (unsigned i = 0; i < 50; i++)
        aux_book_follow(book, nullptr);
}

static void ask_address(struct node_fixture *fixture, uint32_t script, struct answer *answer)
{
    char address[ADDRESS_SIZE_MAX], request[160];
    const struct script payout = maker_script(script);
    assert_true(address_encode(fixture->pool.chain, &payout, address));
    snprintf(request, sizeof(request), "{\"command\":\"address\",\"address\":\"%s\"}", address);
    ask(&fixture->node, answer, request);
}

// A node that writes its own auxiliary address into the shares of a miner.
static void add_share_with(struct node_fixture *fixture, uint32_t payout, uint32_t aux)
{
    struct sharechain *chain = fixture->node.sharechain;
    struct made_share made;
    const struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(chain))->id,
        .now = {fixture->clock_s * 1000},
        .script = maker_script(payout),
        .aux_script = maker_aux_script(aux),
        .aux_work = &fixture->aux_work,
        .want = MAKER_GRAIN,
        .salt = 1u << 30,
    };
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
}

UNIT_TEST(inserted_auxiliary_address_stands_beside_the_payout_address, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct chain_params *params = &fixture->pool.aux_chain->params;
    struct answer answer;
    node_fixture_grow(fixture, 90, 3);
    node_fixture_mint(fixture);
    follow(fixture->node.books.aux_book);
    ask_address(fixture, 1, &answer);
    struct json_value beside = json_get(json_get(answer.root, "aux"), "addresses");
    assert_int_equal(json_size(beside), 1);
    struct script aux = maker_aux_script(1);
    assert_pays(json_first(beside), params, &aux);
    struct u256 expected = get_u256(json_first(beside), "expected_sats");
    assert_in_range(u256_low_u64(&expected), DOGE_BLOCK / 4, DOGE_BLOCK);
    double sats;
    assert_true(
        json_to_double(json_get(json_get(json_get(answer.root, "aux"), "payment"), "sats"), &sats));
    assert_in_range((uint64_t)sats, u256_low_u64(&expected) - 10000,
                    u256_low_u64(&expected) + 10000);
    answer_clear(&answer);

    add_share_with(fixture, 1, 99);
    ask_address(fixture, 1, &answer);
    beside = json_get(json_get(answer.root, "aux"), "addresses");
    assert_int_equal(json_size(beside), 2);
    aux = maker_aux_script(99);
    assert_pays(json_next(json_first(beside)), params, &aux);
    assert_int_equal(get_u64(json_next(json_first(beside)), "shares"), 1);
    answer_clear(&answer);
}

UNIT_TEST(miner_without_auxiliary_address_is_told_what_to_do, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    node_fixture_grow(fixture, 60, 3);
    follow(fixture->node.books.aux_book);
    ask_address(fixture, 3, &answer);
    struct json_value aux = json_get(answer.root, "aux");
    assert_int_equal(json_size(json_get(aux, "addresses")), 0);
    assert_true(json_is_null(json_get(aux, "payment")));
    assert_text_has(aux, "advice", "put doge=ADDRESS into the password");
    answer_clear(&answer);
    ask_address(fixture, 2, &answer);
    assert_true(json_is_null(json_get(json_get(answer.root, "aux"), "advice")));
    answer_clear(&answer);
}

static uint64_t count_shares(const struct aux_book *book, double *work)
{
    const struct aux_pair *pair;
    uint64_t shares = 0;
    *work = 0;
    for (size_t cursor = 0; (pair = aux_book_next(book, &cursor)) != nullptr;) {
        shares += pair->shares;
        *work += u256_to_double(&pair->work);
    }
    return shares;
}

UNIT_TEST(block_that_the_daemon_never_received_is_told_by_payout_address,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct answer answer;
    node_fixture_grow(fixture, 60, 3);
    fixture->aux_work.height++; // another block
    node_fixture_grow(fixture, 6, 3);
    node_fixture_read_shares(fixture);
    struct ledger_list blocks = ledger_blocks(node->books.ledger, COIN_AUX);
    assert_true(blocks.count > 1);
    const struct ledger_block *missing = blocks.items[0], *orphan = blocks.items[1];
    struct script finder = missing->payout_script;
    for (int tips = 0; tips < 3; tips++) {
        chain_reader_answered(&node->mining.coins[COIN_AUX].blocks.reader,
                              &(struct chain_query_question){.is_by_id = true, .id = missing->id},
                              nullptr);
        chain_reader_answered(&node->mining.coins[COIN_AUX].blocks.reader,
                              &(struct chain_query_question){.is_by_id = true, .id = orphan->id},
                              &orphan->id);
    }
    ask(node, &answer, "{\"command\":\"blocks\"}");
    struct json_value unseen = json_get(json_get(answer.root, "aux"), "unseen");
    assert_int_equal(json_size(unseen), 1);
    assert_int_equal(get_u64(json_first(unseen), "blocks"), 1);
    assert_pays(json_first(unseen), fixture->pool.chain, &finder);
    answer_clear(&answer);
}

UNIT_TEST(payouts_of_auxiliary_blocks_are_listed_with_their_state, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct answer answer;
    node_fixture_grow(fixture, 90, 3);
    follow(node->books.aux_book);
    node_fixture_read_shares(fixture);
    struct ledger_list blocks = ledger_blocks(node->books.ledger, COIN_AUX);
    const struct ledger_block *newest = blocks.items[blocks.count - 1];
    node_fixture_place(fixture, newest, 12);
    ask_address(fixture, 1, &answer);
    struct json_value paid = json_first(json_get(json_get(answer.root, "aux"), "paid"));
    struct u256 amount = get_u256(paid, "amount_sats");
    assert_in_range(u256_low_u64(&amount), 1, DOGE_BLOCK);
    assert_true(json_text_equals(json_get(paid, "place"), "in_chain"));
    assert_int_equal(get_u64(paid, "confirmations"), 12);
    assert_int_equal(get_u64(paid, "spendable_in_s"),
                     (fixture->aux_chain.params.maturity - 12) * 60);
    answer_clear(&answer);

    char hash[65], request[128];
    hash_to_display(&newest->id, hash);
    snprintf(request, sizeof(request), "{\"command\":\"block\",\"id\":\"%s\"}", hash);
    ask(node, &answer, request); // another node found it
    assert_true(json_is_null(json_get(answer.root, "found")));
    struct json_value pool = json_get(answer.root, "pool");
    struct u256 value = get_u256(pool, "value_sats");
    assert_int_equal(u256_low_u64(&value), DOGE_BLOCK);
    assert_int_equal(json_size(json_get(answer.root, "outputs")), newest->outputs_count);
    answer_clear(&answer);
}

static void assert_fraction(struct json_value object, const char *name, double low, double high)
{
    double value;
    assert_true(json_to_double(json_get(object, name), &value));
    if (value < low || value > high)
        fail_msg("%s is %f", name, value);
}

UNIT_TEST(work_on_a_false_auxiliary_tip_is_told, node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct aux_book *book = fixture->node.books.aux_book;
    struct block_template own = {.prev = fixture->aux_work.prev};
    struct answer answer;
    node_fixture_grow(fixture, 30, 3);
    own.time = (uint32_t)fixture->clock_s;
    aux_book_follow(book, &own); // the daemon answers for the first time
    node_fixture_grow(fixture, 22, 3);
    fixture->aux_work.prev = (struct hash256){{66}};
    node_fixture_grow(fixture, 5, 3);
    fixture->aux_work.height = 0; // mined without an auxiliary daemon
    node_fixture_grow(fixture, 5, 3);
    own = (struct block_template){
        .prev = {{67}}, .height = 1, .min_time = (uint32_t)fixture->clock_s};
    for (unsigned i = 0; i < 50; i++)
        aux_book_follow(book, &own);
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    struct json_value tips = json_get(answer.root, "aux_tips");
    assert_fraction(tips, "known", 0.3, 0.7);
    assert_fraction(tips, "unknown", 0.1, 0.4);
    assert_fraction(tips, "none", 0.1, 0.4);
    answer_clear(&answer);
}

UNIT_TEST(followed_book_equals_a_new_one, node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    double work, work_anew;
    uint64_t shares = 0;
    for (unsigned i = 0; i < 60; i++) { // much longer than the window
        struct hanging_store hanging;
        node_fixture_grow(fixture, 5, 3);
        hanging_store_hang(&hanging, node->store); // makes no difference
        aux_book_follow(node->books.aux_book, nullptr);
        hanging_store_respond(&hanging, node->store);
        aux_book_follow(node->books.aux_book, nullptr);
    }
    follow(node->books.aux_book);
    struct aux_book *anew = aux_book_new(&node->env, node->sharechain, nullptr, nullptr);
    follow(anew);
    shares = count_shares(anew, &work_anew);
    assert_true(shares > 0);
    assert_int_equal(count_shares(node->books.aux_book, &work), shares);
    assert_true(work >= work_anew && work <= work_anew);
    const struct aux_pair *pair, *other;
    for (size_t cursor = 0; (pair = aux_book_next(anew, &cursor)) != nullptr;) {
        double all = 0, paid = 0;
        for (size_t at = 0; (other = aux_book_next(anew, &at)) != nullptr;) {
            double its =
                script_equal(&other->payout, &pair->payout) ? u256_to_double(&other->work) : 0;
            all += its;
            paid += other->aux.size > 0 ? its : 0;
        }
        assert_true(fabs(aux_book_paid_part(node->books.aux_book, &pair->payout) - paid / all) <
                    1e-9);
    }
    struct link_view tip = sharechain_tip(node->sharechain);
    assert_true(shares < 3 * tip.height); // old links have left it
    aux_book_free(anew);
}

static bool has_member_of_aux(const struct answer *answer)
{
    const char *text = (const char *)answer->text.data;
    return memmem(text, answer->text.size, "\"aux_", 5) != nullptr ||
           memmem(text, answer->text.size, "\"aux\":{", 7) != nullptr ||
           memmem(text, answer->text.size, "\"beside\"", 8) != nullptr;
}

UNIT_TEST(pool_without_auxiliary_chain_has_no_second_coin, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct document *document;
    node_fixture_grow(fixture, 40, 2);
    node_fixture_find_block(fixture);
    node_fixture_mint(fixture);
    for (size_t i = 0; (document = document_get(i)) != nullptr; i++) {
        char request[128];
        struct answer answer;
        // "credits" and "config" repeat every key of the pool file and of the configuration.
        if ((document->route.path != nullptr && strchr(document->route.path, '{') != nullptr) ||
            strcmp(document->route.name, "credits") == 0 ||
            strcmp(document->route.name, "config") == 0)
            continue;
        snprintf(request, sizeof(request), "{\"command\":\"%s\"}", document->route.name);
        ask(&fixture->node, &answer, request);
        if (has_member_of_aux(&answer))
            fail_msg("%s: %.*s", document->route.name, (int)answer.text.size, answer.text.data);
        answer_clear(&answer);
    }
}
