// Unit tests that register themselves, and cmocka's assertions. The tests of a file run from top to
// bottom. A program needs no main function: it gets that of unit_main.c.
#ifndef SHOAL_TESTS_SUPPORT_UNIT_H
#define SHOAL_TESTS_SUPPORT_UNIT_H

#include "tests/support/assertions.h"

// Defines a test. With a fixture, `*state` is what set_up has stored there:
//     UNIT_TEST(empty_text_is_refused) { ... }
//     UNIT_TEST(new_book_is_empty, set_up, tear_down) { struct book *book = *state; ... }
#define UNIT_TEST(...) UNIT_TEST_PADDED(__VA_ARGS__, nullptr, nullptr, nullptr)
#define UNIT_TEST_PADDED(name, set_up, tear_down, ...)                                             \
    UNIT_CASES(name, {#name, name, set_up, tear_down, nullptr})

// Defines a test that runs once for each further argument, an initialiser of a struct CMUnitTest.
#define UNIT_CASES(name, ...)                                                                      \
    static void name(void **state);                                                                \
    UNIT_REGISTER(name, __VA_ARGS__)                                                               \
    static void name([[maybe_unused]] void **state)

// The tests below this line, up to the next group, share a fixture that is set up only once.
#define UNIT_GROUP(set_up, tear_down)                                                              \
    UNIT_REGISTER(set_up, {.setup_func = (set_up), .teardown_func = (tear_down)})                  \
    static_assert(1, "takes the semicolon")

// The linker collects the entries in a section; a constructor for each would slow the build. The
// section holds pointers, because compilers may pad larger objects.
#define UNIT_REGISTER(id, ...)                                                                     \
    static const struct CMUnitTest cases_of_##id[] = {__VA_ARGS__};                                \
    static const struct unit_entry *entry_of_##id __attribute__((used, section("unit_entries"))) = \
        &(const struct unit_entry){__FILE__, __LINE__, cases_of_##id,                              \
                                   sizeof(cases_of_##id) / sizeof(struct CMUnitTest)};

struct unit_entry {
    const char *file;
    int line;
    const struct CMUnitTest *cases; // without a test function, it begins a group
    size_t count;
};

// For a program with its own main function: runs all tests under this title, and returns the exit
// status. `state` is the first value of `*state` in each test that has none of its own.
int unit_run(const char *title, void *state);
// Runs only the tests of the source file whose path has this end. Fails if it has none.
int unit_run_file(const char *path);

#endif
