// Time zones: a fixed offset, or the history and the rule of a named zone. Plain data, so that each
// request can have its own; the C library has only one zone per process. io/zone_file.h reads them.
#ifndef SHOAL_NODE_BASE_TEXT_ZONE_H
#define SHOAL_NODE_BASE_TEXT_ZONE_H

#include <stddef.h>
#include <stdint.h>

#define ZONE_NAME_SIZE   64
#define ZONE_CHANGES_MAX 512 // since 1970; Asia/Gaza has about 300

// From this time on, the zone is offset_s ahead of UTC.
struct zone_change {
    int64_t at_s;
    int32_t offset_s;
};

// A change in each year: on a weekday (0: Sunday) of a week (5: the last) of a month.
struct zone_rule {
    int32_t month, week, weekday;
    int32_t time_s; // after the local midnight of that day; may be negative, or exceed a day
    int32_t before_s, after_s; // offsets
};

struct zone {
    char name[ZONE_NAME_SIZE]; // "Europe/London", "UTC+01:00"
    int32_t offset_s;          // before the first change
    struct zone_change changes[ZONE_CHANGES_MAX];
    size_t changes_count;
    bool has_rules;
    struct zone_rule rules[2]; // begin and end of summer time, after the last change
};

void zone_init_fixed(struct zone *zone, int32_t offset_s);
// Reads a TZif file of version 2 or later (RFC 8536), and leaves the name empty. False if it is
// invalid or counts leap seconds, which times of blocks do not.
bool zone_decode(struct zone *zone, const void *data, size_t size);

// How far the zone is ahead of UTC at a time in seconds since 1970. nullptr is UTC.
int32_t zone_offset(const struct zone *zone, int64_t seconds);
// The day (calendar.h) of that time in the zone.
int64_t zone_day(const struct zone *zone, int64_t seconds);

#endif
