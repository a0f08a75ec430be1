// The scenarios of honest homes: two fixed stories, and pools that the seed draws.
//
// Dogecoin's daemon never fails in them.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "tests/sim/credit/homes.h"

#define PLAN_STREAM  (UINT64_C(3) << 32) // beyond the random sequences of the watches
#define ARRIVAL_MS   (2 * MINUTE_MS)     // between two homes; all at once would be a costly surge
#define RIPENING_MS  (6 * HOUR_MS)
#define SHA256D_UNIT 1e12 // hashrates of homes are from 0.5 to 200 of these
#define SCRYPT_UNIT  1e8

// limits.md: ten minutes after the second block, whose header a poll brings within a minute.
#define STALL_MINUTES 11.5
#define LATE_MINUTES  10 // of Dogecoin credit; most stalls cost none
// In percent: limits.md on honest homes, and large-miners.md on a neighbour with a thermostat.
#define OWN_LOSS_MAX        1
#define HOMES_AUX_LOSS      5
#define THERMOSTAT_AUX_LOSS 4
#define AUX_CHANCE          5.5 // three deviations of the loss of one day

static const struct unit each = {"", 0}, percent = {"%", 2}, minutes = {"min", 1};

static const struct trio_coin bitcoin = {"Bitcoin", "bitcoin", FAST_NEVER, 1e21, 0, false};

static const struct trio_coin *coin_of(const struct scenario_run *run)
{
    bool is_bitcoin = run->pool != nullptr && strcmp(run->pool, bitcoin.pool) == 0;
    return is_bitcoin ? &bitcoin : trio_coin_of(run);
}

static struct homes *begin(const struct scenario_run *run, const struct trio_coin *coin)
{
    if (run->notes != nullptr)
        fprintf(run->notes, "%s\n", coin->title);
    return homes_new(run, coin);
}

static struct header header_at(const struct coin_model *coin, size_t count)
{
    struct header header = header_decode(coin_model_header(coin, count));
    return header;
}

static double work_at(const struct coin_model *coin, size_t count)
{
    const struct u256 work = target_bits_work(header_at(coin, count).bits);
    return u256_to_double(&work);
}

// When the coin has led its block of this number by the work of two levels. If the target has eased
// meanwhile, that takes one more block.
static int64_t lead_time_ms(const struct coin_model *coin, size_t tip)
{
    int64_t blocks = 2 * pace_blocks_per_level(coin->pace, COIN_ANCHOR_HEIGHT + (int64_t)tip);
    size_t last = tip;
    for (double work = 0;
         work < (double)blocks * work_at(coin, tip) || (int64_t)(last - tip) < blocks;)
        work += work_at(coin, ++last);
    return 1000 * (header_at(coin, last).time - (int64_t)SIM_START_SECS);
}

// The time of the two blocks is chance, so the bars begin after them.
static void stall(struct homes *homes, int64_t ms)
{
    struct report *report = homes->run->report;
    const struct home_node *large = &homes->nodes[0], *small = &homes->nodes[1];
    int64_t from_ms = homes_now_ms(homes);
    size_t blocks = homes->net->coin.count;
    homes_add_fault(homes, (struct home_fault){HOME_FAULT_STALL, 0, from_ms, from_ms + ms});
    homes_run_until(homes, from_ms + ms + RIPENING_MS);
    int64_t found_ms = large->behind_ms > from_ms ? large->behind_ms : from_ms + ms;
    const struct loss_sums whole = true_loss_sums(&small->loss, from_ms, INT64_MAX);
    const struct loss_sums later = true_loss_sums(&small->loss, found_ms, INT64_MAX);
    double per_minute = small->habit.hashrate * 60;
    report_value(report, "a stall is detected after", (double)(found_ms - from_ms) / MINUTE_MS,
                 minutes);
    report_at_most(report, "  of these, after the lead of two blocks",
                   (double)(found_ms - lead_time_ms(&homes->net->coin, blocks)) / MINUTE_MS,
                   minutes, STALL_MINUTES);
    report_value(report, "  the healthy home loses the credit of", whole.lost / per_minute,
                 minutes);
    report_at_most(report, "  of these, after the detection",
                   (later.lost - later.lost_aux_only) / per_minute, minutes, 0);
    // Links are rare after any departure of a large miner, so some grains are late for Dogecoin.
    report_at_most(report, "  and only on Dogecoin", later.lost_aux_only / per_minute, minutes,
                   LATE_MINUTES);
    report_at_least(report, "  it keeps that of", (whole.all - whole.lost) / per_minute, minutes,
                    0.9 * (double)(ms + RIPENING_MS) / MINUTE_MS);
}

// The first stall is long enough for two strikes, if the larger home keeps minting.
void scenario_stall(const struct scenario_run *run)
{
    const struct trio_coin *coin = coin_of(run);
    struct homes *homes = begin(run, coin);
    homes_add_node(homes, 0, (struct habit){.hashrate = coin->has_aux ? 5e8 : 5e12});
    homes_add_node(homes, 1, (struct habit){.hashrate = coin->has_aux ? 0.8e8 : 0.5e12});
    int64_t window_ms = 1000ll * homes->net->pool.window_blocks * homes->net->coin.params.spacing;
    homes_run_until(homes, homes->start_ms + window_ms);
    stall(homes, coin->has_aux ? 6 * HOUR_MS : DAY_MS);
    stall(homes, 12 * HOUR_MS);
    report_at_most(run->report, "strikes", homes->warnings + homes->rests, each, 0);
    homes_report(homes);
    homes_free(homes);
}

// The bars for a whole run, in percent. Only a loss of Dogecoin may cause warnings: beside a
// thermostat, each of the other nodes gets two a week.
static void report_losses(const struct homes *homes, double own_max, double aux_usual)
{
    struct report *report = homes->run->report;
    double days = (double)(homes_now_ms(homes) - homes->start_ms) / DAY_MS, own = 0, aux = 0;
    for (const struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        const struct loss_sums sums = true_loss_sums(&at->loss, 0, INT64_MAX);
        own = fmax(own, 100 * (sums.lost - sums.lost_aux_only) / fmax(sums.all, 1));
        aux = fmax(aux, 100 * sums.lost_aux_only / fmax(sums.all, 1));
    }
    report_at_most(report, "most true loss of a node", own, percent, own_max);
    report_at_most(report, "  and of Dogecoin alone", aux, percent,
                   aux_usual + AUX_CHANCE / sqrt(days));
    double warnings = aux > own_max ? (double)(homes->count - 1) * days / 4 : 0;
    report_at_most(report, "warnings", homes->warnings, each, round(warnings + 3 * sqrt(warnings)));
    report_at_most(report, "rests", homes->rests, each, 0);
}

// After each departure, the next link takes about 20 minutes, so some grains are late for Dogecoin.
void scenario_thermostat(const struct scenario_run *run)
{
    struct homes *homes = begin(run, trio_coin_of(&(struct scenario_run){.pool = "litecoin"}));
    homes_add_node(homes, 0, (struct habit){16e9, homes->start_ms, 2 * HOUR_MS, HOUR_MS});
    homes_add_node(homes, 1, (struct habit){.hashrate = 2e8});
    homes_add_node(homes, 2, (struct habit){.hashrate = 2e8});
    homes_run_until(homes, homes->start_ms + (run->is_small ? 6 : 30) * DAY_MS);
    report_losses(homes, 0.01, THERMOSTAT_AUX_LOSS);
    homes_report(homes);
    homes_free(homes);
}

struct draw {
    struct homes *homes;
    struct random random;
    int64_t end_ms;
};

// Each order of magnitude is as likely as the next.
static double between(struct draw *draw, double least, double most)
{
    return least * pow(most / least, random_unit(&draw->random));
}

// Half of the miners never stop. The others follow a thermostat or a price by the hour, or the sun.
static struct habit draw_habit(struct draw *draw, double hashrate)
{
    struct habit habit = {.hashrate = hashrate,
                          .first_ms =
                              draw->homes->start_ms + (int64_t)draw->homes->count * ARRIVAL_MS};
    uint64_t kind = random_below(&draw->random, 4);
    if (kind == 0) {
        habit.on_ms = (int64_t)between(draw, 1, 5) * HOUR_MS;
        habit.period_ms = habit.on_ms + (int64_t)between(draw, 1, 5) * HOUR_MS;
    } else if (kind == 1) {
        habit.on_ms = (int64_t)between(draw, 6 * HOUR_MS, 12 * HOUR_MS);
        habit.period_ms = DAY_MS;
        habit.first_ms += (int64_t)random_below(&draw->random, 8 * HOUR_MS); // its time zone
    }
    return habit;
}

static int by_hashrate(const void *a, const void *b)
{
    return (*(const double *)a < *(const double *)b) - (*(const double *)a > *(const double *)b);
}

// Home 0 is the largest. One home has two nodes, and in a third of the pools it is that one.
static void draw_nodes(struct draw *draw, unsigned count, double unit)
{
    double hashrates[HOMES_MAX];
    for (unsigned home = 0; home < count; home++)
        hashrates[home] = between(draw, 0.5, 200) * unit;
    qsort(hashrates, count, sizeof *hashrates, by_hashrate);
    uint64_t doubled =
        random_below(&draw->random, 3) == 0 ? 0 : 1 + random_below(&draw->random, count - 1);
    for (unsigned home = 0; home < count; home++) {
        double part = home == doubled ? between(draw, 0.1, 0.5) : 0;
        homes_add_node(draw->homes, home, draw_habit(draw, (1 - part) * hashrates[home]));
        if (home == doubled)
            homes_add_node(draw->homes, home, draw_habit(draw, part * hashrates[home]));
    }
}

struct fault_rate {
    enum home_fault_kind kind;
    bool is_of_largest; // else of each home
    double days;        // between two, on average
    int64_t least_ms, most_ms;
};

static const struct fault_rate fault_rates[] = {
    {HOME_FAULT_STALL, true, 10, 2 * HOUR_MS, DAY_MS},
    {HOME_FAULT_LINE, true, 10, HOUR_MS, 12 * HOUR_MS},
    {HOME_FAULT_STALL, false, 60, HOUR_MS, DAY_MS},
    {HOME_FAULT_LINE, false, 30, 15 * MINUTE_MS, 12 * HOUR_MS},
    {HOME_FAULT_LINE, false, 5, 20000, 5 * MINUTE_MS},
    {HOME_FAULT_OFF, false, 30, HOUR_MS, 14 * DAY_MS},
};

// The largest home has each of its faults at least once.
static void draw_faults(struct draw *draw, unsigned home, const struct fault_rate *rate)
{
    int64_t start_ms = draw->homes->start_ms, run_ms = draw->end_ms - start_ms;
    double expected = (double)run_ms / DAY_MS / rate->days;
    unsigned count = (unsigned)(expected + random_unit(&draw->random));
    for (unsigned i = 0; i < count || (i == 0 && rate->is_of_largest); i++) {
        int64_t from_ms = start_ms + (int64_t)random_below(&draw->random, (uint64_t)run_ms);
        int64_t ms = (int64_t)between(draw, (double)rate->least_ms, (double)rate->most_ms);
        homes_add_fault(draw->homes, (struct home_fault){rate->kind, home, from_ms, from_ms + ms});
    }
}

static void print_plan(const struct homes *homes, FILE *out)
{
    static const char *const kinds[] = {[HOME_FAULT_STALL] = "daemon stalls",
                                        [HOME_FAULT_LINE] = "line is out",
                                        [HOME_FAULT_OFF] = "is off"};
    for (const struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        fprintf(out, "  home %u: %.3g H/s", at->home, at->habit.hashrate);
        if (at->habit.period_ms != 0)
            fprintf(out, ", for %.1f of %.0f hours", (double)at->habit.on_ms / HOUR_MS,
                    (double)at->habit.period_ms / HOUR_MS);
        fprintf(out, "\n");
    }
    for (const struct home_fault *at = homes->faults; at < homes->faults + homes->faults_count;
         at++) {
        if (at->home == 0 || at->until_ms - at->from_ms >= HOUR_MS)
            fprintf(out, "  day %5.2f, home %u: %s for %.1f hours\n",
                    (double)(at->from_ms - homes->start_ms) / DAY_MS, at->home, kinds[at->kind],
                    (double)(at->until_ms - at->from_ms) / HOUR_MS);
    }
}

static void play_drawn(const struct scenario_run *run, unsigned least, int64_t days)
{
    const struct trio_coin *coin = coin_of(run);
    struct draw draw = {.homes = begin(run, coin)};
    random_init(&draw.random, run->seed, PLAN_STREAM);
    draw.end_ms = draw.homes->start_ms + days * DAY_MS;
    unsigned most = run->nodes < 2 ? 2 : run->nodes > HOMES_MAX ? HOMES_MAX : (unsigned)run->nodes;
    unsigned count =
        least >= most ? most : least + (unsigned)random_below(&draw.random, most - least + 1);
    draw_nodes(&draw, count, coin->has_aux ? SCRYPT_UNIT : SHA256D_UNIT);
    for (size_t i = 0; i < sizeof fault_rates / sizeof fault_rates[0]; i++) {
        for (unsigned home = 0; home < (fault_rates[i].is_of_largest ? 1 : count); home++)
            draw_faults(&draw, home, &fault_rates[i]);
    }
    if (run->notes != nullptr)
        print_plan(draw.homes, run->notes);
    homes_run_until(draw.homes, draw.end_ms + RIPENING_MS);
    // In a short run, one stall may cost more than that.
    report_losses(draw.homes, fmax(OWN_LOSS_MAX, 100.0 * HOUR_MS / DAY_MS / (double)days),
                  HOMES_AUX_LOSS);
    report_at_most(run->report, "warnings and rests that follow an outage",
                   draw.homes->outage_strikes, each, 0);
    homes_report(draw.homes);
    homes_free(draw.homes);
}

void scenario_homes(const struct scenario_run *run)
{
    play_drawn(run, 2, run->is_small ? 2 : 30);
}

void scenario_many_homes(const struct scenario_run *run)
{
    play_drawn(run, HOMES_MAX, 4);
}
