// Measures the times between the stages of mining, such as from a submit to its answer. The metrics
// read the histograms. The functions are cheap and allocate nothing.
#ifndef SHOAL_NODE_MINING_STOPWATCH_H
#define SHOAL_NODE_MINING_STOPWATCH_H

#include "node/base/metrics.h"
#include "sharechain/store/store.h"

#define STOPWATCH_ANSWERS_MAX 64 // per session, between two writes to its socket
#define STOPWATCH_RELAYS_MAX  32 // own shares being relayed; bits of the words `owed`

// Measured times, each with a histogram.
enum stopwatch_stage {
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
struct stopwatch_relay {
    uint64_t found_ns;
    unsigned waiting; // peers that have not received it yet
    bool has_first;
};

struct stopwatch {
    uint64_t (*clock)(void); // net_clock_ns, except in tests
    struct metrics_histogram stages[STAGES_COUNT];
    uint64_t committed_bytes; // of STAGE_COMMIT

    uint64_t received_ns;                  // time of the first read in this turn; 0: none
    uint64_t marks[STOPWATCH_ANSWERS_MAX]; // receive times of answers that wait for the next write
    size_t marks_count;
    uint64_t block_ns; // time of a new block without work; 0: none
    uint64_t sent_ns;  // start of the notification of miners; 0: not in progress
    bool is_work_sent; // at least one miner was notified
    uint64_t found_ns; // time of the last own share
    struct stopwatch_relay relays[STOPWATCH_RELAYS_MAX];
    uint64_t turn_ended_ns, turn_idle_ns;
};

// Call before reading bytes of a miner: the time when its submits were received.
void stopwatch_received(struct stopwatch *watch);
// The Stratum engine's events of the same names.
uint64_t stopwatch_submit_arrived(const struct stopwatch *watch);
void stopwatch_submit_answered(struct stopwatch *watch, uint64_t mark);
// Bytes were written to a miner's socket: all answers and jobs created since the last write.
void stopwatch_sent(struct stopwatch *watch);

// A new block, reported by the daemon alone or by its template, starts the measurement; call the
// last two functions before and after stratum_set_work.
void stopwatch_tip_seen(struct stopwatch *watch);
void stopwatch_template_seen(struct stopwatch *watch);
void stopwatch_work_made(struct stopwatch *watch, bool is_new_block);
void stopwatch_work_sent(struct stopwatch *watch);

// A miner has found a share. Returns the time.
uint64_t stopwatch_share_found(struct stopwatch *watch);
// Measures how long an own share takes to the peers. Each open stream has a word `owed`, one bit
// for each share since its last write, 0 at first. Call the first function before relaying a share,
// with the words of all open streams; the others after a write to a stream, and at its end.
void stopwatch_share_relayed(struct stopwatch *watch, uint32_t *const owed[], size_t count);
void stopwatch_stream_written(struct stopwatch *watch, uint32_t *owed);
void stopwatch_stream_gone(struct stopwatch *watch, uint32_t *owed);

// A daemon has given the first answer about the block of that share.
void stopwatch_block_answered(struct stopwatch *watch, uint64_t found_ns);
// The store's writer finished a write.
void stopwatch_store_woken(struct stopwatch *watch, struct store *store);
// Call at the end of each turn of the loop, with net_loop_idle_ns.
void stopwatch_turn_ended(struct stopwatch *watch, uint64_t idle_ns);

#endif
