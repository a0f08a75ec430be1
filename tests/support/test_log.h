// A log that keeps its lines, for tests of log output. Other tests use log_new_silent.
#ifndef SHOAL_TESTS_SUPPORT_TEST_LOG_H
#define SHOAL_TESTS_SUPPORT_TEST_LOG_H

#include <stddef.h>
#include "node/base/telemetry/log.h"

#define TEST_LOG_SIZE (1u << 18) // the test program ends if more is logged

// Plain data, which must outlive its log.
struct test_log {
    char text[TEST_LOG_SIZE]; // all lines, with the time stamp 0
    size_t size;
    const char *last; // the last line; empty if there is none
};

// Empties `lines`, and returns a log in text form that appends to it. Free it with log_free.
struct log *test_log_new(struct test_log *lines, enum log_level level_max);
void test_log_reset(struct test_log *lines);
// The number of lines that contain this text; of all lines if it is empty.
size_t test_log_count(const struct test_log *lines, const char *part);

#endif
