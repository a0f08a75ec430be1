// Stratum server for miners, versions 1 and 2, as an engine without I/O: the caller passes bytes
// and the time in, and sends the bytes that the engine returns.
//
// The engine manages sessions, jobs, difficulty and shares. It has no access to the share-chain:
// events ask the caller what a job commits to, and report found shares. Devices whose firmware
// would spoil the pool's work are refused. The dialect is that of real miners; the layout of the
// coinbase is defined in protocol section 3.
//
// Every function except stratum_free may be called from inside an event. (A share that becomes a
// link can set new work at once.) Pointers passed to events and visitors are borrowed for the call.
#ifndef SHOAL_STRATUM_STRATUM_H
#define SHOAL_STRATUM_STRATUM_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/encoding/hash.h"
#include "node/base/team.h"
#include "node/base/addresses/ip.h"
#include "node/base/telemetry/log.h"
#include "node/base/time.h"
#include "node/base/encoding/u256.h"
#include "node/coin/chain_params.h"
#include "node/coin/coinbase.h"
#include "node/coin/header.h"
#include "node/coin/script.h"
#include "stratum/login/miner_options.h"
#include "stratum/v2/noise.h"

struct stratum;
struct channel;
// A source of jobs, which receives their shares: a connection to another pool. nullptr stands for
// the feed with the node's own work.
struct stratum_feed;

// Identifies one miner; 0: none. A connection, which in Stratum V2 can have many miners, has a
// plain number instead: its `session`. Only the two functions below convert between them.
struct channel_id {
    uint64_t number; // the API and the log call it "session"
};
// The connection of a miner; 0 if the miner has left.
uint64_t stratum_session_of(const struct stratum *stratum, struct channel_id id);
// The only miner of a connection that speaks Stratum V1.
struct channel_id stratum_v1_channel(uint64_t session);

// The result of a submit. The comments show the error code sent to the miner.
// stratum_verdict_text returns the label for metrics ("low_difficulty").
enum stratum_verdict : uint8_t {
    STRATUM_ACCEPTED,
    STRATUM_NOT_SUBSCRIBED,  // 25
    STRATUM_MALFORMED,       // 20: too few parameters, no hex, a wrong length
    STRATUM_JOB_UNKNOWN,     // 21
    STRATUM_STALE,           // 21: the job is of an earlier block
    STRATUM_TIME_INVALID,    // 20: ntime outside min_time .. now + 7200 s (fast blocks: 600 s)
    STRATUM_VERSION_INVALID, // 20: version bits outside the mask (shares/rolling.h)
    STRATUM_DUPLICATE,       // 22
    STRATUM_BUSY,            // 20: too many shares of one job
    STRATUM_LOW_DIFFICULTY,  // 23
    STRATUM_UNAUTHORIZED,    // 24
    STRATUM_VERDICTS_COUNT
};
const char *stratum_verdict_text(enum stratum_verdict verdict);

enum stratum_refusal {
    STRATUM_CONNECTED,
    STRATUM_REFUSED_PAUSED,  // there is no work: the miner must fail over
    STRATUM_REFUSED_FULL,    // sessions_max
    STRATUM_REFUSED_ADDRESS, // sessions_per_address_max
    STRATUM_REFUSED_RATE,    // too many connections per second
    STRATUM_REFUSED_BANNED,
    STRATUM_REFUSED_MEMORY, // never reported; a label of the metrics
    STRATUM_REFUSED_FILES,  // the limit of open files
    STRATUM_REFUSALS_COUNT
};
const char *stratum_refusal_text(enum stratum_refusal refusal);
// The configuration key that raises the limit behind a refusal; "" if there is none.
const char *stratum_refusal_limit(enum stratum_refusal refusal);

enum stratum_close {
    STRATUM_CLOSE_DISCONNECTED, // closed by the miner
    STRATUM_CLOSE_PAUSED,
    STRATUM_CLOSE_DRAINED,
    STRATUM_CLOSE_NO_FIRST_LINE,  // no line within 10 s
    STRATUM_CLOSE_NOT_AUTHORIZED, // no login within 15 s, or within the wait after a refusal
    STRATUM_CLOSE_DEVICE_REFUSED, // its firmware cannot process the pool's coinbase
    STRATUM_CLOSE_IDLE,
    STRATUM_CLOSE_SLOW_READER,
    STRATUM_CLOSE_LINE_TOO_LONG,
    STRATUM_CLOSE_JUNK,
    STRATUM_CLOSE_NOT_STRATUM, // TLS or HTTP
    STRATUM_CLOSE_STRATUM_V2,
    STRATUM_CLOSE_FLOOD,
    STRATUM_CLOSE_INVALID_SHARES, // only invalid shares for 180 s
    STRATUM_CLOSE_NO_JOB,         // job_commitment had no job for this miner
    STRATUM_CLOSE_MEMORY,         // a message is longer than its buffer
    STRATUM_CLOSE_RESUMED,        // the miner continues on a new connection
    STRATUM_CLOSE_BUSY,           // the node did not compute the handshake in time
    STRATUM_CLOSE_OPERATOR,       // stratum_disconnect
    STRATUM_CLOSE_EXTRANONCE,     // another pool's work needs a different extranonce
    STRATUM_CLOSE_GAVE_WAY,       // a guest whose place another miner needs
    STRATUM_CLOSES_COUNT
};
static_assert(STRATUM_UNAUTHORIZED == 10 && STRATUM_REFUSED_MEMORY == 6 &&
                  STRATUM_CLOSE_EXTRANONCE == 19,
              "saved state has counts by these numbers: add a verdict or reason at the end");
const char *stratum_close_text(enum stratum_close reason);

// Address of a miner.
struct stratum_peer {
    struct ip ip;
    char text[64];    // for people, with the port: "192.0.2.1:40312"
    bool is_guest;    // not the owner's miner: never split, and may be evicted (guests.c)
    bool is_customer; // a guest at the port for customers: it may use V2, and pays the fee
    bool is_neighbor; // it has the IP address of the node's machine, or its IPv6 /64; not saved
};

// Trusted addresses. Misbehaviour from them ends a connection but never leads to a ban; an operator
// can still ban them. Loopback is always trusted.
struct stratum_network {
    struct ip ip;
    uint8_t prefix_bits;
};

// One block template for all miners of a feed. Everything is copied, including the prefix. `owner`
// identifies it in job_commitment and share_found; after work_released the engine no longer uses
// it. Jobs have `version` without the bits that miners can roll: those of version_mask that are
// not in version_fixed.
struct stratum_work {
    struct stratum_feed *feed;
    struct hash256 prev;
    int64_t height; // of the block; the coinbase's locktime is height - 1
    uint32_t version;
    uint32_t bits;
    uint32_t time; // first header time; increases with the clock when a job is refreshed
    uint32_t min_time;
    struct merkle_branch branch;
    struct u256 network_target;
    struct u256 aux_target; // of the auxiliary chain's next block; zero: none
    // A test chain whose blocks can need fewer hashes than a grain. Miners then report only grains,
    // not every block.
    bool has_toy_blocks;
    bool is_clean; // a new block: all earlier work is stale
    // Miners abandon earlier jobs at once, but shares of these jobs stay valid. An example is a new
    // block of the auxiliary chain.
    bool is_urgent;
    const uint8_t *prefix; // of the coinbase (node/coin/coinbase.h)
    size_t prefix_size;
    // Work of another pool has its coinbase as received: the prefix, an extranonce of this size,
    // the suffix. nullptr: the coinbase of this pool.
    const uint8_t *suffix;
    size_t suffix_size;
    size_t extranonce_size; // at most COINBASE_EXTRANONCE_SIZE
    uint32_t version_fixed; // bits that this work forbids to roll, even within version_mask
    // The memory of the owner's template, if no earlier work had it; else 0. Jobs keep their
    // templates in memory, so a job is dropped once newer ones exceed LIMIT_NEWER_TEMPLATES_SIZE.
    size_t new_template_size;
    void *owner;
};

// The miner that a job is for.
struct stratum_job_request {
    void *owner; // of the work
    struct channel_id channel;
    const struct payee *payee;
    // In a slice of the fee, the operator; else nullptr. See is_fee in struct stratum_commitment.
    const struct payee *fee_payee;
    const struct team *team; // the team that it mines for
    bool is_solo;            // the block pays this miner alone
    bool is_fixed;           // its difficulty does not follow its hashrate
    double hashrate;         // hashes per second, as estimated; never 0
    // If the pool allows it, choose grains of at least this difficulty: the miner receives no
    // easier job.
    double difficulty_min;
};

// What a job commits to. Filled by job_commitment and included in every share of the job.
struct stratum_commitment {
    struct hash256 share_info_hash; // for a solo job: any value that differs with each work
    struct u256 grain_target;
    struct u256 link_target;
    uint8_t grain_shift;
    // A job's own target is never harder than grain_target >> surge_shift. Above 0, the owner wants
    // fewer shares than there are grains.
    uint8_t surge_shift;
    bool is_solo; // grain and link target are then 0, out of reach
    // These two share a byte, because each job has a commitment, and another would cost eight.
    bool is_fee : 1;   // the job credits the request's fee_payee, which is the payee of its shares
    bool is_fast : 1;  // of a fast block, whose time may lead the clock only by minutes
    uint32_t time_max; // latest header time (share_info.time + 7200)
    uint64_t tag;      // any value of the owner's, for example to find the share_info again
};

// A solution of a job. share_found gets those that meet the grain target, the network target or the
// auxiliary target.
struct stratum_share {
    struct channel_id channel; // 0 if it has closed meanwhile (slow algorithms)
    const char *user;          // name under which it was submitted; "" if the session is gone
    void *owner;               // of the work
    const struct payee *payee;
    const struct stratum_commitment *commitment;
    const struct coinbase_prefix *prefix; // of this pool's coinbase
    uint8_t header[HEADER_SIZE];
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE]; // or as many bytes as the work has
    struct hash256 hash;                          // the proof of work
    bool is_block;
    bool is_aux_block;
    bool is_link;
    bool is_grain;
    // STRATUM_ACCEPTED, or the reason for which the share was refused. Refused shares are only
    // reported if they are blocks of either chain, because submitting them can still succeed,
    // or if their only fault is a bit of the work's version_fixed.
    enum stratum_verdict verdict;
};

// A checked submit, for statistics and metrics.
struct stratum_checked_share {
    struct channel_id channel;
    const char *worker;          // the part after the address; "" if none
    const char *ignored_options; // of all workers of the session; nullptr: none
    const struct script *payout; // nullptr if not authorized, or if the session has closed
    enum stratum_verdict verdict;
    double difficulty; // the difficulty credited; for a refused share that of its job; 0: unknown
    double hash_difficulty;  // the difficulty that the hash reaches; 0: not hashed
    bool is_guest;           // as in struct stratum_peer
    bool is_nearby;          // the miner is in the node's own network
    bool is_own;             // the work was the node's own
    uint8_t solo_percent;    // as in struct stratum_session_view
    uint8_t fee_percent;     // as in struct stratum_session_view
    uint8_t split_percent;   // as in struct stratum_session_view
    uint8_t foreign_percent; // as in struct stratum_session_view
    bool is_grain;
    bool is_block, is_aux_block;
    const struct stratum_share *share; // set for every accepted share; else nullptr
};

// What a device was seen to do with a coinbase that is too long for it.
enum stratum_symptom : uint8_t {
    STRATUM_SYMPTOM_NONE,
    STRATUM_SYMPTOM_SPOILS, // its shares are invalid
    STRATUM_SYMPTOM_SILENT,
    STRATUM_SYMPTOM_DISCONNECTS,
    STRATUM_SYMPTOMS_COUNT
};

// A miner that was refused because of its user name, its protocol or its firmware's coinbase limit.
struct stratum_refused_device {
    struct wall_time time;
    struct mono_time refused_at; // gives the age of a listed refusal, even if the clock is set
    char address[64];
    char user[128];               // "" if it sent none
    char aux_address[96];         // on the auxiliary chain, as it wrote it; "" if it sent none
    char user_agent[96];          // characters outside printable ASCII are '?'
    const char *kind;             // "Antminer (stock)", "Stratum V2 device"
    uint32_t coinbase_max;        // largest coinbase of its firmware; 0: unknown or not the reason
    uint32_t coinbase_size;       // size of the coinbase that was too long; 0: not the reason
    uint32_t coinbase_good;       // with a symptom: longest coinbase with a valid share; 0: none
    enum stratum_symptom symptom; // NONE unless a test (devices/screening.h) showed the failure
    bool is_presumed;             // it is refused only because of a presumed coinbase_max
    bool is_diverted; // it gets the fall-back pool instead; `time` is then renewed with its jobs
    bool is_solo;     // it gets solo jobs instead, and `time` is renewed in the same way
    bool is_guest;
    bool is_nearby;   // in the node's own network (admission/turned_away.h)
    char reason[320]; // the message sent to the device
};

struct stratum_session_view;

// Every function receives the context first. None may be nullptr.
struct stratum_events {
    void *context;
    // Sends bytes to the miner. Returns the number of bytes, from this and earlier calls, that are
    // still in the transport's queue.
    size_t (*send)(void *context, uint64_t session, const void *bytes, size_t size);
    // The engine has ended the session and no longer uses the id. The transport sends its queue,
    // for one second at most, and closes the connection. It need not call stratum_disconnected.
    void (*close)(void *context, uint64_t session, enum stratum_close reason);
    // Fills the commitment of a job. Data written to own_prefix replaces the work's prefix for this
    // miner, or only its head if it ends with the scriptSig: a pool without a window pays the
    // miner's own scripts. At most STRATUM_OWN_PREFIX_MAX bytes. Return false if there is no job
    // for this miner; it is then disconnected.
    bool (*job_commitment)(void *context, const struct stratum_job_request *request,
                           struct stratum_commitment *commitment, struct buffer *own_prefix);
    // Called before the miner is answered and, for a block, before anything else. Returns the
    // sequence number at which the share is on disk, never below an earlier one; 0 if the answer
    // need not wait; STRATUM_NOT_KEPT if the share is accepted, but does not count as a grain.
    uint64_t (*share_found)(void *context, const struct stratum_share *share);
    void (*share_checked)(void *context, const struct stratum_checked_share *checked);
    // A submit arrived. The return value is passed to submit_answered when the next `send` will
    // contain its answer. If the session closes first, its answers are dropped.
    uint64_t (*submit_arrived)(void *context);
    void (*submit_answered)(void *context, uint64_t mark);
    // Slow algorithms only: hash the header, then call stratum_hashed with this token.
    void (*hash_wanted)(void *context, uint64_t token, const uint8_t header[HEADER_SIZE]);
    // A client of Stratum V2 has sent its part of the handshake: compute v2_noise_answer, then call
    // stratum_handshaken.
    void (*handshake_wanted)(void *context, uint64_t session,
                             const uint8_t hello[V2_NOISE_HELLO_SIZE]);
    // Slow algorithms only: true when the session has its maximum of pending hashes. The transport
    // must then stop reading from it, so that the miner waits, until the next call with false.
    void (*reading_paused)(void *context, uint64_t session, bool is_paused);
    // The work is not current and no job uses it any more.
    void (*work_released)(void *context, void *owner);
    void (*session_authorized)(void *context, const struct stratum_session_view *session);
    void (*session_closed)(void *context, const struct stratum_session_view *session,
                           enum stratum_close reason);
    void (*device_refused)(void *context, const struct stratum_refused_device *device);
    // True if this script has done work for the pool's coin at this node. It is asked only for an
    // address in the old form (address.h).
    bool (*has_mined)(void *context, const struct script *payout);
    // True if this script may have mined here without an address of the auxiliary chain.
    bool (*has_mined_without_aux)(void *context, const struct script *payout);
    // This worker's hashrate in its last session, in hashes per second; 0 if unknown.
    double (*worker_rate_find)(void *context, struct channel_id id);
    // A new estimate of the hashrate: about every ten minutes and at the end of a session.
    void (*worker_rate_changed)(void *context, struct channel_id id, double hashrate);
};

#define STRATUM_NOT_KEPT       UINT64_MAX
#define STRATUM_OWN_PREFIX_MAX 512
#define STRATUM_EXTRANONCE_MIN 2 // bytes that any miner needs

// Zero does not mean "no limit" unless the comment says so. Arrays and texts are borrowed for the
// engine's lifetime.
struct stratum_config {
    const struct chain_params *chain;
    uint8_t pool_version;  // from 2 on, the extranonce can be in the scriptSig
    const char *pool_name; // shown in messages to miners
    // Each miner then names an address of this chain, with doge=ADDRESS in its password, or gives
    // these coins up with doge=none. nullptr: no merged mining.
    const struct aux_chain *aux_chain;
    uint32_t version_mask; // offered for version rolling: 1fffe000, or 1fffffe0 (BIP 323)
    // The most extranonce bytes that a miner uses: twelve, or eight if it may also work for other
    // pools on the same connection, because most pools leave only eight.
    uint8_t extranonce_max;
    uint32_t sessions_max;
    uint32_t sessions_per_address_max; // per IPv4 address or IPv6 /64; not for trusted networks
    double connections_per_second;     // token bucket over all connections
    uint32_t connections_burst;
    // Connection rate per address; twice sessions_per_address_max may connect at once. Not for
    // trusted networks.
    double connections_per_second_address;
    double lines_per_second; // token bucket per session; 0: no limit
    uint32_t lines_burst;
    double difficulty_start;      // used if worker, device and miner give no better value
    bool is_start_chosen;         // by the operator; see floor_obeys_start
    double difficulty_min;        // 0: none
    double difficulty_fixed;      // 0: variable difficulty
    double shares_per_minute;     // target per session
    double shares_per_second_max; // limit for the whole node; stratum_set_limits may raise it
    int64_t first_line_ms;
    int64_t authorize_ms;
    int64_t idle_ms;        // time without any line before a session closes
    int64_t refresh_ms;     // a job is resent after this time; new work usually comes earlier
    int64_t blocked_ms;     // maximum time for which a miner may read too slowly
    int64_t answer_hold_ms; // maximum time for which an answer waits until its share is on disk
    int64_t resume_ms;      // time for which a lost session can be resumed
    int64_t ban_ms;
    uint32_t hashes_pending_max; // slow algorithms: total of all sessions
    uint32_t hash_threads;       // slow algorithms: each has a core, and raises the limit of shares
    const struct stratum_network *networks_trusted;
    size_t networks_trusted_count;
    // Prefixes of user agents that are accepted despite their coinbase limit; "*": all.
    const char *const *devices_trusted;
    size_t devices_trusted_count;
};

struct stratum_config stratum_config_default(const struct chain_params *chain);

// The engine starts paused: it refuses connections until there is work. env is borrowed.
struct stratum *stratum_new(const struct env *env, const struct stratum_events *events,
                            const struct stratum_config *config);
// Sends nothing. Releases works and lost sessions.
void stratum_free(struct stratum *stratum);

// The transport has refused a connection for lack of descriptors.
void stratum_starved(struct stratum *stratum, const struct stratum_peer *peer, struct now now);
// A connection was accepted. If the result is not STRATUM_CONNECTED, the transport must close it at
// once, and *session is not set. Ids are never 0 and never reused.
enum stratum_refusal stratum_connected(struct stratum *stratum, const struct stratum_peer *peer,
                                       struct now now, uint64_t *session);
// Accepts any part of the byte stream. Must not be called while reading is paused. Here and below,
// ids of ended sessions are ignored.
void stratum_receive(struct stratum *stratum, uint64_t id, const void *bytes, size_t size,
                     struct now now);
// The transport's queue for this session is empty.
void stratum_drained(struct stratum *stratum, uint64_t id, struct now now);
// The connection ended or failed.
void stratum_disconnected(struct stratum *stratum, uint64_t id, struct now now);
// A tick handles the deadlines of at most this many miners. If more are due, the next tick is due
// at once.
#define STRATUM_MINERS_PER_TURN 256
// Sessions closed per tick when all must close. The functions below only start that closing.
#define STRATUM_CLOSES_PER_TURN 64
void stratum_tick(struct stratum *stratum, struct now now);
// The time of the next stratum_tick; MONO_NEVER if none is needed.
struct mono_time stratum_next_deadline(const struct stratum *stratum);

// Sends new work to the miners of its feed: first those on an old block, highest hashrate first.
// This call sends STRATUM_JOBS_PER_TURN jobs, and so does each following stratum_tick, which is due
// at once. The batches are larger if serving all miners would take over STRATUM_OFFER_TURNS ticks.
// Each job is made from the newest work. At a large site the order is approximate, and the first
// jobs go out before all miners are sorted. The node's own work also ends a pause.
#define STRATUM_JOBS_PER_TURN 16
#define STRATUM_OFFER_TURNS   160
void stratum_set_work(struct stratum *stratum, const struct stratum_work *source, struct now now);
// Suspends the sending of these jobs while better work is being prepared, or resumes it.
void stratum_defer_jobs(struct stratum *stratum, bool is_deferred);
// True until each miner on an old block has had its turn.
bool stratum_owes_clean_jobs(const struct stratum *stratum);
// Ends the node's own work without disconnecting: miners keep their last job, and new ones are
// accepted and wait, until there is work again or stratum_pause is called.
void stratum_hold(struct stratum *stratum, const char *reason, struct now now);
// Closes all sessions, so that miners fail over, and refuses new ones until stratum_set_work.
// `reason` (static text) appears in log and totals.
void stratum_pause(struct stratum *stratum, const char *reason, struct now now);
// Permanent stop: sends client.reconnect to all miners, then closes like stratum_pause.
void stratum_drain(struct stratum *stratum, struct now now);
// Temporary stop: sends client.reconnect to all miners, then closes like stratum_pause.
void stratum_send_away(struct stratum *stratum, const char *reason, struct now now);
// The events of a feed. struct stratum_events describes them for the node's own feed.
struct stratum_feed_events {
    void *context;
    bool (*job_commitment)(void *context, const struct stratum_job_request *request,
                           struct stratum_commitment *commitment, struct buffer *own_prefix);
    uint64_t (*share_found)(void *context, const struct stratum_share *share);
    // Can follow stratum_feed_close, and must then not use the context.
    void (*work_released)(void *context, void *owner);
    // A miner has disconnected or changed its feed. Must not call the engine. May be nullptr.
    void (*miner_left)(void *context);
    // A miner has suggested a difficulty. Must not change the engine. May be nullptr.
    void (*miner_wished)(void *context);
};
// A further feed; stratum_set_work gives it work.
struct stratum_feed *stratum_feed_open(const struct stratum_feed_events *events);
// Moves its miners to the node's own feed, and makes its jobs stale. Call it when the feed expects
// no more shares, or just before stratum_free.
void stratum_feed_close(struct stratum *stratum, struct stratum_feed *feed, struct now now);
// False if this miner would repeat the hashes of one that the feed already has.
bool stratum_feed_has_space(const struct stratum *stratum, const struct stratum_feed *feed,
                            struct channel_id id);
// Gives this miner the jobs of a feed from now on, on the same connection. Its earlier jobs stay
// valid. A miner whose extranonce does not fit the work and cannot change has to connect again. If
// the feed turns out to have no space for it, it moves to the node's own feed.
void stratum_feed_assign(struct stratum *stratum, struct channel_id id, struct stratum_feed *feed,
                         struct now now);
// Like stratum_feed_assign, for up to `most` miners of another pool's feed. Returns their number.
// When this or another function takes all miners from a feed, views show that at once; at a large
// site, the miners get their jobs or are closed in the next ticks.
size_t stratum_feed_move(struct stratum *stratum, struct stratum_feed *from,
                         struct stratum_feed *to, size_t most, struct now now);
// Disconnects the miners of a feed that is not the node's own, so that they fail over.
void stratum_feed_disconnect(struct stratum *stratum, struct stratum_feed *feed, struct now now);

// What a miner needs of another pool. A zeroed struct needs nothing.
struct stratum_needs {
    size_t room_min; // bytes of extranonce2 that the pool must leave
    // Coinbase limits; 0: none known. coinbase_max leaves out presumed limits unless the miner is
    // diverted, because a guess must not keep a miner from the pool that its owner has chosen.
    uint32_t coinbase_max, coinbase_presumed;
    uint32_t version_mask; // bits that it may roll; the pool must grant some of them
    double difficulty_min;
};
// Adds the needs of `one` to `all`.
void stratum_needs_add(struct stratum_needs *all, const struct stratum_needs *one);
enum stratum_lack {
    STRATUM_LACKS_NOTHING,
    STRATUM_LACKS_ROOM,
    STRATUM_LACKS_VERSION_BITS,
    STRATUM_LACKS_SHORT_COINBASE,
    STRATUM_LACKS_DIFFICULTY,
};
// The miners of a feed together, as their pool sees them: difficulties are sums.
struct stratum_demand {
    size_t miners;
    struct stratum_needs needs;
    double difficulty_wished; // by mining.suggest_difficulty; 0 unless each miner has sent that
    double difficulty_here;   // their present difficulty
    double difficulty_floor;  // not a sum: below it, some miner's chips may not report shares
    struct mono_time turn_at; // when the first miner gets the feed's jobs; now, if one has them
};
// If this turn of the loop has no time to visit the miners, the figures can be 20 seconds old.
struct stratum_demand stratum_feed_demand(const struct stratum_feed *feed, struct now now);
// Why a pool does not suit a miner.
struct stratum_mismatch {
    enum stratum_lack lack;
    size_t coinbase_size; // the pool's coinbase size, with STRATUM_LACKS_SHORT_COINBASE
    const char *reason;   // begins with "pool", and is ASCII without quotes
};
// No pool suits the miners of this feed. They return to the node's own work if there is some; else
// they are refused.
void stratum_feed_refuse(struct stratum *stratum, struct stratum_feed *feed,
                         const struct stratum_mismatch *mismatch, struct now now);

// A miner that cannot use the node's own work is *diverted*: it waits for another feed, and gets
// only that feed's jobs. It is checked again when it returns. This callback reports such a miner,
// and returns false if no other pool can take it. It must not call the engine.
typedef bool stratum_diverter(void *context);
// With nullptr, the default, no miner is diverted.
void stratum_set_diverter(struct stratum *stratum, stratum_diverter *diverter, void *context);
// No pool serves the diverted miners of this feed. They mine solo, and are not diverted for a
// while.
void stratum_feed_end_diversion(struct stratum *stratum, struct stratum_feed *feed, struct now now);
// A shoal node that connects as a miner gets no work of other pools: that work could be its own.
#define STRATUM_NODE_AGENT "shoal/"
bool stratum_is_node(const char *user_agent);

// While `percent` is above 0, a miner assigned to another feed works there for that part of its
// time, and otherwise for the node's own feed. If only one feed has work, it gets all the time. A
// miner that would be disconnected at each switch gets only the node's own jobs.
void stratum_set_split(struct stratum *stratum, unsigned percent, struct now now);
// The node may have no work for miners with an auxiliary address while it has work for the others.
enum stratum_group { STRATUM_ONE_COIN, STRATUM_BOTH_COINS, STRATUM_GROUPS_COUNT };
enum stratum_route {
    STRATUM_ROUTE_HERE, // the split applies; the default
    STRATUM_ROUTE_AWAY, // no split: a miner gets only the jobs of its feed
    STRATUM_ROUTE_HELD, // like AWAY, but miners of the node's own feed wait for another feed
};
enum stratum_group stratum_group_of(const struct payee *payee);
void stratum_set_route(struct stratum *stratum, enum stratum_group group, enum stratum_route route,
                       struct now now);
// With `yields`, the miners of a feed without work get the node's own jobs, whatever their route.
void stratum_feed_yield(struct stratum *stratum, struct stratum_feed *feed, bool yields,
                        struct now now);
// Sets how many extranonce bytes the other pool left before the node started. Until that pool sends
// work again, a new miner in a split gets an extranonce that fits into `room`.
void stratum_expect_room(struct stratum *stratum, size_t room);
#define STRATUM_STAYS "This miner is not part of the split: " // the reason follows

struct stratum_feed_view {
    void *context; // from its stratum_feed_events
    size_t miners;
    bool has_work;
    // It has miners, or shares of its former miners can be under way or wait for their hash.
    bool expects_shares;
};
struct stratum_feed_view stratum_feed_view(const struct stratum_feed *feed, struct now now);

// Disconnects one miner for the operator. It can reconnect. Returns false if it does not exist.
bool stratum_disconnect(struct stratum *stratum, struct channel_id id, struct now now);
// Disconnects a miner for which the node has no work.
void stratum_turn_away(struct stratum *stratum, struct channel_id id, struct now now);
// Bans an address for this time, even in a trusted network, and closes its sessions. Returns their
// number. An IPv6 address stands for its /64, here and below.
size_t stratum_ban(struct stratum *stratum, const struct ip *address, int64_t ms, struct now now);
// Ends a ban, automatic or by an operator. Returns false if there is none.
bool stratum_unban(struct stratum *stratum, const struct ip *address, struct now now);
bool stratum_is_banned(const struct stratum *stratum, const struct ip *address, struct now now);

// Settings that can change while the engine runs. They apply to new sessions.
struct stratum_limits {
    uint32_t sessions_max;
    uint32_t sessions_per_address_max;
    double difficulty_start;
    bool is_start_chosen;
    double difficulty_min;
    double shares_per_minute;
    uint32_t version_mask;              // for miners that negotiate it later
    uint8_t extranonce_max;             // as in stratum_config
    const char *const *devices_trusted; // borrowed as in stratum_config
    size_t devices_trusted_count;
};
void stratum_set_limits(struct stratum *stratum, const struct stratum_limits *limits);
// Customers get jobs that credit `payee` for this part of their time on the pool's work. A change
// applies from each miner's next job on.
struct stratum_fee {
    uint8_t percent;
    struct payee payee;
};
void stratum_set_fee(struct stratum *stratum, const struct stratum_fee *fee);
// All shares up to this sequence number are on disk: sends their answers.
void stratum_release(struct stratum *stratum, uint64_t sequence, struct now now);
// The result for hash_wanted. Unknown tokens are ignored.
void stratum_hashed(struct stratum *stratum, uint64_t token, const struct hash256 *hash,
                    struct now now);

// The result for handshake_wanted. Without an answer, the node is too busy and the session closes.
void stratum_handshaken(struct stratum *stratum, uint64_t id,
                        const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                        const struct v2_noise_keys *keys, struct now now);

// The level for a log line about a miner. Lines about guests are limited, and never warnings.
enum log_level stratum_log_level(struct stratum *stratum, bool is_guest, enum log_level level);

// One miner, for reports and the API: a connection, or a channel of Stratum V2. Texts are borrowed
// until the next call of the engine.
struct stratum_session_view {
    struct channel_id channel;
    const struct stratum_feed *feed; // the feed to which it is assigned
    bool has_own_jobs;               // it currently gets the node's own jobs
    bool is_guest;                   // as in struct stratum_peer
    unsigned split_percent;          // part of its time that a split gives to its feed
    unsigned foreign_percent;        // part that other feeds get now: 0, split_percent or 100
    const char *split_obstacle;      // why the engine keeps it out of the split; else nullptr
    struct stratum_needs needs;
    bool is_diverted;            // see stratum_diverter
    const char *address;         // with port
    const char *user_agent;      // "" if it gave none
    const char *kind;            // "bitaxe", "unknown"
    const char *protocol;        // "Stratum V1", "Stratum V2"
    const char *user;            // "address.worker" of the first authorized user, "" before
    const char *worker;          // the part after the address, "" if none
    const char *team;            // "" if none
    unsigned solo_percent;       // part of its time in which it works only for itself
    unsigned fee_percent;        // part of its time for the pool in which it works for the operator
    const struct script *payout; // nullptr before authorization
    // On the auxiliary chain; nullptr before authorization and for a miner that gave it up.
    const struct script *aux_payout;
    struct miner_options options; // all that it asked for, to pass them on to another pool
    const char *ignored_options;  // those without effect, as in "c=..., d=abc"; "" if none
    size_t users_count;
    bool is_subscribed;
    bool is_authorized;
    bool is_device_overridden; // accepted by the operator although its coinbase limit is below the
                               // pool's coinbase
    bool is_resumed;
    bool is_retry;          // it was turned away for lack of work, and has had no job since
    uint32_t coinbase_max;  // 0: unknown or unlimited
    bool is_max_presumed;   // coinbase_max was not read in the firmware's source
    uint32_t coinbase_good; // bytes of the longest coinbase that gave a valid share
    uint32_t coinbase_bad;  // bytes of a coinbase on which the device has failed; 0: none
    uint32_t version_mask;  // negotiated; 0: none
    double difficulty;      // as last sent; 0: none yet
    double difficulty_min;  // requested minimum; above `difficulty` if no grain is that hard
    double hashrate_1m;     // hashes per second
    double hashrate_10m;
    double hashrate_1h;
    double hashrate_estimate; // used to choose the difficulty
    uint64_t shares[STRATUM_VERDICTS_COUNT];
    uint64_t grains;
    uint64_t blocks, aux_blocks;
    double work_accepted; // hashes
    struct wall_time connected_at;
    struct wall_time share_at; // last accepted share; 0: none
    size_t bytes_queued;
    uint32_t jobs_count;
};

// False if the miner does not exist.
bool stratum_find_session(const struct stratum *stratum, struct channel_id id, struct now now,
                          struct stratum_session_view *view);

// The members of stratum_session_view by which callers count, choose and sort miners. Reads from
// memory are most of the cost of a walk, so a line only points to data that few callers need.
struct stratum_session_line {
    struct channel_id channel;
    const struct stratum_feed *feed;
    bool is_diverted;
    const struct stratum_peer *peer;
    const char *user_agent, *worker;
    const struct payee *payee; // nullptr before authorization
    const uint64_t *accepted;  // the number of its accepted shares
    struct wall_time connected_at;
    const struct rate *rate;     // of its accepted work (rate.h)
    const struct channel *state; // for stratum_line_device
};
typedef void stratum_line_visitor(void *context, const struct stratum_session_line *line);
// A walk over all miners that takes several turns. A zeroed struct is its beginning.
struct stratum_walk {
    size_t slot;
    struct channel_id last; // the last miner visited
    bool is_done;
};
// A walk that continues with the miner after this one.
struct stratum_walk stratum_walk_behind(struct channel_id id);
#define STRATUM_LINES_AT_ONCE 4096
// Visits the next miners, in no particular order, and returns `is_done`. A walk finds each miner
// that stays connected exactly once. The visitor must not change the engine.
bool stratum_next_lines(const struct stratum *stratum, struct stratum_walk *walk, struct now now,
                        stratum_line_visitor *visitor, void *context);
// Visits all miners at once. This is too slow for a turn of the loop that also serves miners.
void stratum_each_line(const struct stratum *stratum, struct now now, stratum_line_visitor *visitor,
                       void *context);
struct stratum_device {
    const char *kind;
    uint32_t coinbase_max;
};
// The kind and coinbase_max of stratum_session_view. Call it only from the visitor.
struct stratum_device stratum_line_device(const struct stratum_session_line *line);

typedef void stratum_refused_visitor(void *context, const struct stratum_refused_device *device);
// The most recently refused miners, at most 32 different ones, newest first; guests come last.
void stratum_each_refused(const struct stratum *stratum, stratum_refused_visitor *visitor,
                          void *context);

// Counts of miners that cannot mine, without guests; up to 32 per reason and list
// (admission/turned_away.h).
#define STRATUM_UNSERVED_MS 900000 // a miner at its backup pool tries again within ten minutes
#define STRATUM_BANNED_MS   (600000 + STRATUM_UNSERVED_MS) // a ban, and the miner's return after it
struct stratum_rebuffs {
    size_t refused;  // user name or password refused, and no valid login since
    size_t unserved; // sent away without work while others were admitted, and without a job since
    size_t invalid;  // with many invalid shares and no valid one
    const char *invalid_worker; // the name of one of these, until the next call of the engine
    size_t banned;              // banned by the engine, and still banned
    size_t recent_bans;         // bans within STRATUM_BANNED_MS
    const char *banned_worker;  // a banned worker, else one not back since its ban, else nullptr
    const char *ban_text;       // a sentence with the reason for that ban; static
    const char *invalid_advice, *ban_advice; // static sentences for those two workers
};
struct stratum_turned_away {
    struct stratum_rebuffs nearby; // in the node's own network, and so the owner's
    struct stratum_rebuffs all;    // with the remote ones, which may be strangers
    // A miner showed this fault again after a restart or pause. The counts may not include it yet.
    bool has_refused_again, has_invalid_again;
};
struct stratum_turned_away stratum_turned_away(const struct stratum *stratum, struct now now);
// The ban_text of a worker that the engine has recently banned, at `since` or later; else nullptr.
const char *stratum_find_ban(const struct stratum *stratum, const struct script *payout,
                             const char *worker, struct wall_time since, struct now now);
// The node has work for this group again, although its miners may not have returned yet.
void stratum_forget_unserved(struct stratum *stratum, enum stratum_group group);

typedef void stratum_ban_visitor(void *context, const struct ip *address, struct wall_time until);
// Visits all banned addresses in no particular order. The visitor must not call the engine.
void stratum_each_ban(const struct stratum *stratum, struct now now, stratum_ban_visitor *visitor,
                      void *context);

// The connected miners of a pool with merged mining.
struct stratum_aux_miners {
    uint32_t with_address; // without guests
    uint32_t guests_with_address;
    uint32_t omitting, omitting_nearby; // have named no address and not `none`
    // A miner with an address is connected, or has left so recently that it may try again.
    bool is_wanted, is_wanted_by_guest;
};
struct stratum_aux_miners stratum_aux_miners(const struct stratum *stratum, struct now now);

#define STRATUM_REFUSING_MS 300000 // miners at their backup pool try again within this time
struct stratum_totals {
    uint32_t sessions;
    uint32_t sessions_authorized;
    uint32_t sessions_of_guests;
    uint32_t sessions_parked; // lost sessions that can be resumed
    uint32_t works;           // in use
    uint32_t answers_held;
    uint32_t hashes_pending;
    uint32_t bans;
    bool is_paused;           // miners have no work, or may not connect
    const char *pause_reason; // why the node has no work of its own; nullptr if it has
    double hashrate_1m;
    double hashrate_10m;
    double hashrate_1h;
    double pool_hashrate_10m;   // the part for the pool
    double foreign_hashrate_1h; // the part for other pools
    uint64_t shares[STRATUM_VERDICTS_COUNT];
    uint64_t grains;
    uint64_t blocks;
    uint64_t connections;                      // accepted since the start
    uint64_t refused;                          // refused connections
    uint64_t refusals[STRATUM_REFUSALS_COUNT]; // refused connections by reason
    // The limit that has refused one of the owner's miners in the last STRATUM_REFUSING_MS;
    // STRATUM_CONNECTED if none has.
    enum stratum_refusal refusing;
    // A limit has refused a host in the node's own network (admission/turned_away.h).
    bool is_refusing_nearby;
    bool has_seen_nearby; // such a host has tried to connect since the start
    bool has_refused;     // a limit has refused one of the owner's miners within admitting_ms
    // How long this process has been admitting miners, and how long it has had its own work for
    // them, both without a break. Faults of miners can be observed only during these times.
    int64_t admitting_ms, own_work_ms;
    uint64_t closes[STRATUM_CLOSES_COUNT];
    uint64_t jobs_sent;
    uint64_t jobs_replaced;   // dropped for a newer one because the miner read too slowly
    uint64_t answers_unsaved; // sent before the share was on disk
    uint64_t lines;
    uint64_t lines_junk;
};
struct stratum_totals stratum_totals(const struct stratum *stratum, struct now now);

#endif
