// What the documents about the records of payments share: the requested days, and the gaps that the
// records have in them.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_RECORDS_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_RECORDS_H

#include "node/api/documents/report_coins.h"
#include "node/base/text/zone.h"

// clang-format off
#define PARAMETER_ZONE \
    "zone", API_NAME, .min = 1, .max = ZONE_NAME_SIZE - 1, \
    .meaning = "Time zone of the days, such as Europe/London or +01:00. Default: UTC."
// clang-format on

struct report_period {
    struct zone zone;
    int64_t first_day, end_day; // as from report_days
};
// Reads "since", "until" and "zone". False if one is invalid; the call has then failed.
bool report_period_read(struct report_call *call, struct report_period *period);
// The same period as its first second and the first one after it.
void report_period_bounds(const struct report_period *period, int64_t *since_s, int64_t *end_s);

// "DOGE"; on test networks the name of the chain.
const char *report_coin_label(const struct report_sources *sources, enum coin coin);

struct report_paid_payee {
    struct view_payee payee;
    bool has_miner, is_known_here;
};
extern const struct schema report_paid_payee_schema;
// Sets the other members from `payee`. FOUND_NO: the records name no miner for that address.
MUST_USE enum found report_find_miner(const struct report_sources *sources,
                                      struct report_paid_payee *row);

struct report_scripts {
    struct script *items; // the caller frees them
    size_t count, capacity;
};
// Adds the payout scripts that are known here, in no order and some of them twice.
void report_list_known_here(const struct report_sources *sources, struct report_scripts *scripts);

#define REPORT_NOTE_SIZE 300

struct report_gap {
    const char *chain, *cause;
    bool is_aux;
    int64_t since_s, until_s;
    char text[REPORT_NOTE_SIZE];
};
extern const struct schema report_gap_schema;
typedef void report_gap_seen(void *context, const struct report_gap *gap);
// Calls `seen` for each gap of a coin that touches the period, the oldest first.
void report_each_gap(const struct report_sources *sources, enum coin coin,
                     const struct report_period *period, report_gap_seen *seen, void *context);
// Puts the same gaps.
void report_put_gaps(struct sink *sink, enum coin coin, const struct report_period *period);

#endif
