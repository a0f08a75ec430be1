// An upgrade that comes later than expected, on the real chain of Bitcoin Cash, whose bits follow
// ASERT.
#include "node/mining/daemons/agreement.h"
#include "node/mining/work/daemon_mint.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define SLOW_SUBSIDY 312500000

struct scene {
    struct node_core core;
    struct agreement agreement;
    struct header_chain *of_daemon;
};

static struct header next_header(const struct header_chain *headers)
{
    const struct header_node *tip = header_chain_best(headers);
    struct header header = {.version = 0x20000000, .prev = tip->id, .time = tip->time + 600};
    header.bits = header_chain_required_bits(headers, tip, header.time);
    return header;
}

// Returns the pool's verdict on the daemon's new block.
static enum verdict mine(struct scene *scene)
{
    uint8_t bytes[HEADER_SIZE];
    const struct header header = next_header(scene->of_daemon);
    header_encode(&header, bytes);
    assert_int_equal(header_chain_add(scene->of_daemon, bytes, &header_pow_checked), VERDICT_VALID);
    return sharechain_add_hashed_header(scene->core.sharechain, bytes, &header_pow_checked);
}

// The caller releases the template.
static struct block_template *judge(struct scene *scene, const struct header_chain *headers)
{
    const struct header_node *tip = header_chain_best(headers);
    const struct header header = next_header(headers);
    struct block_template *made = block_template_new_empty(
        scene->core.pool->chain, tip->pace, &header, tip->height + 1, tip->median_time + 1);
    made->is_provisional = false;
    agreement_judge(&scene->agreement, &scene->core, nullptr, made);
    return made;
}

static void assert_solo_by_its_rules(struct scene *scene, uint64_t subsidy)
{
    struct mint *mint;
    struct block_template *made = judge(scene, scene->of_daemon);
    const struct mint_spec spec = {.now = {made->time * INT64_C(1000)}, .is_alone = true};
    assert_int_equal(scene->agreement.state, AGREEMENT_DIFFERS);
    assert_int_equal(daemon_mint(scene->core.sharechain, spec, made, &mint), MINT_OK);
    assert_true(mint->is_alone);
    assert_int_equal(mint->header_bits, made->bits);
    assert_int_equal(mint->coinbase_value, subsidy);
    assert_in_range(made->time, mint->header_time_min, mint->header_time_max);
    mint_release(mint);
    block_template_release(made);
}

UNIT_TEST(daemon_with_a_later_upgrade_differs_on_u_and_from_its_first_fast_block_on)
{
    struct env env;
    struct maker_random random;
    struct pool pool;
    maker_env_init(&env, &random, 7);
    assert_true(pool_built_in_find("bitcoincash", &pool));
    struct pool old_pool = pool;
    struct chain_params rules = *pool.chain, old_rules = rules;
    rules.fast_time = pool.genesis_time + 2 * 86400; // saves months of headers
    pool.chain = &rules;
    old_rules.fast_time = rules.fast_time + 86400;
    old_pool.chain = &old_rules;
    struct store *store = store_memory_new();
    struct sharechain *chain = sharechain_new(&env, &pool, store, &(struct sharechain_events){});
    struct scene scene = {.core = {.pool = &pool, .sharechain = chain},
                          .of_daemon = header_chain_new(&env, &old_pool, nullptr)};
    while (header_chain_best(scene.of_daemon)->median_time < pool.chain->fast_time) {
        block_template_release(judge(&scene, scene.of_daemon));
        assert_int_equal(scene.agreement.state, AGREEMENT_SAME);
        assert_int_equal(mine(&scene), VERDICT_VALID);
    }
    assert_solo_by_its_rules(&scene, SLOW_SUBSIDY);
    while (!pace_is_set(header_chain_best(scene.of_daemon)->pace)) {
        assert_int_equal(mine(&scene), VERDICT_VALID);
        block_template_release(judge(&scene, scene.of_daemon));
        assert_int_equal(scene.agreement.state == AGREEMENT_DIFFERS,
                         pace_is_set(header_chain_best(scene.of_daemon)->pace));
    }
    for (int i = 0; i < 20; i++) {
        assert_solo_by_its_rules(&scene, SLOW_SUBSIDY / 10);
        assert_int_equal(mine(&scene), VERDICT_INVALID);
    }
    // As after a restart.
    scene.agreement = (struct agreement){.refused_tip = header_chain_best(scene.of_daemon)->id};
    assert_solo_by_its_rules(&scene, SLOW_SUBSIDY / 10);

    struct block_template *slow = judge(&scene, sharechain_headers(chain));
    assert_int_equal(scene.agreement.state, AGREEMENT_SAME);
    slow->coinbase_value--;
    agreement_judge(&scene.agreement, &scene.core, nullptr, slow);
    assert_int_equal(scene.agreement.state, AGREEMENT_DIFFERS);
    block_template_release(slow);
    header_chain_free(scene.of_daemon);
    sharechain_free(chain);
    store_close(store);
    maker_env_clear(&env);
}
