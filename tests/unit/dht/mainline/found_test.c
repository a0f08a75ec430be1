#include <string.h>
#include "dht/mainline/found.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"

struct rig {
    struct seeded seeded;
    struct env env;
    struct mainline_found *found;
    struct endpoint own;
    struct mainline_result results[MAINLINE_RESULTS_MAX];
};

static void begin(struct rig *rig)
{
    *rig = (struct rig){.seeded = {1}, .own.port = 8400};
    rig->env = seeded_env(&rig->seeded);
    rig->found = mainline_found_new(&rig->env, MAINLINE_PUBLIC);
}

// Returns the number of results.
static size_t end(struct rig *rig)
{
    size_t count = mainline_found_rank(rig->found, &rig->own, rig->results);
    mainline_found_free(rig->found);
    seeded_env_clear(&rig->env);
    return count;
}

static void name(struct rig *rig, struct endpoint from, struct endpoint value)
{
    const struct krpc_answer answer = {.values = {value, value}, .values_count = 2};
    mainline_found_add(rig->found, &from, &answer);
}

UNIT_TEST(the_32_named_by_most_nodes_come_first)
{
    struct rig rig;
    begin(&rig);
    for (size_t i = 1; i <= 40; i++) {
        for (size_t namer = 0; namer < i; namer++)
            name(&rig, public_endpoint(1000 + namer), public_endpoint(i));
    }
    assert_int_equal(mainline_found_nodes(rig.found), 40);
    assert_int_equal(end(&rig), 32);
    for (size_t i = 0; i < 32; i++) {
        const struct endpoint wanted = public_endpoint(40 - i);
        assert_true(endpoint_equal(&rig.results[i].endpoint, &wanted));
        assert_int_equal(rig.results[i].namers, 40 - i);
    }
}

UNIT_TEST(a_network_of_dht_nodes_counts_once)
{
    struct rig rig;
    begin(&rig);
    name(&rig, endpoint_at("30.0.0.1", 6881), public_endpoint(1));
    name(&rig, endpoint_at("30.0.0.1", 6881), public_endpoint(1));
    name(&rig, endpoint_at("30.0.0.2", 6882), public_endpoint(1));
    assert_int_equal(end(&rig), 1);
    assert_int_equal(rig.results[0].namers, 1);
}

UNIT_TEST(a_network_gets_four_addresses_with_two_ports_each)
{
    struct rig rig;
    begin(&rig);
    for (unsigned i = 0; i < 50; i++) {
        struct endpoint value = endpoint_at("30.0.0.0", (uint16_t)(2000 + i));
        value.address.bytes[3] = (uint8_t)(i % 10);
        name(&rig, public_endpoint(1), value);
    }
    name(&rig, public_endpoint(1), endpoint_at("192.168.1.1", 8400));
    name(&rig, public_endpoint(1), endpoint_at("40.0.0.1", 53));
    assert_int_equal(end(&rig), 8);
    for (size_t i = 0; i < 8; i++) {
        size_t ports = 0;
        for (size_t n = 0; n < 8; n++)
            ports += ip_equal(&rig.results[i].endpoint.address, &rig.results[n].endpoint.address);
        assert_int_equal(ports, 2);
    }
}

UNIT_TEST(a_flood_does_not_displace_an_address_that_two_nodes_named)
{
    const struct endpoint early = public_endpoint(1), late = public_endpoint(2);
    struct rig rig;
    begin(&rig);
    for (size_t namer = 0; namer < 2; namer++)
        name(&rig, public_endpoint(namer), early);
    for (size_t i = 0; i < 5000; i++)
        name(&rig, public_endpoint(10 + i % 100), public_endpoint(1000 + i));
    for (size_t namer = 0; namer < 4; namer++)
        name(&rig, public_endpoint(namer), late);
    assert_int_equal(end(&rig), 32);
    assert_true(endpoint_equal(&rig.results[0].endpoint, &late));
    assert_true(endpoint_equal(&rig.results[1].endpoint, &early));
}

UNIT_TEST(own_announcement_is_left_out_and_one_liar_cannot_hide_another)
{
    const struct endpoint own = endpoint_at("30.0.0.1", 8400),
                          other = endpoint_at("40.0.0.1", 8400);
    const struct endpoint mapped = endpoint_at("50.0.0.1", 8400);
    struct rig rig;
    begin(&rig);
    rig.own = mapped;
    for (size_t i = 0; i < 3; i++) {
        const struct endpoint from = public_endpoint(i);
        const struct krpc_answer answer = {.seen_as = i == 2 ? other.address : own.address,
                                           .values = {own, other, mapped},
                                           .values_count = 3};
        mainline_found_add(rig.found, &from, &answer);
    }
    assert_int_equal(end(&rig), 1);
    assert_true(endpoint_equal(&rig.results[0].endpoint, &other));
}

UNIT_TEST(one_liar_cannot_hide_a_node_if_no_other_reports_our_address)
{
    const struct endpoint other = endpoint_at("40.0.0.1", 8400), liar = public_endpoint(0);
    struct rig rig;
    begin(&rig);
    name(&rig, public_endpoint(1), other);
    for (size_t i = 0; i < 4; i++)
        mainline_found_add(rig.found, &liar, &(struct krpc_answer){.seen_as = other.address});
    assert_int_equal(end(&rig), 1);
}

static void name_as(struct rig *rig, struct mainline_node node, struct endpoint value)
{
    const struct krpc_answer answer = {.id = node.id, .values = {value}, .values_count = 1};
    mainline_found_add(rig->found, &node.endpoint, &answer);
}

static bool is_result(const struct rig *rig, struct endpoint endpoint)
{
    bool is_found = false;
    for (size_t i = 0; i < MAINLINE_RESULTS_MAX; i++)
        is_found = is_found || endpoint_equal(&rig->results[i].endpoint, &endpoint);
    return is_found;
}

UNIT_TEST(nodes_with_chosen_ids_hide_no_address_that_a_valid_node_named)
{
    struct rig rig;
    begin(&rig);
    name_as(&rig, valid_node(1), public_endpoint(1));
    for (size_t i = 0; i < 3 * 3000; i++)
        name_as(&rig, spy_node(10 + i % 3), public_endpoint(1000 + i / 3));
    for (size_t i = 0; i < 3 * 10; i++) { // other ports of that address
        struct endpoint beside = public_endpoint(1);
        beside.port = (uint16_t)(2000 + i / 3);
        name_as(&rig, spy_node(10 + i % 3), beside);
    }
    name_as(&rig, valid_node(2), public_endpoint(2)); // the table is full by now
    assert_int_equal(end(&rig), 32);
    assert_true(is_result(&rig, public_endpoint(1)));
    assert_true(is_result(&rig, public_endpoint(2)));
}

UNIT_TEST(valid_node_gains_no_draws_by_naming_many_addresses)
{
    struct rig rig;
    begin(&rig);
    for (size_t i = 0; i < 3 * 400; i++)
        name_as(&rig, valid_node(10 + i % 3), public_endpoint(1000 + i / 3));
    for (size_t namer = 0; namer < 2; namer++)
        name_as(&rig, valid_node(namer), public_endpoint(1));
    assert_int_equal(end(&rig), 32);
    assert_true(is_result(&rig, public_endpoint(1)));
}

UNIT_TEST(half_of_the_results_are_still_those_named_by_most_nodes)
{
    struct rig rig;
    begin(&rig);
    for (size_t i = 0; i < 100; i++)
        name_as(&rig, valid_node(1), public_endpoint(1000 + i));
    for (size_t i = 0; i < 2 * 100; i++)
        name_as(&rig, spy_node(10 + i % 2), public_endpoint(2000 + i / 2));
    assert_int_equal(end(&rig), 32);
    for (size_t i = 0; i < 32; i++)
        assert_int_equal(rig.results[i].namers, i < 16 ? 2 : 1);
}

UNIT_TEST(answers_of_too_many_dht_nodes_are_ignored)
{
    struct rig rig;
    begin(&rig);
    for (size_t namer = 0; namer < 600; namer++)
        name(&rig, public_endpoint(1000 + namer), public_endpoint(1));
    assert_int_equal(mainline_found_nodes(rig.found), 512);
    assert_int_equal(end(&rig), 1);
    assert_int_equal(rig.results[0].namers, 512);
}

UNIT_TEST(half_of_the_reports_do_not_make_an_address_our_own)
{
    struct rig rig;
    const struct endpoint other = endpoint_at("30.0.0.1", 8400);
    begin(&rig);
    for (size_t i = 0; i < 4; i++) {
        const struct endpoint from = public_endpoint(i);
        const struct krpc_answer answer = {
            .seen_as = i < 2 ? other.address : from.address, .values = {other}, .values_count = 1};
        mainline_found_add(rig.found, &from, &answer);
    }
    assert_int_equal(end(&rig), 1);
}

UNIT_TEST(endpoint_that_a_valid_node_named_survives_a_flood_of_spies)
{
    struct rig rig;
    const struct mainline_node node = valid_node(1);
    const struct endpoint wanted = public_endpoint(2);
    begin(&rig);
    mainline_found_add(rig.found, &node.endpoint,
                       &(struct krpc_answer){.id = node.id, .values = {wanted}, .values_count = 1});
    mainline_found_add(rig.found, &node.endpoint, &(struct krpc_answer){.values_count = 0});
    name(&rig, public_endpoint(3), wanted);
    for (size_t i = 0; i < 8000; i++) {
        for (size_t spy = 4; spy < 7; spy++)
            name(&rig, public_endpoint(spy), public_endpoint(10 + i % 40));
        name(&rig, public_endpoint(4), public_endpoint(100 + i));
    }
    assert_int_equal(end(&rig), MAINLINE_RESULTS_MAX);
    assert_true(endpoint_equal(&rig.results[MAINLINE_RESULTS_MAX - 1].endpoint, &wanted));
}
