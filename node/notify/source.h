// What node/notify reads of the node. The node passes these functions in; each reports what the
// dashboard shows, so that a notification and the page never disagree. All borrowed for the call.
#ifndef SHOAL_NODE_NOTIFY_SOURCE_H
#define SHOAL_NODE_NOTIFY_SOURCE_H

#include "node/base/coin.h"
#include "node/base/ip.h"
#include "node/base/time.h"
#include "node/books/book_clock.h"
#include "node/coin/script.h"
#include "node/view/view_power.h"

struct notify_worker {
    const struct script *payout;
    const char *name;            // "" for none
    bool is_mining;              // connected, with recent shares
    struct wall_time stopped_at; // unless it is mining
    struct wall_time share_at;   // its last accepted share
    // Compared with its usual hashrate; see worker_pace.h.
    bool is_checked, is_low, has_rejects;
    double hashrate, usual, rejected_part;
    double work;      // hashes of all its accepted shares
    struct ip device; // its address, if the node reads it (devices.h)
    double watts;     // 0: unknown
    double aux_part;  // of its work, which also earns the auxiliary coin
};
typedef void notify_worker_seen(void *visitor, const struct notify_worker *worker);

enum notify_urgency {
    NOTIFY_LASTING,   // reported once it has lasted for a while
    NOTIFY_URGENT,    // reported at once, in a message of its own
    NOTIFY_UNDECIDED, // the node cannot tell yet: the problem neither begins nor ends
};

// A problem of the node, as the dashboard shows it.
struct notify_problem {
    const char *code;   // "daemon"; the same for as long as it lasts
    const char *text;   // "No coin daemon is ready."
    const char *advice; // what to do
    enum notify_urgency urgency;
};
typedef void notify_problem_seen(void *visitor, const struct notify_problem *problem);

// The miners of a payout address.
struct notify_miner {
    const struct script *payout;
    uint64_t workers, mining; // of the last seven days; now
    double hashrate_day;
    double best_difficulty;
    struct wall_time best_at;
};
typedef void notify_miner_seen(void *visitor, const struct notify_miner *miner);

// A payment to an address that mines here, or a block that a miner of this node has found.
struct notify_payment {
    const struct script *payout;     // of the miner, which selects the receivers
    const struct script *aux_script; // what a payment of the auxiliary chain went to; else NULL
    const char *coin;                // "BTC"
    int64_t height;
    uint64_t sats;
    int64_t at_s;     // Unix time of the block
    const char *user; // of the miner; NULL for a payment
    bool is_solo;     // the block pays this miner alone
    bool is_repeated; // the previous payment again, for another miner with the same aux_script
};
typedef void notify_payment_seen(void *visitor, const struct notify_payment *payment);

struct notify_source {
    void *context;
    const struct book_clock *clock; // all times of notifications are those of this clock
    // False while the node itself keeps miners away: no work, drained, or stopping.
    bool (*is_serving)(void *context);
    void (*each_worker)(void *context, notify_worker_seen *seen, void *visitor);
    // The worst first. Without what the operator did: draining, stopping.
    void (*each_problem)(void *context, notify_problem_seen *seen, void *visitor);
    void (*each_miner)(void *context, notify_miner_seen *seen, void *visitor);
    // Payments of blocks that are deep enough to stay, above this height. Returns the height up to
    // which all are reported, so that a long backlog takes several calls. INT64_MAX reports none.
    // Below 0: not known yet.
    int64_t (*each_payment)(void *context, enum coin coin, int64_t above, notify_payment_seen *seen,
                            void *visitor);
    // Blocks of this node's miners that a daemon has accepted, after this number. Returns the
    // number of the last one that is decided; UINT64_MAX reports none.
    uint64_t (*each_block)(void *context, enum coin coin, uint64_t after, notify_payment_seen *seen,
                           void *visitor);
    // The difficulty of a block; 0: unknown.
    double (*block_difficulty)(void *context);
    struct view_market (*market)(void *context);
    // False if the script has no address.
    bool (*address)(void *context, const struct script *payout, char out[96]);
    // The same on the auxiliary chain.
    bool (*aux_address)(void *context, const struct script *aux_script, char out[96]);
    // False if the text is no payout address of the pool.
    bool (*script)(void *context, const char *address, struct script *out);
};

#endif
