// Sums of payments by day, month or year, and the columns that name their coin. The documents
// "payments" and "own_payments" share them.
#ifndef SHOAL_NODE_API_DOCUMENTS_PAYMENT_SUMS_H
#define SHOAL_NODE_API_DOCUMENTS_PAYMENT_SUMS_H

#include "node/api/documents/records.h"
#include "node/base/text/calendar.h"

// clang-format off
#define PARAMETER_SUMS_BY \
    "by", API_WORD, .words = "month day year", .meaning = "Length of the periods of the sums."
// clang-format on
enum calendar_unit payment_sums_read_unit(const struct document_call *call);

struct payment_sums {
    struct payment_sum *items; // the oldest first; the caller frees them
    size_t count, capacity;
};
void payment_sums_add(struct payment_sums *sums, const struct zone *zone, enum calendar_unit unit,
                      const struct payment *payment);

struct coin_sums {
    const struct payment_sums *sums;
    const char *chain, *coin, *coin_name;
    bool is_aux, is_earlier_coin, has_price;
};
struct coin_sums payment_sums_of_coin(const struct document_sources *sources, enum coin coin,
                                      const struct payment_sums *sums);
extern const struct schema document_coin_sums_schema;

#endif
