// A message being written: the facts of one audience, and the phrases that the kinds of kinds.c
// share. Names of workers come from miners, so control characters and invisible ones are removed;
// each receiver escapes the remaining text (format.h).
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_DRAFT_H
#define SHOAL_NODE_NOTIFY_MESSAGES_DRAFT_H

#include "node/notify/messages/message.h"
#include "node/base/text/units.h"
#include "sharechain/pool/pool.h"

#define DRAFT_NAME_SIZE (NOTIFY_NAME_SIZE + 36)

struct draft {
    const struct notify_event *event;
    const struct pool *pool;          // its chains determine the address format
    const struct notify_fact **facts; // sorted by height, then by name
    size_t count;
    size_t total; // including the folded facts
    struct notify_message *message;
};

__attribute__((format(printf, 2, 3))) void draft_title(const struct draft *draft,
                                                       const char *format, ...);
// Appends to the text.
__attribute__((format(printf, 2, 3))) void draft_text(const struct draft *draft, const char *format,
                                                      ...);
// Appends "rig1, rig2 and 48 more. ", with a figure behind each name unless `figure` is nullptr.
void draft_names(const struct draft *draft,
                 void (*figure)(const struct notify_fact *fact, char out[UNITS_TEXT_SIZE]));
// Sets the title "rig1 OF_ONE", or the title "3 workers OF_MANY" and their names as text.
void draft_head(const struct draft *draft, const char *of_one, const char *of_many);

// Copies a name without characters that would change how the other text is displayed.
void draft_clean_name(const char *name, char out[NOTIFY_NAME_SIZE]);
// The name of a worker, or its address if it has no name.
void draft_worker_name(const struct draft *draft, const struct notify_fact *fact,
                       char out[DRAFT_NAME_SIZE]);
// As draft_worker_name, for use inside a sentence.
void draft_inner_name(const struct draft *draft, const struct notify_fact *fact,
                      char out[DRAFT_NAME_SIZE]);
void draft_short_address(const struct draft *draft, const struct script *payout, char out[32]);
// As draft_short_address, for the address that a payment went to, on the chain of its coin.
void draft_paid_address(const struct draft *draft, const struct notify_fact *fact, char out[32]);
// The sum of `sats` over all facts.
uint64_t draft_sats(const struct draft *draft);

#endif
