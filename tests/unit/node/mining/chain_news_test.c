// What the operator reads in the log while the node catches up, and after a replacement.
#include "node/mining/chain_news.h"
#include <stdio.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"

struct told {
    struct test_log lines;
    struct event event; // the last one
    size_t events_count;
};

static void note_event(void *context, const struct event *event)
{
    struct told *told = context;
    told->event = *event;
    told->events_count++;
}

static void look(struct chain_news *watch, struct swarm_progress progress, int64_t seconds)
{
    chain_news_look(watch, &progress, (struct now){.mono = {1000 * seconds}});
}

UNIT_TEST(progress_is_logged_every_ten_seconds_unless_it_is_brief)
{
    struct told told = {.events_count = 0};
    struct node_core core = {
        .log = test_log_new(&told.lines, LOG_INFO), .publish = note_event, .context = &told};
    struct chain_news watch = {.core = &core};
    struct swarm_progress behind = {.is_behind = true, .done_percent = 42, .remaining_s = 90};
    look(&watch, behind, 1);
    look(&watch, (struct swarm_progress){.is_behind = false}, 2);
    assert_int_equal(test_log_count(&told.lines, ""), 0);
    for (int64_t second = 100; second < 130; second++)
        look(&watch, behind, second);
    assert_int_equal(test_log_count(&told.lines, ""), 3);
    assert_non_null(strstr(told.lines.last, "done_percent=42 remaining_s=90"));
    look(&watch, (struct swarm_progress){.is_behind = false}, 130);
    assert_non_null(strstr(told.lines.last, "catching up has ended"));
    log_free(core.log);
}

UNIT_TEST(each_replacement_is_reported_once)
{
    struct told told = {.events_count = 0};
    const struct pool pool = {.chain = chain_params_by_name("bitcoin")};
    struct node_core core = {.pool = &pool, .publish = note_event, .context = &told};
    struct chain_news watch = {.core = &core, .credit = &(struct credit_watch){}};
    struct swarm_progress progress = {.replacements = 1, .links_left = 500};
    look(&watch, progress, 1);
    look(&watch, progress, 2);
    assert_int_equal(told.events_count, 1);
    assert_true(told.event.kind == EVENT_CHAIN_REPLACED && told.event.fork.links_left == 500);
    progress.replacements = 2;
    look(&watch, progress, 3);
    assert_int_equal(told.events_count, 2);
}
