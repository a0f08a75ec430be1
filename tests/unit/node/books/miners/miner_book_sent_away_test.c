// Workers whose session the node has ended.
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

static bool is_sent_away(struct fixture *fixture, const char *name)
{
    struct worker_view view;
    struct script payout = maker_script(1);
    assert_true(miner_book_find_worker(fixture->book, &payout, name, fixture->now, &view));
    return view.facts->is_sent_away;
}

static void mine_as(struct fixture *fixture, uint64_t session, const char *name)
{
    fixture->workers[session] = name;
    pass_s(fixture, 1);
    judge(fixture, session, STRATUM_ACCEPTED, 3);
}

UNIT_TEST(only_the_mining_workers_of_a_proxy_are_sent_away_with_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "proxy");
    connect_as(fixture, 2, 1, "other");
    mine_as(fixture, 1, "broken");
    pass_s(fixture, 86400);
    mine_as(fixture, 1, "healthy");
    mine_as(fixture, 1, "moved");
    mine_as(fixture, 2, "moved");
    miner_book_sent_away(fixture->book, (struct channel_id){1}, fixture->now);
    assert_true(is_sent_away(fixture, "healthy"));
    assert_false(is_sent_away(fixture, "broken"));
    assert_false(is_sent_away(fixture, "moved"));
}

UNIT_TEST(mark_outlasts_restarts_and_ends_with_a_share, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    mine_as(fixture, 1, "rig");
    miner_book_save(fixture->book, fixture->now);
    miner_book_sent_away(fixture->book, (struct channel_id){1}, fixture->now);
    restart(fixture, 5);
    restart(fixture, 5);
    assert_true(is_sent_away(fixture, "rig"));
    connect_as(fixture, 1, 1, "rig");
    mine_as(fixture, 1, "rig");
    restart(fixture, 5);
    assert_false(is_sent_away(fixture, "rig"));
}
