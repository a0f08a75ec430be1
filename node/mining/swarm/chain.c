// Connects the share-chain and the network engine: relays new valid shares, and with peer-proof
// proves by a credited share that this node mines.
#include <string.h>
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/state.h"

// Interval for naming a newer share as proof of work. A proof is valid for CHAIN_PORT_WORK_LINKS
// links.
#define WORK_EVERY_MS 600000
// Interval between jobs whose shares can serve as proof.
#define PROOF_EVERY_MS (3 * 3600 * 1000)

void swarm_share_became_valid(struct swarm *swarm, const struct new_share *share)
{
    if (swarm->port == nullptr)
        return;
    struct now now = net_loop_now(swarm->core->loop);
    swarm->has_own_share |= share->is_own;
    // A share with the tag of a team proves nothing.
    if (swarm->proves_work && share->is_own &&
        memcmp(share->share->info.node_tag, swarm->node_tag, SHARE_NODE_TAG_SIZE) == 0) {
        swarm->own[ring_push(&swarm->own_ring, SWARM_OWN_MAX)] = share->id;
        swarm->proof_due.ms = now.mono.ms + PROOF_EVERY_MS;
    }
    if (swarm->network != nullptr)
        network_share_became_valid(swarm->network, share);
}

bool swarm_wants_proof(const struct swarm *swarm)
{
    return swarm->proves_work && net_loop_now(swarm->core->loop).mono.ms >= swarm->proof_due.ms;
}

void swarm_tip_changed(struct swarm *swarm)
{
    if (swarm->port == nullptr)
        return;
    swarm->has_tip_moved = true;
    if (swarm->network != nullptr)
        network_chain_moved(swarm->network);
}

void swarm_daemon_tip(struct swarm *swarm, const struct hash256 *id)
{
    if (swarm->port != nullptr)
        chain_port_set_daemon_tip(swarm->port, id);
}

void swarm_store_woken(struct swarm *swarm)
{
    if (swarm->port != nullptr)
        chain_port_disk_answered(swarm->port);
    if (swarm->network != nullptr)
        network_disk_answered(swarm->network, net_loop_now(swarm->core->loop));
}

void swarm_aux_tip(struct swarm *swarm, const struct hash256 *id, uint32_t bits)
{
    if (swarm->port != nullptr)
        chain_port_add_aux_tip(swarm->port, id, bits);
}

// Call before the engine writes a new own share to the peers.
static void measure_relay(struct swarm *swarm)
{
    uint32_t *owed[SWARM_PEERS_MAX];
    size_t count = 0;
    if (!swarm->has_own_share)
        return;
    swarm->has_own_share = false;
    for (size_t i = 0; i < SWARM_PEERS_MAX; i++) {
        struct swarm_stream *stream = swarm->peers[i].number == 0
                                          ? nullptr
                                          : swarm_stream_find(swarm, swarm->peers[i].number);
        if (stream != nullptr)
            owed[count++] = &stream->shares_owed;
    }
    stopwatch_share_relayed(swarm->stopwatch, owed, count);
}

void swarm_block_found(struct swarm *swarm, const struct hash256 *id,
                       const struct chain_block *block)
{
    struct share decoded;
    struct hash256 pow;
    if (swarm->network == nullptr ||
        sharechain_block_share(swarm->core->sharechain, id, &decoded, &pow) != FOUND_YES)
        return;
    struct buffer share = BUFFER_ON_STACK(SHARE_SIZE_MAX);
    share_encode(&decoded, &share);
    struct new_share found = {.id = *id, .bytes = share.data, .size = share.size, .is_own = true};
    measure_relay(swarm);
    network_block_found(swarm->network, &found, block, net_loop_now(swarm->core->loop));
}

static void hash_for_port(void *context, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    hasher_add(context, token, header);
}

static void on_hashed(void *context, uint64_t token, const struct hash256 *pow, struct now)
{
    chain_port_hashed(context, token, pow);
}

void swarm_hasher_open(struct swarm *swarm)
{
    enum pow_kind pow = swarm->core->pool->chain->pow;
    if (!pow_algorithm(pow)->is_slow)
        return;
    swarm->hasher = hasher_new(swarm->core->loop, pow, on_hashed, swarm->port);
    chain_port_set_hasher(swarm->port, &(struct chain_port_hasher){swarm->hasher, hash_for_port});
}

static void follow_headers(struct swarm *swarm)
{
    struct header_chain *headers = sharechain_headers(swarm->core->sharechain);
    const struct header_node *best = header_chain_best(headers);
    if (best == swarm->best)
        return;
    swarm->best = best;
    struct hash256 blocks[2];
    chain_port_topic_blocks(swarm->port, blocks);
    if (hash_equal(&blocks[0], &swarm->topic_block))
        return;
    swarm->topic_block = blocks[0];
    network_set_topic_block(swarm->network, &blocks[0], &blocks[1]);
}

// Names the newest share of this node that the best chain credits.
static void name_work(struct swarm *swarm, struct now now)
{
    struct hash256 found;
    const struct ring *ring = &swarm->own_ring;
    bool is_credited = false;
    if (!swarm->has_tip_moved || ring->count == 0 || now.mono.ms < swarm->work_due.ms)
        return;
    swarm->has_tip_moved = false;
    for (size_t i = 0; i < ring->count && !is_credited; i++) {
        found = swarm->own[ring_from_newest(ring, i, SWARM_OWN_MAX)];
        is_credited =
            sharechain_is_credited(swarm->core->sharechain, &found, CHAIN_PORT_WORK_LINKS);
    }
    if (!is_credited)
        return;
    swarm->work_due.ms = now.mono.ms + WORK_EVERY_MS;
    network_set_work(swarm->network, &found, swarm->work_salt, now);
}

// Makes the engine request what waiting objects lack.
static void follow_waiting(struct swarm *swarm)
{
    struct sharechain_counts counts = sharechain_counts(swarm->core->sharechain);
    if (counts.waiting == swarm->waiting && counts.waiting_bytes == swarm->waiting_bytes)
        return;
    swarm->waiting = counts.waiting;
    swarm->waiting_bytes = counts.waiting_bytes;
    network_chain_moved(swarm->network);
}

void swarm_flush(struct swarm *swarm)
{
    if (swarm->network == nullptr)
        return;
    measure_relay(swarm);
    network_flush(swarm->network, net_loop_now(swarm->core->loop));
}

void swarm_chain_turn(struct swarm *swarm, struct now now)
{
    follow_headers(swarm);
    follow_waiting(swarm);
    name_work(swarm, now);
}
