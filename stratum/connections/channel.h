// A channel is the state of one miner. A connection of Stratum V1 has one channel, and a connection
// of V2 can have many.
#ifndef SHOAL_STRATUM_CONNECTIONS_CHANNEL_H
#define SHOAL_STRATUM_CONNECTIONS_CHANNEL_H

#include "stratum/difficulty/floor.h"
#include "stratum/login/user_name.h"
#include "stratum/difficulty/rate.h"
#include "stratum/schedule.h"
#include "stratum/shares/sent_jobs.h"
#include "stratum/shares/counts.h"
#include "stratum/devices/screening.h"

// A miner requests these difficulties by password, user name, mining.suggest_difficulty or BIP 310.
// Each is 0 if it was not requested.
struct difficulty_wishes {
    double fixed;
    double start;
    double min;
    double suggested;
    double easiest; // A miner of Stratum V2 accepts no lower difficulty.
};

// Only a channel of Stratum V2 has this part.
struct v2_channel {
    uint32_t number;        // Messages identify the channel by this number.
    uint32_t group_id;      // It is 0 while the channel is opening.
    struct v2_group *group; // It is nullptr for an opening or standard channel.
    uint32_t member_index;  // This is the channel's place in `group`.
    uint32_t request;       // This is the id of the request that opens the channel.
    bool is_opening;        // That request is answered with the first job.
    uint8_t rolled_min;     // The miner asked to roll this many extranonce bytes.
    bool has_root;
    // `root` is the merkle root of the last complete job, which has this id. Shares of earlier jobs
    // are rare, so their root is computed again.
    uint32_t root_job;
    struct hash256 root;
    struct u256 max_target; // The miner accepts no easier target.
    struct u256 target;     // This target was sent last.
    // The next three describe the last job sent. The era is 0 until the channel has a job of its
    // current feed.
    uint64_t era;
    uint32_t time;
    uint32_t bits;
    struct channel *next_closed;
    // The remaining members collect accepted shares for the next SubmitShares.Success.
    struct channel *next_acknowledged;
    uint32_t last_share; // This is their highest sequence number.
    uint32_t shares;
    double difficulty; // This sums their difficulties and the fraction not yet acknowledged.
};

// What a login has said about the auxiliary coin. An address and `none` are statements.
enum aux_wish : uint8_t { AUX_UNKNOWN, AUX_STATED, AUX_OMITTED, AUX_OMITTED_NEARBY };

// The order of the members keeps cache misses low.
struct channel {
    struct schedule_node node; // It must be first, because the schedule returns its address.

    // stratum_each_line reads only the members from here to `user.text`.
    struct rate rate;
    struct mono_time opened;
    struct channel_id id;
    struct session *session;
    struct stratum_feed *assigned; // The node chose this feed. The channel holds a reference.
    // Jobs come from this feed: the assigned one or, during a split, the node's own.
    struct stratum_feed *feed;
    struct feed_miners *list; // The channel is in this list; it is nullptr on the own feed.
    uint64_t offer;           // is_offered and is_job_clean reflect the works up to this number.

    bool is_closed;
    bool is_authorized;
    bool is_mining; // It has a difficulty and receives jobs.
    bool is_resumed;
    bool is_retry; // Its last connection was closed for lack of work.
    bool is_device_overridden;
    bool is_too_easy;    // Its jobs are below its minimum difficulty, and this was logged.
    bool is_offered;     // It waits in struct offers for the newest work of its feed.
    bool is_job_due;     // A job waits until the transport's queue is empty.
    bool is_job_clean;   // The next job tells the miner to drop its earlier jobs.
    bool is_diverted;    // See stratum_diverter.
    bool is_outgrown;    // It gets solo jobs, because the pool's coinbase is too long for it.
    bool must_reconnect; // It reconnects at switch_at for an extranonce that fits the split.
    uint8_t reject_tier;
    uint32_t answers_held;
    uint32_t feed_index; // This is the channel's place in `list`.

    bool is_standard;                       // It receives merkle roots instead of coinbases.
    uint8_t number[EXTRANONCE_NUMBER_SIZE]; // This sets its extranonces apart from others.
    struct extranonce_parts extranonce;     // Its next job divides the extranonce like this.
    bool is_early; // In the node's own jobs, its extranonce is in the scriptSig.
    // It rolls seven extranonce bytes in the node's own jobs. See extranonce2_size in miner_kind.h.
    bool rolls_seven;
    // The first authorized user name sets the next four members. They are empty until the miner
    // logs in.
    struct user_name user;
    struct payee payee;
    struct team team;
    uint8_t solo_percent;  // It mines solo for this part of the time.
    uint8_t split_percent; // Its assigned feed gets this part of the time; 0 means no split.
    uint8_t fee_told;      // The miner was last told of this fee.
    enum aux_wish aux_wish;
    struct names users;    // These are all its authorized user names.
    char *ignored_options; // These login options had no effect. It may be nullptr.

    struct sent_jobs jobs;
    struct difficulty_wishes wishes;
    double difficulty_min; // It is rounded to a value that can be sent; 0 means no minimum.
    double difficulty_sent;
    struct vardiff vardiff;
    struct asic_floor floor;
    struct screening screening;

    struct mono_time job_until; // The next job is due then.
    struct mono_time switch_at; // Its current slice of the split ends then.
    struct mono_time unfit_at;  // The node's coinbase was last too long for it then.
    struct mono_time rejects_since;
    struct mono_time rate_sent_at;
    struct wall_time share_at;

    struct share_counts shares;
    uint64_t grains;
    uint64_t blocks, aux_blocks;
    double work_accepted;
    struct v2_channel *v2; // It is nullptr for Stratum V1.
};

void channel_open(struct channel *channel, struct session *session, struct channel_id id);
// Marks the channel as closed, and reports the event session_closed.
void channel_close(struct channel *channel, enum stratum_close reason);
// Ends work with a miner: closes its channel if the connection has others, else the connection.
void channel_end(struct channel *channel, enum stratum_close reason);
void channel_clear(struct channel *channel); // Frees what the channel owns.
// Adds `step` to the engine's counts, if the channel is authorized. Its login must not change then.
void channel_count(const struct channel *channel, int step);
void channel_set_authorized(struct channel *channel, bool is_authorized);
double channel_hashrate(const struct channel *channel);
// Returns the part of its time in which the miner works for another pool.
uint8_t channel_foreign_percent(const struct channel *channel);
// Returns the part of its time here in which it mines solo, by choice or as an outgrown device.
uint8_t channel_solo_percent(const struct channel *channel);
// Returns the part of its time for the pool in which it works for the operator.
uint8_t channel_fee_percent(const struct channel *channel);
// Sends a job or another difficulty if that is due, and sets the next deadline.
void channel_tick(struct channel *channel);
void channel_reschedule(struct channel *channel);

#endif
