// Named time zones from the system's tzdata, compared with the C library.
#include "node/io/zone_file.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "node/base/text/calendar.h"
#include "node/config/values/text_file.h"
#include "tests/support/unit.h"

#define DATABASE "/usr/share/zoneinfo"
#define DAY_S    INT64_C(86400)

static void read_zone(const char *name, struct zone *zone)
{
    struct error error;
    if (!zone_file_read(name, zone, &error))
        fail_msg("%s", error.text);
}

static int32_t offset_of_library(int64_t seconds)
{
    const time_t at = seconds;
    struct tm local;
    assert_non_null(localtime_r(&at, &local));
    return (int32_t)local.tm_gmtoff;
}

// Every third week, and the two seconds around each change between those.
static void compare_years(const struct zone *zone, int64_t first_year, int64_t end_year)
{
    int64_t end = calendar_day_of(end_year, 1, 1) * DAY_S;
    for (int64_t at = calendar_day_of(first_year, 1, 1) * DAY_S; at < end; at += 21 * DAY_S) {
        int64_t before = at, after = at + 21 * DAY_S;
        int32_t offset_s = offset_of_library(at);
        bool has_change = offset_of_library(after) != offset_s;
        while (has_change && after - before > 1) {
            int64_t middle = (before + after) / 2;
            *(offset_of_library(middle) == offset_s ? &before : &after) = middle;
        }
        if (zone_offset(zone, before) != offset_s ||
            zone_offset(zone, after) != offset_of_library(after))
            fail_msg("%s at %lld", zone->name, (long long)after);
    }
}

// Files list changes up to 2037 or 2087 at most; the rule of their footer gives the later ones.
UNIT_TEST(every_zone_agrees_with_the_c_library_also_after_its_last_change)
{
    FILE *table = fopen(DATABASE "/zone1970.tab", "re");
    char line[400];
    size_t count = 0;
    assert_non_null(table);
    while (fgets(line, sizeof(line), table) != nullptr) {
        struct zone zone;
        if (line[0] == '#')
            continue;
        char *name = strchr(strchr(line, '\t') + 1, '\t') + 1;
        name[strcspn(name, "\t\n")] = '\0';
        read_zone(name, &zone);
        setenv("TZ", name, 1);
        tzset();
        compare_years(&zone, 2009, 2042);
        compare_years(&zone, 2095, 2102);
        count++;
    }
    fclose(table);
    assert_true(count > 300);
}

UNIT_TEST(name_is_read_in_any_letter_case_and_an_offset_as_before)
{
    static const char *const cases[][2] = {
        {"europe/LONDON", "Europe/London"},
        {"america/new york", "America/New_York"},
        {"america/argentina/buenos_aires", "America/Argentina/Buenos_Aires"},
        {"etc/gmt+5", "Etc/GMT+5"},
        {"utc", "UTC"},
        {"+0530", "UTC+05:30"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct zone zone;
        read_zone(cases[i][0], &zone);
        assert_string_equal(zone.name, cases[i][1]);
    }
}

static void assert_refused(const char *name, const char *reason)
{
    struct zone zone;
    struct error error;
    if (zone_file_read(name, &zone, &error) || strstr(error.text, reason) == nullptr)
        fail_msg("%s", name);
}

UNIT_TEST(name_is_never_a_path)
{
    static const char *const names[] = {
        DATABASE "/Europe/London",
        "../zoneinfo/Europe/London",
        "Europe/../Europe/London",
        "./Europe/London",
        "Europe//London",
        "Europe/London/",
        ":Europe/London",
        "Europe",
        "localtime",
        "zone.tab",
        "right/Europe/London",
        "Europe/Atlantis",
        "+15",
    };
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        assert_refused(names[i], "not a known time zone");
}

UNIT_TEST(missing_database_is_named_and_offsets_still_work)
{
    struct zone zone;
    setenv("TZDIR", DATABASE "/none", 1);
    assert_refused("Europe/London", "install the package tzdata");
    read_zone("+01:00", &zone);
    unsetenv("TZDIR");
    assert_int_equal(zone_offset(&zone, 0), 3600);
}

UNIT_TEST(shortened_file_is_refused)
{
    struct zone zone;
    struct error wrong;
    struct buffer file = buffer_init(100000);
    assert_true(text_file_read_bytes(DATABASE "/Europe/London", 100000, &file, &wrong));
    assert_true(zone_decode(&zone, file.data, file.size));
    for (size_t size = 0; size < file.size; size++)
        assert_false(zone_decode(&zone, file.data, size));
    buffer_clear(&file);
}

int main(void)
{
    unsetenv("TZDIR");
    return unit_run("tests", nullptr);
}
