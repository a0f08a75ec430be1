// Messages wait for their receivers: in order, with growing pauses, over a restart.
#include "node/notify/receivers/outbox.h"
#include <malloc.h>
#include "node/base/private.h"
#include "node/notify/receivers/roster.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

struct fixture {
    struct store *store;
    struct outbox *outbox;
    struct outbox_queue queue, other;
    struct now now;
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    fixture->store = store_memory_new();
    fixture->outbox = outbox_new(fixture->store);
    fixture->queue = (struct outbox_queue){.id = {{1}}, .waiting_max = 3, .pause_ms = 1000};
    fixture->other = (struct outbox_queue){.id = {{2}}, .waiting_max = 3};
    fixture->now = (struct now){{1000}, {INT64_C(1700000000000)}};
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    outbox_free(fixture->outbox);
    store_close(fixture->store);
    free(fixture);
    return 0;
}

static void add_kind(struct fixture *fixture, struct outbox_queue *queue, const char *kind,
                     const char *title)
{
    struct notify_message message = {
        .kind = notify_kind_find(kind), .at = fixture->now.wall, .sats = 5};
    snprintf(message.title, sizeof(message.title), "%s", title);
    snprintf(message.workers, sizeof(message.workers), "a\nb\n");
    outbox_add(fixture->outbox, queue, "topic", &message);
}

static void add(struct fixture *fixture, struct outbox_queue *queue, const char *title)
{
    add_kind(fixture, queue, "payment", title);
}

static void pass(struct fixture *fixture, int64_t ms)
{
    fixture->now.mono.ms += ms;
    fixture->now.wall.ms += ms;
}

static void expect(struct fixture *fixture, struct outbox_queue *queue, const char *title,
                   enum outbox_result result, int64_t wait_ms)
{
    const struct waiting_message *waiting = outbox_take(fixture->outbox, queue, fixture->now);
    if (title == nullptr) {
        assert_null(waiting);
        return;
    }
    assert_non_null(waiting);
    assert_string_equal(waiting->message.title, title);
    assert_null(outbox_take(fixture->outbox, queue, fixture->now)); // one at a time
    struct outbox_answer answer = {.result = result, .at = fixture->now.wall, .wait_ms = wait_ms};
    outbox_answered(fixture->outbox, queue, &answer, fixture->now);
}

UNIT_TEST(receivers_get_private_values_without_marks, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct notify_message message = {.kind = notify_kind_find("problem"),
                                           .title = "at " PRIVATE_BEGIN "home" PRIVATE_END,
                                           .text = "in " PRIVATE_BEGIN "Oslo" PRIVATE_END};
    outbox_add(fixture->outbox, &fixture->queue, "", &message);
    const struct waiting_message *sent =
        outbox_take(fixture->outbox, &fixture->queue, fixture->now);
    assert_string_equal(sent->message.title, "at home");
    assert_string_equal(sent->message.text, "in Oslo");
}

UNIT_TEST(messages_are_sent_in_order_with_a_pause, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "one");
    add(fixture, &fixture->queue, "two");
    add(fixture, &fixture->other, "other");
    expect(fixture, &fixture->queue, "one", OUTBOX_DELIVERED, 0);
    expect(fixture, &fixture->queue, nullptr, OUTBOX_DELIVERED, 0);
    expect(fixture, &fixture->other, "other", OUTBOX_DELIVERED, 0);
    pass(fixture, 1000);
    expect(fixture, &fixture->queue, "two", OUTBOX_REFUSED, 0);
    pass(fixture, HOUR_MS);
    expect(fixture, &fixture->queue, nullptr, OUTBOX_DELIVERED, 0);
    assert_int_equal(fixture->queue.waiting, 0);
}

// A sanitizer has a heap of its own, which this does not count.
UNIT_TEST(short_message_takes_little_memory, set_up, tear_down)
{
    struct fixture *fixture = *state;
    size_t before = mallinfo2().uordblks;
    fixture->queue.waiting_max = 100;
    for (int i = 0; i < 100; i++)
        add(fixture, &fixture->queue, "short");
    assert_in_range(mallinfo2().uordblks - before, 0, 100 * 1000);
}

UNIT_TEST(failed_message_is_repeated_at_growing_intervals, set_up, tear_down)
{
    struct fixture *fixture = *state;
    int64_t pauses_s[] = {5, 10, 20, 40, 80, 160, 320, 640, 1280, 1800, 1800};
    add(fixture, &fixture->queue, "one");
    for (size_t i = 0; i < sizeof(pauses_s) / sizeof(pauses_s[0]); i++) {
        expect(fixture, &fixture->queue, "one", OUTBOX_FAILED, 0);
        pass(fixture, pauses_s[i] * 1000 - 1);
        expect(fixture, &fixture->queue, nullptr, OUTBOX_FAILED, 0);
        pass(fixture, 1);
    }
    expect(fixture, &fixture->queue, "one", OUTBOX_FAILED, 7000); // status 429
    pass(fixture, 6999);
    expect(fixture, &fixture->queue, nullptr, OUTBOX_FAILED, 0);
    pass(fixture, 1);
    expect(fixture, &fixture->queue, "one", OUTBOX_DELIVERED, 0);
}

// Waits for the longest pause first.
static void expect_later(struct fixture *fixture, const char *title, enum outbox_result result)
{
    pass(fixture, HOUR_MS);
    expect(fixture, &fixture->queue, title, result, 0);
}

UNIT_TEST(troubles_go_first_and_keep_their_order_and_summaries_make_room, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const kinds[] = {"best_share",  "payment", "worker_away", "summary",
                                        "worker_back", "problem", "test"};
    static const char *const sent[] = {"test",    "worker_away", "worker_back",
                                       "problem", "payment",     "summary"};
    fixture->queue.waiting_max = 6;
    for (size_t i = 0; i < 7; i++)
        add_kind(fixture, &fixture->queue, kinds[i], kinds[i]);
    assert_int_equal(fixture->queue.dropped, 1);
    for (size_t i = 0; i < 6; i++)
        expect_later(fixture, sent[i], OUTBOX_DELIVERED);
    assert_int_equal(fixture->queue.waiting, 0);
}

UNIT_TEST(no_end_overtakes_its_trouble, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct notify_kind *kind;
    for (size_t i = 0; (kind = notify_kind_row(i)) != nullptr; i++) {
        if (kind->end == nullptr)
            continue;
        add_kind(fixture, &fixture->queue, kind->name, kind->name);
        add_kind(fixture, &fixture->queue, kind->end, kind->end);
        expect_later(fixture, kind->name, OUTBOX_DELIVERED);
        expect_later(fixture, kind->end, OUTBOX_DELIVERED);
    }
}

UNIT_TEST(answer_belongs_to_the_message_that_was_sent, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct outbox_answer answer = {.result = OUTBOX_DELIVERED};
    add_kind(fixture, &fixture->queue, "summary", "summary");
    assert_non_null(outbox_take(fixture->outbox, &fixture->queue, fixture->now));
    add_kind(fixture, &fixture->queue, "problem", "problem");
    outbox_answered(fixture->outbox, &fixture->queue, &answer, fixture->now);
    expect_later(fixture, "problem", OUTBOX_DELIVERED);
}

UNIT_TEST(receiver_that_refuses_everything_loses_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    add(fixture, &fixture->queue, "2");
    add(fixture, &fixture->queue, "3");
    for (const char *title = "121312"; *title != '\0'; title++)
        expect_later(fixture, (char[]){*title, '\0'}, OUTBOX_DISPUTED);
    for (const char *title = "123"; *title != '\0'; title++)
        expect_later(fixture, (char[]){*title, '\0'}, OUTBOX_DELIVERED);
    assert_int_equal(fixture->queue.dropped, 0);
}

UNIT_TEST(messages_that_are_refused_beside_an_accepted_one_are_dropped, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "bad");
    add(fixture, &fixture->queue, "worse");
    add(fixture, &fixture->queue, "good");
    expect_later(fixture, "bad", OUTBOX_DISPUTED);
    expect_later(fixture, "worse", OUTBOX_DISPUTED);
    expect_later(fixture, "bad", OUTBOX_DISPUTED);
    expect_later(fixture, "good", OUTBOX_DELIVERED);
    expect_later(fixture, "bad", OUTBOX_DISPUTED);
    assert_int_equal(fixture->queue.dropped, 1);
    expect_later(fixture, "worse", OUTBOX_DISPUTED);
    add_kind(fixture, &fixture->queue, "test", "test");
    expect_later(fixture, "test", OUTBOX_DELIVERED);
    expect_later(fixture, "worse", OUTBOX_DISPUTED);
    assert_int_equal(fixture->queue.waiting, 0);
}

UNIT_TEST(second_message_ends_the_pause_of_a_disputed_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->other, "one");
    expect(fixture, &fixture->other, "one", OUTBOX_DISPUTED, 0);
    expect(fixture, &fixture->other, nullptr, OUTBOX_DISPUTED, 0);
    add(fixture, &fixture->other, "two");
    expect(fixture, &fixture->other, "one", OUTBOX_DISPUTED, 0);
    expect(fixture, &fixture->other, "two", OUTBOX_DELIVERED, 0);
}

UNIT_TEST(restart_keeps_what_was_not_delivered, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "one");
    add(fixture, &fixture->queue, "two");
    add(fixture, &fixture->other, "other");
    expect(fixture, &fixture->queue, "one", OUTBOX_DELIVERED, 0);
    outbox_free(fixture->outbox);
    fixture->outbox = outbox_new(fixture->store);
    struct outbox_queue queue = {.id = {{1}}, .waiting_max = 3};
    outbox_open_queue(fixture->outbox, &queue);
    assert_int_equal(queue.waiting, 1);
    const struct waiting_message *waiting = outbox_take(fixture->outbox, &queue, fixture->now);
    assert_string_equal(waiting->message.title, "two");
    assert_string_equal(waiting->message.workers, "a\nb\n");
    assert_string_equal(waiting->topic, "topic");
    assert_string_equal(waiting->message.kind->name, "payment");
    assert_int_equal(waiting->message.sats, 5);
    outbox_keep(fixture->outbox, &queue.id, 1); // the other receiver was removed
    outbox_open_queue(fixture->outbox, &fixture->other);
    assert_int_equal(fixture->other.waiting, 0);
    assert_int_not_equal(outbox_oldest_number(fixture->outbox, queue.id), 0);
}

UNIT_TEST(restart_keeps_the_longest_message, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct notify_message message = {.kind = notify_kind_find("worker_away"),
                                     .at = fixture->now.wall};
    memset(message.title, 'a', sizeof(message.title) - 1);
    memset(message.text, 'b', sizeof(message.text) - 1);
    memset(message.workers, 'c', sizeof(message.workers) - 1);
    outbox_add(fixture->outbox, &fixture->queue, "", &message);
    outbox_free(fixture->outbox);
    fixture->outbox = outbox_new(fixture->store);
    const struct waiting_message *waiting =
        outbox_take(fixture->outbox, &fixture->queue, fixture->now);
    assert_non_null(waiting);
    assert_string_equal(waiting->message.text, message.text);
    assert_string_equal(waiting->message.workers, message.workers);
}

UNIT_TEST(full_queue_drops_the_oldest_but_not_the_one_being_sent, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    add(fixture, &fixture->queue, "2");
    add(fixture, &fixture->queue, "3");
    const struct waiting_message *first =
        outbox_take(fixture->outbox, &fixture->queue, fixture->now);
    add(fixture, &fixture->queue, "4");
    assert_string_equal(first->message.title, "1");
    assert_int_equal(fixture->queue.waiting, 3);
    struct outbox_answer answer = {.result = OUTBOX_DELIVERED};
    outbox_answered(fixture->outbox, &fixture->queue, &answer, fixture->now);
    pass(fixture, 1000);
    expect(fixture, &fixture->queue, "3", OUTBOX_DELIVERED, 0);
    pass(fixture, 1000);
    expect(fixture, &fixture->queue, "4", OUTBOX_DELIVERED, 0);
}

UNIT_TEST(payments_of_two_coins_and_a_summary_for_each_address_of_the_node_fit, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->queue.waiting_max = OUTBOX_TOPICS_MAX;
    add(fixture, &fixture->queue, "first");
    for (size_t i = 1; i < (size_t)3 * 4096; i++)
        add(fixture, &fixture->queue, "next");
    assert_int_equal(fixture->queue.dropped, 0);
    expect(fixture, &fixture->queue, "first", OUTBOX_DELIVERED, 0);
}

UNIT_TEST(pause_that_a_receiver_names_is_kept_for_a_day_at_most, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    expect(fixture, &fixture->queue, "1", OUTBOX_DISPUTED, 1000 * HOUR_MS);
    add(fixture, &fixture->queue, "2");
    pass(fixture, 24 * HOUR_MS - 1);
    expect(fixture, &fixture->queue, nullptr, OUTBOX_DELIVERED, 0);
    pass(fixture, 1);
    expect(fixture, &fixture->queue, "1", OUTBOX_DELIVERED, 0);
}

UNIT_TEST(only_the_second_message_after_a_dispute_ends_a_pause, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    expect(fixture, &fixture->queue, "1", OUTBOX_FAILED, 0);
    add(fixture, &fixture->queue, "2");
    expect(fixture, &fixture->queue, nullptr, OUTBOX_FAILED, 0);
    expect_later(fixture, "1", OUTBOX_DISPUTED);
    add(fixture, &fixture->queue, "3");
    expect(fixture, &fixture->queue, nullptr, OUTBOX_FAILED, 0);
}

UNIT_TEST(one_refusal_after_a_delivery_drops_nothing_and_waits_the_shortest_time, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    add(fixture, &fixture->queue, "2");
    expect_later(fixture, "1", OUTBOX_FAILED);
    expect_later(fixture, "1", OUTBOX_DELIVERED);
    expect_later(fixture, "2", OUTBOX_DISPUTED);
    pass(fixture, 5000);
    expect(fixture, &fixture->queue, "2", OUTBOX_DELIVERED, 0);
}

UNIT_TEST(stopped_queue_sends_only_when_it_is_hastened, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    expect_later(fixture, "1", OUTBOX_GONE);
    expect_later(fixture, nullptr, OUTBOX_DELIVERED);
    outbox_hasten(&fixture->queue, fixture->now);
    expect(fixture, &fixture->queue, "1", OUTBOX_DELIVERED, 0);
}

UNIT_TEST(haste_cancels_a_probe_unless_that_is_under_way, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct outbox_answer refusal = {.result = OUTBOX_DISPUTED};
    add(fixture, &fixture->queue, "1");
    add(fixture, &fixture->other, "other");
    add(fixture, &fixture->queue, "2");
    expect_later(fixture, "1", OUTBOX_DISPUTED);
    outbox_hasten(&fixture->queue, fixture->now);
    expect(fixture, &fixture->queue, "1", OUTBOX_DISPUTED, 0);
    pass(fixture, HOUR_MS);
    assert_string_equal(outbox_take(fixture->outbox, &fixture->queue, fixture->now)->message.title,
                        "2");
    outbox_hasten(&fixture->queue, fixture->now);
    expect(fixture, &fixture->queue, nullptr, OUTBOX_DELIVERED, 0);
    outbox_answered(fixture->outbox, &fixture->queue, &refusal, fixture->now);
    expect_later(fixture, "1", OUTBOX_DISPUTED);
    expect_later(fixture, "2", OUTBOX_DELIVERED);
    outbox_hasten(&fixture->queue, fixture->now); // the proof stays
    expect_later(fixture, "1", OUTBOX_DISPUTED);
    assert_int_equal(fixture->queue.dropped, 1);
}

UNIT_TEST(full_queue_drops_its_own_least_urgent_message_also_after_a_failed_attempt, set_up,
          tear_down)
{
    struct fixture *fixture = *state;
    add_kind(fixture, &fixture->other, "summary", "other");
    add_kind(fixture, &fixture->queue, "summary", "failed");
    assert_non_null(outbox_take(fixture->outbox, &fixture->queue, fixture->now));
    add_kind(fixture, &fixture->queue, "problem", "1");
    add_kind(fixture, &fixture->queue, "problem", "2");
    add_kind(fixture, &fixture->queue, "summary", "dropped");
    outbox_answered(fixture->outbox, &fixture->queue,
                    &(struct outbox_answer){.result = OUTBOX_FAILED}, fixture->now);
    add_kind(fixture, &fixture->queue, "problem", "3");
    for (const char *title = "123"; *title != '\0'; title++)
        expect_later(fixture, (char[]){*title, '\0'}, OUTBOX_DELIVERED);
    expect(fixture, &fixture->other, "other", OUTBOX_DELIVERED, 0);
    for (const char *title = "1234"; *title != '\0'; title++)
        add_kind(fixture, &fixture->queue, "test", (char[]){*title, '\0'});
    expect_later(fixture, "2", OUTBOX_DELIVERED);
}

UNIT_TEST(program_gets_its_messages_in_the_order_of_the_events, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->queue.keeps_order = true;
    add_kind(fixture, &fixture->queue, "summary", "1");
    add_kind(fixture, &fixture->queue, "problem", "2");
    expect_later(fixture, "1", OUTBOX_DELIVERED);
}

// An earlier release took the URL of a chat for that of a webhook.
UNIT_TEST(heir_has_the_kind_that_the_receiver_had_last, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct roster *roster = roster_new(fixture->store, fixture->outbox, nullptr);
    struct roster_member member = {.queue = &fixture->queue, .group = {{1}}};
    roster_update(roster, &member, 1, fixture->now);
    member.group.bytes[0] = 2;
    roster_update(roster, &member, 1, fixture->now);
    add(fixture, &fixture->queue, "1");
    member.queue = &fixture->other;
    roster_update(roster, &member, 1, fixture->now);
    expect(fixture, &fixture->other, "1", OUTBOX_DELIVERED, 0);
    roster_free(roster);
}

UNIT_TEST(heir_gets_only_the_messages_that_it_has_missed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    add(fixture, &fixture->queue, "2");
    uint64_t number = outbox_last_number(fixture->outbox);
    add(fixture, &fixture->queue, "3");
    add(fixture, &fixture->other, "4");
    outbox_pass(fixture->outbox, fixture->queue.id, number, &fixture->other);
    expect(fixture, &fixture->queue, nullptr, OUTBOX_DELIVERED, 0);
    assert_int_equal(fixture->queue.state, OUTBOX_READY);
    for (const char *title = "124"; *title != '\0'; title++)
        expect(fixture, &fixture->other, (char[]){*title, '\0'}, OUTBOX_DELIVERED, 0);
}

UNIT_TEST(numbers_rise_over_a_restart_with_an_empty_outbox, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add(fixture, &fixture->queue, "1");
    uint64_t number = outbox_last_number(fixture->outbox);
    expect_later(fixture, "1", OUTBOX_DELIVERED);
    outbox_free(fixture->outbox);
    fixture->outbox = outbox_new(fixture->store);
    add(fixture, &fixture->queue, "2");
    assert_true(outbox_last_number(fixture->outbox) > number);
}

static bool copy_value(void *out, struct bytes_view, struct bytes_view value)
{
    write_bytes(out, value.data, value.size);
    return false;
}

// Of a record that ends with an empty coin, two times, an empty device and is_guest, as each
// version reads it.
UNIT_TEST(only_whole_records_of_known_versions_are_loaded, set_up, tear_down)
{
    static const struct {
        uint8_t version, key_size, cut, is_loaded;
    } cases[] = {{3, 8, 0, true},   {3, 8, 1, true},  {3, 8, 18, true}, {2, 8, 19, true},
                 {0, 8, 19, false}, {4, 8, 0, false}, {3, 8, 2, false}, {3, 9, 0, false}};
    struct fixture *fixture = *state;
    const uint8_t key[9] = {[7] = 1};
    struct buffer value = buffer_init(SIZE_MAX);
    add(fixture, &fixture->queue, "1");
    const struct record_walk walk = {
        .kind = RECORD_NOTIFY_OUTBOX, .visitor = copy_value, .context = &value};
    assert_int_equal(record_each(fixture->store, &walk), FOUND_YES);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct store *store = store_memory_new();
        value.data[0] = cases[i].version;
        record_put(store, RECORD_NOTIFY_OUTBOX, (struct bytes_view){key, cases[i].key_size},
                   (struct bytes_view){value.data, value.size - cases[i].cut});
        struct outbox *outbox = outbox_new(store);
        assert_int_equal(outbox_find_first(outbox, &fixture->queue) != nullptr, cases[i].is_loaded);
        outbox_free(outbox);
        store_close(store);
    }
    buffer_clear(&value);
    outbox_free(nullptr);
}

UNIT_TEST(alarms_of_guests_do_not_displace_even_a_summary, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct notify_message alarm = {.kind = notify_kind_find("worker_away"), .is_guest = true};
    add_kind(fixture, &fixture->queue, "summary", "day");
    for (int i = 0; i < 5; i++)
        outbox_add(fixture->outbox, &fixture->queue, "topic", &alarm);
    expect(fixture, &fixture->queue, "day", OUTBOX_DELIVERED, 0);
}
