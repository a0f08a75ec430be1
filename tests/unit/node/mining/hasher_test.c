// Slow proofs of work: headers go to worker threads in batches, and each share gets the verdict on
// its own hash.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/env.h"
#include "node/coin/pow/target.h"
#include "node/mining/hasher.h"
#include "tests/support/idle_node.h"
#include "tests/support/deaf_stratum.h"
#include "tests/support/unit.h"

#define SHARES 300
#define USER   "rltc1qw508d6qejxtdg4y5r3zarvary0c5xw7k693xs3"

struct test {
    struct idle_node node;
    struct pool pool;
    struct pow_memory *memory;
    double expected[SHARES]; // difficulties of the hashes
    size_t expected_count;
    double judged[SHARES];
    size_t judged_count;
};

static void fixed_random(void *, void *out, size_t size)
{
    memset(out, 0, size);
}

static bool on_job_commitment(void *, const struct stratum_job_request *,
                              struct stratum_commitment *commitment, struct buffer *)
{
    *commitment = (struct stratum_commitment){.time_max = UINT32_MAX};
    return true;
}

static void on_hash_wanted(void *context, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    struct test *test = context;
    struct hash256 hash;
    pow_hash(test->memory, header, &hash);
    struct u256 value = target_of_hash(&hash);
    assert_true(test->expected_count < SHARES);
    test->expected[test->expected_count++] =
        target_to_difficulty(&value, pow_algorithm(POW_SCRYPT));
    hasher_add(test->node.mining.miners.hasher, token, header);
}

static void on_share_checked(void *context, const struct stratum_checked_share *checked)
{
    struct test *test = context;
    assert_true(test->judged_count < SHARES);
    test->judged[test->judged_count++] = checked->hash_difficulty;
    if (test->judged_count == SHARES)
        net_loop_stop(test->node.loop);
}

static void open_node(struct test *test)
{
    static const uint8_t prefix[50]; // with an empty scriptSig
    struct idle_node *node = &test->node;
    struct stratum_events events = deaf_stratum_events();
    events.context = test;
    events.job_commitment = on_job_commitment;
    events.hash_wanted = on_hash_wanted;
    events.share_checked = on_share_checked;
    test->pool.chain = chain_params_by_name("devchain-scrypt");
    test->memory = pow_memory_new(POW_SCRYPT);
    node->pool = &test->pool;
    node->env = (struct env){.random = fixed_random, .log = log_new_silent()};
    node->loop = net_loop_new();
    struct stratum_config config = stratum_config_default(test->pool.chain);
    assert_int_equal(config.pool_version, POOL_VERSION_MAX); // stratum/ cannot include it
    node->stratum = stratum_new(&node->env, &events, &config);
    node->mining.miners.stratum = node->stratum;
    node->mining.miners.hasher =
        hasher_new(node->loop, POW_SCRYPT, miners_hashed, &node->mining.miners);
    struct stratum_work work = {.height = 5, .prefix = prefix, .prefix_size = sizeof(prefix)};
    stratum_set_work(node->stratum, &work, net_loop_now(node->loop));
}

static void close_node(struct test *test)
{
    hasher_free(test->node.mining.miners.hasher);
    stratum_free(test->node.stratum);
    net_loop_free(test->node.loop);
    log_free(test->node.env.log);
    pow_memory_free(test->memory);
}

// All in one piece. The engine counts job ids from its first random number on, here 0.
static void send_burst(struct test *test)
{
    static const char hello[] = "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}\n"
                                "{\"id\":2,\"method\":\"mining.authorize\",\"params\":"
                                "[\"" USER "\",\"x\"]}\n";
    struct idle_node *node = &test->node;
    const struct stratum_peer peer = {.ip = {IP_V4, {127, 0, 0, 1}}};
    struct now now = net_loop_now(node->loop);
    uint64_t session;
    char text[65536];
    size_t size = 0;
    for (unsigned i = 0; i < SHARES; i++)
        size += (size_t)snprintf(text + size, sizeof(text) - size,
                                 "{\"id\":3,\"method\":\"mining.submit\",\"params\":[\"" USER
                                 "\",\"0\","
                                 "\"0000000000000000\",\"0\",\"%x\"]}\n",
                                 i);
    assert_int_equal(stratum_connected(node->stratum, &peer, now, &session), STRATUM_CONNECTED);
    stratum_receive(node->stratum, session, hello, sizeof(hello) - 1, now);
    stratum_receive(node->stratum, session, text, size, now);
}

static int compare(const void *a, const void *b)
{
    const double *left = a;
    const double *right = b;
    return (*left > *right) - (*left < *right);
}

UNIT_TEST(each_share_of_a_burst_is_judged_by_its_own_hash)
{
    struct test *test = calloc(1, sizeof(*test));
    assert_non_null(test);
    open_node(test);
    send_burst(test);
    net_loop_run(test->node.loop);
    assert_int_equal(test->expected_count, SHARES);
    qsort(test->expected, SHARES, sizeof(double), compare);
    qsort(test->judged, SHARES, sizeof(double), compare);
    assert_memory_equal(test->expected, test->judged, sizeof(test->judged));
    close_node(test);
    free(test);
}
