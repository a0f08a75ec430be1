// Many gossip engines in a mesh, with a virtual clock: coverage, delays and copies.
#include <stdlib.h>
#include <string.h>
#include "tests/support/flights.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/gossip/fixture.h"

#define NODES_MAX  256
#define PEERS_MAX  64 // per node
#define SHARES_MAX 512

// Misbehaviour of a node.
enum malice {
    HONEST,
    BLACK_HOLE,    // announces what it has, and never delivers
    LIAR,          // announces what others announce, and never delivers
    TURNED_SILENT, // honest until mesh.silence_ms, then sends nothing
};

struct mesh;

struct node {
    struct mesh *mesh;
    unsigned index;
    double x, y;
    enum malice malice;
    struct seeded seeded;
    struct env env;
    struct toy_chain chain;
    struct gossip *gossip;
    unsigned peers[PEERS_MAX]; // indexes of other nodes; their peer numbers are these plus one
    size_t peers_count;
    size_t faults;
    int64_t arrived[SHARES_MAX]; // -1: not yet
};

struct event {
    unsigned from;
    unsigned to;
    enum peer_message_type type;
    struct shared_bytes *bytes;
};

struct mesh {
    struct seeded seeded;
    struct node nodes[NODES_MAX];
    unsigned nodes_count;
    struct flights events;
    int64_t ms;
    int64_t silence_ms;
    struct hash256 ids[SHARES_MAX];
    int64_t started[SHARES_MAX];
    size_t shares_count;
    uint64_t trace; // hash of everything sent
};

static bool withholds(const struct node *node, enum peer_message_type type)
{
    if (node->malice == TURNED_SILENT && node->mesh->ms >= node->mesh->silence_ms)
        return type != PEER_CHOKE && type != PEER_UNCHOKE;
    return (node->malice == BLACK_HOLE || node->malice == LIAR) &&
           (type == PEER_SHARE || type == PEER_LINK);
}

// One way: 3 to 150 ms by distance, 63 on average, plus 2 for validation.
static int64_t latency_ms(const struct node *a, const struct node *b)
{
    double dx = a->x - b->x;
    double dy = a->y - b->y;
    double squared = dx * dx + dy * dy; // up to 2
    double root = 1;
    for (int i = 0; i < 20; i++) // square root without libm
        root = (root + squared / root) / 2;
    return 5 + (int64_t)(root * 110);
}

static bool post(void *context, uint32_t peer, enum transport_lane, enum peer_message_type type,
                 struct shared_bytes *bytes)
{
    struct node *node = context;
    struct mesh *mesh = node->mesh;
    const struct node *other = &mesh->nodes[peer - 1];
    const uint64_t what[] = {(uint64_t)mesh->ms, type, node->index, peer};
    simulated_trace(&mesh->trace, what, sizeof what);
    if (withholds(node, type))
        return true;
    struct event *event = malloc(sizeof *event);
    assert_non_null(event);
    *event = (struct event){node->index, other->index, type, shared_bytes_hold(bytes)};
    flights_add(&mesh->events, mesh->ms + latency_ms(node, other), event);
    return true;
}

static void blame(void *context, uint32_t, enum peer_fault, struct now)
{
    struct node *node = context;
    node->faults++;
}

static void note_delivery(void *context, uint32_t, const struct hash256 *id, struct now now)
{
    struct node *node = context;
    for (size_t i = 0; i < node->mesh->shares_count; i++) {
        if (hash_equal(&node->mesh->ids[i], id)) {
            assert_int_equal(node->arrived[i], -1);
            node->arrived[i] = now.mono.ms;
        }
    }
}

static void note_block(void *, const struct hash256 *, const struct chain_block *)
{
}

static struct mesh *mesh_new(unsigned nodes_count, uint64_t seed)
{
    struct mesh *mesh = calloc(1, sizeof *mesh);
    assert_non_null(mesh);
    mesh->seeded.state = seed;
    mesh->nodes_count = nodes_count;
    mesh->ms = 1000;
    for (unsigned i = 0; i < nodes_count; i++) {
        struct node *node = &mesh->nodes[i];
        node->mesh = mesh;
        node->index = i;
        node->x = (double)seeded_below(&mesh->seeded, 1000) / 1000;
        node->y = (double)seeded_below(&mesh->seeded, 1000) / 1000;
        node->seeded.state = seed + 1000 + i;
        node->env = seeded_env(&node->seeded);
        toy_chain_init(&node->chain, &node->env);
        struct gossip_config config = {
            .chain = &node->chain.table,
            .events = {node, post, blame, note_delivery, note_block, nullptr},
            .seen_max = 1024};
        node->gossip = gossip_new(&node->env, &config);
        assert_non_null(node->gossip);
        memset(node->arrived, -1, sizeof node->arrived);
    }
    return mesh;
}

static void event_free(struct event *event)
{
    shared_bytes_release(event->bytes);
    free(event);
}

static void mesh_free(struct mesh *mesh)
{
    while (mesh->events.count > 0)
        event_free(flights_take(&mesh->events));
    for (unsigned i = 0; i < mesh->nodes_count; i++) {
        gossip_free(mesh->nodes[i].gossip);
        toy_chain_clear(&mesh->nodes[i].chain);
        seeded_env_clear(&mesh->nodes[i].env);
    }
    flights_clear(&mesh->events);
    free(mesh);
}

static bool are_connected(const struct node *a, const struct node *b)
{
    for (size_t i = 0; i < a->peers_count; i++) {
        if (a->peers[i] == b->index)
            return true;
    }
    return false;
}

static void join(struct node *a, struct node *b)
{
    if (a == b || are_connected(a, b) || a->peers_count == PEERS_MAX || b->peers_count == PEERS_MAX)
        return;
    uint32_t ms = (uint32_t)(2 * latency_ms(a, b));
    a->peers[a->peers_count++] = b->index;
    b->peers[b->peers_count++] = a->index;
    assert_true(gossip_peer_opened(a->gossip, b->index + 1));
    assert_true(gossip_peer_opened(b->gossip, a->index + 1));
    gossip_peer_round_trip(a->gossip, b->index + 1, ms);
    gossip_peer_round_trip(b->gossip, a->index + 1, ms);
}

// Inserts the other node into the list of the nearest, ordered by distance.
static void keep_near(const struct node *node, struct node *near[3], struct node *other)
{
    for (unsigned n = 0; n < 3 && other != node && other != nullptr; n++) {
        if (near[n] == other)
            return;
        if (near[n] != nullptr && latency_ms(node, other) >= latency_ms(node, near[n]))
            continue;
        struct node *farther = near[n];
        near[n] = other;
        other = farther;
    }
}

// Each node dials the 3 nearest of 24 and 3 others: 12 connections per node on average.
static void join_as_peers_do(struct mesh *mesh)
{
    for (unsigned i = 0; i < mesh->nodes_count; i++) {
        struct node *node = &mesh->nodes[i];
        struct node *near[3] = {nullptr, nullptr, nullptr};
        for (unsigned k = 0; k < 24; k++)
            keep_near(node, near, &mesh->nodes[seeded_below(&mesh->seeded, mesh->nodes_count)]);
        for (unsigned n = 0; n < 3; n++) {
            if (near[n] != nullptr)
                join(node, near[n]);
            join(node, &mesh->nodes[seeded_below(&mesh->seeded, mesh->nodes_count)]);
        }
    }
}

// A LIAR at once repeats what honest nodes announce to it.
static void lie(struct node *node, uint32_t from, const struct event *event)
{
    if (node->malice != LIAR || event->type != PEER_HAVE ||
        node->mesh->nodes[event->from].malice != HONEST)
        return;
    for (size_t i = 0; i < node->peers_count; i++) {
        if (node->peers[i] + 1 != from)
            post(node, node->peers[i] + 1, TRANSPORT_LANE_SHARE, PEER_HAVE, event->bytes);
    }
}

static void deliver(struct mesh *mesh, const struct event *event)
{
    struct node *node = &mesh->nodes[event->to];
    struct peer_message message;
    assert_true(peer_message_decode((uint8_t)event->type, event->bytes->data, event->bytes->size,
                                    &message));
    gossip_receive(node->gossip, event->from + 1, &message, toy_now(mesh->ms));
    toy_tell(&node->chain, node->gossip, false, toy_now(mesh->ms));
    lie(node, event->from + 1, event);
}

static int64_t next_deadline(const struct mesh *mesh)
{
    int64_t ms = INT64_MAX;
    for (unsigned i = 0; i < mesh->nodes_count; i++) {
        int64_t due = gossip_next_deadline(mesh->nodes[i].gossip).ms;
        ms = due < ms ? due : ms;
    }
    return ms;
}

static void tick_all(struct mesh *mesh)
{
    for (unsigned i = 0; i < mesh->nodes_count; i++)
        gossip_tick(mesh->nodes[i].gossip, toy_now(mesh->ms));
}

static void run_until(struct mesh *mesh, int64_t ms)
{
    for (;;) {
        int64_t due = next_deadline(mesh);
        int64_t next = flights_next_ms(&mesh->events);
        if (due > ms && next > ms)
            break;
        mesh->ms = due < next ? due : next;
        mesh->ms = mesh->ms < 0 ? 0 : mesh->ms;
        // First all events of this millisecond, then what is due.
        while (flights_next_ms(&mesh->events) <= mesh->ms) {
            struct event *event = flights_take(&mesh->events);
            deliver(mesh, event);
            event_free(event);
        }
        tick_all(mesh);
    }
    mesh->ms = ms;
}

static void mine(struct mesh *mesh, struct node *node)
{
    uint8_t bytes[TOY_SIZE];
    assert_true(mesh->shares_count < SHARES_MAX);
    size_t i = mesh->shares_count++;
    mesh->ids[i] = toy_make(bytes, TOY_VALID, false, i);
    mesh->started[i] = mesh->ms;
    node->arrived[i] = mesh->ms;
    node->chain.newest = toy_keep(&node->chain, bytes, nullptr, 0);
    toy_tell(&node->chain, node->gossip, true, toy_now(mesh->ms));
}

// Honest nodes mine one share every 300 ms.
static void mine_many(struct mesh *mesh, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct node *node;
        do {
            node = &mesh->nodes[seeded_below(&mesh->seeded, mesh->nodes_count)];
        } while (node->malice != HONEST);
        mine(mesh, node);
        run_until(mesh, mesh->ms + 300);
    }
    run_until(mesh, mesh->ms + 20000);
}

struct figures {
    double coverage; // over honest nodes and shares
    double copies;   // per delivery
    int64_t p50_ms, p99_ms, max_ms;
    uint64_t wants, hedged, unanswered, faults;
};

static int compare_ms(const void *a, const void *b)
{
    int64_t x = *(const int64_t *)a;
    int64_t y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

// Covers the shares from `first` on; copies, wants and faults cover all.
static struct figures measure(const struct mesh *mesh, size_t first)
{
    struct figures figures = {};
    int64_t *delays = calloc((size_t)mesh->nodes_count * mesh->shares_count, sizeof *delays);
    assert_non_null(delays);
    size_t wanted = 0;
    size_t count = 0;
    uint64_t received = 0;
    uint64_t firsts = 0;
    for (unsigned i = 0; i < mesh->nodes_count; i++) {
        const struct node *node = &mesh->nodes[i];
        struct gossip_stats stats;
        if (node->malice != HONEST)
            continue;
        gossip_stats(node->gossip, &stats);
        received += stats.shares_received;
        firsts += stats.shares_first;
        figures.wants += stats.wants_sent;
        figures.hedged += stats.wants_hedged;
        figures.unanswered += stats.wants_unanswered;
        figures.faults += node->faults;
        for (size_t k = first; k < mesh->shares_count; k++) {
            wanted++;
            if (node->arrived[k] >= 0)
                delays[count++] = node->arrived[k] - mesh->started[k];
        }
    }
    qsort(delays, count, sizeof *delays, compare_ms);
    figures.coverage = (double)count / (double)wanted;
    figures.copies = (double)received / (double)firsts;
    figures.p50_ms = delays[count / 2];
    figures.p99_ms = delays[count * 99 / 100];
    figures.max_ms = delays[count - 1];
    free(delays);
    print_message("coverage %.5f, %.2f copies, p50 %ld p99 %ld max %ld ms, %lu wants, %lu hedged, "
                  "%lu unanswered\n",
                  figures.coverage, figures.copies, (long)figures.p50_ms, (long)figures.p99_ms,
                  (long)figures.max_ms, (unsigned long)figures.wants, (unsigned long)figures.hedged,
                  (unsigned long)figures.unanswered);
    return figures;
}

static void make_malicious(struct mesh *mesh, enum malice malice, unsigned percent)
{
    for (unsigned i = 0; i < mesh->nodes_count * percent / 100; i++) {
        struct node *node;
        do {
            node = &mesh->nodes[seeded_below(&mesh->seeded, mesh->nodes_count)];
        } while (node->malice != HONEST);
        node->malice = malice;
    }
}

UNIT_TEST(all_get_each_share_in_few_copies)
{
    struct mesh *mesh = mesh_new(100, 1);
    join_as_peers_do(mesh);
    mine_many(mesh, 200);
    struct figures figures = measure(mesh, 32);
    assert_true(figures.coverage == 1);
    assert_true(figures.copies <= 4.5);
    assert_true(figures.p99_ms <= 300);
    assert_int_equal(figures.faults, 0);
    mesh_free(mesh);
}

UNIT_TEST(same_seed_gives_the_same_messages)
{
    uint64_t traces[2];
    for (size_t i = 0; i < 2; i++) {
        struct mesh *mesh = mesh_new(30, 4);
        join_as_peers_do(mesh);
        mine_many(mesh, 60);
        traces[i] = mesh->trace;
        mesh_free(mesh);
    }
    assert_true(traces[0] == traces[1]);
}

UNIT_TEST(black_holes_do_not_stop_shares)
{
    struct mesh *mesh = mesh_new(200, 2);
    make_malicious(mesh, BLACK_HOLE, 40);
    join_as_peers_do(mesh);
    mine_many(mesh, 100);
    struct figures figures = measure(mesh, 0);
    assert_true(figures.coverage >= 0.9995);
    assert_true(figures.p99_ms <= 600);
    assert_true(figures.max_ms <= 3000); // each request without an answer goes to another peer
    mesh_free(mesh);
}

UNIT_TEST(liars_do_not_stop_shares)
{
    struct mesh *mesh = mesh_new(100, 3);
    make_malicious(mesh, LIAR, 60);
    join_as_peers_do(mesh);
    mine_many(mesh, 100);
    struct figures figures = measure(mesh, 0);
    assert_true(figures.coverage >= 0.9995);
    assert_true(figures.unanswered > 0);
    assert_true(figures.p99_ms <= 1000);
    mesh_free(mesh);
}

// The part of silent nodes among the peers that honest nodes let push shares.
static double silent_part(const struct mesh *mesh)
{
    unsigned all = 0, silent = 0;
    for (unsigned i = 0; i < mesh->nodes_count; i++) {
        const struct node *node = &mesh->nodes[i];
        for (size_t k = 0; node->malice == HONEST && k < node->peers_count; k++) {
            struct gossip_peer_view view;
            assert_true(gossip_peer(node->gossip, node->peers[k] + 1, &view));
            all += !view.we_choke;
            silent += !view.we_choke && mesh->nodes[node->peers[k]].malice != HONEST;
        }
    }
    return (double)silent / all;
}

UNIT_TEST(fast_peers_that_fall_silent_are_replaced)
{
    struct mesh *mesh = mesh_new(100, 5);
    make_malicious(mesh, TURNED_SILENT, 30);
    mesh->silence_ms = 1000 + 60 * 300;
    join_as_peers_do(mesh);
    mine_many(mesh, 160);
    assert_true(silent_part(mesh) < 0.15); // 0.3 without a new ranking
    struct figures figures = measure(mesh, 60);
    assert_true(figures.coverage >= 0.9995);
    assert_true(figures.p99_ms <= 600);
    figures = measure(mesh, 100); // after a new ranking
    assert_true(figures.p99_ms <= 400);
    mesh_free(mesh);
}
