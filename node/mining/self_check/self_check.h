// The self-check of one coin: its daemon judges a block of this node before one is found
// (docs/reference/full-nodes.md). The block is that of a miner's share, and only lacks its proof
// of work.
//
// A check passes through these steps, one check at a time:
//
//   idle      A share that is due becomes the sample. So does a fresh job at fresh_at.
//   waiting   The sample waits until no job and no found block can be delayed.
//   building  A lane builds and encodes the block.
//   built     The same wait again.
//   asking    The daemon has the block. Its verdict ends the check.
//
// No result is stored. So a fresh job is checked if no share comes soon after the first work, or
// after a change of daemon, and a stop of work recurs after a restart or a live upgrade.
//
// A new block, another daemon, or a found block during the call ends a check without a verdict.
//
//   verdict on    share                                 fresh job
//   valid         the next of its kind in an hour       the own work returns
//   refused       a fresh job at once                   another daemon, once; then the own work
//                                                       stops, and a fresh job each minute
//   none          a later share, or a fresh job if no share has a verdict in time;
//                 after a time-out in ten minutes, unless the work is stopped
//   unsupported   the own work returns; another try in ten minutes
//
// The result is STOPPED while the own work is stopped, else REFUSED while a refusal is open, else
// the last other verdict. A refusal is open until the same daemon passes a similar block, or for an
// hour. The refusal of a share opens only when the fresh job has shown that it is no reason to
// stop.
//
// Invariants:
// - Only the refusal of a fresh job stops the work. A miner cannot influence that job.
// - Refused shares open a refusal at most once a day, so a miner cannot raise alarms at will.
// - A guest's share is never the sample. It only asks for a fresh job, once an hour.
// - A block goes only to the daemon whose template it has.
// - The path of a submit only copies a share. Blocks are built on the lane.
#ifndef SHOAL_NODE_MINING_SELF_CHECK_SELF_CHECK_H
#define SHOAL_NODE_MINING_SELF_CHECK_SELF_CHECK_H

#include "node/mining/check_result.h"
#include "node/mining/work/work.h"

struct node_daemons;
struct self_check;

// Borrows its arguments, and keeps *result up to date.
struct self_check *self_check_new(struct node_work *work, struct node_daemons *daemons,
                                  struct self_check_result *result);
void self_check_free(struct self_check *check);
// Offers an accepted share of the node's own work.
void self_check_offer(struct self_check *check, const struct stratum_share *share, bool is_guest);
// The operator has configured other daemons, so a refusal by the former ones no longer counts.
void self_check_daemons_changed(struct self_check *check);
// Checks a fresh job as soon as the daemon is quiet.
void self_check_soon(struct self_check *check, struct now now);
// Takes the next step. It may want new work, so call it before the work of the turn is made.
void self_check_turn_ended(struct self_check *check, struct now now);

#endif
