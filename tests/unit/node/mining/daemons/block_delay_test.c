// The auxiliary chain, whose blocks any share can name. The scenes cover headers.
#include "node/mining/daemons/block_delay.h"
#include "tests/support/unit.h"

static void note(struct block_delay *block_delay, uint8_t id, int64_t height, int total)
{
    block_delay_note(block_delay, &(struct seen_block){{{id}}, height}, total);
}

static int follow(struct block_delay *block_delay, uint8_t height, int total)
{
    return (int)block_delay_follow(block_delay, &(struct seen_block){{{height}}, height}, nullptr,
                                   total);
}

UNIT_TEST(overlapping_delays_count_once_from_the_first_news)
{
    struct block_delay block_delay = {.count = 0};
    follow(&block_delay, 1, 0);
    note(&block_delay, 2, 2, 10);
    note(&block_delay, 2, 2, 15);
    note(&block_delay, 4, 4, 20);
    assert_int_equal(follow(&block_delay, 2, 30), 20);
    assert_int_equal(follow(&block_delay, 3, 35), 0);
    assert_int_equal(follow(&block_delay, 4, 40), 10);
}

UNIT_TEST(invented_blocks_neither_count_nor_fill_the_list_for_good)
{
    struct block_delay block_delay = {.count = 0};
    follow(&block_delay, 1, 0);
    note(&block_delay, 99, 2, 0);
    for (uint8_t id = 100; id < 200; id++)
        note(&block_delay, id, UINT32_MAX, 0);
    note(&block_delay, 2, 2, 25);
    assert_int_equal(follow(&block_delay, 2, 30), 5);
}

UNIT_TEST(time_without_a_source_does_not_count)
{
    struct block_delay block_delay = {.count = 0};
    follow(&block_delay, 1, 0);
    note(&block_delay, 2, 2, 10);
    block_delay_interrupt(&block_delay);
    note(&block_delay, 2, 2, 20);
    assert_int_equal(follow(&block_delay, 2, 30), 0);
}
