// Events of mining become waiting messages. The loop never runs, so nothing is sent; the world
// tests cover delivery.
#include "node/notify/notify.h"
#include "node/notify/receivers/outbox.h"
#include "node/base/encoding/hex.h"
#include "node/event.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

// The number of waiting messages after the event, and the first of them.
static size_t apply(const struct event *event, struct notify_message *first)
{
    static struct farm farm;
    char id[NOTIFY_ID_SIZE];
    struct error error;
    struct outbox_queue queue = {.waiting = 0};
    farm_open(&farm, 1);
    const struct notify_options options = {.loop = net_loop_new(),
                                           .env = &farm.env,
                                           .store = store_memory_new(),
                                           .pool = farm_pool(),
                                           .view = farm_look(&farm).view};
    struct notify *notify = notify_new(&options, &error);
    assert_true(notify_add(notify, "http://127.0.0.1/hook", id));
    notify_apply(notify, event);
    notify_free(notify);

    struct outbox *outbox = outbox_new(options.store);
    assert_true(hex_decode(id, strlen(id), queue.id.bytes, sizeof(queue.id.bytes)));
    outbox_open_queue(outbox, &queue);
    if (queue.waiting > 0)
        *first = outbox_take(outbox, &queue, farm.now)->message;
    outbox_free(outbox);
    store_close(options.store);
    net_loop_free(options.loop);
    maker_env_clear(&farm.env);
    return queue.waiting;
}

UNIT_TEST(only_changes_of_the_chain_are_reported_at_once)
{
    static struct notify_message message;
    assert_int_equal(
        apply(&(struct event){.kind = EVENT_DEEP_FORK, .fork = {400, 0.37, 0.21}}, &message), 1);
    assert_string_equal(message.kind->name, "deep_fork");
    assert_non_null(strstr(message.text, "400 links"));
    assert_non_null(strstr(message.text, "37 %"));
    assert_non_null(strstr(message.text, "21 %"));
    assert_int_equal(apply(&(struct event){.kind = EVENT_CHAIN_REPLACED}, &message), 1);
    assert_string_equal(message.kind->name, "chain_replaced");
    assert_int_equal(apply(&(struct event){.kind = EVENT_TEMPLATE}, &message), 0);
}
