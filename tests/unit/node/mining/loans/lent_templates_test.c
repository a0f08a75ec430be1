// The templates that a lender keeps: for how long, and within which bounds.
#include "dht/loans/loan.h"
#include "node/coin/block_template_parse.h"
#include "node/mining/loans/lent_templates.h"
#include "tests/support/unit.h"

#define BITS  0x1d00ffff
#define STEPS 200

struct shelf {
    struct lent_templates lent;
    struct mono_time now;
    uint32_t bits;
    struct template_tx tx; // of all templates; it has a size and no bytes
};

// A template is named by its tip and by its transactions.
struct name {
    uint8_t tip, txs;
};

static struct shelf shelf_new(uint32_t template_size)
{
    return (struct shelf){.now = {1000}, .bits = BITS, .tx.size = template_size};
}

static struct merkle_branch branch_of(struct name name)
{
    return (struct merkle_branch){.count = 1, .hashes = {{{name.txs}}}};
}

// Returns the name of the transactions that are on offer then.
static uint8_t offer(struct shelf *shelf, struct name name)
{
    struct block_template *made = block_template_new();
    made->prev.bytes[0] = name.tip;
    made->bits = shelf->bits;
    made->branch = branch_of(name);
    made->txs = &shelf->tx;
    made->txs_count = 1;
    const struct block_template *offered = lent_templates_add(&shelf->lent, made, shelf->now);
    block_template_release(made);
    assert_int_equal(offered->prev.bytes[0], name.tip);
    assert_int_equal(offered->bits, shelf->bits);
    assert_in_range(shelf->lent.count, 1, LENT_TEMPLATES_MAX);
    assert_true(shelf->lent.count * shelf->tx.size <= LENT_SIZE_MAX);
    return offered->branch.hashes[0].bytes[0];
}

static uint8_t lend(struct shelf *shelf, struct name name)
{
    uint8_t txs = offer(shelf, name);
    lent_templates_mark(&shelf->lent);
    return txs;
}

static bool has(const struct shelf *shelf, struct name name)
{
    const struct merkle_branch branch = branch_of(name);
    struct handed_block block = {.header = {.prev = {{name.tip}}, .bits = shelf->bits},
                                 .coinbase_txid = {{7}}};
    block.header.merkle_root = merkle_branch_root(&branch, &block.coinbase_txid);
    return lent_templates_find(&shelf->lent, &block) != nullptr;
}

static void pass(struct shelf *shelf, int64_t ms)
{
    shelf->now.ms += ms;
    lent_templates_expire(&shelf->lent, shelf->now);
}

UNIT_TEST(template_is_found_by_tip_bits_and_merkle_root)
{
    struct shelf shelf = shelf_new(1000);
    lend(&shelf, (struct name){1, 1});
    assert_true(has(&shelf, (struct name){1, 1}));
    assert_false(has(&shelf, (struct name){2, 1}));
    assert_false(has(&shelf, (struct name){1, 2}));
    shelf.bits = 0x207fffff;
    assert_false(has(&shelf, (struct name){1, 1}));
    lent_templates_clear(&shelf.lent);
}

// The first template is a provisional one. Without transactions, both give the same merkle root.
UNIT_TEST(template_is_found_by_its_witness_commitment)
{
    struct shelf shelf = shelf_new(0);
    struct block_template *made[2];
    for (size_t i = 0; i < 2; i++) {
        made[i] = block_template_new();
        made[i]->has_witness = i == 1;
        made[i]->witness_commitment.bytes[0] = (uint8_t)i;
        lent_templates_add(&shelf.lent, made[i], shelf.now);
        lent_templates_mark(&shelf.lent);
        block_template_release(made[i]);
    }
    uint8_t coinbase[100] = {};
    const struct handed_block block = {.coinbase = coinbase, .coinbase_size = sizeof(coinbase)};
    assert_ptr_equal(lent_templates_find(&shelf.lent, &block), made[0]);
    coinbase[50] = 1;
    assert_ptr_equal(lent_templates_find(&shelf.lent, &block), made[1]);
    lent_templates_clear(&shelf.lent);
}

UNIT_TEST(lent_template_outlasts_its_offer_and_others_do_not)
{
    struct shelf shelf = shelf_new(1000);
    lend(&shelf, (struct name){1, 1});
    pass(&shelf, 2 * LOAN_KEPT_MS);
    offer(&shelf, (struct name){1, 2});
    lend(&shelf, (struct name){1, 3});
    assert_false(has(&shelf, (struct name){1, 2}));
    pass(&shelf, LOAN_KEPT_MS - 1);
    assert_true(has(&shelf, (struct name){1, 1}));
    pass(&shelf, 1);
    assert_false(has(&shelf, (struct name){1, 1}));

    lent_templates_retire(&shelf.lent, shelf.now);
    pass(&shelf, LOAN_KEPT_MS - 1);
    assert_true(has(&shelf, (struct name){1, 3}));
    pass(&shelf, 1);
    assert_int_equal(shelf.lent.count, 0);
}

UNIT_TEST(template_on_an_earlier_tip_stays_for_a_minute)
{
    struct shelf shelf = shelf_new(1000);
    lend(&shelf, (struct name){1, 1});
    lend(&shelf, (struct name){2, 1});
    pass(&shelf, LENT_STALE_MS - 1);
    assert_true(has(&shelf, (struct name){1, 1}));
    pass(&shelf, 1);
    assert_false(has(&shelf, (struct name){1, 1}));
    lent_templates_clear(&shelf.lent);
}

UNIT_TEST(same_transactions_are_kept_once)
{
    struct shelf shelf = shelf_new(1000);
    lend(&shelf, (struct name){1, 1});
    offer(&shelf, (struct name){1, 1});
    pass(&shelf, LOAN_KEPT_MS);
    assert_int_equal(shelf.lent.count, 1);
    offer(&shelf, (struct name){1, 2});
    assert_true(has(&shelf, (struct name){1, 1}));
    lent_templates_clear(&shelf.lent);
}

// A daemon sends a new template at each step. Returns how many of them are lent.
static size_t lend_in_steps(struct shelf *shelf, int64_t step_ms)
{
    uint8_t lent[STEPS];
    size_t fresh_count = 0;
    for (uint8_t step = 0; step < STEPS; step++) {
        lent[step] = lend(shelf, (struct name){1, step});
        fresh_count += lent[step] == step;
        for (int earlier = step; earlier >= 0 && (step - earlier) * step_ms <= LOAN_KEPT_MS;
             earlier--)
            assert_true(has(shelf, (struct name){1, lent[earlier]}));
        pass(shelf, step_ms);
    }
    return fresh_count;
}

UNIT_TEST(bounds_delay_new_transactions_and_break_no_promise)
{
    static const struct {
        uint32_t size;
        int64_t step_ms;
        size_t fresh_min, fresh_max;
    } cases[] = {{2000000, 30000, STEPS, STEPS}, // Bitcoin
                 {LIMIT_TEMPLATE_BLOCK_SIZE, 30000, STEPS / 6, STEPS / 3},
                 {1000, 5000, STEPS / 5, STEPS / 3}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct shelf shelf = shelf_new(cases[i].size);
        assert_in_range(lend_in_steps(&shelf, cases[i].step_ms), cases[i].fresh_min,
                        cases[i].fresh_max);
        lent_templates_clear(&shelf.lent);
    }
}

UNIT_TEST(template_of_another_block_always_has_room)
{
    struct shelf shelf = shelf_new(LENT_SIZE_MAX / 5 * 2);
    lend(&shelf, (struct name){1, 1});
    lend(&shelf, (struct name){1, 2});
    assert_int_equal(lend(&shelf, (struct name){1, 3}), 2);
    assert_int_equal(lend(&shelf, (struct name){2, 4}), 4);
    assert_true(has(&shelf, (struct name){1, 2}));
    assert_int_equal(lend(&shelf, (struct name){2, 5}), 5);
    shelf.bits = 0x207fffff;
    assert_int_equal(lend(&shelf, (struct name){2, 6}), 6);
    lent_templates_clear(&shelf.lent);
}
