// A log that writes to a file descriptor such as standard error. Logging never blocks, even if a
// terminal is paused, a pipe is full or a disk is slow. Lines are buffered in up to 2 MiB of
// memory; further lines are dropped and their number is logged when writing works again. The flags
// of the descriptor are not changed, because other processes may share it.
#ifndef SHOAL_NODE_IO_NET_LOG_OUTPUT_H
#define SHOAL_NODE_IO_NET_LOG_OUTPUT_H

#include "node/base/telemetry/log.h"

struct log_output;

// Also installs a crash handler that gives the thread a moment to write the last lines.
struct log_output *log_output_new(int file, enum log_level level_max, enum log_form form);
struct log *log_output_log(const struct log_output *output);  // valid as long as the output
uint64_t log_output_dropped(const struct log_output *output); // lines since the start
// Writes buffered lines, waiting at most three seconds. Accepts nullptr.
void log_output_free(struct log_output *output);

#endif
