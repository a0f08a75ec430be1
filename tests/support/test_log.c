#include "tests/support/test_log.h"
#include <assert.h>
#include <string.h>

static void keep_line(void *context, enum log_level, const char *line, size_t size)
{
    struct test_log *lines = context;
    assert(size < sizeof(lines->text) - lines->size);
    lines->last = memcpy(lines->text + lines->size, line, size);
    lines->size += size;
    lines->text[lines->size] = '\0';
}

static struct wall_time time_zero(void *)
{
    return (struct wall_time){};
}

struct log *test_log_new(struct test_log *lines, enum log_level level_max)
{
    test_log_reset(lines);
    return log_new(level_max, LOG_FORM_TEXT, keep_line, time_zero, lines);
}

void test_log_reset(struct test_log *lines)
{
    lines->text[0] = '\0';
    lines->size = 0;
    lines->last = lines->text;
}

size_t test_log_count(const struct test_log *lines, const char *part)
{
    size_t count = 0;
    for (const char *line = lines->text; *line != '\0';) {
        const char *next = strchr(line, '\n') + 1;
        count += memmem(line, (size_t)(next - line), part, strlen(part)) != nullptr ? 1 : 0;
        line = next;
    }
    return count;
}
