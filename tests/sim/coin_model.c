#include "tests/sim/coin_model.h"

#include <math.h>
#include <stdlib.h>
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
#include "tests/sim/work_model.h"

#define WAIT_MAX_US 1e17

uint32_t coin_model_bits(double hashes)
{
    struct u256 all = u256_max();
    struct u256 work = u256_from_u128((u128)hashes);
    struct u256 remainder;
    struct u256 target = u256_divide(&all, &work, &remainder);
    return target_compact(&target);
}

int64_t coin_model_wait_us(struct random *random, double hashrate, const struct u256 *target)
{
    double mean_us = 1e6 * 0x1p256 / u256_to_double(target) / hashrate;
    return 1 + (int64_t)fmin(-mean_us * log(1 - random_unit(random)), WAIT_MAX_US);
}

const uint8_t *coin_model_header(const struct coin_model *coin, size_t count)
{
    return count == 0 ? coin->anchor : coin->headers[count - 1];
}

int64_t coin_model_height(const struct coin_model *coin)
{
    return COIN_ANCHOR_HEIGHT + (int64_t)coin->count;
}

struct level coin_model_level(const struct coin_model *coin)
{
    return pace_level(coin->pace, coin_model_height(coin));
}

static uint32_t median_time(const struct coin_model *coin)
{
    if (coin->count < 2 * COIN_MEDIAN_DEPTH)
        return 0;
    struct header middle = header_decode(coin_model_header(coin, coin->count - COIN_MEDIAN_DEPTH));
    return middle.time;
}

static uint32_t seconds_now(const struct coin_model *coin)
{
    return (uint32_t)(SIM_START_SECS + coin->sim->now_us / 1000000);
}

// The next header, without its nonce.
static struct header next_header(const struct coin_model *coin, uint32_t time, struct u256 *target)
{
    const uint8_t *bytes = coin_model_header(coin, coin->count);
    struct header last = header_decode(bytes);
    struct header next = {.time = time, .bits = last.bits};
    next.prev = header_id(bytes);
    if (next.time <= last.time)
        next.time = last.time + 1;
    if (coin->params.bits_rule == BITS_ASERT)
        next.bits =
            retarget_asert_bits(&coin->params, coin->pace, coin_model_height(coin), last.time);
    else if ((coin->count + 1) % COIN_PERIOD == 0)
        next.bits = chain_retarget_bits(&coin->params, last.bits, coin->period_time, last.time);
    if (!target_expand(next.bits, target))
        abort();
    return next;
}

static void find_block(void *context)
{
    struct coin_model *coin = context;
    if (coin->due_us == coin->sim->now_us)
        coin_model_add_block(coin);
}

void coin_model_set_hashrate(struct coin_model *coin, double hashrate)
{
    struct sim *sim = coin->sim;
    struct u256 target;
    coin->hashrate = hashrate;
    coin->due_us = -1;
    if (hashrate <= 0)
        return;
    next_header(coin, seconds_now(coin), &target);
    coin->due_us = sim->now_us + coin_model_wait_us(&sim->random, hashrate, &target);
    sim_at(sim, coin->due_us, find_block, coin);
}

static void add_header(struct coin_model *coin, uint32_t time)
{
    if (coin->count == coin->capacity) {
        coin->capacity = coin->capacity == 0 ? 1024 : 2 * coin->capacity;
        coin->headers = realloc(coin->headers, coin->capacity * HEADER_SIZE);
        if (coin->headers == nullptr)
            abort();
    }
    struct u256 target;
    struct header header = next_header(coin, time, &target);
    header_encode(&header, coin->headers[coin->count]);
    work_model_solve(coin->headers[coin->count], &target, nullptr);
    if (++coin->count % COIN_PERIOD == 0)
        coin->period_time = header.time;
    coin->pace =
        chain_pace_at(&coin->params, coin->pace, coin_model_height(coin), median_time(coin));
}

void coin_model_add_block(struct coin_model *coin)
{
    add_header(coin, seconds_now(coin));
    coin_model_set_hashrate(coin, coin->hashrate);
    coin->block_found(coin->context);
}

void coin_model_init(struct coin_model *coin, struct sim *sim, const struct chain_params *chain,
                     double hashrate, uint32_t spacing_s)
{
    *coin = (struct coin_model){.sim = sim};
    coin->params = chain->bits_rule == BITS_ASERT ? *chain : *chain_params_by_code(CHAIN_BITCOIN);
    coin->params.spacing = spacing_s;
    coin->period_time = seconds_now(coin) - COIN_HISTORY * spacing_s;
    struct header anchor = {
        .version = 1, .time = coin->period_time, .bits = coin_model_bits(hashrate * spacing_s)};
    coin->params.asert.bits = anchor.bits;
    coin->params.asert.height = COIN_ANCHOR_HEIGHT;
    coin->params.asert.time = anchor.time;
    header_encode(&anchor, coin->anchor);
    for (uint32_t i = 1; i <= COIN_HISTORY; i++)
        add_header(coin, anchor.time + i * spacing_s);
    coin_model_set_hashrate(coin, hashrate);
}

void coin_model_clear(struct coin_model *coin)
{
    free(coin->headers);
}
