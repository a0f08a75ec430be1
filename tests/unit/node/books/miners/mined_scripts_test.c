// The script hashes that have worked at a node, as a start reads them from the statements.
#include "node/books/miners/mined_scripts.h"
#include "node/books/miners/work_days.h"
#include "tests/support/unit.h"
#include "tests/support/work_days_add.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

#define GUESTS_PER_DAY 2000
#define GUESTS         (10 * GUESTS_PER_DAY)

static struct script wrapped(uint32_t number)
{
    uint8_t hash[20] = {0};
    memcpy(hash, &number, sizeof(number));
    return script_p2sh(hash);
}

// The ticks merge the log into the records of the days.
static void pass_day(struct fixture *fixture)
{
    for (int minute = 0; minute < 24 * 60; minute++) {
        pass_s(fixture, 60);
        miner_book_tick(fixture->book, fixture->now);
    }
}

UNIT_TEST(guests_do_not_displace_an_idle_owner, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct mined_scripts scripts = {.count = 0};
    for (uint32_t i = 0; i <= GUESTS; i++) {
        const struct script payout = wrapped(i);
        const struct stratum_checked_share share = {
            .worker = "", .payout = &payout, .difficulty = 1, .is_guest = i > 0};
        work_days_add(miner_book_days(fixture->book), &share, fixture->now);
        if (i % GUESTS_PER_DAY == 0)
            pass_day(fixture);
    }
    assert_true(mined_scripts_load(&scripts, fixture->store));
    for (uint32_t i = 0; i <= GUESTS + 1; i++) {
        const struct script payout = wrapped(i);
        assert_int_equal(mined_scripts_has(&scripts, &payout), i <= GUESTS);
    }
    free(scripts.items);
}
