// Allocation: a failure ends the program, so it runs in a child process here.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "tests/support/unit.h"

UNIT_TEST(new_memory_is_zeroed)
{
    const uint8_t zeros[64] = {};
    uint8_t *memory = memory_new(4, 16);
    assert_memory_equal(memory, zeros, sizeof zeros);
    free(memory);
    free(memory_new(0, 16));
}

UNIT_TEST(compiler_knows_the_size_of_each_allocation)
{
    volatile size_t count = 3;
    uint32_t *made = memory_new(count, sizeof *made), *copy = memory_copy(made, 8);
    uint32_t *resized = memory_resize(nullptr, count, 5);
    assert_int_equal(__builtin_dynamic_object_size(made, 0), 12);
    assert_int_equal(__builtin_dynamic_object_size(copy, 0), 8);
    assert_int_equal(__builtin_dynamic_object_size(resized, 0), 15);
    free(made);
    free(copy);
    free(resized);
}

UNIT_TEST(full_array_doubles_and_keeps_its_elements)
{
    uint32_t *array = nullptr;
    size_t capacity = 0;
    for (uint32_t i = 0; i < 1000; i++) {
        array = memory_grow(array, i, &capacity, sizeof *array);
        array[i] = i;
    }
    assert_int_equal(capacity, 1024);
    for (uint32_t i = 0; i < 1000; i++)
        assert_int_equal(array[i], i);
    free(array);
}

UNIT_TEST(array_whose_size_overflows_ends_the_program)
{
    volatile size_t count = SIZE_MAX / 8; // the compiler would refuse a constant
    pid_t child = fork();
    if (child == 0) {
        signal(SIGABRT, SIG_DFL);
        if (freopen("/dev/null", "w", stderr) != nullptr)
            free(memory_resize(nullptr, count, 16));
        _exit(0);
    }
    int status = 0;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
}
