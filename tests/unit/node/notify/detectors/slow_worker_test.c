// From the shares of a worker, through the book of miners, to the trouble "worker_slow". Shares
// arrive at seeded random times. The variable SEEDS sets the number of runs of each kind.
#include "node/notify/messages/kinds.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

#define HOUR_S 3600.0
#define DAY_S  (24 * HOUR_S)

static uint64_t count_seeds(void)
{
    const char *text = getenv("SEEDS");
    return text != nullptr ? strtoull(text, nullptr, 10) : 1;
}

// Something that lasts for so long, at the end of each period.
struct spell {
    double period_s, length_s;
};

struct habits {
    const char *name;
    double share_s;     // mean time between shares
    bool has_vardiff;   // the difficulty changes about every 50 shares, within a factor of eight
    struct spell easy;  // at another pool, with an eighth of the difficulty
    struct spell pause; // disconnected
    bool restarts;      // the node does, in each pause
};

static const struct habits all_habits[] = {
    {"steady", .share_s = 4},
    {"vardiff", 4, .has_vardiff = true},
    {"split", 4, .easy = {600, 180}},
    {"fall-back spells", 4, .easy = {3 * HOUR_S, 1800}, .pause = {2.5 * HOUR_S, 80}},
    {"nightly pauses", 4, .pause = {DAY_S, 9 * HOUR_S}},
    {"restarts", 4, .pause = {7 * HOUR_S, 240}, .restarts = true},
    {"50 kH/s at difficulty 0.001", 86, .pause = {1800, 5}},
    {"a share an hour", .share_s = HOUR_S},
};
#define HABITS_COUNT (sizeof(all_habits) / sizeof(all_habits[0]))

struct run {
    struct fixture *fixture;
    const struct habits *habits;
    uint64_t random;
    double at_s, difficulty, reported_usual;
    bool was_low;
    size_t shares, reports, recoveries;
    struct worker_trouble trouble;
};

static double draw(struct run *run)
{
    run->random = run->random * 6364136223846793005u + 1442695040888963407u;
    return ((double)(run->random >> 11) + 0.5) / 0x1p53;
}

static struct run begin(void **state, const struct habits *habits, uint64_t seed)
{
    tear_down(state);
    set_up(state);
    connect_as(*state, 1, 1, "rig");
    return (struct run){*state, habits, .random = seed * 7919, .difficulty = 1};
}

static bool is_in(struct spell spell, double at_s)
{
    return spell.length_s > 0 && fmod(at_s, spell.period_s) >= spell.period_s - spell.length_s;
}

static void reconnect(struct run *run, double after_s, bool restarts)
{
    miner_book_gone(run->fixture->book, (struct channel_id){1}, run->fixture->now);
    pass_s(run->fixture, (int64_t)after_s);
    run->at_s += after_s;
    if (restarts)
        restart(run->fixture, 0);
    connect_as(run->fixture, 1, 1, "rig");
}

static void examine(struct run *run)
{
    struct view_worker figures = {.is_mining = true};
    struct worker_trouble *trouble = &run->trouble;
    assert_true(find_worker(run->fixture, 1, "rig", &figures.book));
    notify_kind_find("worker_slow")
        ->examine(&(struct examined_worker){.figures = &figures}, trouble);
    if (!trouble->is_reported && trouble->is_present) {
        run->reports++;
        run->reported_usual = trouble->usual;
    }
    run->was_low |= figures.book.state == WORKER_LOW;
    run->recoveries += trouble->is_reported && trouble->is_over && !trouble->ends_silently;
    trouble->is_reported = trouble->is_reported ? !trouble->is_over : trouble->is_present;
}

// Mines at this part of the full hashrate, for as long as so many usual shares then take.
static void mine(struct run *run, double shares, double part)
{
    const struct habits *habits = run->habits;
    while (shares > 0) {
        if (habits->has_vardiff && draw(run) < 0.02)
            run->difficulty = exp2(3 * draw(run) - 2);
        double difficulty = run->difficulty / (is_in(habits->easy, run->at_s) ? 8 : 1);
        double wait_s = -log(draw(run)) * habits->share_s * difficulty / part;
        run->at_s += wait_s;
        pass_ms(run->fixture, llround(1000 * wait_s));
        if (is_in(habits->pause, run->at_s))
            reconnect(run, habits->pause.length_s, habits->restarts);
        const struct stratum_checked_share share = {
            .channel = {1}, .worker = "rig", .verdict = STRATUM_ACCEPTED, .difficulty = difficulty};
        miner_book_checked(run->fixture->book, &share, run->fixture->now);
        shares -= difficulty;
        if (++run->shares % 50 == 0)
            examine(run);
    }
}

UNIT_TEST(healthy_workers_are_never_reported, set_up, tear_down)
{
    for (const struct habits *habits = all_habits; habits < all_habits + HABITS_COUNT; habits++) {
        double days = 0;
        size_t reports = 0;
        for (uint64_t seed = 1; seed <= count_seeds(); seed++) {
            struct run run = begin(state, habits, seed);
            mine(&run, 100000, 1);
            days += run.at_s / DAY_S;
            reports += run.reports + run.was_low;
        }
        print_message("%s: %zu false alarms in %.0f days\n", habits->name, reports, days);
        assert_int_equal(reports, 0);
    }
}

UNIT_TEST(dead_board_is_reported_once_against_the_full_hashrate, set_up, tear_down)
{
    for (uint64_t seed = 0; seed < HABITS_COUNT * count_seeds(); seed++) {
        struct run run = begin(state, &all_habits[seed % HABITS_COUNT], seed);
        mine(&run, 20000, 1);
        mine(&run, 500, 2.0 / 3);
        assert_int_equal(run.reports, 0);
        mine(&run, 2500, 2.0 / 3);
        assert_int_equal(run.reports, 1);
        assert_in_range(100 * run.reported_usual * run.habits->share_s / HASHES, 92, 108);
        mine(&run, 80000, 2.0 / 3);
        assert_int_equal(run.reports, 1);
        assert_int_equal(run.recoveries, 0);
        assert_false(run.trouble.is_reported); // a second board would be news
    }
}

UNIT_TEST(one_board_of_four_is_found_after_a_power_cut_and_so_is_its_repair, set_up, tear_down)
{
    struct run run = begin(state, all_habits, 1);
    mine(&run, 20000, 1);
    reconnect(&run, 600, true);
    mine(&run, 1450, 0.75);
    assert_int_equal(run.reports, 0);
    mine(&run, 1700, 0.75);
    assert_int_equal(run.reports, 1);
    mine(&run, 1500, 1);
    assert_int_equal(run.recoveries, 1);
}

UNIT_TEST(short_dip_small_loss_and_low_worker_are_not_slow, set_up, tear_down)
{
    struct run run = begin(state, all_habits, 1);
    mine(&run, 20000, 1);
    mine(&run, 800, 0.6);
    mine(&run, 3000, 1);
    mine(&run, 20000, 0.9);
    mine(&run, 20000, 0.3); // "worker_low" tells of it
    assert_int_equal(run.reports, 0);
}
