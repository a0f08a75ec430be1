// The stored work of each address and day, for work_days.c. Both kinds of records have the key
// be32 day since 1970 || script, and a work_list as their value.
//
// Adding work to a day (RECORD_WORK_DAY) requires reading its record first. Until the read
// completes, the work waits in memory as a *remainder*, and the log keeps its rows. The work of a
// day is its record plus its remainder.
//
// Earlier releases stored their remainders (RECORD_WORK_REMAINDER). If a day's record has a mark
// (work_log.h), it already includes its stored remainder.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_RECORDS_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_RECORDS_H

#include "node/base/env.h"
#include "node/books/miners/work_list.h"
#include "node/coin/script.h"
#include "sharechain/store/record.h"

struct work_records;

// Keys are ordered by day, then by script_compare. An empty script comes first in its day.
struct work_key {
    int64_t day;
    struct script payout;
};
// One step of the search for the first key above *after, whose candidates are in several places.
// *next is the lowest candidate so far; `key` replaces it if it is lower, and above *after.
void work_key_narrow(const struct work_key *after, const struct work_key *key,
                     struct work_key *next);
// As above, with the first stored key of this kind after *after. False if the read is pending.
bool work_key_narrow_stored(struct store *store, enum record_kind kind,
                            const struct work_key *after, struct work_key *next);

// A key as it is stored.
#define DAY_KEY_SIZE_MAX (4 + SCRIPT_SIZE_MAX)
struct day_key {
    uint8_t bytes[DAY_KEY_SIZE_MAX];
    size_t size;
};
struct day_key work_key_encode(const struct script *payout, int64_t day);

static inline struct bytes_view day_key_view(const struct day_key *key)
{
    return (struct bytes_view){key->bytes, key->size};
}

// The store is borrowed. nullptr if it cannot be read.
struct work_records *work_records_new(const struct env *env, struct store *store);
void work_records_free(struct work_records *records);
// Adds the work to the remainder of its day, and clears the list. The day then includes the log up
// to the mark. Does not use the store.
void work_records_add(struct work_records *records, const struct work_key *day,
                      struct work_list *work, uint64_t mark);
// The mark of the stored day; 0: none. False if the read is pending.
bool work_records_read_mark(const struct work_records *records, const struct work_key *day,
                            uint64_t *mark);
// Replaces the list by this part of the work of the day.
enum found work_records_read(struct work_records *records, const struct script *payout, int64_t day,
                             struct work_part part, struct work_list *list);
// Calls work_key_narrow with the first stored key above *after, and with those of the remainders.
// False if the read is pending.
bool work_records_narrow(const struct work_records *records, const struct work_key *after,
                         struct work_key *next);
// Adds a few remainders to their days. Call it regularly. False if a read is pending.
bool work_records_settle(struct work_records *records);
bool work_records_is_settled(const struct work_records *records);
// Visits the key of each remainder, without a value.
void work_records_each_remainder(const struct work_records *records, record_visitor *visitor,
                                 void *context);
// False if the bytes are not the key of a record.
bool work_key_decode(struct bytes_view stored, struct work_key *key);
// Removes a few records of days before this one. Call it regularly.
void work_records_remove_before(struct work_records *records, int64_t day);

#endif
