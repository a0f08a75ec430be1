// The script hashes that have worked at a node, as a start reads them from the statements.
#include "node/books/miners/mined_scripts.h"
#include "node/books/miners/work_days.h"
#include "sharechain/store/record.h"
#include "tests/support/unit.h"
#include "tests/support/work_days_add.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

#define GUESTS_PER_DAY 2000
#define GUESTS         (10 * GUESTS_PER_DAY)

static struct script wrapped(uint32_t number)
{
    uint8_t hash[20] = {};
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

static void mine(struct fixture *fixture, uint32_t script, bool has_aux_address)
{
    fixture->has_aux_address = has_aux_address;
    connect_as(fixture, 1, script, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 2);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
}

static bool has_mined_without_aux(const struct fixture *fixture, uint32_t script)
{
    const struct script payout = maker_script(script);
    return miner_book_has_mined_without_aux(fixture->book, &payout);
}

UNIT_TEST(work_counts_as_without_an_auxiliary_address_unless_the_opposite_is_known, set_up,
          tear_down)
{
    enum { OF_EARLIER_POOL = 1, OF_EARLIER_RELEASE, ALWAYS_WITH, LATER_WITHOUT };
    struct fixture *fixture = *state;
    const struct script earlier = maker_script(OF_EARLIER_POOL),
                        released = maker_script(OF_EARLIER_RELEASE);
    const struct stratum_checked_share share = {.worker = "", .payout = &earlier, .difficulty = 1};
    work_days_add(miner_book_days(fixture->book), &share, fixture->now);
    mine(fixture, OF_EARLIER_RELEASE, true);
    record_remove(fixture->store, RECORD_AUX_ONLY,
                  (struct bytes_view){released.bytes, released.size});
    pass_day(fixture);
    pass_day(fixture);
    restart(fixture, 60);
    for (uint32_t script = OF_EARLIER_POOL; script <= LATER_WITHOUT; script++)
        mine(fixture, script, true);
    mine(fixture, LATER_WITHOUT, false);
    fixture->is_guest = true;
    mine(fixture, ALWAYS_WITH, false);
    pass_day(fixture);
    restart(fixture, 60);
    for (uint32_t script = OF_EARLIER_POOL; script <= LATER_WITHOUT; script++)
        assert_int_equal(has_mined_without_aux(fixture, script), script != ALWAYS_WITH);
}
