// Counters of the miner, written as text or JSON. A share counts when the pool has answered, not
// when it is sent.
#ifndef SHOAL_TESTNET_MINER_STATS_H
#define SHOAL_TESTNET_MINER_STATS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define STATS_REASONS_MAX 16
#define STATS_REASON_SIZE 96
#define STATS_LATENCIES   40 // powers of two of microseconds

struct stats_reason {
    char text[STATS_REASON_SIZE];
    uint64_t count;
};

struct stats {
    uint64_t hashes;
    uint64_t submitted;
    uint64_t accepted;
    uint64_t rejected;
    uint64_t unanswered;  // the connection closed, or too many later shares were sent
    uint64_t discarded;   // found for an outdated job and not sent
    uint64_t blocks;      // shares whose hash meets the bits of the job
    double accepted_work; // hashes that the accepted shares represent
    double difficulty;    // set last by a pool
    // Reasons of rejections; the last entry counts all others.
    struct stats_reason reasons[STATS_REASONS_MAX];
    size_t reasons_count;
    uint64_t latencies[STATS_LATENCIES]; // of answers: [i] counts those below 2^i us
    uint64_t connects;                   // connections that received work
    uint64_t disconnects;
    uint64_t failures; // failures to connect or log in
};

// Values in a report besides the counters.
struct stats_moment {
    const char *event; // "report" or "end"
    double seconds;    // since the start
    double recent_seconds;
    uint64_t recent_hashes; // in recent_seconds
    size_t connections;     // currently with work
    size_t connections_wanted;
};

// `reason` comes from a pool: characters other than printable ASCII are replaced by '?', and it is
// cut.
void stats_reject(struct stats *stats, const char *reason);
void stats_answer(struct stats *stats, int64_t latency_us);
// Upper limit of the answer time for this fraction (0..1) of all answers, in ms; 0 without answers.
double stats_latency_ms(const struct stats *stats, double part);
// Writes one line with its newline.
void stats_write(const struct stats *stats, const struct stats_moment *moment, bool is_json,
                 struct buffer *out);

#endif
