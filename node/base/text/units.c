#include "node/base/text/units.h"
#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/text/typed_price.h"

#define AMOUNT_UNITS_MAX (INT64_C(1) << 53)

static const char prefixes[] = "kMGTPEZY";

// Three significant digits and a unit prefix; 999.6 becomes 1.00 of the next prefix.
static void write_scaled(double value, const char *unit, char out[UNITS_TEXT_SIZE])
{
    if (value < 0.995 && value != 0) {
        snprintf(out, UNITS_TEXT_SIZE, "%.3g%s%s", value, unit[0] == '\0' ? "" : " ", unit);
        return;
    }
    size_t prefix = 0;
    while (value >= 999.5 && prefix < strlen(prefixes)) {
        value /= 1000;
        prefix++;
    }
    int decimals = value >= 99.95 || (prefix == 0 && value == floor(value)) ? 0
                   : value >= 9.995                                         ? 1
                                                                            : 2;
    char letter[2] = {prefix == 0 ? '\0' : prefixes[prefix - 1], '\0'};
    snprintf(out, UNITS_TEXT_SIZE, "%.*f%s%s%s", decimals, value, unit[0] == '\0' ? "" : " ",
             letter, unit);
}

void units_hashrate(double hashes_per_second, char out[UNITS_TEXT_SIZE])
{
    if (!(hashes_per_second > 0) || !isfinite(hashes_per_second))
        snprintf(out, UNITS_TEXT_SIZE, "-");
    else
        write_scaled(hashes_per_second, "H/s", out);
}

void units_count(double count, char out[UNITS_TEXT_SIZE])
{
    if (!(count >= 0) || !isfinite(count))
        snprintf(out, UNITS_TEXT_SIZE, "-");
    else
        write_scaled(count, "", out);
}

void units_duration(int64_t seconds, char out[UNITS_TEXT_SIZE])
{
    if (seconds < 0)
        seconds = 0;
    if (seconds < 60)
        snprintf(out, UNITS_TEXT_SIZE, "%" PRId64 " s", seconds);
    else if (seconds < 3600)
        snprintf(out, UNITS_TEXT_SIZE, "%" PRId64 " min", seconds / 60);
    else if (seconds < 86400)
        snprintf(out, UNITS_TEXT_SIZE, "%" PRId64 " h %" PRId64 " min", seconds / 3600,
                 seconds / 60 % 60);
    else
        snprintf(out, UNITS_TEXT_SIZE, "%" PRId64 " d %" PRId64 " h", seconds / 86400,
                 seconds / 3600 % 24);
}

void units_progress(int64_t done_percent, int64_t remaining_s, char out[UNITS_PROGRESS_SIZE])
{
    char duration[UNITS_TEXT_SIZE];
    if (remaining_s < 0) {
        snprintf(out, UNITS_PROGRESS_SIZE, "%" PRId64 " %% done", done_percent);
        return;
    }
    units_duration(remaining_s, duration);
    snprintf(out, UNITS_PROGRESS_SIZE, "%" PRId64 " %% done, about %s left", done_percent,
             duration);
}

void units_ago(int64_t now_s, int64_t then_s, char out[UNITS_TEXT_SIZE])
{
    char duration[UNITS_TEXT_SIZE];
    bool is_ahead = then_s > now_s;
    units_duration(is_ahead ? then_s - now_s : now_s - then_s, duration);
    if (then_s == 0)
        snprintf(out, UNITS_TEXT_SIZE, "never");
    else
        snprintf(out, UNITS_TEXT_SIZE, "%s%.40s%s", is_ahead ? "in " : "", duration,
                 is_ahead ? "" : " ago");
}

void units_coins(uint64_t sats, char out[UNITS_TEXT_SIZE])
{
    snprintf(out, UNITS_TEXT_SIZE, "%" PRIu64 ".%08" PRIu64, sats / 100000000, sats % 100000000);
}

// The value with `digits` significant digits and at most `decimals_max` decimals.
static void write_rounded(double value, int digits, int decimals_max, char out[UNITS_TEXT_SIZE])
{
    snprintf(out, UNITS_TEXT_SIZE, "%.*e", digits - 1, value);
    long decimals = digits - 1 - strtol(strchr(out, 'e') + 1, nullptr, 10);
    double rounded = decimals < 0 ? strtod(out, nullptr) : value;
    snprintf(out, UNITS_TEXT_SIZE, "%.*f", (int)fmax(0, fmin((double)decimals, decimals_max)),
             rounded);
}

void units_coins_estimate(double sats, char out[UNITS_TEXT_SIZE])
{
    if (!(sats >= 0) || !isfinite(sats))
        snprintf(out, UNITS_TEXT_SIZE, "-");
    else if (sats < 0.5)
        snprintf(out, UNITS_TEXT_SIZE, "%s", sats == 0 ? "0" : "under 0.00000001");
    else
        write_rounded(sats / 1e8, 4, 8, out);
}

void units_percent(double part, char out[UNITS_TEXT_SIZE])
{
    double percent = 100 * part;
    int decimals = percent == 0 || percent >= 99.95 ? 0
                   : percent >= 9.995               ? 1
                   : percent >= 0.0995              ? 2
                                                    : 3;
    if (percent > 0 && percent < 0.0005)
        snprintf(out, UNITS_TEXT_SIZE, "under 0.001 %%");
    else
        snprintf(out, UNITS_TEXT_SIZE, "%.*f %%", decimals, percent);
}

void units_average(double seconds, char out[UNITS_TEXT_SIZE])
{
    static const struct {
        const char *word;
        double seconds, next; // from this number on, the next unit is used
    } units[] = {{"second", 1, 120}, {"minute", 60, 120},    {"hour", 3600, 48},
                 {"day", 86400, 60}, {"month", 2629800, 24}, {"year", 31557600, INFINITY}};
    char number[UNITS_TEXT_SIZE];
    if (!(seconds >= 1) || !isfinite(seconds)) {
        snprintf(out, UNITS_TEXT_SIZE, seconds >= 0 && seconds < 1 ? "under a second" : "-");
        return;
    }
    size_t i = 0;
    while (seconds >= (units[i].next - 0.5) * units[i].seconds)
        i++;
    write_rounded(seconds / units[i].seconds, 3, 0, number);
    snprintf(out, UNITS_TEXT_SIZE, "%.36s %s%s", number, units[i].word,
             strcmp(number, "1") == 0 ? "" : "s");
}

bool units_parse_amount(const char *text, int decimals, int64_t *units, struct error *wrong)
{
    char digits[TYPED_NUMBER_SIZE] = "";
    enum typed_number result = typed_price_read(text_span_of(text), digits);
    if (result == TYPED_NUMBER_COMMA_UNCLEAR)
        return typed_number_refuse(digits, wrong);
    size_t whole = strcspn(digits, ".");
    size_t given = digits[whole] == '.' ? strlen(digits + whole + 1) : 0;
    *units = 0;
    for (size_t i = 0; i < whole + (size_t)decimals && *units < AMOUNT_UNITS_MAX; i++) {
        int digit = i < whole ? digits[i] : i < whole + given ? digits[i + 1] : '0';
        *units = *units * 10 + (digit - '0');
    }
    if (result != TYPED_NUMBER_INVALID && given <= (size_t)decimals && *units < AMOUNT_UNITS_MAX)
        return true;
    return error_set(wrong,
                     "must be a number such as 1234.50, with at most %d decimals and 15 digits",
                     decimals);
}

// The factor of a unit such as "TH/s" or "t"; 0 for any other text.
static double read_hashrate_unit(struct text_span unit)
{
    static const char *const names[] = {"", "H", "H/s"};
    double factor = 1;
    for (size_t i = 0; unit.size > 0 && prefixes[i] != '\0' && factor == 1; i++) {
        if (toupper((unsigned char)unit.at[0]) != toupper(prefixes[i]))
            continue;
        factor = pow(1000, (double)i + 1);
        unit = (struct text_span){unit.at + 1, unit.size - 1};
    }
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strlen(names[i]) == unit.size && strncasecmp(unit.at, names[i], unit.size) == 0)
            return factor;
    }
    return 0;
}

bool units_parse_hashrate(const char *text, double *hashes_per_second, struct error *wrong)
{
    char digits[TYPED_NUMBER_SIZE];
    struct text_span all = plain_text_trim_item(text_span_of(text)), number = all;
    while (number.size > 0 && strchr("0123456789.,", number.at[number.size - 1]) == nullptr)
        number.size--;
    double factor = read_hashrate_unit(
        plain_text_trim((struct text_span){all.at + number.size, all.size - number.size}));
    enum typed_number result = typed_number_read(number, digits);
    if (result == TYPED_NUMBER_COMMA_UNCLEAR)
        return typed_number_refuse(digits, wrong);
    *hashes_per_second = result == TYPED_NUMBER_INVALID ? 0 : factor * strtod(digits, nullptr);
    return *hashes_per_second > 0 ||
           error_set(wrong, "must be a number above 0 with its unit, such as 1.2 GH/s or 500T");
}

bool units_parse_duration(const char *text, int64_t *seconds)
{
    static const struct {
        char letter;
        int64_t seconds;
    } units[] = {{'s', 1}, {'m', 60}, {'h', 3600}, {'d', 86400}};
    const int64_t most = (int64_t)3650 * 86400;
    int64_t value = 0, unit = 1;
    size_t digits = strspn(text, "0123456789");
    if (digits == 0 || digits > 9)
        return false;
    for (size_t i = 0; i < digits; i++)
        value = value * 10 + (text[i] - '0');
    if (text[digits] != '\0') {
        unit = 0;
        for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
            unit = units[i].letter == text[digits] ? units[i].seconds : unit;
    }
    if (unit == 0 || (text[digits] != '\0' && text[digits + 1] != '\0') || value == 0 ||
        value > most / unit)
        return false;
    *seconds = value * unit;
    return true;
}
