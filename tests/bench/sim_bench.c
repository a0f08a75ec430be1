// What the simulator itself costs: tests/sim with 10 000 hosts whose engine does next to nothing,
// so that an event is the queue, the path, the copy of the datagram and the trace. The baseline is
// a queue of as many events alone, the least that any simulator of events can do.
//
// Then the least that any node of the DHT could cost in it: hosts that only read and write requests
// and answers, sealed by the simulator's stand-in. They know sixteen others, look nothing up, and
// judge nobody. This alone takes about a microsecond, so with real nodes the simulator's limit is
// 100,000 events per second, not a million.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "dht/kademlia/datagram.h"
#include "tests/bench/bench.h"
#include "tests/sim/crypto_model.h"
#include "tests/sim/sim.h"

#define HOSTS         10000
#define IN_FLIGHT     3 // datagrams for each host
#define DATAGRAM_SIZE 300
#define EVENTS        200000
#define ROUNDS        15
#define MOST_NS       1000.0 // a million events a second

// A host that knows the DHT's messages and nothing else.
struct talker {
    struct host *host;
    struct hint known[MESSAGE_NODES_MAX];
};

struct scene {
    struct sim *sim;
    struct sim *talking;
    struct talker *talkers;
    struct events queue;
    struct random random;
};

static const struct sim_options options = {.seed = 1, .uplink_bits = 1000000000};
static const struct host_options host_options = {0};

static const struct endpoint *somebody(struct host *host)
{
    return &host->sim->hosts[random_below(&host->random, HOSTS)]->endpoint;
}

static struct mono_time next_deadline(const void *context)
{
    (void)context;
    return MONO_NEVER;
}

static void pass_on(void *context, const struct endpoint *from, const uint8_t *data, size_t size,
                    struct now now)
{
    struct host *host = context;
    (void)from;
    (void)now;
    host_send(host, somebody(host), data, size);
}

static struct sim *make_sim(void)
{
    static const struct engine engine = {.datagram = pass_on, .next_deadline = next_deadline};
    struct sim *sim = sim_new(&options);
    uint8_t data[DATAGRAM_SIZE];
    random_bytes(&sim->random, data, sizeof data);
    for (size_t i = 0; i < HOSTS; i++) {
        struct host *host = sim_add_host(sim, &host_options);
        host_start(host, &engine, host);
    }
    for (size_t i = 0; i < HOSTS * IN_FLIGHT; i++)
        host_send(sim->hosts[i % HOSTS], somebody(sim->hosts[i % HOSTS]), data, sizeof data);
    return sim;
}

static const struct pair_key key = {{1}}; // of all pairs: finding theirs is no part of this

static void send_sealed(const struct talker *talker, const struct endpoint *to,
                        const struct datagram_head *head, const struct buffer *message)
{
    const struct datagram_sealing sealing = {&key, &talker->host->env, 0};
    uint8_t bytes[DATAGRAM_SIZE_MAX];
    struct buffer out;
    buffer_init_fixed(&out, bytes, sizeof bytes);
    if (!datagram_seal(head, &sealing, message->data, message->size, &out))
        abort();
    host_send(talker->host, to, out.data, out.size);
}

static void ask(const struct talker *talker)
{
    const struct datagram_head head = {.kind = DATAGRAM_REQUEST};
    const struct dht_request request = {
        .method = DHT_FIND, .flags = DHT_WANTS_IPV4, .key = random_hash(&talker->host->random)};
    uint8_t bytes[MESSAGE_SIZE_MAX];
    struct buffer message;
    buffer_init_fixed(&message, bytes, sizeof bytes);
    dht_request_encode(&request, &message);
    send_sealed(talker, somebody(talker->host), &head, &message);
}

static void answer(const struct talker *talker, const struct endpoint *requester,
                   const struct datagram_head *asked)
{
    const struct datagram_head head = {.kind = DATAGRAM_ANSWER, .transaction = asked->transaction};
    struct dht_answer answer = {.requester = *requester, .nodes_count = MESSAGE_NODES_MAX};
    uint8_t bytes[MESSAGE_SIZE_MAX];
    struct buffer message;
    buffer_init_fixed(&message, bytes, sizeof bytes);
    memcpy(answer.nodes, talker->known, sizeof talker->known);
    dht_answer_encode(&answer, DATAGRAM_SIZE_MAX - DATAGRAM_ANSWER_OVERHEAD, &message);
    send_sealed(talker, requester, &head, &message);
}

static void listen(void *context, const struct endpoint *from, const uint8_t *data, size_t size,
                   struct now now)
{
    struct datagram_head head;
    struct dht_request asked;
    struct dht_answer told;
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t opened;
    (void)now;
    if (!datagram_head_decode(data, size, &head) ||
        !datagram_open(data, size, &key, message, &opened))
        abort();
    if (head.kind == DATAGRAM_REQUEST && dht_request_decode(message, opened, &asked))
        answer(context, from, &head);
    else if (dht_answer_decode(message, opened, &told) && told.nodes_count == MESSAGE_NODES_MAX)
        ask(context);
    else
        abort();
}

static struct talker *make_talkers(struct sim *sim)
{
    static const struct engine engine = {.datagram = listen, .next_deadline = next_deadline};
    struct talker *talkers = calloc(HOSTS, sizeof talkers[0]);
    if (talkers == NULL)
        abort();
    for (size_t i = 0; i < HOSTS; i++) {
        talkers[i].host = sim_add_host(sim, &host_options);
        host_start(talkers[i].host, &engine, &talkers[i]);
    }
    for (size_t i = 0; i < HOSTS; i++) {
        for (size_t k = 0; k < MESSAGE_NODES_MAX; k++)
            talkers[i].known[k].endpoint = *somebody(talkers[i].host);
    }
    for (size_t i = 0; i < HOSTS * IN_FLIGHT; i++)
        ask(&talkers[i % HOSTS]);
    return talkers;
}

static bool run_sim(struct sim *sim)
{
    uint64_t end = sim->handled + EVENTS;
    while (sim->handled < end)
        sim_run_until(sim, sim->now_us + 100);
    return true;
}

static bool run_passing(void *context)
{
    return run_sim(((struct scene *)context)->sim);
}

static bool run_talking(void *context)
{
    return run_sim(((struct scene *)context)->talking);
}

static bool run_queue(void *context)
{
    struct scene *scene = context;
    for (size_t i = 0; i < EVENTS; i++) {
        struct event event = events_pop(&scene->queue);
        event.at_us += 20000 + (int64_t)random_below(&scene->random, 200000);
        events_push(&scene->queue, event);
    }
    return true;
}

static void begin(struct scene *scene)
{
    crypto_model_use(true);
    random_init(&scene->random, 1, 0);
    scene->sim = make_sim();
    scene->talking = sim_new(&options);
    scene->talkers = make_talkers(scene->talking);
    for (size_t i = 0; i < HOSTS * IN_FLIGHT; i++)
        events_push(&scene->queue, (struct event){.at_us = (int64_t)i});
}

int main(int argc, char **argv)
{
    struct scene scene = {0};
    struct bench bench;
    const struct bench_side queue = {"its queue alone", EVENTS, run_queue};
    const struct bench_contest contests[] = {
        {"simulator: an event of its own, 10 000 hosts",
         {"tests/sim", EVENTS, run_passing},
         queue,
         MOST_NS,
         0},
        {"the same, with a message of the DHT read and written",
         {"tests/sim", EVENTS, run_talking},
         queue,
         0,
         0},
    };
    if (!bench_init(&bench, ROUNDS, argc, argv))
        return 2;
    begin(&scene);
    for (size_t i = 0; i < sizeof contests / sizeof contests[0]; i++)
        bench_contest_run(&bench, &contests[i], &scene);
    sim_free(scene.sim);
    sim_free(scene.talking);
    free(scene.talkers);
    events_clear(&scene.queue);
    return bench_finish(&bench);
}
