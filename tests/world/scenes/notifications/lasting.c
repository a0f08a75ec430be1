#include "tests/world/scenes/notifications/lasting.h"
#include <string.h>
#include "node/notify/detectors/node.h"
#include "node/view/state.h"

#define SOLVED "\"event\":\"solved\""

// Problems that begin or end together share one message, which names only the first. So this
// follows what the node has told, and not only the messages.
static struct {
    const char *data, *code; // nullptr: no problem is followed
    bool is_told;
    size_t ends;
    size_t solved_before; // messages with the code
    size_t all_clears;    // with any code, while the cause stood
} followed;

static void follow(const struct detector_node *watch, const struct look *look, bool is_of_receivers)
{
    if (followed.data == nullptr || strcmp(look->view->config->data, followed.data) != 0 ||
        is_of_receivers != (strcmp(followed.code, "notify") == 0))
        return;
    bool is_listed = false;
    for (size_t i = 0; i < watch->count; i++) {
        if (!is_of_receivers && strcmp(watch->problems[i].code, followed.code) != 0)
            continue;
        is_listed = true;
        followed.is_told |= watch->problems[i].is_notified;
    }
    followed.ends += followed.is_told && !is_listed;
    followed.is_told &= is_listed;
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __real_detector_node_look(struct detector_node *watch, const struct look *look);
void __wrap_detector_node_look(struct detector_node *watch, const struct look *look);
void __wrap_detector_node_look(struct detector_node *watch, const struct look *look)
{
    __real_detector_node_look(watch, look);
    follow(watch, look, false);
}

// Only the look at receivers calls this from another file.
void __real_detector_node_report(struct detector_node *watch, const struct look *look);
void __wrap_detector_node_report(struct detector_node *watch, const struct look *look);
void __wrap_detector_node_report(struct detector_node *watch, const struct look *look)
{
    __real_detector_node_report(watch, look);
    follow(watch, look, true);
}
// NOLINTEND(bugprone-reserved-identifier)

static size_t count_solved(const struct lasting *lasting, const char *code)
{
    size_t count = 0;
    for (struct json_value each = json_first(inbox_messages(lasting->hook, SOLVED));
         json_exists(each); each = json_next(each))
        count += json_text_equals(value_at(each, "body.code"), code);
    return count;
}

static void step(const struct lasting *lasting)
{
    if (lasting->rig != nullptr && !rig_is_connected(lasting->rig))
        rig_dial(lasting->rig);
    if (lasting->step != nullptr)
        lasting->step(lasting->context);
    world_advance(shoal_world(lasting->node),
                  lasting->step_ms > 0 ? lasting->step_ms : 10 * SECOND);
}

static void await(const struct lasting *lasting, bool is_told)
{
    struct world *world = shoal_world(lasting->node);
    int64_t end_ms = world_elapsed(world) + (lasting->limit_ms > 0 ? lasting->limit_ms : HOUR);
    while (followed.is_told != is_told) {
        if (world_elapsed(world) > end_ms)
            fail_msg("the problem %s is not %s", followed.code, is_told ? "notified" : "solved");
        step(lasting);
    }
}

static void hold(const struct lasting *lasting, bool is_told, const char *after)
{
    struct world *world = shoal_world(lasting->node);
    int64_t end_ms = world_elapsed(world) + (lasting->span_ms > 0 ? lasting->span_ms : 15 * MINUTE);
    while (world_elapsed(world) < end_ms) {
        step(lasting);
        if (followed.is_told != is_told || followed.ends != !is_told)
            fail_msg("the problem %s %s after %s", followed.code,
                     is_told ? "counts as solved" : "returns", after);
    }
}

static void stop_following(void *)
{
    followed.data = nullptr;
}

void lasting_keep(const char *code, const struct lasting *lasting)
{
    followed.data = shoal_data(lasting->node);
    followed.code = code;
    followed.is_told = false;
    followed.ends = 0;
    followed.solved_before = count_solved(lasting, code);
    world_at_end(shoal_world(lasting->node), stop_following, nullptr);
    await(lasting, true);
    shoal_stop(lasting->node);
    shoal_start(lasting->node);
    hold(lasting, true, "a restart");
    assert_int_equal(shoal_upgrade(lasting->node), !lasting->prevents_upgrade);
    hold(lasting, true, "a live upgrade");
    assert_int_equal(count_solved(lasting, code), followed.solved_before);
    followed.all_clears = inbox_count(lasting->hook, SOLVED);
}

void lasting_end(const char *code, const struct lasting *lasting)
{
    assert_string_equal(code, followed.code);
    await(lasting, false);
    hold(lasting, false, "its end");
    assert_true(inbox_count(lasting->hook, SOLVED) > followed.all_clears);
    assert_in_range(count_solved(lasting, code) - followed.solved_before, 0, 1);
}
