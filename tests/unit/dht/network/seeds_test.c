// Seeds that change their address. The members are behind routers, so a seed cannot dial them, and
// cannot learn its new address from them.
#include "tests/sim/crypto_model.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

static struct net_node *join(struct network_toynet *toynet, const struct network_seed *seed)
{
    struct net_node *member = net_add(toynet);
    member->is_closed_in = true;
    member->config.seeds = seed;
    member->config.seeds_count = 1;
    net_start(member);
    net_run(toynet, 120000);
    assert_int_equal(member->peers, 1);
    return member;
}

// The seed is away for so long that the member's next dial is minutes ahead.
static void move(struct net_node *seed)
{
    net_kill(seed);
    net_run(seed->toynet, 600000);
    seed->endpoint.address.bytes[1] ^= 0x40;
    net_start(seed);
}

static void assert_follows(bool has_key, bool has_address)
{
    struct network_toynet *toynet = network_toynet_new(1);
    struct net_node *seed = net_add(toynet);
    struct network_seed given = {.endpoint = seed->endpoint};
    if (has_key)
        given.key = seed->identity.dht_key;
    if (has_address)
        seed->config.public_ipv4 = seed->endpoint;
    net_start(seed);
    struct net_node *member = join(toynet, &given);
    move(seed);
    given.endpoint = seed->endpoint;
    network_add_seed(member->network, &given, toynet->now);
    net_run(toynet, 3000);
    assert_int_equal(member->peers, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_without_an_address_in_its_record_is_followed)
{
    assert_follows(true, false);
    assert_follows(false, false);
}

UNIT_TEST(seed_whose_record_has_its_old_address_is_followed)
{
    assert_follows(true, true);
    assert_follows(false, true);
}

UNIT_TEST(seed_whose_record_has_its_new_address_is_followed)
{
    struct network_toynet *toynet = network_toynet_new(2);
    struct net_node *seed = net_add(toynet);
    struct network_seed given = {seed->endpoint, seed->identity.dht_key};
    net_start(seed);
    struct net_node *member = join(toynet, &given);
    move(seed);
    network_set_mapping(seed->network, &seed->endpoint, toynet->now);
    given.endpoint = seed->endpoint;
    network_add_seed(member->network, &given, toynet->now);
    net_run(toynet, 3000);
    assert_int_equal(member->peers, 1);
    network_toynet_free(toynet);
}

int main(void)
{
    crypto_model_use(true);
    return unit_run("tests", nullptr);
}
