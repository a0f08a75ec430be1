// Knocks: which ones a node answers, and what it believes of the answers to its own.
#include <sodium.h>
#include "dht/kademlia/datagram.h"
#include "tests/support/dht_toynet.h"
#include "tests/support/unit.h"

// A node, and an address outside the toynet at which the test plays another one.
struct door {
    struct dht_toynet *toynet;
    struct toynet_node *node;
    struct identity stranger;
    struct endpoint outside;
    struct pair_key key;
};

static struct dht_stats stats_of(const struct toynet_node *node)
{
    struct dht_stats stats;
    dht_stats(node->dht, &stats);
    return stats;
}

static struct endpoint outside(unsigned number)
{
    const uint8_t bytes[4] = {99, (uint8_t)(number >> 8), (uint8_t)number, 1};
    return (struct endpoint){ip_v4(bytes), 8400};
}

static struct door door_open(bool is_private)
{
    struct door door = {.toynet = toynet_new(1), .outside = outside(0)};
    door.toynet->membership.is_private = is_private;
    door.toynet->membership.secret[0] = is_private;
    door.node = toynet_add_idle(door.toynet);
    simulated_identity(&door.stranger, &door.toynet->env);
    knock_key_derive(&door.toynet->membership, &door.key);
    return door;
}

// Returns the size of the answer, 0 if there is none.
static size_t deliver(struct door *door, const struct datagram_head *head,
                      const struct buffer *message, size_t size_min)
{
    uint8_t bytes[DATAGRAM_SIZE_MAX];
    const struct datagram_sealing sealing = {&door->key, &door->toynet->env, size_min};
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    assert_true(datagram_seal(head, &sealing, message->data, message->size, &out));
    door->toynet->stray_size = 0;
    toynet_inject(door->node, &door->outside, bytes, out.size);
    return door->toynet->stray_size;
}

static size_t knock(struct door *door, unsigned method, size_t size)
{
    uint8_t bytes[MESSAGE_SIZE_MAX];
    const struct dht_request request = {.method = method, .flags = DHT_WANTS_RECORD};
    const struct datagram_head head = {.kind = DATAGRAM_KNOCK,
                                       .sign_key = door->stranger.sign_key,
                                       .pow_nonce = door->stranger.pow_nonce,
                                       .dht_key = door->stranger.dht_key};
    struct buffer message = buffer_init_fixed(bytes, sizeof bytes);
    dht_request_encode(&request, &message);
    return deliver(door, &head, &message, size);
}

// Answers the node's last datagram with the record of `owner`.
static size_t answer(struct door *door, const struct identity *owner)
{
    uint8_t bytes[MESSAGE_SIZE_MAX], record_bytes[RECORD_SIZE_MAX];
    struct datagram_head head;
    struct node_record record;
    assert_true(datagram_head_decode(door->toynet->stray, door->toynet->stray_size, &head));
    head.kind = DATAGRAM_ANSWER;
    record_init(&record, owner, &door->toynet->membership, 1, door->toynet->now.wall);
    record_sign(&record, owner);
    struct buffer encoded = buffer_init_fixed(record_bytes, sizeof record_bytes);
    record_encode(&record, &encoded);
    struct buffer message = buffer_init_fixed(bytes, sizeof bytes);
    assert_true(dht_answer_encode(&(struct dht_answer){.record = {encoded.data, encoded.size}},
                                  sizeof bytes, &message));
    return deliver(door, &head, &message, 0);
}

UNIT_TEST(knock_key_of_a_private_pool_covers_the_hash_of_its_secret)
{
    struct membership pool = {.pool_id = {{7}}, .is_private = true, .secret = {9}};
    uint8_t text[11 + 1 + 32 + 32] = "shoal knock\x01\x07";
    struct pair_key key, wanted;
    crypto_generichash(text + 44, 32, pool.secret, sizeof pool.secret, nullptr, 0);
    crypto_generichash(wanted.bytes, sizeof wanted.bytes, text, sizeof text, nullptr, 0);
    knock_key_derive(&pool, &key);
    assert_memory_equal(key.bytes, wanted.bytes, sizeof key.bytes);
}

UNIT_TEST(largest_record_fits_into_the_answer)
{
    struct door door = door_open(true);
    struct dht *dht = door.node->dht;
    static const uint8_t ipv6[16] = {0x2a, 1}, salt[RECORD_SALT_SIZE];
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t size;
    struct dht_answer got;
    dht_set_endpoint(dht, &door.node->endpoint, door.toynet->now);
    dht_set_endpoint(dht, &(struct endpoint){ip_v6(ipv6), 8400}, door.toynet->now);
    dht_set_work(dht, &door.toynet->membership.pool_id, salt, door.toynet->now);
    size_t answered = knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE);
    assert_true(datagram_open(door.toynet->stray, answered, &door.key, message, &size));
    assert_true(dht_answer_decode(message, size, &got));
    assert_int_equal(got.record.size, 254);
    toynet_free(door.toynet);
}

UNIT_TEST(answer_is_no_larger_than_the_knock_and_nothing_follows)
{
    struct door door = door_open(false);
    for (size_t size = 140; size <= DATAGRAM_KNOCK_SIZE; size += 20)
        assert_in_range(knock(&door, DHT_PING, size), 1, size);
    toynet_run(door.toynet, 10000);
    assert_int_equal(door.toynet->stray_count, 14);
    toynet_free(door.toynet);
}

UNIT_TEST(knock_with_another_method_pool_or_secret_or_without_work_gets_no_answer)
{
    for (unsigned is_private = 0; is_private < 2; is_private++) {
        struct door door = door_open(is_private);
        struct membership others[2] = {door.toynet->membership, door.toynet->membership};
        others[0].pool_id.bytes[0] ^= 1;
        others[1].is_private = true;
        others[1].secret[1] = 1;
        for (unsigned method = DHT_FIND; method <= DHT_DIAL_BACK + 1; method++)
            assert_int_equal(knock(&door, method, DATAGRAM_KNOCK_SIZE), 0);
        for (size_t i = 0; i < 2; i++) {
            knock_key_derive(&others[i], &door.key);
            assert_int_equal(knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE), 0);
        }
        knock_key_derive(&door.toynet->membership, &door.key);
        assert_int_not_equal(knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE), 0);
        while (node_puzzle_is_solved(&door.stranger.sign_key, door.stranger.pow_nonce,
                                     IDENTITY_PUZZLE_BITS_TEST))
            door.stranger.pow_nonce++;
        assert_int_equal(knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE), 0);
        door.stranger = door.node->identity; // its own knock has come back
        assert_int_equal(knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE), 0);
        toynet_free(door.toynet);
    }
}

UNIT_TEST(knocks_have_the_rate_limits_of_requests)
{
    struct door door = door_open(false);
    for (unsigned i = 0; i < 100; i++)
        knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE);
    assert_int_equal(stats_of(door.node).requests_answered, 64);
    toynet_run(door.toynet, 1000);
    for (unsigned i = 0; i < 250; i++) {
        door.outside = outside(i);
        knock(&door, DHT_PING, DATAGRAM_KNOCK_SIZE);
    }
    assert_int_equal(stats_of(door.node).requests_answered, 64 + 200);
    assert_int_equal(stats_of(door.node).retries_sent, 50);
    assert_int_equal(knock(&door, DHT_FIND, DATAGRAM_KNOCK_SIZE), 0); // not even a retry
    toynet_free(door.toynet);
}

UNIT_TEST(knock_is_repeated_with_the_token_of_a_retry)
{
    struct door door = door_open(false);
    struct datagram_head head;
    uint8_t bytes[DATAGRAM_RETRY_SIZE];
    assert_true(dht_knock(door.node->dht, &door.outside, door.toynet->now));
    assert_true(datagram_head_decode(door.toynet->stray, door.toynet->stray_size, &head));
    struct buffer retry = buffer_init_fixed(bytes, sizeof bytes);
    datagram_retry(&head.transaction, 77, &retry);
    for (unsigned i = 0; i < 3; i++)
        toynet_inject(door.node, &door.outside, bytes, retry.size);
    assert_int_equal(door.toynet->stray_count, 2);
    assert_int_equal(door.toynet->stray_size, DATAGRAM_KNOCK_SIZE);
    assert_true(datagram_head_decode(door.toynet->stray, door.toynet->stray_size, &head));
    assert_int_equal(head.kind, DATAGRAM_KNOCK);
    assert_int_equal(head.token, 77);
    toynet_free(door.toynet);
}

UNIT_TEST(node_is_believed_only_after_the_ping)
{
    struct door door = door_open(false);
    assert_true(dht_knock(door.node->dht, &door.outside, door.toynet->now));
    assert_int_equal(answer(&door, &door.stranger), DATAGRAM_SIZE_MAX);
    assert_int_equal(door.toynet->stray[0], DATAGRAM_REQUEST);
    // Any member could have sent that record, and can use the knock key once more.
    assert_int_equal(answer(&door, &door.stranger), 0);
    assert_int_equal(stats_of(door.node).nodes_ipv4 + stats_of(door.node).knocks_answered, 0);
    door.toynet->stray_size = DATAGRAM_SIZE_MAX; // the PING is still there
    assert_true(pair_key_derive(&door.stranger, &door.toynet->membership,
                                &door.node->identity.dht_key, &door.key));
    answer(&door, &door.stranger);
    assert_int_equal(stats_of(door.node).nodes_ipv4, 1);
    assert_int_equal(stats_of(door.node).knocks_answered, 1);
    toynet_free(door.toynet);
}

UNIT_TEST(answer_with_our_own_or_a_false_record_brings_no_ping)
{
    struct door door = door_open(false);
    door.stranger.sign_secret[0] ^= 1;
    door.stranger.sign_key.bytes[0] ^= 1;
    const struct identity *owners[] = {&door.node->identity, &door.stranger};
    for (size_t i = 0; i < 2; i++) {
        assert_true(dht_knock(door.node->dht, &door.outside, door.toynet->now));
        assert_int_equal(answer(&door, owners[i]), 0);
    }
    assert_int_equal(stats_of(door.node).refused_record, 2);
    toynet_free(door.toynet);
}

UNIT_TEST(waiting_knocks_are_limited_and_go_to_public_addresses)
{
    struct door door = door_open(false);
    struct dht *dht = door.node->dht;
    static const uint8_t home[4] = {192, 168, 1, 1};
    const struct endpoint lan = {ip_v4(home), 8400};
    assert_false(dht_knock(dht, &lan, door.toynet->now));
    for (unsigned i = 0; i < 1000; i++) {
        const struct endpoint to = outside(i / 2);
        assert_int_equal(dht_knock(dht, &to, door.toynet->now),
                         i % 2 == 0 && i / 2 < DHT_KNOCKS_MAX);
    }
    assert_true(dht_add_seed(dht, &lan, &(struct dht_key){})); // a seed is exempt from both
    dht_query_seeds(dht, door.toynet->now);
    assert_int_equal(door.toynet->stray_count, DHT_KNOCKS_MAX + 1);
    door.node->deadline_ms = dht_next_deadline(dht).ms;
    toynet_run(door.toynet, 2000);
    assert_int_equal(stats_of(door.node).queries, 0);
    toynet_free(door.toynet);
}

UNIT_TEST(one_knock_joins_a_separate_group)
{
    struct dht_toynet *toynet = toynet_new(2);
    toynet_fill(toynet, 8);
    struct toynet_node *a = toynet_add_idle(toynet), *b = toynet_add_idle(toynet);
    dht_add_seed(b->dht, &a->endpoint, &(struct dht_key){});
    dht_start(b->dht, toynet->now);
    b->deadline_ms = dht_next_deadline(b->dht).ms;
    toynet_run(toynet, 5000);
    assert_true(b->joined_ms != 0);
    assert_int_equal(stats_of(b).nodes_ipv4, 1);
    assert_true(dht_knock(b->dht, &toynet->nodes[3].endpoint, toynet->now));
    toynet_run(toynet, 5000);
    assert_int_equal(stats_of(b).nodes_ipv4, 9);
    toynet_free(toynet);
}
