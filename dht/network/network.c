// Creation, saved state, timers and the main cycle of the network engine.
#include "dht/network/network.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "dht/network/state.h"
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"

#define SAVED_VERSION  3
#define SAVED_CHECKSUM 16
#define FIRST_NODES    8 // of the book, which are saved as soon as they are known
#define SAVED_SIZE_MAX (DHT_SAVED_SIZE_MAX + PEERS_SAVED_SIZE_MAX + MAINLINE_SAVED_SIZE_MAX + 64)
#define SETTLE_ROUNDS  (8 * STREAMS_MAX) // more rounds are an endless loop

static void make_parts(struct network *network, struct now now)
{
    const struct network_config *config = &network->config;
    const struct peers_config peers = {.own = config->identity->id,
                                       .membership = config->membership,
                                       .is_crowded = config->is_crowded,
                                       .inbound_max = config->inbound_max,
                                       .outbound_max = config->outbound_max};
    network->peers = peers_new(&network->env, &peers);
    network->half_open = half_open_new(&network->env);
    network_make_gossip(network);
    network_make_sync(network);
    network_make_loans(network);
    network_make_dht(network, now);
    network_make_rendezvous(network);
}

// saved = u8 version, u32 size || state of the DHT, u32 size || state of the peers, own addresses
// (from version 2), nodes of the mainline DHT (from version 3; none without rendezvous), checksum
// over all bytes before it
static bool load(struct network *network, struct now now)
{
    const struct network_config *config = &network->config;
    uint8_t sum[SAVED_CHECKSUM];
    if (config->saved_size < SAVED_CHECKSUM)
        return false;
    size_t size = config->saved_size - SAVED_CHECKSUM;
    crypto_generichash(sum, sizeof sum, config->saved, size, nullptr, 0);
    struct reader reader = reader_init(config->saved, size);
    uint8_t version = read_u8(&reader);
    size_t dht_size = read_u32(&reader);
    const uint8_t *dht = read_view(&reader, dht_size);
    size_t peers_size = read_u32(&reader);
    const uint8_t *peers = read_view(&reader, peers_size);
    struct ip own[2] = {{.family = IP_NONE}, {.family = IP_NONE}};
    if (version >= 2)
        network_read_addresses(&reader, own);
    size_t mainline_size = version >= 3 ? reader.left : 0;
    const uint8_t *mainline = read_view(&reader, mainline_size);
    if (memcmp(sum, config->saved + size, sizeof sum) != 0 || version == 0 ||
        version > SAVED_VERSION || !reader_is_done(&reader))
        return false;
    network_restore_addresses(network, own, now);
    bool is_whole = dht_load(network->dht, dht, dht_size);
    if (network->mainline != nullptr && !mainline_load(network->mainline, mainline, mainline_size))
        is_whole = false;
    return peers_load(network->peers, peers, peers_size, now) && is_whole;
}

static void save(struct network *network, struct now now)
{
    uint8_t sum[SAVED_CHECKSUM];
    struct buffer out = buffer_init(SAVED_SIZE_MAX);
    struct buffer part = buffer_init(SAVED_SIZE_MAX);
    write_u8(&out, SAVED_VERSION);
    dht_save(network->dht, &part);
    write_u32(&out, (uint32_t)part.size);
    write_bytes(&out, part.data, part.size);
    out.failed = out.failed || part.failed;
    buffer_reset(&part);
    peers_save(network->peers, &part);
    write_u32(&out, (uint32_t)part.size);
    write_bytes(&out, part.data, part.size);
    network_write_addresses(network, &out);
    if (network->mainline != nullptr)
        mainline_save(network->mainline, &out);
    crypto_generichash(sum, sizeof sum, out.data, out.size, nullptr, 0);
    write_bytes(&out, sum, sizeof sum);
    if (out.failed || part.failed)
        log_plain(network->env.log, LOG_WARN, "network", "known peers not saved: too many");
    else
        network->events.save(network->events.context, out.data, out.size);
    buffer_clear(&part);
    buffer_clear(&out);
    network->save_at.ms = now.mono.ms + NETWORK_SAVE_MS;
    network->saved_count = peers_book_count(network->peers);
}

// After a power cut, a new member would otherwise have only its seed, which may be off by then.
static bool has_unsaved_first_nodes(const struct network *network)
{
    return network->saved_count < FIRST_NODES &&
           network->saved_count < peers_book_count(network->peers);
}

static void begin(struct network *network, struct now now)
{
    assert(!network->is_busy); // a callback called the network
    network->is_busy = true;
    network->now = now;
}

// Passes the shares and blocks that may leave now to gossip. False if there are none.
static bool relay(struct network *network, struct now now)
{
    bool has_relayed = false;
    for (struct relay_item *item;
         (item = relay_queue_take(&network->relay_queue, now)) != nullptr;) {
        if (item->block.data == nullptr)
            gossip_announce(network->gossip, &item->share, now);
        else
            gossip_announce_block(network->gossip, &item->share, &item->block, now);
        free(item);
        has_relayed = true;
    }
    return has_relayed;
}

static bool has_news(struct network *network, struct now now)
{
    if (network->ending_count > 0) {
        network_end_marked(network, now);
        return true;
    }
    if (network_loans_have_news(network)) {
        network_loans_step(network, now);
        return true;
    }
    if (relay(network, now))
        return true;
    if (network->has_moved) {
        network->has_moved = false;
        network->config.chain->tip(network->config.chain->context, &network->tip);
        network_touch_all(network); // every peer is due a new HELLO
        sync_poke(network->sync, now);
        return true;
    }
    bool is_quiet = sync_is_far_behind(network->sync);
    if (is_quiet == network->is_quiet)
        return false;
    network->is_quiet = is_quiet;
    gossip_set_quiet(network->gossip, is_quiet);
    return true;
}

static struct mono_time deadline_of(struct network *network)
{
    if (network->has_moved || network_loans_have_news(network))
        return network->now.mono;
    struct mono_time deadline = mono_min(network->wake_at, network->save_at);
    deadline = mono_min(deadline, mono_min(network->alone_at, network->silent_at));
    deadline = mono_min(deadline, relay_queue_deadline(&network->relay_queue, network->now));
    deadline = mono_min(deadline, network_same_chain_deadline(network));
    deadline = mono_min(deadline, network->clock_at);
    deadline = mono_min(deadline, network->switch_at);
    deadline = mono_min(deadline, network->knock_at);
    deadline = mono_min(deadline, dht_next_deadline(network->dht));
    deadline = mono_min(deadline, peers_next_deadline(network->peers));
    deadline = mono_min(deadline, gossip_next_deadline(network->gossip));
    deadline = mono_min(deadline, sync_next_deadline(network->sync));
    deadline = mono_min(deadline, peer_borrower_next_deadline(network->borrower));
    deadline = mono_min(deadline, network_dht_deadline(network));
    deadline = mono_min(deadline, network_rendezvous_deadline(network));
    deadline = mono_min(deadline, network_address_deadline(network));
    deadline = mono_min(deadline, network_punch_deadline(network));
    return mono_min(deadline, network_streams_deadline(network));
}

static void watch_loneliness(struct network *network, struct now now)
{
    if (network_has_peer(network)) {
        network->alone_at = MONO_NEVER;
        if (network->silent_at.ms == MONO_NEVER.ms)
            network->silent_at.ms = now.mono.ms + NETWORK_SILENT_MS;
        return;
    }
    network->silent_at = MONO_NEVER;
    if (network->alone_at.ms == MONO_NEVER.ms) {
        network->alone_at.ms = now.mono.ms + NETWORK_ALONE_MS;
        network_discover_soon(network, now);
        network_knock_soon(network, now);
    }
}

// Second step of each call, see state.h.
static void settle(struct network *network, struct now now)
{
    for (unsigned rounds = 1; has_news(network, now); rounds++)
        assert(rounds < SETTLE_ROUNDS);
    if (network->wants_dial && !network->is_stopped)
        network_dial(network, now);
    network_write_all(network, now);
    if (network->requests_count > 0)
        network_answer_all(network, now);
    watch_loneliness(network, now);
    network_same_chain_follow(network, now);
    network->is_deadline_old = true;
    network->is_busy = false;
}

struct network *network_new(const struct env *env, const struct network_config *config,
                            struct now now)
{
    struct network *network = memory_new(1, sizeof *network);
    network->env = *env;
    network->config = *config;
    network->was_synced = config->was_synced;
    network->events = config->events;
    network->now = now;
    network->upload.rate = UPLOAD_GUESSED;
    network->wake_at = now.mono;
    network->knock_at = now.mono;
    network->publish_at = MONO_NEVER;
    network->switch_votes.warned = config->warned_level;
    network->switch_at = config->warned_level != 0 ? now.mono : MONO_NEVER;
    network->save_at.ms = now.mono.ms + NETWORK_SAVE_MS;
    network->silent_at = MONO_NEVER;
    network->alone_at.ms = now.mono.ms + NETWORK_ALONE_MS;
    network->clock_at = mono_after(now.mono, NETWORK_CLOCK_LOG_MS);
    network_same_chain_init(network, now);
    make_parts(network, now);
    for (size_t i = 0; i < config->seeds_count; i++) {
        dht_add_seed(network->dht, &config->seeds[i].endpoint, &config->seeds[i].key);
        network_add_door(network, &config->seeds[i], now);
    }
    if (config->saved != nullptr && !load(network, now))
        log_plain(env->log, LOG_WARN, "network",
                  "saved peers are damaged and ignored: joining through seeds");
    network->saved_count = peers_book_count(network->peers);
    // The caller's arrays may be freed after network_new.
    network->config.seeds = nullptr;
    network->config.saved = nullptr;
    dht_start(network->dht, now);
    network->wants_dial = true;
    network->has_moved = true;
    network->is_deadline_old = true;
    return network;
}

void network_save(struct network *network, struct now now)
{
    if (network->is_stopped)
        return;
    begin(network, now);
    save(network, now);
    settle(network, now);
}

void network_stop(struct network *network, struct now now)
{
    if (network->is_stopped)
        return;
    network_flush(network, now);
    begin(network, now);
    save(network, now);
    network->is_stopped = true;
    network->wants_dial = false;
    for (size_t i = 0; i < network->streams_count; i++)
        network_end_bye(network->summaries[i].stream, PEER_BYE_STOPPING,
                        "this node is shutting down");
    settle(network, now);
}

void network_free(struct network *network)
{
    if (network == nullptr)
        return;
    network_streams_free(network);
    relay_queue_clear(&network->relay_queue);
    gossip_free(network->gossip);
    sync_free(network->sync);
    peer_borrower_free(network->borrower);
    peer_lender_free(network->lender);
    mainline_free(network->mainline);
    dht_free(network->dht);
    peers_free(network->peers);
    half_open_free(network->half_open);
    free(network);
}

void network_set_first_node(struct network *network, bool is_first_node)
{
    network->config.is_first_node = is_first_node;
}

void network_set_needs_peers(struct network *network, bool needs_peers)
{
    network->config.needs_peers = needs_peers;
}

bool network_has_peer(const struct network *network)
{
    return network->open_count > 0;
}

void network_tick(struct network *network, struct now now)
{
    if (network->is_stopped)
        return;
    begin(network, now);
    network->wake_at = MONO_NEVER;
    if (mono_is_due(dht_next_deadline(network->dht), now))
        dht_tick(network->dht, now);
    network_dht_tick(network, now);
    network_rendezvous_tick(network, now);
    network_address_tick(network, now);
    if (mono_is_due(gossip_next_deadline(network->gossip), now))
        gossip_tick(network->gossip, now);
    if (mono_is_due(sync_next_deadline(network->sync), now))
        sync_tick(network->sync, now);
    if (mono_is_due(peer_borrower_next_deadline(network->borrower), now))
        peer_borrower_step(network->borrower, now);
    network_streams_tick(network, now);
    if (mono_is_due(network->knock_at, now))
        network_knock_tick(network, now);
    if (mono_is_due(network_punch_deadline(network), now))
        network->wants_dial = true;
    if (mono_is_due(peers_next_deadline(network->peers), now))
        network_peers_tick(network, now);
    if (mono_is_due(network->alone_at, now)) {
        network->alone_at.ms = now.mono.ms + NETWORK_ALONE_MS;
        network->was_synced = network->was_synced && !network->config.needs_peers;
        network->events.alone(network->events.context, now);
    }
    network_same_chain_tick(network, now);
    if (mono_is_due(network->clock_at, now))
        network_check_clock(network, now);
    if (mono_is_due(network->switch_at, now))
        network_count_switch(network, now);
    // Perhaps all current peers relay nothing; then our own shares do not spread either. If the
    // pool is merely idle, a few more connections cost little.
    if (mono_is_due(network->silent_at, now)) {
        network->silent_at.ms = now.mono.ms + PEERS_ROTATE_MS / 2;
        peers_add_more(network->peers, now);
    }
    if (mono_is_due(network->save_at, now) || has_unsaved_first_nodes(network))
        save(network, now);
    settle(network, now);
}

// Computed when it is needed, as several calls may follow each other.
struct mono_time network_next_deadline(struct network *network)
{
    if (network->is_deadline_old)
        network->deadline = network->is_stopped ? MONO_NEVER : deadline_of(network);
    network->is_deadline_old = false;
    return network->deadline;
}

uint32_t network_accepted(struct network *network, const struct endpoint *from, struct now now)
{
    if (network->is_stopped)
        return 0;
    begin(network, now);
    struct stream *stream = network_accept(network, from, now);
    uint32_t number = stream == nullptr ? 0 : stream->number;
    network->accepted += number != 0;
    network->refused += number == 0;
    settle(network, now);
    return number;
}

void network_connected(struct network *network, uint32_t stream, struct now now)
{
    struct stream *at = network_stream(network, stream);
    if (at == nullptr || at->phase != STREAM_CONNECTING)
        return;
    begin(network, now);
    network_stream_connected(at, now);
    settle(network, now);
}

void network_received(struct network *network, uint32_t stream, const void *data, size_t size,
                      struct now now)
{
    struct stream *at = network_stream(network, stream);
    if (at == nullptr || at->phase == STREAM_CONNECTING)
        return;
    begin(network, now);
    network_stream_received(at, data, size, now);
    settle(network, now);
}

void network_drained(struct network *network, uint32_t stream, struct now now)
{
    struct stream *at = network_stream(network, stream);
    if (at == nullptr)
        return;
    begin(network, now);
    network_touch(at);
    at->queued = 0;
    settle(network, now);
}

void network_closed(struct network *network, uint32_t stream, struct now now)
{
    struct stream *at = network_stream(network, stream);
    if (at == nullptr)
        return;
    begin(network, now);
    network->dial_failures += at->phase == STREAM_CONNECTING;
    network_end(at, at->phase == STREAM_CONNECTING ? "connection attempt failed"
                                                   : "connection closed by the other side");
    at->end.is_gone = true;
    settle(network, now);
}

void network_postponed(struct network *network, uint32_t stream, struct now now)
{
    struct stream *at = network_stream(network, stream);
    if (at != nullptr)
        at->end.is_postponed = true;
    network_closed(network, stream, now);
}

size_t network_ban(struct network *network, const struct ip *address, int64_t ms, struct now now)
{
    size_t count = 0;
    if (network->is_stopped)
        return 0;
    begin(network, now);
    peers_ban(network->peers, address, ms, now);
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        if (stream->end.reason != nullptr ||
            !peers_is_banned(network->peers, &stream->endpoint.address, now))
            continue;
        network_end_bye(stream, PEER_BYE_BANNED, "banned by the operator");
        stream->end.is_banned = true;
        count++;
    }
    settle(network, now);
    return count;
}

void network_datagram(struct network *network, const struct endpoint *from, const void *data,
                      size_t size, struct now now)
{
    if (network->is_stopped)
        return;
    begin(network, now);
    if (network->mainline != nullptr && mainline_is_datagram(data, size))
        mainline_receive(network->mainline, from, data, size, now);
    else
        dht_receive(network->dht, from, data, size, now);
    settle(network, now);
}

void network_flush(struct network *network, struct now now)
{
    // While the engine is busy, the call in progress does this work at its end.
    if (network->is_busy || network->is_stopped ||
        (!network->has_moved && !network_loans_have_news(network) &&
         !mono_is_due(relay_queue_deadline(&network->relay_queue, now), now)))
        return;
    begin(network, now);
    settle(network, now);
}

void network_share_became_valid(struct network *network, const struct new_share *share)
{
    // Do not announce shares fetched while catching up: other nodes have them. A node without peers
    // has no receiver; peers request its shares later (sync/lack.c).
    bool is_fetched = !share->is_own && (share->is_fetched || network->is_quiet ||
                                         sync_is_catching_up(network->sync));
    if (network->is_stopped || is_fetched || !network_has_peer(network))
        return;
    relay_queue_add(&network->relay_queue, share, nullptr);
    network->is_deadline_old = true;
}

void network_block_found(struct network *network, const struct new_share *share,
                         const struct chain_block *block, struct now now)
{
    if (network->is_stopped)
        return;
    relay_queue_add(&network->relay_queue, share, block);
    network_flush(network, now);
}

void network_chain_moved(struct network *network)
{
    network->has_moved = true;
    network->is_deadline_old = true;
}

void network_disk_answered(struct network *network, struct now now)
{
    if (network->is_stopped)
        return;
    begin(network, now);
    gossip_disk_answered(network->gossip);
    network_check_late_work(network);
    network_answers_resume(network);
    settle(network, now);
}

void network_add_seed(struct network *network, const struct network_seed *seed, struct now now)
{
    if (network->is_stopped)
        return;
    begin(network, now);
    if (dht_add_seed(network->dht, &seed->endpoint, &seed->key))
        dht_query_seeds(network->dht, now);
    network_add_door(network, seed, now);
    settle(network, now);
}

void network_add_bootstrap(struct network *network, const struct endpoint *endpoint, struct now now)
{
    if (network->is_stopped || network->mainline == nullptr)
        return;
    begin(network, now);
    mainline_add_bootstrap(network->mainline, endpoint, now);
    settle(network, now);
}

void network_set_work(struct network *network, const struct hash256 *share_id,
                      const uint8_t salt[RECORD_SALT_SIZE], struct now now)
{
    begin(network, now);
    dht_set_work(network->dht, share_id, salt, now);
    settle(network, now);
}

void network_set_mapping(struct network *network, const struct endpoint *endpoint, struct now now)
{
    begin(network, now);
    network_use_mapping(network, endpoint, now);
    settle(network, now);
}
