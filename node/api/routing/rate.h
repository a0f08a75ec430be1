// Limits the requests of an address (IPv4, or IPv6 /64): 50 per second with bursts of 200. The
// table has a fixed size; each address hashes to four of its entries. A new address replaces the
// one of these that is furthest from its limit. No I/O.
#ifndef SHOAL_NODE_API_ROUTING_RATE_H
#define SHOAL_NODE_API_ROUTING_RATE_H

#include "node/base/env.h"
#include "node/base/time.h"

#define API_RATE_PER_SECOND 50
#define API_RATE_BURST      200

struct api_rate;

struct api_rate *api_rate_new(const struct env *env);
// A new limiter with the hash key of `other` and separate counts.
struct api_rate *api_rate_new_like(const struct api_rate *other);
void api_rate_free(struct api_rate *rate);
// Counts a request; false if it exceeds the limit. address: without port.
bool api_rate_take(struct api_rate *rate, const char *address, struct mono_time now);

#endif
