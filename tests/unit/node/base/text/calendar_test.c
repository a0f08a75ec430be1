#include "node/base/text/calendar.h"
#include "tests/support/unit.h"

#define HOUR 3600

// 2026-12-31 23:30:00 UTC
#define NEW_YEARS_EVE 1798759800

static void assert_day(int64_t day, enum calendar_unit unit, const char *wanted)
{
    char text[CALENDAR_TEXT_SIZE];
    calendar_write_day(calendar_begin(day, unit), unit, text);
    assert_string_equal(text, wanted);
}

UNIT_TEST(day_month_and_year_depend_on_the_time_zone)
{
    char text[CALENDAR_TEXT_SIZE];
    assert_day(calendar_day(NEW_YEARS_EVE, 0), CALENDAR_DAY, "2026-12-31");
    assert_day(calendar_day(NEW_YEARS_EVE, 0), CALENDAR_YEAR, "2026");
    assert_day(calendar_day(NEW_YEARS_EVE, HOUR), CALENDAR_DAY, "2027-01-01");
    assert_day(calendar_day(NEW_YEARS_EVE, HOUR), CALENDAR_MONTH, "2027-01");
    calendar_write_time(NEW_YEARS_EVE, 0, text);
    assert_string_equal(text, "2026-12-31 23:30:00");
    calendar_write_time(NEW_YEARS_EVE, HOUR, text);
    assert_string_equal(text, "2027-01-01 00:30:00");
    calendar_write_time(NEW_YEARS_EVE, -11 * HOUR / 2, text);
    assert_string_equal(text, "2026-12-31 18:00:00");
    assert_int_equal(calendar_day(-1, 0), -1);
}

UNIT_TEST(leap_days_are_in_their_years)
{
    static const struct {
        const char *text;
        int64_t days; // 0: invalid
    } cases[] = {
        {"2024", 366},     {"2026", 365},     {"2100", 365},     {"2000", 366},
        {"2024-02", 29},   {"2026-02", 28},   {"2026-12", 31},   {"2024-02-29", 1},
        {"2026-02-29", 0}, {"2026-02-30", 0}, {"2026-13", 0},    {"2026-00", 0},
        {"2026-01-00", 0}, {"26-01-01", 0},   {"2026-1-1", 0},   {"2026-01-01x", 0},
        {"1969", 0},       {"", 0},           {"01.02.2026", 0}, {"2026/01/02", 0},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        int64_t first, end;
        bool is_valid = calendar_read_days(cases[i].text, &first, &end);
        if (is_valid != (cases[i].days > 0) || (is_valid && end - first != cases[i].days))
            fail_msg("%s", cases[i].text);
    }
}

UNIT_TEST(every_day_reads_back_and_follows_the_one_before)
{
    int64_t first, end, next;
    assert_true(calendar_read_days("1970-01-01", &next, &end));
    assert_int_equal(next, 0);
    for (int64_t day = 0; day < 150 * 365; day++) {
        char text[CALENDAR_TEXT_SIZE];
        calendar_write_day(day, CALENDAR_DAY, text);
        assert_true(calendar_read_days(text, &first, &end));
        assert_int_equal(first, day);
        assert_int_equal(end, day + 1);
        calendar_write_day(day, CALENDAR_MONTH, text);
        assert_true(calendar_read_days(text, &first, &end));
        assert_int_equal(first, calendar_begin(day, CALENDAR_MONTH));
        assert_true(day >= first && day < end);
    }
}

UNIT_TEST(time_zones_are_read_as_people_write_them)
{
    static const struct {
        const char *text;
        int32_t offset_s;
        const char *written; // nullptr: invalid
    } cases[] = {
        {"UTC", 0, "UTC"},
        {"z", 0, "UTC"},
        {"+00:00", 0, "UTC"},
        {"+01:00", HOUR, "UTC+01:00"},
        {" 01:00", HOUR, "UTC+01:00"}, // a plus sign in a URL
        {"UTC-3", -3 * HOUR, "UTC-03:00"},
        {"+0530", 11 * HOUR / 2, "UTC+05:30"},
        {"-09:30", -19 * HOUR / 2, "UTC-09:30"},
        {"+14", 14 * HOUR, "UTC+14:00"},
        {"+15", 0, nullptr},
        {"+1:5", 0, nullptr},
        {"+01:60", 0, nullptr},
        {"+", 0, nullptr},
        {"CET", 0, nullptr},
        {"1", 0, nullptr},
        {"+01:00x", 0, nullptr},
        {"+123", 0, nullptr},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        int32_t offset_s;
        char text[CALENDAR_TEXT_SIZE];
        if (calendar_read_zone(cases[i].text, &offset_s) != (cases[i].written != nullptr))
            fail_msg("%s", cases[i].text);
        if (cases[i].written == nullptr)
            continue;
        assert_int_equal(offset_s, cases[i].offset_s);
        calendar_write_zone(offset_s, text);
        assert_string_equal(text, cases[i].written);
    }
}
