// Connections to other pools, whose work the miners get while this node has none of its own
// (section [upstream] of the configuration). The caller decides when, and passes the jobs to the
// miners.
//
// A feed is what the miners with one user name get. It survives its connection: if the pool fails,
// the next one of the configuration takes over, and its jobs follow on the same feed. All feeds
// use the same pool, unless that refuses their user name.
//
// Events never come from inside a call of these functions, and may call all of them.
#ifndef SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_H
#define SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/time.h"
#include "node/coin/chain_params.h"
#include "node/coin/script.h"
#include "node/config/config.h"
#include "node/io/net/loop.h"
#include "stratum/miner_options.h"
#include "stratum/upstream.h"

// User agent of nodes. Give them no work of other pools: it could come from themselves.
#define UPSTREAMS_AGENT "shoal/"

struct upstreams;

struct upstreams_events {
    void *context;
    // The feed has a new job. If extranonce1 or extranonce2_size differ from those of the previous
    // job, the connection is another one: its miners need the new extranonce.
    void (*job)(void *context, uint64_t feed, const struct upstream_job *job);
    // The feed has had no job for some seconds, and the last one is worthless. `job` follows as
    // soon as a pool provides work. Called once for each loss, and also if no pool works at first.
    void (*lost)(void *context, uint64_t feed, const char *reason);
    // Once for each submitted share, unless its connection ends before. `reason` is "" if accepted.
    void (*answered)(void *context, uint64_t token, enum upstream_verdict verdict,
                     const char *reason);
};

struct upstreams_options {
    struct net_loop *loop;
    const struct env *env;
    const struct config *config;       // the keys upstream-*
    const struct aux_chain *aux_chain; // of the pool; NULL: no merged mining
    struct upstreams_events events;
    // Finds a node of the same pool that serves miners, for the URL "pool". `host` has room for 46
    // characters. False if there is none. NULL: not available.
    bool (*find_node)(void *context, char *host, uint16_t *port);
    void *find_context;
};

// Connects to no pool before a feed is open. Borrows everything.
struct upstreams *upstreams_new(const struct upstreams_options *options);
void upstreams_free(struct upstreams *upstreams); // no events; accepts NULL
// False if the configuration names no pool: there is no fall-back.
bool upstreams_is_configured(const struct upstreams *upstreams);
// The configuration has changed: connects again where that matters.
void upstreams_configure(struct upstreams *upstreams, const struct config *config);

// A miner, for the user name at the pool. Texts are borrowed for the call.
struct upstreams_miner {
    const char *address;         // as the miner wrote it
    const char *worker;          // "" if none
    const struct script *payout; // of the address, to check the coinbase of solo pools
    struct miner_options options;
    uint32_t version_mask; // bits that it may roll; 0: it does not roll
};
// Returns the feed for one more miner; 0 without a configured pool or above a limit. Miners with
// the same login and options share a feed as long as its extranonce has room
// (upstream_shared_size), and so do those of one address that has many names. Call upstreams_close
// once for each miner.
uint64_t upstreams_open(struct upstreams *upstreams, const struct upstreams_miner *miner);
void upstreams_close(struct upstreams *upstreams, uint64_t id);

// The current job, borrowed until the next turn of the loop; NULL if there is none.
const struct upstream_job *upstreams_job(const struct upstreams *upstreams, uint64_t id);
// Submits a share that reaches the job's difficulty. False if its job is stale or of an earlier
// connection; `answered` then does not follow.
bool upstreams_submit(struct upstreams *upstreams, uint64_t id, const struct upstream_share *share);
// A miner of the feed has rolled these version bits although its job forbade that. The share counts
// as rejected by the pool, and the feed changes to a pool that grants the bits, if one works.
void upstreams_report_rolled(struct upstreams *upstreams, uint64_t id, uint32_t bits);

enum upstreams_state {
    UPSTREAMS_OFF,        // no pool configured, or no feed open
    UPSTREAMS_CONNECTING, // no feed has a job
    UPSTREAMS_WORKING,
};

// For status and metrics. Texts are borrowed until the next turn of the loop.
struct upstreams_pool {
    const char *url;
    bool is_current;
    const char *error;    // of the last failure since it worked; "" if none
    const char *warning;  // why its version mask does not suit some miners; "" if it suits all
    uint64_t connections; // with a job
    uint64_t sent;        // shares, since the start of the node
    uint64_t answers[UPSTREAM_VERDICTS_COUNT];
    double latency_ms; // 0: unknown
    int64_t used_ms;   // time during which miners worked for it
};
struct upstreams_view {
    enum upstreams_state state;
    struct wall_time since; // of the state
    size_t feeds;
    size_t pools_count;
    struct upstreams_pool pools[CONFIG_LIST_MAX]; // in the order of the configuration
};
void upstreams_view(const struct upstreams *upstreams, struct upstreams_view *view);

// One feed, for the miner's page.
struct upstreams_feed_view {
    const char *url;  // of its pool; "" if it has none
    const char *user; // at the pool
    double difficulty;
    // The coinbase pays the miner's address directly, as solo pools do.
    bool is_paid_directly;
};
// False if the feed does not exist.
bool upstreams_feed_view(const struct upstreams *upstreams, uint64_t id,
                         struct upstreams_feed_view *view);

#endif
