// Which headers the node fetches from its daemon.
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

UNIT_TEST(old_header_that_is_late_is_not_fetched_again, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    struct header_chain *headers = sharechain_headers(node->sharechain);
    struct hanging_store hanging;
    node_fixture_add_blocks(fixture, 1);
    const struct hash256 old = header_chain_best(headers)->id;
    node_fixture_add_blocks(fixture, HEADER_CHAIN_RECENT + 300);
    header_chain_keep_from(headers, INT64_MAX);
    store_end_start(node->store);
    hanging_store_hang(&hanging, node->store);
    assert_true(work_has_header(&node->mining.work, &old));
    assert_null(header_chain_find(headers, &old));
    assert_false(work_has_header(&node->mining.work, &(struct hash256){{7}}));
    hanging_store_respond(&hanging, node->store);
}
