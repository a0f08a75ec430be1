#include "node/api/routing/events.h"
#include <string.h>
#include "tests/support/unit.h"

#define START UINT64_C(1000000)

// What was sent, or replayed.
struct heard {
    size_t count;
    uint64_t first, last;
    enum api_event_kind kind;
    char text[512]; // of the last, as a server-sent event
};

static void hear(void *context, enum api_event_kind kind, struct http_message *message)
{
    struct heard *heard = context;
    heard->last = http_message_number(message);
    heard->first = heard->count == 0 ? heard->last : heard->first;
    heard->count++;
    heard->kind = kind;
    struct buffer out = buffer_init(sizeof(heard->text) - 1);
    http_message_write_event(message, &out);
    memset(heard->text, 0, sizeof(heard->text));
    memcpy(heard->text, out.data, out.size);
    buffer_clear(&out);
}

static struct now at(int64_t ms)
{
    return (struct now){.mono = {.ms = ms}, .wall = {.ms = (int64_t)START + ms}};
}

static void tell(struct api_events *events, enum api_event_kind kind, struct now now)
{
    struct json_writer *writer = api_event_begin(events, kind, now);
    json_write_u64(writer, "x", 5);
    api_event_end(events);
}

struct replay {
    char cause[16]; // of the notice "missed"; "" without one
    struct heard events;
};

static void hear_replayed(void *context, struct http_message *message)
{
    struct replay *replay = context;
    struct heard notice = {};
    if (http_message_number(message) != 0) {
        hear(&replay->events, API_EVENT_LINK, message);
        return;
    }
    assert_int_equal(replay->events.count, 0);
    hear(&notice, API_EVENT_LINK, message);
    const char *cause = strstr(notice.text, "\"cause\":\"");
    assert_non_null(cause);
    cause += strlen("\"cause\":\"");
    memcpy(replay->cause, cause, strcspn(cause, "\""));
}

static struct replay replay_of(const struct api_events *events, uint64_t number,
                               enum api_event_kind kind)
{
    struct replay replay = {.cause = ""};
    api_events_replay(events, (struct api_event_position){number, 1u << kind}, at(0), hear_replayed,
                      &replay);
    return replay;
}

// For a reader of links.
static struct replay assert_replay(const struct api_events *events, uint64_t number,
                                   const char *cause, size_t count)
{
    struct replay replay = replay_of(events, number, API_EVENT_LINK);
    assert_string_equal(replay.cause, cause);
    assert_int_equal(replay.events.count, count);
    return replay;
}

UNIT_TEST(event_has_its_kind_number_and_time)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(10, 100000, hear, &heard, at(0));
    tell(events, API_EVENT_BLOCK, at(7));
    assert_int_equal(heard.kind, API_EVENT_BLOCK);
    assert_string_equal(
        heard.text, "id: 1000000\nevent: block\n"
                    "data: {\"event\":\"block\",\"number\":1000000,\"at\":1000007,\"x\":5}\n\n");
    tell(events, API_EVENT_JOB, at(8));
    assert_int_equal(heard.last, START + 1);
    api_events_free(events);
}

UNIT_TEST(shares_beyond_ten_a_second_are_counted)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(100, 100000, hear, &heard, at(0));
    for (int i = 0; i < 25; i++) {
        if (api_events_wanted(events, API_EVENT_SHARE, at(5000 + i)))
            tell(events, API_EVENT_SHARE, at(5000 + i));
    }
    assert_int_equal(heard.count, 10);
    assert_false(api_events_wanted(events, API_EVENT_SHARE, at(5999)));
    assert_true(api_events_wanted(events, API_EVENT_SHARE, at(6000)));
    tell(events, API_EVENT_SHARE, at(6000));
    assert_non_null(strstr(heard.text, "\"skipped\":16,"));
    tell(events, API_EVENT_SHARE, at(6001));
    assert_non_null(strstr(heard.text, "\"skipped\":0,"));
    // A flood of one kind takes nothing from another.
    for (int i = 0; i < 100; i++)
        assert_true(api_events_wanted(events, API_EVENT_BLOCK, at(6000)));
    api_events_free(events);
}

UNIT_TEST(reader_that_comes_back_gets_what_it_missed)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(5, 100000, hear, &heard, at(0));
    uint64_t beginning = api_events_last_number(events);
    for (int i = 0; i < 5; i++)
        tell(events, API_EVENT_LINK, at(i));
    struct replay replay = assert_replay(events, START + 2, "", 2);
    assert_int_equal(replay.events.first, START + 3);
    assert_int_equal(replay.events.last, START + 4);
    assert_replay(events, api_events_last_number(events), "", 0);
    assert_replay(events, beginning, "", 5);
    api_events_free(events);
}

UNIT_TEST(reader_that_comes_too_late_is_told_so)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(5, 100000, hear, &heard, at(0));
    for (int i = 0; i < 8; i++)
        tell(events, API_EVENT_LINK, at(i));
    assert_replay(events, START + 2, "", 5);
    assert_replay(events, START + 1, "expired", 5);
    // Of an earlier process, also one whose clock was ahead.
    assert_replay(events, 17, "restart", 5);
    assert_replay(events, START - 2, "restart", 5);
    assert_replay(events, START + 8, "restart", 5);
    assert_replay(events, UINT64_MAX, "restart", 5);
    api_events_free(events);
}

UNIT_TEST(history_is_bounded_in_bytes)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(1000, 1000, hear, &heard, at(0));
    for (int i = 0; i < 100; i++)
        tell(events, API_EVENT_LINK, at(i));
    assert_int_equal(heard.count, 100);
    struct replay replay = replay_of(events, START, API_EVENT_LINK);
    assert_string_equal(replay.cause, "expired");
    assert_in_range(replay.events.count, 8, 12); // of about 100 bytes each
    assert_int_equal(replay.events.last, START + 99);
    api_events_free(events);
}

UNIT_TEST(event_too_large_is_left_out_and_stated)
{
    struct heard heard = {};
    static char large[HTTP_MESSAGE_SIZE_MAX];
    struct api_events *events = api_events_new(10, 100000, hear, &heard, at(0));
    memset(large, 'a', sizeof(large) - 1);
    struct json_writer *writer = api_event_begin(events, API_EVENT_JOB, at(1));
    json_write_text(writer, "x", large);
    api_event_end(events);
    assert_int_equal(heard.count, 0);
    api_events_send_skipped(events, at(2));
    assert_non_null(strstr(heard.text, "\"kind\":\"job\",\"count\":1}"));
    assert_int_equal(replay_of(events, START - 1, API_EVENT_JOB).events.count, 1);
    api_events_free(events);
}

UNIT_TEST(skipped_events_are_stated_once_without_a_further_event_of_their_kind)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(100, 100000, hear, &heard, at(0));
    for (int i = 0; i < 25; i++) {
        if (api_events_wanted(events, API_EVENT_MINER_DOWN, at(5000)))
            tell(events, API_EVENT_MINER_DOWN, at(5000));
    }
    api_events_send_skipped(events, at(6000));
    api_events_send_skipped(events, at(8000));
    assert_int_equal(heard.count, 20 + 1);
    assert_int_equal(heard.kind, API_EVENT_MINER_DOWN);
    assert_string_equal(heard.text,
                        "id: 1000020\nevent: skipped\n"
                        "data: {\"event\":\"skipped\",\"number\":1000020,\"at\":1006000,"
                        "\"kind\":\"miner_down\",\"count\":5}\n\n");
    assert_int_equal(replay_of(events, START + 19, API_EVENT_MINER_DOWN).events.count, 1);
    assert_int_equal(replay_of(events, START + 19, API_EVENT_BLOCK).events.count, 0);
    tell(events, API_EVENT_MINER_DOWN, at(9000));
    assert_non_null(strstr(heard.text, "\"skipped\":5,"));
    api_events_free(events);
}

UNIT_TEST(reader_misses_nothing_if_only_other_kinds_have_expired)
{
    struct heard heard = {};
    struct api_events *events = api_events_new(5, 100000, hear, &heard, at(0));
    tell(events, API_EVENT_LINK, at(0));
    for (int i = 0; i < 20; i++)
        tell(events, API_EVENT_JOB, at(i));
    tell(events, API_EVENT_LINK, at(20));
    assert_replay(events, START, "", 1);
    assert_replay(events, START - 1, "expired", 1);
    api_events_free(events);
}
