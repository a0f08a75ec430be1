// Access to stored records, and set-ups that several tests of this folder share.
#ifndef SHOAL_TESTS_UNIT_SHARECHAIN_HISTORY_RECORDS_H
#define SHOAL_TESTS_UNIT_SHARECHAIN_HISTORY_RECORDS_H

#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/unit/sharechain/history_fixture.h"

// A key of two 32-bit numbers, such as a serial number and a height. `bytes` holds it.
static inline struct bytes_view key_of(uint8_t bytes[RECORD_KEY_SIZE], uint64_t high, uint64_t low)
{
    persist_key(high << 32 | low, bytes);
    return (struct bytes_view){bytes, RECORD_KEY_SIZE};
}

// The caller clears it.
static inline struct buffer value_of(struct port_node *node, enum record_kind kind,
                                     struct bytes_view key)
{
    struct buffer value = buffer_init(SIZE_MAX);
    assert_int_equal(record_get(node->store, kind, key, &value), FOUND_YES);
    return value;
}

static inline struct bytes_view first_bytes(const struct buffer *value, size_t size)
{
    return (struct bytes_view){value->data, size};
}

// `b` has a link of its own, and half of the chain of `a` beside it.
static inline void open_with_other_chain(struct pair *pair, void **state)
{
    pair_open(pair, state, 1);
    port_node_give_headers(&pair->b, &pair->a);
    port_node_grow(&pair->b, &(struct port_growth){.links = 1, .seconds = 1, .scripts = 1},
                   &pair->clock_s);
    pair->b.port->wants_whole_proof = true;
    pair->sync.links_max = 6;
    assert_true(port_sync_run(&pair->sync));
    assert_int_equal(sharechain_tip_height(sharechain_other(pair->b.chain)), 6);
}

static inline int close_pruned(void **state)
{
    pair_close(*state);
    test_free(*state);
    return 0;
}

#endif
