// The hooks: they count, and measure the times between stages.
#include "node/api/metrics/meter.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/api/metrics/meter_state.h"

struct meter *meter_new(const struct report_sources *sources, const struct log_output *log_output,
                        meter_clock *clock)
{
    struct meter *meter = memory_new(1, sizeof(*meter));
    meter->sources = sources;
    meter->log_output = log_output;
    meter->clock = clock;
    meter->work_made_ms = -1;
    return meter;
}

void meter_free(struct meter *meter)
{
    free(meter);
}

static void observe_ns(struct meter *meter, enum meter_stage stage, uint64_t duration_ns)
{
    struct metrics_histogram *histogram = &meter->stages[stage];
    double seconds = (double)duration_ns / 1e9;
    size_t bucket = 0;
    while (bucket < METRICS_BOUNDS_COUNT && seconds > metrics_bounds[bucket])
        bucket++;
    histogram->counts[bucket]++;
    histogram->sum += seconds;
}

static void observe(struct meter *meter, enum meter_stage stage, uint64_t since_ns)
{
    observe_ns(meter, stage, meter->clock() - since_ns);
}

// All bytes read in one turn count as received at its start, so processing time is included.
void meter_received(struct meter *meter)
{
    if (meter != NULL && meter->received_ns == 0)
        meter->received_ns = meter->clock();
}

uint64_t meter_submit_arrived(const struct meter *meter)
{
    return meter == NULL ? 0 : meter->received_ns;
}

static void observe_answers(struct meter *meter)
{
    uint64_t now_ns = meter->clock();
    for (size_t i = 0; i < meter->marks_count; i++)
        observe_ns(meter, STAGE_SUBMIT, now_ns - meter->marks[i]);
    meter->marks_count = 0;
}

void meter_submit_answered(struct meter *meter, uint64_t mark)
{
    if (meter == NULL || mark == 0)
        return;
    if (meter->marks_count == METER_ANSWERS_MAX)
        observe_answers(meter);
    meter->marks[meter->marks_count] = mark;
    meter->marks_count++;
}

void meter_sent(struct meter *meter)
{
    if (meter == NULL)
        return;
    if (meter->marks_count > 0)
        observe_answers(meter);
    if (meter->sent_ns == 0 || meter->is_work_sent)
        return;
    meter->is_work_sent = true;
    observe(meter, STAGE_FIRST_NOTIFIED, meter->sent_ns);
}

void meter_tip_seen(struct meter *meter)
{
    if (meter != NULL)
        meter->block_ns = meter->clock();
}

void meter_template_seen(struct meter *meter, bool is_new_block)
{
    if (meter == NULL)
        return;
    if (is_new_block) {
        meter->templates_new++;
        if (meter->block_ns == 0)
            meter->block_ns = meter->clock();
    } else {
        meter->templates_refreshed++;
    }
}

void meter_work_made(struct meter *meter, bool is_new_block)
{
    if (meter == NULL)
        return;
    meter->work_made_ms = net_loop_now(meter->sources->loop).mono.ms;
    if (is_new_block && meter->block_ns != 0) {
        observe(meter, STAGE_WORK_MADE, meter->block_ns);
        meter->sent_ns = meter->block_ns;
        meter->is_work_sent = false;
    }
    meter->block_ns = 0; // or its miners have an empty block, and get the template
}

void meter_work_sent(struct meter *meter)
{
    if (meter == NULL)
        return;
    if (meter->sent_ns != 0 && meter->is_work_sent)
        observe(meter, STAGE_LAST_NOTIFIED, meter->sent_ns);
    meter->sent_ns = 0;
}

// An own share goes to all peers ahead of other queued data, so the next write to a stream contains
// it.
void meter_share_relayed(struct meter *meter, uint32_t *const owed[], size_t count)
{
    unsigned free = 0;
    while (meter != NULL && free < METER_RELAYS_MAX && meter->relays[free].waiting > 0)
        free++;
    if (meter == NULL || free == METER_RELAYS_MAX)
        return; // this share is not measured
    for (size_t i = 0; i < count; i++)
        *owed[i] |= UINT32_C(1) << free;
    meter->relays[free] = (struct meter_relay){.found_ns = meter->sources->own_shares->last_ns,
                                               .waiting = (unsigned)count};
}

// Removes the stream from all relays that wait for it.
static void settle_stream(struct meter *meter, uint32_t *owed, bool is_written)
{
    for (; *owed != 0; *owed &= *owed - 1) {
        struct meter_relay *relay = &meter->relays[__builtin_ctz(*owed)];
        relay->waiting--;
        if (is_written && !relay->has_first)
            observe(meter, STAGE_FIRST_PEER, relay->found_ns);
        relay->has_first = relay->has_first || is_written;
        if (is_written && relay->waiting == 0)
            observe(meter, STAGE_LAST_PEER, relay->found_ns);
    }
}

void meter_stream_written(struct meter *meter, uint32_t *owed)
{
    if (meter != NULL)
        settle_stream(meter, owed, true);
}

// If the last missing peer disconnects, its time is unknown and the relay is not measured.
void meter_stream_gone(struct meter *meter, uint32_t *owed)
{
    if (meter != NULL)
        settle_stream(meter, owed, false);
}

void meter_block_checked(struct meter *meter, const struct found_block *block, enum block_fate fate)
{
    if (meter != NULL && !block->has_fate && block->found_ns != 0 && fate != BLOCK_UNREACHABLE)
        observe(meter, STAGE_BLOCK, block->found_ns);
}

void meter_tip_changed(struct meter *meter, uint32_t depth)
{
    if (meter == NULL || depth == 0)
        return;
    meter->reorganisations++;
    meter->links_left += depth;
}

void meter_store_woken(struct meter *meter)
{
    struct store_commit commit;
    while (meter != NULL && store_next_commit(meter->sources->store, &commit)) {
        observe_ns(meter, STAGE_COMMIT, commit.duration_us * 1000);
        meter->committed_bytes += commit.bytes;
    }
}

// Both clocks are from the end of the last turn; time spent sleeping since then does not count.
void meter_turn_ended(struct meter *meter)
{
    if (meter == NULL)
        return;
    uint64_t now_ns = meter->clock();
    uint64_t idle_ns = net_loop_idle_ns(meter->sources->loop);
    uint64_t passed_ns = now_ns - meter->turn_ended_ns;
    uint64_t slept_ns = idle_ns - meter->turn_idle_ns;
    if (meter->turn_ended_ns != 0 && passed_ns >= slept_ns)
        observe_ns(meter, STAGE_TURN, passed_ns - slept_ns);
    meter->turn_ended_ns = now_ns;
    meter->turn_idle_ns = idle_ns;
    meter->received_ns = 0;
}
