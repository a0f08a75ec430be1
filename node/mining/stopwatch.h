// Measures the times between the stages of mining, such as from a submit to its answer. The metrics
// read the histograms. The functions are cheap and allocate nothing.
//
// The same readings of the clock make a trace for each new or found block, which is published once,
// as EVENT_TRACE, when it ends:
//
//   - A new block's trace ends with the last miner's job, or with work on the next block.
//   - A found block's trace ends when all daemons have answered and all peers were written to. It
//     ends incomplete after STOPWATCH_FIND_MS, or if it is the oldest of too many.
#ifndef SHOAL_NODE_MINING_STOPWATCH_H
#define SHOAL_NODE_MINING_STOPWATCH_H

#include "node/base/telemetry/prometheus.h"
#include "node/base/telemetry/trace.h"
#include "sharechain/store/store.h"

struct node_core;

#define STOPWATCH_ANSWERS_MAX 64 // per session, between two writes to its socket
#define STOPWATCH_RELAYS_MAX  32 // own shares being relayed; one bit of `owed` each
#define STOPWATCH_FINDS_MAX   8  // found blocks whose trace is open
#define STOPWATCH_FIND_MS     60000

// Measured times, each with a histogram.
enum stopwatch_stage {
    STAGE_SUBMIT,
    STAGE_WORK_MADE, // this and the next two measure a new block
    STAGE_FIRST_NOTIFIED,
    STAGE_LAST_NOTIFIED,
    STAGE_FIRST_PEER, // this and the next measure the relay of an own share
    STAGE_LAST_PEER,
    STAGE_BLOCK,
    STAGE_COMMIT,
    STAGE_TURN,
    STAGES_COUNT
};

// An own share being relayed to the peers.
struct stopwatch_relay {
    uint64_t found_ns;
    unsigned waiting; // peers that have not received it yet
    bool has_first;
};

// The open trace of a found block.
struct stopwatch_find {
    struct trace trace;
    bool is_relay_due;             // its share goes to the peers in this turn
    struct stopwatch_relay *relay; // nullptr unless that share is being relayed
};

struct stopwatch {
    const struct node_core *core;
    uint64_t (*clock)(void); // net_clock_ns, except in tests
    struct prometheus_histogram stages[STAGES_COUNT];
    uint64_t committed_bytes; // bytes written in STAGE_COMMIT

    uint64_t received_ns;                  // time of the first read in this turn; 0: none
    uint64_t marks[STOPWATCH_ANSWERS_MAX]; // receive times of answers that wait for the next write
    size_t marks_count;
    uint64_t block_ns;    // time of a new block without work; 0: none
    struct trace sending; // the new block of which miners are being notified; began_ns 0: none
    uint64_t found_ns;    // time of the last own share
    struct stopwatch_relay relays[STOPWATCH_RELAYS_MAX];
    struct stopwatch_find finds[STOPWATCH_FINDS_MAX]; // the oldest first
    size_t finds_count;
    uint64_t turn_ended_ns, turn_idle_ns;
};

// Call before reading a miner's bytes. Records when its submits were received.
void stopwatch_received(struct stopwatch *watch);
// The Stratum engine's events of the same names.
uint64_t stopwatch_submit_arrived(const struct stopwatch *watch);
void stopwatch_submit_answered(struct stopwatch *watch, uint64_t mark);
// Bytes were written to a miner's socket: all answers and jobs created since the last write.
void stopwatch_sent(struct stopwatch *watch);

// These four measure a new block. The first two start the measurement, when the daemon reports a
// tip or a template. Call stopwatch_work_made before stratum_set_work, and stopwatch_work_sent once
// all miners have their job. new_block is nullptr for further work on the same block.
void stopwatch_tip_seen(struct stopwatch *watch);
void stopwatch_template_seen(struct stopwatch *watch);
void stopwatch_work_made(struct stopwatch *watch, const struct trace_block *new_block);
void stopwatch_work_sent(struct stopwatch *watch);

// A miner has found a share. Returns the time.
uint64_t stopwatch_share_found(struct stopwatch *watch);
// Measures how long an own share takes to the peers. Each open stream has a word `owed`, one bit
// for each share since its last write, 0 at first. Call the first function before relaying a share,
// with the words of all open streams; the others after a write to a stream, and at its end.
void stopwatch_share_relayed(struct stopwatch *watch, uint32_t *const owed[], size_t count);
void stopwatch_stream_written(struct stopwatch *watch, uint32_t *owed);
void stopwatch_stream_gone(struct stopwatch *watch, uint32_t *owed);

// The last share is a block, for which this many answers are expected. Call before it is relayed.
void stopwatch_block_found(struct stopwatch *watch, const struct trace_block *block,
                           size_t answers_count, bool is_relayed);
struct stopwatch_answer {
    const struct hash256 *id;
    size_t daemon; // its index; 0 for the lender
    bool is_taken;
    const char *fate, *reason;
    uint64_t found_ns; // when the block was found, if this answer ends STAGE_BLOCK; else 0
};
// A trace keeps the first answer of each index, also if a reload has replaced that daemon.
void stopwatch_block_answered(struct stopwatch *watch, const struct stopwatch_answer *answer);
// The store's writer finished a write.
void stopwatch_store_woken(struct stopwatch *watch, struct store *store);
// Call at the end of each turn of the loop, with net_loop_idle_ns.
void stopwatch_turn_ended(struct stopwatch *watch, uint64_t idle_ns);

#endif
