// Live upgrade: the installed version of the program takes over from the running one, with the
// connections of its miners (docs/operating.md, Upgrade).
//
//   old process                            new process
//   starts the program that now lies       reads configuration, pool file, keys and share-chain
//   at its path; serves on, and holds
//   its puts in memory                  <- "loaded"
//   writes its puts; stops for a moment
//   "state": engine, jobs, connections  -> adds what was stored meanwhile, restores all
//                                       <- "ready"
//   "go"; ends                          -> serves
//
// Until "go", the old process can continue unchanged: the new one neither reads from
// miners nor writes to the store. It ends if anything fails, and its message is shown to the
// operator.
#ifndef SHOAL_NODE_MINING_UPGRADE_UPGRADE_H
#define SHOAL_NODE_MINING_UPGRADE_UPGRADE_H

#include "node/base/error.h"
#include "node/base/limits.h"
#include "node/base/time.h"

#define UPGRADE_VERSION_SIZE 32

enum upgrade_state {
    UPGRADE_NONE,
    UPGRADE_LOADING, // the new process reads the share-chain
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
    // Ends this process at once, without closing anything. NULL: it cannot be replaced.
    void (*replaced)(void *context);
};

struct node_upgrade {
    struct mining *mining; // borrowed
    struct upgrade_host host;
    // State
    enum upgrade_state state;          // of the last attempt
    struct error problem;              // why it failed
    char before[UPGRADE_VERSION_SIZE]; // the version that this process has replaced
    bool is_idle;                      // the replaced process had no work of its own
    int64_t silence_ms;                // time in which neither process answered miners
    struct attempt *attempt;           // in progress, or NULL
};

// Why no attempt can begin now: a sentence, or NULL.
const char *upgrade_refusal(const struct node_upgrade *upgrade);
// Begins an attempt. Its result is in node_upgrade.
void upgrade_begin(struct node_upgrade *upgrade);
// Ends an attempt: the new process has read the configuration before it changed.
void upgrade_outdate(struct node_upgrade *upgrade);
// Ends an attempt: the node stops.
void upgrade_close(struct node_upgrade *upgrade);

#endif
