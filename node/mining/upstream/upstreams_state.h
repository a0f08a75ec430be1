// Internal state of the connections to other pools: upstreams.c has the interface, connections.c
// opens, replaces and closes connections, rolling.c compares version masks.
#ifndef SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_STATE_H
#define SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_STATE_H

#include "node/config/pool_url.h"
#include "node/mining/upstream/choice.h"
#include "node/mining/upstream/pool_client.h"
#include "node/mining/upstream/credentials.h"
#include "node/mining/upstream/upstreams.h"

#define FEEDS_MAX   1024 // a power of two: the low bits of an id are the feed's slot
#define REASON_SIZE 512

struct pool_state {
    struct pool_url url;
    char text[CONFIG_TEXT_SIZE]; // as configured
    char error[REASON_SIZE];     // since it worked last
    unsigned nodes_failed;       // of the own pool, in a row
    unsigned fruitless;          // connections that failed by their shares, since it accepted one
    size_t connections;          // of feeds, with a job
    uint32_t version_mask;       // of its last job
    struct mono_time mask_until; // after that, it may have changed
    char warning[REASON_SIZE];   // why that mask does not suit a miner; "" if it suits all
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
    struct pool_url url;
    struct mono_time opened_at;
    unsigned redirects; // requests to connect again that led to it, in quick succession
    bool is_leaving;    // the pool has asked to connect again
    bool has_job;
    struct mono_time job_since;
    uint32_t version_mask; // of its last job
};

// The target of a new connection.
struct pool_route {
    size_t pool;
    struct pool_url url; // that of the pool, or the one that the pool asked for
    unsigned redirects;
};

struct pool_feed {
    uint64_t id;
    struct credentials_miner miner; // its first one
    struct script payout;
    struct credentials login; // at pools that a URL names
    uint32_t version_mask;    // bits that its miners may roll
    uint32_t rolled;          // bits that they roll even if a pool forbids it
    size_t miners;
    bool is_mixed;     // its miners have different addresses, as the pool needs a fixed user name
    uint32_t refusing; // bit mask of the pools that refuse the user name
    struct mono_time refusing_until; // without work, they are then asked again
    struct pool_connection *current; // has a job
    struct pool_connection *next;    // replaces `current` with its first job
    struct pool_route redirect;      // for the next connection; none if `redirects` is 0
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
    bool has_own_pool;           // one of them is the node's own
    struct credentials patterns; // as configured
    struct pool_choice choice;   // valid if there are pools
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

// rolling.c
// The connection has a job with this mask.
void rolling_set_mask(struct pool_connection *connection, uint32_t version_mask);
// The bit mask of the pools whose version mask is known not to suit the feed's miners.
uint32_t rolling_unsuitable(const struct upstreams *upstreams, const struct pool_feed *feed);
// Of the pools in this bit mask, the usable one that grants the most bits; or CHOICE_NONE.
size_t rolling_best(const struct upstreams *upstreams, const struct pool_feed *feed,
                    uint32_t pools);
// Logs and keeps the reason if the connection's mask does not suit its miners. True if so.
bool rolling_warn(const struct pool_connection *connection);

#endif
