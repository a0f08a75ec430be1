// Events wait, and leave one address at a time.
#include "node/notify/messages/backlog.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

struct reading {
    struct farm farm;
    size_t facts; // that came alone
};

static void count_fact(void *context, const struct notify_event *event)
{
    struct reading *reading = context;
    assert_int_equal(event->count, 1);
    reading->facts++;
}

static void note_address(void *context, const struct notify_event *event)
{
    struct reading *reading = context;
    farm_happened(&reading->farm, event);
}

static void take(struct notify_backlog *backlog, size_t addresses_max, struct reading *reading)
{
    backlog_take(backlog, addresses_max,
                 &(struct backlog_readers){count_fact, note_address, reading});
}

UNIT_TEST(each_address_gets_its_facts_together_and_the_oldest_event_comes_first)
{
    static struct reading reading;
    struct notify_backlog backlog = {nullptr};
    const struct notify_fact facts[] = {{.payout = maker_script(1)},
                                        {.payout = maker_script(2)},
                                        {.payout = maker_script(1)},
                                        {.payout.size = 0}};
    backlog_add(&backlog, &(struct notify_event){.kind = "none", .facts = &facts[3], .count = 1});
    assert_null(backlog.first);
    backlog_add(&backlog, &(struct notify_event){.kind = "first", .facts = facts, .count = 4});
    backlog_add(&backlog, &(struct notify_event){.kind = "second", .facts = facts, .count = 1});
    take(&backlog, 1, &reading);
    farm_expect(&reading.farm, "first", 2);
    take(&backlog, 1, &reading);
    farm_expect(&reading.farm, "first", 1);
    take(&backlog, 9, &reading);
    farm_expect(&reading.farm, "second", 1);
    assert_int_equal(reading.facts, 4);
    assert_null(backlog.first);
}

static struct notify_fact read_fact(const void *, size_t i)
{
    return (struct notify_fact){.payout = maker_script(i % 3 == 0 ? 1 : 2)};
}

UNIT_TEST(large_event_is_read_and_grouped_in_steps)
{
    static struct reading reading;
    struct notify_backlog backlog = {nullptr};
    const size_t count = 3 * BACKLOG_FACTS_AT_ONCE;
    const struct notify_fact first = read_fact(nullptr, 0);
    backlog_add(&backlog, &(struct notify_event){.kind = "away",
                                                 .facts = &first,
                                                 .count = 1,
                                                 .folded_count = count - 1,
                                                 .all.read = read_fact});
    for (size_t i = 1; i <= 3; i++) {
        take(&backlog, 9, &reading);
        assert_int_equal(reading.facts, i * BACKLOG_FACTS_AT_ONCE);
    }
    assert_int_equal(reading.farm.events_count, 0);
    take(&backlog, 9, &reading);
    farm_expect(&reading.farm, "away", count / 3);
    take(&backlog, 9, &reading);
    assert_int_equal(reading.farm.events_count, 0);
    take(&backlog, 9, &reading);
    farm_expect(&reading.farm, "away", 2 * count / 3);
    assert_null(backlog.first);
}
