// A log whose reader pauses, and the last lines before a crash.
#include "node/io/net/log_output.h"
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include "tests/support/unit.h"

#define LINES_COUNT 40000 // more than a pipe and the queue hold

static void write_lines(struct log *log, uint64_t count)
{
    for (uint64_t i = 0; i < count; i++)
        log_event(log, LOG_INFO, "test", "a line that is long enough to fill a queue of 2 MiB",
                  LOG_U64("number", i));
}

// The number after `name` in a line.
static uint64_t field_of(const char *line, const char *name)
{
    const char *at = strstr(line, name);
    assert_non_null(at);
    return strtoull(at + strlen(name), nullptr, 10);
}

// Reads numbered lines up to `count` in order. If some are missing, a line must report their
// number.
static uint64_t read_lines(FILE *reader, uint64_t count)
{
    char line[512];
    uint64_t dropped = 0;
    for (uint64_t next = 0; next < count;) {
        assert_non_null(fgets(line, sizeof(line), reader));
        if (strstr(line, "log lines dropped") == nullptr) {
            assert_int_equal(field_of(line, "number="), next);
            next++;
            continue;
        }
        dropped += field_of(line, "count=");
        next += field_of(line, "count=");
    }
    return dropped;
}

UNIT_TEST(unread_pipe_does_not_block_logging)
{
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    struct log_output *output = log_output_new(ends[1], LOG_INFO, LOG_FORM_TEXT);
    write_lines(log_output_log(output), LINES_COUNT);
    uint64_t dropped = log_output_dropped(output);
    assert_in_range(dropped, 1, LINES_COUNT - 1);
    FILE *reader = fdopen(ends[0], "r");
    assert_int_equal(read_lines(reader, LINES_COUNT), dropped);
    write_lines(log_output_log(output), 1);
    log_output_free(output);
    close(ends[1]);
    assert_int_equal(read_lines(reader, 1), 0);
    assert_int_equal(fgetc(reader), EOF);
    fclose(reader);
}

// A limit of the process stands for the full disk.
UNIT_TEST(lines_that_were_not_written_are_reported_once_writing_works)
{
    struct rlimit old, none;
    FILE *file = tmpfile();
    struct log_output *output = log_output_new(fileno(file), LOG_INFO, LOG_FORM_TEXT);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
    none = (struct rlimit){.rlim_max = old.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &none), 0);
    write_lines(log_output_log(output), 3);
    while (log_output_dropped(output) < 3)
        sched_yield();
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
    log_event(log_output_log(output), LOG_INFO, "test", "next", LOG_U64("number", 3));
    log_output_free(output);
    rewind(file);
    assert_int_equal(read_lines(file, 4), 3);
    fclose(file);
}

static void crash(int file)
{
    struct rlimit none = {0, 0};
    setrlimit(RLIMIT_CORE, &none);
    struct log_output *output = log_output_new(file, LOG_INFO, LOG_FORM_TEXT);
    write_lines(log_output_log(output), 100);
    abort();
}

UNIT_TEST(lines_before_a_crash_are_written)
{
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    pid_t child = fork();
    if (child == 0)
        crash(ends[1]);
    close(ends[1]);
    FILE *reader = fdopen(ends[0], "r");
    int status;
    assert_int_equal(read_lines(reader, 100), 0);
    assert_int_equal(fgetc(reader), EOF);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    fclose(reader);
}
