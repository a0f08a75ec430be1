// Keeps the evidence of the screening (screening.h) for a device's next connection: a test that a
// hang-up has interrupted, and the verdict. The owner's miners and the guests have a table each.
//
// A device is identified by its IP address, user agent and user name. *Namesakes* share all three.
// Once one of them sends a valid share on a coinbase size, evidence against that size is
// *ambiguous*: it affects only a connection that produced all of it. Stored evidence never affects
// a connection that is already mining.
#ifndef SHOAL_STRATUM_DEVICES_SUSPECTS_H
#define SHOAL_STRATUM_DEVICES_SUSPECTS_H

#include <sys/queue.h>
#include "stratum/devices/screening.h"

struct suspect_device {
    TAILQ_ENTRY(suspect_device) order;
    uint64_t key;
    struct mono_time noted_at;
    struct screening_verdict verdict;
    struct screening_test test;
    struct mono_time test_until;
    struct mono_time working_until;
    uint32_t working; // bytes of the longest coinbase with a valid share of any namesake
    uint32_t proven;  // like `working`, but only for the connection that failed
    uint32_t verdicts;
};

struct suspects {
    struct map *by_key;                              // nullptr while there are none
    TAILQ_HEAD(suspect_list, suspect_device) by_age; // the oldest first
};

// Finds or adds an entry, which becomes the newest. A table has at most one for each miner that
// may connect; above that, the oldest entry is removed.
struct suspect_device *suspects_get(struct stratum *stratum, bool is_guest, uint64_t key);
// Removes old entries; all of them at MONO_NEVER.
void suspects_expire(struct suspects *suspects, struct mono_time now);

uint64_t suspects_key(const struct channel *channel);
// Copies the evidence on its device to the screening of a new channel.
void suspects_recall(struct channel *channel);
void suspects_keep_test(const struct channel *channel, const struct screening_test *test);
// Drops the device's stored test, unless another connection has taken it to a later round.
void suspects_drop_test(const struct channel *channel);
// Returns the time at which the verdict ends.
struct mono_time suspects_keep_verdict(const struct channel *channel,
                                       const struct screening_verdict *verdict);
// The channel has sent a valid share on a coinbase of this size.
void suspects_note_valid(const struct channel *channel, uint32_t size);
bool suspects_is_ambiguous(const struct channel *channel, uint32_t size);

#endif
