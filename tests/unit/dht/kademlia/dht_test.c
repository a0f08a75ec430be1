#include <stdlib.h>
#include <string.h>
#include <sodium.h>
#include "dht/kademlia/datagram.h"
#include "tests/sim/crypto_model.h"
#include "tests/support/dht_toynet.h"
#include "tests/support/unit.h"

static struct dht_stats stats_of(const struct toynet_node *node)
{
    struct dht_stats stats;
    dht_stats(node->dht, &stats);
    return stats;
}

UNIT_TEST(nodes_that_know_one_seed_find_each_other)
{
    struct dht_toynet *toynet = toynet_new(1);
    toynet_fill(toynet, 100);
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        struct dht_stats stats = stats_of(&toynet->nodes[i]);
        assert_true(stats.is_joined);
        assert_true(stats.nodes_ipv4 >= 40);
    }
    struct toynet_node *last = toynet_add(toynet);
    int64_t start_ms = toynet->now.mono.ms;
    toynet_run(toynet, 10000);
    print_message("join: %u ms, %u sent, %u nodes\n", (unsigned)(last->joined_ms - start_ms),
                  (unsigned)last->sent, (unsigned)stats_of(last).nodes_ipv4);
    assert_in_range(last->joined_ms - start_ms, 1, 5000);
    toynet_free(toynet);
}

UNIT_TEST(population_is_guessed_within_a_third)
{
    static const size_t sizes[] = {1, 12, 100, 300};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        struct dht_toynet *toynet = toynet_new(21);
        toynet_fill(toynet, sizes[i]);
        size_t sum = 0;
        for (size_t node = 0; node < sizes[i]; node++)
            sum += dht_population(toynet->nodes[node].dht);
        print_message("%zu nodes: %zu\n", sizes[i], sum / sizes[i]);
        assert_in_range(sum / sizes[i], sizes[i] * 2 / 3, sizes[i] * 4 / 3);
        toynet_free(toynet);
    }
}

UNIT_TEST(look_ups_end_at_the_nearest_node)
{
    struct dht_toynet *toynet = toynet_new(2);
    unsigned right = 0;
    uint64_t sent = 0;
    int64_t spent_ms = 0;
    toynet_fill(toynet, 100);
    for (unsigned i = 0; i < 100; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        struct hash256 key = seeded_hash(&toynet->seeded);
        uint64_t before = stats_of(node).requests_sent;
        int64_t start_ms = toynet->now.mono.ms;
        uint64_t search =
            dht_find(node->dht, DHT_SEARCH_NODES, &key, DHT_PATHS_ROUTINE, toynet->now);
        assert_true(toynet_wait(node, search));
        assert_int_equal(node->contacts_count, 16);
        const struct toynet_node *nearest = toynet_nearest(toynet, &key);
        right +=
            nearest == node || hash_equal(&node->contacts[0].id.hash, &nearest->identity.id.hash);
        sent += stats_of(node).requests_sent - before;
        spent_ms += node->searched_ms - start_ms;
    }
    print_message("look-up: %u of 100 right, %u messages in all, mean %u ms\n", right,
                  (unsigned)sent, (unsigned)(spent_ms / 100));
    assert_true(right >= 99);
    assert_true(sent <= 2600);
    toynet_free(toynet);
}

UNIT_TEST(dead_nodes_delay_look_ups_and_leave_the_tables)
{
    struct dht_toynet *toynet = toynet_new(3);
    unsigned right = 0;
    toynet_fill(toynet, 80);
    for (size_t i = 3; i < 80; i += 6)
        toynet_kill(&toynet->nodes[i]);
    for (unsigned i = 0; i < 40; i++) {
        struct toynet_node *node = &toynet->nodes[i % 3];
        struct hash256 key = seeded_hash(&toynet->seeded);
        assert_true(toynet_wait(
            node, dht_find(node->dht, DHT_SEARCH_NODES, &key, DHT_PATHS_ROUTINE, toynet->now)));
        const struct toynet_node *nearest = toynet_nearest(toynet, &key);
        right +=
            nearest == node || hash_equal(&node->contacts[0].id.hash, &nearest->identity.id.hash);
    }
    assert_int_equal(right, 40);
    toynet_run(toynet, 900000);
    assert_in_range(stats_of(&toynet->nodes[0]).nodes_ipv4, 40, 66);
    toynet_free(toynet);
}

UNIT_TEST(lost_datagrams_do_not_empty_tables)
{
    struct dht_toynet *toynet = toynet_new(4);
    toynet->loss_percent = 10;
    toynet_fill(toynet, 30);
    toynet_run(toynet, 900000);
    for (size_t i = 0; i < 30; i++)
        assert_in_range(stats_of(&toynet->nodes[i]).nodes_ipv4, 26, 29);
    toynet_free(toynet);
}

UNIT_TEST(record_is_found_though_a_fifth_lies)
{
    struct dht_toynet *toynet = toynet_new(5);
    unsigned found = 0;
    toynet_fill(toynet, 60);
    for (unsigned i = 0; i < 15; i++)
        toynet_add_liar(toynet);
    // After a restart, these identities use the malicious nodes as seeds.
    for (unsigned i = 1; i < 60; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        toynet_restart(node);
        dht_add_seed(node->dht, &toynet->nodes[0].endpoint, &toynet->nodes[0].identity.dht_key);
        for (unsigned k = 0; k < 3; k++) {
            const struct toynet_node *liar = &toynet->nodes[toynet->liars[(i + 5 * k) % 15]];
            dht_add_seed(node->dht, &liar->endpoint, &liar->identity.dht_key);
        }
        dht_start(node->dht, toynet->now);
        node->deadline_ms = toynet->now.mono.ms;
        toynet_run(toynet, 50);
    }
    toynet_run(toynet, 60000);
    for (unsigned i = 0; i < 50; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        const struct toynet_node *other = &toynet->nodes[59 - i];
        assert_true(
            toynet_wait(node, dht_find(node->dht, DHT_SEARCH_RECORDS, &other->identity.id.hash,
                                       DHT_PATHS_CAREFUL, toynet->now)));
        found += node->records_count == 1 &&
                 memcmp(&node->records[0].sign_key, &other->identity.sign_key, 32) == 0;
    }
    assert_int_equal(found, 50);
    toynet_free(toynet);
}

UNIT_TEST(search_for_a_nodes_record_ends_when_two_paths_agree)
{
    struct dht_toynet *toynet = toynet_new(12);
    toynet_fill(toynet, 100);
    toynet_run(toynet, 20000);
    for (unsigned i = 0; i < 20; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        const struct toynet_node *other = &toynet->nodes[99 - i];
        uint64_t before = stats_of(node).requests_sent;
        assert_true(
            toynet_wait(node, dht_find(node->dht, DHT_SEARCH_RECORDS, &other->identity.id.hash,
                                       DHT_PATHS_CAREFUL, toynet->now)));
        assert_int_equal(node->records_count, 1);
        assert_memory_equal(&node->records[0].sign_key, &other->identity.sign_key, 32);
        // Four complete paths would take at least 64 requests.
        assert_true(stats_of(node).requests_sent - before <= 40);
    }
    toynet_free(toynet);
}

UNIT_TEST(joining_node_fills_its_buckets_within_three_seconds)
{
    struct dht_toynet *toynet = toynet_new(13);
    toynet_fill(toynet, 150);
    struct toynet_node *last = toynet_add(toynet);
    toynet_run(toynet, 3000);
    assert_true(stats_of(last).is_joined);
    assert_true(stats_of(last).requests_sent <= 350);
    // Of 150 nodes, about 75 belong into the first bucket and 37 into the second, which have 64 and
    // 32 places.
    assert_in_range(dht_bucket_count(last->dht, 0), 60, 64);
    assert_in_range(dht_bucket_count(last->dht, 1), 24, 32);
    assert_in_range(dht_bucket_count(last->dht, 2), 10, 16);
    toynet_free(toynet);
}

UNIT_TEST(entry_points_are_found_under_the_topic_of_the_block)
{
    struct dht_toynet *toynet = toynet_new(6);
    struct hash256 block = seeded_hash(&toynet->seeded);
    struct hash256 key;
    toynet_fill(toynet, 30);
    for (size_t i = 0; i < 30; i++)
        dht_set_block(toynet->nodes[i].dht, &block);
    dht_set_flag(toynet->nodes[7].dht, RECORD_ENTRY_POINT, toynet->now);
    toynet_run(toynet, 60000);
    for (unsigned i = 0; i < DHT_TOPIC_KEYS; i++) {
        struct toynet_node *node = &toynet->nodes[20 + i];
        dht_topic_key(node->dht, i, &key);
        assert_true(toynet_wait(
            node, dht_find(node->dht, DHT_SEARCH_RECORDS, &key, DHT_PATHS_CAREFUL, toynet->now)));
        assert_int_equal(node->records_count, 1);
        assert_memory_equal(&node->records[0].sign_key, &toynet->nodes[7].identity.sign_key, 32);
    }
    toynet_free(toynet);
}

UNIT_TEST(restart_joins_by_saved_nodes_without_a_seed)
{
    struct dht_toynet *toynet = toynet_new(7);
    struct toynet_node *node = &toynet->nodes[9];
    struct buffer saved = buffer_init(DHT_SAVED_SIZE_MAX);
    toynet_fill(toynet, 30);
    dht_save(node->dht, &saved);
    assert_false(saved.failed);
    toynet_kill(&toynet->nodes[0]);
    toynet_restart(node);
    assert_false(dht_load(node->dht, saved.data, saved.size - 1));
    assert_true(dht_load(node->dht, saved.data, saved.size));
    dht_start(node->dht, toynet->now);
    node->deadline_ms = toynet->now.mono.ms;
    toynet_run(toynet, 10000);
    assert_true(node->joined_ms != 0);
    assert_true(stats_of(node).nodes_ipv4 >= 25);
    buffer_clear(&saved);
    toynet_free(toynet);
}

UNIT_TEST(unreachable_node_asks_but_is_never_inserted)
{
    struct dht_toynet *toynet = toynet_new(8);
    static const struct endpoint nowhere = {{IP_NONE, {}}, 0};
    toynet_fill(toynet, 20);
    struct toynet_node *node = toynet_add(toynet);
    node->is_deaf = true;
    dht_set_endpoint(node->dht, &nowhere, toynet->now);
    toynet_run(toynet, 600000);
    assert_true(node->joined_ms != 0);
    struct hash256 key = node->identity.id.hash;
    struct toynet_node *other = &toynet->nodes[3];
    assert_true(toynet_wait(
        other, dht_find(other->dht, DHT_SEARCH_NODES, &key, DHT_PATHS_CAREFUL, toynet->now)));
    for (size_t i = 0; i < other->contacts_count; i++)
        assert_false(hash_equal(&other->contacts[i].id.hash, &key));
    toynet_free(toynet);
}

// The only answer is "another pool"; a private pool does not answer.
static void request_sealed_for_another_pool_learns_no_more(bool is_private)
{
    struct dht_toynet *toynet = toynet_new(9);
    toynet->membership.is_private = is_private;
    toynet_fill(toynet, 5);
    struct toynet_node *stranger = toynet_add(toynet);
    toynet_run(toynet, 5000);
    assert_true(stranger->joined_ms != 0);
    uint64_t answered = stats_of(&toynet->nodes[0]).requests_answered;
    struct membership other = toynet->membership;
    other.pool_id.bytes[0] ^= 1;
    struct pair_key key;
    assert_true(
        pair_key_derive(&stranger->identity, &other, &toynet->nodes[0].identity.dht_key, &key));
    struct datagram_head head = {.kind = DATAGRAM_REQUEST,
                                 .sign_key = stranger->identity.sign_key,
                                 .pow_nonce = stranger->identity.pow_nonce,
                                 .dht_key = stranger->identity.dht_key};
    struct datagram_sealing sealing = {&key, &toynet->env, DATAGRAM_SIZE_MAX};
    uint8_t bytes[DATAGRAM_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    assert_true(datagram_seal(&head, &sealing, "\x95\x01\x02\xc4\x00\x00\xc4\x00", 8, &out));
    toynet_inject(&toynet->nodes[0], &stranger->endpoint, bytes, out.size);
    assert_int_equal(stats_of(&toynet->nodes[0]).requests_answered, answered + !is_private);
    assert_int_equal(stats_of(&toynet->nodes[0]).refused_sealing, 1);
    toynet_free(toynet);
}

UNIT_TEST(request_sealed_for_another_pool_learns_only_that)
{
    request_sealed_for_another_pool_learns_no_more(false);
}

UNIT_TEST(request_sealed_for_another_pool_gets_no_answer_of_a_private_one)
{
    request_sealed_for_another_pool_learns_no_more(true);
}

// Builds a sealed request to `to` from an identity of the test.
static size_t make_request(struct dht_toynet *toynet, const struct identity *from,
                           const struct toynet_node *to, size_t size_min, uint8_t bytes[1200])
{
    struct pair_key key;
    uint8_t bytes_view[512];
    struct dht_request request = {.method = DHT_FIND,
                                  .flags = DHT_WANTS_RECORD | DHT_WANTS_IPV4 | DHT_CAN_BE_REACHED,
                                  .key = seeded_hash(&toynet->seeded)};
    struct datagram_head head = {.kind = DATAGRAM_REQUEST,
                                 .sign_key = from->sign_key,
                                 .pow_nonce = from->pow_nonce,
                                 .dht_key = from->dht_key};
    struct datagram_sealing sealing = {&key, &toynet->env, size_min};
    seeded_bytes(&toynet->seeded, head.transaction.bytes, 8);
    assert_true(pair_key_derive(from, &toynet->membership, &to->identity.dht_key, &key));
    struct buffer message = buffer_init_fixed(bytes_view, sizeof bytes_view);
    dht_request_encode(&request, &message);
    struct buffer out = buffer_init_fixed(bytes, 1200);
    assert_true(datagram_seal(&head, &sealing, message.data, message.size, &out));
    return out.size;
}

UNIT_TEST(answer_to_an_unproven_address_is_no_larger_than_the_request)
{
    struct dht_toynet *toynet = toynet_new(10);
    static const uint8_t victim[4] = {198, 51, 100, 7};
    struct endpoint from = {ip_v4(victim), 53};
    struct identity attacker;
    uint8_t bytes[1200];
    toynet_fill(toynet, 20);
    identity_begin(&attacker, &toynet->env);
    assert_true(identity_search(&attacker, IDENTITY_PUZZLE_BITS_TEST, 1u << 16));
    for (size_t size_min = 0; size_min <= 1200; size_min += 100) {
        size_t size = make_request(toynet, &attacker, &toynet->nodes[0], size_min, bytes);
        toynet->stray_size = 0;
        toynet->stray_count = 0;
        toynet_inject(&toynet->nodes[0], &from, bytes, size);
        assert_int_equal(toynet->stray_count, 1);
        assert_in_range(toynet->stray_size, 1, size);
    }
    assert_true(toynet->stray_size > 900);
    toynet_run(toynet, 5000);
    assert_int_equal(toynet->stray_count, 1); // and nothing else, such as a probe
    toynet_free(toynet);
}

UNIT_TEST(flood_of_strangers_costs_hashes_and_short_answers)
{
    struct dht_toynet *toynet = toynet_new(11);
    struct toynet_node *node = toynet_add_idle(toynet);
    struct identity attacker;
    uint8_t bytes[1200];
    identity_begin(&attacker, &toynet->env);
    assert_true(identity_search(&attacker, IDENTITY_PUZZLE_BITS_TEST, 1u << 16));
    for (unsigned i = 0; i < 600; i++) {
        uint8_t ipv4[4] = {100, (uint8_t)(i / 200), (uint8_t)(i % 200), 1};
        struct endpoint from = {ip_v4(ipv4), 53};
        seeded_bytes(&toynet->seeded, attacker.dht_secret, 32);
        crypto_scalarmult_base(attacker.dht_key.bytes, attacker.dht_secret);
        size_t size = make_request(toynet, &attacker, node, 1200, bytes);
        toynet_inject(node, &from, bytes, size);
    }
    struct dht_stats stats = stats_of(node);
    assert_int_equal(stats.requests_answered, 200);
    assert_int_equal(stats.retries_sent, 400);
    assert_int_equal(toynet->stray_size, DATAGRAM_RETRY_SIZE);
    toynet_free(toynet);
}

UNIT_TEST(one_address_is_answered_64_times_a_second)
{
    struct dht_toynet *toynet = toynet_new(12);
    struct toynet_node *node = toynet_add_idle(toynet);
    struct toynet_node *other = toynet_add_idle(toynet);
    uint8_t bytes[1200];
    for (unsigned i = 0; i < 100; i++) {
        size_t size = make_request(toynet, &other->identity, node, 1200, bytes);
        toynet_inject(node, &other->endpoint, bytes, size);
    }
    assert_int_equal(stats_of(node).requests_answered, 64);
    assert_int_equal(stats_of(node).refused_rate, 36);
    toynet_free(toynet);
}

UNIT_TEST(unsolved_puzzle_is_refused_before_any_key_is_made)
{
    struct dht_toynet *toynet = toynet_new(13);
    struct toynet_node *node = toynet_add_idle(toynet);
    struct identity cheap = toynet_add_idle(toynet)->identity;
    uint8_t bytes[1200];
    while (node_puzzle_is_solved(&cheap.sign_key, cheap.pow_nonce, IDENTITY_PUZZLE_BITS_TEST))
        cheap.pow_nonce++;
    size_t size = make_request(toynet, &cheap, node, 1200, bytes);
    toynet_inject(node, &toynet->nodes[1].endpoint, bytes, size);
    assert_int_equal(stats_of(node).refused_puzzle, 1);
    assert_int_equal(stats_of(node).requests_answered, 0);
    toynet_free(toynet);
}

// A node that answers with another node's record, under a DHT key of its own.
UNIT_TEST(stolen_record_enters_no_table)
{
    struct dht_toynet *toynet = toynet_new(14);
    struct toynet_node *honest = toynet_add(toynet);
    struct toynet_node *thief = toynet_add_liar(toynet);
    struct toynet_node *node = toynet_add_idle(toynet);
    thief->robs = honest;
    dht_add_seed(node->dht, &thief->endpoint, &thief->identity.dht_key);
    dht_start(node->dht, toynet->now);
    node->deadline_ms = toynet->now.mono.ms;
    toynet_run(toynet, 1500);
    assert_int_equal(stats_of(node).refused_record, 1);
    assert_int_equal(stats_of(node).nodes_ipv4, 0);
    thief->robs = nullptr; // with its own record, it is accepted
    toynet_run(toynet, 3000);
    assert_int_equal(stats_of(node).nodes_ipv4, 1);
    toynet_free(toynet);
}

static bool is_any(void *, const struct ip *, const struct ip *)
{
    return true;
}

UNIT_TEST(dial_back_goes_to_the_address_that_asked_and_is_answered)
{
    struct dht_toynet *toynet = toynet_new(15);
    toynet_fill(toynet, 2);
    struct toynet_node *requester = &toynet->nodes[1];
    struct toynet_node *dialler = &toynet->nodes[0];
    for (unsigned i = 0; i < 2; i++) {
        requester->is_dialled_back = false;
        dialler->dial_ticket = 0;
        assert_true(dht_request_dial_back(
            requester->dht, &(struct endpoint){{.family = IP_V4}, 8500}, is_any, toynet->now));
        toynet_run(toynet, 1000);
        assert_true(dialler->dial_ticket != 0);
        assert_true(ip_equal(&dialler->dial_to.address, &requester->endpoint.address));
        assert_int_equal(dialler->dial_to.port, 8500);
        assert_false(requester->is_dialled_back);
        dht_dialled(dialler->dht, dialler->dial_ticket, i == 0, toynet->now);
        toynet_run(toynet, 1000);
        assert_true(requester->is_dialled_back);
        assert_int_equal(requester->was_reachable, i == 0);
    }
    assert_true(endpoint_equal(&requester->told, &requester->endpoint));
    assert_false(dht_request_dial_back(requester->dht, &(struct endpoint){{.family = IP_V6}, 8500},
                                       is_any, toynet->now)); // no such node
    toynet_free(toynet);
}

UNIT_TEST(same_seed_gives_the_same_trace)
{
    uint64_t traces[3];
    for (unsigned i = 0; i < 3; i++) {
        struct dht_toynet *toynet = toynet_new(i == 2 ? 17 : 16);
        toynet->loss_percent = 5;
        toynet_fill(toynet, 12);
        traces[i] = toynet->trace;
        toynet_free(toynet);
    }
    assert_int_equal(traces[0], traces[1]);
    assert_int_not_equal(traces[0], traces[2]);
}

int main(void)
{
    crypto_model_use(true);
    return unit_run("tests", nullptr);
}
