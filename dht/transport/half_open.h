// Limits the number and rate of inbound connections before their handshake is done
// (docs/protocol/p2p.md, Connections), so that strangers cannot use up all slots or the processor.
// Called at every accept, before memory is allocated for the connection. Fixed size.
#ifndef SHOAL_DHT_TRANSPORT_HALF_OPEN_H
#define SHOAL_DHT_TRANSPORT_HALF_OPEN_H

#include <stddef.h>
#include "dht/transport/endpoint.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define HALF_OPEN_MAX            256
#define HALF_OPEN_GROUP_MAX      8  // handshakes per /24 or /48
#define HALF_OPEN_ACCEPTS_SECOND 64 // over all addresses, after a burst of twice as many
#define HALF_OPEN_ADDRESS_BURST  8  // per address (IPv6: /56), then one every HALF_OPEN_ADDRESS_MS
#define HALF_OPEN_ADDRESS_MS     2000

struct half_open;

enum half_open_verdict {
    HALF_OPEN_ADMITTED,
    HALF_OPEN_FULL,         // HALF_OPEN_MAX handshakes in progress
    HALF_OPEN_GROUP_FULL,   // HALF_OPEN_GROUP_MAX handshakes from this network
    HALF_OPEN_ADDRESS_RATE, // this address connects too often
    HALF_OPEN_RATE,         // too many connections from all addresses
};
const char *half_open_verdict_text(enum half_open_verdict verdict);

// Uses env only during the call.
struct half_open *half_open_new(const struct env *env);
void half_open_free(struct half_open *table);
// Registers an accepted connection. If it is admitted, call half_open_leave with the same address
// when the handshake or the connection has ended.
enum half_open_verdict half_open_enter(struct half_open *table, const struct ip *address,
                                       struct mono_time now);
void half_open_leave(struct half_open *table, const struct ip *address);
size_t half_open_count(const struct half_open *table);

#endif
