#include "node/io/net/log_output.h"
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include "node/io/net/loop.h"
#include "node/io/net/lane.h"
#include "node/base/memory.h"

#define QUEUE_SIZE_MAX (2u << 20)
#define LINE_OVERHEAD  128 // memory that a queued line takes beside its text
#define LAST_WAIT_MS   3000
#define CRASH_WAIT_MS  200

struct log_output {
    struct log *log;
    struct net_lane *lane;
    atomic_size_t queued_count;
    atomic_uint_fast64_t refused_count; // lines that came after the queued ones and did not fit
    atomic_uint_fast64_t dropped_count; // lines refused or not written, since the start
    // The following fields are used by the lane's thread only.
    uint64_t unreported_count; // of dropped lines
    int file;
    struct log *reports; // reports dropped lines; writes to the file directly
    bool is_reported;
    bool is_torn; // the file ends in the middle of a line
};

struct queued_line {
    struct log_output *output;
    uint64_t refused_before; // lines missing between the previous one and this one
    size_t size;
    char text[] __attribute__((counted_by(size)));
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
static bool write_line(struct log_output *output, const char *line, size_t size)
{
    if (output->is_torn && !write_bytes_out(output->file, "\n", 1, &output->is_torn))
        return false;
    return write_bytes_out(output->file, line, size, &output->is_torn);
}

static void write_report(void *context, enum log_level, const char *line, size_t size)
{
    struct log_output *output = context;
    output->is_reported = write_line(output, line, size);
}

// A report that cannot be written is repeated with the next line.
static void report_dropped(struct log_output *output, uint64_t count)
{
    output->unreported_count += count;
    if (output->unreported_count == 0)
        return;
    log_event(output->reports, LOG_WARN, "log", "log lines dropped, output was blocked",
              LOG_U64("count", output->unreported_count));
    if (output->is_reported)
        output->unreported_count = 0;
}

static void write_queued(void *data, struct net_call *)
{
    const struct queued_line *line = data;
    struct log_output *output = line->output;
    report_dropped(output, line->refused_before);
    if (!write_line(output, line->text, line->size)) {
        output->unreported_count++;
        atomic_fetch_add(&output->dropped_count, 1);
    }
    if (atomic_fetch_sub(&output->queued_count, 1) == 1)
        report_dropped(output, atomic_exchange(&output->refused_count, 0));
}

// Delays a crash, so that the lane's thread can write the last lines. The signal then has its
// default effect.
static void on_crash(int number)
{
    struct timespec wait = {.tv_nsec = CRASH_WAIT_MS * 1000000L};
    nanosleep(&wait, nullptr);
    raise(number);
}

static bool queue_line(struct log_output *output, const char *text, size_t size)
{
    struct queued_line *line = memory_new(1, sizeof(*line) + size);
    *line = (struct queued_line){output, atomic_exchange(&output->refused_count, 0), size};
    memcpy(line->text, text, size);
    const struct net_task task = {
        .run = write_queued, .free_data = free, .data = line, .load = size + LINE_OVERHEAD};
    atomic_fetch_add(&output->queued_count, 1);
    if (net_lane_submit(output->lane, &task))
        return true;
    atomic_fetch_sub(&output->queued_count, 1);
    atomic_fetch_add(&output->refused_count, line->refused_before);
    free(line);
    return false;
}

static void put_line(void *context, enum log_level, const char *line, size_t size)
{
    struct log_output *output = context;
    // After a refusal the queue drains first, so that the log has one gap instead of many.
    bool is_draining =
        atomic_load(&output->refused_count) > 0 && atomic_load(&output->queued_count) > 0;
    if (!is_draining && queue_line(output, line, size))
        return;
    atomic_fetch_add(&output->refused_count, 1);
    atomic_fetch_add(&output->dropped_count, 1);
}

struct log_output *log_output_new(int file, enum log_level level_max, enum log_form form)
{
    struct log_output *output = memory_new(1, sizeof(*output));
    output->file = file;
    output->log = log_new(level_max, form, put_line, net_wall_clock, output);
    output->reports = log_new(LOG_DEBUG, form, write_report, net_wall_clock, output);
    output->lane =
        net_lane_new(&(struct net_lane_options){.load_max = QUEUE_SIZE_MAX, .is_batched = true});
    static const int faults[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        struct sigaction before, waiting = {.sa_handler = on_crash, .sa_flags = (int)SA_RESETHAND};
        // Keep the handler of a sanitizer.
        if (sigaction(faults[i], nullptr, &before) == 0 && before.sa_handler == SIG_DFL)
            sigaction(faults[i], &waiting, nullptr);
    }
    return output;
}

struct log *log_output_log(const struct log_output *output)
{
    return output->log;
}

uint64_t log_output_dropped(const struct log_output *output)
{
    return atomic_load(&output->dropped_count);
}

void log_output_free(struct log_output *output)
{
    if (output == nullptr)
        return;
    (void)net_lane_wait(output->lane, LAST_WAIT_MS);
    if (!net_lane_free(output->lane, 0)) // a blocked thread still uses the output
        return;
    log_free(output->log);
    log_free(output->reports);
    free(output);
}
