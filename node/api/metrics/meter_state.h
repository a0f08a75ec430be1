// Internal to node/api/metrics: what the hooks in meter.c count for meter_write.c.
#ifndef SHOAL_NODE_API_METRICS_METER_STATE_H
#define SHOAL_NODE_API_METRICS_METER_STATE_H

#include "node/base/metrics.h"
#include "node/api/metrics/meter.h"
#include "node/api/documents/report_parts.h"

#define METER_ANSWERS_MAX 64 // per session, between two writes to its socket
#define METER_RELAYS_MAX  32 // own shares being relayed; bits of the words `owed`

// Measured times, each with a histogram.
enum meter_stage {
    STAGE_SUBMIT,
    STAGE_WORK_MADE, // for a new block, as the next two
    STAGE_FIRST_NOTIFIED,
    STAGE_LAST_NOTIFIED,
    STAGE_FIRST_PEER, // of an own share
    STAGE_LAST_PEER,
    STAGE_BLOCK,
    STAGE_COMMIT,
    STAGE_TURN,
    STAGES_COUNT
};

// An own share being relayed to the peers.
struct meter_relay {
    uint64_t found_ns;
    unsigned waiting; // peers that have not received it yet
    bool has_first;
};

struct meter {
    const struct report_sources *sources;
    const struct log_output *log_output; // NULL in tests that write no log
    meter_clock *clock;
    struct metrics_histogram stages[STAGES_COUNT];

    uint64_t received_ns;              // time of the first read in this turn; 0: none
    uint64_t marks[METER_ANSWERS_MAX]; // receive times of answers that wait for the next write
    size_t marks_count;
    uint64_t block_ns;    // time of a new block without work; 0: none
    uint64_t sent_ns;     // start of the notification of miners; 0: not in progress
    bool is_work_sent;    // at least one miner was notified
    int64_t work_made_ms; // on the loop's clock; -1 never
    uint64_t templates_new, templates_refreshed;
    struct meter_relay relays[METER_RELAYS_MAX];
    uint64_t reorganisations, links_left;
    uint64_t committed_bytes;
    uint64_t turn_ended_ns, turn_idle_ns;
};

// meter_network.c
void meter_write_network(const struct report_sources *sources, struct metrics_text *text);

#endif
