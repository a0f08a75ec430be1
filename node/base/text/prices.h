// Prices of a coin as its owner provides them: one for all days, or a table by date. No price is
// fetched from anywhere.
#ifndef SHOAL_NODE_BASE_TEXT_PRICES_H
#define SHOAL_NODE_BASE_TEXT_PRICES_H

#include "node/base/error.h"
#include "node/base/text/typed_price.h"
#include "node/base/text/zone.h"

// Times are seconds since 1970: in UTC if the table names a zone, else on the clock of the user.
struct price {
    int64_t since_s;              // it applies from then until the next price
    int64_t end_s;                // end of its day, month or year
    char text[TYPED_NUMBER_SIZE]; // with a decimal point
    bool is_odd; // at least ten times its neighbour, or at most a tenth; it still applies
    size_t line;
};

// Why a line of a table gives no price.
enum prices_unused {
    PRICES_EMPTY,    // its price is empty or "null"
    PRICES_ZERO,     // its price is 0
    PRICES_REPLACED, // a later line has another price for the same date
    PRICES_TEXT,     // it is a remark
    PRICES_UNUSED_COUNT
};

struct prices {
    struct price *items; // by time
    size_t count;
    bool is_utc;
    // The currency that the table or its file name states, and a conflicting second one if it
    // states two. nullptr: none. Only coin_prices_read sets them.
    const char *currency, *other_currency;
    bool is_void; // they were given for worthless coins, and value no payment
    struct {
        size_t count, first_line;
    } unused[PRICES_UNUSED_COUNT];
};

// Reads "61000.50", or dates with prices in any order: "2026-01-01 61000", separated by blanks,
// commas, semicolons or equals signs. A table with more columns needs a heading (price_heading.h).
// The first price of a date applies from the beginning of that date, further ones from their time.
// False with an error message; the caller clears the prices in any case.
bool prices_read(struct prices *prices, const char *text, struct error *error);
void prices_clear(struct prices *prices);
// The latest price at this time, for a user in this zone; "" if there is none. *age_days is set to
// the number of days by which the time is past the price's day, month or year.
const char *prices_at(const struct prices *prices, const struct zone *zone, int64_t time_s,
                      int64_t *age_days);

#endif
