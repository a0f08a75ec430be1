#include "node/mining/stopwatch.h"

static void observe_ns(struct stopwatch *watch, enum stopwatch_stage stage, uint64_t duration_ns)
{
    struct metrics_histogram *histogram = &watch->stages[stage];
    double seconds = (double)duration_ns / 1e9;
    size_t bucket = 0;
    while (bucket < METRICS_BOUNDS_COUNT && seconds > metrics_bounds[bucket])
        bucket++;
    histogram->counts[bucket]++;
    histogram->sum += seconds;
}

static void observe(struct stopwatch *watch, enum stopwatch_stage stage, uint64_t since_ns)
{
    observe_ns(watch, stage, watch->clock() - since_ns);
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
    if (watch->sent_ns == 0 || watch->is_work_sent)
        return;
    watch->is_work_sent = true;
    observe(watch, STAGE_FIRST_NOTIFIED, watch->sent_ns);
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

void stopwatch_work_made(struct stopwatch *watch, bool is_new_block)
{
    if (is_new_block && watch->block_ns != 0) {
        observe(watch, STAGE_WORK_MADE, watch->block_ns);
        watch->sent_ns = watch->block_ns;
        watch->is_work_sent = false;
    }
    watch->block_ns = 0; // or its miners have an empty block, and get the template
}

void stopwatch_work_sent(struct stopwatch *watch)
{
    if (watch->sent_ns != 0 && watch->is_work_sent)
        observe(watch, STAGE_LAST_NOTIFIED, watch->sent_ns);
    watch->sent_ns = 0;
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
}

// Removes the stream from all relays that wait for it.
static void settle_stream(struct stopwatch *watch, uint32_t *owed, bool is_written)
{
    for (; *owed != 0; *owed &= *owed - 1) {
        struct stopwatch_relay *relay = &watch->relays[__builtin_ctz(*owed)];
        relay->waiting--;
        if (is_written && !relay->has_first)
            observe(watch, STAGE_FIRST_PEER, relay->found_ns);
        relay->has_first = relay->has_first || is_written;
        if (is_written && relay->waiting == 0)
            observe(watch, STAGE_LAST_PEER, relay->found_ns);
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

void stopwatch_block_answered(struct stopwatch *watch, uint64_t found_ns)
{
    observe(watch, STAGE_BLOCK, found_ns);
}

void stopwatch_store_woken(struct stopwatch *watch, struct store *store)
{
    struct store_commit commit;
    while (store_next_commit(store, &commit)) {
        observe_ns(watch, STAGE_COMMIT, commit.duration_us * 1000);
        watch->committed_bytes += commit.bytes;
    }
}

// Both clocks are from the end of the last turn; time spent sleeping since then does not count.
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
}
