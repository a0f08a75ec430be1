#include "node/api/notify/watch_node.h"
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include "node/api/notify/saved_text.h"

struct problems_check {
    struct watch_node *watch;
    struct now now;
    bool is_seen[WATCH_PROBLEMS_MAX];
};

static void set_there(struct watched_problem *problem, bool is_there, struct now now)
{
    if (problem->is_there == is_there)
        return;
    problem->is_there = is_there;
    problem->since = now.mono;
    problem->ended_at = now.wall;
}

static void see(void *visitor, const struct notify_problem *seen)
{
    struct problems_check *look = visitor;
    struct watch_node *watch = look->watch;
    size_t i = 0;
    while (i < watch->count && strcmp(watch->problems[i].code, seen->code) != 0)
        i++;
    if (i == WATCH_PROBLEMS_MAX)
        return;
    struct watched_problem *problem = &watch->problems[i];
    if (i == watch->count) {
        *problem = (struct watched_problem){.began_at = look->now.wall};
        snprintf(problem->code, sizeof(problem->code), "%s", seen->code);
        watch->count++;
    }
    // Later texts may be more precise.
    snprintf(problem->text, sizeof(problem->text), "%s", seen->text);
    snprintf(problem->advice, sizeof(problem->advice), "%s", seen->advice);
    set_there(problem, true, look->now);
    look->is_seen[i] = true;
}

static void append(char out[2 * WATCH_TEXT_SIZE], const char *text)
{
    size_t size = strlen(out);
    snprintf(out + size, 2 * WATCH_TEXT_SIZE - size, "%s%s", size == 0 ? "" : " ", text);
}

// News: a problem that is there and was not reported, or the reverse.
static bool is_news(const struct watched_problem *problem, bool is_there)
{
    return problem->is_there == is_there && problem->is_notified != is_there;
}

// Whether one of the news has lasted for `wait_ms`.
static bool is_due(const struct watch_node *watch, bool is_there, int64_t wait_ms, struct now now)
{
    for (size_t i = 0; i < watch->count; i++) {
        const struct watched_problem *problem = &watch->problems[i];
        if (is_news(problem, is_there) && now.mono.ms - problem->since.ms >= wait_ms)
            return true;
    }
    return false;
}

// Reports all news together. Later problems are often effects of the first one, so only that one
// gives advice.
static void notify(struct watch_node *watch, bool is_there, struct now now)
{
    char text[2 * WATCH_TEXT_SIZE] = "";
    const struct watched_problem *first = NULL;
    for (size_t i = 0; i < watch->count; i++) {
        struct watched_problem *problem = &watch->problems[i];
        if (!is_news(problem, is_there))
            continue;
        append(text, problem->text);
        first = first == NULL ? problem : first;
        problem->is_notified = is_there;
    }
    watch->has_changed = true;
    assert(first != NULL); // is_due has found one
    struct notify_fact fact = {.since = first->began_at, .until = first->ended_at};
    struct notify_event event = {
        .kind = is_there ? NOTIFY_PROBLEM : NOTIFY_SOLVED,
        .at = now.wall,
        .facts = &fact,
        .count = 1,
        .code = first->code,
        .text = text,
        .advice = first->advice,
    };
    watch->happened(watch->context, &event);
}

void watch_node_look(struct watch_node *watch, const struct notify_source *source, int64_t wait_ms,
                     struct now now)
{
    struct problems_check look = {.watch = watch, .now = now};
    source->each_problem(source->context, see, &look);
    for (size_t i = 0; i < watch->count; i++) {
        if (!look.is_seen[i])
            set_there(&watch->problems[i], false, now);
    }
    if (is_due(watch, true, wait_ms, now))
        notify(watch, true, now);
    if (is_due(watch, false, wait_ms, now))
        notify(watch, false, now);
    size_t kept = 0;
    for (size_t i = 0; i < watch->count; i++) {
        if (watch->problems[i].is_there || watch->problems[i].is_notified)
            watch->problems[kept++] = watch->problems[i];
    }
    watch->count = kept;
}

bool watch_node_has_changed(struct watch_node *watch)
{
    bool has_changed = watch->has_changed;
    watch->has_changed = false;
    return has_changed;
}

void watch_node_save(const struct watch_node *watch, struct buffer *out)
{
    for (size_t i = 0; i < watch->count; i++) {
        const struct watched_problem *problem = &watch->problems[i];
        if (!problem->is_notified)
            continue;
        write_u8(out, 1);
        saved_text_write(out, problem->code);
        saved_text_write(out, problem->text);
        saved_text_write(out, problem->advice);
        write_u64(out, (uint64_t)problem->began_at.ms);
    }
    write_u8(out, 0);
}

void watch_node_load(struct watch_node *watch, struct reader *reader, struct now now)
{
    while (read_u8(reader) != 0 && !reader->failed && watch->count < WATCH_PROBLEMS_MAX) {
        struct watched_problem problem = {.is_notified = true, .is_there = true, .since = now.mono};
        saved_text_read(reader, problem.code, sizeof(problem.code));
        saved_text_read(reader, problem.text, sizeof(problem.text));
        saved_text_read(reader, problem.advice, sizeof(problem.advice));
        problem.began_at.ms = (int64_t)read_u64(reader);
        if (reader->failed)
            return;
        watch->problems[watch->count++] = problem;
    }
}
