// The pace of a large block's copies, on a model of an up-link that they share equally.
#include "dht/gossip/peer_set.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/gossip/bench.h"

#define PEERS   8
#define SIZE    545000
#define THIN    125 // bytes per millisecond: 1 Mbit/s
#define FAST    12500
#define COPY_MS (SIZE / THIN + 100) // on the thin line, with the pings after it
#define STEP_MS 10

struct receiver {
    struct shared_bytes *held; // until the rest fits into the socket
    int64_t left;              // bytes that have not arrived
    bool has_block;
    bool stalls;   // it reads nothing, and answers no ping
    bool is_local; // its pings do not use the up-link
    enum gossip_pong pong;
};

struct line {
    struct toy_chain chain; // first: the context of its table is also that of the line
    struct bench *bench;
    struct receiver peers[PEERS_MAX];
    int64_t rate;
    int64_t socket_size;
    bool has_short_queue;
    bool is_congested; // by other programs
    bool daemon_has_block;
    bool is_block_old;
    size_t begun, arrived, most_at_once;
};

static size_t count_flowing(const struct line *line)
{
    size_t count = 0;
    for (size_t i = 0; i < PEERS_MAX; i++)
        count += line->peers[i].left > 0 && !line->peers[i].stalls;
    return count;
}

static bool send_on_line(void *context, uint32_t peer, enum transport_lane,
                         enum peer_message_type type, struct shared_bytes *bytes)
{
    struct line *line = context;
    if (type != PEER_BLOCK && type != PEER_AUX_BLOCK)
        return true;
    line->peers[peer].held = shared_bytes_hold(bytes);
    line->peers[peer].left = (int64_t)bytes->size;
    line->begun++;
    if (count_flowing(line) > line->most_at_once)
        line->most_at_once = count_flowing(line);
    return true;
}

static enum gossip_pong ping(void *context, uint32_t number, struct now)
{
    struct line *line = context;
    struct receiver *peer = &line->peers[number];
    enum gossip_pong last = peer->pong;
    bool is_full = line->is_congested || (count_flowing(line) > 0 && !line->has_short_queue);
    peer->pong =
        peer->stalls || (is_full && !peer->is_local) ? GOSSIP_PONG_LATE : GOSSIP_PONG_QUICK;
    return last;
}

static bool is_daemon_tip(void *context, const struct hash256 *)
{
    const struct line *line = context;
    return line->daemon_has_block && !line->is_block_old;
}

static enum found awaits_block(void *context, const struct hash256 *, enum coin)
{
    const struct line *line = context;
    return found_if(!line->is_block_old);
}

static int set_up(void **state)
{
    struct line *line = calloc(1, sizeof *line);
    assert_non_null(line);
    struct bench *bench = line->bench = bench_new(0);
    line->rate = THIN;
    toy_chain_init(&line->chain, &bench->env);
    line->chain.table.is_daemon_tip = is_daemon_tip;
    line->chain.table.awaits_block = awaits_block;
    const struct gossip_config config = {
        .chain = &line->chain.table,
        .events = {.context = line, .send = send_on_line, .ping = ping}};
    gossip_free(bench->gossip);
    bench->gossip = gossip_new(&bench->env, &config);
    open_peers(bench, 1, PEERS);
    for (uint32_t peer = 1; peer <= PEERS; peer++)
        gossip_peer_round_trip(bench->gossip, peer, STEP_MS);
    *state = line;
    return 0;
}

static int tear_down(void **state)
{
    struct line *line = *state;
    for (size_t i = 0; i < PEERS_MAX; i++)
        shared_bytes_release(line->peers[i].held);
    toy_chain_clear(&line->chain);
    bench_free(line->bench);
    free(line);
    return 0;
}

// The peers get it in the order of their numbers.
static struct hash256 find(const struct line *line, enum coin coin, size_t size)
{
    static const uint8_t block[SIZE];
    uint8_t bytes[TOY_SIZE];
    const struct new_share share = {.id = toy_make(bytes, TOY_VALID, false, 1),
                                    .bytes = bytes,
                                    .size = TOY_SIZE,
                                    .is_own = true};
    gossip_announce_block(line->bench->gossip, &share, &(struct chain_block){coin, block, size},
                          toy_now(line->bench->ms));
    run_until(line->bench, line->bench->ms);
    return share.id;
}

static void carry(struct line *line)
{
    int64_t flowing = (int64_t)count_flowing(line);
    for (size_t i = 0; i < PEERS_MAX && flowing > 0; i++) {
        struct receiver *peer = &line->peers[i];
        if (peer->left <= 0 || peer->stalls)
            continue;
        peer->left -= line->rate * STEP_MS / flowing;
        peer->has_block = peer->left <= 0;
        line->arrived += peer->has_block;
        if (peer->left <= line->socket_size) {
            shared_bytes_release(peer->held);
            peer->held = nullptr;
        }
    }
}

static void run(struct line *line, int64_t ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        carry(line);
        run_until(line->bench, line->bench->ms + STEP_MS);
    }
}

static void assert_one_after_the_other(struct line *line, enum coin coin)
{
    find(line, coin, SIZE);
    run(line, PEERS * COPY_MS);
    assert_int_equal(line->arrived, PEERS);
    assert_int_equal(line->most_at_once, 1);
}

UNIT_TEST(thin_line_carries_one_copy_at_a_time, set_up, tear_down)
{
    assert_one_after_the_other(*state, COIN_OWN);
}

UNIT_TEST(copy_in_a_large_socket_has_not_left, set_up, tear_down)
{
    struct line *line = *state;
    line->socket_size = SIZE;
    assert_one_after_the_other(line, COIN_OWN);
}

UNIT_TEST(local_peer_with_the_block_is_no_witness, set_up, tear_down)
{
    struct line *line = *state;
    line->peers[1].is_local = true;
    gossip_peer_round_trip(line->bench->gossip, 1, 1);
    assert_one_after_the_other(line, COIN_OWN);
}

UNIT_TEST(daemon_of_the_own_coin_does_not_slow_an_auxiliary_block, set_up, tear_down)
{
    struct line *line = *state;
    line->daemon_has_block = true;
    assert_one_after_the_other(line, COIN_AUX);
}

UNIT_TEST(peers_that_stall_cost_two_seconds_each, set_up, tear_down)
{
    struct line *line = *state;
    for (size_t i = 1; i < PEERS; i++)
        line->peers[i].stalls = true;
    find(line, COIN_OWN, SIZE);
    run(line, (PEERS - 1) * (2000 + STEP_MS) + COPY_MS);
    assert_true(line->peers[PEERS].has_block);
}

UNIT_TEST(peer_that_disconnects_frees_its_turn, set_up, tear_down)
{
    struct line *line = *state;
    find(line, COIN_OWN, SIZE);
    run(line, 500);
    shared_bytes_release(line->peers[1].held);
    line->peers[1] = (struct receiver){};
    gossip_peer_closed(line->bench->gossip, 1, toy_now(line->bench->ms));
    run(line, COPY_MS);
    assert_true(line->peers[2].has_block);
}

UNIT_TEST(peer_that_keeps_reconnecting_comes_last, set_up, tear_down)
{
    struct line *line = *state;
    struct bench *bench = line->bench;
    find(line, COIN_OWN, SIZE);
    gossip_peer_closed(bench->gossip, 2, toy_now(bench->ms));
    for (uint32_t i = PEERS; i < PEER_SET_SLOTS; i++) { // until the slot of peer 2 is used again
        open_peers(bench, PEERS + 1, PEERS + 1);
        gossip_peer_closed(bench->gossip, PEERS + 1, toy_now(bench->ms));
    }
    open_peers(bench, PEERS + 1, PEERS + 1);
    run(line, (PEERS - 1) * COPY_MS);
    assert_true(line->peers[PEERS].has_block);
    run(line, COPY_MS);
    assert_true(line->peers[PEERS + 1].has_block);
}

UNIT_TEST(peer_that_claims_the_block_cancels_only_its_own_copy, set_up, tear_down)
{
    struct line *line = *state;
    const struct hash256 id = find(line, COIN_OWN, SIZE);
    for (uint32_t peer = 1; peer < PEERS; peer++)
        assert_false(gossip_awaits_block(line->bench->gossip, peer, &id, COIN_OWN));
    run(line, 2 * COPY_MS);
    assert_true(line->peers[PEERS].has_block);
}

UNIT_TEST(line_that_is_never_free_still_serves_all, set_up, tear_down)
{
    struct line *line = *state;
    line->is_congested = true;
    find(line, COIN_OWN, SIZE);
    run(line, PEERS * 5500);
    assert_int_equal(line->arrived, PEERS);
}

UNIT_TEST(small_block_waits_for_no_ping, set_up, tear_down)
{
    struct line *line = *state;
    line->is_congested = line->daemon_has_block = true;
    line->socket_size = SIZE;
    find(line, COIN_OWN, 60000);
    run(line, 3 * STEP_MS);
    assert_int_equal(line->begun, PEERS);
}

UNIT_TEST(fast_line_has_no_pauses, set_up, tear_down)
{
    struct line *line = *state;
    line->rate = FAST;
    line->daemon_has_block = line->peers[1].stalls = true;
    find(line, COIN_OWN, SIZE);
    run(line, 2500);
    assert_int_equal(line->arrived, PEERS - 1);
}

UNIT_TEST(spare_copies_are_slow_until_the_next_block, set_up, tear_down)
{
    struct line *line = *state;
    line->daemon_has_block = true;
    find(line, COIN_OWN, SIZE);
    run(line, 40000);
    assert_int_equal(line->begun, 3);
    line->is_block_old = true;
    run(line, (PEERS - 3) * COPY_MS);
    assert_int_equal(line->arrived, PEERS);
}

UNIT_TEST(pause_ends_when_the_daemon_loses_the_block, set_up, tear_down)
{
    struct line *line = *state;
    line->daemon_has_block = true;
    find(line, COIN_OWN, SIZE);
    run(line, 2 * COPY_MS);
    assert_int_equal(line->begun, 1);
    line->daemon_has_block = false;
    run(line, (PEERS - 1) * COPY_MS);
    assert_int_equal(line->arrived, PEERS);
}

UNIT_TEST(short_queue_carries_two_spare_copies_at_a_time, set_up, tear_down)
{
    struct line *line = *state;
    line->has_short_queue = line->daemon_has_block = true;
    find(line, COIN_OWN, SIZE);
    run(line, 70000);
    assert_int_equal(line->arrived, PEERS);
    assert_int_equal(line->most_at_once, 2);
}
