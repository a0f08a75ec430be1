// A node that doubts its internet line mines solo (line_doubt.h). The scenarios measure the credit
// that the others lose in an outage.
//
// The daemon gives templates throughout an outage, as one with a peer on its LAN does.
//
// In `outage`, a member with 10, 30 or 200 times the others' hashrate is cut off for four hours. It
// may find links until its pings fail. If the others' chain outweighs these, it must erase none of
// their credit. In `homes`, no warning or rest may have more than a fifth of its true loss from the
// time of outages.
#include <math.h>
#include "node/mining/line_doubt.h"
#include "tests/sim/credit/homes.h"

#define PLAN_STREAM (UINT64_C(3) << 32) // beyond the random sequences of the watches
#define WARM_UP_MS  (4 * HOUR_MS)
#define OUTAGE_MS   (4 * HOUR_MS)
#define LATE_MAX_MS (30 * MINUTE_MS)
#define RIPENING_MS (4 * HOUR_MS)
#define NOTICE_MS   90000 // limits.md, "A fault at the largest member can cost the others"
#define SAFE_RATIO  30    // up to this, the others' chain must outweigh the work of that time
#define OTHERS      2     // a single other member would mine solo, and have no credit to lose

static const struct unit each = {"", 0}, minutes = {"min", 1};

struct outage {
    unsigned ratio; // of the largest member's hashrate to that of all others
    unsigned nodes; // of the largest member
    bool is_club;
    int64_t before_ms; // the network runs this long first, so that the pings have any phase
    int64_t late_ms;   // the daemon catches up this long after the line has returned
};

// Over the outages of one run.
struct outage_totals {
    double least_kept_minutes;
    double most_late_minutes[2]; // up to SAFE_RATIO, and above it
    size_t count, outweighed; // outages, and those in which the others' chain was the heavier one
    size_t late_links; // outages in which the largest member has found a link after NOTICE_MS
    size_t strikes, quarrels;
};

// The heaviest chain of each side, in minutes of the others' hashrate since the cut.
struct outage_chains {
    double noticed; // of the largest member, when it must have noticed the outage
    double later;   // what that member adds until the line returns
    double others;  // at that time
};

static double small_hashrate(const struct scenario_run *run)
{
    return trio_coin_of(run)->has_aux ? 4e8 : 2e12;
}

static double chain_minutes(const struct homes *homes, bool is_of_largest)
{
    double most = 0;
    for (const struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        struct link_view tip = sharechain_tip(at->node->chain);
        if ((at->home == 0) == is_of_largest)
            most = fmax(most, u256_to_double(&tip.work));
    }
    return most / (60 * small_hashrate(homes->run));
}

// Skipped time would reset the waits between dials, which decide how soon the peers return.
static struct outage_chains suffer(struct homes *homes, const struct outage *outage)
{
    struct outage_chains chains;
    int64_t from_ms = homes_now_ms(homes) + outage->before_ms, until_ms = from_ms + OUTAGE_MS;
    homes_add_fault(homes, (struct home_fault){HOME_FAULT_LINE, 0, from_ms, until_ms});
    homes_add_fault(homes,
                    (struct home_fault){HOME_FAULT_STALL, 0, until_ms, until_ms + outage->late_ms});
    homes->never_skips = true;
    homes_run_until(homes, from_ms);
    double common = chain_minutes(homes, false);
    homes_run_until(homes, from_ms + NOTICE_MS);
    chains.noticed = chain_minutes(homes, true) - common;
    homes_run_until(homes, until_ms);
    chains.later = chain_minutes(homes, true) - common - chains.noticed;
    chains.others = chain_minutes(homes, false) - common;
    homes_run_until(homes, until_ms + 2 * LATE_MAX_MS);
    homes->never_skips = false;
    homes_run_until(homes, homes_now_ms(homes) + RIPENING_MS);
    return chains;
}

// The others' work from this time on, in minutes of their hashrate.
static struct loss_sums others_minutes(const struct homes *homes, int64_t from_ms)
{
    struct loss_sums total = {};
    double per_minute = 60 * small_hashrate(homes->run);
    for (const struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        if (at->home == 0)
            continue;
        const struct loss_sums sums = true_loss_sums(&at->loss, from_ms, INT64_MAX);
        total.all += sums.all / per_minute;
        total.lost += sums.lost / per_minute;
        total.lost_aux_only += sums.lost_aux_only / per_minute;
    }
    return total;
}

static void play(const struct scenario_run *run, struct outage outage, struct outage_totals *totals)
{
    struct homes *homes = homes_new(run, trio_coin_of(run));
    double small = small_hashrate(run);
    char what[REPORT_WHAT_SIZE];
    if (outage.is_club)
        homes_make_club(homes);
    for (unsigned i = 0; i < outage.nodes; i++)
        homes_add_node(homes, 0, (struct habit){.hashrate = outage.ratio * small / outage.nodes});
    for (unsigned i = 0; i < OTHERS; i++)
        homes_add_node(homes, 1 + i, (struct habit){.hashrate = small / OTHERS});
    homes_run_until(homes, homes->start_ms + WARM_UP_MS);
    int64_t from_ms = homes_now_ms(homes); // the last shares before the cut are at risk too
    const struct outage_chains chains = suffer(homes, &outage);
    const struct loss_sums sums = others_minutes(homes, from_ms);
    snprintf(what, sizeof what, "%u times, %s, %s: credit erased", outage.ratio,
             outage.nodes == 1 ? "one node" : "two nodes", outage.is_club ? "club" : "public");
    if (run->notes != nullptr)
        fprintf(run->notes,
                "  %u times, daemon %.1f min late: chains of %.0f and %.0f min; "
                "they lose %.1f of %.0f min, %.1f only on Dogecoin; %u strikes\n",
                outage.ratio, (double)outage.late_ms / MINUTE_MS, chains.noticed, chains.others,
                sums.lost, sums.all, sums.lost_aux_only, homes->warnings + homes->rests);
    // Links are rare after any departure of a large miner, so some grains are late for Dogecoin.
    // They have their own row, because the same happens if the member switches off.
    double erased = sums.lost - sums.lost_aux_only;
    double *most_late = &totals->most_late_minutes[outage.ratio > SAFE_RATIO];
    *most_late = fmax(*most_late, sums.lost_aux_only);
    totals->count++;
    totals->late_links += chains.later > 0;
    totals->outweighed += chains.others > chains.noticed;
    if (chains.others > chains.noticed || outage.ratio <= SAFE_RATIO) {
        report_at_most(run->report, what, erased, minutes, 0);
        totals->least_kept_minutes = fmin(totals->least_kept_minutes, sums.all - sums.lost);
        totals->strikes += homes->warnings + homes->rests;
    } else {
        // Even a replaced chain costs nothing that is found after the peers have returned.
        int64_t met_ms = from_ms + outage.before_ms + OUTAGE_MS + LINE_RETURN_MS;
        const struct loss_sums later = others_minutes(homes, met_ms);
        report_at_most(run->report, what, erased, minutes, sums.all - later.all);
    }
    totals->quarrels += full_net_honest_banned(homes->net) + homes->unsettled;
    homes_free(homes);
}

static void play_all(const struct scenario_run *run, struct outage_totals *totals)
{
    static const unsigned ratios[] = {10, SAFE_RATIO, 200};
    struct random random;
    random_init(&random, run->seed, PLAN_STREAM);
    for (unsigned i = 0; i < 4 * sizeof ratios / sizeof ratios[0]; i++) {
        struct outage outage = {.ratio = ratios[i / 4], .nodes = 1 + i % 2, .is_club = i % 4 < 2};
        outage.before_ms = 5 * MINUTE_MS + (int64_t)random_below(&random, 10 * MINUTE_MS);
        if (random_below(&random, 3) > 0)
            outage.late_ms = (int64_t)random_below(&random, LATE_MAX_MS);
        play(run, outage, totals);
    }
}

void scenario_outage(const struct scenario_run *run)
{
    struct outage_totals totals = {.least_kept_minutes = INFINITY};
    if (run->notes != nullptr)
        fprintf(run->notes, "%s\n", trio_coin_of(run)->title);
    if (run->is_small) {
        play(run, (struct outage){10, 1, true, 5 * MINUTE_MS, 0}, &totals);
        play(run, (struct outage){SAFE_RATIO, 2, false, 5 * MINUTE_MS, LATE_MAX_MS}, &totals);
        play(run, (struct outage){200, 1, true, 5 * MINUTE_MS, 0}, &totals);
    } else {
        play_all(run, &totals);
    }
    report_value(run->report, "outages", (double)totals.count, each);
    report_value(run->report, "  in which the others outweigh the links of the first 90 s",
                 (double)totals.outweighed, each);
    report_at_most(run->report, "  with a link of the largest member after these",
                   (double)totals.late_links, each, 0);
    report_at_most(run->report, "most work too late for Dogecoin", totals.most_late_minutes[0],
                   minutes, 0.1 * OUTAGE_MS / MINUTE_MS);
    report_at_most(run->report, "  at 200 times, as in large-miners.md",
                   totals.most_late_minutes[1], minutes, 60);
    // Others that mined solo throughout the outage would lose nothing either.
    report_at_least(run->report, "least credit kept", totals.least_kept_minutes, minutes,
                    (2 * LATE_MAX_MS + RIPENING_MS + OUTAGE_MS / 4.0) / MINUTE_MS);
    report_at_most(run->report, "strikes", (double)totals.strikes, each, 0);
    report_at_most(run->report, "bans, and changes without agreement", (double)totals.quarrels,
                   each, 0);
}
