#include "node/base/text/typed_date.h"
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/text/calendar.h"

#define DIGITS  "0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define DAY_S   86400
#define MISSING (-1)

// The functions that take a `const char **` move it behind what they have read. After a failure it
// may point anywhere in the text.

static bool take_number(const char **text, size_t digits_min, size_t digits_max, int64_t *value)
{
    size_t digits = strspn(*text, DIGITS);
    if (digits < digits_min || digits > digits_max)
        return false;
    for (*value = 0; digits > 0; digits--)
        *value = *value * 10 + (*(*text)++ - '0');
    return true;
}

static bool take_sign(const char **text, const char *signs)
{
    if (**text == '\0' || strchr(signs, **text) == nullptr)
        return false;
    (*text)++;
    return true;
}

// Also takes the spaces before the word. A failure leaves *text as it is.
static bool take_word(const char **text, const char *word)
{
    const char *at = *text + strspn(*text, " ");
    if (strspn(at, LETTERS) != strlen(word) || strncasecmp(at, word, strlen(word)) != 0)
        return false;
    *text = at + strlen(word);
    return true;
}

static bool take_month(const char **text, int64_t *month)
{
    static const char *const names[] = {"january",   "february", "march",    "april",
                                        "may",       "june",     "july",     "august",
                                        "september", "october",  "november", "december"};
    size_t size = strspn(*text, LETTERS);
    for (size_t i = 0; size >= 3 && i < sizeof(names) / sizeof(names[0]); i++) {
        if (strncasecmp(*text, names[i], size) == 0) {
            *month = (int64_t)i + 1;
            *text += size + strspn(*text + size, " .,-/");
            return true;
        }
    }
    return false;
}

static bool take_year(const char **text, int64_t *year)
{
    if (!take_number(text, 2, 2, year))
        return take_number(text, 4, 4, year);
    *year += 2000;
    return true;
}

static bool set_days(struct typed_date *date, int64_t year, int64_t month, int64_t day)
{
    char text[3 * CALENDAR_TEXT_SIZE];
    snprintf(text, sizeof(text), "%04d-%02d-%02d", (int)year, (int)month, (int)day);
    text[month == MISSING ? 4 : day == MISSING ? 7 : 10] = '\0';
    return calendar_read_days(text, &date->first_day, &date->end_day);
}

// Chinese, Japanese and Korean dates have a word after each number.
static bool take_unit(const char **text, const char *han, const char *hangul)
{
    if (strncmp(*text, han, strlen(han)) != 0 && strncmp(*text, hangul, strlen(hangul)) != 0)
        return false;
    *text += strlen(han); // both have three bytes
    return true;
}

static bool take_number_with_unit(const char **text, const char *han, const char *hangul,
                                  int64_t *value)
{
    *text += strspn(*text, " ");
    return take_number(text, 1, 2, value) && take_unit(text, han, hangul);
}

static bool take_year_first(const char **text, struct typed_date *date)
{
    int64_t year, month = MISSING, day = MISSING;
    if (!take_number(text, 4, 4, &year))
        return false;
    if (take_unit(text, "年", "년"))
        return take_number_with_unit(text, "月", "월", &month) &&
               take_number_with_unit(text, "日", "일", &day) && set_days(date, year, month, day);
    const char sign[] = {**text, '\0'};
    if (take_sign(text, "-/.") && !take_number(text, 1, 2, &month))
        return false;
    if (month != MISSING && take_sign(text, sign) && !take_number(text, 1, 2, &day))
        return false;
    // 2026.12 is a number.
    return (sign[0] != '.' || day != MISSING) && set_days(date, year, month, day);
}

static bool take_month_name_first(const char **text, struct typed_date *date)
{
    int64_t year, month, day = MISSING;
    if (!take_month(text, &month))
        return false;
    if (take_number(text, 1, 2, &day))
        *text += strspn(*text, " ,-/");
    return take_number(text, 4, 4, &year) && set_days(date, year, month, day);
}

static bool take_year_last(const char **text, enum date_order order, struct typed_date *date)
{
    int64_t first, second, year;
    if (!take_number(text, 1, 2, &first))
        return false;
    const char sign[] = {**text, '\0'};
    if (!take_sign(text, "-/. "))
        return false;
    *text += strspn(*text, " ");
    if (take_month(text, &second))
        return take_year(text, &year) && set_days(date, year, second, first);
    if (sign[0] == ' ' || !take_number(text, 1, 2, &second) || !take_sign(text, sign))
        return false;
    if (sign[0] == '.')
        return take_year(text, &year) && set_days(date, year, second, first);
    // A year of two digits could also be the first of the three numbers.
    if (!take_number(text, 4, 4, &year))
        return false;
    date->is_ambiguous = first != second && first <= 12 && second <= 12;
    return order == DATE_DAY_FIRST ? set_days(date, year, second, first)
                                   : set_days(date, year, first, second);
}

static bool take_days(const char **text, enum date_order order, struct typed_date *date)
{
    size_t digits = strspn(*text, DIGITS);
    int64_t number;
    if (digits == 0)
        return take_month_name_first(text, date);
    if (digits == 4)
        return take_year_first(text, date);
    if (take_number(text, 8, 8, &number))
        return set_days(date, number / 10000, number / 100 % 100, number % 100);
    if (!take_number(text, 10, 10, &number) && !take_number(text, 13, 13, &number))
        return take_year_last(text, order, date);
    number /= digits == 13 ? 1000 : 1;
    *date = (struct typed_date){.first_day = number / DAY_S,
                                .end_day = number / DAY_S + 1,
                                .time_s = (int32_t)(number % DAY_S),
                                .has_zone = true};
    return true;
}

static bool take_zone(const char **text, struct typed_date *date)
{
    char offset[CALENDAR_TEXT_SIZE];
    date->has_zone = take_word(text, "z") || take_word(text, "utc") || take_word(text, "gmt");
    const char *sign = *text + strspn(*text, " ");
    if (*sign != '+' && *sign != '-')
        return true;
    size_t size = 1 + strspn(sign + 1, DIGITS ":");
    if (size == 1 || size >= sizeof(offset))
        return true;
    snprintf(offset, sizeof(offset), "%.*s", (int)size, sign);
    *text = sign + size;
    date->has_zone = true;
    return calendar_read_zone(offset, &date->offset_s);
}

// True also if no time follows.
static bool take_time(const char **text, struct typed_date *date)
{
    const char *at = *text + strspn(*text, "T ");
    int64_t hours, minutes, seconds = 0;
    if (at == *text || !take_number(&at, 1, 2, &hours) || !take_sign(&at, ":"))
        return true;
    if (!take_number(&at, 2, 2, &minutes) ||
        (take_sign(&at, ":") && !take_number(&at, 2, 2, &seconds)))
        return false;
    if (take_sign(&at, "."))
        at += strspn(at, DIGITS);
    if (take_word(&at, "am"))
        hours %= 12;
    else if (take_word(&at, "pm"))
        hours = hours % 12 + 12;
    date->time_s = (int32_t)(hours * 3600 + minutes * 60 + seconds);
    *text = at;
    return hours < 24 && minutes < 60 && seconds < 60 && take_zone(text, date);
}

size_t typed_date_read(const char *text, enum date_order order, struct typed_date *date)
{
    const char *at = text;
    *date = (struct typed_date){};
    if (!take_days(&at, order, date) || !take_time(&at, date) ||
        strspn(at, DIGITS LETTERS ".:/-") > 0)
        return 0;
    return (size_t)(at - text);
}
