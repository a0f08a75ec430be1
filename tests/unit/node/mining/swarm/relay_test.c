// The moment at which the swarm starts to time a relay. A world cannot show it, because its turns
// take no time.
#include <stdio.h>
#include "node/mining/swarm/state.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

static bool has_network(void *context)
{
    const struct swarm *swarm = context;
    return swarm->network != nullptr;
}

// The engine writes a block at once, so the end of the turn would time some later message.
UNIT_TEST(found_block_is_timed_before_its_turn_ends, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct swarm *swarm = fixture->node.mining.swarm;
    struct test_folder data = test_folder_new();
    snprintf(fixture->config.data, sizeof(fixture->config.data), "%s", data.path);
    fixture->config.is_first_node = true;
    fixture->config.peer_outbound = 8;
    node_fixture_grow(fixture, 10, 5);
    const struct hash256 id = node_fixture_find_block(fixture);
    assert_true(swarm_open(swarm, &fixture->error));
    assert_true(test_loop_run_until(fixture->node.loop, has_network, swarm, 60000));

    struct swarm_stream stream = {.swarm = swarm, .number = 7};
    map_set_number(swarm->streams, stream.number, &stream);
    swarm->peers[0].number = stream.number;
    swarm->has_own_share = true;
    swarm_block_found(swarm, &id, &(struct chain_block){COIN_OWN, id.bytes, sizeof(id.bytes)});
    uint32_t owed = stream.shares_owed;
    swarm_flush(swarm);
    swarm->peers[0].number = 0;
    map_remove_number(swarm->streams, stream.number);
    test_folder_remove(&data);
    assert_int_equal(owed, 1);
    assert_int_equal(stream.shares_owed, 1); // and only once
}
