// Internals of the simulation, for sim.c, datagrams.c and pipe.c.
#ifndef SHOAL_TESTS_SIM_SIM_STATE_H
#define SHOAL_TESTS_SIM_SIM_STATE_H

#include "tests/sim/sim.h"

struct packet {
    struct endpoint from; // as the receiver sees it
    uint32_t from_host;
    uint32_t to;
    uint16_t port; // to which it was sent
    uint32_t size;
    uint8_t data[];
};

// Whether an unsolicited packet for this port arrives.
bool host_admits(const struct host *host, uint16_t port);
// When the host's up-link will have sent these bytes; INT64_MAX if its queue is longer than
// `queue_us`.
int64_t uplink_send(struct host *host, size_t size, int64_t queue_us);
// One way, with a little jitter.
int64_t path_us(struct sim *sim, const struct host *from, const struct host *to);
// Adds a delivery to the trace.
void sim_trace(struct sim *sim, const struct event *event, const uint8_t *data, size_t size);

// Handle events of datagrams and streams, and free what the events own.
void datagram_arrives(struct sim *sim, const struct event *event);
void datagram_drop(const struct event *event);
void pipe_event(struct sim *sim, const struct event *event);
void pipe_drop(const struct event *event);
// The host stopped: closes its ends of streams.
void pipes_stop(struct host *host, bool is_silent);

#endif
