#include "sharechain/chain/breakdown.h"
#include "sharechain/state.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

// A link of this miner, and then a block.
static struct hash256 mine(struct sharechain *chain, uint32_t miner)
{
    const struct header_node *prev = header_chain_best(sharechain_headers(chain));
    uint32_t time = sharechain_pool(chain)->genesis_time + 30 * (sharechain_tip_height(chain) + 1);
    const struct maker_spec spec = {.prev = prev->id,
                                    .now = {(int64_t)time * 1000},
                                    .script = maker_script(miner),
                                    .want = MAKER_LINK};
    struct made_share made;
    uint8_t header[HEADER_SIZE];
    assert_true(maker_share(chain, &spec, &made));
    assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
    maker_header(chain, prev, time, 0, header);
    assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    return made.id;
}

UNIT_TEST(tally_in_steps_equals_the_window_while_new_miners_arrive)
{
    struct pool pool;
    struct env env;
    struct maker_random random;
    struct store *store = store_memory_new();
    struct breakdown_tally tally = {.coin = COIN_OWN};
    struct breakdown made;
    struct window_view window;
    maker_pool(&pool, 30, 8);
    maker_env_init(&env, &random, 1);
    struct sharechain *chain = sharechain_new(&env, &pool, store, nullptr);
    assert_int_equal(breakdown_tally_step(&tally, chain, 1, &made), TALLY_IMPOSSIBLE);
    for (uint32_t i = 0; i < 30; i++)
        tally.share = mine(chain, i % 3);
    // A chain that replaces this one numbers its scripts anew, so the tally must begin again.
    assert_int_equal(breakdown_tally_step(&tally, chain, 1, &made), TALLY_STEPPED);
    chain->last_record += (uint64_t)1 << GENERATION_SHIFT;
    uint32_t steps = 1;
    while (breakdown_tally_step(&tally, chain, 1, &made) == TALLY_STEPPED)
        mine(chain, 100 + steps++);

    assert_true(sharechain_share_window(chain, &tally.share, &window));
    assert_int_equal(steps, window.links_count);
    assert_int_equal(made.last_link, window.epoch_height);
    assert_int_equal(u256_compare(&made.work, &window.sum), 0);
    assert_int_equal(made.lines_count, 3);
    for (size_t i = 0; i < made.lines_count; i++) {
        struct script_weights weights;
        assert_true(
            sharechain_script_weights(chain, &made.lines[i].script, &window.epoch, &weights));
        assert_int_equal(u256_compare(&made.lines[i].work, &weights.window), 0);
    }
    breakdown_clear(&made);
    breakdown_tally_clear(&tally);
    sharechain_free(chain);
    store_close(store);
    maker_env_clear(&env);
}
