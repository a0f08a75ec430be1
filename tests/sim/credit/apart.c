// The members of a club are apart, work in shifts, have clocks that differ, or have connections
// that pass no shares. Each scene has a calm start and ends with a reunion. Its figures are means
// of five runs; --except leaves out scenes.
//
// A member whose chain no peer shares mines solo, which loses no credit. The bars for solo work
// show that the members still mine for the club while they are connected.
#include <math.h>
#include "dht/gossip/peer_message.h"
#include "tests/sim/credit/homes.h"
#include "tests/sim/miner.h"
#include "tests/sim/wire_tap.h"

#define RUNS                5
#define WARM_UP_MS          (4 * HOUR_MS)
#define REUNION_MS          (4 * HOUR_MS)
#define LOST_MAX            0.5                 // percent
#define LIE_STREAM          (UINT64_C(9) << 32) // beyond the random sequences of the watches
#define LIE_MAX_MS          (30 * MINUTE_MS)
#define MEMBERS_WITH_GRAINS 5
#define HELLO_BYTES         1024
#define HUB_BEHIND_MS       (90 * MINUTE_MS)
#define OUTAGE_MS           (3 * MINUTE_MS)

static const struct unit each = {"", 0}, percent = {"%", 2}, minutes = {"min", 1};

enum helper {
    HELPER_NONE,
    HELPER_HONEST, // a node without miners that is always on
    HELPER_LIAR,   // the same, with false times in its HELLOs
    HELPER_HUB,    // the members reach only this node; in the second half, its clock is behind
};

struct scene {
    const char *name;
    unsigned members, hours;
    double solo_max; // percent of all work: the time without a peer, and about half a point
    // The first member has `ratio` times the hashrate of each other one; 0 means 1. It cannot reach
    // them for the last `apart_hours` of each `period_hours`.
    unsigned ratio, apart_hours, period_hours;
    int clock_minutes;    // how far its clock is ahead
    unsigned shift_hours; // each member is off for half of the day, this long after the one before
    enum helper helper;
    unsigned mute_hours; // at the end, no message with a share passes; a short outage comes first
    double lost_max;     // percent of all its work, also the solo part; 0: LOST_MAX of its shares
    bool is_litecoin;    // its fast blocks make late links most costly
};

static const struct scene scenes[] = {
    {"two-apart", 2, 72, 34, .apart_hours = 4, .period_hours = 12},
    {"200-to-1", 2, 72, 34, .apart_hours = 4, .period_hours = 12, .ratio = 200},
    {"one-of-three-alone", 3, 72, 24.5, .apart_hours = 52, .period_hours = 72},
    {"two-in-shifts", 2, 96, 42, .shift_hours = 6},
    {"three-in-shifts", 3, 96, 18.5, .shift_hours = 4},
    {"four-and-always-on", 4, 96, 0.5, .shift_hours = 3, .helper = HELPER_HONEST},
    {"clock-10-behind", 2, 36, 0.5, .clock_minutes = -10, .is_litecoin = true},
    {"clock-5-behind", 2, 36, 0.5, .clock_minutes = -5, .is_litecoin = true},
    {"clock-5-ahead", 2, 36, 0.5, .clock_minutes = 5, .is_litecoin = true},
    {"clock-9-ahead", 2, 36, 0.5, .clock_minutes = 9, .is_litecoin = true},
    {"false-times", 2, 36, 0.5, .helper = HELPER_LIAR, .is_litecoin = true},
    {"mute", 2, 12, 67.5, .mute_hours = 8},
    {"slow-hub", 2, 8, 50.5, .helper = HELPER_HUB, .lost_max = 1},
    {"calm-30", 30, 3, .solo_max = 0},
};

struct liar {
    struct random random;
    int64_t error_s, until_ms;
    int64_t oldest_tip_s; // the greatest age of its best link
};

// Sums over the runs of a scene.
struct outcome {
    double lost, solo; // percent of the worst-hit member's credit, and of all work
    double oldest_tip_minutes;
};

// Sums over all runs.
struct totals {
    double hashes_without_job;
    size_t quarrels;
};

static void send_false_time(struct swarm_node *node, const struct wire_message *message)
{
    static const int64_t errors_s[] = {0, 0, -120, -600, -86400, 86400};
    const struct full_node *full = node->owner;
    struct liar *liar = full->twist_data;
    struct wire_message sent = *message;
    struct peer_message hello;
    struct buffer bytes = buffer_init(HELLO_BYTES);
    if (sent.type == PEER_HELLO && peer_message_decode(sent.type, sent.data, sent.size, &hello)) {
        struct link_view tip = sharechain_tip(full->chain);
        if ((int64_t)hello.time - tip.time > liar->oldest_tip_s)
            liar->oldest_tip_s = (int64_t)hello.time - tip.time;
        int64_t now_ms = node->swarm->sim->now_us / 1000;
        if (now_ms >= liar->until_ms) {
            liar->error_s =
                errors_s[random_below(&liar->random, sizeof errors_s / sizeof errors_s[0])];
            liar->until_ms = now_ms + (int64_t)random_below(&liar->random, LIE_MAX_MS);
        }
        hello.time = (uint32_t)(hello.time + liar->error_s);
        peer_message_encode(&hello, &bytes);
        sent.data = bytes.data;
        sent.size = bytes.size;
    }
    wire_tap_send(node, &sent);
    buffer_clear(&bytes);
}

// As on a line that drops large packets.
static void drop_shares(struct swarm_node *node, const struct wire_message *message)
{
    const uint8_t type = message->type;
    if (type != PEER_SHARE && type != PEER_LINK && type != PEER_LINKS && type != PEER_BODIES &&
        type != PEER_SHARES && type != PEER_BLOCK)
        wire_tap_send(node, message);
}

static void set_mute(struct homes *homes, bool is_mute)
{
    for (size_t i = 0; i < homes->count; i++)
        homes->nodes[i].node->swarm_node->tap = is_mute ? drop_shares : nullptr;
}

// Runs the scene up to its reunion, with the faults that leave the connections open.
static void run_scene(struct homes *homes, const struct scene *scene, int64_t until_ms)
{
    struct host *hub = homes->nodes[0].node->swarm_node->host;
    if (scene->mute_hours > 0) {
        int64_t ms = until_ms - scene->mute_hours * HOUR_MS;
        homes_add_fault(homes, (struct home_fault){HOME_FAULT_APART, 0, ms, ms + OUTAGE_MS});
        homes_run_until(homes, ms);
        set_mute(homes, true);
    }
    if (scene->helper == HELPER_HUB) {
        homes_run_until(homes, until_ms - scene->hours * HOUR_MS / 2);
        hub->clock_error_ms = -HUB_BEHIND_MS;
    }
    const unsigned unsettled = homes->unsettled;
    homes_run_until(homes, until_ms);
    if (scene->mute_hours > 0) {
        set_mute(homes, false);
        homes->unsettled = unsettled; // the nodes could not agree
    }
    if (scene->helper == HELPER_HUB)
        hub->clock_error_ms = 0;
}

// `first` is the home of the first member.
static void add_faults(struct homes *homes, const struct scene *scene, unsigned first)
{
    const int64_t from_ms = homes_now_ms(homes), until_ms = from_ms + scene->hours * HOUR_MS;
    const int64_t period_ms = scene->period_hours * HOUR_MS;
    for (int64_t ms = from_ms + period_ms; period_ms > 0 && ms <= until_ms; ms += period_ms)
        homes_add_fault(homes, (struct home_fault){HOME_FAULT_APART, first,
                                                   ms - scene->apart_hours * HOUR_MS, ms});
    for (unsigned i = 0; scene->shift_hours > 0 && i < scene->members; i++) {
        int64_t ms = from_ms + DAY_MS / 2 + HOUR_MS * scene->shift_hours * i;
        for (; ms < until_ms; ms += DAY_MS) {
            int64_t on_ms = ms + DAY_MS / 2 < until_ms ? ms + DAY_MS / 2 : until_ms;
            homes_add_fault(homes, (struct home_fault){HOME_FAULT_OFF, first + i, ms, on_ms});
        }
    }
}

// On Litecoin, a share that lacks only its Dogecoin credit counts as lost too.
static double worst_loss(const struct homes *homes, int64_t from_ms, int64_t until_ms)
{
    double worst = 0;
    for (const struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        const struct loss_sums sums = true_loss_sums(&at->loss, from_ms, until_ms);
        if (at->habit.hashrate > 0)
            worst = fmax(worst, sums.all > 0 ? 100 * sums.lost / sums.all : 100);
    }
    return worst;
}

// Grains take most of a large pool's time, and change no tip.
static void leave_out_grains(struct homes *homes)
{
    homes_run_until(homes, homes->start_ms + MINUTE_MS);
    for (size_t i = 0; i < homes->count; i++) {
        homes->nodes[i].node->miner.finds_all_grains = false;
        miner_drop_jobs(homes->nodes[i].node);
        miner_renew(homes->nodes[i].node);
    }
}

static void play(struct scenario_run run, const struct scene *scene, struct outcome *outcome,
                 struct totals *totals)
{
    run.pool = scene->is_litecoin ? "litecoin" : PLAN_CASH_POOL;
    run.fast = FAST_NEVER;
    struct homes *homes = homes_new(&run, trio_coin_of(&run));
    const double hashrate = scene->is_litecoin ? 4e8 : 2e12;
    const unsigned first = scene->helper != HELPER_NONE;
    struct liar liar = {};
    homes_make_club(homes);
    if (scene->helper != HELPER_NONE)
        homes_add_node(homes, 0, (struct habit){});
    for (unsigned i = 0; i < scene->members; i++) {
        double times = i == 0 && scene->ratio > 0 ? scene->ratio : 1;
        homes_add_node(homes, first + i, (struct habit){.hashrate = times * hashrate});
        if (scene->helper == HELPER_HUB)
            homes->nodes[first + i].node->swarm_node->host->nat = NAT_SYMMETRIC;
    }
    if (scene->members > MEMBERS_WITH_GRAINS)
        leave_out_grains(homes);
    homes_run_until(homes, homes->start_ms + WARM_UP_MS);

    const int64_t from_ms = homes_now_ms(homes), until_ms = from_ms + scene->hours * HOUR_MS;
    const double hashes_before = homes->hashes;
    homes->never_skips = true; // in skipped time, nodes have no peers and hold no links
    add_faults(homes, scene, first);
    homes->nodes[first].node->swarm_node->host->clock_error_ms = scene->clock_minutes * MINUTE_MS;
    if (scene->helper == HELPER_LIAR) {
        random_init(&liar.random, run.seed, LIE_STREAM);
        homes->nodes[0].node->twist_data = &liar;
        homes->nodes[0].node->swarm_node->tap = send_false_time;
    }
    run_scene(homes, scene, until_ms);
    double solo = homes->hashes_by_jobs[WORK_JOBS_SOLO] / (homes->hashes - hashes_before);
    outcome->solo += 100 * solo;
    homes_run_until(homes, until_ms + REUNION_MS);

    // The two members of the hub have the same time solo.
    double in_pool = scene->helper == HELPER_HUB ? 1 - solo : 1;
    outcome->lost += in_pool * worst_loss(homes, from_ms, until_ms);
    outcome->oldest_tip_minutes += (double)liar.oldest_tip_s / 60;
    totals->hashes_without_job += homes->hashes_by_jobs[WORK_JOBS_NONE];
    totals->quarrels += full_net_honest_banned(homes->net) + homes->unsettled;
    homes_free(homes);
}

static void report_scene(struct report *report, const struct scene *scene,
                         const struct outcome *outcome)
{
    const bool has_liar = scene->helper == HELPER_LIAR;
    char what[REPORT_WHAT_SIZE];
    snprintf(what, sizeof what, "%s: lost by the worst-hit member", scene->name);
    double lost_max = scene->lost_max > 0 ? scene->lost_max : LOST_MAX;
    report_at_most(report, what, outcome->lost / RUNS, percent, has_liar ? 0 : lost_max);
    report_at_most(report, "  all work that goes solo", outcome->solo / RUNS, percent,
                   scene->solo_max);
    if (!has_liar)
        return;
    double oldest = outcome->oldest_tip_minutes / RUNS;
    report_at_least(report, "  earliest date of a link, by a lie of a day", oldest, minutes, 10);
    report_at_most(report, "  the same, with the wait for the next link", oldest, minutes, 15);
}

void scenario_apart(const struct scenario_run *run)
{
    struct totals totals = {};
    for (size_t i = 0; i < sizeof scenes / sizeof scenes[0]; i++) {
        struct outcome outcome = {};
        struct scenario_run one = *run;
        if (scenario_is_listed(scenes[i].name, run->except))
            continue;
        one.notes = nullptr;
        for (one.seed = RUNS * (run->seed - 1) + 1; one.seed != RUNS * run->seed + 1; one.seed++)
            play(one, &scenes[i], &outcome, &totals);
        report_scene(run->report, &scenes[i], &outcome);
    }
    report_holds(run->report, "all work has a job", totals.hashes_without_job == 0);
    report_at_most(run->report, "bans, and changes without agreement", (double)totals.quarrels,
                   each, 0);
}
