// Peers that misbehave. Strangers get no answer, members are banned with a reason in the log, and
// the honest nodes go on. tests/unit/dht has the many ways to attack the network alone.
#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"
#include "node/io/net/tcp.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/scenes/network/cluster.h"

#define VICTIM     1
#define NONCE_AT   76 // in a header
#define PIECE_SIZE 65536

struct intruder {
    struct world *world;
    struct net_loop *loop;
    struct net_connection *connection; // nullptr after its end
    struct membership membership;
    struct identity identity;
    struct transport *transport; // nullptr: it sends raw bytes
    size_t bytes_received;
    bool is_forger;
    bool was_told_banned;
};

static void flush(struct intruder *intruder)
{
    struct buffer out = buffer_init(SIZE_MAX);
    while (transport_has_output(intruder->transport))
        transport_pull(intruder->transport, &out, PIECE_SIZE, net_loop_now(intruder->loop));
    if (intruder->connection != nullptr)
        net_connection_write(intruder->connection, out.data, out.size);
    buffer_clear(&out);
}

static void say(struct intruder *intruder, const struct peer_message *message)
{
    struct buffer out = buffer_init(SIZE_MAX);
    peer_message_encode(message, &out);
    transport_send(intruder->transport, TRANSPORT_LANE_URGENT, (uint8_t)message->type, out.data,
                   out.size);
    buffer_clear(&out);
}

// Returns each share with another nonce, and therefore without work.
static void forge(struct intruder *intruder, const struct peer_message *heard)
{
    if (heard->type == PEER_HAVE)
        say(intruder, &(struct peer_message){.type = PEER_WANT, .ids = heard->ids});
    if (heard->type != PEER_SHARE && heard->type != PEER_LINK)
        return;
    uint8_t *share = memory_copy(heard->share.data, heard->share.size);
    uint8_t *header = share + (share[0] > 1 ? 2 : 1); // after the version, and its flags
    struct hash256 hash;
    do { // links are cheap here, so some nonces would make one
        header[NONCE_AT]++;
        hash = sha256d(header, HEADER_SIZE);
    } while (hash.bytes[sizeof(hash.bytes) - 1] < 0x80);
    say(intruder, &(struct peer_message){.type = PEER_SHARE, .share = {share, heard->share.size}});
    free(share);
}

static void on_message(void *context, uint8_t type, const uint8_t *data, size_t size, struct now)
{
    struct intruder *intruder = context;
    struct peer_message heard;
    if (!peer_message_decode(type, data, size, &heard))
        return;
    if (heard.type == PEER_BYE)
        intruder->was_told_banned = heard.bye == PEER_BYE_BANNED;
    else if (intruder->is_forger)
        forge(intruder, &heard);
}

static void on_opened(void *, const struct node_record *, struct now)
{
}

static bool on_announced(void *, const struct transport_announcement *)
{
    return true;
}

static void on_transport_closed(void *, enum transport_close, struct now)
{
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct intruder *intruder = context;
    intruder->bytes_received += size;
    if (intruder->transport == nullptr)
        return;
    transport_receive(intruder->transport, data, size, net_loop_now(intruder->loop));
    flush(intruder);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    ((struct intruder *)context)->connection = nullptr;
}

static void intruder_free(void *context)
{
    struct intruder *intruder = context;
    net_loop_free(intruder->loop);
    if (intruder->transport != nullptr)
        transport_free(intruder->transport);
    free(intruder);
}

// Connected, and has sent nothing yet.
static struct intruder *intruder_new(struct shoal *victim, const char *host)
{
    static const struct net_connection_events events = {.received = on_received,
                                                        .closed = on_closed};
    const struct net_connect_options options = {
        .host = host_ip(shoal_host(victim)), .port = SHOAL_PEER_PORT, .send_bytes_max = 1 << 24};
    struct world *world = shoal_world(victim);
    struct intruder *intruder = memory_new(1, sizeof(*intruder));
    intruder->world = world;
    intruder->loop = host_loop(world_host(world, host));
    intruder->membership = (struct membership){.pool_id = shoal_pool(victim)->id,
                                               .puzzle_bits = IDENTITY_PUZZLE_BITS_TEST};
    intruder->connection = net_connect(intruder->loop, &options, &events, intruder);
    world_at_end(world, intruder_free, intruder);
    world_advance(world, 2 * WORLD_DELAY);
    return intruder;
}

// Tries the handshake with its identity and membership, and says hello.
static void shake_hands(struct intruder *intruder, struct shoal *victim)
{
    static const struct transport_events events = {on_opened, on_message, on_announced,
                                                   on_transport_closed};
    const struct env *env = world_env(intruder->world);
    struct now now = net_loop_now(intruder->loop);
    struct error error;
    struct identity of_victim;
    struct node_record record;
    assert_int_equal(identity_file_read(world_text(shoal_world(victim), "%s/" IDENTITY_FILE_NAME,
                                                   shoal_data(victim)),
                                        nullptr, IDENTITY_PUZZLE_BITS_TEST, &of_victim, &error),
                     IDENTITY_FILE_READ);
    record_init(&record, &intruder->identity, &intruder->membership, 1, now.wall);
    record_sign(&record, &intruder->identity);
    struct buffer encoded = buffer_init(RECORD_SIZE_MAX);
    record_encode(&record, &encoded);
    const struct transport_config config = {.env = env,
                                            .membership = &intruder->membership,
                                            .identity = &intruder->identity,
                                            .peer = &of_victim.transport_key,
                                            .record = encoded.data,
                                            .record_size = encoded.size,
                                            .events = &events,
                                            .context = intruder};
    intruder->transport = transport_new(&config, now);
    buffer_clear(&encoded);
    say(intruder, &(struct peer_message){.type = PEER_HELLO, .version = PEER_VERSION});
    flush(intruder);
    world_advance(intruder->world, SECOND);
}

// The same with a new identity.
static void greet(struct intruder *intruder, struct shoal *victim)
{
    identity_begin(&intruder->identity, world_env(intruder->world));
    assert_true(identity_search(&intruder->identity, IDENTITY_PUZZLE_BITS_TEST, 1 << 20));
    shake_hands(intruder, victim);
}

static struct intruder *member_new(struct cluster *cluster)
{
    struct intruder *intruder = intruder_new(cluster->nodes[VICTIM], "intruder");
    greet(intruder, cluster->nodes[VICTIM]);
    assert_int_equal(node_peers(cluster->nodes[VICTIM]), cluster->count);
    return intruder;
}

static void assert_shares_reach_all(struct cluster *cluster)
{
    const char *link = rig_submit(cluster->rigs[0], SHARE_LINK);
    world_advance(cluster->scene.world, SECOND);
    for (size_t i = 0; i < cluster->count; i++)
        assert_true(node_credits(cluster->nodes[i], link));
}

static void assert_banned(struct cluster *cluster, struct intruder *intruder, const char *reason)
{
    struct shoal *victim = cluster->nodes[VICTIM];
    world_until(intruder->world, intruder->connection == nullptr, 10 * SECOND);
    assert_true(intruder->was_told_banned);
    assert_int_equal(shoal_logged(victim, "peer banned"), 1);
    assert_contains(strstr(shoal_log(victim), "peer banned"), reason);
    assert_shares_reach_all(cluster);
    cluster_await_mesh(cluster, 0);
    assert_int_equal(shoal_logged(cluster->nodes[0], "peer banned"), 0);
    assert_int_equal(shoal_logged(cluster->nodes[2], "peer banned"), 0);
}

WORLD_TEST(strangers_get_no_byte_and_the_log_counts_them)
{
    uint8_t garbage[PIECE_SIZE];
    struct cluster cluster = cluster_begin(world, 3);
    struct shoal *victim = cluster.nodes[VICTIM];
    struct intruder *strangers[] = {intruder_new(victim, "loud"), intruder_new(victim, "slow"),
                                    intruder_new(victim, "foreign")};
    env_random_bytes(world_env(world), garbage, sizeof(garbage));
    net_connection_write(strangers[0]->connection, garbage, sizeof(garbage));
    net_connection_write(strangers[1]->connection, garbage, 1);
    strangers[2]->membership.pool_id.bytes[0] ^= 1;
    greet(strangers[2], victim);
    assert_true(integer_at(shoal_ask(victim, "peers"), "half_open") > 0);
    assert_shares_reach_all(&cluster);
    world_advance(world, 2 * MINUTE);
    for (size_t i = 0; i < 3; i++) {
        assert_null(strangers[i]->connection);
        assert_int_equal(strangers[i]->bytes_received, 0);
    }
    assert_int_equal(integer_at(shoal_ask(victim, "peers"), "half_open"), 0);
    assert_contains(shoal_log(victim), "inbound connections refused");
    cluster_await_agreement(&cluster, 0);
}

WORLD_TEST(private_pool_answers_only_a_handshake_with_its_secret)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "secret = %s",
                    "abababababababababababababababababababababababababababababababab");
    scene_start(&scene);
    static const uint8_t secrets[] = {0, 0xcd, 0xab};
    for (size_t i = 0; i < 3; i++) {
        struct intruder *intruder = intruder_new(scene.node, "intruder");
        intruder->membership.is_private = secrets[i] != 0;
        memset(intruder->membership.secret, secrets[i], MEMBERSHIP_SECRET_SIZE);
        greet(intruder, scene.node);
        assert_int_equal(intruder->bytes_received > 0, secrets[i] == 0xab);
    }
}

WORLD_TEST(members_that_come_and_go_do_not_fill_the_log_or_hide_a_ban)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 200; i++) {
        struct intruder *visitor = intruder_new(scene.node, "visitor");
        greet(visitor, scene.node);
        net_connection_close(visitor->connection);
        visitor->connection = nullptr;
    }
    world_advance(world, SECOND);
    size_t lines =
        shoal_logged(scene.node, "peer connected") + shoal_logged(scene.node, "peer disconnected");
    assert_in_range(lines, 150, 200);
    assert_in_range(shoal_logged(scene.node, "phase="), 1, 200);
    assert_true(shoal_logged(scene.node, "left_out=") > 0);

    struct intruder *intruder = intruder_new(scene.node, "intruder");
    greet(intruder, scene.node);
    transport_send(intruder->transport, TRANSPORT_LANE_URGENT, PEER_HELLO, "x", 1);
    flush(intruder);
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(scene.node, "peer banned"), 1);
    assert_null(strstr(strstr(shoal_log(scene.node), "peer banned"), "address=-"));
}

WORLD_TEST(member_that_floods_is_banned)
{
    struct cluster cluster = cluster_begin(world, 3);
    struct intruder *intruder = member_new(&cluster);
    for (int round = 0; round < 100 && intruder->connection != nullptr; round++) {
        for (int i = 0; i < 1000; i++)
            say(intruder, &(struct peer_message){.type = i % 2 == 0 ? PEER_CHOKE : PEER_UNCHOKE});
        flush(intruder);
        world_advance(world, 100);
    }
    assert_banned(&cluster, intruder, "sent too many messages");
}

WORLD_TEST(member_that_announces_impossible_shares_is_banned)
{
    struct hash256 id;
    struct cluster cluster = cluster_begin(world, 3);
    struct intruder *intruder = member_new(&cluster);
    memset(id.bytes, 0xff, sizeof(id.bytes));
    for (; id.bytes[0] > 0 && intruder->connection != nullptr; id.bytes[0]--) {
        say(intruder, &(struct peer_message){.type = PEER_HAVE, .ids = {id.bytes, sizeof(id)}});
        flush(intruder);
        world_advance(world, 100);
    }
    assert_banned(&cluster, intruder, "announced an id that cannot be a share");
}

WORLD_TEST(member_that_forges_shares_is_banned)
{
    struct cluster cluster = cluster_begin(world, 3);
    scene_wake_pool(&cluster.scene);
    struct intruder *intruder = member_new(&cluster);
    intruder->is_forger = true;
    for (int i = 0; i < 20 && intruder->connection != nullptr; i++) {
        rig_submit(cluster.rigs[0], SHARE_GRAIN);
        world_advance(world, SECOND);
    }
    assert_banned(&cluster, intruder, "sent an invalid share");
}

// An identity for a main chain takes seconds of work, so these were made beforehand.
static struct identity solved_identity(size_t index)
{
    static const char *const files[] = {
        "73686f616c6b65790175ab768a7721b1ad980bdd2621caa56ad4bef4ea24cc50ea75f6634db8bc22e0"
        "55c371273924dd10ffb1e838ef3991832e33c6359f9980f68e0ebd89c979b82a6c9a233d6788429c57"
        "ea42a290795131212346823bff7233fc491b6b8e284eec1dc8d412d2536de1f1ade53b8cfa18f3",
        "73686f616c6b6579014030213908463b8c3b090510421b5bb49b7984f6a944c80792da6a1632482ccd"
        "6fc52acc15016c5a7eb9fa7f3306cc832e4a38d80ab54b16ba542d83f67539bc11290d83bcebca28ca"
        "0cc2708f4071668fb2b05d541c176e5af383ebc733202061fbb32da7b968f93e55f32c2c722990",
        "73686f616c6b657901d77bd6c9d5db0af9690195492c051bd686accefcc7564d0503c6d70240dcbf37"
        "b4000d4322845788d699d7ff1b2d3bcd06c5025fb57b0cb1f542edbb08726f22a5d922493c7a52eb75"
        "9a31fb07479fbc4b62a94b73d87b3a2ada9bae25b1d36190b17cd4ede3a2680c840a5a31bfc597"};
    uint8_t bytes[IDENTITY_KEY_FILE_SIZE];
    struct identity identity;
    assert_true(hex_decode(files[index], 2 * sizeof(bytes), bytes, sizeof(bytes)));
    assert_int_equal(identity_decode(bytes, sizeof(bytes), IDENTITY_PUZZLE_BITS, &identity),
                     IDENTITY_OK);
    return identity;
}

static struct shoal *add_public_node(struct world *world, const char *name)
{
    struct pool pool;
    assert_true(pool_built_in_find("litecoin", &pool));
    struct shoal *node = shoal_new(world, name, &pool);
    shoal_configure(node, "first-node =\npool = litecoin\nrendezvous = 0\nseed = victim\n"
                          "daemon = http://127.0.0.1:9332");
    shoal_give_identity(node);
    return node;
}

static struct intruder *come_from_exit(struct shoal *victim, size_t identity)
{
    struct intruder *intruder = intruder_new(victim, "tor");
    intruder->membership.puzzle_bits = IDENTITY_PUZZLE_BITS;
    intruder->identity = solved_identity(identity);
    shake_hands(intruder, victim);
    return intruder;
}

// Only pools of main chains ban addresses.
WORLD_TEST(ban_of_an_exit_address_leaves_the_node_that_was_connected_from_it)
{
    struct error error;
    struct shoal *victim = add_public_node(world, "victim");
    struct shoal *honest = add_public_node(world, "honest");
    const struct identity hidden = solved_identity(0);
    assert_true(identity_file_write(
        world_text(shoal_world(honest), "%s/" IDENTITY_PROXY_FILE_NAME, shoal_data(honest)),
        &hidden, &error));
    shoal_configure(honest, "proxy = %s", socks_proxy_url(socks_proxy_new(world, "tor")));
    shoal_start(victim);
    shoal_start(honest);
    world_until(world, node_peers(victim) == 1, MINUTE);

    struct intruder *intruder = come_from_exit(victim, 1);
    assert_int_equal(node_peers(victim), 2);
    transport_send(intruder->transport, TRANSPORT_LANE_URGENT, PEER_HELLO, "x", 1);
    flush(intruder);
    world_advance(world, MINUTE);
    assert_true(intruder->was_told_banned);
    assert_null(come_from_exit(victim, 2)->connection);
    assert_int_equal(node_peers(victim), 1);
    assert_int_equal(shoal_logged(honest, "peer disconnected"), 0);

    shoal_stop(honest);
    world_until(world, node_peers(victim) == 0, MINUTE);
    shoal_start(honest);
    world_until(world, node_peers(victim) == 1, MINUTE);
}
