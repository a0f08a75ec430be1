// The limits of a share-chain's tables: scripts, waiting bodies, shares that are blocks, the
// window.
#include <string.h>
#include "node/base/limits.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

// Taproot: too long to be its own key. The scripts differ only in their last bytes.
static struct script long_script(uint32_t i)
{
    struct script script = {.size = 34, .bytes = {0x51, 0x20}};
    memcpy(script.bytes + 30, &i, sizeof(i));
    return script;
}

static uint32_t hold(struct sharechain *chain, struct script script)
{
    uint32_t index = script_index(chain, &script, false);
    script_hold(chain, index);
    return index;
}

// Credits name a script by its index, so a wrong one pays another miner.
VERSION_TEST(index_of_a_script_is_reused_only_after_its_last_use, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.b.chain;
    for (uint32_t i = 0; i < 600; i++)
        assert_int_equal(hold(chain, long_script(i)), i);
    assert_int_equal(hold(chain, long_script(7)), 7);
    script_release(chain, 7);
    script_release(chain, 500);
    assert_int_equal(hold(chain, maker_script(1)), 500);
    assert_int_equal(hold(chain, maker_script(2)), 600);
    for (uint32_t i = 0; i < 600; i++) {
        const struct script script = long_script(i);
        assert_int_equal(script_find(chain, &script, false, &(uint32_t){}), i != 500);
        assert_int_equal(script_equal(&chain->scripts[i].script, &script), i != 500);
    }
    pair_close(&pair);
}

VERSION_TEST(own_bodies_stay_even_above_the_limit_of_all_sources, 3)
{
    static const uint8_t bodies[][1 + 32] = {{1, 1}, {1, 2}};
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.b.chain;
    sharechain_add_body(chain, bodies[0], sizeof(bodies[0]), SHARECHAIN_OWN);
    chain->held_bytes += LIMIT_PENDING_BYTES; // as during the load of a large store
    sharechain_add_body(chain, bodies[1], sizeof(bodies[1]), 5);
    chain->held_bytes -= LIMIT_PENDING_BYTES;
    for (size_t i = 0; i < 2; i++) {
        struct hash256 root = body_root(bodies[i], sizeof(bodies[i]));
        assert_int_equal(map_find(chain->bodies, &root) != nullptr, i == 0);
    }
    pair_close(&pair);
}

VERSION_TEST(reader_of_blocks_that_is_behind_pruning_continues_at_the_oldest_one, 3)
{
    struct pair pair;
    struct hash256 oldest, next;
    uint64_t cursor = 0;
    pair_open(&pair, state, 1);
    struct block_shares *list = &pair.a.chain->block_shares;
    assert_true(sharechain_next_block_share(pair.a.chain, COIN_OWN, &cursor, &oldest));
    list->dropped += 100; // as if that many had come before
    assert_true(sharechain_next_block_share(pair.a.chain, COIN_OWN, &cursor, &next));
    assert_true(hash_equal(&next, &oldest));
    assert_int_equal(cursor, 101);
    pair_close(&pair);
}

VERSION_TEST(window_of_more_work_than_a_number_holds_takes_all_links, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct header_node tip = *header_chain_anchor(sharechain_headers(pair.a.chain));
    pair.pool.chain = chain_params_by_name("bitcoin");        // the bits of devchain never change
    tip.bits = tip.period_bits = tip.usual_bits = 0x03000002; // a target of 2
    const struct u256 wanted = sharechain_window_wanted(pair.a.chain, &tip), most = u256_max();
    assert_int_equal(u256_compare(&wanted, &most), 0);
    pair_close(&pair);
}
