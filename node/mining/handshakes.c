#include "node/mining/handshakes.h"
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/worker.h"

#define KEYS_PER_RUN 8 // made in advance while no handshake waits

struct hello {
    uint64_t session;
    uint8_t bytes[V2_NOISE_HELLO_SIZE];
};

struct handshake_answer {
    uint8_t bytes[V2_NOISE_ANSWER_SIZE];
    struct v2_noise_keys keys;
};

// What the worker thread uses. The loop does not touch it while `is_running`.
struct run {
    struct env env; // a copy: the run may end after the node
    uint8_t authority_secret[CURVE_SECRET_SIZE];
    struct v2_noise_server server;
    struct v2_key_stock stock;
    struct wall_time now;
    size_t count; // 0: make keys
    struct hello hellos[HANDSHAKES_TURN_MAX];
    struct handshake_answer answers[HANDSHAKES_TURN_MAX];
};

struct handshakes {
    struct handshakes_options options;
    char authority[V2_URL_KEY_SIZE];
    struct net_worker *worker;
    struct hello *waiting; // ring buffer
    size_t waiting_first, waiting_count;
    struct wall_time now; // of the latest hello
    struct run run;
    bool is_running;
    bool is_freed; // by the node; the end of the run frees the memory
};

static void renew_certificate(struct run *run)
{
    struct curve_x key;
    if (!v2_certificate_is_due(&run->server.certificate, run->now))
        return;
    bool is_signed = curve_public(run->server.key.secret, &key) &&
                     v2_certificate_sign(&run->server.certificate, run->authority_secret, &key,
                                         run->now, &run->env);
    assert(is_signed);
}

static void run_work(void *request)
{
    struct handshakes *handshakes = request;
    struct run *run = &handshakes->run;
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

static void destroy(struct handshakes *handshakes)
{
    free(handshakes->waiting);
    sodium_memzero(handshakes, sizeof(*handshakes));
    free(handshakes);
}

static void start(struct handshakes *handshakes);

static void on_done(void *request, bool was_run)
{
    struct handshakes *handshakes = request;
    struct run *run = &handshakes->run;
    const struct handshakes_options *options = &handshakes->options;
    for (size_t i = 0; was_run && !handshakes->is_freed && i < run->count; i++)
        options->answered(options->context, run->hellos[i].session, run->answers[i].bytes,
                          &run->answers[i].keys);
    sodium_memzero(run->answers, sizeof(run->answers));
    handshakes->is_running = false; // only after the answers: one of them may add the next hello
    if (handshakes->is_freed)
        destroy(handshakes);
    else
        start(handshakes);
}

// Copies the oldest hellos and returns how many places of the queue they take. They stay there
// until the worker has accepted the run.
static size_t fill_run(const struct handshakes *handshakes, struct run *run)
{
    const struct handshakes_options *options = &handshakes->options;
    size_t i = 0;
    run->now = handshakes->now;
    run->count = 0;
    for (; i < handshakes->waiting_count && run->count < HANDSHAKES_TURN_MAX; i++) {
        const struct hello *hello =
            &handshakes->waiting[(handshakes->waiting_first + i) % HANDSHAKES_WAITING_MAX];
        if (options->is_open(options->context, hello->session))
            run->hellos[run->count++] = *hello;
    }
    return i;
}

static void start(struct handshakes *handshakes)
{
    struct run *run = &handshakes->run;
    if (handshakes->is_running ||
        (handshakes->waiting_count == 0 && run->stock.count == V2_KEY_STOCK_MAX))
        return;
    size_t count = fill_run(handshakes, run);
    // Fails only without a thread. The hellos then wait for the next one, or for the end of their
    // sessions.
    if (!net_worker_submit(handshakes->worker, run_work, on_done, handshakes))
        return;
    handshakes->is_running = true;
    handshakes->waiting_first = (handshakes->waiting_first + count) % HANDSHAKES_WAITING_MAX;
    handshakes->waiting_count -= count;
}

bool handshakes_add(struct handshakes *handshakes, uint64_t session,
                    const uint8_t hello[V2_NOISE_HELLO_SIZE], struct now now)
{
    if (handshakes->waiting_count == HANDSHAKES_WAITING_MAX)
        return false;
    size_t place = (handshakes->waiting_first + handshakes->waiting_count) % HANDSHAKES_WAITING_MAX;
    handshakes->waiting[place].session = session;
    memcpy(handshakes->waiting[place].bytes, hello, V2_NOISE_HELLO_SIZE);
    handshakes->waiting_count++;
    handshakes->now = now.wall;
    start(handshakes);
    return true;
}

struct handshakes *handshakes_new(const struct handshakes_options *options)
{
    struct curve_x authority;
    struct handshakes *handshakes = memory_new(1, sizeof(*handshakes));
    handshakes->options = *options;
    handshakes->waiting = memory_new(HANDSHAKES_WAITING_MAX, sizeof(*handshakes->waiting));
    handshakes->worker = net_worker_new(options->loop, 1);
    struct run *run = &handshakes->run;
    run->env = *options->env;
    memcpy(run->authority_secret, options->authority_secret, CURVE_SECRET_SIZE);
    v2_key_init(&run->server.key, &run->env);
    bool is_valid = curve_public(run->authority_secret, &authority);
    assert(is_valid);
    v2_url_write_key(&authority, handshakes->authority);
    start(handshakes);
    return handshakes;
}

void handshakes_free(struct handshakes *handshakes)
{
    if (handshakes == NULL)
        return;
    handshakes->is_freed = true;
    net_worker_free(handshakes->worker);
    if (!handshakes->is_running)
        destroy(handshakes);
}

const char *handshakes_authority(const struct handshakes *handshakes)
{
    return handshakes == NULL ? NULL : handshakes->authority;
}
