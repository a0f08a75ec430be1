// These functions decide whose work a miner gets: the node's own, another pool's, or both in turn
// (a *split*).
#ifndef SHOAL_STRATUM_FEEDS_FEEDS_H
#define SHOAL_STRATUM_FEEDS_FEEDS_H

#include "node/base/error.h"
#include "stratum/engine.h"

// Within this time, a new job reaches a device and the last shares of the old job arrive.
#define FEED_UNDER_WAY_MS 5000
#define FEED_ERAS_STALE   2 // No more shares are expected for a job this many eras old.

// A feed can dismiss all its miners to the node's own feed. This says what happens to them then.
enum dismissal {
    DISMISSAL_NONE,
    DISMISSAL_RETURN,
    DISMISSAL_DISCONNECT,
    DISMISSAL_REFUSE,
    DISMISSAL_END_DIVERSION,
};

struct demand_sum {
    struct stratum_demand demand;
    bool lacks_wish; // At least one miner has requested no difficulty.
};

// This list holds the miners of a feed. Setting `feed` moves them all at once, and feed_settle
// updates each miner later. No feed owns a dismissed list: it is freed with its last miner.
struct feed_miners {
    struct stratum_feed *feed;
    struct channel **items;
    size_t count, capacity;
    struct spaces *spaces; // It is nullptr until the first miner joins.
    enum dismissal dismissal;
    struct stratum_mismatch mismatch; // DISMISSAL_REFUSE reports this cause.
    struct error reason;              // This holds the text of `mismatch`.

    // The miners' demand is added up in each round of struct balance. `counted` is the last round's
    // sum, and `counting` the current one's. A miner that joins is added to both.
    struct demand_sum counted, counting;
    uint64_t round;
};

// A feed is a source of work: the node itself, or a connection to another pool. Works and channels
// hold references to it.
struct stratum_feed {
    uint32_t refs;
    struct stratum_feed_events events;
    struct workbase *work; // It is nullptr while the feed has no work.
    struct hash256 prev;   // The latest work builds on this block.
    // Each clean work, as for a new block, begins an era. Jobs of earlier eras are stale.
    uint64_t era;
    struct mono_time era_begun;
    uint64_t templates_size; // This adds up new_template_size of all its works.
    uint32_t hashes_pending;

    // The list of the node's own feed stays empty: that feed has every miner that is in no list.
    struct feed_miners *miners;
    uint64_t offer, clean_offer; // These number its latest work and its latest clean work.
    bool yields;                 // See stratum_feed_yield.
    struct mono_time used_until; // Miners that have left may send shares until then.
};

// feed.c
struct stratum_feed *feed_hold(struct stratum_feed *feed);
void feed_release(struct stratum_feed *feed); // Accepts nullptr.
// Assigns the channel to the feed, with a reference to it.
void feed_join(struct channel *channel, struct stratum_feed *feed);
// Takes the channel off its feed's list, and reports miner_left. The channel keeps its reference.
void feed_leave(struct channel *channel);
void feed_unlist(struct channel *channel); // Works like feed_leave, without the event.
// Updates the channel after its whole list was moved or dismissed. Returns false if it was not.
bool feed_settle(struct channel *channel);
// These two return what reports show of a miner, even before feed_settle has updated it. nullptr
// stands for the node's own feed.
const struct stratum_feed *feed_shown(const struct channel *channel);
bool feed_shows_diverted(const struct channel *channel);
// Assigns the channel to another feed, and sends a job of it if that is a change for the miner.
void feed_move(struct channel *channel, struct stratum_feed *feed);
// Call it before each job: gives the channel an extranonce for the present work of its feed.
// Returns false if the job must wait, or the channel has ended or moved to the node's own feed.
bool feed_prepare(struct channel *channel);

// needs.c
struct stratum_needs needs_of(const struct channel *channel);
// These two add the channel to the demand of its list: as it joins, and once in each round.
void needs_count(const struct channel *channel);
void needs_recount(const struct channel *channel, uint64_t round);
// Tells the owner of the channel's feed about a suggested difficulty.
void needs_report_wish(const struct channel *channel);
// Ends a channel that no pool suits, and lists it as refused. See stratum_feed_refuse.
void needs_refuse(struct channel *channel, const struct stratum_mismatch *mismatch);

// notes.c
void notes_set(const struct session *session, enum note_kind kind, uint32_t value, int64_t ms);
// Returns 0 if there is no such note, or it has expired.
uint32_t notes_get(const struct session *session, enum note_kind kind);

// spaces.c
// `room` is the size of the extranonce in the feed's work, and is never 0.

// Call it after the channel has joined its list.
void spaces_add(const struct channel *channel, size_t room);
void spaces_remove(const struct channel *channel); // Call it before the channel leaves its list.
// Returns true if no other miner of the list can build the same coinbase. A channel that is in the
// list then keeps its space.
bool spaces_check(struct feed_miners *list, const struct channel *channel, size_t room);
void spaces_free(struct spaces *spaces); // Accepts nullptr.

// slice.c
// During a slice, a miner works either for its own credit in this pool or *apart* from that: solo,
// for another pool, or for the operator's fee.
struct slice {
    bool is_apart;
    struct mono_time until;
    struct mono_time pool_clock; // This clock advances only in the slices for this pool.
};
// Returns the slice at this time. The seed shifts the slices, so that miners do not all change at
// once.
struct slice slice_solo_at(unsigned percent, uint64_t seed, struct mono_time now);
struct slice slice_solo_of(const struct channel *channel);
struct slice slice_fee_of(const struct channel *channel);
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
// Gives a diverted or outgrown miner the pool's work again, with a clean job.
void split_recall(struct channel *channel);
// Returns true if the miner's feed has work, and its route lets it have that work.
bool split_has_work(const struct channel *channel);
// Returns sentences that explain why the split leaves this miner on the node's own work, or
// nullptr.
const char *split_obstacle(const struct channel *channel);

#endif
