#include "node/base/text/calendar.h"
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#define DAY_S        86400
#define OFFSET_S_MAX (14 * 3600)
#define YEAR_MIN     1970

static struct tm date_of(int64_t day)
{
    time_t seconds = day * DAY_S;
    struct tm date = {.tm_year = 70, .tm_mday = 1};
    gmtime_r(&seconds, &date); // leaves 1970-01-01 for a day outside the calendar
    return date;
}

int64_t calendar_day_of(int64_t year, int64_t month, int64_t day)
{
    struct tm date = {.tm_year = (int)year - 1900, .tm_mon = (int)month - 1, .tm_mday = (int)day};
    return timegm(&date) / DAY_S;
}

int64_t calendar_year(int64_t day)
{
    return date_of(day).tm_year + 1900;
}

int64_t calendar_day(int64_t seconds, int32_t offset_s)
{
    int64_t local = seconds + offset_s;
    return local / DAY_S - (local % DAY_S < 0 ? 1 : 0);
}

int64_t calendar_begin(int64_t day, enum calendar_unit unit)
{
    struct tm date = date_of(day);
    return unit == CALENDAR_DAY     ? day
           : unit == CALENDAR_MONTH ? day - date.tm_mday + 1
                                    : day - date.tm_yday;
}

void calendar_write_day(int64_t day, enum calendar_unit unit, char out[CALENDAR_TEXT_SIZE])
{
    static const char *const forms[] = {
        [CALENDAR_DAY] = "%Y-%m-%d", [CALENDAR_MONTH] = "%Y-%m", [CALENDAR_YEAR] = "%Y"};
    struct tm date = date_of(day);
    strftime(out, CALENDAR_TEXT_SIZE, forms[unit], &date);
}

void calendar_write_time(int64_t seconds, int32_t offset_s, char out[CALENDAR_TEXT_SIZE])
{
    int64_t day = calendar_day(seconds, offset_s);
    unsigned left = (unsigned)(seconds + offset_s - day * DAY_S);
    calendar_write_day(day, CALENDAR_DAY, out);
    size_t size = strlen(out);
    snprintf(out + size, CALENDAR_TEXT_SIZE - size, " %02u:%02u:%02u", left / 3600, left / 60 % 60,
             left % 60);
}

// Reads exactly `digits` digits and moves *text behind them. False if there are others.
static bool read_digits(const char **text, size_t digits, int64_t *value)
{
    if (strspn(*text, "0123456789") != digits)
        return false;
    *value = 0;
    for (size_t i = 0; i < digits; i++)
        *value = *value * 10 + ((*text)[i] - '0');
    *text += digits;
    return true;
}

static bool read_next(const char **text, int64_t *value)
{
    if (**text != '-')
        return false;
    (*text)++;
    return read_digits(text, 2, value);
}

bool calendar_read_days(const char *text, int64_t *first, int64_t *end)
{
    int64_t year, month = 1, day = 1;
    if (!read_digits(&text, 4, &year) || year < YEAR_MIN)
        return false;
    bool has_month = read_next(&text, &month);
    bool has_day = has_month && read_next(&text, &day);
    if (*text != '\0' || month < 1 || month > 12 || day < 1)
        return false;
    *first = calendar_day_of(year, month, day);
    *end = has_day     ? *first + 1
           : has_month ? calendar_day_of(year, month + 1, 1)
                       : calendar_day_of(year + 1, 1, 1);
    return *first < calendar_day_of(year, month + 1, 1);
}

void calendar_write_zone(int32_t offset_s, char out[CALENDAR_TEXT_SIZE])
{
    int32_t minutes = (offset_s < 0 ? -offset_s : offset_s) / 60;
    if (offset_s == 0)
        snprintf(out, CALENDAR_TEXT_SIZE, "UTC");
    else
        snprintf(out, CALENDAR_TEXT_SIZE, "UTC%c%02d:%02d", offset_s < 0 ? '-' : '+', minutes / 60,
                 minutes % 60);
}

bool calendar_read_zone(const char *text, int32_t *offset_s)
{
    text += strncasecmp(text, "utc", 3) == 0 ? 3 : 0;
    *offset_s = 0;
    if (*text == '\0' || strcasecmp(text, "z") == 0)
        return true;
    int sign = *text == '-' ? -1 : 1;
    if (strchr("+- ", *text) == nullptr)
        return false;
    text++;
    int64_t hours = 0, minutes = 0;
    size_t digits = strspn(text, "0123456789");
    if (digits == 0 || !read_digits(&text, digits > 2 ? 4 : digits, &hours))
        return false;
    if (digits > 2) { // "0530"
        minutes = hours % 100;
        hours /= 100;
    } else if (*text == ':') {
        text++;
        if (!read_digits(&text, 2, &minutes))
            return false;
    }
    *offset_s = sign * (int32_t)(hours * 3600 + minutes * 60);
    return *text == '\0' && minutes < 60 && sign * *offset_s <= OFFSET_S_MAX;
}
