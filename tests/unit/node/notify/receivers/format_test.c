// Messages as each receiver gets them, and what its answers mean.
#include "node/notify/receivers/format.h"
#include "node/base/json/json.h"
#include "node/notify/receivers/answer.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

// The last message in JSON.
struct formatted {
    struct buffer text;
    struct json *json;
};

static int set_up(void **state)
{
    *state = calloc(1, sizeof(struct formatted));
    return *state == nullptr;
}

static int tear_down(void **state)
{
    struct formatted *formatted = *state;
    json_free(formatted->json);
    buffer_clear(&formatted->text);
    free(formatted);
    return 0;
}

static struct notify_message example(void)
{
    struct notify_message message = {.kind = notify_kind_find("worker_away"),
                                     .at = {INT64_C(1700000000000)},
                                     .workers = "rig_1\n*b*\n",
                                     .workers_count = 2};
    snprintf(message.title, sizeof(message.title), "rig_1 <@5> has stopped");
    snprintf(message.text, sizeof(message.text), "- a [b](http://c)");
    return message;
}

static void format(const char *to, const struct notify_message *message, int64_t late_ms,
                   struct buffer *out)
{
    struct receiver receiver;
    struct error wrong;
    assert_true(receiver_parse(to, &receiver, &wrong));
    struct format_options options = {.receiver = &receiver,
                                     .topic = "rigs",
                                     .click = receiver.click,
                                     .pool = "mine",
                                     .number = 7,
                                     .now = {{1}, {message->at.ms + late_ms}}};
    *out = buffer_init(32768);
    format_message(&options, message, out);
    assert_false(out->failed);
}

static struct json_value format_json(struct formatted *formatted, const char *to,
                                     const struct notify_message *message)
{
    json_free(formatted->json);
    buffer_clear(&formatted->text);
    format(to, message, 0, &formatted->text);
    formatted->json = json_parse((const char *)formatted->text.data, formatted->text.size, 1000);
    assert_non_null(formatted->json);
    return json_root(formatted->json);
}

static void expect_text(struct json_value root, const char *name, const char *wanted)
{
    char text[4096];
    assert_true(json_to_text(json_get(root, name), text, sizeof(text)));
    assert_string_equal(text, wanted);
}

UNIT_TEST(webhook_gets_all_members, set_up, tear_down)
{
    struct notify_message message = example();
    struct json_value root = format_json(*state, "https://example.org/hook", &message);
    expect_text(root, "event", "worker_away");
    expect_text(root, "level", "problem");
    expect_text(root, "title", message.title);
    expect_text(root, "text", message.text);
    expect_text(root, "message", "rig_1 <@5> has stopped\n- a [b](http://c)");
    expect_text(root, "pool", "mine");
    assert_int_equal(json_size(json_get(root, "workers")), 2);
    assert_true(json_is_null(json_get(root, "amount_sats")));
    assert_true(json_is_null(json_get(root, "address")));
}

UNIT_TEST(names_stay_text_at_each_receiver, set_up, tear_down)
{
    struct notify_message message = example();
    struct json_value root = format_json(*state, "telegram://1:a/5", &message);
    expect_text(root, "text", "rig_1 <@5> has stopped\n- a [b](http://c)");
    expect_text(root, "chat_id", "5");
    assert_false(json_exists(json_get(root, "parse_mode")));
    root = format_json(*state, "https://discord.com/api/webhooks/1/t", &message);
    expect_text(root, "content", "rig\\_1 \\<@5\\> has stopped\n\\- a \\[b](http\\://c)");
    assert_int_equal(json_size(json_get(json_get(root, "allowed_mentions"), "parse")), 0);
    root = format_json(*state, "ntfy.sh/x", &message);
    expect_text(root, "topic", "rigs");
    expect_text(root, "message", message.text);
    assert_false(json_exists(json_get(root, "markdown")));
}

#define SLACK      "https://hooks.slack.com/services/T/B/x"
#define MATTERMOST "https://a.org/hooks/ybndrfg8ejkmcpqxot1uwisza3"
#define GOTIFY     "https://a.org/message?token=A"

UNIT_TEST(long_messages_are_cut_between_characters, set_up, tear_down)
{
    struct notify_message message = example();
    for (size_t i = 0; i + 3 < sizeof(message.text); i += 3)
        memcpy(message.text + i, "_\xc3\xa4", 4);
    for (int size = 0; size < 4; size++) { // the limit falls on each byte in turn
        snprintf(message.title, sizeof(message.title), "%.*s", size, "abc");
        struct json_value root =
            format_json(*state, "https://discord.com/api/webhooks/1/t", &message);
        char text[4096];
        assert_true(json_to_text(json_get(root, "content"), text, sizeof(text)));
        assert_true(strlen(text) <= 2000 && strlen(text) > 1990);
        assert_null(strstr(text, "\xef\xbf\xbd")); // no half character was replaced
    }
}

// The entities of a Telegram message, as "OFFSET+LENGTH ".
static void write_entities(struct json_value root, struct buffer *out)
{
    *out = buffer_init(2000);
    for (struct json_value v = json_first(json_get(root, "entities")); json_exists(v);
         v = json_next(v)) {
        int64_t offset = -1, length = -1;
        expect_text(v, "type", "code");
        json_to_i64(json_get(v, "offset"), &offset);
        json_to_i64(json_get(v, "length"), &length);
        write_format(out, "%d+%d ", (int)offset, (int)length);
    }
    write_u8(out, '\0');
}

UNIT_TEST(telegram_gets_names_that_it_would_link_as_code, set_up, tear_down)
{
    struct notify_message message = example();
    struct buffer entities;
    // The emoji is two units of UTF-16.
    snprintf(message.title, sizeof(message.title), "\xf0\x9f\x94\xa5 shop.example is at 1.5 TH/s");
    snprintf(message.text, sizeof(message.text), "@name, /stop and 10.0.0.1. Check it.");
    write_entities(format_json(*state, "telegram://1:a/5", &message), &entities);
    assert_string_equal((const char *)entities.data, "3+12 31+5 38+5 48+8 ");
    buffer_clear(&entities);

    message.title[0] = '\0';
    for (size_t i = 0; i < 200; i++)
        memcpy(message.text + 3 * i, "@a ", 4);
    write_entities(format_json(*state, "telegram://1:a/5", &message), &entities);
    assert_string_equal((const char *)entities.data + entities.size - 15, "265+2 268+333 ");
    buffer_clear(&entities);
}

UNIT_TEST(telegram_gets_the_topic, set_up, tear_down)
{
    struct notify_message message = example();
    static const char *const urls[] = {
        "telegram://1:a/-5/42", "telegram://1:a/-5?message_thread_id=42",
        "https://api.telegram.org/bot1:a/sendMessage?chat_id=-5&message_thread_id=42"};
    for (size_t i = 0; i < 3; i++) {
        struct json_value root = format_json(*state, urls[i], &message);
        int64_t thread = 0;
        expect_text(root, "chat_id", "-5");
        assert_true(json_to_i64(json_get(root, "message_thread_id"), &thread) && thread == 42);
    }
}

UNIT_TEST(ntfy_gets_a_text_the_pool_a_link_and_a_test_that_sounds, set_up, tear_down)
{
    struct notify_message message = {
        .kind = notify_kind_find("test"), .title = "Title", .address = "bc1q"};
    int64_t priority = 0;
    struct json_value root = format_json(*state, "ntfy.sh/x?click=http://nas:8080/", &message);
    expect_text(root, "message", "Title");
    expect_text(root, "click", "http://nas:8080/#/miner/bc1q");
    assert_true(json_text_equals(json_next(json_first(json_get(root, "tags"))), "pool mine"));
    assert_true(json_to_i64(json_get(root, "priority"), &priority) && priority == 3);
    message.kind = notify_kind_find("summary");
    root = format_json(*state, "ntfy.sh/x", &message);
    assert_true(json_to_i64(json_get(root, "priority"), &priority) && priority == 2);
    assert_false(json_exists(json_get(root, "click")));
}

UNIT_TEST(slack_gets_title_and_text_as_plain_text, set_up, tear_down)
{
    struct notify_message message = example();
    snprintf(message.text, sizeof(message.text), "<!channel> & a.example");
    const char *wanted = "rig_1 &lt;@5&gt; has stopped\n&lt;!channel&gt; &amp; a.example";
    struct json_value root = format_json(*state, SLACK, &message);
    struct json_value block = json_get(json_first(json_get(root, "blocks")), "text");
    expect_text(root, "text", wanted);
    expect_text(block, "type", "plain_text");
    expect_text(block, "text", wanted);
}

UNIT_TEST(slack_gets_at_most_3000_characters_and_whole_entities, set_up, tear_down)
{
    struct notify_message message = example();
    char text[4096];
    memset(message.text, '&', sizeof(message.text) - 1);
    assert_true(
        json_to_text(json_get(format_json(*state, SLACK, &message), "text"), text, sizeof(text)));
    assert_in_range(strlen(text), 2996, 3000);
    assert_int_equal(text[strlen(text) - 1], ';');
    memset(message.text + 500, 'a', 900);
    assert_true(
        json_to_text(json_get(format_json(*state, SLACK, &message), "text"), text, sizeof(text)));
    assert_int_equal(strlen(text), 3000);
}

UNIT_TEST(mattermost_gets_mentions_links_and_markup_as_code, set_up, tear_down)
{
    struct notify_message message = example();
    snprintf(message.text, sizeof(message.text),
             "@all, a.example and `@here` ~town [b](c) &#64;all at 1.5 TH/s. Check it.");
    expect_text(format_json(*state, MATTERMOST, &message), "text",
                "`rig_1` `\xe2\x80\xb9@5>` has stopped\n`@all`, `a.example` and `'@here'` `~town` "
                "`[b](c)` `&#64;all` at 1.5 TH/s. Check it.");
}

// Earlier releases took each of these URLs for that of a webhook, which it may be.
UNIT_TEST(services_known_only_by_their_path_get_the_members_of_a_webhook, set_up, tear_down)
{
    struct notify_message message = example();
    static const char *const urls[] = {MATTERMOST, GOTIFY};
    for (size_t i = 0; i < sizeof(urls) / sizeof(urls[0]); i++) {
        struct json_value root = format_json(*state, urls[i], &message);
        expect_text(root, "event", message.kind->name);
        expect_text(root, "title", message.title);
    }
}

UNIT_TEST(gotify_gets_a_title_a_message_and_a_priority, set_up, tear_down)
{
    static const struct {
        const char *kind;
        int64_t priority;
    } cases[] = {{"worker_away", 8}, {"payment", 5}, {"test", 5}, {"summary", 2}};
    struct notify_message message = example();
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        int64_t priority = 0;
        message.kind = notify_kind_find(cases[i].kind);
        struct json_value root = format_json(*state, GOTIFY, &message);
        expect_text(root, "title", message.title);
        expect_text(root, "message", "- a `[b](http://c)`");
        expect_text(json_get(json_get(root, "extras"), "client::display"), "contentType",
                    "text/markdown");
        assert_true(json_to_i64(json_get(root, "priority"), &priority));
        assert_int_equal(priority, cases[i].priority);
    }
    message = (struct notify_message){.kind = message.kind, .title = "Title"};
    expect_text(format_json(*state, GOTIFY, &message), "message", "Title");
}

UNIT_TEST(mail_has_valid_headers_whatever_the_title_contains)
{
    struct notify_message message = example();
    struct buffer out;
    snprintf(message.title, sizeof(message.title), "a\r\nBcc: x@example.org %0100d", 0);
    format("smtps://a:b@example.org/ana@example.org", &message, 0, &out);
    write_u8(&out, '\0');
    const char *text = (const char *)out.data;
    assert_int_equal(strncmp(text, "Date: Tue, 14 Nov 2023 22:13:20 +0000\r\n", 39), 0);
    assert_non_null(strstr(text, "\r\nTo: <ana@example.org>\r\n"));
    assert_null(strstr(text, "Bcc"));
    for (const char *line = text, *end; (end = strstr(line, "\r\n")) != nullptr; line = end + 2)
        assert_true(end - line <= 78);
    buffer_clear(&out);
}

UNIT_TEST(late_message_says_so)
{
    struct notify_message message = example();
    struct buffer out;
    format("telegram://1:a/5", &message, 3 * HOUR_MS, &out);
    write_u8(&out, '\0');
    assert_non_null(strstr((const char *)out.data, "This message is 3 h 0 min late."));
    buffer_clear(&out);
}

static const struct {
    enum receiver_kind kind;
    int status;
    const char *body;
    enum outbox_result result;
    int64_t wait_ms;
    const char *text;
} answers[] = {
    {RECEIVER_TELEGRAM, 200, "{\"ok\":true}", OUTBOX_DELIVERED, 0, "accepted (HTTP 200)"},
    {RECEIVER_WEBHOOK, 204, "", OUTBOX_DELIVERED, 0, "accepted (HTTP 204)"},
    {RECEIVER_WEBHOOK, 200, "<html>", OUTBOX_DELIVERED, 0, "accepted (HTTP 200)"},
    {RECEIVER_NTFY, 200, "<html>", OUTBOX_FAILED, 0,
     "HTTP 200, but from a website and not from ntfy"},
    {RECEIVER_TELEGRAM, 429,
     "{\"ok\":false,\"description\":\"Too Many\",\"parameters\":{\"retry_after\":9}}",
     OUTBOX_DEFERRED, 9001, "HTTP 429: Too Many"},
    {RECEIVER_DISCORD, 429, "{\"message\":\"slow\",\"retry_after\":0.5}", OUTBOX_DEFERRED, 501,
     "HTTP 429: slow"},
    {RECEIVER_NTFY, 400, "{\"code\":40009,\"error\":\"topic invalid\"}", OUTBOX_DISPUTED, 0,
     "HTTP 400: topic invalid"},
    {RECEIVER_GOTIFY, 401,
     "{\"error\":\"Unauthorized\",\"errorCode\":401,\"errorDescription\":\"no token\"}",
     OUTBOX_FAILED, 0, "HTTP 401: no token"},
    {RECEIVER_SLACK, 200, "ok", OUTBOX_DELIVERED, 0, "accepted (HTTP 200)"},
    {RECEIVER_SLACK, 400, "invalid_payload", OUTBOX_DISPUTED, 0, "HTTP 400: invalid_payload"},
    {RECEIVER_SLACK, 410, "channel_is_archived", OUTBOX_FAILED, 0, "HTTP 410: channel_is_archived"},
    {RECEIVER_SLACK, 502, "a page of a proxy", OUTBOX_FAILED, 0, "HTTP 502"},
    {RECEIVER_SLACK, 502, "", OUTBOX_FAILED, 0, "HTTP 502"},
    {RECEIVER_WEBHOOK, 500, "secret", OUTBOX_FAILED, 0, "HTTP 500"},
    {RECEIVER_MATTERMOST, 400, "{\"id\":\"a.b\",\"message\":\"No hook.\",\"status_code\":400}",
     OUTBOX_DISPUTED, 0, "HTTP 400: No hook."},
    {RECEIVER_WEBHOOK, 422, "", OUTBOX_REFUSED, 0, "HTTP 422"},
    {RECEIVER_WEBHOOK, 400, "{\"error\":\"no\"}", OUTBOX_REFUSED, 0, "HTTP 400: no"},
    {RECEIVER_WEBHOOK, 400, "400: Bad Request", OUTBOX_DISPUTED, 0, "HTTP 400"},
    {RECEIVER_TELEGRAM, 401, "{\"description\":\"Unauthorized\"}", OUTBOX_FAILED, 0,
     "HTTP 401: Unauthorized"},
    {RECEIVER_WEBHOOK, 500, "<html>the page of a router</html>", OUTBOX_FAILED, 0, "HTTP 500"},
    {RECEIVER_WEBHOOK, 500, "{\"error\":\"a\\u001b[2J\\nb\\u009b\\u202e\\u00e4\"}", OUTBOX_FAILED,
     0, "HTTP 500: a[2J b\xc3\xa4"},
    {RECEIVER_WEBHOOK, 302, "", OUTBOX_FAILED, 0, "HTTP 302"},
};

UNIT_TEST(answers_are_understood)
{
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        struct buffer body = buffer_init(1000);
        write_text(&body, answers[i].body);
        const struct http_answer http = {.status = answers[i].status, .body = &body};
        struct outbox_answer answer = answer_of_http(answers[i].kind, &http);
        assert_int_equal(answer.result, answers[i].result);
        assert_int_equal(answer.wait_ms, answers[i].wait_ms);
        assert_string_equal(answer.text, answers[i].text);
        buffer_clear(&body);
    }
    const struct mail_answer mail = {.status = 550, .text = "550 a\x1b]0;b\x07\xff"};
    assert_string_equal(answer_of_mail(&mail).text, "550 a]0;b");
}

UNIT_TEST(every_other_status_keeps_the_message)
{
    static const enum receiver_kind kinds[] = {
        RECEIVER_WEBHOOK, RECEIVER_NTFY,       RECEIVER_TELEGRAM, RECEIVER_DISCORD,
        RECEIVER_SLACK,   RECEIVER_MATTERMOST, RECEIVER_GOTIFY};
    struct buffer body = {.size = 0};
    for (int status = 300; status < 600; status++) {
        for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
            const struct http_answer http = {.status = status, .body = &body};
            enum outbox_result result = answer_of_http(kinds[i], &http).result;
            assert_int_not_equal(result, OUTBOX_DELIVERED);
            assert_int_equal(result == OUTBOX_REFUSED,
                             kinds[i] == RECEIVER_WEBHOOK &&
                                 (status == 400 || status == 413 || status == 422));
        }
    }
}
