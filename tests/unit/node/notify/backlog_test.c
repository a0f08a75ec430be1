// Events wait, and leave one address at a time.
#include "node/notify/backlog.h"
#include "tests/unit/node/notify/small_farm.h"

static void each_address_gets_its_facts_together_and_the_oldest_event_comes_first(void **state)
{
    (void)state;
    static struct farm farm;
    struct notify_backlog backlog = {NULL};
    const struct notify_fact facts[] = {{.payout = maker_script(1)},
                                        {.payout = maker_script(2)},
                                        {.payout = maker_script(1)},
                                        {.payout.size = 0}};
    backlog_add(&backlog, &(struct notify_event){.kind = "none", .facts = &facts[3], .count = 1});
    assert_null(backlog.first);
    backlog_add(&backlog, &(struct notify_event){.kind = "first", .facts = facts, .count = 4});
    backlog_add(&backlog, &(struct notify_event){.kind = "second", .facts = facts, .count = 1});
    backlog_take(&backlog, 1, farm_happened, &farm);
    farm_expect(&farm, "first", 2);
    backlog_take(&backlog, 1, farm_happened, &farm);
    farm_expect(&farm, "first", 1);
    backlog_take(&backlog, 9, farm_happened, &farm);
    farm_expect(&farm, "second", 1);
    assert_null(backlog.first);
}

static void large_event_is_taken_over_and_grouped_in_steps(void **state)
{
    (void)state;
    static struct farm farm;
    struct notify_backlog backlog = {NULL};
    const size_t count = 3 * BACKLOG_FACTS_AT_ONCE;
    struct notify_fact *facts = calloc(count, sizeof(*facts));
    for (uint32_t i = 0; i < count; i++)
        facts[i].payout = maker_script(1 + i % 3);
    backlog_add(&backlog, &(struct notify_event){
                              .kind = "away", .facts = facts, .count = count, .array = &facts});
    assert_null(facts);
    for (int i = 0; i < 3; i++)
        backlog_take(&backlog, 9, farm_happened, &farm);
    assert_int_equal(farm.events_count, 0);
    for (int i = 0; i < 3; i++) {
        backlog_take(&backlog, 9, farm_happened, &farm);
        farm_expect(&farm, "away", BACKLOG_FACTS_AT_ONCE);
    }
    assert_null(backlog.first);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_address_gets_its_facts_together_and_the_oldest_event_comes_first),
        cmocka_unit_test(large_event_is_taken_over_and_grouped_in_steps),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
