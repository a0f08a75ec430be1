// Runs and judges a plan in a process of its own. A crash or a hang is then a verdict like
// any other, and can be shrunk.
#ifndef SHOAL_TESTS_WORLD_SEARCH_TRIAL_H
#define SHOAL_TESTS_WORLD_SEARCH_TRIAL_H

#include <sys/types.h>
#include "tests/support/test_folder.h"
#include "tests/world/search/effects.h"

struct trial_result {
    struct judge_verdict verdict;
    struct effect_counts effects;
};

struct trial {
    uint64_t seed;
    pid_t process;
    struct test_folder folder;
    struct trial_result *result; // shared with that process
};

struct trial trial_begin(const struct plan *plan);
// Waits until one of all running trials has ended, and returns its index.
size_t trial_await_any(const struct trial *trials, size_t count);
// Waits until the trial has ended.
struct trial_result trial_end(const struct trial *trial);

#endif
