#include "node/mining/stopwatch.h"
#include <stdio.h>
#include <string.h>
#include "node/mining/core.h"

static void observe_ns(struct stopwatch *watch, enum stopwatch_stage stage, uint64_t duration_ns)
{
    struct prometheus_histogram *histogram = &watch->stages[stage];
    double seconds = (double)duration_ns / 1e9;
    size_t bucket = 0;
    while (bucket < PROMETHEUS_BOUNDS_COUNT && seconds > prometheus_bounds[bucket])
        bucket++;
    histogram->counts[bucket]++;
    histogram->sum += seconds;
}

// Returns the time at which the stage ends.
static uint64_t observe(struct stopwatch *watch, enum stopwatch_stage stage, uint64_t since_ns)
{
    uint64_t now_ns = watch->clock();
    observe_ns(watch, stage, now_ns - since_ns);
    return now_ns;
}

static void publish(const struct stopwatch *watch, struct trace *trace, uint64_t ended_ns)
{
    trace->ended_ns = ended_ns;
    core_publish(watch->core, &(struct event){.kind = EVENT_TRACE, .trace = trace});
}

// All bytes read in one turn count as received at its start, so processing time is included.
void stopwatch_received(struct stopwatch *watch)
{
    if (watch->received_ns == 0)
        watch->received_ns = watch->clock();
}

uint64_t stopwatch_submit_arrived(const struct stopwatch *watch)
{
    return watch->received_ns;
}

static void observe_answers(struct stopwatch *watch)
{
    uint64_t now_ns = watch->clock();
    for (size_t i = 0; i < watch->marks_count; i++)
        observe_ns(watch, STAGE_SUBMIT, now_ns - watch->marks[i]);
    watch->marks_count = 0;
}

void stopwatch_submit_answered(struct stopwatch *watch, uint64_t mark)
{
    if (mark == 0)
        return;
    if (watch->marks_count == STOPWATCH_ANSWERS_MAX)
        observe_answers(watch);
    watch->marks[watch->marks_count] = mark;
    watch->marks_count++;
}

void stopwatch_sent(struct stopwatch *watch)
{
    if (watch->marks_count > 0)
        observe_answers(watch);
    struct trace *sending = &watch->sending;
    if (sending->began_ns != 0 && sending->first_ns == 0)
        sending->first_ns = observe(watch, STAGE_FIRST_NOTIFIED, sending->began_ns);
}

void stopwatch_tip_seen(struct stopwatch *watch)
{
    watch->block_ns = watch->clock();
}

void stopwatch_template_seen(struct stopwatch *watch)
{
    if (watch->block_ns == 0)
        watch->block_ns = watch->clock();
}

void stopwatch_work_made(struct stopwatch *watch, const struct trace_block *new_block)
{
    if (new_block != nullptr && watch->block_ns != 0) {
        struct trace overtaken = watch->sending;
        watch->sending =
            (struct trace){.kind = TRACE_NEW_BLOCK,
                           .block = *new_block,
                           .began_ns = watch->block_ns,
                           .work_made_ns = observe(watch, STAGE_WORK_MADE, watch->block_ns)};
        overtaken.is_overtaken = true;
        if (overtaken.began_ns != 0)
            publish(watch, &overtaken, watch->sending.work_made_ns);
    }
    watch->block_ns = 0; // also without new_block, as when a template replaces an empty block
}

void stopwatch_work_sent(struct stopwatch *watch)
{
    struct trace *sending = &watch->sending;
    if (sending->began_ns == 0)
        return;
    if (sending->first_ns != 0)
        sending->last_ns = observe(watch, STAGE_LAST_NOTIFIED, sending->began_ns);
    publish(watch, sending, sending->last_ns != 0 ? sending->last_ns : sending->work_made_ns);
    sending->began_ns = 0;
}

uint64_t stopwatch_share_found(struct stopwatch *watch)
{
    watch->found_ns = watch->clock();
    return watch->found_ns;
}

// An own share goes to all peers ahead of other queued data, so the next write to a stream contains
// it.
void stopwatch_share_relayed(struct stopwatch *watch, uint32_t *const owed[], size_t count)
{
    unsigned free = 0;
    while (free < STOPWATCH_RELAYS_MAX && watch->relays[free].waiting > 0)
        free++;
    if (free == STOPWATCH_RELAYS_MAX)
        return; // this share is not measured
    for (size_t i = 0; i < count; i++)
        *owed[i] |= UINT32_C(1) << free;
    watch->relays[free] =
        (struct stopwatch_relay){.found_ns = watch->found_ns, .waiting = (unsigned)count};
    for (size_t i = 0; i < watch->finds_count && count > 0; i++) {
        struct stopwatch_find *find = &watch->finds[i];
        if (find->is_relay_due)
            find->relay = &watch->relays[free];
        find->is_relay_due = false;
    }
}

// One more peer of a relay is settled. written_ns is 0 if it has disconnected.
static void settle_finds(struct stopwatch *watch, const struct stopwatch_relay *relay,
                         uint64_t written_ns)
{
    for (size_t i = 0; i < watch->finds_count; i++) {
        struct stopwatch_find *find = &watch->finds[i];
        if (find->relay != relay)
            continue;
        find->trace.peers_count += written_ns != 0 ? 1 : 0;
        if (find->trace.first_ns == 0)
            find->trace.first_ns = written_ns;
        if (relay->waiting == 0) {
            find->trace.last_ns = written_ns;
            find->relay = nullptr;
        }
    }
}

// Removes the stream from all relays that wait for it.
static void settle_stream(struct stopwatch *watch, uint32_t *owed, bool is_written)
{
    uint64_t written_ns = is_written && *owed != 0 ? watch->clock() : 0;
    for (; *owed != 0; *owed &= *owed - 1) {
        struct stopwatch_relay *relay = &watch->relays[__builtin_ctz(*owed)];
        relay->waiting--;
        if (is_written && !relay->has_first)
            observe_ns(watch, STAGE_FIRST_PEER, written_ns - relay->found_ns);
        relay->has_first = relay->has_first || is_written;
        if (is_written && relay->waiting == 0)
            observe_ns(watch, STAGE_LAST_PEER, written_ns - relay->found_ns);
        settle_finds(watch, relay, written_ns);
    }
}

void stopwatch_stream_written(struct stopwatch *watch, uint32_t *owed)
{
    settle_stream(watch, owed, true);
}

// If the last missing peer disconnects, its time is unknown and the relay is not measured.
void stopwatch_stream_gone(struct stopwatch *watch, uint32_t *owed)
{
    settle_stream(watch, owed, false);
}

static uint64_t later(uint64_t a_ns, uint64_t b_ns)
{
    return a_ns > b_ns ? a_ns : b_ns;
}

// The time of the last stage of a found block; 0 while one is missing.
static uint64_t find_ended_ns(const struct stopwatch_find *find)
{
    const struct trace *trace = &find->trace;
    uint64_t ended_ns = later(trace->began_ns, later(trace->first_ns, trace->last_ns));
    for (size_t i = 0; i < trace->answers_count; i++) {
        if (trace->answers[i].at_ns == 0)
            return 0;
        ended_ns = later(ended_ns, trace->answers[i].at_ns);
    }
    return find->relay == nullptr ? ended_ns : 0;
}

static void end_find(struct stopwatch *watch, size_t i, uint64_t now_ns)
{
    struct stopwatch_find *find = &watch->finds[i];
    uint64_t ended_ns = find_ended_ns(find);
    publish(watch, &find->trace, ended_ns != 0 ? ended_ns : now_ns);
    watch->finds_count--;
    memmove(find, find + 1, (watch->finds_count - i) * sizeof(*find));
}

void stopwatch_block_found(struct stopwatch *watch, const struct trace_block *block,
                           size_t answers_count, bool is_relayed)
{
    if (watch->finds_count == STOPWATCH_FINDS_MAX)
        end_find(watch, 0, watch->found_ns);
    watch->finds[watch->finds_count++] =
        (struct stopwatch_find){.trace = {.kind = TRACE_FOUND_BLOCK,
                                          .block = *block,
                                          .began_ns = watch->found_ns,
                                          .answers_count = answers_count},
                                .is_relay_due = is_relayed};
}

void stopwatch_block_answered(struct stopwatch *watch, const struct stopwatch_answer *answer)
{
    uint64_t now_ns =
        answer->found_ns != 0 ? observe(watch, STAGE_BLOCK, answer->found_ns) : watch->clock();
    for (size_t i = 0; i < watch->finds_count; i++) {
        struct trace *trace = &watch->finds[i].trace;
        if (!hash_equal(&trace->block.id, answer->id) || answer->daemon >= trace->answers_count ||
            trace->answers[answer->daemon].at_ns != 0)
            continue;
        struct trace_answer *kept = &trace->answers[answer->daemon];
        *kept = (struct trace_answer){
            .at_ns = now_ns, .is_taken = answer->is_taken, .fate = answer->fate};
        snprintf(kept->reason, sizeof(kept->reason), "%s", answer->reason);
    }
}

static void end_finds(struct stopwatch *watch, uint64_t now_ns)
{
    for (size_t i = 0; i < watch->finds_count;) {
        struct stopwatch_find *find = &watch->finds[i];
        find->is_relay_due = false; // a relay in a later turn is that of another share
        bool is_over = now_ns - find->trace.began_ns >= STOPWATCH_FIND_MS * UINT64_C(1000000);
        if (is_over || find_ended_ns(find) != 0)
            end_find(watch, i, now_ns);
        else
            i++;
    }
}

void stopwatch_store_woken(struct stopwatch *watch, struct store *store)
{
    struct store_commit commit;
    while (store_next_commit(store, &commit)) {
        observe_ns(watch, STAGE_COMMIT, commit.duration_us * 1000);
        watch->committed_bytes += commit.bytes;
    }
}

void stopwatch_turn_ended(struct stopwatch *watch, uint64_t idle_ns)
{
    uint64_t now_ns = watch->clock();
    uint64_t passed_ns = now_ns - watch->turn_ended_ns;
    uint64_t slept_ns = idle_ns - watch->turn_idle_ns;
    if (watch->turn_ended_ns != 0 && passed_ns >= slept_ns)
        observe_ns(watch, STAGE_TURN, passed_ns - slept_ns);
    watch->turn_ended_ns = now_ns;
    watch->turn_idle_ns = idle_ns;
    watch->received_ns = 0;
    end_finds(watch, now_ns);
}
