// A rig finds and sends shares.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
#include "tests/support/cheap_pow.h"
#include "tests/world/actors/coin_daemon.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/rig_state.h"
#include "tests/world/document.h"

#define SHARE_MS       100
#define NONCES_AT_ONCE 256 // of SHA-256d
#define HASHES_MAX     1e9

// The target of the job, unless its chips report only harder shares.
static struct u256 reported_target(const struct rig *rig)
{
    unsigned mask = rig->model.habits.ticket_mask;
    return rig_difficulty(rig) < mask
               ? target_from_difficulty(mask, pow_algorithm(rig->settings.pow))
               : rig_working_channel(rig)->target;
}

static struct u256 expanded(uint32_t bits)
{
    struct u256 target;
    assert_true(target_expand(bits, &target));
    return target;
}

// Stratum does not tell it, so it follows from the node's last two links (protocol section 4).
static struct u256 link_target(const struct rig *rig)
{
    const struct pool *pool = shoal_pool(rig->node);
    struct json_value status = shoal_ask(rig->node, "status");
    int64_t height = integer_at(status, "tip.height");
    if (height == 0)
        return expanded(pool->easiest_bits);
    struct json_value credits =
        shoal_ask(rig->node, "{\"command\":\"credits\",\"from\":%lld}", (long long)height - 1);
    struct json_value tip = value_at(credits, height == 1 ? "links.0" : "links.1");
    int64_t before = height == 1 ? pool->genesis_time : integer_at(credits, "links.0.time");
    uint32_t bits = (uint32_t)strtoul(text_at(tip, "link_bits"), nullptr, 16);
    bits = retarget_link_bits(pool, bits, (uint32_t)integer_at(tip, "time"), (uint32_t)before);
    // Easing counts levels, which no document shows. The harder target also gives a link.
    if (pool->chain->fast_time != 0)
        return expanded(bits);
    int64_t blocks = integer_at(status, "job.height") - 1 - integer_at(tip, "tip_height");
    return expanded(retarget_ease(pool, bits, (struct level){blocks}, (struct level){}));
}

// Searches a few nonces at a time, because an easy target is met by many of a task.
static bool find_in_task(struct rig *rig, const struct u256 *missed, const struct u256 *met,
                         struct rig_share *share)
{
    struct scan_work work = share->task.work;
    work.target = *met;
    uint64_t step = scanner_lanes(rig->scanner);
    for (uint64_t done = 0; done < share->task.count; step *= 2) {
        struct scan_hits hits;
        uint64_t left = share->task.count - done;
        done += scanner_scan(rig->scanner, &work, share->task.first + (uint32_t)done,
                             step < left ? step : left, &hits);
        for (size_t i = 0; i < hits.count; i++) {
            share->hit = hits.hits[i];
            if (!target_is_met(&share->hit.hash, missed))
                return true;
        }
    }
    return false;
}

// Each share needs a header of its own, so it takes all nonces.
static struct rig_share find_cheaply(struct rig *rig, const struct u256 *target)
{
    struct rig_share share = {.task = rig_take(rig, UINT64_C(1) << 32)};
    share.hit.nonce = cheap_pow_solve(share.task.work.header, target);
    share.hit.hash = header_id(share.task.work.header);
    return share;
}

// Finds a hash that misses the first target and meets the second one.
static struct rig_share find_between(struct rig *rig, struct u256 missed, struct u256 met)
{
    if (rig->has_cheap_pow)
        return find_cheaply(rig, &met);
    uint32_t count = rig->settings.pow == POW_SCRYPT ? scanner_lanes(rig->scanner) : NONCES_AT_ONCE;
    struct u256 all = u256_max();
    if ((u256_to_double(&met) - u256_to_double(&missed)) * HASHES_MAX < u256_to_double(&all))
        fail_msg("the targets of the job leave no room for a share of this kind");
    struct rig_share share;
    do
        share.task = rig_take(rig, count);
    while (!find_in_task(rig, &missed, &met, &share));
    return share;
}

static struct rig_share with_ids(const struct rig *rig, struct rig_share share)
{
    uint8_t bytes[HEADER_SIZE];
    char text[65];
    struct header header = header_decode(share.task.work.header);
    header.nonce = share.hit.nonce;
    header_encode(&header, bytes);
    struct hash256 id = header_id(bytes);
    hash_to_hex(&id, text);
    share.id = world_text(rig->world, "%s", text);
    hash_to_display(&id, text);
    share.block_id = world_text(rig->world, "%s", text);
    return share;
}

struct rig_share rig_find_difficulty(struct rig *rig, double difficulty)
{
    struct u256 met = target_from_difficulty(difficulty, pow_algorithm(rig->settings.pow));
    return with_ids(rig, find_between(rig, u256_shift_right(&met, 1), met));
}

struct rig_share rig_find_bits(struct rig *rig, uint32_t met_bits, uint32_t missed_bits)
{
    struct u256 met = expanded(met_bits), job = reported_target(rig);
    struct u256 missed = missed_bits == 0 ? u256_from_u64(0) : expanded(missed_bits);
    if (u256_compare(&job, &met) < 0)
        met = job;
    if (u256_to_double(&met) < 1.1 * u256_to_double(&missed))
        missed = u256_from_u64(0);
    return with_ids(rig, find_between(rig, missed, met));
}

struct rig_share rig_find_extranonce(struct rig *rig, uint64_t extranonce)
{
    struct device_channel channel = *rig_working_channel(rig);
    struct scan_hits hits = {};
    struct rig_share share = {};
    channel.counter = extranonce;
    channel.unit_next = channel.unit_end; // the next task begins a header
    while (hits.count == 0) {
        assert_true(channel_take(&channel, scanner_lanes(rig->scanner), &share.task));
        scanner_scan(rig->scanner, &share.task.work, share.task.first, share.task.count, &hits);
    }
    share.hit = hits.hits[0];
    return with_ids(rig, share);
}

static struct rig_share find_kind(struct rig *rig, enum rig_share_kind kind)
{
    const struct pool *pool = shoal_pool(rig->node);
    const struct u256 job = rig_working_channel(rig)->target;
    const struct u256 block = expanded(rig_job(rig)->bits);
    const struct u256 any_block =
        pool->aux_chain != nullptr ? expanded(COIN_DAEMON_AUX_BITS) : block;
    struct u256 link, grain;
    switch (kind) {
    case SHARE_TOO_EASY:
        // With a margin, because a difficulty is sent with few digits.
        return find_between(rig, u256_multiply_u64(&job, 2, nullptr), u256_max());
    case SHARE_PLAIN:
        link = link_target(rig);
        assert_true(retarget_grain_target(pool, &link, 0, &grain));
        return find_between(rig, grain, job);
    case SHARE_GRAIN:
        // The heaviest grain that is no link, because the miner's grain shift is not known.
        link = link_target(rig);
        return find_between(rig, link, u256_multiply_u64(&link, 2, nullptr));
    case SHARE_LINK:
        return find_between(rig, any_block, link_target(rig));
    case SHARE_AUX_BLOCK:
        return find_between(rig, block, any_block);
    case SHARE_BLOCK:
        link = pool->chain->bits_rule == BITS_CONSTANT ? link_target(rig) : block; // regtest
        return find_between(rig, u256_from_u64(0), u256_compare(&link, &block) < 0 ? link : block);
    case SHARE_FOREIGN:
        break;
    }
    return rig_find_difficulty(rig, FOREIGN_POOL_DIFFICULTY);
}

struct rig_share rig_find(struct rig *rig, enum rig_share_kind kind)
{
    return with_ids(rig, find_kind(rig, kind));
}

// The targets of a world are so easy that the nonce of another header would often meet them. This
// one gives a hash among the highest eighth.
static struct scan_hit spoil(struct rig *rig, const struct client_task *task, uint32_t nonce)
{
    struct u256 all = u256_max(), eighth = u256_shift_right(&all, 3);
    struct u256 missed = u256_multiply_u64(&eighth, 7, nullptr);
    struct rig_share share = {.task = *task};
    share.task.first = nonce * NONCES_AT_ONCE; // apart from those of other shares
    share.task.count = NONCES_AT_ONCE;
    assert_true(find_in_task(rig, &missed, &all, &share));
    return share.hit;
}

// False if its model sends nothing.
static bool report_hit(struct rig *rig, const struct client_task *task, struct scan_hit hit)
{
    if (rig_overflows(rig, OVERFLOW_SPOILS))
        hit = spoil(rig, task, hit.nonce);
    else if (rig->lack != RIG_LACKS_NOTHING)
        return false;
    miner_client_found(rig->client, task, &hit, rig_now_us(rig));
    return true;
}

static const char *v1_number_of(const char *code)
{
    static const char *const numbers[][2] = {{"invalid-job-id", "21 "},
                                             {"stale-share", "21 "},
                                             {"duplicate-share", "22 "},
                                             {"difficulty-too-low", "23 "},
                                             {"invalid-share", "20 "}};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        if (strcmp(code, numbers[i][0]) == 0)
            return numbers[i][1];
    }
    return "";
}

const char *rig_send(struct rig *rig, const struct rig_share *share)
{
    struct client_task task = share->task;
    task.epoch = rig_working_channel(rig)->epoch; // the client would discard a stale share
    rig->stats = (struct stats){};
    bool is_sent = report_hit(rig, &task, share->hit);
    rig_flush(rig);
    world_advance(rig->world, SHARE_MS);
    world_until(rig->world, miner_client_pending(rig->client) == 0, MINUTE);
    if (!is_sent)
        return "not sent";
    if (rig->stats.accepted > 0)
        return "accepted";
    const char *reason = rig->stats.rejected > 0 ? rig->stats.reasons[0].text : rig->error;
    return world_text(rig->world, "%s%s", v1_number_of(reason), reason);
}

const char *rig_submit(struct rig *rig, enum rig_share_kind kind)
{
    struct rig_share share = rig_find(rig, kind);
    assert_string_equal(rig_send(rig, &share), "accepted");
    return share.id;
}

static void roll_time(struct rig *rig, struct client_task *task)
{
    struct header header = header_decode(task->work.header);
    task->time += rig->tasks_count++ % (rig->repeats.rolled_s + 1);
    header.time = task->time;
    header_encode(&header, task->work.header);
}

struct client_task rig_take(struct rig *rig, uint64_t count)
{
    struct client_task task;
    if (!miner_client_take(rig->client, count, &task))
        fail_msg("the miner %s has no job. %s", rig->user, rig->error);
    roll_time(rig, &task);
    return task;
}

void rig_hash(struct rig *rig, const struct client_task *task, struct scan_hits *hits)
{
    assert_int_equal(scanner_scan(rig->scanner, &task->work, task->first, task->count, hits),
                     task->count);
    for (size_t i = 0; i < hits->count; i++)
        (void)report_hit(rig, task, hits->hits[i]);
    rig_flush(rig);
}

// Between 0 and 1, without these two.
static double draw_fraction(const struct rig *rig)
{
    return ldexp((double)(env_random_u64(world_env(rig->world)) >> 12) + 0.5, -52);
}

// As with real hashes, the gaps between shares are exponential, and every second share also meets
// half the target.
static void mine_cheaply(struct rig *rig, double hashes)
{
    const struct u256 target = reported_target(rig);
    double expected = ldexp(hashes * u256_to_double(&target), -256);
    while ((expected += log(draw_fraction(rig))) > 0) {
        const struct u256 met = u256_shift_right(&target, (unsigned)-log2(draw_fraction(rig)));
        const struct rig_share share = find_cheaply(rig, &met);
        (void)report_hit(rig, &share.task, share.hit);
    }
    rig_flush(rig);
}

void rig_mine(struct rig *rig, double hashes)
{
    if (rig_is_silent(rig))
        return;
    if (rig->has_cheap_pow) {
        mine_cheaply(rig, hashes);
        return;
    }
    for (rig->hashes_owed += hashes; rig->hashes_owed >= 1;) {
        struct client_task task = rig_take(rig, (uint64_t)rig->hashes_owed);
        struct scan_work work = task.work;
        work.target = reported_target(rig);
        rig->hashes_owed -= (double)task.count;
        for (uint64_t done = 0; done < task.count;) {
            struct scan_hits hits;
            done += scanner_scan(rig->scanner, &work, task.first + (uint32_t)done,
                                 task.count - done, &hits);
            for (size_t i = 0; i < hits.count; i++)
                (void)report_hit(rig, &task, hits.hits[i]);
        }
    }
    rig_flush(rig);
}
