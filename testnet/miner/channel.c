#include "testnet/miner/channel.h"

#include <string.h>
#include "node/coin/pow/target.h"

#define ALL_NONCES UINT64_C(0x100000000)
// With version rolling a header is replaced after this many nonces, so that many versions are used.
#define ROLLED_NONCES UINT64_C(0x400000)

// Discards the current header after a change.
static void drop_unit(struct device_channel *channel)
{
    channel->unit_next = 0;
    channel->unit_end = 0;
}

void channel_reset(struct device_channel *channel, struct stats *stats)
{
    stats->unanswered += channel->pending_count;
    if (channel->pending_count > 0)
        memset(channel->pending, 0, sizeof channel->pending);
    channel->pending_count = 0;
    channel->submitted = 0;
    channel->epoch++;
    device_job_clear(&channel->job);
    drop_unit(channel);
}

void channel_set_job(struct device_channel *channel, struct device_job *job)
{
    device_job_clear(&channel->job);
    channel->job = *job;
    channel->epoch += job->is_clean;
    channel->extranonce = channel->extranonce_next;
    channel->target = channel->target_next;
    channel->units = 0;
    if (!channel->keeps_counter)
        channel->counter = 0;
    drop_unit(channel);
    *job = (struct device_job){};
}

void channel_set_version_mask(struct device_channel *channel, uint32_t mask)
{
    channel->version_mask = mask;
    // Results found with the old mask would be submitted with the new one, so discard them.
    channel->epoch++;
    drop_unit(channel);
}

bool channel_has_job(const struct device_channel *channel)
{
    return channel->job.id[0] != '\0';
}

// Spreads the bits of `number`, lowest first, over the bits of the mask.
static uint32_t spread(uint32_t number, uint32_t mask)
{
    uint32_t spread = 0;
    for (uint32_t bit = 1; bit != 0; bit <<= 1) {
        if ((mask & bit) == 0)
            continue;
        spread |= (number & 1) != 0 ? bit : 0;
        number >>= 1;
    }
    return spread;
}

static uint32_t rolled_bits(const struct device_channel *channel)
{
    return channel->job.has_fixed_version ? 0 : channel->version_mask;
}

// True if the job has no other header left at its time: without an extranonce, headers differ in
// their version only.
static bool is_used_up(const struct device_channel *channel)
{
    uint64_t versions = 1;
    for (uint32_t mask = rolled_bits(channel); mask != 0; mask &= mask - 1)
        versions *= 2;
    return channel->extranonce.second_size == 0 && channel->units > 0 &&
           channel->units % versions == 0;
}

// Starts the next header: a new extranonce, or another version while there are unused ones. The
// version counts down, so that even a short job uses all its bits.
static void begin_unit(struct device_channel *channel)
{
    uint32_t mask = rolled_bits(channel);
    uint64_t counter = channel->counter++;
    channel->job.time += is_used_up(channel);
    channel->units++;
    for (size_t i = 0; i < sizeof channel->unit_extranonce2; i++)
        channel->unit_extranonce2[i] = (uint8_t)(i < 8 ? counter >> (8 * i) : 0);
    channel->unit_version = (channel->job.version & ~mask) | spread(~(uint32_t)counter, mask);
    device_job_header(&channel->job, &channel->extranonce, channel->unit_extranonce2,
                      channel->unit_version, channel->unit.header);
    channel->unit.target = channel->target;
    scan_work_prepare(&channel->unit);
    channel->unit_next = 0;
    channel->unit_end = mask != 0 ? ROLLED_NONCES : ALL_NONCES;
}

bool channel_take(struct device_channel *channel, uint64_t count, struct client_task *task)
{
    if (!channel_has_job(channel))
        return false;
    if (channel->unit_next == channel->unit_end)
        begin_unit(channel);
    uint64_t left = channel->unit_end - channel->unit_next;
    task->work = channel->unit;
    task->first = (uint32_t)channel->unit_next;
    task->count = count < left ? count : left;
    task->epoch = channel->epoch;
    task->time = channel->job.time;
    task->bits = channel->job.bits;
    task->version = channel->unit_version;
    task->extranonce2_size = channel->extranonce.second_size;
    memcpy(task->extranonce2, channel->unit_extranonce2, sizeof task->extranonce2);
    memcpy(task->job_id, channel->job.id, sizeof task->job_id);
    channel->unit_next += task->count;
    return true;
}

uint64_t channel_submit(struct device_channel *channel, const struct client_task *task,
                        struct stats *stats, int64_t now_us)
{
    struct u256 work = target_work(&task->work.target);
    uint64_t number = ++channel->submitted;
    struct channel_submission *pending = &channel->pending[number % CHANNEL_PENDING_MAX];
    if (pending->number != 0)
        stats->unanswered++;
    else
        channel->pending_count++;
    *pending = (struct channel_submission){
        .number = number, .sent_us = now_us, .work = u256_to_double(&work)};
    stats->submitted++;
    return number;
}

bool channel_answer(struct device_channel *channel, uint64_t number, const char *reason,
                    struct stats *stats, int64_t now_us)
{
    struct channel_submission *pending = &channel->pending[number % CHANNEL_PENDING_MAX];
    if (number == 0 || pending->number != number)
        return false;
    stats_answer(stats, now_us - pending->sent_us);
    if (reason != nullptr) {
        stats_reject(stats, reason);
    } else {
        stats->accepted++;
        stats->accepted_work += pending->work;
    }
    pending->number = 0;
    channel->pending_count--;
    return true;
}
