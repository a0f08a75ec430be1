#include <stdlib.h>
#include <string.h>
#include "dht/kademlia/token.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

struct rig {
    struct seeded seeded;
    struct env env;
    struct token_keys keys;
    struct ip address;
};

static struct rig make_rig(void)
{
    static const uint8_t ipv4[4] = {192, 0, 2, 1};
    struct rig rig = {.seeded = {1}, .address = ip_v4(ipv4)};
    rig.env = seeded_env(&rig.seeded);
    token_keys_init(&rig.keys, &rig.env, (struct mono_time){});
    return rig;
}

static void rotate(struct rig *rig, int64_t ms)
{
    rig->env.context = &rig->seeded;
    token_keys_rotate(&rig->keys, &rig->env, (struct mono_time){ms});
}

UNIT_TEST(token_holds_for_its_own_address_only)
{
    struct rig rig = make_rig();
    struct ip other = rig.address;
    uint64_t token = token_make(&rig.keys, &rig.address);
    assert_true(token_is_valid(&rig.keys, &rig.address, token));
    other.bytes[3] ^= 1;
    assert_false(token_is_valid(&rig.keys, &other, token));
    assert_false(token_is_valid(&rig.keys, &rig.address, token ^ 1));
    assert_false(token_is_valid(&rig.keys, &rig.address, TOKEN_NONE));
    other = rig.address;
    other.family = IP_V6;
    assert_false(token_is_valid(&rig.keys, &other, token));
    seeded_env_clear(&rig.env);
}

UNIT_TEST(token_holds_for_one_rotation_and_not_for_two)
{
    struct rig rig = make_rig();
    uint64_t token = token_make(&rig.keys, &rig.address);
    rotate(&rig, TOKEN_PERIOD_MS - 1);
    assert_int_equal(token_make(&rig.keys, &rig.address), token);
    rotate(&rig, TOKEN_PERIOD_MS);
    assert_int_not_equal(token_make(&rig.keys, &rig.address), token);
    assert_true(token_is_valid(&rig.keys, &rig.address, token));
    rotate(&rig, 2 * TOKEN_PERIOD_MS);
    assert_false(token_is_valid(&rig.keys, &rig.address, token));
    seeded_env_clear(&rig.env);
}

UNIT_TEST(long_sleep_ends_all_tokens)
{
    struct rig rig = make_rig();
    uint64_t token = token_make(&rig.keys, &rig.address);
    rotate(&rig, 2 * TOKEN_PERIOD_MS);
    assert_false(token_is_valid(&rig.keys, &rig.address, token));
    seeded_env_clear(&rig.env);
}
