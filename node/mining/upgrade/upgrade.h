// Live upgrade: the installed version of the program takes over from the running one, with the
// connections of its miners (docs/reference/storage.md). upgrade.c is the old process,
// takeover.c the new one, and state.h what passes between them.
//
//   step     old process                             new process
//   HOLD     waits for its commits, then keeps
//            further puts in memory; serves on
//   LOAD     starts the installed program;           reads configuration, pool file, keys and
//            serves on                               share-chain
//                                        <- "loaded"
//   PENDING  commits again; stops reading from       waits
//            miners; finishes their shares
//   switch   commits all and holds the store; its
//            event loop stands still
//                           "state", "files" ->      reads the newer records; restores jobs and
//                                                    connections; opens its ports
//                                         <- "ready"
//            ends at once               "go" ->      writes to the store; serves
//
// If a step fails before "go", the old process kills the new one, commits again, reads from its
// miners again, and reports the reason to the operator. It does not try again by itself.
//
//   step     fails if
//   any      a commit finds the disk full, or commits fail or hang for 90 s. No attempt begins
//            while the store reports such trouble
//   HOLD     the disk does not finish the commits in 30 min, or the program cannot be started
//   LOAD     the new process fails, ends, or needs more than 30 min
//   PENDING  hashes or an operator's action take more than 10 s. Answers of fall-back pools are
//            awaited for 1 s only, and are no reason to fail
//   switch   the disk needs more than 10 s for a commit; the new process fails, or does not receive
//            a message or become ready in 10 s; or it has ended before "go"
//
// A reload ends the attempt in the same way, because the new process has read the earlier
// configuration. A stop of the node ends it without a report.
//
// If the new process fails, it sends "failed: " and the reason, and ends without closing anything.
// If the old process dies before "go", the new one ends too. If the new one dies after "go", the
// old one is gone. In both cases no node runs until it is started again from its store.
//
// Invariants:
// - Until "go", the new process exchanges nothing with miners and does not write to the store. So
//   the old one can always continue unchanged.
// - The store's file does not change while the new process reads it, and the share-chain keeps its
//   root during the whole attempt.
// - No share is being checked when the state is saved, and none is read afterwards.
#ifndef SHOAL_NODE_MINING_UPGRADE_UPGRADE_H
#define SHOAL_NODE_MINING_UPGRADE_UPGRADE_H

#include <stddef.h>
#include "node/base/error.h"
#include "node/base/time.h"

#define UPGRADE_VERSION_SIZE 32

enum upgrade_state {
    UPGRADE_NONE,
    UPGRADE_LOADING, // an attempt is in progress, in any step
    UPGRADE_FAILED,  // this process continues
    UPGRADE_DONE,    // this process has taken over
};

struct attempt;
struct mining;

// What an upgrade needs of the program around mining.
struct upgrade_host {
    void *context;
    // The lock of the accounts, which passes to the new process.
    int (*accounts_lock)(void *context);
    // True while an action of an operator is being saved.
    bool (*is_busy)(void *context);
    // Ends this process at once, without closing anything. nullptr: it cannot be replaced.
    void (*replaced)(void *context);
};

struct node_upgrade {
    struct mining *mining; // borrowed
    struct upgrade_host host;

    enum upgrade_state state;          // of the last attempt
    struct error problem;              // why it failed
    char before[UPGRADE_VERSION_SIZE]; // the version that this process has replaced
    bool is_idle;                      // the replaced process had no work of its own
    int64_t silence_ms;                // time in which neither process answered miners
    struct attempt *attempt;           // in progress, or nullptr
};

// Puts into the store all that the node otherwise saves now and then: for a new process, or for a
// backup. Counter and result are as in books_save.
bool upgrade_save(struct mining *mining, size_t *done);
// Returns false with a message that says why no attempt can begin now.
bool upgrade_can_begin(const struct node_upgrade *upgrade, struct error *error);
// Begins an attempt, if upgrade_can_begin allows it. A failure appears in `state` and `problem`;
// after a success this process ends.
void upgrade_begin(struct node_upgrade *upgrade);
// Fails the attempt, if there is one, because the configuration has changed since the new process
// read it.
void upgrade_outdate(struct node_upgrade *upgrade);
// Ends the attempt, if there is one, because the node stops.
void upgrade_close(struct node_upgrade *upgrade);

#endif
