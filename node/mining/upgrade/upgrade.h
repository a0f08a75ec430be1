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

#include "node/base/json.h"
#include "node/base/time.h"
#include "node/node.h"

#define UPGRADE_PROBLEM_SIZE 1024
#define UPGRADE_VERSION_SIZE 32

enum upgrade_state {
    UPGRADE_NONE,
    UPGRADE_LOADING, // the new process reads the share-chain
    UPGRADE_FAILED,  // this process continues
    UPGRADE_DONE,    // this process has taken over
};

struct access;
struct attempt;
struct feeds;
struct miner_book;
struct node_merged;
struct node_miners;
struct node_operate;
struct node_work;
struct sharechain;
struct store;
struct stratum;
struct swarm;
struct work_days;

struct node_upgrade {
    // Borrowed, set by node_join
    struct net_loop *loop;
    struct log *log;
    struct store *store;
    struct sharechain *sharechain;
    struct stratum *stratum;
    struct feeds *feeds;
    struct swarm *swarm;
    struct miner_book *miner_book;
    struct work_days *work_days;
    struct access *access;
    struct node_miners *miners;
    struct node_work *work;
    struct node_merged *merged;
    struct node_operate *operate;
    struct now *started; // of the node; a process that takes over continues it
    bool is_stopping;    // the node
    // State
    enum upgrade_state state;           // of the last attempt
    char problem[UPGRADE_PROBLEM_SIZE]; // why it failed
    char before[UPGRADE_VERSION_SIZE];  // the version that this process has replaced
    bool is_idle;                       // the replaced process had no work of its own
    int64_t silence_ms;                 // time in which neither process answered miners
    // Until then, the node counts as synced: the one that it replaced was, and peers connect again.
    struct mono_time synced_until;
    struct attempt *attempt; // in progress, or NULL
    // Ends this process at once, without closing anything. NULL: it cannot be replaced.
    void (*replaced)(void *context);
    void *replaced_context;
};

// Why no attempt can begin now: a sentence, or NULL.
const char *upgrade_refusal(const struct node_upgrade *upgrade);
// Begins an attempt. Its result is in node_upgrade.
void upgrade_begin(struct node_upgrade *upgrade);
// Ends an attempt: the new process has read the configuration before it changed.
void upgrade_outdate(struct node_upgrade *upgrade);
// Ends an attempt: the node stops.
void upgrade_close(struct node_upgrade *upgrade);
// Writes the member `upgrade`.
void upgrade_report(const struct node_upgrade *upgrade, struct json_writer *writer);

#endif
