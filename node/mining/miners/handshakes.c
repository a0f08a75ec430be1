#include "node/mining/miners/handshakes.h"
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "node/io/net/lane.h"

#define KEYS_PER_RUN 8 // made in advance while no handshake waits

struct hello {
    uint64_t session;
    uint8_t bytes[V2_NOISE_HELLO_SIZE];
};

struct handshake_answer {
    uint8_t bytes[V2_NOISE_ANSWER_SIZE];
    struct v2_noise_keys keys;
};

// The data of the lane's thread. The loop does not touch it while `is_running`.
struct run {
    struct env env;
    struct v2_keys keys;
    struct v2_noise_server server;
    struct v2_key_stock stock;
    struct wall_time now;
    size_t count; // 0: make keys
    struct hello hellos[HANDSHAKES_TURN_MAX];
    struct handshake_answer answers[HANDSHAKES_TURN_MAX];
};

struct hello_queue {
    struct hello *items;
    size_t capacity; // of `items`, which grows
    struct ring ring;
};

struct handshakes {
    struct handshakes_options options;
    struct v2_keys keys;
    char authority[V2_URL_KEY_SIZE];
    bool has_new_keys; // the run gets them before it starts again
    bool has_refused_keys;
    struct net_lane *lane;
    // Hellos wait here, not in the lane: the loop takes a few per turn, and skips the sessions that
    // have closed meanwhile.
    struct hello_queue of_owner, of_guests;
    struct wall_time now; // of the latest hello
    struct run run;
    bool is_running;
};

static void renew_certificate(struct run *run)
{
    struct curve_x key;
    if (run->keys.place != V2_AUTHORITY_ON_NODE ||
        !v2_certificate_is_due(&run->server.certificate, run->now))
        return;
    bool is_signed =
        curve_public(run->server.key.secret, &key) &&
        v2_certificate_sign(&run->server.certificate, run->keys.secret, &key, run->now, &run->env);
    assert(is_signed);
}

static void run_work(void *data, struct net_call *)
{
    struct run *run = data;
    for (size_t i = 0; run->count == 0 && i < KEYS_PER_RUN; i++)
        v2_key_stock_add(&run->stock, &run->env);
    if (run->count > 0)
        renew_certificate(run);
    for (size_t i = 0; i < run->count; i++) {
        struct v2_key fresh;
        v2_key_stock_take(&run->stock, &run->env, &fresh);
        v2_noise_answer(&run->server, &fresh, run->hellos[i].bytes, run->answers[i].bytes,
                        &run->answers[i].keys);
    }
}

static void start(struct handshakes *handshakes);

static void on_done(void *context, void *data)
{
    struct handshakes *handshakes = context;
    struct run *run = data;
    const struct handshakes_options *options = &handshakes->options;
    for (size_t i = 0; i < run->count; i++)
        options->answered(options->context, run->hellos[i].session, run->answers[i].bytes,
                          &run->answers[i].keys);
    sodium_memzero(run->answers, sizeof(run->answers));
    run->count = 0;
    handshakes->is_running = false; // only after the answers: one of them may add the next hello
    start(handshakes);
}

static void give_keys(struct run *run, const struct v2_keys *keys)
{
    run->keys = *keys;
    // If the authority key is on the node, this certificate is empty and thus due for signing.
    run->server.certificate = keys->certificate.sent;
    if (keys->place == V2_AUTHORITY_ON_NODE) {
        v2_key_init(&run->server.key, &run->env);
        return;
    }
    bool is_valid = v2_key_from_secret(&run->server.key, keys->secret, &run->env);
    assert(is_valid);
}

// Takes the oldest hellos of open sessions.
static void fill_run(struct handshakes *handshakes, struct hello_queue *queue, struct run *run)
{
    const struct handshakes_options *options = &handshakes->options;
    run->now = handshakes->now;
    while (queue->ring.count > 0 && run->count < HANDSHAKES_TURN_MAX) {
        const struct hello *hello = &queue->items[ring_pop(&queue->ring, queue->capacity)];
        if (options->is_open(options->context, hello->session))
            run->hellos[run->count++] = *hello;
    }
}

static void start(struct handshakes *handshakes)
{
    struct run *run = &handshakes->run;
    if (handshakes->is_running)
        return;
    if (handshakes->has_new_keys)
        give_keys(run, &handshakes->keys);
    handshakes->has_new_keys = false;
    if (handshakes->of_owner.ring.count + handshakes->of_guests.ring.count == 0 &&
        run->stock.count == V2_KEY_STOCK_MAX)
        return;
    fill_run(handshakes, &handshakes->of_owner, run);
    fill_run(handshakes, &handshakes->of_guests, run);
    const struct net_task task = {
        .run = run_work, .done = on_done, .context = handshakes, .data = run};
    // Fails only without a thread. The hellos then wait for the next one, or for the end of their
    // sessions.
    handshakes->is_running = net_lane_submit(handshakes->lane, &task);
}

bool handshakes_add(struct handshakes *handshakes, uint64_t session, bool is_guest,
                    const uint8_t hello[V2_NOISE_HELLO_SIZE], struct now now)
{
    struct hello_queue *queue = is_guest ? &handshakes->of_guests : &handshakes->of_owner;
    if (queue->ring.count == HANDSHAKES_WAITING_MAX)
        return false;
    if (queue->ring.count == queue->capacity)
        queue->items =
            ring_grow(&queue->ring, queue->items, &queue->capacity, sizeof(*queue->items));
    struct hello *waiting = &queue->items[ring_push(&queue->ring, queue->capacity)];
    waiting->session = session;
    memcpy(waiting->bytes, hello, V2_NOISE_HELLO_SIZE);
    handshakes->now = now.wall;
    start(handshakes);
    return true;
}

static void use_keys(struct handshakes *handshakes, const struct v2_keys *keys)
{
    handshakes->keys = *keys;
    handshakes->has_new_keys = true;
    v2_url_write_key(&keys->certificate.authority, handshakes->authority);
    start(handshakes);
}

bool handshakes_set_keys(struct handshakes *handshakes, const struct v2_keys *keys)
{
    const struct v2_keys *old = &handshakes->keys;
    handshakes->has_refused_keys = false;
    if (keys->place == old->place &&
        sodium_memcmp(keys->secret, old->secret, sizeof(old->secret)) == 0 &&
        v2_certificate_equal(&keys->certificate.sent, &old->certificate.sent))
        return false;
    use_keys(handshakes, keys);
    return true;
}

void handshakes_refuse_keys(struct handshakes *handshakes)
{
    handshakes->has_refused_keys = true;
}

struct handshakes *handshakes_new(const struct handshakes_options *options)
{
    struct handshakes *handshakes = memory_new(1, sizeof(*handshakes));
    handshakes->options = *options;
    handshakes->lane = net_lane_new(
        &(struct net_lane_options){.loop = options->loop, .load_max = 1, .is_low_priority = true});
    handshakes->run.env = *options->env;
    use_keys(handshakes, options->keys);
    return handshakes;
}

void handshakes_free(struct handshakes *handshakes)
{
    if (handshakes == nullptr)
        return;
    (void)net_lane_free(handshakes->lane, NET_LANE_FOREVER);
    free(handshakes->of_owner.items);
    free(handshakes->of_guests.items);
    memory_free_secret(handshakes, sizeof(*handshakes));
}

struct handshakes_view handshakes_view(const struct handshakes *handshakes)
{
    if (handshakes == nullptr)
        return (struct handshakes_view){.authority = nullptr};
    const struct v2_keys *keys = &handshakes->keys;
    return (struct handshakes_view){
        .authority = handshakes->authority,
        .place = keys->place,
        .certificate = keys->place == V2_AUTHORITY_ON_NODE ? nullptr : &keys->certificate,
        .has_refused_keys = handshakes->has_refused_keys,
    };
}
