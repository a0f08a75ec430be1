// The state behind pool_logins.h, for pool_logins.c and pool_connection.c.
//
// A login has up to two connections: `current` provides its work, and `next` is on its way to
// replace that one. Without `current`, its miners wait with their last job.
//
// Invariants:
// - A connection has a feed of the engine from SERVING on. So each share that the engine accepts
//   finds its connection, and is either sent or counted as lost.
// - A login's miners are on the feed of `current`, or else on `waiting`. A retired feed has none.
// - `connecting` counts the connections in CONNECTING, and a pool's `connections` those in SERVING
//   and LEAVING.
// - The engine gets only jobs whose terms suit all miners of their login.
// - While the node has jobs of both coins, no login or connection of one has PASSED_SOLO.
// - No login has the jobs of a pool that pool_login_forbidden names.
// - A suspended pool has only retired connections.
// - Guests cannot take a pool from the owner's miners, by rejected shares or by failed connections.
#ifndef SHOAL_NODE_MINING_UPSTREAM_POOL_LOGINS_STATE_H
#define SHOAL_NODE_MINING_UPSTREAM_POOL_LOGINS_STATE_H

#include "node/mining/upstream/answers.h"
#include "node/mining/upstream/pool_client.h"
#include "node/mining/upstream/pool_logins.h"

#define REFUSED_MS  120000 // Refusals expire: a pool without its daemon refuses all names.
#define RETRY_MS    15000  // wait before a login retries the pool after a failed connection
#define CHANGE_MS   5000   // how long miners wait for a new connection, even if own work is back
#define IDLE_MAX_MS 60000  // Miners without work for so long are disconnected.

enum pool_connection_state {
    CONNECTION_CONNECTING,
    CONNECTION_SERVING,
    CONNECTION_LEAVING,
    CONNECTION_RETIRED,
};

struct pool_connection {
    struct pool_logins *logins;
    enum pool_connection_state state;
    struct pool_login *login;   // nullptr: a test of a better pool, or retired
    struct pool_login *sender;  // of its shares, also after it has retired; nullptr: that has ended
    size_t pool;                // CHOICE_NONE: retired, and the configuration has changed since
    struct pool_client *client; // nullptr: retired, and it has failed
    struct stratum_feed *feed;  // nullptr while it is connecting
    struct pool_url url;
    struct mono_time opened_at;
    struct mono_time job_since;
    struct mono_time share_at;    // of its last share; 0: none
    unsigned redirects;           // reconnect requests in quick succession that led to it
    struct pool_terms terms;      // of its last job
    struct mono_time renew_at;    // when to reconnect (hold_difficulty); MONO_NEVER: not due
    struct mono_time unmarked_at; // as in struct listed_pool, for its own jobs
    double floor_asked;           // requested difficulty_floor (struct stratum_demand); 0: none
    enum passed_options passed;   // in its password
    bool has_wished;              // a difficulty was suggested to the pool (pass_wish)
    bool has_paid;                // the coinbase of one of its jobs has the address of its login
    bool is_guest;                // it uses a guest's credentials
    bool has_delivered;           // the pool has accepted one of its shares
    uint64_t unanswered;          // shares
    struct pool_connection *next_retired;
};

// The target of a new connection.
struct pool_route {
    size_t pool;
    struct pool_url url; // that of the pool, or the one that the pool asked for
    unsigned redirects;
};

// The flaw for which a login has left a pool. Only a job without that flaw clears it.
struct pool_flaw {
    enum flaw_kind kind;
    struct mono_time retry_at;
};

// The miners with one user name at the pool.
struct pool_login {
    struct login_profile profile;
    bool shares_name;      // as in struct login_doubts
    uint32_t rolled;       // version bits that its miners roll even if a pool forbids it
    bool is_new;           // its miners still wait for the result of its first connections
    bool is_unsuited;      // a pool does not suit them, and no other one is likely to serve them
    bool has_yielded;      // they have had the node's own jobs while they waited
    bool lacks_files;      // its last attempt to connect has met the limit of open files
    struct error obstacle; // why no pool suits them; clear if that is not why they wait

    struct pool_connection *current; // the miners are on its feed
    struct stratum_feed *waiting;    // the miners' feed while `current` is nullptr; never has work
    struct mono_time idle_since;     // when it lost `current`
    struct mono_time served_until;   // without `current`, it expects a new one until then
    struct pool_connection *next;    // replaces `current` with its first job
    struct pool_route redirect;      // for the next connection; none if `redirects` is 0
    enum passed_options passed[CONFIG_LIST_MAX]; // for the next connection to each pool
    uint32_t respelled; // bit mask of the pools that get its name from credentials_respell
    uint32_t refusing;  // bit mask of the pools that refuse its name
    struct mono_time refusing_until; // when those pools are retried, unless the login has work
    struct answers answers[CONFIG_LIST_MAX]; // by the number of the pool
    struct pool_flaw flaws[CONFIG_LIST_MAX]; // likewise
    struct closed_connection { // the last one, if the pool has closed it without a loss
        size_t pool;
        struct mono_time at;
        int64_t worked_ms; // 0: none
    } closed;
    struct error loss;                // how a pool has last lost work of the login
    unsigned suspensions;             // in a row, at pools that serve other logins
    struct mono_time suspended_until; // as refusing_until, for `suspended`
    uint32_t suspended;               // bit mask of the pools that have lost its work
    uint32_t unsuitable; // bit mask of the pools with an unusable coinbase or difficulty
    struct pool_terms unsuitable_terms; // terms of the latest such pool
    struct mono_time unsuited_until;    // as refusing_until
    double suggested; // difficulty that `suggested_pool` has not confirmed yet; 0: none
    size_t suggested_pool;
    uint32_t avoided; // bit mask of the pools that serve others, and gave it no job
    struct mono_time avoided_until;
    // Until this time, the login goes on connecting for a miner that has left before its first job,
    // and that miner's next attempt continues its wait. Otherwise each probe of a Bitaxe, which
    // lasts five seconds, would restart the wait for a slow pool. And ckproxy, which leaves its
    // backup pool for the length of each attempt, would never be turned away at once.
    struct mono_time awaited_until;
    size_t wait_pool; // a pool that the login must not connect to before wait_until
    struct mono_time wait_until;
};

struct pool_logins {
    const struct upstreams_options *options;
    struct pool_list *pools;
    struct upstreams_shares *shares;
    upstreams_changed *changed;
    void *context;
    struct net_timer *timer;
    bool is_woken; // the timer is set to the next turn
    enum upstreams_use uses[STRATUM_GROUPS_COUNT];
    bool is_probing;
    struct upstreams_rivals rivals;
    // A diverted miner has met FLAW_UNPAID. Its login ends, but it tries again before this time.
    struct mono_time unpaid_until;
    struct mono_time starved_until; // see pool_logins_lack_files
    // The last search for files of the owner's logins, and of the guests'. A failure holds for all
    // logins until `retry_at`.
    struct files_search {
        enum spare_files { FILES_SPARE, FILES_PROMISED, FILES_LACKING } result;
        struct mono_time retry_at;
    } files[2];

    struct pool_login *items[POOL_LOGINS_MAX];
    size_t count;
    struct pool_connection
        *tests[CONFIG_LIST_MAX]; // of better pools, by number; nullptr: none runs
    struct pool_connection *retired;
    uint32_t connections_count; // since the start
    size_t connecting;
    uint8_t stored_room; // the value of RECORD_UPSTREAM_ROOM, which has no key; 0: none
};

// pool_logins_state.c
struct now pool_logins_now(const struct pool_logins *logins);
// The feed that has the login's miners.
struct stratum_feed *pool_login_feed(const struct pool_login *login);
void pool_logins_schedule(struct pool_logins *logins);
enum upstreams_use pool_login_use(const struct pool_logins *logins, const struct pool_login *login);
// True if the login belongs to the owner's port, but its address must not use the fixed user.
bool pool_login_is_barred(const struct pool_logins *logins, const struct pool_login *login);
// True if the node's own jobs are now better for the login than those of a pool with this flaw.
bool pool_login_minds(const struct pool_logins *logins, const struct pool_login *login,
                      enum flaw_kind kind);
// Bit masks of the pools in which the login has found a flaw.
struct flawed_pools {
    uint32_t closed;   // it minds the flaw, and must not try the pool again yet
    uint32_t bearable; // it uses the pool if no other one works
};
struct flawed_pools pool_login_flawed(const struct pool_logins *logins,
                                      const struct pool_login *login);
// Bit mask of the pools that the login must not use now: those that have lost its work, those that
// are closed for a flaw, and those that would pay another person's account.
uint32_t pool_login_forbidden(const struct pool_logins *logins, const struct pool_login *login);
// The login that probes the pools asks on behalf of all miners, so it accepts any terms.
struct pool_needs pool_login_needs(const struct pool_logins *logins,
                                   const struct pool_login *login);
// Recomputes the login's needs, which change when miners join, leave or change their own needs.
struct stratum_demand pool_login_update_needs(struct pool_login *login, struct now now);
// A pool reports its extranonce2 size (room) only after a miner has logged in, and that miner has
// its extranonce by then. So the latest size is stored for the first miners after the next start.
void pool_logins_store_room(struct pool_logins *logins, size_t room);
// The login avoids the pool for two minutes, and for as long as it is suspended.
void pool_login_refuse(struct pool_login *login, size_t pool, struct now now);
void pool_login_delay(struct pool_login *login, size_t pool, struct mono_time until);
// Finds whether a further connection of the login leaves the reserve of open files alone.
// FILES_PROMISED: that depends on the connections that are under way.
enum spare_files pool_logins_find_files(struct pool_logins *logins, const struct pool_login *login);
// The number of the first login that is neither a guest's nor barred; the count if there is none.
size_t pool_logins_find_owner(const struct pool_logins *logins);

// pool_connection.c
// Frees the retired connections that have no share under way, or all of them. None stays for long,
// because a connection fails when a share has no answer in time.
void pool_connection_free_retired(struct pool_logins *logins, bool is_all);
// Removes a connection from its login or from the tests. Its miners, if it has any, wait for the
// next one.
void pool_connection_drop(struct pool_connection *connection);
// Drops a connection whose terms do not suit these needs of its login, and then returns false.
bool pool_connection_check_terms(struct pool_connection *connection,
                                 const struct stratum_needs *needs, uint32_t rolled);
// Drops a connection whose jobs have a flaw that its login minds, and then returns false.
bool pool_connection_check_flaws(struct pool_connection *connection);
// True if the pool should pay the login's address, and no job of the connection has done so.
bool pool_connection_lacks_payment(const struct pool_connection *connection);
// True if the login's miners have an address on the auxiliary chain, and the pool has not received
// it or does not mine that chain.
bool pool_connection_lacks_aux(const struct pool_connection *connection);
// A test needs a user name, and borrows that of the first login which the pool has not refused.
void pool_connection_open_test(struct pool_logins *logins, const struct pool_route *route);
// Connects with the credentials of the login `names`. nullptr if that is not possible now: the pool
// has then failed.
struct pool_connection *pool_connection_open(struct pool_logins *logins,
                                             const struct pool_route *route,
                                             struct pool_login *names);

#endif
