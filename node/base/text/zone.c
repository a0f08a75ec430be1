#include "node/base/text/zone.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/text/calendar.h"

#define HOUR_S       3600
#define DAY_S        86400
#define OFFSET_S_MAX (26 * HOUR_S)
#define HOURS_MAX    167 // in the time of a rule (RFC 8536, 3.3.1)
#define TYPE_SIZE    6   // an offset, a flag for summer time, and the index of an abbreviation
#define FOOTER_SIZE  128
#define THURSDAY     4 // the weekday of day 0
#define LETTERS      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

void zone_init_fixed(struct zone *zone, int32_t offset_s)
{
    *zone = (struct zone){.offset_s = offset_s};
    calendar_write_zone(offset_s, zone->name);
}

// A data block of the file (RFC 8536, 3.2).
struct tzif_block {
    const uint8_t *times, *indices, *types;
    size_t times_count, types_count;
};

static bool read_block(struct reader *reader, size_t time_size, struct tzif_block *block)
{
    const uint8_t *head = read_view(reader, 20);
    if (head == nullptr || memcmp(head, "TZif", 4) != 0 || head[4] < '2')
        return false;
    size_t flags_count = read_u32_be(reader);
    flags_count += read_u32_be(reader);
    size_t leap_seconds = read_u32_be(reader);
    block->times_count = read_u32_be(reader);
    block->types_count = read_u32_be(reader);
    size_t letters_count = read_u32_be(reader);
    block->times = read_view(reader, block->times_count * time_size);
    block->indices = read_view(reader, block->times_count);
    block->types = read_view(reader, block->types_count * TYPE_SIZE);
    read_view(reader, letters_count + flags_count);
    return !reader->failed && leap_seconds == 0;
}

static bool read_type(const struct tzif_block *block, size_t index, int32_t *offset_s)
{
    if (index >= block->types_count)
        return false;
    struct reader type = reader_init(block->types + index * TYPE_SIZE, TYPE_SIZE);
    *offset_s = (int32_t)read_u32_be(&type);
    return *offset_s > -OFFSET_S_MAX && *offset_s < OFFSET_S_MAX;
}

static bool read_changes(const struct tzif_block *block, struct zone *zone)
{
    struct reader times = reader_init(block->times, block->times_count * sizeof(uint64_t));
    if (!read_type(block, 0, &zone->offset_s))
        return false;
    for (size_t i = 0; i < block->times_count; i++) {
        struct zone_change change = {.at_s = (int64_t)read_u64_be(&times)};
        if (!read_type(block, block->indices[i], &change.offset_s) ||
            zone->changes_count == ZONE_CHANGES_MAX)
            return false;
        if (change.at_s <= 0)
            zone->offset_s = change.offset_s;
        else
            zone->changes[zone->changes_count++] = change;
    }
    return true;
}

// The functions for the footer move *text behind what they read.
static bool skip(const char **text, char sign)
{
    bool is_there = **text == sign;
    *text += is_there ? 1 : 0;
    return is_there;
}

static bool read_number(const char **text, int32_t least, int32_t most, int32_t *number)
{
    size_t digits = strspn(*text, "0123456789");
    if (digits == 0 || digits > 3)
        return false;
    *number = (int32_t)strtol(*text, nullptr, 10);
    *text += digits;
    return *number >= least && *number <= most;
}

// "GMT" or "<+0530>".
static bool skip_abbreviation(const char **text)
{
    bool is_quoted = skip(text, '<');
    size_t size = strspn(*text, is_quoted ? LETTERS "0123456789+-" : LETTERS);
    *text += size;
    return size > 0 && (!is_quoted || skip(text, '>'));
}

// "2", "-1" or "2:45:00".
static bool read_time(const char **text, int32_t *seconds)
{
    int32_t hours, minutes = 0, remainder = 0;
    bool is_negative = !skip(text, '+') && skip(text, '-');
    if (!read_number(text, 0, HOURS_MAX, &hours) ||
        (skip(text, ':') && !read_number(text, 0, 59, &minutes)) ||
        (skip(text, ':') && !read_number(text, 0, 59, &remainder)))
        return false;
    *seconds = (is_negative ? -1 : 1) * (hours * HOUR_S + minutes * 60 + remainder);
    return true;
}

// ",M3.5.0/1". POSIX also has rules by the day of the year, which no zone of tzdata uses.
static bool read_rule(const char **text, struct zone_rule *rule)
{
    rule->time_s = 2 * HOUR_S;
    return skip(text, ',') && skip(text, 'M') && read_number(text, 1, 12, &rule->month) &&
           skip(text, '.') && read_number(text, 1, 5, &rule->week) && skip(text, '.') &&
           read_number(text, 0, 6, &rule->weekday) &&
           (!skip(text, '/') || read_time(text, &rule->time_s));
}

// "\nGMT0BST,M3.5.0/1,M10.5.0\n", in which offsets west of UTC are positive. Without summer time,
// the footer only repeats the last change.
static bool read_footer(const char *text, struct zone *zone)
{
    int32_t standard_s, summer_s;
    if (!skip(&text, '\n'))
        return false;
    if (*text == '\n')
        return true;
    if (!skip_abbreviation(&text) || !read_time(&text, &standard_s))
        return false;
    if (*text == '\n')
        return true;
    summer_s = standard_s - HOUR_S;
    if (!skip_abbreviation(&text) || (*text != ',' && !read_time(&text, &summer_s)))
        return false;
    zone->has_rules = true;
    zone->rules[0] = (struct zone_rule){.before_s = -standard_s, .after_s = -summer_s};
    zone->rules[1] = (struct zone_rule){.before_s = -summer_s, .after_s = -standard_s};
    return read_rule(&text, &zone->rules[0]) && read_rule(&text, &zone->rules[1]) && *text == '\n';
}

bool zone_decode(struct zone *zone, const void *data, size_t size)
{
    struct reader reader = reader_init(data, size);
    struct tzif_block block;
    char footer[FOOTER_SIZE] = "";
    *zone = (struct zone){.offset_s = 0};
    // The first block has times of 32 bits, for readers of version 1.
    if (!read_block(&reader, sizeof(uint32_t), &block) ||
        !read_block(&reader, sizeof(uint64_t), &block) || !read_changes(&block, zone))
        return false;
    size_t left = reader.left;
    read_bytes(&reader, footer, left < FOOTER_SIZE ? left : FOOTER_SIZE - 1);
    return read_footer(footer, zone);
}

static int64_t time_of_rule(const struct zone_rule *rule, int64_t year)
{
    int64_t first = calendar_day_of(year, rule->month, 1);
    int64_t days = ((rule->weekday - THURSDAY - first) % 7 + 7) % 7 + INT64_C(7) * (rule->week - 1);
    if (first + days >= calendar_day_of(year, rule->month + 1, 1))
        days -= 7;
    return (first + days) * DAY_S + rule->time_s - rule->before_s;
}

// Replaces *latest if the yearly rules give a later change that is not after `seconds`. The time of
// a rule can move a change into another year.
static void apply_rules(const struct zone *zone, int64_t seconds, struct zone_change *latest)
{
    int64_t now = calendar_year(calendar_day(seconds, 0));
    for (int64_t year = now - 1; year <= now + 1; year++) {
        for (size_t i = 0; i < 2; i++) {
            int64_t at_s = time_of_rule(&zone->rules[i], year);
            if (at_s <= seconds && at_s > latest->at_s)
                *latest = (struct zone_change){at_s, zone->rules[i].after_s};
        }
    }
}

int32_t zone_offset(const struct zone *zone, int64_t seconds)
{
    if (zone == nullptr)
        return 0;
    struct zone_change latest = {INT64_MIN, zone->offset_s};
    size_t passed = 0;
    while (passed < zone->changes_count && zone->changes[passed].at_s <= seconds)
        latest = zone->changes[passed++];
    if (passed == zone->changes_count && zone->has_rules)
        apply_rules(zone, seconds, &latest);
    return latest.offset_s;
}

int64_t zone_day(const struct zone *zone, int64_t seconds)
{
    return calendar_day(seconds, zone_offset(zone, seconds));
}
