// Internal state of the connections to other pools: upstreams.c has the interface, connections.c
// opens, replaces and closes connections.
#ifndef SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_STATE_H
#define SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_STATE_H

#include "node/config/pool_url.h"
#include "node/mining/upstream/choice.h"
#include "node/mining/upstream/pool_client.h"
#include "node/mining/upstream/upstreams.h"

#define FEEDS_MAX    1024 // a power of two: the low bits of an id are the feed's slot
#define USER_SIZE    256
#define ADDRESS_SIZE 128
#define REASON_SIZE  256

struct pool_state {
    struct pool_url url;
    char text[CONFIG_TEXT_SIZE]; // as configured
    char error[REASON_SIZE];     // since it worked last
    unsigned nodes_failed;       // of the own pool, in a row
    size_t connections;          // of feeds, with a job
    uint64_t sent;
    uint64_t answers[UPSTREAM_VERDICTS_COUNT];
    double latency_ms;
    int64_t used_ms;             // until used_since
    struct mono_time used_since; // valid while there are connections
};

struct pool_connection {
    struct upstreams *upstreams;
    struct pool_feed *feed; // NULL: a test of a better pool
    size_t pool;
    struct pool_client *client;
    bool has_job;
    struct mono_time job_since;
};

struct pool_feed {
    uint64_t id;
    char address[ADDRESS_SIZE], worker[ADDRESS_SIZE]; // of its first miner
    struct script payout;
    char user[USER_SIZE];        // at the pool
    char password[ADDRESS_SIZE]; // for nodes of the same pool
    char own_user[USER_SIZE];    // the same
    size_t miners;
    bool is_mixed;     // its miners have different addresses, as the pool needs a fixed user name
    uint32_t refusing; // bit mask of the pools that refuse the user name
    struct mono_time refusing_until; // without work, they are then asked again
    struct pool_connection *current; // has a job
    struct pool_connection *next;    // replaces `current` with its first job
    size_t wait_pool;                // not to be connected to before wait_until
    struct mono_time wait_until;
    struct mono_time idle_since; // valid while `current` is NULL
    bool has_worked;             // since the last `lost`
    bool is_reported_lost;       // since the last job
    bool is_paid_directly;
    char reason[REASON_SIZE]; // of the last failure
};

struct upstreams {
    struct upstreams_options options;
    struct net_timer *timer;
    struct pool_state pools[CONFIG_LIST_MAX];
    size_t pools_count;
    bool has_own_pool;         // one of them is the node's own
    char user[USER_SIZE];      // the configured pattern
    struct pool_choice choice; // valid if there are pools
    struct pool_feed *feeds[FEEDS_MAX];
    size_t feeds_count;
    uint64_t serial;            // of the last feed
    uint32_t connections_count; // since the start
    size_t connecting;
    struct pool_connection *tests[CONFIG_LIST_MAX]; // of better pools, by number; NULL: none runs
    bool is_woken;                                  // the timer is set to the next turn
    enum upstreams_state state;
    struct wall_time since;
};

// connections.c
// Connects, changes the pool and reports losses when they are due.
net_timer_fired connections_tick;
// Lets the timer do that in the next turn, because events must not come from inside a call.
void connections_wake(struct upstreams *upstreams);
void connections_close(struct pool_feed *feed);
void connections_close_tests(struct upstreams *upstreams);
// Time during which miners worked for the pool.
int64_t connections_used_ms(const struct upstreams *upstreams, const struct pool_state *pool);

#endif
