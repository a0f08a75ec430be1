// Reads a date, perhaps with a time, as people, spreadsheets and web sites write it. For tables of
// prices and options of commands. Names of months are English.
#ifndef SHOAL_NODE_BASE_TEXT_TYPED_DATE_H
#define SHOAL_NODE_BASE_TEXT_TYPED_DATE_H

#include <stddef.h>
#include <stdint.h>

// The meaning of 01/02/2026. With points, the day is always first.
enum date_order { DATE_DAY_FIRST, DATE_MONTH_FIRST };

struct typed_date {
    int64_t first_day, end_day; // bounds of the day, month or year (calendar.h)
    int32_t time_s;             // since midnight; 0 without a time
    int32_t offset_s;           // ahead of UTC
    bool has_zone;
    bool is_ambiguous; // the other order gives another valid date
};

// Reads the date at the beginning of a text, and returns its size; 0 if there is none. Examples:
// 2026, 2026-12, 2026-12-31, 31.12.2026, 12/31/2026, "Dec 31, 2026", 31-Dec-26, 20261231,
// 2026-12-31T23:59:59.999Z, "2026-12-31 00:00:00 UTC", and seconds or milliseconds since 1970.
size_t typed_date_read(const char *text, enum date_order order, struct typed_date *date);

#endif
