// Which pairs of addresses count, and what strangers can make the store keep.
#include "node/books/payments/pair_book.h"
#include <stdlib.h>
#include "node/books/payments/pair_records.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

#define OWNER 1

static struct pair_book *book_of(const struct test *test)
{
    return ledger_pairs(test->ledger);
}

static struct payee *pair(uint32_t payout, uint32_t aux)
{
    static struct payee made;
    made = (struct payee){maker_script(payout), maker_aux_script(aux)};
    return &made;
}

static void pay(struct test *test, uint32_t aux)
{
    struct coinbase_output output = {1000, maker_aux_script(aux)};
    assert_true(
        payments_set(test->node.store,
                     &(struct ledger_block){
                         .coin = COIN_AUX, .height = 5, .outputs = &output, .outputs_count = 1},
                     true));
}

static void follow(struct test *test)
{
    struct aux_book *window = aux_book_new(&test->node.env, test->node.chain, nullptr, nullptr);
    aux_book_follow(window, nullptr);
    while (pair_book_follow(book_of(test), window))
        continue;
    aux_book_free(window);
}

static bool count_record(void *count, struct bytes_view, struct bytes_view)
{
    ++*(size_t *)count;
    return true;
}

static size_t records(const struct test *test, enum record_kind kind)
{
    size_t count = 0;
    const struct record_walk walk = {.kind = kind, .visitor = count_record, .context = &count};
    assert_int_not_equal(record_each(test->node.store, &walk), FOUND_LATER);
    return count;
}

// These sets have the bit 1 << i for each auxiliary script i below 32.
static bool add_to_set(void *context, const struct script *aux)
{
    uint32_t *set = context;
    for (uint32_t i = 0; i < 32; i++) {
        const struct script each = maker_aux_script(i);
        const uint32_t bit = script_equal(&each, aux) ? 1u << i : 0;
        assert_int_equal(*set & bit, 0);
        *set |= bit;
    }
    return true;
}

static void assert_sets(const struct test *test, uint32_t counted, uint32_t left_out)
{
    const struct script owner = maker_script(OWNER);
    uint32_t sets[2] = {};
    assert_true(pair_book_each(book_of(test), COIN_OWN, &owner, add_to_set, &sets[0]));
    assert_true(pair_book_each_left_out(book_of(test), &owner, add_to_set, &sets[1]));
    assert_int_equal(sets[0], counted);
    assert_int_equal(sets[1], left_out);
    for (uint32_t i = 0; i < 32; i++) {
        struct payments_scripts payouts;
        const struct script aux = maker_aux_script(i);
        if (((counted | left_out) >> i & 1) == 0)
            continue;
        assert_int_equal(pair_book_counts(book_of(test), pair(OWNER, i)),
                         (counted >> i & 1) != 0 ? FOUND_YES : FOUND_NO);
        assert_true(pair_book_read(book_of(test), COIN_AUX, &aux, &payouts));
        assert_int_equal(payouts.count, counted >> i & 1);
    }
}

// Before and after the book has noticed the payments, and after a restart.
static void assert_lasting_sets(struct test *test, uint32_t counted, uint32_t left_out)
{
    assert_sets(test, counted, left_out);
    follow(test);
    assert_sets(test, counted, left_out);
    reopen(test);
    assert_sets(test, counted, left_out);
}

UNIT_TEST(foreign_pairs_count_until_the_address_has_an_own_one, set_up, tear_down)
{
    struct test *test = *state;
    for (uint32_t aux = 0; aux < 4; aux++)
        pair_book_add_foreign(book_of(test), pair(OWNER, aux));
    pay(test, 0);
    pay(test, 1);
    assert_lasting_sets(test, 0b1111, 0);
    pair_book_add_own(book_of(test), pair(OWNER, 0));
    assert_lasting_sets(test, 0b0001, 0b0010);
    pair_book_add_own(book_of(test), pair(OWNER, 2));
    pay(test, 3);
    assert_lasting_sets(test, 0b0101, 0b1010);
}

UNIT_TEST(own_miner_without_an_auxiliary_address_keeps_strangers_out, set_up, tear_down)
{
    struct test *test = *state;
    pair_book_add_own(book_of(test), &(struct payee){.payout = maker_script(OWNER)});
    pair_book_add_foreign(book_of(test), pair(OWNER, 1));
    pay(test, 1);
    assert_lasting_sets(test, 0, 0b10);
}

UNIT_TEST(pair_of_an_earlier_release_is_an_own_one, set_up, tear_down)
{
    struct test *test = *state;
    const struct payee old = *pair(OWNER, 0);
    for (size_t is_reverse = 0; is_reverse < 2; is_reverse++) {
        struct buffer key = BUFFER_ON_STACK(STORE_KEY_SIZE_MAX);
        for (size_t i = 0; i < 2; i++) {
            const struct script *script = i == is_reverse ? &old.payout : &old.aux;
            write_u8(&key, script->size);
            write_bytes(&key, script->bytes, script->size);
        }
        record_put(test->node.store, is_reverse ? RECORD_REVERSE_PAIR : RECORD_PAIR,
                   buffer_view(&key), (struct bytes_view){&(uint8_t){1}, 1});
    }
    pair_book_add_foreign(book_of(test), pair(OWNER, 0));
    pair_book_add_foreign(book_of(test), pair(OWNER, 1));
    pay(test, 1);
    assert_lasting_sets(test, 0b01, 0b10);
}

UNIT_TEST(choice_of_the_owner_outlasts_shares_and_a_repair, set_up, tear_down)
{
    struct test *test = *state;
    pair_book_add_own(book_of(test), pair(OWNER, 0));
    pair_book_add_foreign(book_of(test), pair(OWNER, 1));
    pay(test, 1);
    pair_book_choose(book_of(test), pair(OWNER, 0), false);
    pair_book_choose(book_of(test), pair(OWNER, 1), true);
    pair_book_choose(book_of(test), pair(OWNER, 2), true);
    pair_records_remove(test->node.store, RECORD_PAIR_CHOICE, pair(OWNER, 2));
    pair_book_renew(book_of(test));
    pair_book_add_own(book_of(test), pair(OWNER, 0));
    assert_lasting_sets(test, 0b110, 0b001);
    for (uint32_t aux = 0; aux < 3; aux++)
        pair_book_choose(book_of(test), pair(OWNER, aux), aux == 0);
    assert_lasting_sets(test, 0b001, 0b010);
    assert_int_equal(pair_book_find(book_of(test), pair(OWNER, 2)), FOUND_NO);
}

UNIT_TEST(flood_of_pairs_is_bounded_and_drops_no_own_or_paid_one, set_up, tear_down)
{
    struct test *test = *state;
    const uint32_t last = 100 + PAIRS_WAITING_MAX + 200;
    pair_book_add_own(book_of(test), pair(OWNER, 0));
    pair_book_add_foreign(book_of(test), pair(OWNER, 1));
    for (uint32_t aux = 100; aux <= last; aux++)
        pair_book_add_foreign(book_of(test), pair(OWNER, aux));
    pay(test, 1);
    reopen(test); // the order of arrival is saved
    assert_lasting_sets(test, 0b01, 0b10);
    assert_int_equal(records(test, RECORD_WAITING_PAIR), PAIRS_WAITING_MAX);
    assert_int_equal(records(test, RECORD_FOREIGN_PAIR), 1);
    assert_int_equal(pair_book_find(book_of(test), pair(OWNER, last - PAIRS_WAITING_MAX)),
                     FOUND_NO);
    assert_int_equal(pair_book_find(book_of(test), pair(OWNER, last - PAIRS_WAITING_MAX + 1)),
                     FOUND_YES);
}

UNIT_TEST(paid_address_keeps_only_its_first_foreign_pairs_for_good, set_up, tear_down)
{
    struct test *test = *state;
    for (uint32_t payout = 100; payout > 0; payout--)
        pair_book_add_foreign(book_of(test), pair(payout, 7));
    pay(test, 7);
    follow(test);
    assert_int_equal(records(test, RECORD_FOREIGN_PAIR), PAIRS_KEPT_MAX);
    assert_int_equal(records(test, RECORD_WAITING_PAIR), 100 - PAIRS_KEPT_MAX);
    assert_int_equal(pair_records_find(test->node.store, RECORD_FOREIGN_PAIR, pair(100, 7)),
                     FOUND_YES);
    pair_book_add_own(book_of(test), &(struct payee){.payout = maker_script(OWNER)});
    uint32_t left_out = 0;
    const struct script owner = maker_script(OWNER);
    assert_true(pair_book_each_left_out(book_of(test), &owner, add_to_set, &left_out));
    assert_int_equal(left_out, 1u << 7);
}

UNIT_TEST(own_pairs_have_no_bound_and_come_before_foreign_ones, set_up, tear_down)
{
    struct test *test = *state;
    const struct script aux = maker_aux_script(7), owner = maker_script(1000);
    struct payments_scripts page;
    for (uint32_t payout = 0; payout < 300; payout++)
        pair_book_add_foreign(book_of(test), pair(payout, 7));
    pair_book_add_own(book_of(test), pair(1000, 7));
    assert_true(pair_book_read(book_of(test), COIN_AUX, &aux, &page) && page.has_more);
    assert_non_null(
        bsearch(&owner, page.items, page.count, sizeof(owner), payments_compare_scripts));
    for (uint32_t i = 300; i > 0; i--)
        pair_book_add_own(book_of(test), pair(OWNER, 300 - i));
    uint32_t counted = 0;
    assert_true(
        pair_book_each(book_of(test), COIN_OWN, &pair(OWNER, 0)->payout, add_to_set, &counted));
    assert_int_equal(counted, UINT32_MAX);
}

static enum found find_login(const struct test *test, uint32_t aux)
{
    return pair_book_find_login(book_of(test), &pair(0, aux)->aux);
}

UNIT_TEST(bare_logins_are_bounded_and_push_out_no_pair, set_up, tear_down)
{
    struct test *test = *state;
    pair_book_add_foreign(book_of(test), pair(2, 2));
    for (uint32_t aux = 0; aux < 2 * PAIRS_LOGINS_MAX; aux++)
        pair_book_add_login(book_of(test), &pair(0, aux)->aux);
    pay(test, 0);
    follow(test);
    reopen(test);
    assert_int_equal(records(test, RECORD_WAITING_PAIR), 1 + PAIRS_LOGINS_MAX);
    assert_int_equal(records(test, RECORD_AUX_LOGIN), 1);
    assert_int_equal(find_login(test, 0), FOUND_YES);
    assert_int_equal(find_login(test, PAIRS_LOGINS_MAX - 1), FOUND_NO);
    assert_int_equal(find_login(test, PAIRS_LOGINS_MAX), FOUND_YES);
    assert_int_equal(pair_book_find(book_of(test), pair(2, 2)), FOUND_YES);
    pair_book_add_own(book_of(test), pair(OWNER, PAIRS_LOGINS_MAX));
    assert_int_equal(records(test, RECORD_WAITING_PAIR), PAIRS_LOGINS_MAX);
}

UNIT_TEST(late_read_loses_no_pair_and_lets_none_count, set_up, tear_down)
{
    struct test *test = *state;
    const struct script owner = maker_script(OWNER);
    struct hanging_store hanging;
    struct payments_scripts page;
    uint32_t left_out = 0;
    pair_book_add_own(book_of(test), pair(OWNER, 0));
    for (uint32_t aux = 1; aux <= 4; aux++) {
        pay(test, aux);
        late_read_after(&hanging, test->node.store, aux - 1);
        pair_book_add_foreign(book_of(test), pair(OWNER, aux));
        hanging_store_respond(&hanging, test->node.store);
    }
    assert_int_equal(records(test, RECORD_WAITING_PAIR), 4);
    hanging_store_hang(&hanging, test->node.store);
    assert_int_equal(pair_book_counts(book_of(test), pair(OWNER, 1)), FOUND_LATER);
    assert_false(pair_book_read(book_of(test), COIN_OWN, &owner, &page));
    assert_false(pair_book_each_left_out(book_of(test), &owner, add_to_set, &left_out));
    hanging_store_respond(&hanging, test->node.store);
    assert_lasting_sets(test, 0b00001, 0b11110);
    assert_int_equal(records(test, RECORD_WAITING_PAIR), 0);
}

static bool is_marked(struct test *test)
{
    int64_t until_s;
    while (pair_book_check_mark(book_of(test)))
        continue;
    return payments_read_unpaired(test->node.store, &until_s) == FOUND_YES;
}

UNIT_TEST(mark_of_missing_pairs_goes_only_when_each_payee_has_one, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    for (uint32_t aux = 0; aux < 3; aux++)
        pay(test, aux);
    payments_mark_unpaired(test->node.store, 500);
    pair_book_add_own(book_of(test), pair(OWNER, 0));
    pair_records_remove(test->node.store, RECORD_PAIR, pair(OWNER, 0)); // as by a repair
    for (unsigned before = 0; before < 4; before++) {
        late_read_after(&hanging, test->node.store, before);
        assert_false(pair_book_check_mark(book_of(test)));
        hanging_store_respond(&hanging, test->node.store);
    }
    assert_true(is_marked(test));
    pair_book_add_foreign(book_of(test), pair(2, 1));
    pair_book_add_login(book_of(test), &pair(0, 2)->aux);
    assert_true(is_marked(test));
    pair_book_choose(book_of(test), pair(OWNER, 2), true);
    assert_false(is_marked(test));
    assert_sets(test, 0b101, 0);
}
