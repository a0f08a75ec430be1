// The auxiliary chain, whose blocks any share can name. The scenes cover headers.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "node/mining/daemons/block_delay.h"

static void note(struct lateness *lateness, uint8_t id, int64_t height, int total)
{
    lateness_note(lateness, &(struct seen_block){{{id}}, height}, total);
}

static int follow(struct lateness *lateness, uint8_t height, int total)
{
    return (int)lateness_follow(lateness, &(struct seen_block){{{height}}, height}, NULL, total);
}

static void overlapping_delays_count_once_from_the_first_news(void **state)
{
    (void)state;
    struct lateness lateness = {.count = 0};
    follow(&lateness, 1, 0);
    note(&lateness, 2, 2, 10);
    note(&lateness, 2, 2, 15);
    note(&lateness, 4, 4, 20);
    assert_int_equal(follow(&lateness, 2, 30), 20);
    assert_int_equal(follow(&lateness, 3, 35), 0);
    assert_int_equal(follow(&lateness, 4, 40), 10);
}

static void invented_blocks_neither_count_nor_fill_the_list_for_good(void **state)
{
    (void)state;
    struct lateness lateness = {.count = 0};
    follow(&lateness, 1, 0);
    note(&lateness, 99, 2, 0);
    for (uint8_t id = 100; id < 200; id++)
        note(&lateness, id, UINT32_MAX, 0);
    note(&lateness, 2, 2, 25);
    assert_int_equal(follow(&lateness, 2, 30), 5);
}

static void time_without_a_source_does_not_count(void **state)
{
    (void)state;
    struct lateness lateness = {.count = 0};
    follow(&lateness, 1, 0);
    note(&lateness, 2, 2, 10);
    lateness_interrupt(&lateness);
    note(&lateness, 2, 2, 20);
    assert_int_equal(follow(&lateness, 2, 30), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(overlapping_delays_count_once_from_the_first_news),
        cmocka_unit_test(invented_blocks_neither_count_nor_fill_the_list_for_good),
        cmocka_unit_test(time_without_a_source_does_not_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
