// Handshakes of Stratum V2 on a worker thread: each miner gets its own answer, a few in each turn
// of the loop.
#include "node/mining/miners/handshakes.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"

#define HELLOS 500
#define DAY_MS (INT64_C(86400) * 1000)

struct client {
    struct v2_key key;
    struct v2_noise_keys keys; // as the server has them
    uint8_t answer[V2_NOISE_ANSWER_SIZE];
};

struct fixture {
    struct net_loop *loop;
    struct log *log;
    struct env env;
    struct handshakes *handshakes;
    struct now now;
    struct client clients[HELLOS]; // session 1 is the first
    uint64_t left_until;           // sessions up to this one have left
    size_t answered;
    size_t answered_before_turn;
    size_t turn_max; // most answers in one turn of the loop
};

static void on_answered(void *context, uint64_t session, const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                        const struct v2_noise_keys *keys)
{
    struct fixture *fixture = context;
    assert_int_equal(session, fixture->answered + 1); // in order, each once
    struct client *client = &fixture->clients[fixture->answered++];
    client->keys = *keys;
    memcpy(client->answer, answer, V2_NOISE_ANSWER_SIZE);
}

static bool is_open(void *context, uint64_t session)
{
    const struct fixture *fixture = context;
    return session > fixture->left_until;
}

static void on_turn_ended(void *context, struct now)
{
    struct fixture *fixture = context;
    size_t count = fixture->answered - fixture->answered_before_turn;
    fixture->turn_max = count > fixture->turn_max ? count : fixture->turn_max;
    fixture->answered_before_turn = fixture->answered;
}

static int set_up(void **state)
{
    struct v2_keys keys = {.secret = {1}};
    assert_true(curve_public(keys.secret, &keys.certificate.authority));
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    assert_non_null(fixture);
    fixture->log = log_new_silent();
    assert_true(net_env_init(&fixture->env, fixture->log));
    fixture->loop = net_loop_new();
    fixture->now.wall.ms = 20000 * DAY_MS;
    const struct handshakes_options options = {.loop = fixture->loop,
                                               .env = &fixture->env,
                                               .keys = &keys,
                                               .answered = on_answered,
                                               .is_open = is_open,
                                               .context = fixture};
    fixture->handshakes = handshakes_new(&options);
    assert_non_null(fixture->handshakes);
    net_loop_each_turn(fixture->loop, on_turn_ended, fixture);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    handshakes_free(fixture->handshakes);
    net_loop_free(fixture->loop);
    log_free(fixture->log);
    free(fixture);
    return 0;
}

static void say_hello(struct fixture *fixture, size_t client)
{
    struct v2_key *key = &fixture->clients[client].key;
    v2_key_init(key, &fixture->env);
    assert_true(
        handshakes_add(fixture->handshakes, client + 1, false, key->encoded.bytes, fixture->now));
}

// Finishes the handshake as a client with the authority key in its settings.
static struct v2_certificate finish(struct fixture *fixture, size_t index)
{
    struct client *client = &fixture->clients[index];
    char text[256];
    struct v2_certificate certificate;
    struct v2_noise_keys keys;
    struct v2_url url;
    struct curve_x key;
    snprintf(text, sizeof(text), "stratum2+tcp://HOST:3333/%s",
             handshakes_view(fixture->handshakes).authority);
    assert_int_equal(v2_url_parse(text, &url), V2_URL_OK);
    assert_true(v2_noise_finish(&client->key, client->answer, &certificate, &key, &keys));
    assert_memory_equal(&keys, &client->keys, sizeof(keys));
    assert_int_equal(v2_certificate_check(&certificate, &key, &url.authority, fixture->now.wall),
                     V2_CERTIFICATE_OK);
    return certificate;
}

static int compare_fresh_keys(const void *a, const void *b)
{
    const struct client *left = a;
    const struct client *right = b;
    return memcmp(left->answer, right->answer, sizeof(struct ellswift));
}

UNIT_TEST(crowd_is_answered_a_few_in_each_turn, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (size_t i = 0; i < HELLOS; i++)
        say_hello(fixture, i);
    assert_int_equal(fixture->answered, 0); // nothing is computed on the loop
    net_loop_run(fixture->loop);
    assert_int_equal(fixture->answered, HELLOS);
    assert_in_range(fixture->turn_max, 1, HANDSHAKES_TURN_MAX);
    for (size_t i = 0; i < HELLOS; i++)
        finish(fixture, i);
    qsort(fixture->clients, HELLOS, sizeof(struct client), compare_fresh_keys);
    for (size_t i = 1; i < HELLOS; i++) // no key served two handshakes
        assert_int_not_equal(compare_fresh_keys(&fixture->clients[i - 1], &fixture->clients[i]), 0);
}

UNIT_TEST(certificate_follows_the_clock, set_up, tear_down)
{
    struct fixture *fixture = *state;
    // Hours, days of sleep, and a clock that was a year ahead.
    static const int64_t steps_ms[] = {0, DAY_MS / 2, 40 * DAY_MS, -365 * DAY_MS};
    static const bool are_renewed[] = {true, false, true, true};
    uint32_t valid_from = 0;
    for (size_t i = 0; i < 4; i++) {
        fixture->now.wall.ms += steps_ms[i];
        say_hello(fixture, i);
        net_loop_run(fixture->loop);
        struct v2_certificate certificate = finish(fixture, i);
        assert_int_equal(certificate.valid_from != valid_from, are_renewed[i]);
        valid_from = certificate.valid_from;
    }
}

// The lane's thread has the old keys at that moment, because it makes its stock.
UNIT_TEST(new_keys_serve_the_next_handshake_and_are_not_renewed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const uint8_t authority[CURVE_SECRET_SIZE] = {2};
    struct v2_keys keys = {.place = V2_AUTHORITY_OFFLINE, .secret = {3}};
    struct v2_whole_certificate *given = &keys.certificate;
    assert_true(curve_public(authority, &given->authority));
    assert_true(curve_public(keys.secret, &given->server));
    assert_true(v2_certificate_set_period(&given->sent, fixture->now.wall, 90 * DAY_MS / 1000));
    assert_true(v2_certificate_sign_period(&given->sent, authority, &given->server, &fixture->env));
    assert_true(handshakes_set_keys(fixture->handshakes, &keys));
    assert_false(handshakes_set_keys(fixture->handshakes, &keys));
    for (size_t i = 0; i < 2; i++) {
        say_hello(fixture, i);
        net_loop_run(fixture->loop);
        struct v2_certificate certificate = finish(fixture, i);
        assert_true(v2_certificate_equal(&certificate, &given->sent));
        fixture->now.wall.ms += 80 * DAY_MS;
    }
}

// Devices that give up and connect again would otherwise wait behind their own old handshakes.
UNIT_TEST(client_that_left_costs_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->left_until = HELLOS - 3;
    fixture->answered = HELLOS - 3; // the next answer is for the session behind them
    for (size_t i = 0; i < HELLOS; i++)
        say_hello(fixture, i);
    net_loop_run(fixture->loop);
    assert_int_equal(fixture->answered, HELLOS);
    finish(fixture, HELLOS - 1);
}

// on_answered checks the order. The first run of the lane has begun before any hello.
UNIT_TEST(owner_is_answered_before_guests_that_came_earlier, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const uint8_t hello[V2_NOISE_HELLO_SIZE];
    for (uint64_t session = 2; session <= 9; session++)
        assert_true(handshakes_add(fixture->handshakes, session, true, hello, fixture->now));
    say_hello(fixture, 0);
    net_loop_run(fixture->loop);
    assert_int_equal(fixture->answered, 9);
}

UNIT_TEST(full_queue_refuses_and_ends_with_the_node, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const uint8_t hello[V2_NOISE_HELLO_SIZE];
    size_t accepted = 0;
    while (handshakes_add(fixture->handshakes, 1, true, hello, fixture->now))
        continue; // Guests fill only their own queue.
    while (handshakes_add(fixture->handshakes, accepted + 1, false, hello, fixture->now))
        accepted++;
    assert_int_equal(accepted, HANDSHAKES_WAITING_MAX);
    handshakes_free(fixture->handshakes);
    fixture->handshakes = nullptr;
    net_loop_run(fixture->loop);
    assert_int_equal(fixture->answered, 0);
}
