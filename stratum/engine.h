// Internal state of the Stratum engine and the functions that its files share.
//
// A *session* is a connection, and a *channel* one miner on it. A *feed* is a source of work. A
// *job* is that work for one payee, whose channels share it.
//
// The engine as a whole
//   stratum.c      calls of the node: connections, ticks, limits, totals
//   engine.c       the beginning and end of each call; sessions and channels by id
//   walk.c         tasks that visit all miners, a step in each tick
//   service.c      whether miners are served, held or refused
//   report.c       views and texts for the API
//   recording.c    the messages of one device, for a fault report
//   save.c         the hand-over of a live upgrade, with save_fields.c and restore.c
// Connections
//   session.c      output, time limits and closing
//   channel.c      the state of one miner
//   resume.c       lost sessions that a miner may continue
//   receive.c      from bytes to messages; protocol.c names those of other protocols
//   v1.c           Stratum V1; line.c parses its JSON
//   v2/            Stratum V2: handshake, certificates, frames, messages, channels, groups, jobs
// Admission
//   login/         user names, passwords and the options in them
//   ban.c          offences and limits by address
//   guests.c       limits for the miners of strangers
//   owners.c       the miners that were turned away, and which of them are the owner's
//   device.c       devices that cannot process the coinbase; miner_kind.c lists known firmware
//   watch.c        finds further ones by their shares; suspects.c remembers them
//   failover.c     closing so that a refused device changes to its next pool
// From work to shares, in this order
//   feed.c         the node's own work, and that of other pools
//   split.c        the feed of a miner; slice.c divides its time
//   needs.c        what miners need of another pool; notes.c prepares their next connection
//   offer.c        the queue of miners that lack new work; rank.c sorts it
//   assign.c       the job of a miner; rate.c sets its difficulty, extranonce.c its extranonce
//   floor.c        the least difficulty that is safe for an ASIC
//   job_time.c     the time of a job, by which no header repeats
//   spaces.c       keeps the extranonces of a feed's miners apart
//   balance.c      the rates of shares that fit the limit of the node
//   job.c          coinbases, headers and the texts of jobs
//   gather.c       hashes the shares of many connections together
//   submit.c       checks and answers; sent_jobs.c finds repeated shares
// Independent of this state
//   schedule.c     a heap of deadlines
//   client/        the other side of Stratum V1, for fall-back pools
//
// Every public function of stratum.h runs between engine_enter and engine_leave. A session or
// channel that is closed in between stays in memory until the outermost engine_leave, so an event
// handler cannot free one that is in use.
#ifndef SHOAL_STRATUM_ENGINE_H
#define SHOAL_STRATUM_ENGINE_H

#include <sys/queue.h>
#include "node/base/error.h"
#include "node/base/limits.h"
#include "node/base/log_limit.h"
#include "node/base/map.h"
#include "node/base/ring.h"
#include "node/base/token_bucket.h"
#include "node/coin/pow/roots.h"
#include "stratum/ban.h"
#include "stratum/floor.h"
#include "stratum/job.h"
#include "stratum/line.h"
#include "stratum/miner_kind.h"
#include "stratum/owners.h"
#include "stratum/rate.h"
#include "stratum/recording.h"
#include "stratum/schedule.h"
#include "stratum/sent_jobs.h"
#include "stratum/service.h"
#include "stratum/share_counts.h"
#include "stratum/stratum.h"
#include "stratum/suspects.h"
#include "stratum/login/user_name.h"
#include "stratum/v2/v2_detect.h"

#define HOUSEKEEPING_MS         10000
#define SESSION_RESUME_KEY_SIZE 8
// Hex text and its zero
#define SESSION_NAME_SIZE      (2 * (EXTRANONCE_NUMBER_SIZE + SESSION_RESUME_KEY_SIZE) + 1)
#define SESSION_USER_AGENT_MAX 96
#define SESSION_LINES_PER_MS   1000 // the limit of lines is a number in this time
#define STRATUM_REFUSED_MAX    32
#define FLOOD_PART             4 // part of the allowed line rate that is close to a flood
#define RECENT_BLOCKS          32
#define CHANNELS_AHEAD         12 // a walk over all channels loads the one so many places ahead
#define SESSION_SLOT_BITS      24 // low bits of an id; above them, a serial number never reused

// Difficulty requested by the miner through password, user name, mining.suggest_difficulty or BIP
// 310; 0: not requested.
struct difficulty_wishes {
    double fixed;
    double start;
    double min;
    double suggested;
    double easiest; // that a miner of Stratum V2 accepts
};

// The part of a channel that only Stratum V2 has.
struct v2_channel {
    uint32_t number;        // its id on the connection
    uint32_t group_id;      // 0 while it is opening
    struct v2_group *group; // NULL then, and for a standard channel
    uint32_t member_index;  // in the group
    uint32_t request;       // to answer
    bool is_opening;        // its answer comes with the first job
    uint8_t rolled_min;     // bytes of the extranonce that it asked for
    bool has_root;
    uint32_t root_job;   // id of the last complete job
    struct hash256 root; // of that job; shares of earlier ones are rare, and compute theirs again
    struct u256 max_target; // the easiest that the miner accepts
    struct u256 target;     // sent last
    uint64_t era;           // of the last job sent; 0: none of this feed
    uint32_t time;          // of that job
    uint32_t bits;          // the same
    struct channel *next_closed;
    // Accepted shares that the next SubmitShares.Success acknowledges.
    struct channel *next_acknowledged;
    uint32_t last_share; // the highest number of an accepted one
    uint32_t shares;
    double difficulty; // their sum, and the fraction left of earlier ones
};

#define FEED_UNDER_WAY_MS 5000 // for a new job to reach a device and its last shares to arrive
#define FEED_ERAS_STALE   2    // a job that is so many eras old has no shares under way

// What becomes of the miners that a feed has dismissed, as they return to the node's own feed.
enum dismissal {
    DISMISSAL_NONE,
    DISMISSAL_RETURN,
    DISMISSAL_DISCONNECT,
    DISMISSAL_REFUSE,
    DISMISSAL_END_DIVERSION,
};

struct demand_sum {
    struct stratum_demand demand;
    bool lacks_wish; // of one of the miners
};

// The miners of a feed. They change to another feed in no time, by a change of `feed`; each miner
// then follows in feed_settle. A dismissed list belongs to no feed, and ends with its last miner.
struct feed_miners {
    struct stratum_feed *feed;
    struct channel **items;
    size_t count, capacity;
    struct spaces *spaces; // NULL before its first miner
    enum dismissal dismissal;
    struct stratum_mismatch mismatch; // for DISMISSAL_REFUSE
    struct error reason;              // the text of that

    // Their demand in the last round of struct balance and in this one, with those that joined.
    struct demand_sum counted, counting;
    uint64_t round;
};

// A source of jobs. Works and channels hold references.
struct stratum_feed {
    uint32_t refs;
    struct stratum_feed_events events;
    struct workbase *work; // current; NULL: none
    struct hash256 prev;   // of the latest work
    uint64_t era;          // number of new blocks; jobs of an earlier era are stale
    struct mono_time era_begun;
    uint64_t templates_size; // sum of new_template_size of all its works
    uint32_t hashes_pending;

    // The node's own feed has all other miners, and does not list them.
    struct feed_miners *miners;
    uint64_t offer, clean_offer; // numbers of its latest work, and of the latest clean one
    bool yields;                 // see stratum_feed_yield
    struct mono_time used_until; // by shares of miners that have left
};

// What one miner mines on: in Stratum V1 the connection itself, in V2 one of several channels.
struct channel {
    struct schedule_node node; // must be first: the schedule returns it

    // stratum_each_line reads only the members from here to `user.text`.
    struct rate rate;
    struct mono_time opened;
    struct channel_id id;
    struct session *session;
    struct stratum_feed *assigned; // by the owner; holds a reference
    struct stratum_feed *feed; // of its jobs: the assigned one, or in a split also the node's own
    struct feed_miners *list;  // that has it; NULL on the node's own feed
    uint64_t offer;            // is_offered and is_job_clean cover the works up to this number

    bool is_closed;
    bool is_authorized;
    bool is_mining; // has a difficulty and receives jobs
    bool is_resumed;
    bool is_device_overridden;
    bool is_too_easy;    // its minimum difficulty cannot be kept, and that has been logged
    bool is_offered;     // it waits in struct offers for the newest work of its feed
    bool is_job_due;     // a job waits until the transport's queue is empty
    bool is_job_clean;   // the next job, or one that it replaced, is for a new block
    bool is_diverted;    // see stratum_diverter
    bool must_reconnect; // at switch_at, to get an extranonce that fits the split
    uint8_t reject_tier;
    uint32_t answers_held;
    uint32_t feed_index; // in `list`

    bool is_standard;                       // receives merkle roots instead of coinbases
    uint8_t number[EXTRANONCE_NUMBER_SIZE]; // in its extranonces
    struct extranonce_parts extranonce;     // of its next job
    bool is_early;                          // jobs of this pool have it in the scriptSig
    bool rolls_seven;      // in jobs of this pool, see extranonce2_size in miner_kind.h
    struct user_name user; // first authorized name; size 0 before
    struct payee payee;    // its scripts are empty before the first user name
    struct team team;      // of the first user name
    uint8_t solo_percent;  // part of the time in which it works for itself; of the first user name
    uint8_t split_percent; // part of the time for its assigned feed; 0: no split applies to it
    struct names users;    // all authorized ones
    char *ignored_options; // of all of them; NULL: none

    struct sent_jobs jobs;
    struct difficulty_wishes wishes;
    double difficulty_min; // wanted, rounded to a value that can be sent; 0: none
    double difficulty_sent;
    struct vardiff vardiff;
    struct asic_floor floor;
    struct watch watch;

    struct mono_time job_until; // when the next one is due
    struct mono_time switch_at; // when its slice of the split ends
    struct mono_time unfit_at;  // when the own coinbase was last too long for it
    struct mono_time rejects_since;
    struct mono_time rate_sent_at;
    struct wall_time share_at;

    struct share_counts shares;
    uint64_t grains;
    uint64_t blocks;
    double work_accepted;
    struct v2_channel *v2; // NULL for Stratum V1
};

enum session_protocol {
    SESSION_UNKNOWN, // its first bytes have not arrived
    SESSION_V1,
    SESSION_GREETED, // waits for the handshake of V2
    SESSION_V2,
};

// Answers that wait for the miner's login: see failover_withhold.
struct withheld {
    struct buffer answers;
    struct mono_time until;
};

// Bytes that were received before reading was paused.
struct unread_bytes {
    struct session *session;
    TAILQ_ENTRY(unread_bytes) waiting; // in struct hashing, if is_waiting
    bool is_waiting;
    size_t at, size;
    char bytes[];
};

// A connection.
struct session {
    struct schedule_node node; // must be first: the schedule returns it
    struct stratum *engine;
    uint64_t id;
    struct stratum_peer peer;
    struct session *next_closed;
    TAILQ_ENTRY(session) guest; // in a list of struct guests, if it is one

    bool has_line; // received a first valid line
    bool is_subscribed;
    bool takes_extranonce; // mining.set_extranonce can change it
    bool is_closed;
    bool is_failing_over;  // refused, and closed in a moment; see failover_begin
    bool is_orphan;        // it waits for its turn to close; received lines are still processed
    bool is_working_guest; // tells its list
    uint8_t junk_lines;
    enum stratum_close close_reason;
    uint32_t channels_count; // of `channels`; here it needs no padding

    const struct dialect *dialect;
    enum session_protocol protocol;
    uint32_t hashes_pending;
    struct v2_session *v2;     // NULL for others
    struct withheld *withheld; // NULL: none
    uint8_t resume_key[SESSION_RESUME_KEY_SIZE];
    uint32_t version_mask; // negotiated; 0: no version rolling
    uint32_t version_sent; // bits of it that the present job allows, as sent to the miner
    const struct miner_kind *kind;
    char user_agent[SESSION_USER_AGENT_MAX];
    struct channel channel;    // of Stratum V1
    struct channel **channels; // of Stratum V2, by number and id

    // Deadlines and start times; MONO_NEVER if not in use.
    struct mono_time line_awaited; // the first one, since then
    struct mono_time line_at;
    struct mono_time authorize_by;
    struct mono_time blocked_since;
    struct mono_time partial_since;
    struct mono_time parked_until;

    char *partial; // an incomplete line
    size_t partial_size;
    struct unread_bytes *unread; // NULL unless reading is paused
    size_t queued;               // bytes in the transport's queue
    struct token_bucket lines;
    struct recorded_session *recorded; // NULL unless a recording may want its messages
};

// What Stratum V1 and V2 write differently.
struct dialect {
    // False if the extranonce of an open channel cannot change. The next job uses it.
    bool (*extranonce)(struct channel *channel);
    // A job, and before it the difficulty if that has changed. May raise the job's time.
    void (*job)(struct channel *channel, struct sent_job *sent, bool is_clean);
    void (*accepted)(struct channel *channel, const struct request_id *id, double difficulty);
    void (*rejected)(struct channel *channel, const struct request_id *id,
                     enum stratum_verdict verdict);
    // The device is refused. `id` is NULL if that answers no request. Stratum V1 sends the reason,
    // V2 the code.
    void (*refused)(struct channel *channel, const struct request_id *id, const char *reason,
                    const char *code);
    void (*message)(struct session *session, const char *text); // for the miner's display or log
    void (*reconnect)(struct session *session);
    bool accepts_earlier; // the answer to a share also acknowledges all earlier ones of the channel
};

struct v2_session;

struct answer {
    struct request_id id;
    uint64_t mark;     // returned by submit_arrived
    double difficulty; // the share counts for
};

// Answers that wait until their share is on disk, oldest first.
struct answer_queue {
    struct held_answer *items;
    size_t capacity;
    struct ring order;
};

// Channels of the class RANK_FIRST, then the others; within a class the highest hashrate first, and
// guests last.
struct channel_ranking {
    struct ranked {
        struct channel_id channel;
        uint32_t key;
    } *items;
    size_t count;
    size_t first_count;
};

// The channels that lack the newest work of their feed. The first class needs a clean job.
struct offers {
    struct channel_ranking queue;
    size_t next;
    uint64_t count;   // of the works of all feeds
    bool seeks_clean; // WALK_OFFER may still find miners on an old block
};

// Miners of nearly the same hashrate form a band. The largest come first; guests have the second
// half.
#define RANK_BANDS 2048

struct balance {
    uint64_t round;
    bool is_limited;          // some miners have a lower rate than they want
    double rates[RANK_BANDS]; // wanted, in shares per second
    double part, guests_part; // factors for all miners, and also for guests
    size_t band;              // the bands before this one go a step lower
    double excess;            // so do miners of this one, until they have saved this rate
};

enum walk_task {
    WALK_CLOSE,
    WALK_BAN,
    WALK_CHOOSE,
    WALK_OFFER,
    WALK_COUNT_RATES,
    WALK_SET_RATES,
    WALK_TASKS_COUNT
};

struct task_walk {
    struct stratum_walk walk;
    bool is_running;
    bool is_due_again; // for the miners that it has passed
};

// Jobs of one work for standard channels, which wait so that their merkle roots are computed
// together. They are written before any other message of Stratum V2, and before the call ends.
struct job_batch {
    size_t count;
    struct batched_job {
        struct channel *channel;
        struct sent_job sent; // holds a reference
        bool is_future;
    } items[ROOTS_MAX];
};

// Submits whose hash a worker thread is computing.
struct hashing {
    struct pending *pending;
    uint32_t capacity;
    uint32_t count;
    uint32_t first_free; // index plus one
    // Sessions with unread bytes and no pending hash, the oldest first; by is_guest.
    TAILQ_HEAD(waiting_list, unread_bytes) waiting[2];
};

// The most recently refused miners, with one entry for all workers of the same address, host and
// user agent.
struct refused_ring {
    struct refused_entry {
        struct stratum_refused_device device;
        struct mono_time refused_at;
        struct mono_time logged_at;
        bool is_settled; // the device has worked since, and is not listed
    } entries[STRATUM_REFUSED_MAX];
    struct ring order;
    struct token_bucket log_lines;
};

#define NOTES_MAX 256 // of each kind

// A note is about the miners with one host and user agent. Rooms are sets, with a bit for each
// size.
enum note_kind {
    NOTE_ROOMS,          // for which miners with this user agent had to reconnect, from any host
    NOTE_DIVERTED_ROOMS, // the same for a diverted miner
    NOTE_NOT_DIVERTED,   // no pool has served it
    NOTE_UNSUITED,       // no pool suits it
    NOTE_MINIMUM_UNMET,  // the same, but only if it asks for a minimum difficulty
    NOTE_KINDS_COUNT
};

struct note {
    uint64_t key;
    struct mono_time until;
    uint32_t value;
};

// The owner's miners have one of these, and the guests another.
struct entrance {
    struct ban_table *bans;
    struct token_bucket connections;
    struct refused_ring refused;
    struct note notes[NOTE_KINDS_COUNT][NOTES_MAX];
    struct suspects suspects;
};

struct guests {
    struct entrance entrance;
    TAILQ_HEAD(guest_list, session) idle; // without an accepted share, the oldest first
    struct guest_list working;            // the others, the one with the oldest last share first
    uint32_t count;                       // in both lists
    uint32_t parked_count;
    struct log_budget log_lines;
};

struct stratum {
    const struct env *env;
    struct stratum_events events;
    struct stratum_config config;
    const struct pow_algorithm *algorithm;
    double hashes_per_difficulty;
    uint64_t names_seed;
    struct job_secret secret;
    struct recording *recording; // the latest one; NULL: none

    // State of the call in progress.
    struct now now;
    unsigned depth;
    struct buffer out; // bytes for out_session; sent when another session writes or the call ends
    struct buffer out_spare;
    struct session *out_session;
    struct buffer payload;        // of the frame being written
    struct channel *acknowledged; // channels with shares to acknowledge
    struct buffer nowhere;        // discards messages to a closed session
    struct job_batch batch;
    struct session *closed;
    struct channel *channels_closed; // whose connection remains

    struct session **slots; // by the low bits of the id; NULL: free
    size_t slots_count;
    size_t slots_used;
    size_t slots_cursor;     // where to search for a free slot
    size_t channels_further; // beyond one for each connection
    uint32_t channels_authorized;
    size_t channels_ended;     // with their connection, since the last tick began
    struct map *by_resume_key; // open sessions
    uint64_t next_serial;
    uint32_t next_extranonce;
    uint8_t extranonce_key[16]; // see set_number in channel.c
    uint32_t next_job;
    struct schedule schedule; // of sessions
    struct schedule channels_schedule;
    struct session **parked; // lost sessions, oldest first
    size_t parked_count;

    struct stratum_feed *own; // the node's own work
    size_t feeds_working;     // other feeds that have work
    size_t foreign_room;      // for an extranonce, in their latest work; 0: none yet
    size_t expected_room;     // see stratum_expect_room
    size_t reconnect_room;    // of the work for which a miner last had to reconnect; 0: own work
    uint8_t split_percent;    // see stratum_set_split
    enum stratum_route routes[STRATUM_GROUPS_COUNT];
    struct mono_time reconnect_at; // of the miner that was last given such a time for a split
    stratum_diverter *diverter;
    void *diverter_context;
    size_t send_max; // limit of bytes in a transport's queue
    struct service service;
    struct mono_time housekeeping_at;

    struct task_walk walks[WALK_TASKS_COUNT];
    size_t effort_spent; // on the miners of single feeds, since the last tick began
    struct offers offers;
    bool are_jobs_deferred;
    struct answer_queue answers;
    struct hashing hashing;
    const struct channel *judged; // during the event share_checked, which asks for its session
    bool is_gathering;            // see gather.h
    struct gathered *gathered;    // NULL before the first time
    struct hash256 blocks[RECENT_BLOCKS]; // the last ones reported, newest first
    struct mono_time blocks_since;        // they include all of works from this time on
    struct entrance entrance; // of the owner's miners; its table also has the operator's bans
    struct guests guests;
    struct owners owners;
    struct mono_time refusing_nearby_until;
    struct mono_time refusing_until; // see `refusing` in struct stratum_totals
    struct refused_ring strangers;   // clients that are not miners
    struct mono_time offended_at;    // when any miner committed an offence last
    struct rate rate;
    struct rate pool_rate;        // of work that the pool credits: neither solo nor of other feeds
    struct rate foreign_rate;     // of work for other feeds
    struct stratum_totals totals; // only counters; stratum_totals fills in the rest
    struct balance balance;
};

// engine.c
void engine_enter(struct stratum *stratum, struct now now);
void engine_leave(struct stratum *stratum);
struct session *engine_session(const struct stratum *stratum, uint64_t id); // NULL if closed
struct channel *engine_channel(const struct stratum *stratum, struct channel_id id); // the same
void engine_prefetch(const struct stratum *stratum, uint64_t id);                    // of a session
void engine_prefetch_channel(const struct channel *channel);                         // accepts NULL
// The index of the first of these sorted numbers that is not below `wanted`; `end` if there is
// none.
size_t engine_find_place(const uint64_t *numbers, size_t first, size_t end, uint64_t wanted);
// Connections without a channel count as one.
size_t engine_miners(const struct stratum *stratum);
struct entrance *engine_entrance(struct stratum *stratum, bool is_guest);
// Checks the limits for one more miner from this address, and counts it among those per second.
// Guests may have to leave for it.
enum stratum_refusal engine_admit(struct stratum *stratum, const struct stratum_peer *peer,
                                  bool is_connection);
void engine_count_refusal(struct stratum *stratum, const struct stratum_peer *peer,
                          enum stratum_refusal refusal);
void engine_release_work(struct stratum *stratum, struct workbase *work);
void engine_release_job(struct stratum *stratum, struct job *job); // job.c; accepts NULL

// guests.c. The functions for a session ignore one that is no guest.
void guests_add(struct session *session);
void guests_remove(struct session *session);
void guests_note_share(struct session *session); // an accepted one
// True if there is a place for one more miner, or guests_give_way may find one.
bool guests_leave_room(const struct stratum *stratum, const struct stratum_peer *peer);
// Closes guests until this miner has a place. Returns false if it gets none.
bool guests_give_way(struct stratum *stratum, const struct stratum_peer *peer);
// The part of a shared limit up to which this miner may fill it.
uint32_t guests_part(const struct stratum_peer *peer, uint32_t limit);

// walk.c
struct walk_step {
    size_t count;
    struct channel *channels[STRATUM_LINES_AT_ONCE];
};
// Lists the next miners, and moves the walk behind them.
void walk_list(const struct stratum *stratum, struct stratum_walk *walk, struct walk_step *step);
// Visits as many of these miners as suit one turn, at least one if there is any, and returns their
// number. Events of one visit may close later miners.
typedef size_t walk_visitor(struct stratum *stratum, struct channel *const *channels, size_t count);
// The task is due for all miners. Takes the first step, which at a small site is the only one.
void walk_begin(struct stratum *stratum, enum walk_task task);
// The effort of a visit that only reads and marks a miner, and of one that may write to it.
#define WALK_LOOK 1
#define WALK_MOVE (STRATUM_LINES_AT_ONCE / STRATUM_MINERS_PER_TURN)
// True if this turn has time left for so many visits.
bool walk_has_time(const struct stratum *stratum, size_t count, size_t effort);
// The task is due for these miners. Visits them now if there is time, else in the next ticks.
void walk_feed(struct stratum *stratum, enum walk_task task, const struct feed_miners *miners,
               size_t effort);
void walk_continue(struct stratum *stratum);
bool walk_is_due(const struct stratum *stratum);

// rank.c
enum rank_class { RANK_NONE, RANK_FIRST, RANK_LATER };
typedef enum rank_class rank_choose(struct stratum *stratum, struct channel *channel);
// The caller frees the items. In a coarse ranking, hashrates between the same powers of two keep
// the order of `channels`.
struct channel_ranking rank_channels(struct stratum *stratum, struct channel *const *channels,
                                     size_t count, rank_choose *choose, bool is_coarse);
size_t rank_band(const struct stratum *stratum, const struct channel *channel);
void rank_prefetch(const struct channel *channel);

// balance.c
void balance_begin(struct stratum *stratum);
walk_visitor balance_count_some, balance_set_some;
void balance_decide(struct stratum *stratum); // between those two walks

// session.c
struct session *session_open(struct stratum *stratum, const struct stratum_peer *peer);
void session_free(struct session *session);
struct entrance *session_entrance(const struct session *session);
enum log_level session_log_level(const struct session *session,
                                 enum log_level level); // see stratum_log_level
// Reports the closing by event. The memory is freed in engine_leave.
void session_close(struct session *session, enum stratum_close reason);
// Closes the session now, or in the next ticks if this turn has closed enough miners.
void session_end(struct session *session, enum stratum_close reason);
// True if the operator has banned its address while it was open. WALK_BAN then ends it.
bool session_is_expelled(const struct session *session);
walk_visitor session_expel_some;
// The buffer for the session's next bytes. Write complete lines or frames only.
struct buffer *session_out(struct session *session);
void session_flush(struct stratum *stratum);
void session_drained(struct session *session);
// Closes the session if it has exceeded a time limit. Else sets the next deadline.
void session_tick(struct session *session);
// Call it when a deadline may have moved closer.
void session_reschedule(struct session *session);
struct channel_id session_next_channel(const struct session *session);
// Each channel beyond the first counts like a connection.
void session_count_further(struct session *session, bool is_added);
// Stores the user agent of the client.
void session_set_device(struct session *session, const char *text, size_t size);
// Counts a line or message. Returns false and closes the session if there are too many.
bool session_take_token(struct session *session);
void session_return_token(struct session *session);
// True if miners of this session receive jobs.
bool session_has_miner(const struct session *session);
void session_name(const struct session *session, char out[SESSION_NAME_SIZE]);
// Records an offence of this miner. If it leads to a ban, closes the session with the given reason.
void session_offend(struct channel *channel, enum ban_offence offence, enum stratum_close reason);

// channel.c
void channel_open(struct channel *channel, struct session *session, struct channel_id id);
// Reports the closing by event.
void channel_close(struct channel *channel, enum stratum_close reason);
// Ends work with a miner: closes its channel if the connection has others, else the connection.
void channel_end(struct channel *channel, enum stratum_close reason);
void channel_clear(struct channel *channel); // frees its content
void channel_set_authorized(struct channel *channel, bool is_authorized);
double channel_hashrate(const struct channel *channel);
uint8_t channel_foreign_percent(const struct channel *channel); // see struct stratum_session_view
// As for sessions. Sends a job or another difficulty if that is due.
void channel_tick(struct channel *channel);
void channel_reschedule(struct channel *channel);

// v1.c
extern const struct dialect dialect_v1;
void v1_receive(struct session *session, const struct line *line);
bool v1_may_have_password(const struct line_value *method); // a login, or an unknown method

// feed.c
struct stratum_feed *feed_hold(struct stratum_feed *feed);
void feed_release(struct stratum_feed *feed); // accepts NULL
// Assigns the channel to the feed, with a reference to it.
void feed_join(struct channel *channel, struct stratum_feed *feed);
// The channel is no longer a miner of its assigned feed. It keeps the reference.
void feed_leave(struct channel *channel);
void feed_unlist(struct channel *channel); // the same without an event
// Lets the channel follow a move of all miners of its feed. Returns false if there was none.
bool feed_settle(struct channel *channel);
// What the owner of the feeds sees of a miner, even before feed_settle. NULL is the own feed.
const struct stratum_feed *feed_shown(const struct channel *channel);
bool feed_shows_diverted(const struct channel *channel);
// Assigns the channel to another feed, and sends a job of it if that is a change for the miner.
void feed_move(struct channel *channel, struct stratum_feed *feed);
// Call it before each job: gives the channel an extranonce for the present work of its feed.
// Returns false if the channel has ended instead, or has moved to the node's own feed.
bool feed_prepare(struct channel *channel);

// needs.c
struct stratum_needs needs_of(const struct channel *channel);
// Adds the channel to the demand of its list: as it joins, and once in each round.
void needs_count(const struct channel *channel);
void needs_recount(const struct channel *channel, uint64_t round);
// Tells the owner of the channel's feed about a suggested difficulty.
void needs_report_wish(const struct channel *channel);
// Ends a channel that no pool suits, and lists it as refused. See stratum_feed_refuse.
void needs_refuse(struct channel *channel, const struct stratum_mismatch *mismatch);
// True if the miner has no work, and needs_refuse has ended one like it a moment ago.
bool needs_were_unmet(const struct channel *channel);

// notes.c
void notes_set(const struct session *session, enum note_kind kind, uint32_t value, int64_t ms);
uint32_t notes_get(const struct session *session, enum note_kind kind); // 0: none

// extranonce.c. `room` is the size of the extranonce in the work of another pool; 0 stands for the
// node's own work.
// Divides the extranonce of a new miner for the work that it will probably get.
void extranonce_begin(struct channel *channel);
// The least room in which the miner can work.
size_t extranonce_min(const struct channel *channel);
// Ends the channel. Its next connection gets an extranonce that fits this room.
void extranonce_reconnect(struct channel *channel, size_t room);
// Divides the extranonce again if it does not fit. Returns false if the channel has ended instead:
// it is refused, or accepts no change and gets a fitting one when it connects again.
bool extranonce_adapt(struct channel *channel, size_t room);
// True if the miner can alternate between this room and the node's own work on its connection.
bool extranonce_can_alternate(const struct channel *channel, size_t room);
// All extranonces with the same fixed bytes, as a range of their first four bytes.
struct extranonce_space {
    uint32_t first, last;
};
// The space that the miner would search in this room. From UINT32_MAX to 0 if it has none.
struct extranonce_space extranonce_space(const struct channel *channel, size_t room);

// spaces.c. `room` is that of the feed, and not 0.
void spaces_add(const struct channel *channel, size_t room); // after it has joined its list
void spaces_remove(const struct channel *channel); // before the last of the list takes its place
// True if no other miner of the list can build the same coinbase. A member then keeps its space.
bool spaces_check(struct feed_miners *list, const struct channel *channel, size_t room);
void spaces_free(struct spaces *spaces); // accepts NULL

// offer.c
// Queues a job for each miner of the feed, and sends the first ones.
void offer_work(struct stratum *stratum, struct stratum_feed *feed, bool is_clean);
walk_visitor offer_queue_some;
void offer_end_search(struct stratum *stratum);
// As is_offered and is_job_clean, but also for work whose walk has not reached the channel yet.
bool offer_is_owed(const struct channel *channel);
bool offer_is_clean(const struct channel *channel);
void offer_continue(struct stratum *stratum);
void offer_restore(struct stratum *stratum); // queues the jobs that the previous process still owed

// resume.c
bool resume_is_possible(const struct session *session);
// Makes an open session known by its present name, or ends that.
void resume_add(struct session *session);
void resume_remove(const struct session *session);
void resume_park(struct session *session); // takes ownership
// Restores extranonce and jobs of the lost session with this name (24 hex digits).
bool resume_adopt(struct session *session, const struct line_value *name);
void resume_expire(struct stratum *stratum, bool is_all);

// assign.c
// Sends a job, now or as soon as the transport's queue is empty.
void assign_job(struct channel *channel, bool is_clean);
// Gives the channel a job that another one has, with a difficulty of its own. The caller sends it.
struct sent_job assign_same(struct channel *channel, const struct sent_job *other);
// Call after subscribe and authorize: chooses a difficulty and sends the first job.
void assign_begin(struct channel *channel);
// Sends a job if vardiff wants another difficulty.
void assign_adjust(struct channel *channel);
// Updates the channel's minimum difficulty from the wishes of miner, device and operator. Returns
// the minimum for vardiff, which includes the floor.
double assign_minimum(struct channel *channel);
// The least difficulty of the miner's grains: it would not submit easier ones.
double assign_grain_minimum(const struct channel *channel);
// The miner suggested a difficulty.
void assign_suggested(struct channel *channel, double difficulty);
void assign_drop_stale(struct channel *channel);
// Drops the jobs that are more than LIMIT_NEWER_TEMPLATES_SIZE behind the newest work.
void assign_limit_templates(struct channel *channel);

// slice.c
// A time in which a miner works only for this pool, or only apart from it: solo, or for another.
struct slice {
    bool is_apart;
    struct mono_time until;
    struct mono_time rest; // a clock that stands still in the slices apart
};
// The slice at this time. The seed shifts the slices of a miner.
struct slice slice_solo_at(unsigned percent, uint64_t seed, struct mono_time now);
struct slice slice_solo_of(const struct channel *channel);
struct slice slice_split_of(const struct channel *channel);

// split.c
// Sets the feed of the channel's jobs. Returns true if that has changed: a clean job is then due,
// which the caller or the next tick sends.
bool split_choose(struct channel *channel);
walk_visitor split_choose_some;
// Call it before each job, which must not wait for WALK_CHOOSE to reach the channel.
void split_catch_up(struct channel *channel);
// Call it at the channel's switch_at. May end the channel.
void split_tick(struct channel *channel);
// Diverts a miner that cannot use the node's own work (see stratum_diverter), and sends nothing.
// Returns false if that is not possible.
bool split_divert(struct channel *channel);
// Gives a diverted miner the node's own work again, with a clean job.
void split_recall(struct channel *channel);
// True if the miner's feed has work, and its route lets it have that work.
bool split_has_work(const struct channel *channel);
// Why the split leaves this miner with the node's own work, in sentences; else NULL.
const char *split_obstacle(const struct channel *channel);

// receive.c
void receive_bytes(struct session *session, const char *bytes, size_t size);
// Continues reading where it was paused; call when there is room for hashes again.
void receive_unread(struct session *session);

// protocol.c: names protocols that this port does not serve, and closes the session.
void protocol_refuse(struct session *session, enum v2_detected detected);
// Returns false if the first line is of no such protocol.
bool protocol_refuse_line(struct session *session, const char *text, size_t size);
// Handles an unknown method. If it came first on the connection, logs the probable cause.
void protocol_report_method(struct session *session, const struct line_value *method);

// device.c
// An entry for the list of refused miners.
struct stratum_refused_device device_describe(const struct channel *channel, const char *reason);
// Lists and logs a miner that is refused for another reason than the size of the coinbase.
void device_report(const struct channel *channel, const char *reason);
// The same for a channel above a limit; the log names the key that raises it.
void device_report_refusal(const struct channel *channel, enum stratum_refusal refusal);
// The same for the coinbase of another pool. A limit of the table is listed with both sizes.
void device_report_foreign_coinbase(const struct channel *channel, size_t size, const char *reason);
// Ends the channel so that its miner fails over. The parameters are those of `refused` in struct
// dialect.
void device_refuse(struct channel *channel, const struct request_id *id, const char *reason,
                   const char *code);
// True if the firmware can process the present coinbase of the channel's feed. The operator's trust
// overrides the table, but no verdict of the watch.
bool device_fits(const struct channel *channel);
bool device_fits_work(const struct channel *channel, const struct workbase *work);
// The entry of a device with this host and user agent that was refused a moment ago, or NULL.
struct refused_entry *device_find_refusal(const struct session *session);
// True if that refusal applies to a channel that has not logged in.
bool device_is_still_refused(const struct channel *channel, const struct refused_entry *refusal);
// Call it at the login and before each job. A device that does not fit gets the fall-back pool, or
// is refused; a request with this id is then answered with the reason. Returns false if the login
// has failed, or the job must not be sent.
bool device_check(struct channel *channel, const struct request_id *id);
// Refuses a device whose shares are all invalid, even on this short job.
void device_refuse_broken(struct channel *channel, const struct job *control);
// Lists a verdict that may concern another device with the same name, and leaves this one mining.
void device_report_namesake(const struct channel *channel, const struct watch_verdict *verdict);
// The device has a valid share on a job of the pool: takes it off the list.
void device_note_working(const struct channel *channel);
// Bytes of the largest coinbase that the channel's device accepts; 0: no known limit.
uint32_t device_coinbase_max(const struct channel *channel);
// The same with the operator's trust and the verdict of the watch.
// Unless `presumes` is set, a presumed limit counts only for a diverted miner.
uint32_t device_coinbase_allowed(const struct channel *channel, bool presumes);
uint32_t device_lower_limit(uint32_t a, uint32_t b); // 0 stands for no limit
// Reports that jobs of this difficulty are below the miner's minimum.
void device_report_too_easy(struct channel *channel, double difficulty);

// Adds a refused miner. Returns true if it should be logged: it is new, or was last logged ten
// minutes ago. At most 20 at once and then one per minute.
bool refused_ring_add(struct refused_ring *ring, const struct stratum_refused_device *device,
                      struct mono_time now);

// failover.c
// The only miner of this session is refused: sets the time at which the session closes. Call it
// before the refusal is written.
void failover_begin(struct session *session, const char *user);
// Call it at mining.subscribe. Returns true if the request is the probe of a refused device, and
// has been answered with the refusal.
bool failover_refuse_probe(struct session *session, const struct request_id *id);
// Call it at mining.subscribe. If the miner will probably be refused and needs it to fail over,
// holds back all output until failover_release.
void failover_withhold(struct session *session);
void failover_release(struct session *session);
void withheld_free(struct withheld *withheld); // accepts NULL

// report.c
void report_channel(const struct channel *channel, struct now now,
                    struct stratum_session_view *view);
void report_worker_rate(struct channel *channel);

// gather.c. Checks the shares that wait. Call it before anything that must follow them: another
// message, an answer, or the end of a session. Any session may be closed afterwards.
void gather_check(struct stratum *stratum);

// submit.c
// Sends all answers up to this sequence number and those that have waited for the maximum time.
void answers_release(struct stratum *stratum, uint64_t sequence);
struct mono_time answers_deadline(const struct stratum *stratum);
// Call it after reading has paused or continued, and when the session closes.
void hashing_update_waiting(struct session *session);

#endif
