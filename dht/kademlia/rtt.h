// Round-trip time of a node and the time-out that follows from it, as in RFC 6298, with one
// difference: the first variation is a quarter of the sample, not a half. A query that exceeds the
// time-out only lets the look-up query another node as well; it is lost at RTT_GIVE_UP_MS. Plain
// data, one per node in routing_table; zeros: not measured.
#ifndef SHOAL_DHT_KADEMLIA_RTT_H
#define SHOAL_DHT_KADEMLIA_RTT_H

#include <stdint.h>

#define RTT_FIRST_MS   250 // for a node without measurement
#define RTT_LEAST_MS   80  // minimum: a busy event loop must not look like a lost datagram
#define RTT_GIVE_UP_MS 1500

struct rtt {
    uint32_t smoothed_8;  // in 1/8 ms; 0 before the first sample
    uint32_t variation_4; // in 1/4 ms
};

// Samples above RTT_GIVE_UP_MS are capped.
void rtt_add(struct rtt *rtt, int64_t sample_ms);
// Time after which an answer is late: RTT_LEAST_MS..RTT_GIVE_UP_MS.
uint32_t rtt_timeout_ms(const struct rtt *rtt);
// Smoothed round-trip time; 0 before the first sample.
uint32_t rtt_ms(const struct rtt *rtt);

#endif
