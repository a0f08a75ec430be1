// The pairs of addresses and the auxiliary tips of the newest links.
#include "node/books/payments/aux_book.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/payments/pair_book.h"
#include "node/coin/block_template.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

// Counts the work of the book. The linker redirects its calls to the functions below.
struct calls {
    unsigned windows; // that were looked up
    unsigned entries; // that were added to an array
};

static struct calls *calls(void)
{
    static struct calls calls;
    return &calls;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(sharechain_window) __real_sharechain_window, __wrap_sharechain_window;
typeof(memory_grow) __real_memory_grow, __wrap_memory_grow;

bool __wrap_sharechain_window(const struct sharechain *chain, const struct hash256 *id,
                              struct window_view *view)
{
    calls()->windows++;
    return __real_sharechain_window(chain, id, view);
}

void *__wrap_memory_grow(void *items, size_t count, size_t *capacity, size_t size)
{
    calls()->entries++;
    return __real_memory_grow(items, count, capacity, size);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

struct test {
    struct pool pool;
    struct port_node node;
    struct aux_book *book;
    int64_t clock_s;
    enum maker_want want; // of the next shares
    uint32_t aux_bits;    // the same
};

static int set_up(void **state)
{
    struct test *test = *state = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    test->book = aux_book_new(&test->node.env, test->node.chain, nullptr, nullptr);
    test->want = MAKER_LINK;
    test->aux_bits = 0x207fffff;
    test->clock_s = test->pool.genesis_time + 100;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    aux_book_free(test->book);
    port_node_close(&test->node);
    free(test);
    return 0;
}

// A share of this miner on this auxiliary tip; 0: its node had none. Odd miners have an auxiliary
// address. The caller clears it.
static struct made_share make_share(struct test *test, struct port_node *node, uint32_t miner,
                                    uint8_t tip)
{
    struct made_share made;
    const struct aux_work work = {
        .prev = {{tip}},
        .time = (uint32_t)(test->clock_s += test->want == MAKER_LINK ? 30 : 0),
        .bits = test->aux_bits,
        .height = 1,
        .value = test->pool.aux_chain->nominal_value};
    const struct maker_spec spec = {.prev = header_chain_best(sharechain_headers(node->chain))->id,
                                    .now = {test->clock_s * 1000},
                                    .script = maker_script(miner / 2),
                                    .aux_script = miner % 2 == 1 ? maker_aux_script(miner)
                                                                 : (struct script){.size = 0},
                                    .aux_work = tip == 0 ? nullptr : &work,
                                    .want = test->want};
    assert_true(maker_share(node->chain, &spec, &made));
    assert_int_equal(maker_add(node->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    return made;
}

static void mine(struct test *test, unsigned shares, uint32_t miner, uint8_t tip)
{
    for (unsigned i = 0; i < shares; i++) {
        struct made_share made = make_share(test, &test->node, miner, tip);
        made_share_clear(&made);
    }
}

// tip: that of the own daemon, and its height; 0: none. Its median time is lag_s behind the clock.
static void follow_late(const struct test *test, uint8_t tip, int64_t lag_s)
{
    const struct block_template aux = {.prev = {{tip}},
                                       .height = tip + 1,
                                       .time = (uint32_t)test->clock_s,
                                       .min_time = (uint32_t)(test->clock_s - lag_s)};
    do
        aux_book_follow(test->book, tip == 0 ? nullptr : &aux);
    while (aux_book_has_more(test->book));
}

static void follow(const struct test *test, uint8_t tip)
{
    follow_late(test, tip, 0);
}

// The number of pairs, times 1000, and that of their shares.
static uint64_t count(const struct aux_book *book)
{
    uint64_t sum = 0;
    size_t cursor = 0;
    for (const struct aux_pair *pair; (pair = aux_book_next(book, &cursor)) != nullptr;)
        sum += 1000 + pair->shares;
    return sum;
}

UNIT_TEST(book_is_current_only_after_all_links_also_with_a_late_read, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    follow(test, 0);
    assert_true(aux_book_is_current(test->book) && count(test->book) == 0);
    mine(test, 6, 1, 1);
    aux_book_follow(test->book, nullptr);
    assert_true(aux_book_has_more(test->book) && count(test->book) == 1004);
    late_read_after(&hanging, test->node.store, 0);
    follow(test, 0);
    hanging_store_respond(&hanging, test->node.store);
    assert_int_equal(aux_book_is_current(test->book), hanging.late_count == 0);
    follow(test, 0);
    assert_true(aux_book_is_current(test->book) && count(test->book) == 1006);
}

static void add_foreign(void *pairs, const struct payee *pair)
{
    pair_book_add_foreign(pairs, pair);
}

// The next block may pay it. Until the window is read, that is not known of any pair.
UNIT_TEST(pair_of_the_window_outlasts_a_flood_of_newer_ones, set_up, tear_down)
{
    struct test *test = *state;
    struct pair_book *pairs = pair_book_new(&test->node.env, test->node.store);
    const struct payee gone = {maker_script(0), maker_aux_script(2)};
    const struct payee credited = {maker_script(0), maker_aux_script(1)};
    aux_book_free(test->book);
    test->book = aux_book_new(&test->node.env, test->node.chain, add_foreign, pairs);
    pair_book_add_foreign(pairs, &gone);
    mine(test, 2, 1, 1);
    follow(test, 0);
    mine(test, 1, 1, 1);
    for (uint32_t i = 0; i < PAIRS_WAITING_MAX; i++)
        pair_book_add_foreign(pairs, &(struct payee){maker_script(9), maker_aux_script(i)});
    for (size_t is_current = 0; is_current < 2; is_current++) {
        while (pair_book_follow(pairs, test->book))
            continue;
        assert_int_equal(pair_book_find(pairs, &gone), is_current ? FOUND_NO : FOUND_YES);
        assert_int_equal(pair_book_find(pairs, &credited), FOUND_YES);
        follow(test, 0);
    }
    pair_book_free(pairs);
}

UNIT_TEST(paid_part_is_that_of_the_work_with_an_auxiliary_address, set_up, tear_down)
{
    struct test *test = *state;
    const struct script miner = maker_script(1), stranger = maker_script(9);
    mine(test, 3, 2, 1);
    mine(test, 1, 3, 1);
    follow(test, 0);
    assert_float_equal(aux_book_paid_part(test->book, &miner), 0.25, 1e-3);
    assert_true(isnan(aux_book_paid_part(test->book, &stranger)));
}

UNIT_TEST(merged_part_leaves_out_work_without_an_auxiliary_block, set_up, tear_down)
{
    struct test *test = *state;
    assert_true(aux_book_merged_part(test->book) == 1);
    mine(test, 15, 1, 1);
    mine(test, 5, 1, 0);
    follow(test, 0);
    assert_in_range(100 * aux_book_merged_part(test->book), 70, 80);
}

UNIT_TEST(bits_are_those_of_most_links_with_auxiliary_work, set_up, tear_down)
{
    struct test *test = *state;
    static const uint32_t claimed[] = {0x1a010000, 0x207fffff, 0x1a010000, 0x1a010000, 0x17010000};
    mine(test, 6, 0, 0);
    follow(test, 0);
    assert_int_equal(aux_book_bits(test->book), 0);
    for (size_t i = 0; i < 5; i++) {
        test->aux_bits = claimed[i];
        mine(test, 1, 1, 1);
    }
    follow(test, 0);
    struct aux_book *empty = aux_book_new(&test->node.env, test->node.chain, nullptr, nullptr);
    // The first call leaves its bits on the stack, where the second must not find them.
    assert_true(aux_book_bits(test->book) == 0x1a010000 && aux_book_bits(empty) == 0);
    aux_book_free(empty);
}

UNIT_TEST(links_that_a_reorganisation_replaces_leave_the_book, set_up, tear_down)
{
    struct test *test = *state;
    struct port_node other;
    port_node_open(&other, &test->pool, 2);
    for (int i = 0; i < 4; i++) {
        if (i == 1) {
            mine(test, 2, 0, 1);
            follow(test, 0);
            assert_int_equal(count(test->book), 2003);
        }
        struct made_share made = make_share(test, &other, 1, 1);
        assert_int_equal(maker_add(test->node.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&made);
    }
    follow(test, 0);
    assert_int_equal(count(test->book), 1004);
    const struct script miner = maker_script(0);
    assert_true(aux_book_paid_part(test->book, &miner) == 1);
    port_node_close(&other);
}

UNIT_TEST(book_has_the_window_that_the_next_block_pays_and_all_newer_links, set_up, tear_down)
{
    struct test *test = *state;
    struct sharechain *chain = test->node.chain;
    struct link_view epoch;
    struct window_view window;
    port_node_grow(&test->node,
                   &(struct port_growth){12, .seconds = 1, .block_links = 6, .scripts = 1},
                   &test->clock_s);
    for (int i = 0; i < 2; i++) {
        port_node_grow(&test->node,
                       &(struct port_growth){500, .seconds = 30, .block_links = 9, .scripts = 1},
                       &test->clock_s);
        follow(test, 0);
    }
    struct link_view tip = sharechain_tip(chain);
    for (epoch = tip; epoch.tip_height > tip.tip_height - 6;)
        assert_true(sharechain_link_at(chain, epoch.height - 1, &epoch));
    assert_true(sharechain_window(chain, &epoch.id, &window) && window.links_count < epoch.height);
    assert_int_equal(count(test->book) % 1000, window.links_count + tip.height - epoch.height);
}

static void assert_tips(const struct test *test, double known, double unknown, double none)
{
    const struct aux_tips tips = aux_book_tips(test->book);
    assert_true(fabs(tips.known - known) < 1e-3 && fabs(tips.unknown - unknown) < 1e-3 &&
                fabs(tips.none - none) < 1e-3);
}

UNIT_TEST(half_an_hour_is_compared_from_two_minutes_after_the_first_tip, set_up, tear_down)
{
    struct test *test = *state;
    mine(test, 2, 1, 9);
    follow(test, 0);
    assert_tips(test, 0, 0, 0);
    follow(test, 1);
    mine(test, 3, 1, 9);
    follow(test, 1);
    assert_tips(test, 0, 0, 0);
    mine(test, 1, 1, 9);
    mine(test, 1, 1, 0);
    mine(test, 2, 1, 1);
    for (int i = 0; i < 200; i++) // a repeated tip displaces no earlier one
        follow(test, 2);
    assert_tips(test, 0.5, 0.25, 0.25);
    mine(test, 57, 1, 2);
    follow(test, 3);
    assert_tips(test, 59.0 / 60, 0, 1.0 / 60);
}

UNIT_TEST(daemon_that_catches_up_block_by_block_accuses_no_node, set_up, tear_down)
{
    struct test *test = *state;
    follow(test, 1);
    for (uint8_t tip = 1; tip <= 10; tip++)
        mine(test, 2, 1, tip);
    for (uint8_t tip = 2; tip <= 10; tip++) {
        follow_late(test, tip, INT64_C(60) * (11 - tip));
        assert_true(aux_book_tips(test->book).unknown == 0);
    }
    assert_tips(test, 1, 0, 0);
}

UNIT_TEST(links_of_an_idle_pool_do_not_outlast_the_remembered_tips, set_up, tear_down)
{
    struct test *test = *state;
    follow(test, 1);
    mine(test, 8, 1, 1);
    for (uint8_t tip = 2; tip < 200; tip++) {
        test->clock_s += 60;
        follow(test, tip);
    }
    assert_tips(test, 0, 0, 0);
}

UNIT_TEST(book_of_a_pool_with_one_coin_is_empty, set_up, tear_down)
{
    struct test *test = *state;
    struct pool pool;
    struct port_node node;
    port_pool(&pool);
    port_node_open(&node, &pool, 2);
    port_node_grow(&node, &(struct port_growth){1, .seconds = 30, .scripts = 1}, &test->clock_s);
    struct aux_book *book = aux_book_new(&node.env, node.chain, nullptr, nullptr);
    aux_book_follow(book, nullptr);
    assert_int_equal(count(book), 0);
    aux_book_free(book);
    aux_book_free(nullptr);
    port_node_close(&node);
}

UNIT_TEST(shares_of_one_link_count_for_their_own_pair_and_tip, set_up, tear_down)
{
    struct test *test = *state;
    test->clock_s -= 100;
    follow(test, 1);
    test->clock_s += 100;
    port_node_grow(&test->node, &(struct port_growth){12, .seconds = 1, .scripts = 1},
                   &test->clock_s);
    follow(test, 1);
    uint64_t before = count(test->book);
    test->want = MAKER_GRAIN;
    mine(test, 1, 101, 9);
    mine(test, 1, 103, 1);
    test->want = MAKER_LINK;
    mine(test, 1, 101, 1);
    follow(test, 2);
    const struct aux_tips tips = aux_book_tips(test->book);
    assert_true(count(test->book) == before + 2003 && tips.known > 0 && tips.unknown > 0);
}

UNIT_TEST(link_whose_credits_are_unknown_is_left_out, set_up, tear_down)
{
    struct test *test = *state;
    mine(test, 1, 1, 1);
    test->node.chain->trust.whole_from = 1; // as at the beginning of a sync
    follow(test, 0);
    assert_true(aux_book_is_current(test->book) && count(test->book) == 0);
}

UNIT_TEST(unchanged_tip_costs_no_search_for_the_window, set_up, tear_down)
{
    struct test *test = *state;
    mine(test, 1, 1, 1);
    *calls() = (struct calls){};
    aux_book_follow(test->book, nullptr);
    aux_book_follow(test->book, nullptr);
    assert_int_equal(calls()->windows, 1);
}

UNIT_TEST(shares_of_one_link_with_the_same_pair_and_tip_take_one_entry, set_up, tear_down)
{
    struct test *test = *state;
    port_node_grow(&test->node, &(struct port_growth){12, .seconds = 1, .scripts = 1},
                   &test->clock_s);
    follow(test, 0);
    uint64_t before = count(test->book);
    test->want = MAKER_GRAIN;
    mine(test, 3, 101, 1);
    test->want = MAKER_LINK;
    mine(test, 1, 101, 1);
    *calls() = (struct calls){};
    follow(test, 0);
    assert_int_equal(count(test->book), before + 1004);
    assert_int_equal(calls()->entries, 1);
}
