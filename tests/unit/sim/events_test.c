#include "tests/sim/events.h"
#include "tests/sim/random.h"
#include "tests/support/unit.h"

#define ROUNDS   20000
#define DAY_US   86400000000
#define HALF_SEC 500000

static void push_at(struct events *events, int64_t at_us, uint32_t host)
{
    events_push(events, (struct event){.at_us = at_us, .host = host});
}

UNIT_TEST(events_of_one_time_come_in_the_order_they_were_pushed)
{
    struct events events = {};
    for (uint32_t i = 0; i < 100; i++)
        push_at(&events, 1000, i);
    for (uint32_t i = 0; i < 100; i++)
        assert_int_equal(events_pop(&events).host, i);
    assert_null(events_first(&events));
    events_clear(&events);
}

// Microseconds, milliseconds, seconds or days ahead: in the slot of now, in another, in none.
static int64_t some_delay(struct random *random)
{
    static const uint64_t spans[] = {1, 100, 30000, HALF_SEC, 3 * HALF_SEC, 40 * (uint64_t)DAY_US};
    uint64_t span = spans[random_below(random, sizeof spans / sizeof spans[0])];
    return (int64_t)random_below(random, span);
}

UNIT_TEST(nothing_comes_before_its_time_or_after)
{
    struct events events = {};
    struct random random;
    int64_t now_us = 0;
    uint64_t last = 0;
    size_t popped = 0;
    random_init(&random, 7, 0);
    for (size_t i = 0; i < ROUNDS; i++) {
        push_at(&events, now_us + some_delay(&random), 0);
        push_at(&events, now_us + some_delay(&random), 0);
        struct event event = events_pop(&events);
        popped++;
        assert_true(event.at_us > now_us || (event.at_us == now_us && event.number >= last));
        now_us = event.at_us;
        last = event.number;
    }
    while (events_first(&events) != nullptr) {
        struct event event = events_pop(&events);
        popped++;
        assert_true(event.at_us > now_us || (event.at_us == now_us && event.number > last));
        now_us = event.at_us;
        last = event.number;
    }
    assert_int_equal(popped, 2 * ROUNDS);
    events_clear(&events);
}
