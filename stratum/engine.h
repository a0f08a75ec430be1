// This is the internal state of the Stratum engine. stratum/README.md describes the engine's parts.
//
// A *session* is a connection, and a *channel* is one miner on it. A *feed* is a source of work. A
// *job* is that work for one payee, whose channels share it.
//
// Every public function of stratum.h runs between engine_enter and engine_leave. A session or
// channel that is closed in between stays in memory until the outermost engine_leave, so an event
// handler cannot free one that is in use.
#ifndef SHOAL_STRATUM_ENGINE_H
#define SHOAL_STRATUM_ENGINE_H

#include "node/base/telemetry/log_limit.h"
#include "node/base/collections/map.h"
#include "node/base/collections/ring.h"
#include "stratum/difficulty/balance.h"
#include "stratum/admission/turned_away.h"
#include "stratum/connections/recording.h"
#include "stratum/service.h"
#include "stratum/connections/session.h"
#include "stratum/devices/suspects.h"

#define HOUSEKEEPING_MS     10000
#define STRATUM_REFUSED_MAX 32
#define RECENT_BLOCKS       32

// These answers wait until their share is on disk. The oldest is first.
struct answer_queue {
    struct held_answer *items;
    size_t capacity;
    struct ring order;
};

// A ranking begins with the `first_count` channels of the class RANK_FIRST. Within a class, the
// highest hashrate comes first, and guests come last.
struct channel_ranking {
    struct ranked {
        struct channel_id channel;
        uint32_t key;
    } *items;
    size_t count;
    size_t first_count;
};

// These channels lack the newest work of their feed. Those that need a clean job come first.
struct offers {
    struct channel_ranking queue;
    size_t next;
    uint64_t count;   // This is the serial number of the newest work of any feed.
    bool seeks_clean; // WALK_OFFER may still find miners on an old block.
};

// Jobs for standard channels on the same work are collected, so that their merkle roots are built
// together. They are written before any other message of Stratum V2, and before the call ends.
struct job_batch {
    size_t count;
    struct batched_job {
        struct channel *channel;
        struct sent_job sent; // It holds a reference to its job.
        bool is_future;
    } items[ROOTS_MAX];
};

// Worker threads are computing the hashes of these shares.
struct hashing {
    struct pending *pending;
    uint32_t capacity;
    uint32_t count;
    uint32_t first_free; // This is the index of a free entry, plus one.
    // These sessions have unread bytes and no pending hash. The oldest is first. The owner's miners
    // are in list 0, and guests in list 1.
    TAILQ_HEAD(waiting_list, unread_bytes) waiting[2];
};

// This ring lists the most recently refused miners. Workers with the same address, host and user
// agent share an entry.
struct refused_ring {
    struct refused_entry {
        struct stratum_refused_device device;
        struct mono_time logged_at;
        bool is_of_login; // The miner did not get as far as a login that was accepted.
        bool is_settled;  // The device has worked since, so reports omit it.
    } entries[STRATUM_REFUSED_MAX];
    struct ring order;
    struct token_bucket log_lines;
};

#define NOTES_MAX 256 // Each kind of note has this many slots.

// A note records what the engine has learnt about a miner, for use when the miner reconnects. Its
// key is the host and user agent, or for NOTE_ROOMS the user agent alone. A *room* is the
// size of the extranonce in another pool's work. The value of a note about rooms is a bit set, in
// which bit n stands for n bytes.
enum note_kind {
    NOTE_ROOMS,          // This user agent had to reconnect for these rooms, on any host.
    NOTE_DIVERTED_ROOMS, // A diverted miner had to reconnect for these rooms.
    NOTE_NOT_DIVERTED,   // The miner was diverted, but no pool served it.
    NOTE_ROLLS,          // The miner has rolled version bits unasked.
    NOTE_KINDS_COUNT
};

struct note {
    uint64_t key;
    struct mono_time until;
    uint32_t value;
};

// An entrance holds the limits and records that decide on admission. The owner's miners have one,
// and the guests another.
struct entrance {
    struct ban_table *bans;
    struct token_bucket connections;
    struct refused_ring refused;
    struct note notes[NOTE_KINDS_COUNT][NOTES_MAX];
    struct suspects suspects;
    struct mono_time unserved_until; // A miner that has left without work may retry until then.
};

struct guests {
    struct entrance entrance;
    TAILQ_HEAD(guest_list, session) idle; // These have no accepted share. The oldest is first.
    struct guest_list working;            // These are sorted by their last share, oldest first.
    uint32_t count;                       // This counts their miners, as engine_miners does.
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
    struct recording *recording; // This is the latest recording, or nullptr.

    // These members belong to the call in progress.
    struct now now;
    unsigned depth;
    // These bytes go to out_session when another session writes or the call ends.
    struct buffer out;
    struct buffer out_spare;
    struct session *out_session;
    struct buffer payload;        // This is the body of the V2 frame being written.
    struct channel *acknowledged; // These channels have shares to acknowledge.
    struct buffer nowhere;        // Messages to a session that is not open are discarded here.
    struct job_batch batch;
    struct session *closed;
    struct channel *channels_closed; // These have closed while their session stayed open.

    struct session **slots; // The low bits of an id are the index. A free slot is nullptr.
    size_t slots_count;
    size_t slots_used;
    size_t slots_cursor;     // The search for a free slot begins here.
    size_t channels_further; // This counts channels beyond the first of each session.
    uint32_t channels_authorized;
    struct stratum_aux_miners aux_miners;
    struct mono_time aux_wanted_until, guest_wants_aux_until;
    size_t channels_ended;     // This counts the miners disconnected in a tick, to limit them.
    struct map *by_resume_key; // This map finds open sessions.
    uint64_t next_serial;
    uint32_t next_extranonce;
    uint8_t extranonce_key[16]; // See set_number in channel.c.
    uint32_t next_job;
    struct schedule schedule; // This holds the deadlines of sessions.
    struct schedule channels_schedule;
    struct session **parked; // Miners may resume these lost sessions. The oldest is first.
    size_t parked_count;

    struct stratum_feed *own; // This feed has the node's own work.
    size_t feeds_working;     // This counts the other feeds that have work.
    size_t foreign_room;      // This is the room in their latest work, or 0 before any.
    size_t expected_room;     // See stratum_expect_room.
    size_t reconnect_room;    // A miner last reconnected for this room; 0 means own work.
    uint8_t split_percent;    // See stratum_set_split.
    struct stratum_fee fee;
    enum stratum_route routes[STRATUM_GROUPS_COUNT];
    // Miners reconnect for a split one after another. This is the last time assigned to one.
    struct mono_time reconnect_at;
    stratum_diverter *diverter;
    void *diverter_context;
    size_t send_max; // A session is closed if its transport queues more bytes.
    struct service service;
    struct mono_time housekeeping_at;

    struct task_walk walks[WALK_TASKS_COUNT];
    size_t effort_spent; // This is the effort since the last tick began. See walk_has_time.
    struct offers offers;
    bool are_jobs_deferred;
    struct answer_queue answers;
    struct hashing hashing;
    // During the event share_checked, this is the share's channel. It saves stratum_session_of a
    // search.
    const struct channel *judged;
    bool is_gathering;         // See gather.h.
    struct gathered *gathered; // It is nullptr until shares are first gathered.
    // These blocks were reported last, newest first. They include every block found on work that
    // was made at blocks_since or later.
    struct hash256 blocks[RECENT_BLOCKS];
    struct mono_time blocks_since;
    struct entrance entrance; // It admits the owner's miners, and has the operator's bans.
    struct guests guests;
    struct turned_away turned_away;
    struct mono_time refusing_nearby_until;
    struct mono_time refusing_until; // See `refusing` in struct stratum_totals.
    struct refused_ring strangers;   // These clients were not miners.
    struct mono_time offended_at;    // The latest offence of any miner happened then.
    struct rate rate;
    struct rate pool_rate;        // This leaves out solo work and work for other feeds.
    struct rate foreign_rate;     // This measures the work for other feeds.
    struct stratum_totals totals; // Only counters are set; stratum_totals fills the other members.
    struct balance balance;
};

void engine_enter(struct stratum *stratum, struct now now);
void engine_leave(struct stratum *stratum);
// These two return nullptr if the session or channel has closed.
struct session *engine_session(const struct stratum *stratum, uint64_t id);
struct channel *engine_channel(const struct stratum *stratum, struct channel_id id);
// Loads the session with this id into the processor's cache.
void engine_prefetch(const struct stratum *stratum, uint64_t id);
void engine_prefetch_channel(const struct channel *channel); // Accepts nullptr.
// Returns the index of the first of these sorted numbers that is at least `wanted`, or else `end`.
size_t engine_find_place(const uint64_t *numbers, size_t first, size_t end, uint64_t wanted);
// Counts the miners. A connection without a channel counts as one.
size_t engine_miners(const struct stratum *stratum);
struct entrance *engine_entrance(struct stratum *stratum, bool is_guest);
// Checks the limits for one more miner from this address, and counts it against the rate of new
// connections. May close guests to make room.
enum stratum_refusal engine_admit(struct stratum *stratum, const struct stratum_peer *peer,
                                  bool is_connection);
void engine_count_refusal(struct stratum *stratum, const struct stratum_peer *peer,
                          enum stratum_refusal refusal);
void engine_release_work(struct stratum *stratum, struct workbase *work);
void engine_release_job(struct stratum *stratum, struct job *job); // Accepts nullptr.

void views_fill_channel(const struct channel *channel, struct now now,
                        struct stratum_session_view *view);
void views_report_rate(struct channel *channel);

#endif
