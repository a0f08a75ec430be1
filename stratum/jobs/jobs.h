// These functions turn a feed's work into a job for each miner, and decide which miner is served
// first. A *clean* job tells the miner to drop its earlier jobs.
#ifndef SHOAL_STRATUM_JOBS_JOBS_H
#define SHOAL_STRATUM_JOBS_JOBS_H

#include "stratum/engine.h"

// assign.c
// Sends a job, now or as soon as the transport's queue is empty.
void assign_job(struct channel *channel, bool is_clean);
// Sends the withheld answer to the login, and the first job so much later. Returns true while the
// job must wait.
bool assign_answer_first(struct channel *channel, int64_t wait_ms);
// Gives the channel a job that another one has, with a difficulty of its own. The caller sends it.
struct sent_job assign_same(struct channel *channel, const struct sent_job *other);
// Call after subscribe and authorize: chooses a difficulty and sends the first job.
void assign_begin(struct channel *channel);
// Sends a job if vardiff wants another difficulty.
void assign_adjust(struct channel *channel);
// Updates the channel's minimum difficulty from the wishes of miner, device and operator. Returns
// the minimum for vardiff, which includes the floor.
double assign_minimum(struct channel *channel);
// Returns the least difficulty of the miner's grains. The miner would not submit easier ones.
double assign_grain_minimum(const struct channel *channel);
// Call it when the miner has suggested a difficulty.
void assign_suggested(struct channel *channel, double difficulty);
void assign_drop_stale(struct channel *channel);
// Drops the jobs that are more than LIMIT_NEWER_TEMPLATES_SIZE behind the newest work.
void assign_limit_templates(struct channel *channel);

// extranonce.c
// `room` is the size of the extranonce in the work of another pool; 0 stands for the node's own
// work.

// Divides the extranonce of a new miner for the work that it will probably get.
void extranonce_begin(struct channel *channel);
// Returns the smallest room in which the miner can work.
size_t extranonce_min(const struct channel *channel);
// Ends the channel. Its next connection gets an extranonce that fits this room.
void extranonce_reconnect(struct channel *channel, size_t room);
// Divides the extranonce again if it does not fit. Returns false if the job must wait, or if the
// channel has ended: it is refused, or accepts no change and must connect again.
bool extranonce_adapt(struct channel *channel, size_t room);
// Returns true if the miner can alternate between this room and the node's own work on its
// connection.
bool extranonce_can_alternate(const struct channel *channel, size_t room);
// A space holds all extranonces with the same fixed bytes, as a range of their first four bytes.
struct extranonce_space {
    uint32_t first, last;
};
// Returns the space that the miner would search in this room. If it has none, `first` is UINT32_MAX
// and `last` is 0.
struct extranonce_space extranonce_space(const struct channel *channel, size_t room);

// offer.c
// Queues a job for each miner of the feed, and sends the first ones.
void offer_work(struct stratum *stratum, struct stratum_feed *feed, bool is_clean);
walk_visitor offer_queue_some;
void offer_end_search(struct stratum *stratum);
// These two return is_offered and is_job_clean as they will be once WALK_OFFER reaches the channel.
bool offer_is_owed(const struct channel *channel);
bool offer_is_clean(const struct channel *channel);
void offer_continue(struct stratum *stratum);
// Queues the jobs that the previous process had not sent before a live upgrade.
void offer_restore(struct stratum *stratum);

// rank.c
enum rank_class { RANK_NONE, RANK_FIRST, RANK_LATER };
typedef enum rank_class rank_choose(struct stratum *stratum, struct channel *channel);
// Sorts the channels, without those of RANK_NONE. The caller frees the items. In a coarse ranking,
// hashrates between the same powers of two keep the order of `channels`.
struct channel_ranking rank_channels(struct stratum *stratum, struct channel *const *channels,
                                     size_t count, rank_choose *choose, bool is_coarse);
size_t rank_band(const struct stratum *stratum, const struct channel *channel);
void rank_prefetch(const struct channel *channel);

#endif
