// Client of the coin daemons. Keeps a fresh block template from the first working daemon, fetches
// the coin's headers, submits found blocks to every daemon and reports the results.
//
// It never serves stale work: if no daemon confirms the tip for unsafe_after_ms, it calls
// work_unsafe and the node disconnects its miners. Runs on the event loop; created by
// node/mining/daemons/daemons.c.
#ifndef SHOAL_NODE_IO_DAEMON_BACKEND_H
#define SHOAL_NODE_IO_DAEMON_BACKEND_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/error.h"
#include "node/base/encoding/hash.h"
#include "node/coin/block_template.h"
#include "node/coin/chain_params.h"
#include "node/base/limits.h"
#include "node/io/daemon/program.h"
#include "node/io/net/loop.h"

// Ends the advice for a daemon that is not running or has just started. A daemon stops itself when
// its disk is full, and is killed when the memory is.
#define BACKEND_STOP_ADVICE                                                                        \
    "; if it has stopped by itself, check free disk space, memory and its log, and see "           \
    "\"My full node keeps stopping\" in the manual"

struct backend;

struct backend_daemon_config {
    const char *url;  // http://[user:password@]host[:port][/path]; default port: that of the chain
    const char *user; // nullptr or empty: from the URL, else from the cookie file, else none
    const char *password;
    const char *cookie_file; // read before the first call and again after HTTP status 401
    // No daemon is configured, and `url` is the usual one of this machine (local.h). Without other
    // credentials, the usual cookie files are tried.
    bool is_local;
    const char *data; // with is_local: the data directory, which has one such cookie file
};

// Durations of 0 select the default, which is given in the comment.
struct backend_config {
    const struct chain_params *params;
    bool is_aux;     // for messages: params are those of the pool's auxiliary chain
    bool may_borrow; // for messages: the node borrows templates while no daemon has any
    struct backend_daemon_config daemons[LIMIT_DAEMONS]; // most preferred first
    size_t daemons_count;
    uint32_t coinbase_weight; // reserved for the coinbase; 0 = 40 000 units, about 230 outputs
    uint32_t coinbase_sigops; // reserved sigop cost (4 for a P2PKH output); 0 = 1 000
    // Interval of getbestblockhash beside the long-poll; 5 s, without long-poll at most 1 s
    int64_t poll_ms;
    int64_t probe_ms;            // getblockchaininfo on every daemon; 10 s
    int64_t refresh_ms;          // maximum age of a template; 30 s
    int64_t unsafe_after_ms;     // time without a confirmed tip; 60 s
    int64_t template_age_max_ms; // age limit of a template whose tip is confirmed; 5 min
    int64_t behind_after_ms; // fail over if another daemon has had a better tip for this long; 20 s
    // A preferred daemon that failed is trusted again after this time; 5 min
    int64_t return_after_ms;
    int64_t connect_timeout_ms;  // 3 s
    int64_t request_timeout_ms;  // small calls; 10 s
    int64_t template_timeout_ms; // submitblock, getblock; 30 s; twice that for a template
    int64_t longpoll_timeout_ms; // 10 min
    int64_t backoff_min_ms;      // 1 s, doubling, with jitter
    int64_t backoff_max_ms;      // 5 s: the longest delay until a daemon that is back is used
    int64_t submit_for_ms;       // retry submission to a daemon for this long; 10 min
    int64_t header_floor;  // height of the pool's anchor header; no header below it is fetched
    struct hash256 anchor; // a daemon must have this block at header_floor; zero: no check
    // The anchor comes from a pool file, so a difference may be a fault of that file. The probe
    // then skips the anchor, and the fetch of headers reports the difference.
    bool is_anchor_of_file;
};

// Result of submitting a block to one daemon.
enum block_fate {
    BLOCK_ACCEPTED,     // submitblock returned null
    BLOCK_KNOWN,        // already there: from another daemon, or an answer was lost
    BLOCK_INCONCLUSIVE, // valid, but not (yet) on its best chain
    BLOCK_STALE,        // does not build on its tip
    BLOCK_REJECTED,     // invalid; the daemon gives the reason
    BLOCK_UNREACHABLE,  // given up after submit_for_ms
};
const char *block_fate_text(enum block_fate fate);

struct block_report {
    struct hash256 hash;
    size_t daemon; // index in the config
    enum block_fate fate;
    const char *reason;    // from the daemon or the transport; empty if there is none
    bool is_final_for_all; // every daemon now has a result
};

enum headers_result {
    HEADERS_DONE,      // every header up to the requested tip was delivered or known
    HEADERS_NO_ANCHOR, // the daemon's chain has no known header at header_floor
    HEADERS_NO_TIP,    // the daemon does not have the requested tip
};

// Events, called from the event loop and never from inside the functions below. Arguments are
// borrowed.
struct backend_events {
    void *context;
    // A fresh template. is_new_block: prev has changed, or there was no safe work before. Call
    // block_template_hold to keep it.
    void (*template_changed)(void *context, struct block_template *block_template,
                             bool is_new_block);
    // No daemon confirmed the tip for unsafe_after_ms: the template has expired. Work is safe again
    // with the next template_changed.
    void (*work_unsafe)(void *context, const char *reason);
    void *headers_context; // passed to the four events below
    // The daemon in use has accepted a new block, whose template follows; backend_fetch_headers
    // gets its header first. The same tip is reported once, and an older one may follow a newer
    // one. nullptr: the owner can do nothing without the template.
    void (*tip_changed)(void *context, const struct hash256 *tip);
    // `count` headers of HEADER_SIZE bytes, ascending, each the child of the previous one.
    void (*headers_arrived)(void *context, const uint8_t *headers, size_t count);
    // Called during a fetch: true if the header is known already.
    bool (*has_header)(void *context, const struct hash256 *id);
    // End of a backend_fetch_headers. If a daemon fails, the fetch continues with another one.
    void (*headers_finished)(void *context, const struct hash256 *tip, enum headers_result result);
    void *blocks_context; // passed to block_result
    // Called once for each daemon and submitted block.
    void (*block_result)(void *context, const struct block_report *report);
};

// Starts polling at once. Returns nullptr with a message in `error` if the configuration is wrong
// (a URL, no daemon) or the HTTP client cannot start. Copies the texts of the configuration;
// borrows env, loop and params.
struct backend *backend_new(struct net_loop *loop, const struct env *env,
                            const struct backend_config *config,
                            const struct backend_events *events, struct error *error);
void backend_free(struct backend *backend); // not from inside an event

// Replaces the daemons of `old` while the node runs, or only retires them if backend is nullptr.
// The current template stays in use, no longer than it would have otherwise, until this backend has
// a fresh one. From then on `old` only submits blocks: pending ones and those passed to it later.
// Its events about them continue.
void backend_take_over(struct backend *backend, struct backend *old);
// Continues with the template of a process that this one replaces: it stays in use for
// unsafe_after_ms unless a daemon confirms it.
void backend_continue(struct backend *backend, struct block_template *block_template);

// Submits a block to every daemon in parallel.
void backend_submit_block(struct backend *backend, const struct hash256 *hash, const uint8_t *block,
                          size_t size);
// Like backend_submit_block, for a stored block that the daemons may lack. Each daemon gets such
// blocks one at a time, parents first.
void backend_submit_again(struct backend *backend, const struct hash256 *hash, const uint8_t *block,
                          size_t size);
// Delivers all headers up to `tip` for which has_header is false. One fetch at a time: a new call
// replaces an unfinished one.
void backend_fetch_headers(struct backend *backend, const struct hash256 *tip);
// Ends the fetch without headers_finished; also from inside headers_arrived.
void backend_cancel_headers(struct backend *backend);
// The share-chain rejects this block's header. A daemon fails while its chain has the block.
void backend_refuse_block(struct backend *backend, int64_t height, const struct hash256 *id);
// Records whether the template's daemon has other rules for fast blocks than the pool. If so, other
// daemons are preferred. Ignored unless the template is the current one.
void backend_set_disagreement(struct backend *backend, const struct block_template *block_template,
                              bool disagrees);
// True if the daemon in use reports another time for fast blocks than the pool has.
bool backend_has_other_activation(const struct backend *backend);
// Sets the owner's provisional template for the tip reported last. A template on an older tip does
// not replace it.
void backend_use_provisional(struct backend *backend, struct block_template *block_template);
// Changes poll_ms and unsafe_after_ms of the configuration.
void backend_set_polling(struct backend *backend, int64_t poll_ms, int64_t unsafe_after_ms);
// Whether a daemon has begun its first sync, perhaps in an earlier process, and none has worked. A
// daemon that is silent from the start then counts as syncing.
void backend_set_first_sync(struct backend *backend, bool is_on);
// Requests a template now, because the current one may be outdated.
void backend_refresh(struct backend *backend);
// True from the arrival of a requested template until it is reported or refused.
bool backend_is_parsing(const struct backend *backend);
// Call it when an external program reports that a daemon has a new tip. Polls the daemon in use at
// once, unless its templates build on that tip already. Only the daemon's answer counts.
void backend_check_tip(struct backend *backend, const struct hash256 *reported);

#define REFUSED_BRANCHES_MAX 8
// The highest branches that a daemon calls invalid or parked.
struct refused_branches {
    struct branch_tip {
        int64_t height;
        struct hash256 id;
    } tips[REFUSED_BRANCHES_MAX];
    size_t count;
};
// The refused branches of the active daemon; nullptr before the first query. The daemon is queried
// once a minute for as long as this function is called.
const struct refused_branches *backend_refused_branches(struct backend *backend);

enum daemon_state {
    DAEMON_CHECKING, // no answer yet
    DAEMON_READY,
    DAEMON_SYNCING, // works, but is behind its headers or the anchor, or gives no template yet
    DAEMON_WRONG_CHAIN,
    DAEMON_DOWN, // see error
};
const char *daemon_state_text(enum daemon_state state);

// The data that a daemon accepts from its peers. RELAY_ALL is assumed if its answer leaves that
// open.
enum daemon_relay { RELAY_UNKNOWN, RELAY_ALL, RELAY_BLOCKS_ONLY };

#define DAEMON_EXPIRY_NOTICE_S (INT64_C(30) * 86400) // an expiry is reported this long before

struct daemon_view {
    char url[256]; // without user and password
    enum daemon_state state;
    enum daemon_relay relay;
    bool is_active; // its templates are in use
    bool is_slow;   // described in `error`, unless there is a worse problem
    bool has_longpoll;
    bool is_found;   // auto-detected on this machine, and seen on the right coin since the start
    bool is_absent;  // nothing accepts connections at its URL
    double progress; // the daemon's estimate of its sync, up to 1; 0 unknown
    int64_t height;  // tip height; -1 unknown
    int64_t wanted_height;   // sync target: the height of its headers or of the anchor
    struct hash256 tip;      // zero if unknown
    int64_t latency_ms;      // duration of the last small call; -1 unknown
    int64_t answered_ms_ago; // -1: never
    uint64_t failures_count;
    uint32_t version;     // from getnetworkinfo; 0: unknown
    struct error error;   // the problem and its remedy; empty without one
    struct error warning; // why it is too old and what to do; empty if it is not
    struct error notice;  // any other warning that it reports
    int64_t expiry_s;     // Unix time of the expiry in `warning`; 0: unknown, or not near
};

struct backend_view {
    size_t daemons_count;
    size_t ready_count;
    bool is_checking;  // a daemon has not answered yet
    bool lacks_report; // a daemon has not reported its version and warnings since the start
    bool is_fetching;  // a fetch of headers is running
    bool is_failing;   // every daemon has failed: a template that is still in use may be outdated
    bool has_work;     // a template is in use and its tip is confirmed
    int64_t template_height;                 // -1 without a template
    int64_t template_age_ms;                 // since it was requested
    int64_t confirmed_ms_ago;                // since its tip was confirmed; -1: never
    size_t submissions_count;                // pairs of block and daemon without a result
    int64_t headers_fetched, headers_wanted; // progress in fetching a long gap; else 0
    struct error oversized;  // templates are too large, and the remedy; empty if they fit
    struct error activation; // a daemon differs from the pool about fast blocks; else empty
    struct daemon_view daemons[LIMIT_DAEMONS]; // only the first daemons_count entries are set
};
// The program of the daemon with this URL, as in daemon_view. For any other text: that of the
// daemon that has sent the last template, or else of the first one.
const struct daemon_program *backend_program(const struct backend *backend, const char *url);
// Returns backend_view.is_failing without building the whole view.
bool backend_is_failing(const struct backend *backend);
// True if the node only looks for a daemon on its machine, and none has been usable there.
bool backend_is_only_sought(const struct backend *backend);
// True if the last template is from a release that lacks a consensus rule in force.
bool backend_is_outdated(const struct backend *backend);
// True if the daemon of the last template is slow, as it also is while it hangs.
bool backend_is_slow(const struct backend *backend);
// The time in the header of this tip of the auxiliary chain; 0 until a probe has fetched it.
int64_t backend_tip_time(const struct backend *backend, const struct hash256 *tip);
// True if the template in use has come from the daemon in use since its last failure, and not from
// an earlier process.
bool backend_is_serving(const struct backend *backend);
// True while a block waits for the result of a daemon.
bool backend_is_submitting(const struct backend *backend);
// backend may be nullptr: the view then has no daemons and is all zero.
void backend_get_view(struct backend *backend, struct backend_view *view);

#endif
