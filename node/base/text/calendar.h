// Days of the calendar, periods and offsets from UTC, for records of payments and work. A day is a
// number of days since 1970-01-01. No clock and no system time zone: the caller passes in both.
#ifndef SHOAL_NODE_BASE_TEXT_CALENDAR_H
#define SHOAL_NODE_BASE_TEXT_CALENDAR_H

#include <stdint.h>

#define CALENDAR_TEXT_SIZE 32

enum calendar_unit { CALENDAR_DAY, CALENDAR_MONTH, CALENDAR_YEAR };

// The day of a time in seconds since 1970, in a zone that is offset_s ahead of UTC.
int64_t calendar_day(int64_t seconds, int32_t offset_s);
// The day of a date. Months above 12 and days above 31 lead into the next year and month.
int64_t calendar_day_of(int64_t year, int64_t month, int64_t day);
int64_t calendar_year(int64_t day);
// The first day of the month or year that contains this day.
int64_t calendar_begin(int64_t day, enum calendar_unit unit);
// "2026-12-31", "2026-12" or "2026".
void calendar_write_day(int64_t day, enum calendar_unit unit, char out[CALENDAR_TEXT_SIZE]);
// "2026-12-31 23:59:59", which spreadsheets of all languages read as a time.
void calendar_write_time(int64_t seconds, int32_t offset_s, char out[CALENDAR_TEXT_SIZE]);
// Reads what calendar_write_day writes, for years from 1970 to 9999: the first day of the period
// and the first one after it. False if invalid.
bool calendar_read_days(const char *text, int64_t *first, int64_t *end);

// "UTC+01:00"; "UTC" for 0.
void calendar_write_zone(int32_t offset_s, char out[CALENDAR_TEXT_SIZE]);
// Reads "UTC", "Z", "+01:00", "UTC-3" or "+0530". A space counts as a plus sign, because URLs turn
// one into the other. False if invalid.
bool calendar_read_zone(const char *text, int32_t *offset_s);

#endif
