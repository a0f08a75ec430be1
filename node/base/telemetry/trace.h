// The stages of one block at this node, as plain data: node/mining/stopwatch.h fills it with the
// times that it also counts in its histograms, and node/api/traces sends it to a collector. Times
// are those of net_clock_ns; 0: the stage was not reached. Texts are borrowed for the node's life.
#ifndef SHOAL_NODE_BASE_TELEMETRY_TRACE_H
#define SHOAL_NODE_BASE_TELEMETRY_TRACE_H

#include "node/base/coin.h"
#include "node/base/encoding/hash.h"
#include "node/base/limits.h"

enum trace_kind {
    TRACE_NEW_BLOCK,   // from its report to the last miner's job
    TRACE_FOUND_BLOCK, // from the miner's share to the daemons' answers and the peers
};

// The source of the template that a job is made of.
enum trace_source { TRACE_DAEMON, TRACE_LENDER, TRACE_PROVISIONAL };

struct trace_block {
    enum coin coin;
    struct hash256 id;
    int64_t height;
    enum trace_source source; // for the jobs on a new block, or the job that found the block
};

// The answer of a daemon, or of the lender, about a found block.
struct trace_answer {
    uint64_t at_ns;
    bool is_taken;
    const char *fate;
    char reason[128]; // may be a daemon's text
};

struct trace {
    enum trace_kind kind;
    struct trace_block block;
    uint64_t began_ns, ended_ns;
    uint64_t first_ns, last_ns; // first and last send: to miners (new block) or peers (found)

    // TRACE_NEW_BLOCK only
    uint64_t work_made_ns;
    bool is_overtaken; // work on the next block came before the last miner's job

    // TRACE_FOUND_BLOCK only
    unsigned peers_count; // peers that the block was sent to
    size_t answers_count; // the daemons in the order of the configuration, or the lender
    struct trace_answer answers[LIMIT_DAEMONS];
};

#endif
