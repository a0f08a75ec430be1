// Messages, log and state of one receiver. This file replaces sender.c, so nothing is sent.
#include "node/notify/receivers/delivery.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

#define HOOK    "http://127.0.0.1/hook"
#define NTFY    "ntfy://127.0.0.1/topic"
#define ADDRESS "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4"

struct sender {
    sender_answered *answered;
    void *context;
    bool is_stuck;
    size_t starts;
    char body[2000]; // the last one
};

struct sender *sender_new(struct http_client *, const struct receiver *, sender_answered *answered,
                          void *context)
{
    struct sender *sender = calloc(1, sizeof(*sender));
    *sender = (struct sender){.answered = answered, .context = context};
    return sender;
}

void sender_free(struct sender *sender, int64_t)
{
    free(sender);
}

bool sender_start(struct sender *sender, struct buffer *body)
{
    if (sender->is_stuck)
        return false;
    sender->starts++;
    snprintf(sender->body, sizeof(sender->body), "%.*s", (int)body->size, (const char *)body->data);
    buffer_clear(body);
    return true;
}

struct one_receiver {
    struct test_log lines;
    struct env env;
    struct config config;
    struct notify_options options;
    struct delivery_means means;
    struct notify_delivery *to;
    struct now now;
};

static int set_up(void **state)
{
    struct one_receiver *test = *state = calloc(1, sizeof(*test));
    test->env.log = test_log_new(&test->lines, LOG_INFO);
    test->options = (struct notify_options){net_loop_new(), &test->env, store_memory_new(),
                                            .pool = farm_pool()};
    test->means =
        (struct delivery_means){&test->options, .outbox = outbox_new(test->options.store)};
    test->to = delivery_new(&test->means, HOOK);
    test->now = net_loop_now(test->options.loop);
    return 0;
}

static int tear_down(void **state)
{
    struct one_receiver *test = *state;
    delivery_free(test->to, 0);
    outbox_free(test->means.outbox);
    store_close(test->options.store);
    net_loop_free(test->options.loop);
    log_free(test->env.log);
    free(test);
    return 0;
}

static void replace(struct one_receiver *test, const char *text)
{
    delivery_free(test->to, 0);
    test->to = delivery_new(&test->means, text);
}

static void add(const struct one_receiver *test, const char *topic)
{
    delivery_add(test->to, topic, &(struct notify_message){.kind = notify_kind_find("payment")});
}

static void send_test(const struct one_receiver *test)
{
    delivery_test(test->to, &(struct notify_message){.kind = notify_kind_find("test")}, test->now);
}

// Sends the next message after any pause, and answers it.
static void exchange(struct one_receiver *test, struct outbox_answer answer)
{
    test->now.mono.ms += HOUR_MS;
    delivery_send(test->to, test->now);
    test->to->sender->answered(test->to->sender->context, &answer);
}

static size_t count_warnings(const struct one_receiver *test)
{
    return test_log_count(&test->lines, "notification not delivered");
}

static void assert_advice(const struct one_receiver *test, const char *part)
{
    struct notify_failure failure;
    delivery_explain(test->to, &failure);
    assert_non_null(strstr(failure.advice, part));
}

UNIT_TEST(one_short_deferral_is_no_failure, set_up, tear_down)
{
    struct one_receiver *test = *state;
    add(test, "");
    add(test, "");
    exchange(test, (struct outbox_answer){OUTBOX_DEFERRED, .wait_ms = MINUTE_MS});
    assert_true(!delivery_is_failing(test->to) && count_warnings(test) == 0);
    exchange(test, (struct outbox_answer){OUTBOX_DEFERRED, .wait_ms = 1000});
    assert_true(delivery_is_failing(test->to));
    exchange(test, (struct outbox_answer){.result = OUTBOX_DELIVERED});
    assert_false(delivery_is_failing(test->to));
    exchange(test, (struct outbox_answer){OUTBOX_DEFERRED, .wait_ms = MINUTE_MS + 1});
    assert_true(delivery_is_failing(test->to));
}

UNIT_TEST(log_has_the_first_failure_and_each_dropped_message_and_the_advice_fits, set_up, tear_down)
{
    struct one_receiver *test = *state;
    add(test, "");
    add(test, "");
    for (int i = 0; i < 2; i++)
        exchange(test, (struct outbox_answer){OUTBOX_FAILED, .text = "Busy."});
    assert_int_equal(count_warnings(test), 1);
    assert_advice(test, "Reason: Busy. The messages wait");
    exchange(test, (struct outbox_answer){OUTBOX_REFUSED, .text = "No"});
    assert_int_equal(count_warnings(test), 2);
    assert_advice(test, "Reason: No. The receiver has refused");
    exchange(test, (struct outbox_answer){.result = OUTBOX_GONE});
    assert_advice(test, "Reason: . Replace the receiver");
    assert_int_equal(test_log_count(&test->lines, "supergroup"), 0);
}

UNIT_TEST(sender_that_cannot_start_counts_as_a_failure, set_up, tear_down)
{
    struct one_receiver *test = *state;
    test->to->sender->is_stuck = true;
    send_test(test);
    assert_true(delivery_is_failing(test->to) && test->to->queue.waiting == 1);
    test->to->sender->is_stuck = false;
    send_test(test);
    assert_true(test->to->sender->starts == 1 && test->to->queue.waiting == 1);
    assert_int_equal(test->to->answers, 1);
}

UNIT_TEST(test_goes_before_a_waiting_message, set_up, tear_down)
{
    struct one_receiver *test = *state;
    replace(test, "owners ntfy://127.0.0.1");
    add(test, "own-topic");
    send_test(test);
    assert_non_null(strstr(test->to->sender->body, "shoal-test"));
    exchange(test, (struct outbox_answer){.result = OUTBOX_DELIVERED}); // owners have no pause
    assert_non_null(strstr(test->to->sender->body, "own-topic"));
    replace(test, NTFY);
    add(test, "");
    send_test(test);
    assert_non_null(strstr(test->to->sender->body, "\"topic\":\"topic\""));
    exchange(test, (struct outbox_answer){.result = OUTBOX_DELIVERED});
    assert_int_equal(test->to->sender->starts, 1);
}

UNIT_TEST(full_queue_is_logged_once_and_that_of_owners_is_longer, set_up, tear_down)
{
    struct one_receiver *test = *state;
    for (int round = 0; round < 2; round++) {
        for (int i = 0; i < OUTBOX_QUEUE_MAX + 3; i++)
            add(test, "");
        assert_int_equal(test_log_count(&test->lines, "too many notifications"), 1);
        replace(test, "owners ntfy://127.0.0.1");
    }
}

UNIT_TEST(invalid_receiver_gets_nothing_and_answers_a_test_with_its_fault, set_up, tear_down)
{
    struct one_receiver *test = *state;
    char name[RECEIVER_NAME_SIZE];
    replace(test, "nonsense");
    send_test(test);
    assert_true(test->to->answers == 1 && outbox_last_number(test->means.outbox) == 0);
    assert_advice(test, "it must be a URL");
    assert_advice(test, "Correct or remove");
    delivery_describe(test->to, name);
    assert_string_equal(name, "an invalid receiver");
    replace(test, "1nonsense1nonsense1nonsense1nonsense " HOOK);
    delivery_describe(test->to, name);
    assert_true(delivery_is_failing(test->to) && strstr(name, "127.0.0.1") != nullptr);
}

UNIT_TEST(text_of_a_known_service_gets_no_list_of_forms_and_a_long_one_is_refused, set_up,
          tear_down)
{
    struct error problem;
    char text[CONFIG_TEXT_SIZE + 1] = {};
    assert_false(delivery_check(farm_pool(), "telegram://1", &problem));
    assert_null(strstr(problem.text, "it must be a URL"));
    snprintf(text, sizeof(text), ADDRESS "%*s", CONFIG_TEXT_SIZE - (int)strlen(ADDRESS), HOOK);
    assert_false(delivery_check(farm_pool(), text, &problem));
    assert_non_null(strstr(problem.text, "too long"));
}

// The message that a new receiver sends has this link, or with nullptr none.
static void assert_link(struct one_receiver *test, const char *receiver, const char *listen,
                        const char *link)
{
    snprintf(test->config.http_listen, sizeof(test->config.http_listen), "%s", listen);
    replace(test, receiver);
    send_test(test);
    const char *click = strstr(test->to->sender->body, "\"click\"");
    assert_true(link == nullptr ? click == nullptr
                                : click != nullptr && strstr(click, link) != nullptr);
}

UNIT_TEST(link_leads_to_a_dashboard_that_the_operators_phone_can_reach, set_up, tear_down)
{
    struct one_receiver *test = *state;
    assert_link(test, NTFY, "192.168.1.2:80", nullptr); // before the configuration is known
    test->means.config = &test->config;
    assert_link(test, NTFY, "192.168.1.2:80", "http://192.168.1.2:80/");
    assert_link(test, ADDRESS " " NTFY, "192.168.1.2:80", nullptr);
    assert_link(test, NTFY "?click=https://pool.example", "192.168.1.2:80", "pool.example");
    assert_link(test, NTFY, "0.0.0.0:80", nullptr);
    strncpy(test->config.http_host.items[test->config.http_host.count++], "node.example", 20);
    strncpy(test->config.http_tls_cert, "cert.pem", 20);
    assert_link(test, NTFY, "0.0.0.0:80", "https://node.example:80/");
    assert_link(test, NTFY, "127.0.0.1:80", nullptr);
    assert_link(test, NTFY, "localhost:80", nullptr);
    assert_link(test, NTFY, "", nullptr);
}

UNIT_TEST(only_a_program_waits_for_the_disk_and_for_five_seconds_at_most, set_up, tear_down)
{
    struct one_receiver *test = *state;
    test->means.saved = UINT64_MAX;
    test->means.saved_at = test->now.mono;
    send_test(test);
    assert_int_equal(test->to->sender->starts, 1);
    for (int is_saved = 0; is_saved < 2; is_saved++) {
        delivery_free(test->to, 0);
        test->to = delivery_new_program(&test->means, "/nonexistent");
        test->now.mono = mono_after(test->means.saved_at, 4999);
        send_test(test);
        assert_int_equal(test->to->sender->starts, 0);
        test->means.saved = is_saved ? 0 : UINT64_MAX;
        test->now.mono.ms += !is_saved;
        send_test(test);
        assert_int_equal(test->to->sender->starts, 1);
    }
}

UNIT_TEST(telegram_group_is_followed_to_its_new_id, set_up, tear_down)
{
    struct one_receiver *test = *state;
    add(test, "");
    exchange(test, (struct outbox_answer){OUTBOX_DEFERRED, .moved_to = -100});
    assert_string_equal(test->to->receiver.to, "-100");
}
