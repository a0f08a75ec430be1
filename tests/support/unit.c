#include "tests/support/unit.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define TESTS_MAX 512 // of a group; not allocated, because some tests measure the heap

// The linker defines the bounds of the section. A program without tests does not link.
extern const struct unit_entry *entries[] __asm__("__start_unit_entries");
extern const struct unit_entry *entries_end[] __asm__("__stop_unit_entries");

static bool is_above(const struct unit_entry *a, const struct unit_entry *b)
{
    return a->line < b->line && strcmp(a->file, b->file) == 0;
}

// Files are in the order of linking, but compilers may emit the entries of a file in any order.
static void sort_entries(size_t count)
{
    for (size_t i = 1; i < count; i++) {
        const struct unit_entry *entry = entries[i];
        size_t at = i;
        for (; at > 0 && is_above(entry, entries[at - 1]); at--)
            entries[at] = entries[at - 1];
        entries[at] = entry;
    }
}

static size_t entries_count(void)
{
    return ((uintptr_t)entries_end - (uintptr_t)entries) / sizeof(entries[0]);
}

static int run_entries(size_t end, const char *title, void *state)
{
    int status = EXIT_SUCCESS;
    if (sodium_init() < 0)
        return EXIT_FAILURE;
    sort_entries(end);
    for (size_t at = 0; at < end;) {
        struct CMUnitTest group = {}, tests[TESTS_MAX];
        size_t n = 0;
        if (entries[at]->cases->test_func == nullptr)
            group = *entries[at++]->cases;
        for (; at < end && entries[at]->cases->test_func != nullptr; at++) {
            for (size_t i = 0; i < entries[at]->count; i++, n++) {
                assert(n < TESTS_MAX);
                tests[n] = entries[at]->cases[i];
                // cmocka would silently replace the state of the case with that of the group.
                assert(tests[n].initial_state == nullptr || group.setup_func == nullptr);
                if (tests[n].initial_state == nullptr)
                    tests[n].initial_state = state;
            }
        }
        if (_cmocka_run_group_tests(title, tests, n, group.setup_func, group.teardown_func) != 0)
            status = EXIT_FAILURE;
    }
    return status;
}

int unit_run(const char *title, void *state)
{
    return run_entries(entries_count(), title, state);
}

int unit_run_file(const char *path)
{
    size_t kept = 0;
    for (size_t i = 0; i < entries_count(); i++) {
        const char *found = strstr(entries[i]->file, path);
        if (found != nullptr && strcmp(found, path) == 0)
            entries[kept++] = entries[i];
    }
    if (kept > 0)
        return run_entries(kept, "tests", nullptr);
    print_error("this program has no test of %s\n", path);
    return EXIT_FAILURE;
}
