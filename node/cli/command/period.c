#include "node/cli/command/period.h"
#include <string.h>
#include "node/base/text/typed_date.h"
#include "node/cli/command/line.h"

// A month or year stands for its first day in --from, and for its last day in --to.
static bool read_day(const struct command_line *line, const char *option,
                     char out[CALENDAR_TEXT_SIZE])
{
    const char *text = command_line_value(line, option);
    struct typed_date date = {};
    out[0] = '\0';
    if (text == nullptr)
        return true;
    size_t size = typed_date_read(text, DATE_DAY_FIRST, &date);
    if (size == 0)
        size = typed_date_read(text, DATE_MONTH_FIRST, &date);
    bool is_day = size > 0 && text[size] == '\0' && date.time_s == 0;
    if (!is_day || date.is_ambiguous) {
        command_fail(EXIT_MISUSED, "--%s: \"%.40s\" %s: write it as 2026-12-31, 2026-12 or 2026",
                     option, text,
                     is_day ? "could begin with the day or with the month" : "is not a date");
        return false;
    }
    calendar_write_day(strcmp(option, "from") == 0 ? date.first_day : date.end_day - 1,
                       CALENDAR_DAY, out);
    return true;
}

bool command_period_read(const struct command_line *line, struct command_period *period)
{
    if (!read_day(line, "from", period->since) || !read_day(line, "to", period->until))
        return false;
    if (period->until[0] == '\0' || strcmp(period->since, period->until) <= 0)
        return true;
    command_fail(EXIT_MISUSED, "--to: %s is earlier than --from, %s", period->until, period->since);
    return false;
}

void command_period_write(const struct command_period *period, struct json_writer *request)
{
    if (period->since[0] != '\0')
        json_write_text(request, "since", period->since);
    if (period->until[0] != '\0')
        json_write_text(request, "until", period->until);
}
