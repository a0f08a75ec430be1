// world_test [SCENE [TEST]]: runs the tests of scenes/*/SCENE_test.c, or of all scenes. TEST may
// contain "*". WORLD_SEED selects another run, and WORLD_LOG=1 prints every line that a node logs.
// With WORLD_STRATUM=standard or extended, miners use that kind of channel of Stratum V2.
//
// A test that has failed leaves its world in an unknown state, so the program ends after it.
#include <fnmatch.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/support/test_folder.h"
#include "tests/world/actors/rig.h"
#include "tests/world/io/internal.h"

#define TESTS_MAX      2048
#define LOG_TAIL_LINES 25

struct scene_test {
    char scene[64];
    const char *name;
    void (*run)(struct world *world);
    const char *why_v1; // nullptr: it runs with each protocol
};

static struct scene_test tests[TESTS_MAX];
static size_t tests_count;
static uint64_t seed = 1;
static struct test_folder folder;

void world_register(const char *file, const char *name, void (*test)(struct world *world),
                    const char *why_v1)
{
    if (tests_count == TESTS_MAX)
        abort();
    struct scene_test *added = &tests[tests_count++];
    const char *base = strrchr(file, '/') + 1;
    *added = (struct scene_test){.name = name, .run = test, .why_v1 = why_v1};
    snprintf(added->scene, sizeof(added->scene), "%.*s", (int)(strlen(base) - strlen("_test.c")),
             base);
}

// on_abort calls the next one; abort() raises its signal synchronously.
// NOLINTBEGIN(bugprone-signal-handler)
static void report_failure(void)
{
    shoal_print_all(LOG_TAIL_LINES);
    fprintf(stderr, "failed after %.3f s of the world with WORLD_SEED=%llu\n",
            (double)the_world->elapsed_ms / SECOND, (unsigned long long)seed);
    test_folder_remove(&folder);
}
// NOLINTEND(bugprone-signal-handler)

static struct world *begin_world(void)
{
    folder = test_folder_new_in_memory();
    return world_new(seed, folder.path);
}

static void end_world(struct world *world)
{
    world_free(world);
    test_folder_remove(&folder);
}

struct world *world_begin_again(struct world *world)
{
    end_world(world);
    return begin_world();
}

static void run_in_world(void **state)
{
    const struct scene_test *test = *state;
    test->run(begin_world());
    end_world(the_world);
}

// For a failed assert() of the product; cmocka catches the other signals.
static void on_abort(int)
{
    alarm(10); // the report can block if the heap is damaged
    if (the_world != nullptr)
        report_failure();
}

int main(int argc, char **argv)
{
    size_t run_count = 0;
    const char *chosen_seed = getenv("WORLD_SEED");
    if (chosen_seed != nullptr)
        seed = strtoull(chosen_seed, nullptr, 10);
    world_clean_environment();
    signal(SIGABRT, on_abort);
    if (sodium_init() < 0)
        return EXIT_FAILURE;
    for (size_t i = 0; i < tests_count; i++) {
        struct scene_test *test = &tests[i];
        if ((argc > 1 && strcmp(argv[1], test->scene) != 0) ||
            (argc > 2 && fnmatch(argv[2], test->name, 0) != 0))
            continue;
        const struct CMUnitTest group[] = {
            {.name = test->name, .test_func = run_in_world, .initial_state = test}};
        run_count++;
        if (rig_protocol_of_run() != RIG_V1 && test->why_v1 != nullptr) {
            printf("%s is only for Stratum V1: %s\n", test->name, test->why_v1);
            continue;
        }
        if (cmocka_run_group_tests_name(test->scene, group, nullptr, nullptr) == 0)
            continue;
        fflush(stdout);
        if (the_world != nullptr)
            report_failure();
        _exit(EXIT_FAILURE);
    }
    if (run_count == 0)
        fprintf(stderr, "no such test\n");
    return run_count > 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
