// The engine in dht/sync between two nodes of fixture.h.
#include <stdlib.h>
#include "dht/gossip/serve.h"
#include "dht/sync/sync.h"
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define REQUESTS_MAX 64
#define FOLLOWED_MAX 10     // proofs in one run
#define ATTEMPTS_MAX 2000   // for one answer, while reads are late
#define IDLE_MS      5000   // longer pauses of the engine: it waits for other peers or a new tip
#define TOTAL_MS     600000 // no sync of a test takes this long

struct request {
    uint32_t peer;
    enum peer_message_type type;
    struct shared_bytes *bytes;
};

struct port_sync_state {
    struct sync *engine;
    struct network_chain table;
    struct network_chain beside; // of the other chain
    struct now now;
    struct request requests[REQUESTS_MAX]; // in order
    size_t requests_count;
    uint32_t links_left;
    unsigned followed; // proofs
    unsigned faults;
};

// The node that catches up. The context of its table is the port.

static struct port_node *owner_of(void *context)
{
    const struct chain_port *port = context;
    return port->chain->home->own->events.context;
}

static enum verdict add_share(void *context, const struct share_arrival *arrival, struct now now)
{
    struct port_node *node = owner_of(context);
    if (node->sync->links_left == 0)
        return VERDICT_UNKNOWN; // the sync has been stopped
    node->sync->links_left -= arrival->body != nullptr;
    return node->table.add_share(context, arrival, now);
}

static enum found accept_proof(void *context, const struct chain_proof *proof,
                               struct chain_plan *plan, struct now now)
{
    struct port_node *node = owner_of(context);
    enum found found = node->table.proof_accept(context, proof, plan, now);
    node->sync->followed += found == FOUND_YES;
    assert_true(node->sync->followed <= FOLLOWED_MAX);
    if (found == FOUND_YES && plan->chain != nullptr) {
        node->sync->beside = *plan->chain;
        node->sync->beside.add_share = add_share;
        plan->chain = &node->sync->beside;
    }
    return found;
}

static bool on_send(void *context, uint32_t peer, enum transport_lane, enum peer_message_type type,
                    struct shared_bytes *bytes)
{
    struct port_sync_state *state = context;
    assert_true(state->requests_count < REQUESTS_MAX);
    state->requests[state->requests_count++] =
        (struct request){peer, type, shared_bytes_hold(bytes)};
    return true;
}

static void on_fault(void *context, uint32_t, enum peer_fault, struct now)
{
    struct port_sync_state *state = context;
    state->faults++;
}

static void on_phase(void *, enum sync_phase, struct now)
{
}

static void open_peer(struct port_sync_state *state, const struct port_node *peer, uint32_t number)
{
    struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    peer->table.tip(peer->table.context, &hello.tip);
    assert_true(sync_peer_opened(state->engine, number, state->now));
    sync_receive(state->engine, number, &hello, state->now);
}

void port_sync_begin(struct port_sync *sync)
{
    struct port_sync_state *state = calloc(1, sizeof(*state));
    assert_non_null(state);
    sync->state = state;
    sync->to->sync = state;
    sync->source += sync->source == 0;
    state->now = port_now(sync->clock_s);
    state->links_left = sync->links_max == 0 ? UINT32_MAX : sync->links_max;
    state->table = sync->to->table;
    state->table.add_share = add_share;
    state->table.proof_accept = accept_proof;
    const struct sync_config config = {&state->table,
                                       {state, on_send, on_fault, on_phase, nullptr}};
    state->engine = sync_new(&config);
    assert_non_null(state->engine);
    open_peer(state, sync->from, sync->source);
    if (sync->second != nullptr)
        open_peer(state, sync->second, sync->source + 1);
}

bool port_sync_end(struct port_sync *sync)
{
    struct port_sync_state *state = sync->state;
    bool is_followed = state->followed > 0;
    sync->faults = state->faults;
    sync_free(state->engine);
    for (size_t i = 0; i < state->requests_count; i++)
        shared_bytes_release(state->requests[i].bytes);
    free(state);
    sync->state = nullptr;
    sync->to->sync = nullptr;
    return is_followed;
}

static void meddle(const struct port_sync *sync, const struct peer_message *answer,
                   struct buffer *bytes)
{
    struct bytes_view share;
    size_t offset = 0;
    while (peer_item_next(answer, &offset, &share))
        sync->meddle(sync->context, bytes->data + (share.data - bytes->data), share.size);
}

static void answer(struct port_sync *sync, const struct request *request)
{
    struct port_sync_state *state = sync->state;
    struct peer_message message;
    struct serve serve = {};
    enum peer_message_type type;
    struct buffer out = buffer_init(TRANSPORT_MESSAGE_MAX);
    assert_true(peer_message_decode((uint8_t)request->type, request->bytes->data,
                                    request->bytes->size, &message));
    sync->answering = request->peer - sync->source;
    const struct port_node *peer = sync->answering == 0 ? sync->from : sync->second;
    state->now.mono.ms += sync->answer_ms[sync->answering];
    state->now.wall.ms += sync->answer_ms[sync->answering];
    enum found found = FOUND_LATER;
    for (size_t i = 0; i < ATTEMPTS_MAX && found == FOUND_LATER; i++)
        found = serve_answer(&peer->table, &message, &serve, &type, &out);
    assert_int_equal(found, FOUND_YES);
    assert_true(peer_message_decode((uint8_t)type, out.data, out.size, &message));
    if (type == PEER_SHARES && sync->meddle != nullptr)
        meddle(sync, &message, &out);
    sync_receive(state->engine, request->peer, &message, state->now);
    buffer_clear(&out);
}

bool port_sync_step(struct port_sync *sync)
{
    struct port_sync_state *state = sync->state;
    if (state->links_left == 0)
        return false;
    if (state->requests_count > 0) {
        struct request first = state->requests[0];
        state->requests_count--;
        memmove(state->requests, state->requests + 1, state->requests_count * sizeof(first));
        answer(sync, &first);
        shared_bytes_release(first.bytes);
        return true;
    }
    struct chain_port *port = sync->to->port;
    struct mono_time deadline = sync_next_deadline(state->engine);
    if (!sync->to->is_pruned_by_test)
        deadline = mono_min(deadline, chain_port_next_deadline(port));
    if (deadline.ms > state->now.mono.ms + IDLE_MS)
        return false;
    if (deadline.ms > state->now.mono.ms) {
        state->now.wall.ms += deadline.ms - state->now.mono.ms;
        state->now.mono = deadline;
    }
    assert_true(state->now.mono.ms < port_now(sync->clock_s).mono.ms + TOTAL_MS);
    chain_port_disk_answered(port);
    if (!sync->to->is_pruned_by_test)
        chain_port_tick(port, state->now);
    sync_tick(state->engine, state->now);
    return true;
}

bool port_sync_run(struct port_sync *sync)
{
    port_sync_begin(sync);
    while (port_sync_step(sync)) {
    }
    return port_sync_end(sync);
}

struct now port_sync_now(const struct port_sync *sync)
{
    return sync->state->now;
}
