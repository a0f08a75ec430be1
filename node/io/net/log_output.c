#include "node/io/net/log_output.h"
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include "node/io/net/loop.h"
#include "node/io/net/writer.h"
#include "node/base/memory.h"

#define QUEUE_SIZE_MAX (1u << 20)
#define LAST_WAIT_MS   3000
#define CRASH_WAIT_MS  200

struct log_output {
    struct log *log;
    struct net_writer *writer;
    // The following fields are used by the writer's thread only.
    int file;
    struct log *reports; // reports dropped lines; writes to the file directly
    bool is_reported;
    bool is_torn; // the file ends in the middle of a line
};

static bool write_bytes_out(int file, const char *bytes, size_t size, bool *is_torn)
{
    while (size > 0) {
        ssize_t written = write(file, bytes, size);
        if (written < 0 && errno == EINTR)
            continue;
        // Another process that shares the descriptor may have made it non-blocking.
        if (written < 0 && errno == EAGAIN) {
            struct pollfd ready = {.fd = file, .events = POLLOUT};
            poll(&ready, 1, -1);
            continue;
        }
        if (written <= 0)
            return false;
        bytes += written;
        size -= (size_t)written;
        *is_torn = size > 0;
    }
    return true;
}

// Writes a line with one call, so that lines of several processes on one terminal do not mix.
static bool write_line(void *context, const void *line, size_t size)
{
    struct log_output *output = context;
    if (output->is_torn && !write_bytes_out(output->file, "\n", 1, &output->is_torn))
        return false;
    return write_bytes_out(output->file, line, size, &output->is_torn);
}

static void write_report(void *context, enum log_level level, const char *line, size_t size)
{
    struct log_output *output = context;
    (void)level;
    output->is_reported = write_line(output, line, size);
}

static bool report_dropped(void *context, uint64_t count)
{
    struct log_output *output = context;
    log_event(output->reports, LOG_WARN, "log", "log lines dropped, output was blocked",
              LOG_U64("count", count));
    return output->is_reported;
}

// The writer's thread continues during the wait. The signal then has its default effect.
static void on_crash(int number)
{
    struct timespec wait = {.tv_nsec = CRASH_WAIT_MS * 1000000L};
    nanosleep(&wait, NULL);
    raise(number);
}

static void put_line(void *context, enum log_level level, const char *line, size_t size)
{
    struct log_output *output = context;
    (void)level;
    // The writer counts and reports dropped lines.
    (void)net_writer_put(output->writer, write_line, output, line, size);
}

struct log_output *log_output_new(int file, enum log_level level_max, enum log_form form)
{
    struct log_output *output = memory_new(1, sizeof(*output));
    struct net_writer_options options = {
        .queue_size_max = QUEUE_SIZE_MAX, .report = report_dropped, .context = output};
    output->file = file;
    output->log = log_new(level_max, form, put_line, net_wall_clock, output);
    output->reports = log_new(LOG_DEBUG, form, write_report, net_wall_clock, output);
    output->writer = net_writer_new(&options);
    if (output->writer == NULL) {
        log_output_free(output);
        return NULL;
    }
    static const int faults[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        struct sigaction before, waiting = {.sa_handler = on_crash, .sa_flags = (int)SA_RESETHAND};
        // Keep the handler of a sanitizer.
        if (sigaction(faults[i], NULL, &before) == 0 && before.sa_handler == SIG_DFL)
            sigaction(faults[i], &waiting, NULL);
    }
    return output;
}

struct log *log_output_log(const struct log_output *output)
{
    return output->log;
}

uint64_t log_output_dropped(const struct log_output *output)
{
    return net_writer_dropped(output->writer);
}

void log_output_free(struct log_output *output)
{
    // A blocked thread still uses the output.
    if (output == NULL || !net_writer_free(output->writer, LAST_WAIT_MS))
        return;
    log_free(output->log);
    log_free(output->reports);
    free(output);
}
