#include <string.h>
#include "dht/mainline/lookup.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"

#define SPIES 1000 // nodes with numbers from here on are spies

static const struct mainline_id key = {};
static const struct krpc_transaction transaction = {{1, 2, 3, 4}};
static const struct now start = {{1000}, {}};

static size_t number_of(const struct endpoint *endpoint)
{
    return (size_t)endpoint->address.bytes[1] << 8 | endpoint->address.bytes[2];
}

static struct mainline_node node_of(size_t number)
{
    return number < SPIES ? valid_node(number) : spy_node(number);
}

static void add_nodes(struct mainline_lookup *lookup, size_t first, size_t count)
{
    for (size_t i = first; i < first + count; i++) {
        const struct mainline_node node = node_of(i);
        mainline_lookup_add(lookup, &node);
    }
}

static struct krpc_answer answer_of(const struct endpoint *from)
{
    return (struct krpc_answer){
        .transaction = transaction, .id = node_of(number_of(from)).id, .token = {1, {7}}};
}

// All nodes answer at once. Endless spies name ever nearer ones. Returns the number of queries.
static size_t run(struct mainline_lookup *lookup, bool are_spies_endless)
{
    size_t queries = 0;
    size_t next_spy = 2 * SPIES;
    for (struct endpoint to; mainline_lookup_next(lookup, &transaction, start, &to); queries++) {
        struct krpc_answer answer = answer_of(&to);
        while (are_spies_endless && number_of(&to) >= SPIES && answer.nodes_count < KRPC_NODES_MAX)
            answer.nodes[answer.nodes_count++] = spy_node(next_spy++);
        assert_true(mainline_lookup_receive(lookup, &to, &answer));
    }
    assert_true(mainline_lookup_is_done(lookup));
    return queries;
}

// Asserts that the holders are the 8 nearest of the first 40 valid nodes, and this many spies.
static void assert_holders(const struct mainline_lookup *lookup, size_t spies)
{
    struct mainline_holder holders[MAINLINE_HOLDERS_MAX];
    assert_int_equal(mainline_lookup_holders(lookup, holders), spies + 8);
    for (size_t i = 0; i < spies; i++)
        assert_true(number_of(&holders[i].endpoint) >= SPIES);
    for (size_t i = 0; i < 8; i++) {
        const struct mainline_node holder = valid_node(number_of(&holders[spies + i].endpoint));
        size_t nearer = 0;
        for (size_t n = 0; n < 40; n++) {
            const struct mainline_node other = valid_node(n);
            nearer += memcmp(&other.id, &holder.id, MAINLINE_ID_SIZE) < 0;
        }
        assert_int_equal(nearer, i);
    }
}

UNIT_TEST(it_ends_when_the_8_nearest_valid_nodes_have_answered)
{
    for (size_t spies = 0; spies <= 12; spies += 12) {
        struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
        add_nodes(lookup, 0, 40);
        add_nodes(lookup, SPIES, spies);
        assert_int_equal(run(lookup, false), spies == 0 ? 8 : 16);
        assert_holders(lookup, spies == 0 ? 0 : 8);
        mainline_lookup_free(lookup);
    }
}

UNIT_TEST(endless_spies_do_not_keep_it_from_the_valid_nodes)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    add_nodes(lookup, 0, 40);
    add_nodes(lookup, SPIES, 1);
    assert_in_range(run(lookup, true), 16, 48);
    assert_holders(lookup, 8);
    mainline_lookup_free(lookup);
}

UNIT_TEST(it_sends_100_queries_at_most)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    add_nodes(lookup, SPIES, 1);
    assert_int_equal(run(lookup, true), 100);
    mainline_lookup_free(lookup);
}

UNIT_TEST(three_queries_wait_two_seconds_for_their_address_and_transaction)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    struct endpoint to[4], silent;
    add_nodes(lookup, 0, 10);
    for (size_t i = 0; i < 4; i++)
        assert_int_equal(mainline_lookup_next(lookup, &transaction, start, &to[i]), i < 3);
    struct krpc_answer answer = answer_of(&to[0]);
    assert_false(mainline_lookup_receive(lookup, &(struct endpoint){to[0].address, 2000}, &answer));
    answer.transaction.bytes[3]++;
    assert_false(mainline_lookup_receive(lookup, &to[0], &answer));
    answer.transaction = transaction;
    assert_true(mainline_lookup_receive(lookup, &to[0], &answer));
    assert_false(mainline_lookup_receive(lookup, &to[0], &answer));
    assert_int_equal(mainline_lookup_deadline(lookup).ms, 3000);
    assert_false(mainline_lookup_expire(lookup, (struct now){{2999}, {}}, &silent));
    assert_true(mainline_lookup_expire(lookup, (struct now){{3000}, {}}, &silent));
    assert_false(mainline_lookup_receive(lookup, &silent, &answer));
    mainline_lookup_free(lookup);
}

UNIT_TEST(it_asks_one_node_per_network_except_on_test_chains)
{
    for (enum mainline_scope scope = MAINLINE_PUBLIC; scope <= MAINLINE_TEST; scope++) {
        struct mainline_lookup *lookup = mainline_lookup_new(&key, scope);
        for (uint8_t i = 1; i <= 5; i++) {
            struct mainline_node node = valid_node(1);
            node.endpoint.address.bytes[3] = i;
            mainline_lookup_add(lookup, &node);
        }
        assert_int_equal(run(lookup, false), scope == MAINLINE_PUBLIC ? 1 : 5);
        mainline_lookup_free(lookup);
    }
}

UNIT_TEST(nodes_named_by_a_liar_wait_after_two_have_failed)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_TEST);
    struct endpoint to, silent;
    size_t wasted = 0;
    add_nodes(lookup, 0, 2);
    assert_true(mainline_lookup_next(lookup, &transaction, start, &to));
    struct krpc_answer lie = answer_of(&to);
    for (; lie.nodes_count < KRPC_NODES_MAX; lie.nodes_count++)
        lie.nodes[lie.nodes_count] = spy_node(SPIES + lie.nodes_count);
    assert_true(mainline_lookup_receive(lookup, &to, &lie));
    for (; mainline_lookup_next(lookup, &transaction, start, &to) && number_of(&to) >= SPIES;
         wasted++)
        assert_true(mainline_lookup_expire(lookup, (struct now){{3000}, {}}, &silent));
    assert_int_equal(wasted, 2);
    mainline_lookup_free(lookup);
}

static size_t ask(struct mainline_lookup *lookup)
{
    struct endpoint to;
    assert_true(mainline_lookup_next(lookup, &transaction, start, &to));
    return number_of(&to);
}

static void answer_as(struct mainline_lookup *lookup, size_t number, bool is_error)
{
    const struct endpoint from = public_endpoint(number);
    struct krpc_answer answer = answer_of(&from);
    answer.is_error = is_error;
    assert_true(mainline_lookup_receive(lookup, &from, &answer));
}

UNIT_TEST(bootstrap_node_is_not_skipped_and_is_asked_again_only_until_one_answers)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    const struct endpoint bootstrap = public_endpoint(1);
    mainline_lookup_add_bootstrap(lookup, &bootstrap);
    mainline_lookup_skip(lookup, &bootstrap);
    answer_as(lookup, ask(lookup), true);
    assert_int_equal(ask(lookup), 1);
    add_nodes(lookup, 2, 1);
    answer_as(lookup, ask(lookup), false);
    answer_as(lookup, 1, true);
    assert_int_equal(run(lookup, false), 0);
    mainline_lookup_free(lookup);
}

UNIT_TEST(node_without_a_token_holds_no_announcement)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    struct mainline_holder holders[MAINLINE_HOLDERS_MAX];
    add_nodes(lookup, 1, 1);
    const struct endpoint from = public_endpoint(ask(lookup));
    assert_true(
        mainline_lookup_receive(lookup, &from, &(struct krpc_answer){.transaction = transaction}));
    assert_int_equal(mainline_lookup_holders(lookup, holders), 0);
    mainline_lookup_free(lookup);
}

UNIT_TEST(nodes_beyond_the_room_of_a_look_up_are_ignored)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    const size_t room = 128 + MAINLINE_QUERIES_MAX * KRPC_NODES_MAX;
    add_nodes(lookup, SPIES, room + 1);
    assert_int_equal(ask(lookup), SPIES + room - 1);
    mainline_lookup_free(lookup);
}

// Nodes with invalid ids first use up their part of the queries.
UNIT_TEST(look_up_ends_with_the_answers_of_the_eight_nearest_nodes_of_any_id)
{
    struct mainline_lookup *lookup = mainline_lookup_new(&key, MAINLINE_PUBLIC);
    struct endpoint to;
    add_nodes(lookup, 0, 8);
    add_nodes(lookup, SPIES, 60);
    for (size_t i = 0; i < 32; i++)
        answer_as(lookup, ask(lookup), true);
    for (size_t i = 0; i < 8; i++)
        answer_as(lookup, ask(lookup), false);
    size_t slow = ask(lookup);
    for (size_t i = 0; i < 7; i++)
        answer_as(lookup, ask(lookup), false);
    assert_false(mainline_lookup_next(lookup, &transaction, start, &to));
    assert_false(mainline_lookup_is_done(lookup));
    answer_as(lookup, slow, false);
    assert_int_equal(run(lookup, false), 0);
    mainline_lookup_free(lookup);
}
