#include <string.h>
#include "dht/mainline/saved.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"

static void add(struct mainline_saved *saved, struct mainline_node node)
{
    mainline_saved_add(saved, &node);
}

static bool has(const struct mainline_saved *saved, size_t number)
{
    const struct endpoint endpoint = public_endpoint(number);
    for (size_t i = 0; i < saved->count; i++) {
        if (endpoint_equal(&saved->nodes[i].node.endpoint, &endpoint))
            return true;
    }
    return false;
}

UNIT_TEST(silent_nodes_go_first_then_spies_then_the_oldest)
{
    struct mainline_saved saved = {};
    const struct endpoint silent = public_endpoint(30);
    for (size_t i = 0; i < 64; i++)
        add(&saved, i == 20 ? spy_node(i) : valid_node(i));
    mainline_saved_miss(&saved, &silent);
    assert_true(has(&saved, 30));
    add(&saved, valid_node(100));
    assert_true(!has(&saved, 30) && has(&saved, 20));
    add(&saved, valid_node(101));
    assert_true(!has(&saved, 20) && has(&saved, 0));
    add(&saved, spy_node(102));
    assert_false(has(&saved, 102));
    add(&saved, valid_node(0));
    add(&saved, valid_node(103));
    assert_true(has(&saved, 0) && !has(&saved, 1) && has(&saved, 103));
    assert_int_equal(saved.count, 64);
}

UNIT_TEST(loading_keeps_one_node_per_network_and_no_private_one)
{
    struct mainline_saved saved = {.scope = MAINLINE_TEST}, loaded = {};
    struct buffer out = buffer_init(MAINLINE_SAVED_SIZE_MAX);
    add(&saved, (struct mainline_node){.endpoint = endpoint_at("127.0.0.1", 6881)});
    add(&saved, (struct mainline_node){.endpoint = endpoint_at("20.0.1.200", 6881)});
    add(&saved, valid_node(1));
    assert_int_equal(saved.count, 3);
    mainline_saved_encode(&saved, &out);
    assert_false(mainline_saved_decode(&loaded, out.data, out.size - 1));
    assert_int_equal(loaded.count, 0);
    assert_true(mainline_saved_decode(&loaded, out.data, out.size));
    assert_true(loaded.count == 1 && has(&loaded, 1) && loaded.nodes[0].is_valid);
    buffer_clear(&out);
}

UNIT_TEST(node_that_changes_to_an_invalid_id_loses_its_standing)
{
    struct mainline_saved saved = {};
    add(&saved, valid_node(1));
    add(&saved, spy_node(1));
    assert_true(saved.count == 1 && !saved.nodes[0].is_valid);
}
