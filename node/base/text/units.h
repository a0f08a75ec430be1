// Formats hashrates, amounts and times for terminals, and reads them as people type them. API
// documents and logs use plain numbers.
#ifndef SHOAL_NODE_BASE_TEXT_UNITS_H
#define SHOAL_NODE_BASE_TEXT_UNITS_H

#include <stdint.h>
#include "node/base/error.h"

#define UNITS_TEXT_SIZE 48

// "12.3 TH/s"; "-" if unknown (0, negative or not a number).
void units_hashrate(double hashes_per_second, char out[UNITS_TEXT_SIZE]);
// "12.3M": a count without a unit.
void units_count(double count, char out[UNITS_TEXT_SIZE]);
// "45 s", "12 min", "3 h 20 min", "5 d 3 h".
void units_duration(int64_t seconds, char out[UNITS_TEXT_SIZE]);
// "42 % done, about 3 min left"; without the estimate if remaining_s is negative.
#define UNITS_PROGRESS_SIZE 96
void units_progress(int64_t done_percent, int64_t remaining_s, char out[UNITS_PROGRESS_SIZE]);
// "45 s ago"; "never" if then_s is 0; "in 5 s" for future times.
void units_ago(int64_t now_s, int64_t then_s, char out[UNITS_TEXT_SIZE]);
// Satoshi as coins with all eight digits: "0.00050000".
void units_coins(uint64_t sats, char out[UNITS_TEXT_SIZE]);
// An average with four significant digits, since more would claim a precision that it lacks:
// "0.0005000", "282200"; "-" if it is unknown.
void units_coins_estimate(double sats, char out[UNITS_TEXT_SIZE]);
// A fraction with at most three significant digits: "100 %", "12.5 %", "under 0.001 %".
void units_percent(double part, char out[UNITS_TEXT_SIZE]);
// An average duration in one unit: "5 days", "19200 years"; "-" if it is unknown.
void units_average(double seconds, char out[UNITS_TEXT_SIZE]);

// The next two functions read what the functions above write, so a single point always separates
// decimals. They return false with a reason that does not repeat the text: "is ambiguous: ...",
// "must be ...".

// "3.125" or "1 234,50 EUR" as a number of units of 10^-decimals, without rounding; below 2^53.
bool units_parse_amount(const char *text, int decimals, int64_t *units, struct error *wrong);
// "500", "1,5T", "200 GH/s", "2e12": hashes per second, above 0.
bool units_parse_hashrate(const char *text, double *hashes_per_second, struct error *wrong);

// "90d", "12h", "30m", "45s" or "45" (seconds), up to ten years. False if invalid or 0.
bool units_parse_duration(const char *text, int64_t *seconds);

#endif
