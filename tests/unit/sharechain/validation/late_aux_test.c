// Which grains count as dropped when a link includes them too late for auxiliary credit.
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define LATE_BLOCKS    6
#define DOUBLING_LINKS 25 // a second apart, they more than double the work of a link

static void add_links(struct sharechain *chain, struct maker_spec *spec, unsigned count)
{
    struct made_share link;
    spec->want = MAKER_LINK;
    for (unsigned i = 0; i < count; i++) {
        spec->now.ms += 1000;
        assert_true(maker_share(chain, spec, &link));
        assert_int_equal(maker_add(chain, &link, SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&link);
    }
}

// The grain follows `before` links, and `without` further links leave it out.
static enum share_credit late_credit(unsigned before, unsigned without)
{
    struct maker_random random;
    struct env env;
    struct aux_chain aux_chain;
    struct pool pool;
    struct pool_error error;
    struct made_share grain;
    maker_env_init(&env, &random, 1);
    maker_merged_pool(&pool, &aux_chain);
    pool.easiest_bits = 0x2007ffff;
    assert_true(pool_finish(&pool, &error));
    struct sharechain *chain = sharechain_new(&env, &pool, nullptr, nullptr);
    struct header_chain *headers = sharechain_headers(chain);
    struct maker_spec spec = {.prev = header_chain_best(headers)->id,
                              .now = {1000 * (int64_t)pool.genesis_time},
                              .script = maker_script(1),
                              .aux_script = maker_aux_script(1)};
    add_links(chain, &spec, before);
    spec.want = MAKER_GRAIN;
    assert_true(maker_share(chain, &spec, &grain));
    add_links(chain, &spec, without);
    assert_int_equal(maker_add(chain, &grain, SHARECHAIN_OWN), VERDICT_VALID);
    for (unsigned i = 0; i < LATE_BLOCKS; i++) {
        uint8_t header[HEADER_SIZE];
        maker_header(chain, header_chain_best(headers), pool.genesis_time, i, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    }
    spec.prev = header_chain_best(headers)->id;
    add_links(chain, &spec, 1);
    enum share_credit credit = sharechain_share_credit(chain, &grain.id);
    made_share_clear(&grain);
    sharechain_free(chain);
    maker_env_clear(&env);
    return credit;
}

UNIT_TEST(pool_below_its_easiest_target_drops_no_grain_by_rare_links)
{
    assert_int_equal(late_credit(1, 0), SHARE_CREDIT_FULL);
    assert_int_equal(late_credit(1, 1), SHARE_CREDIT_FULL);
}

UNIT_TEST(grain_that_two_links_leave_out_is_dropped)
{
    assert_int_equal(late_credit(1, 2), SHARE_CREDIT_NO_AUX);
}

UNIT_TEST(pause_at_a_raised_target_is_no_excuse)
{
    assert_int_equal(late_credit(DOUBLING_LINKS, 0), SHARE_CREDIT_NO_AUX);
}
