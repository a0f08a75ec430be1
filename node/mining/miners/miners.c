#include "node/mining/miners/miners.h"
#include <sodium.h>
#include <stdlib.h>
#include "node/mining/miners/v2_keys.h"
#include "node/base/memory.h"
#include "node/mining/devices/devices.h"
#include "node/mining/miners/handshakes.h"
#include "node/mining/hasher.h"
#include "node/base/telemetry/log_limit.h"
#include "node/mining/work/coin_mining.h"
#include "node/mining/work/jobs.h"
#include "node/mining/miners/tls.h"
#include "node/io/net/tls_stream.h"
#include "node/io/net/turn.h"
#include "node/io/net/writers.h"
#include "node/io/start_check.h"
#include "node/mining/miners/own_shares.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/bans.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upstream/feeds.h"
#include "node/mining/work/work.h"
#include "stratum/shares/gather.h"
#include "stratum/hand_over/save.h"
#include "stratum/v2/detect.h"

// A listener passes so many connections beyond the limit to the engine, which counts and logs their
// refusal.
#define REFUSED_AT_ONCE 16
#define ADDRESSES_MS    10000 // between two readings of the machine's addresses

struct miner_socket {
    uint64_t session; // its key in the map; 0 after the engine has closed the session
    struct node_miners *miners;
    struct net_connection *connection;
    bool is_paused; // by the engine, which must receive nothing meanwhile
    bool is_guest;
};

static struct miner_socket *find_socket(const struct node_miners *miners, uint64_t session)
{
    struct miner_socket *recent = miners->recent[session % MINERS_RECENT];
    if (recent != nullptr && recent->session == session)
        return recent;
    return map_find_number(miners->sockets, session);
}

struct net_connection *miners_connection(const struct node_miners *miners,
                                         struct channel_id channel)
{
    const struct miner_socket *socket =
        find_socket(miners, stratum_session_of(miners->stratum, channel));
    return socket == nullptr ? nullptr : socket->connection;
}

static struct net_pause on_batch_ended(void *context)
{
    const struct node_miners *miners = context;
    unsigned ms = gather_end(miners->stratum, net_loop_now(miners->core->loop));
    return (struct net_pause){.least_ms = gather_yield_ms(miners->stratum), .ms = ms};
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct miner_socket *socket = context;
    struct node_miners *miners = socket->miners;
    stopwatch_received(miners->stopwatch);
    if (socket->session == 0)
        return;
    miners->recent[socket->session % MINERS_RECENT] = socket;
    if (net_turn_after_batch(miners->core->loop, on_batch_ended, miners))
        gather_begin(miners->stratum);
    stratum_receive(miners->stratum, socket->session, data, size, net_loop_now(miners->core->loop));
}

static void on_drained(void *context, struct net_connection *)
{
    struct miner_socket *socket = context;
    struct node_miners *miners = socket->miners;
    if (socket->session != 0)
        stratum_drained(miners->stratum, socket->session, net_loop_now(miners->core->loop));
}

static void forget_session(struct miner_socket *socket)
{
    socket->miners->recent[socket->session % MINERS_RECENT] = nullptr;
    map_remove_number(socket->miners->sockets, socket->session);
    socket->session = 0;
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct miner_socket *socket = context;
    struct node_miners *miners = socket->miners;
    uint64_t session = socket->session;
    if (session != 0) {
        forget_session(socket);
        stratum_disconnected(miners->stratum, session, net_loop_now(miners->core->loop));
    }
    free(socket);
}

static const struct net_connection_events connection_events = {
    .received = on_received,
    .drained = on_drained,
    .closed = on_closed,
};

static void on_first_received(void *context, struct net_connection *connection, const uint8_t *data,
                              size_t size)
{
    struct miner_socket *socket = context;
    net_connection_hand_over(connection, &connection_events, socket);
    const struct node_miners *miners = socket->miners;
    // If this fails, the engine refuses the client with advice.
    if (v2_detect(data, size) == V2_DETECTED_TLS && miners->tls != nullptr &&
        miners_tls_begin(miners->tls, miners->certificate, socket->is_guest, connection, data,
                         size))
        return;
    on_received(context, connection, data, size);
}

static const struct net_connection_events first_events = {
    .received = on_first_received,
    .drained = on_drained,
    .closed = on_closed,
};

// The port at which a miner has arrived.
enum port { PORT_OWNER, PORT_CUSTOMERS, PORT_PEERS };

static void fill_peer(const struct net_connection *connection, enum port port,
                      struct stratum_peer *peer)
{
    const struct net_address *address = net_connection_peer(connection);
    *peer = (struct stratum_peer){
        .ip = address->ip, .is_guest = port != PORT_OWNER, .is_customer = port == PORT_CUSTOMERS};
    net_address_to_text(address, peer->text);
    // All clients of a unix socket are local and share this address. As loopback they have no
    // connection limit, and only a ban of loopback applies to them.
    if (address->is_unix)
        peer->ip = (struct ip){.family = IP_V6, .bytes = {[15] = 1}};
}

// The machine's addresses can change, for example with each new IPv6 prefix from the provider.
static bool is_neighbor(struct node_miners *miners, const struct ip *ip)
{
    struct now now = net_loop_now(miners->core->loop);
    if (mono_is_due(miners->addresses_until, now)) {
        struct net_addresses fresh = net_interfaces_addresses(miners->core->loop);
        if (fresh.items != nullptr) { // the reading fails without a free descriptor
            free(miners->addresses.items);
            miners->addresses = fresh;
        }
        miners->addresses_until = mono_after(now.mono, ADDRESSES_MS);
    }
    for (size_t i = 0; i < miners->addresses.count; i++) {
        if (ip_is_same_host(ip, &miners->addresses.items[i]))
            return true;
    }
    return false;
}

// Logged as a warning if a configured limit is reached, because a large farm may need a higher one.
// Other refusals, and those of guests, are normal on a public port.
static void log_refused(struct node_miners *miners, const struct stratum_peer *peer,
                        enum stratum_refusal refusal)
{
    const char *option = stratum_refusal_limit(refusal);
    bool is_loud = option[0] != '\0' && !peer->is_guest &&
                   log_take_turn(&miners->refusal_log_again_at, net_loop_now(miners->core->loop));
    log_event(miners->core->log, is_loud ? LOG_WARN : LOG_DEBUG, "stratum", "connection refused",
              LOG_TEXT("peer", peer->text), LOG_TEXT("reason", stratum_refusal_text(refusal)),
              LOG_TEXT("limit", option));
}

static void add_socket(struct miner_socket *socket)
{
    socket->miners->recent[socket->session % MINERS_RECENT] = socket;
    map_set_number(socket->miners->sockets, socket->session, socket);
}

// Returns nullptr if the miner is refused. Guests get half of the descriptors, and are read last.
static struct miner_socket *open_socket(struct node_miners *miners,
                                        struct net_connection *connection, enum port port)
{
    struct stratum_peer peer;
    fill_peer(connection, port, &peer);
    peer.is_neighbor = is_neighbor(miners, &peer.ip);
    uint64_t session;
    enum stratum_refusal refusal =
        peer.is_guest && !net_connection_demote(connection)
            ? STRATUM_REFUSED_FULL
            : stratum_connected(miners->stratum, &peer, net_loop_now(miners->core->loop), &session);
    if (refusal != STRATUM_CONNECTED) {
        log_refused(miners, &peer, refusal);
        net_connection_reset(connection);
        return nullptr;
    }
    struct miner_socket *socket = memory_new(1, sizeof(*socket));
    *socket = (struct miner_socket){
        .miners = miners, .connection = connection, .session = session, .is_guest = peer.is_guest};
    add_socket(socket);
    return socket;
}

static void begin_socket(struct node_miners *miners, struct net_connection *connection,
                         enum port port)
{
    struct miner_socket *socket = open_socket(miners, connection, port);
    if (socket != nullptr)
        net_connection_begin(connection, &first_events, socket);
}

static void on_accepted(void *context, struct net_connection *connection)
{
    begin_socket(context, connection, PORT_OWNER);
}

static void on_customer_accepted(void *context, struct net_connection *connection)
{
    begin_socket(context, connection, PORT_CUSTOMERS);
}

static void note_starved(struct node_miners *miners, const struct net_connection *connection,
                         enum port port)
{
    struct stratum_peer peer;
    fill_peer(connection, port, &peer);
    peer.is_neighbor = is_neighbor(miners, &peer.ip);
    stratum_starved(miners->stratum, &peer, net_loop_now(miners->core->loop));
}

static void on_starved(void *context, const struct net_connection *connection)
{
    note_starved(context, connection, PORT_OWNER);
}

static void on_customer_starved(void *context, const struct net_connection *connection)
{
    note_starved(context, connection, PORT_CUSTOMERS);
}

static void ignore_received(void *, struct net_connection *, const uint8_t *, size_t)
{
}

static void ignore_closed(void *, struct net_connection *, const char *)
{
}

void miners_adopt(struct node_miners *miners, struct net_connection *connection,
                  const uint8_t *data, size_t size)
{
    static const struct net_connection_events refused_events = {.received = ignore_received,
                                                                .closed = ignore_closed};
    net_connection_hand_over(connection, &refused_events, nullptr);
    struct miner_socket *socket = open_socket(miners, connection, PORT_PEERS);
    if (socket == nullptr)
        return;
    net_connection_hand_over(connection, &connection_events, socket);
    on_received(socket, connection, data, size);
}

// Room for two notifies, whatever the number of outputs. Each byte of a coinbase is two characters
// of hex.
static size_t send_bytes_max(const struct pool *pool)
{
    static_assert(NET_WRITERS_SIZE_MAX <= LIMIT_SESSION_SEND_BYTES, "room for a deferred write");
    return 2 * (LIMIT_SESSION_SEND_BYTES + 2 * coinbase_prefix_size_max(pool->outputs));
}

struct listener_kind {
    const char *key, *event;
    bool is_proxied, is_for_customers;
};

static bool listen_on(struct node_miners *miners, const struct config_list *addresses,
                      const struct listener_kind *kind, struct error *error)
{
    for (size_t i = 0; i < addresses->count; i++) {
        struct net_listen_options options = {
            .address = addresses->items[i],
            // A single "[::]:3333" accepts IPv4 as well. With several addresses, each accepts its
            // own family.
            .is_ipv6_only = addresses->count > 1,
            .is_proxied = kind->is_proxied,
            .connections_max = miners->core->config->stratum_connections + REFUSED_AT_ONCE,
            .send_bytes_max = send_bytes_max(miners->core->pool),
            .is_patient = true,
            .accepted = kind->is_for_customers ? on_customer_accepted : on_accepted,
            .starved = kind->is_for_customers ? on_customer_starved : on_starved,
            .context = miners,
            .log = miners->core->log,
        };
        struct net_listener *listener = net_listener_open(miners->core->loop, &options, error);
        if (listener == nullptr)
            return config_error_name_key(miners->core->config, kind->key, error);
        miners->listeners[miners->listeners_count] = listener;
        miners->listeners_count++;
        log_event(miners->core->log, LOG_INFO, "stratum", kind->event,
                  LOG_TEXT("address", options.address));
    }
    return true;
}

bool miners_listen(struct node_miners *miners, struct error *error)
{
    static const struct listener_kind own = {.key = "stratum-listen",
                                             .event = "listening for miners"},
                                      proxied = {"stratum-listen-proxied",
                                                 "listening for load balancers",
                                                 .is_proxied = true},
                                      customers = {"stratum-listen-customers",
                                                   "listening for customers",
                                                   .is_for_customers = true};
    const struct config *config = miners->core->config;
    struct stratum_fee fee = {.percent = (uint8_t)config->stratum_fee};
    if (!start_check_read_fee(config, miners->core->pool, &fee.payee, error))
        return false;
    stratum_set_fee(miners->stratum, &fee);
    miners->fee_payout = fee.payee.payout;
    return listen_on(miners, &config->stratum_listen, &own, error) &&
           listen_on(miners, &config->stratum_listen_proxied, &proxied, error) &&
           listen_on(miners, &config->stratum_listen_customers, &customers, error);
}

void miners_close_listeners(struct node_miners *miners)
{
    for (size_t i = 0; i < miners->listeners_count; i++)
        net_listener_close(miners->listeners[i]);
    miners->listeners_count = 0;
}

void miners_deadline(struct node_miners *miners)
{
    net_timer_start(miners->timer, stratum_next_deadline(miners->stratum));
}

static size_t on_send(void *context, uint64_t session, const void *bytes, size_t size)
{
    struct node_miners *miners = context;
    struct miner_socket *socket = find_socket(miners, session);
    if (socket == nullptr)
        return 0;
    size_t queued = tls_stream_write(socket->connection, bytes, size);
    stopwatch_sent(miners->stopwatch); // a deferred write follows before the tick ends
    return queued;
}

static void on_close(void *context, uint64_t session, enum stratum_close)
{
    struct miner_socket *socket = find_socket(context, session);
    if (socket == nullptr)
        return;
    forget_session(socket);
    tls_stream_close(socket->connection);
}

static bool on_job_wanted(void *context, const struct stratum_job_request *request,
                          struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    struct node_miners *miners = context;
    return jobs_commitment(miners->work, request, commitment, own_prefix);
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    const struct node_miners *miners = context;
    return own_share_found(miners->own_shares, share);
}

static uint64_t on_submit_arrived(void *context)
{
    const struct node_miners *miners = context;
    return stopwatch_submit_arrived(miners->stopwatch);
}

static void on_submit_answered(void *context, uint64_t mark)
{
    struct node_miners *miners = context;
    stopwatch_submit_answered(miners->stopwatch, mark);
}

static void on_hash_wanted(void *context, uint64_t token, const uint8_t header[HEADER_SIZE])
{
    struct node_miners *miners = context;
    hasher_add(miners->hasher, token, header);
}

void miners_hashed(void *context, uint64_t token, const struct hash256 *pow, struct now now)
{
    const struct node_miners *miners = context;
    stratum_hashed(miners->stratum, token, pow, now);
}

static void on_handshake_wanted(void *context, uint64_t session,
                                const uint8_t hello[V2_NOISE_HELLO_SIZE])
{
    struct node_miners *miners = context;
    struct now now = net_loop_now(miners->core->loop);
    const struct miner_socket *socket = find_socket(miners, session);
    bool is_guest = socket != nullptr && socket->is_guest;
    if (!handshakes_add(miners->handshakes, session, is_guest, hello, now))
        stratum_handshaken(miners->stratum, session, nullptr, nullptr, now);
}

static void on_handshake_answered(void *context, uint64_t session,
                                  const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                                  const struct v2_noise_keys *keys)
{
    struct node_miners *miners = context;
    stratum_handshaken(miners->stratum, session, answer, keys, net_loop_now(miners->core->loop));
}

static bool is_session_open(void *context, uint64_t session)
{
    return find_socket(context, session) != nullptr;
}

static void on_reading_paused(void *context, uint64_t session, bool is_paused)
{
    struct miner_socket *socket = find_socket(context, session);
    if (socket == nullptr)
        return;
    socket->is_paused = is_paused;
    tls_stream_pause(socket->connection, is_paused);
}

void miners_fill_events(struct node_miners *miners, struct stratum_events *events)
{
    *events = (struct stratum_events){
        .context = miners,
        .send = on_send,
        .close = on_close,
        .job_commitment = on_job_wanted,
        .share_found = on_share_found,
        .submit_arrived = on_submit_arrived,
        .submit_answered = on_submit_answered,
        .hash_wanted = on_hash_wanted,
        .handshake_wanted = on_handshake_wanted,
        .reading_paused = on_reading_paused,
        .work_released = work_released,
    };
    miners_fill_reports(events);
}

// Passing connections to another process (node/mining/upgrade).

void miners_pause(struct node_miners *miners, bool is_paused)
{
    size_t cursor = 0;
    const struct miner_socket *socket;
    while ((socket = map_next(miners->sockets, &cursor)) != nullptr) {
        if (!tls_stream_is(socket->connection) && !socket->is_paused)
            net_connection_pause(socket->connection, is_paused);
    }
}

bool miners_pass_on(const struct node_miners *miners, uint64_t session,
                    struct miners_connection *passed)
{
    const struct miner_socket *socket = find_socket(miners, session);
    if (socket == nullptr || tls_stream_is(socket->connection))
        return false;
    *passed =
        (struct miners_connection){.session = session,
                                   .peer = *net_connection_peer(socket->connection),
                                   .descriptor = net_connection_descriptor(socket->connection)};
    const struct net_listener *listener = net_connection_listener(socket->connection);
    while (passed->listener < miners->listeners_count &&
           miners->listeners[passed->listener] != listener)
        passed->listener++;
    return passed->descriptor >= 0;
}

bool miners_take_over(struct node_miners *miners, const struct miners_connection *passed)
{
    size_t count = miners->listeners_count;
    if (count == 0)
        return false;
    // A listener may have been removed from the configuration.
    struct net_listener *listener =
        miners->listeners[passed->listener < count ? passed->listener : 0];
    struct net_connection *connection =
        net_listener_adopt(listener, passed->descriptor, &passed->peer);
    if (connection == nullptr) { // the miner has disconnected
        stratum_disconnected(miners->stratum, passed->session, net_loop_now(miners->core->loop));
        return true;
    }
    struct miner_socket *socket = memory_new(1, sizeof(*socket));
    *socket = (struct miner_socket){
        .miners = miners, .connection = connection, .session = passed->session};
    add_socket(socket);
    struct stratum_restored session = stratum_find_restored(miners->stratum, passed->session);
    if (is_neighbor(miners, &session.ip))
        stratum_restore_neighbor(miners->stratum, passed->session);
    socket->is_guest = session.is_guest;
    if (session.is_guest)
        (void)net_connection_demote(connection); // it has its descriptor already
    net_connection_begin(connection, session.may_begin_tls ? &first_events : &connection_events,
                         socket);
    if (session.has_accepted_share && !session.is_guest)
        net_connection_prefer(connection);
    if (session.must_log_in_again)
        net_connection_reset(connection);
    return true;
}

// First difficulty of an unknown miner: a few seconds of work for a typical ASIC on a public chain,
// and for a CPU on a test chain.
static double start_difficulty(const struct chain_params *chain)
{
    bool is_toy = chain_is_toy(chain);
    switch (chain->pow) {
    case POW_SHA256D:
        return is_toy ? 0.0005 : 1024;
    case POW_SCRYPT:
        return is_toy ? 0.125 : 16384;
    }
    abort();
}

void miners_set_limits(struct node_miners *miners)
{
    const struct config *config = miners->core->config;
    const struct chain_params *chain = miners->core->pool->chain;
    struct stratum_limits limits = {
        .sessions_max = config->stratum_connections,
        .sessions_per_address_max = config->stratum_connections_per_address,
        .difficulty_start = config->stratum_difficulty,
        .is_start_chosen = config->stratum_difficulty > 0,
        .difficulty_min = config->stratum_difficulty_min,
        .shares_per_minute = config->stratum_shares_per_minute,
        .version_mask = config->stratum_version_mask,
        // Most fall-back pools leave eight bytes of extranonce.
        .extranonce_max = config->upstream_url.count > 0 ? 8 : COINBASE_EXTRANONCE_SIZE,
        .devices_trusted = miners->device_overrides,
        .devices_trusted_count = config->stratum_device_override.count,
    };
    for (size_t i = 0; i < config->stratum_device_override.count; i++)
        miners->device_overrides[i] = config->stratum_device_override.items[i];
    if (!(limits.difficulty_start > 0))
        limits.difficulty_start = start_difficulty(chain);
    stratum_set_limits(miners->stratum, &limits);
}

static void on_timer(void *context, struct now now)
{
    struct node_miners *miners = context;
    net_writers_begin(miners->core->loop);
    stratum_tick(miners->stratum, now);
    net_writers_end(miners->core->loop);
}

static bool find_other_node(void *context, char *host, uint16_t *port)
{
    const struct node_miners *miners = context;
    return swarm_find_server(miners->swarm, host, port);
}

// Only the chain of a healthy full node counts: other headers may be of invalid blocks.
static bool is_old_block(void *context, const struct hash256 *block)
{
    const struct node_work *work = ((const struct node_miners *)context)->work;
    const struct block_template *own = work->coins[COIN_OWN].sources.own;
    if (own == nullptr || !work->plan.coins[COIN_OWN].may_lend)
        return false;
    const struct header_chain *headers = sharechain_headers(work->core->sharechain);
    const struct header_node *tip = header_chain_find(headers, &own->prev);
    int64_t height = header_chain_height_of(headers, block);
    return tip != nullptr && height >= 0 && height + 2 <= tip->height &&
           header_chain_is_on_branch(headers, tip, height, block) == FOUND_YES;
}

static struct feeds *make_feeds(struct node_miners *miners)
{
    const struct upstreams_options options = {.loop = miners->core->loop,
                                              .env = miners->core->env,
                                              .config = miners->core->config,
                                              .stratum = miners->stratum,
                                              .store = miners->core->store,
                                              .efficiency = miners->efficiency,
                                              .chain = miners->core->pool->chain,
                                              .aux_chain = miners->core->pool->aux_chain,
                                              .find_node = find_other_node,
                                              .is_old = is_old_block,
                                              .context = miners};
    return feeds_new(&options);
}

static bool open_handshakes(struct node_miners *miners, struct error *error)
{
    struct v2_keys keys;
    if (!v2_keys_open(miners->core->config->data, miners->core->env, &keys, error))
        return false;
    const struct handshakes_options options = {.loop = miners->core->loop,
                                               .env = miners->core->env,
                                               .keys = &keys,
                                               .answered = on_handshake_answered,
                                               .is_open = is_session_open,
                                               .context = miners};
    miners->handshakes = handshakes_new(&options);
    sodium_memzero(&keys, sizeof(keys));
    return true;
}

void miners_init(struct node_miners *miners)
{
    struct stratum_config stratum = stratum_config_default(miners->core->pool->chain);
    stratum.pool_name = miners->core->pool->name;
    stratum.pool_version = miners->core->pool->version;
    stratum.aux_chain = miners->core->pool->aux_chain;
    stratum.hash_threads = (uint32_t)hasher_threads(miners->core->loop);
    struct stratum_events events;
    miners_fill_events(miners, &events);
    miners->stratum = stratum_new(miners->core->env, &events, &stratum);
    miners->timer = net_timer_new(miners->core->loop, on_timer, miners);
    miners->hasher =
        hasher_new(miners->core->loop, miners->core->pool->chain->pow, miners_hashed, miners);
    miners->sockets = map_new_of_numbered(miners->core->env);
    miners->feeds = make_feeds(miners);
    miners->heat =
        (struct heat){miners->core->store, miners->stratum, .devices = map_new(miners->core->env)};
}

void miners_set_certificate(struct node_miners *miners, struct tls_identity *certificate)
{
    struct tls_identity *old = miners->certificate;
    miners->certificate = certificate == nullptr ? nullptr : tls_identity_ref(certificate);
    tls_identity_unref(old);
}

static bool restore_bans(struct node_miners *miners, struct error *error)
{
    struct ban_list bans = {.items = nullptr};
    if (!bans_load(miners->core->store, BANS_MINERS, &bans))
        return error_set(error, "the bans of miners" RECORD_UNREADABLE);
    bans_apply_to_miners(&bans, miners->stratum, net_loop_now(miners->core->loop));
    ban_list_clear(&bans);
    return true;
}

bool miners_open(struct node_miners *miners, struct error *error)
{
    miners->tls = miners_tls_new(miners->core->loop, miners->core->log, miners->core->config);
    if (miners->tls == nullptr)
        return error_set(error, "the system lacks resources for TLS (GnuTLS)");
    if (!open_handshakes(miners, error))
        return false;
    miners_set_limits(miners);
    if (!restore_bans(miners, error))
        return false;
    miners_configure_devices(miners);
    feeds_start(miners->feeds);
    return miners_listen(miners, error);
}

bool miners_load_payees(struct node_miners *miners, struct error *error)
{
    return upstreams_load_payees(feeds_upstreams(miners->feeds), miners->books->miner_book) ||
           error_set(error, "the addresses for fall-back pools" RECORD_UNREADABLE);
}

static void close_sockets(struct node_miners *miners)
{
    size_t cursor = 0;
    struct miner_socket *socket;
    while ((socket = map_next(miners->sockets, &cursor)) != nullptr) {
        forget_session(socket);
        net_connection_reset(socket->connection);
    }
}

void miners_close(struct node_miners *miners)
{
    miners_close_listeners(miners);
    close_sockets(miners);
    miners_tls_free(miners->tls);
    hasher_free(miners->hasher);
    handshakes_free(miners->handshakes);
    feeds_free(miners->feeds);
    stratum_free(miners->stratum);
    map_free(miners->sockets);
    free(miners->addresses.items);
    net_timer_free(miners->timer);
    devices_free(miners->devices);
    map_free_with_values(miners->heat.devices);
    tls_identity_unref(miners->certificate);
}
