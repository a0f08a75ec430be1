// What the coin daemons say about the blocks of this node: the result of the self-check, and found
// blocks that they have rejected. For the document "status" and the list of problems.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_JUDGED_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_JUDGED_H

#include "node/api/documents/report_parts.h"
#include "node/mining/self_check_result.h"

// Each kind has a problem for each coin.
enum judged_kind {
    JUDGED_WORK_REFUSED,   // the self-check has stopped the own work
    JUDGED_BLOCK_REJECTED, // a found block is lost
    JUDGED_DAEMON_REFUSES, // the self-check has failed at one daemon, and another is in use
    JUDGED_SHARE_REFUSED,  // the self-check has found the fault of a miner
    JUDGED_KINDS_COUNT,
};

const char *report_judged_code(enum judged_kind kind, enum coin coin);
// Calls `seen` for the problems of this kind that the node has now.
void report_judged_each_problem(const struct report_sources *sources, enum judged_kind kind,
                                report_problem_seen *seen, void *context);
// The blocks of the pool's own coin, pool or solo, that were found here and rejected.
uint64_t report_judged_count_rejected(const struct report_sources *sources, bool is_solo);

// A member of the document "status".
column_source report_put_block_problems;

#endif
