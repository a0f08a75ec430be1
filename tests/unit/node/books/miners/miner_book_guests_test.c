// The guests of a public node in the book of miners and in the days of work.
#include "node/books/miners/work_days.h"
#include "tests/support/unit.h"
#include "tests/support/work_days_add.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

static void mine_once(struct fixture *fixture, bool is_guest, uint32_t script, const char *name)
{
    fixture->is_guest = is_guest;
    connect_as(fixture, 1, script, name);
    pass_s(fixture, 1);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
}

UNIT_TEST(guests_get_half_of_the_addresses_and_give_way, set_up, tear_down)
{
    struct fixture *fixture = *state;
    mine_once(fixture, false, 1, "rig");
    mine_once(fixture, true, 10, "rig");
    for (uint32_t script = 11; script < 20; script++) {
        connect_as(fixture, 1, script, "idle");
        miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    }
    assert_int_equal(miner_book_count(fixture->book), 3);
    assert_false(miner_book_is_full(fixture->book, fixture->now));
    restart(fixture, 1);
    assert_true(get_miner(fixture, 10).is_guest);
    for (uint32_t script = 2; script <= 4; script++)
        mine_once(fixture, false, script, "rig");
    mine_once(fixture, true, 10, "rig");
    assert_true(has_miner(fixture, 1) && !has_miner(fixture, 10));
    assert_false(miner_book_is_full(fixture->book, fixture->now));
}

UNIT_TEST(fee_work_is_no_work_for_a_fall_back_pool_after_a_crash, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script guest = maker_script(10);
    const struct payee owner = {.payout = maker_script(1)};
    const struct stratum_share share = {.payee = &owner,
                                        .commitment = &(struct stratum_commitment){.is_fee = true}};
    const struct stratum_checked_share checked = {.channel = {1},
                                                  .worker = "rig",
                                                  .payout = &guest,
                                                  .share = &share,
                                                  .verdict = STRATUM_ACCEPTED,
                                                  .difficulty = 2,
                                                  .is_guest = true,
                                                  .is_own = true};
    fixture->is_guest = true;
    connect_as(fixture, 1, 10, "rig");
    for (int i = 0; i < 5; i++) {
        pass_s(fixture, 61);
        miner_book_checked(fixture->book, &checked, fixture->now);
        miner_book_tick(fixture->book, fixture->now);
    }
    struct miner_book *crashed = fixture->book;
    open_book(fixture);
    const struct miner_view miner = get_miner(fixture, 10);
    const int64_t day = BEGIN_S / 86400;
    assert_near(miner.figures.work_accepted, 5 * 2 * HASHES);
    assert_near(miner.foreign_hashrate_1d, 0);
    assert_near(miner_book_fee_hashes(fixture->book, &owner.payout, day), 5 * 2 * HASHES);
    assert_near(miner_book_fee_hashes(fixture->book, &guest, day), 0);
    miner_book_free(crashed, fixture->now);
}

UNIT_TEST(guests_with_the_address_of_the_owner_displace_none_of_its_workers, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    char name[16];
    mine_once(fixture, false, 1, "rig");
    for (int i = 0; i < 120; i++) {
        snprintf(name, sizeof(name), "guest%d", i);
        mine_once(fixture, true, 1, name);
    }
    assert_int_equal(get_miner(fixture, 1).workers_count, 51);
    assert_false(get_miner(fixture, 1).is_guest);
    restart(fixture, 1);
    for (int i = 1; i < 100; i++) {
        snprintf(name, sizeof(name), "rig%d", i);
        mine_once(fixture, false, 1, name);
    }
    assert_true(find_worker(fixture, 1, "rig", &worker));
    assert_false(miner_book_is_full(fixture->book, fixture->now));
}

UNIT_TEST(guest_cannot_pose_as_a_worker_of_the_owner, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    fixture->is_guest = true;
    connect_as(fixture, 2, 1, "rig");
    mine_once(fixture, false, 1, "rig");
    fixture->is_guest = true;
    connect_as(fixture, 3, 1, "rig");
    judge(fixture, 2, STRATUM_ACCEPTED, 3);
    judge(fixture, 3, STRATUM_ACCEPTED, 3);
    assert_true(find_worker(fixture, 1, "rig", &worker));
    assert_true(!worker.is_guest && worker.state == WORKER_AWAY);
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 1);
}

// Returns true if the day has the share.
static bool add_work(struct fixture *fixture, struct work_days *days, uint32_t script)
{
    const struct script payout = maker_script(script);
    const struct stratum_checked_share share = {
        .worker = "rig", .payout = &payout, .difficulty = 1, .is_guest = fixture->is_guest};
    struct work_list list = {};
    work_days_add(days, &share, fixture->now);
    enum found found = work_days_read(days, &payout, BEGIN_S / 86400, &list);
    work_list_clear(&list);
    return found == FOUND_YES;
}

UNIT_TEST(statements_take_a_limited_number_of_new_guests_a_day, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->env, fixture->store);
    fixture->is_guest = true;
    for (uint32_t i = 1; i <= WORK_ADDRESSES_MAX / 2; i++)
        assert_true(add_work(fixture, days, i));
    assert_false(add_work(fixture, days, WORK_ADDRESSES_MAX));
    fixture->is_guest = false;
    assert_true(add_work(fixture, days, WORK_ADDRESSES_MAX));
    work_days_free(days);
}

UNIT_TEST(connected_guests_give_their_addresses_to_the_owner, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->is_guest = true;
    for (uint32_t session = 2; session < 6; session++)
        connect_as(fixture, session, 10 + session % 2, "rig");
    judge(fixture, 2, STRATUM_ACCEPTED, 3);
    for (uint32_t script = 1; script <= 3; script++)
        mine_once(fixture, false, script, "rig");
    assert_true(has_miner(fixture, 10) && !has_miner(fixture, 11));
    mine_once(fixture, false, 4, "rig");
    for (uint32_t script = 1; script <= 4; script++) {
        judge(fixture, script + 1, STRATUM_ACCEPTED, 3);
        miner_book_gone(fixture->book, (struct channel_id){script + 1}, fixture->now);
        assert_true(has_miner(fixture, script));
    }
    assert_false(miner_book_is_full(fixture->book, fixture->now));
}

UNIT_TEST(connected_guests_give_their_workers_to_the_owner, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char name[16];
    fixture->is_guest = true;
    connect_as(fixture, 2, 10, "idle");
    connect_as(fixture, 3, 10, "pair");
    connect_as(fixture, 4, 10, "pair");
    judge(fixture, 3, STRATUM_ACCEPTED, 3);
    for (int i = 0; i < 100; i++) {
        snprintf(name, sizeof(name), "rig%d", i);
        mine_once(fixture, false, 1, name);
    }
    judge(fixture, 4, STRATUM_ACCEPTED, 3);
    assert_int_equal(get_miner(fixture, 1).workers_count, 100);
    assert_int_equal(get_miner(fixture, 10).figures.shares[STRATUM_ACCEPTED], 2);
    assert_false(miner_book_is_full(fixture->book, fixture->now));
}

// Returns the number of names that the day of the address has afterwards.
static size_t add_names(struct fixture *fixture, struct work_days *days, uint32_t script, int count)
{
    char name[16];
    const struct script payout = maker_script(script);
    const struct stratum_checked_share share = {
        .worker = name, .payout = &payout, .difficulty = 1, .is_guest = fixture->is_guest};
    struct work_list list = {};
    for (int i = 0; i < count; i++) {
        snprintf(name, sizeof(name), "w%06d", i);
        work_days_add(days, &share, fixture->now);
    }
    assert_int_equal(work_days_read(days, &payout, BEGIN_S / 86400, &list), FOUND_YES);
    size_t names = list.count;
    work_list_clear(&list);
    return names;
}

UNIT_TEST(guests_get_half_of_the_names_in_statements, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->env, fixture->store);
    fixture->is_guest = true;
    // The further ones share the empty name.
    assert_int_equal(add_names(fixture, days, 2, WORK_WORKERS_MAX / 2 + 9),
                     WORK_WORKERS_MAX / 2 + 1);
    fixture->is_guest = false;
    assert_int_equal(add_names(fixture, days, 1, 3000), 3000);
    work_days_free(days);
}

UNIT_TEST(guests_leave_half_of_the_budget_for_commits_of_statements, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct work_days *days = work_days_new(&fixture->env, fixture->store);
    for (uint32_t script = 1; script <= 2; script++) {
        uint64_t before = store_durable(fixture->store);
        fixture->is_guest = script == 1;
        for (int commit = 0; commit < 100; commit++) {
            add_work(fixture, days, script);
            work_days_join_commit(days, fixture->now);
        }
        assert_in_range(store_durable(fixture->store) - before, 29, 33);
    }
    work_days_free(days);
}
