#include "node/base/collections/ring.h"
#include <stdlib.h>
#include "tests/support/unit.h"

UNIT_TEST(items_leave_in_the_order_of_their_arrival)
{
    int items[3];
    struct ring ring = {};
    items[ring_push(&ring, 3)] = 0;
    for (int i = 1; i < 10; i++) {
        items[ring_push(&ring, 3)] = i;
        assert_int_equal(items[ring_pop(&ring, 3)], i - 1);
        assert_int_equal(ring.count, 1);
    }
}

UNIT_TEST(full_ring_keeps_the_latest_items)
{
    int items[3];
    struct ring ring = {};
    for (int i = 0; i < 8; i++)
        items[ring_push(&ring, 3)] = i;
    assert_int_equal(ring.count, 3);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(items[ring_at(&ring, i, 3)], 5 + i);
        assert_int_equal(items[ring_from_newest(&ring, i, 3)], 7 - i);
    }
}

UNIT_TEST(growing_keeps_the_order_of_items_that_wrap_around)
{
    int *items = nullptr, next_out = 0;
    size_t capacity = 0;
    struct ring ring = {};
    for (int i = 0; i < 300; i++) {
        if (ring.count == capacity)
            items = ring_grow(&ring, items, &capacity, sizeof(*items));
        items[ring_push(&ring, capacity)] = i;
        if (i % 3 == 0)
            assert_int_equal(items[ring_pop(&ring, capacity)], next_out++);
    }
    while (ring.count > 0)
        assert_int_equal(items[ring_pop(&ring, capacity)], next_out++);
    assert_int_equal(next_out, 300);
    free(items);
}
