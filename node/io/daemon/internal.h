// Internal state of the backend, shared by its files. Answers only record facts and set deadlines;
// backend_tick, called in the next turn of the loop, decides what to do.
//
// Work that only the active daemon does (templates, polls, headers, chain queries) is part of
// struct backend and is cancelled when another daemon becomes active.
#ifndef SHOAL_NODE_IO_DAEMON_INTERNAL_H
#define SHOAL_NODE_IO_DAEMON_INTERNAL_H

#include "node/base/error.h"
#include "node/io/daemon/backend.h"
#include "node/io/daemon/daemon.h"
#include "node/io/daemon/lineage.h"
#include "node/io/daemon/many.h"
#include "node/io/daemon/chain_query.h"
#include "node/io/daemon/stall.h"
#include "node/io/net/lane.h"

#define NO_DAEMON SIZE_MAX

#define POLL_ALONE_MS     1000 // longest poll interval without long-poll
#define LONGPOLL_QUICK_MS 500  // an answer sooner than this without news is not a long-poll

// A small call with a body of its own.
struct call_slot {
    struct daemon_call call;
    struct buffer body;
    struct json_writer writer; // writes `body`
    struct mono_time sent_at;
    size_t cut_size; // as in struct daemon_call_spec
};

// How a daemon keeps up with its own headers.
struct block_backlog {
    bool is_too_long;
    int64_t awaited;          // height of headers that were well ahead of its tip; 0: none
    struct now since;         // when the daemon reported those headers
    struct hash256 dated_tip; // its tip then, or the last one whose time was requested
    int64_t dead_end;         // height of headers that the network does not build on; 0: none
};

// The last answer to getchaintips (branches.c).
struct daemon_branches {
    struct refused_branches refused;
    bool is_wanted; // request them after the next probe
    struct mono_time again_at, valid_until;
};

// How a daemon differs from the pool about fast blocks (activation.c). Each is 0 if it does not.
struct daemon_activation {
    int64_t time;            // time of the daemon's coming upgrade
    int64_t spacing_s;       // target spacing of its next block
    int64_t template_height; // height of its last template, which follows other rules
};

// How a daemon has answered waitforblockheight.
enum daemon_wait {
    WAIT_USABLE,
    WAIT_REFUSED, // as by rpcwhitelist
    // "Method not found". Bitcoin Core and its descendants have the method. The other daemons have
    // no pool of RPC threads, so a long-poll that is abandoned there holds none.
    WAIT_MISSING,
};

// Best first. RANK_BEHIND is worse than RANK_DISAGREES: if a daemon with other rules has the better
// tip, the coin's miners extend that chain, and the lagging daemon no longer follows it.
enum daemon_rank { RANK_GOOD, RANK_SLOW, RANK_DISAGREES, RANK_BEHIND, RANK_FAILED };

struct coin_daemon {
    struct backend *backend;
    size_t index;
    struct daemon_client client;
    enum daemon_state state;
    struct error error;            // the current problem; empty if there is none
    struct error logged;           // the problem that was logged last
    bool is_template_fault;        // the error is cleared only by a valid template
    enum daemon_state fault_state; // the state that this error has caused
    struct call_slot probe;
    struct mono_time probe_at;
    int64_t backoff_ms;
    uint64_t failures_count;
    struct mono_time good_since;   // since it recovered from its last failure
    struct lineage lineage;        // the last check of its coin, or the one under way
    struct hash256 checked_tip;    // its tip at that check
    bool is_checked;               // it has passed a check since its last failure
    double progress;               // as in struct daemon_view
    bool is_absent;                // its last failure was that of a connection attempt
    bool is_found;                 // a local daemon has been usable
    bool is_syncing;               // it reports that it is syncing
    bool is_unasked;               // it has not reported its sync state since it started
    bool is_behind;                // another daemon has had a better tip for behind_after_ms
    struct mono_time behind_since; // MONO_NEVER if it is not behind
    struct mono_time slow_until;
    // Until then, the daemon may be checking a proposal, even a cancelled one, and answer nothing.
    struct mono_time proposal_until;
    struct block_backlog backlog;
    struct daemon_branches branches;
    struct daemon_activation activation;
    bool excludes_early_upgrade; // according to its "upgrade_status"
    bool lacks_upgrade_status;
    int64_t height;
    int64_t headers_height; // 0 if it does not report it
    struct stall_watch stall;
    struct hash256 tip;
    struct hash256 timed_tip; // the last tip whose header was requested
    int64_t tip_time_s;       // the time in that header; 0: unknown
    char chainwork[65];       // hex; empty if the daemon does not report it
    int64_t latency_ms;
    struct mono_time answered_at; // MONO_NEVER: never
    struct mono_time served_at;   // when the last answered call was sent, long-polls excluded
    struct call_slot version_call;
    struct mono_time version_at; // no request before this time
    uint32_t version;            // from getnetworkinfo; 0: unknown
    bool is_age_logged;          // the log has the warning that it is too old
    bool has_left_bitcoin;       // a release of Bitcoin Knots that refuses Bitcoin's blocks
    enum daemon_relay relay;
    char notice[RPC_MESSAGE_SIZE]; // its warnings, unless they are about the expiry
    bool is_expiring;              // its warnings announce that the release expires
    int64_t expiry_s;              // as in struct daemon_view
    bool has_batch;
    bool has_longpoll;
    enum daemon_wait wait;
    // No new long-poll or wait before this time: the last one may have held the last thread.
    struct mono_time longpoll_free_at;
    // Length of the pause after a long-poll seemed to block other calls; 0: no such suspicion.
    int64_t longpoll_pause_ms;
};

struct template_job; // a reply being parsed on another thread
struct submission;

// The template in use, and the calls that renew it.
struct templates_state {
    struct block_template *current; // nullptr: no safe work
    size_t daemon;                  // the daemon it is from; NO_DAEMON: a replaced one
    struct mono_time asked_at;      // when it was requested
    struct mono_time confirmed_at;  // when its prev was last confirmed as the tip
    struct call_slot get;
    struct call_slot longpoll;
    struct call_slot poll;
    struct template_job *get_job; // parses the last getblocktemplate; nullptr if none runs
    struct mono_time late_at;     // when the pending getblocktemplate counts as slow
    int64_t took_ms;              // from the request of the last template to its arrival
    bool is_oversized; // the last template was too large to use; provisional ones leave this set
    bool is_doubted;   // its daemon has since returned blocks of another chain
    bool wants_template;
    bool wants_poll; // poll without waiting for poll_at
    struct mono_time wanted_at;
    // A template on this tip satisfies wants_template, even if it was requested earlier. Zero: a
    // new request is needed.
    struct hash256 wanted_tip;
    struct mono_time refresh_at;
    struct mono_time poll_at;
    struct mono_time longpoll_at;
    // State of the session with the active daemon.
    uint64_t session;
    struct mono_time session_at; // its beginning
    // The tip has changed since the node may last have abandoned a long-poll, which has ended it.
    bool has_seen_block;
    uint64_t answers_count;
    uint64_t applied; // number of the answer that the template in use came with
    bool has_session_prev;
    struct hash256 session_prev;     // prev of its last template
    struct mono_time mismatch_since; // since when the daemon's tip differs from session_prev
    char longpoll_id[256];
    struct hash256 longpoll_prev;    // session_prev when the long-poll was sent
    unsigned longpoll_useless_count; // consecutive useless long-polls
    int64_t next_height;             // height of the next block
    int64_t waited_height;           // next_height when the wait was sent
    int64_t wait_ms;                 // time limit of that wait; 0: a long-poll was sent since
    struct hash256 reported_tip;     // the last tip passed to tip_changed
    struct mono_time reported_at;
};

#define HEADERS_BACK_MAX      8
#define HEADERS_REQUESTED_MAX 64
#define HEADERS_CHUNK_MAX     200

enum headers_phase {
    HEADERS_IDLE,
    HEADERS_BACK,   // from the tip down, one by one: the usual short gap
    HEADERS_HEIGHT, // requests the height of the tip
    HEADERS_SEARCH, // searches the last common header
    HEADERS_HASHES, // requests the ids of a chunk
    HEADERS_FETCH,  // requests the headers of that chunk
};

struct headers_state {
    bool is_wanted;
    struct hash256 tip;
    enum headers_phase phase;
    struct many many;
    struct mono_time retry_at;
    int64_t backoff_ms;
    unsigned restarts_count;
    struct error logged;
    uint64_t generation; // identifies the request; an event may start a new one
    bool is_refused;     // an error reply or a wrong header arrived
    struct hash256 cursor;
    uint8_t back[HEADERS_BACK_MAX][HEADER_SIZE];
    size_t back_count;
    int64_t tip_height;
    // The progress in fetching a long gap: the height at which the fetch began, and the height that
    // it has reached. A new tip does not reset them. `first` is -1 if there is no such gap.
    int64_t first, reached;
    int64_t low;  // height of a known header
    int64_t high; // height of an unknown header
    struct hash256 low_id;
    bool is_first_search;
    size_t asked_count;
    struct hash256 ids[HEADERS_CHUNK_MAX];
    uint8_t chunk[HEADERS_CHUNK_MAX * HEADER_SIZE];
};

struct chain_query_answer {
    bool is_given, has_block;
    struct hash256 id;
};

struct chain_query_state {
    struct chain_query_events events; // callbacks of the current request
    size_t count; // number of the caller's questions; one for the anchor follows them
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX + 1];
    struct chain_query_answer answers[CHAIN_QUERY_QUESTIONS_MAX + 1];
    struct many many;
    struct call_slot block;
};

struct backend {
    struct net_loop *loop;
    const struct env *env;
    struct backend_config config; // defaults filled in; its texts are not used after backend_new
    struct backend_events events;
    struct http_client *http;
    struct net_lane *parser; // parses templates
    size_t parser_jobs;
    struct net_timer *timer;
    struct coin_daemon daemons[LIMIT_DAEMONS];
    size_t active; // NO_DAEMON if none works
    struct mono_time started_at;
    struct templates_state templates;
    struct headers_state headers;
    struct chain_query_state query;
    LIST_HEAD(, submission) submissions;
    bool is_woken;         // backend_tick is scheduled for the next turn
    bool is_in_first_sync; // see backend_set_first_sync
    bool is_left;          // replaced by another backend: only submits blocks
};

// backend.c
void backend_wake(struct backend *backend); // schedules backend_tick for the next turn
// Cancels the active daemon's calls; backend_tick then chooses another daemon.
void backend_leave_active(struct backend *backend);
// Lowers *next to the deadline if that is earlier. Ignores a deadline that has passed: the backend
// then waits for an answer, not for a timer.
void deadline_add(struct mono_time *next, struct mono_time deadline, struct now now);
// Doubles *backoff_ms (0 after a success) and returns the delay before the next try. The result is
// shorter by a random part, at most half, so that nodes do not retry in step.
int64_t backend_back_off(struct backend *backend, int64_t *backoff_ms);
void call_slot_clear(struct call_slot *slot);
// Begins a call. The caller writes its parameters and sends it.
struct json_writer *call_slot_begin(struct call_slot *slot, const char *method);
// `answered` gets the daemon as its context. On failure, the daemon counts as unusable.
void call_slot_send(struct call_slot *slot, struct coin_daemon *daemon, int64_t timeout_ms,
                    daemon_answered *answered, bool is_template_fault);

struct coin_daemon *backend_active(struct backend *backend); // nullptr if none works

// probe.c
void probe_tick(struct coin_daemon *daemon, struct now now);
// An answer of this daemon was from another chain: checks its coin again, at once.
void probe_doubt(struct coin_daemon *daemon);

// health.c
// Marks the daemon as unusable until a later probe succeeds. Logged once for each problem.
void coin_daemon_fail(struct coin_daemon *daemon, enum daemon_state state, const char *error,
                      bool is_template_fault);
void coin_daemon_answered(struct coin_daemon *daemon, const struct call_slot *slot);
// Like coin_daemon_fail, for a call without a usable answer; answer->error has the reason.
void coin_daemon_unanswered(struct coin_daemon *daemon, const struct daemon_answer *answer,
                            bool is_template_fault);
void coin_daemon_sent_template(struct coin_daemon *daemon); // a valid template arrived
// A probe has shown the right chain, and has set the heights.
void coin_daemon_probed(struct coin_daemon *daemon, struct now now);
// Records the header time of a lagging daemon's tip; 0: unknown.
void coin_daemon_dated_tip(struct coin_daemon *daemon, int64_t time_s);
// True if it has headers well ahead of its tip, and they may be those of the network's chain.
bool coin_daemon_has_headers_ahead(const struct coin_daemon *daemon);
// Records that the daemon's best header is on a branch that it does not follow.
void coin_daemon_ignore_headers(struct coin_daemon *daemon);
// True if this small call has timed out only because the daemon is busy. The caller then repeats
// the call.
bool coin_daemon_excuse(struct coin_daemon *daemon, const struct call_slot *slot,
                        const struct daemon_answer *answer);
void coin_daemon_mark_slow(struct coin_daemon *daemon, bool is_slow);
bool coin_daemon_is_slow(const struct coin_daemon *daemon);
void coin_daemon_describe_slow(const struct coin_daemon *daemon, struct error *error);
int64_t coin_daemon_timeout_ms(const struct coin_daemon *daemon); // for small calls
int64_t backend_long_timeout_ms(const struct backend *backend);   // for templates
enum daemon_rank coin_daemon_rank(const struct coin_daemon *daemon);
// False until return_after_ms have passed since its last failure.
bool coin_daemon_is_trusted(const struct coin_daemon *daemon, struct now now);

// view.c
enum daemon_state coin_daemon_shown_state(const struct coin_daemon *daemon);

// version.c
void version_request(struct coin_daemon *daemon, struct now now); // after a successful probe
bool version_lacks_rules(const struct coin_daemon *daemon);
// Marks a daemon with has_left_bitcoin as down.
void version_refuse(struct coin_daemon *daemon);
// Empty unless the daemon is too old.
void version_describe(const struct coin_daemon *daemon, struct error *warning);

// notice.c
void notice_read(struct coin_daemon *daemon, struct json_value info); // info: getblockchaininfo
// Each is empty unless the daemon reports a warning of its kind.
void notice_describe_expiry(const struct coin_daemon *daemon, struct error *warning);
void notice_describe(const struct coin_daemon *daemon, struct error *notice); // any other

// activation.c
void activation_read(struct coin_daemon *daemon, struct json_value info); // info: getblockchaininfo
bool activation_disagrees(const struct coin_daemon *daemon); // judged by its last template
// Empty unless the daemon differs from the pool.
void activation_describe(const struct coin_daemon *daemon, struct error *warning);
// Empty unless the upgrade is near or past, and the daemon's release lacks it without expiring.
void activation_describe_missing(const struct coin_daemon *daemon, struct error *warning);

// templates.c
void templates_want_on(struct backend *backend, const struct hash256 *tip);
void templates_begin_session(struct backend *backend);
void templates_end_session(struct backend *backend);
// The daemon has not answered a call in time. If a long-poll of this node may hold its last thread,
// long-polls pause, for longer each time; otherwise found blocks would also wait for a thread.
void templates_blame_longpoll(struct coin_daemon *daemon);
// Call it after an answer. Ends the pause of long-polls if the answer came quickly while a
// long-poll was open.
void templates_acquit_longpoll(struct coin_daemon *daemon, const struct call_slot *slot);
// The daemon has shown blocks of another chain, so its template may be of that chain, too.
void templates_doubt(const struct coin_daemon *daemon);
// True if the daemon may be creating a template for this node.
bool templates_are_awaited(const struct coin_daemon *daemon);
// Empty unless miners get empty blocks because the templates are too large.
void templates_describe_oversized(const struct backend *backend, struct error *warning);
void templates_tick(struct backend *backend, struct now now);
void templates_add_deadlines(const struct backend *backend, struct mono_time *next, struct now now);
void templates_clear(struct backend *backend);

// tip.c
int64_t tip_poll_interval_ms(struct backend *backend);
void tip_poll(struct backend *backend);
enum tip_watch { TIP_POLL, TIP_WAIT, TIP_LONGPOLL };
// The call that the node keeps open next; TIP_POLL: none. A daemon must be active.
enum tip_watch tip_choose_watch(const struct backend *backend);
void tip_wait(struct backend *backend); // uses the slot of the long-poll

// headers.c
void headers_tick(struct backend *backend, struct now now);
void headers_interrupt(struct backend *backend); // continues with the next daemon

// submit.c
void submit_tick(struct backend *backend, struct now now);
void submit_add_deadlines(const struct backend *backend, struct mono_time *next, struct now now);
// The daemon is reachable again or has a new tip: submits pending blocks to it at once.
void submit_hurry(struct backend *backend, const struct coin_daemon *daemon);
void submit_clear(struct backend *backend);
size_t submit_pending_count(const struct backend *backend);

// branches.c. Call it at the end of a probe; it asks only if the answer is needed.
void branches_request(struct coin_daemon *daemon);

#endif
