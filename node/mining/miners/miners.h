// Connects the sockets of this node's miners with the Stratum engine.
#ifndef SHOAL_NODE_MINING_MINERS_MINERS_H
#define SHOAL_NODE_MINING_MINERS_MINERS_H

#include "node/base/error.h"
#include "node/base/collections/map.h"
#include "node/io/net/interfaces.h"
#include "node/io/net/tcp.h"
#include "node/mining/devices/heat.h"
#include "node/mining/miners/home_address.h"
#include "node/mining/core.h"
#include "stratum/stratum.h"

#define MINERS_RECENT 16384

struct books;
struct devices;
struct feeds;
struct handshakes;
struct hasher;
struct miners_tls;
struct node_own_shares;
struct node_work;
struct coin_mining;
struct own_credit;
struct stopwatch;
struct swarm;
struct tls_identity;

struct node_miners {
    // Borrowed
    const struct node_core *core;
    struct stopwatch *stopwatch;
    struct swarm *swarm;
    const struct books *books;
    struct efficiency_tally *efficiency; // of the own coin, for the rejects of fall-back pools
    struct node_work *work;
    struct node_waste *waste;
    struct node_own_shares *own_shares;
    struct own_credit *credit;
    const struct coin_mining *coins; // COINS_COUNT of them
    // Created by miners_init
    struct stratum *stratum;
    struct feeds *feeds; // gives miners the work of other pools
    // State
    struct devices *devices; // nullptr unless configured
    struct heat heat;
    struct script fee_payout; // the address of the fee in force; empty without a fee
    struct net_listener *listeners[3 * CONFIG_LIST_MAX];
    size_t listeners_count;
    struct home_address home;
    struct net_addresses addresses; // of this machine
    struct mono_time addresses_until;
    struct map *sockets;                        // session id -> struct miner_socket
    struct miner_socket *recent[MINERS_RECENT]; // cache of `sockets`, by session id
    struct net_timer *timer;                    // next deadline of the engine
    struct hasher *hasher;
    struct handshakes *handshakes;    // nullptr before miners_open
    struct miners_tls *tls;           // nullptr before miners_open
    struct tls_identity *certificate; // of http-tls-cert; nullptr: none
    // Borrowed from config, valid as long as the engine
    const char *device_overrides[CONFIG_LIST_MAX];
    struct mono_time refusal_log_again_at; // limits the log line about refused miners
};

// Creates the Stratum engine, without sockets.
void miners_init(struct node_miners *miners);
// Reads keys and bans, and listens on the configured addresses.
bool miners_open(struct node_miners *miners, struct error *error);
// Loads which addresses may use a fixed user at fall-back pools. Call it once the books are open.
bool miners_load_payees(struct node_miners *miners, struct error *error);
void miners_close(struct node_miners *miners);
// Used by a reload and at shutdown; existing connections stay open. The fee belongs to its port, so
// miners_listen sets it, too.
bool miners_listen(struct node_miners *miners, struct error *error);
void miners_close_listeners(struct node_miners *miners);
void miners_set_limits(struct node_miners *miners);
// New connections with TLS get this certificate. nullptr: the one that the node has made.
void miners_set_certificate(struct node_miners *miners, struct tls_identity *certificate);
// Takes over the open connection of another node's miner. data: the first bytes received from it.
void miners_adopt(struct node_miners *miners, struct net_connection *connection,
                  const uint8_t *data, size_t size);
// Called after each turn of the loop, which may have changed the engine's next deadline.
void miners_deadline(struct node_miners *miners);
// The connection of a miner; nullptr after it has left.
struct net_connection *miners_connection(const struct node_miners *miners,
                                         struct channel_id channel);

// A connection that passes to another process (node/mining/upgrade).
struct miners_connection {
    uint64_t session;
    uint32_t listener; // index in node_miners.listeners
    struct net_address peer;
    int descriptor;
};
// While paused, nothing is read from miners without TLS.
void miners_pause(struct node_miners *miners, bool is_paused);
// False if the miner must connect again: with TLS, or if it has not read all bytes.
bool miners_pass_on(const struct node_miners *miners, uint64_t session,
                    struct miners_connection *passed);
// Continues with the connection of a restored session. Takes the descriptor. Returns false if that
// is impossible.
bool miners_take_over(struct node_miners *miners, const struct miners_connection *passed);
// Starts or stops reading power and temperature of the miners, as configured.
void miners_configure_devices(struct node_miners *miners);
void miners_fill_events(struct node_miners *miners, struct stratum_events *events);
// reports.c: sets the events that only report what miners do.
void miners_fill_reports(struct stratum_events *events);
// Passes a result of the hasher to the Stratum engine.
void miners_hashed(void *context, uint64_t token, const struct hash256 *pow, struct now now);

#endif
