// Internal state of the fall-back pools. upstreams.c groups miners into logins, connections.c
// connects each login to a pool, pool_feed.c makes a connection a feed of the engine, and rolling.c
// compares version masks.
#ifndef SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_STATE_H
#define SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_STATE_H

#include "node/config/pool_url.h"
#include "node/mining/upstream/answers.h"
#include "node/mining/upstream/choice.h"
#include "node/mining/upstream/credentials.h"
#include "node/mining/upstream/pool_client.h"
#include "node/mining/upstream/upstreams.h"

#define LOGINS_MAX  1024
#define REASON_SIZE 512

struct pool_state {
    struct pool_url url;
    char text[CONFIG_TEXT_SIZE]; // as configured
    char error[REASON_SIZE];     // since it worked last
    unsigned nodes_failed;       // of the own pool, in a row
    unsigned fruitless;          // connections with unanswered shares, since it accepted one
    size_t connections;          // that serve a login
    uint32_t version_mask;       // of its last job
    struct mono_time mask_until; // after that, it may have changed
    char warning[REASON_SIZE];   // why that mask does not suit a miner; "" if it suits all
    size_t room;                 // bytes of extranonce2 in its last job
    struct mono_time room_until; // after that, it may have changed
    bool is_payment_logged;
    bool refuses_options;        // it has accepted a login only with fewer
    uint64_t accepted, rejected; // shares
    struct pool_answers answers;
    char suspicion[REASON_SIZE]; // that it rejects the shares of a single miner
    struct mono_time suspicion_until;
};

// With its first job, a connection becomes a feed and serves its login. When the login leaves it,
// it is retired: it stays until the shares under way have been sent and answered.
struct pool_connection {
    struct upstreams *upstreams;
    struct pool_login *login;   // NULL: a test of a better pool, or retired
    size_t pool;                // CHOICE_NONE: retired, and the configuration has changed since
    struct pool_client *client; // NULL: it has failed
    struct stratum_feed *feed;  // NULL before its first job
    struct pool_url url;
    struct mono_time opened_at;
    struct mono_time job_since;
    unsigned redirects; // requests to connect again that led to it, in quick succession
    bool is_leaving;    // the pool has asked to connect again
    bool is_retired;
    uint32_t version_mask; // of its last job
    uint64_t unanswered;   // shares
    struct pool_connection *next_retired;
};

// The target of a new connection.
struct pool_route {
    size_t pool;
    struct pool_url url; // that of the pool, or the one that the pool asked for
    unsigned redirects;
};

// The miners with one user name at the pool.
struct pool_login {
    struct credentials_miner miner; // its first one
    struct script payout;           // of that one
    struct credentials credentials; // at pools that a URL names
    size_t room_min;                // bytes of extranonce that each of its miners needs
    uint32_t version_mask;          // bits that its miners may roll
    uint32_t rolled;                // bits that they roll even if a pool forbids it

    struct pool_connection *current; // its feed has the miners
    struct stratum_feed *waiting;    // has them instead while `current` is NULL; never has work
    struct mono_time idle_since;     // valid while `current` is NULL
    struct mono_time served_until;   // the same: a new connection is expected until then
    struct pool_connection *next;    // replaces `current` with its first job
    struct pool_route redirect;      // for the next connection; none if `redirects` is 0
    uint32_t reduced;                // bit mask of the pools that get `miner.mode` as password
    uint32_t refusing;               // bit mask of the pools that refuse the user name
    struct mono_time refusing_until; // without work, they are then asked again
    size_t wait_pool;                // not to be connected to before wait_until
    struct mono_time wait_until;
};

struct upstreams {
    struct upstreams_options options;
    upstreams_changed *changed;
    void *context;
    struct net_timer *timer;
    bool is_woken; // the timer is set to the next turn
    bool is_probing;

    struct pool_state pools[CONFIG_LIST_MAX];
    size_t pools_count;
    bool has_own_pool;           // one of them is the node's own
    struct credentials patterns; // as configured
    struct pool_choice choice;   // valid if there are pools

    struct pool_login *logins[LOGINS_MAX];
    size_t logins_count;
    struct pool_connection *tests[CONFIG_LIST_MAX]; // of better pools, by number; NULL: none runs
    struct pool_connection *retired;
    uint32_t connections_count; // since the start
    size_t connecting;

    struct upstreams_shares shares;
    uint64_t rejected; // shares, since the last log line
    struct mono_time rejected_log_again_at;
    struct mono_time lost_log_again_at;
    struct mono_time suspect_log_again_at;
};

static inline struct now upstreams_now(const struct upstreams *upstreams)
{
    return net_loop_now(upstreams->options.loop);
}

// The feed that has the login's miners.
static inline struct stratum_feed *login_feed(const struct pool_login *login)
{
    return login->current != NULL ? login->current->feed : login->waiting;
}

// The connection whose jobs the miner gets; NULL if it waits for one, or has the node's own work.
static inline const struct pool_connection *connection_of(const struct stratum_session_view *miner,
                                                          struct now now)
{
    if (miner->feed == NULL)
        return NULL;
    struct stratum_feed_view feed = stratum_feed_view(miner->feed, now);
    return feed.has_work ? feed.context : NULL;
}

// connections.c
// Connects, changes the pool, and removes unused connections, when these are due.
net_timer_fired connections_tick;
// Lets the timer do that in the next turn, and tells the caller of upstreams_new.
void connections_wake(struct upstreams *upstreams);
// Counts a share for or against the connection's pool. `rejection` NULL: it was accepted.
void connections_judge(struct pool_connection *connection, uint64_t miner, const char *rejection);
// Removes all logins and tests. Their miners return to the node's own feed.
void connections_clear(struct upstreams *upstreams);

// pool_feed.c
void pool_feed_open(struct pool_connection *connection);
// A feed for miners that wait for a connection.
struct stratum_feed *pool_feed_open_waiting(struct upstreams *upstreams);
// Gives this job to all miners of the connection.
void pool_feed_set_job(const struct pool_connection *connection, const struct upstream_job *job);
void pool_feed_count_answer(struct pool_connection *connection, const char *rejection);
// The connection has failed: its shares without an answer, and all further ones, are lost.
void pool_feed_fail(struct pool_connection *connection);
// Takes over a connection whose miners have left.
void pool_feed_retire(struct pool_connection *connection);
// Frees the retired connections that have no share under way, or all of them.
void pool_feed_close_retired(struct upstreams *upstreams, bool is_all);

// rolling.c
// The connection has a job with this mask.
void rolling_set_mask(struct pool_connection *connection, uint32_t version_mask);
// The bit mask of the pools whose version mask is known not to suit the login's miners.
uint32_t rolling_unsuitable(const struct upstreams *upstreams, const struct pool_login *login);
// Of the pools in this bit mask, the usable one that grants the most bits; or CHOICE_NONE.
size_t rolling_best(const struct upstreams *upstreams, const struct pool_login *login,
                    uint32_t pools);
// Logs and keeps the reason if the connection's mask does not suit its miners. True if so.
bool rolling_warn(const struct pool_connection *connection);

#endif
