// How many wrong attempts lock what for how long.
#include "node/api/accounts/lockout.h"
#include <stdio.h>
#include <string.h>
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

static int set_up(void **state)
{
    static const struct env env = {.random = seeded_constant};
    *state = lockout_new(&env);
    return *state == nullptr;
}

static int tear_down(void **state)
{
    lockout_free(*state);
    return 0;
}

static struct now at(int64_t seconds)
{
    return (struct now){.mono = {1000000 + seconds * 1000}, .wall = {}};
}

// Wrong so often, each from an address of its own.
static void be_wrong_from_anywhere(struct lockout *lockout, const char *name, int count,
                                   struct now now)
{
    for (int i = 0; i < count; i++) {
        char address[64];
        snprintf(address, sizeof(address), "198.51.100.%d", i);
        lockout_wrong(lockout, name, address, now);
    }
}

static void be_wrong(struct lockout *lockout, const char *address, int count, struct now now)
{
    for (int i = 0; i < count; i++)
        lockout_wrong(lockout, nullptr, address, now);
}

UNIT_TEST(ten_wrong_attempts_lock_a_name_for_a_quarter_of_an_hour, set_up, tear_down)
{
    struct lockout *lockout = *state;
    be_wrong_from_anywhere(lockout, "alice", 9, at(0));
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.1", at(0)), 0);
    assert_true(lockout_wrong(lockout, "alice", "192.0.2.2", at(0)));
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.1", at(0)), 900);
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.1", at(899)), 1);
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.1", at(900)), 0);
    assert_int_equal(lockout_wait_s(lockout, "bob", "192.0.2.1", at(0)), 0);
}

UNIT_TEST(right_attempt_forgets_the_name_but_not_the_address, set_up, tear_down)
{
    struct lockout *lockout = *state;
    for (int i = 0; i < 9; i++)
        assert_false(lockout_wrong(lockout, "alice", "192.0.2.1", at(0)));
    lockout_right(lockout, "alice", "192.0.2.7");
    assert_true(lockout_wrong(lockout, "alice", "192.0.2.1", at(1))); // the address' tenth
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.7", at(1)), 0);
    assert_int_equal(lockout_wait_s(lockout, "bob", "192.0.2.1", at(1)), 60);
}

UNIT_TEST(wrong_attempts_are_forgotten_after_a_quarter_of_an_hour, set_up, tear_down)
{
    struct lockout *lockout = *state;
    be_wrong(lockout, "192.0.2.1", 9, at(0));
    be_wrong(lockout, "192.0.2.1", 9, at(901));
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(901)), 0);
    be_wrong(lockout, "192.0.2.1", 1, at(1801));
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(1801)), 60);
}

UNIT_TEST(address_is_locked_twice_as_long_each_time_up_to_an_hour, set_up, tear_down)
{
    struct lockout *lockout = *state;
    static const int64_t waits[] = {60, 120, 240, 480, 960, 1920, 3600, 3600};
    int64_t time = 0;
    for (size_t i = 0; i < sizeof(waits) / sizeof(waits[0]); i++) {
        be_wrong(lockout, "192.0.2.1", 10, at(time));
        assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(time)), waits[i]);
        time += waits[i];
        assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(time)), 0);
    }
    be_wrong(lockout, "192.0.2.1", 10, at(time + 90000)); // a day without a wrong one
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(time + 90000)), 60);
}

UNIT_TEST(addresses_of_one_customer_are_one, set_up, tear_down)
{
    struct lockout *lockout = *state;
    be_wrong(lockout, "2001:db8:1:2::7", 10, at(0));
    assert_int_equal(lockout_wait_s(lockout, nullptr, "2001:db8:1:2:ffff::9", at(0)), 60);
    assert_int_equal(lockout_wait_s(lockout, nullptr, "2001:db8:1:3::7", at(0)), 0);
    be_wrong(lockout, "::ffff:192.0.2.1", 10, at(0));
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(0)), 60);
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.2", at(0)), 0);
}

UNIT_TEST(owner_signs_in_whence_he_did_while_others_guess, set_up, tear_down)
{
    struct lockout *lockout = *state;
    lockout_right(lockout, "alice", "2001:db8:1:2::7");
    lockout_right(lockout, "alice", "127.0.0.1");
    be_wrong_from_anywhere(lockout, "alice", 10, at(0));
    be_wrong_from_anywhere(lockout, "bob", 10, at(0));
    assert_int_equal(lockout_wait_s(lockout, "alice", "2001:db8:1:2::9", at(0)), 0);
    assert_int_equal(lockout_wait_s(lockout, "bob", "2001:db8:1:2::9", at(0)), 900);
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.1", at(0)), 900);
    // Everybody's, behind a proxy.
    assert_int_equal(lockout_wait_s(lockout, "alice", "127.0.0.1", at(0)), 900);
    be_wrong(lockout, "2001:db8:1:2::8", 10, at(0)); // a guesser next to him
    assert_int_equal(lockout_wait_s(lockout, "alice", "2001:db8:1:2::7", at(0)), 60);
}

UNIT_TEST(guesses_through_a_proxy_lock_the_name_and_nobody_else, set_up, tear_down)
{
    struct lockout *lockout = *state;
    static const char *const proxies[] = {"127.0.0.1", "::1"};
    for (size_t i = 0; i < 2; i++) {
        be_wrong(lockout, proxies[i], 100, at(0));
        assert_int_equal(lockout_wait_s(lockout, "bob", proxies[i], at(0)), 0);
    }
    for (int i = 0; i < 10; i++)
        lockout_wrong(lockout, "alice", proxies[0], at(0));
    assert_int_equal(lockout_wait_s(lockout, "alice", proxies[0], at(0)), 900);
    assert_int_equal(lockout_wait_s(lockout, "bob", proxies[0], at(0)), 0);
}

UNIT_TEST(full_table_forgets_the_oldest_address, set_up, tear_down)
{
    struct lockout *lockout = *state;
    be_wrong(lockout, "192.0.2.1", 10, at(0));
    be_wrong(lockout, "192.0.2.2", 10, at(1));
    for (int i = 0; i < LOCKOUT_ADDRESSES_MAX - 1; i++) {
        char address[64];
        snprintf(address, sizeof(address), "10.0.%d.%d", i / 256, i % 256);
        be_wrong(lockout, address, 1, at(2));
    }
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(2)), 0);
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.2", at(2)), 59);
}

static struct lockout *over_a_restart(struct lockout *lockout, struct now before, struct now after)
{
    static const struct env env = {.random = seeded_constant};
    struct lockout *next = lockout_new(&env);
    struct buffer saved = buffer_init(LOCKOUT_SAVED_MAX);
    lockout_save(lockout, before, &saved);
    assert_false(saved.failed);
    assert_true(lockout_load(next, saved.data, saved.size, after));
    // Half a file is none.
    assert_false(lockout_load(lockout, saved.data, saved.size - 1, after));
    buffer_clear(&saved);
    return next;
}

// Names share a table of 4,096 places, and these fill all of them.
UNIT_TEST(lock_of_any_name_outlives_a_restart, set_up, tear_down)
{
    enum { NAMES = 50000 };
    char name[16];
    for (int i = 0; i < NAMES; i++) {
        snprintf(name, sizeof(name), "%d", i);
        while (lockout_wait_s(*state, name, "::1", at(0)) == 0)
            lockout_wrong(*state, name, "::1", at(0));
    }
    struct lockout *next = over_a_restart(*state, at(0), at(0));
    for (int i = 0; i < NAMES; i++) {
        snprintf(name, sizeof(name), "%d", i);
        assert_true(lockout_wait_s(next, name, "::1", at(0)) > 0);
    }
    lockout_free(next);
}

UNIT_TEST(locks_go_on_after_a_restart_and_end_when_they_would_have, set_up, tear_down)
{
    struct lockout *lockout = *state;
    // The monotonic clock begins anew with the machine.
    struct now before = {.mono = {50000000}, .wall = {1700000000000}};
    struct now after = {.mono = {20000}, .wall = {1700000040000}};
    lockout_right(lockout, "alice", "203.0.113.2");
    be_wrong_from_anywhere(lockout, "alice", 10, before);
    be_wrong_from_anywhere(lockout, "bob", 9, before);
    be_wrong(lockout, "192.0.2.1", 10, before);
    struct lockout *next = over_a_restart(lockout, before, after);
    assert_int_equal(lockout_wait_s(next, "alice", "203.0.113.1", after), 860);
    assert_int_equal(lockout_wait_s(next, "alice", "203.0.113.2", after), 0);
    assert_int_equal(lockout_wait_s(next, "bob", "203.0.113.1", after), 0);
    assert_int_equal(lockout_wait_s(next, nullptr, "192.0.2.1", after), 20);
    after.mono.ms += 860000;
    assert_int_equal(lockout_wait_s(next, "alice", "203.0.113.1", after), 0);
    be_wrong(next, "192.0.2.1", 10, after); // the second lock is longer
    assert_int_equal(lockout_wait_s(next, nullptr, "192.0.2.1", after), 120);
    lockout_free(next);
}

UNIT_TEST(clock_that_was_set_back_locks_nobody_for_longer, set_up, tear_down)
{
    struct lockout *lockout = *state;
    struct now before = {.mono = {50000000}, .wall = {1700000000000}};
    struct now after = {.mono = {20000}, .wall = {1500000000000}};
    be_wrong_from_anywhere(lockout, "alice", 10, before);
    struct lockout *next = over_a_restart(lockout, before, after);
    assert_int_equal(lockout_wait_s(next, "alice", "203.0.113.1", after), 900);
    lockout_free(next);
}

UNIT_TEST(full_table_keeps_its_first_address_if_that_was_wrong_lately, set_up, tear_down)
{
    struct lockout *lockout = *state;
    be_wrong(lockout, "192.0.2.1", 10, at(1));
    for (int i = 0; i < LOCKOUT_ADDRESSES_MAX; i++) {
        char address[64];
        snprintf(address, sizeof(address), "10.0.%d.%d", i / 256, i % 256);
        be_wrong(lockout, address, 1, at(0));
    }
    assert_int_equal(lockout_wait_s(lockout, nullptr, "192.0.2.1", at(1)), 60);
}

UNIT_TEST(repeated_sign_ins_from_one_address_push_out_no_other, set_up, tear_down)
{
    struct lockout *lockout = *state;
    lockout_right(lockout, "alice", "192.0.2.1");
    for (int i = 0; i < 2000; i++)
        lockout_right(lockout, "bob", "192.0.2.2");
    be_wrong_from_anywhere(lockout, "alice", 10, at(0));
    assert_int_equal(lockout_wait_s(lockout, "alice", "192.0.2.1", at(0)), 0);
}

UNIT_TEST(wrong_attempts_are_forgotten_in_time_after_the_clock_was_set_back, set_up, tear_down)
{
    struct lockout *lockout = *state;
    const struct now before = {.mono = {50000000}, .wall = {1700000000000}};
    struct now after = {.mono = {20000}, .wall = {1500000000000}};
    be_wrong(lockout, "192.0.2.1", 10, before);
    struct lockout *next = over_a_restart(lockout, before, after);
    after.mono.ms += 2 * 86400000;
    be_wrong(next, "192.0.2.1", 10, after);
    assert_int_equal(lockout_wait_s(next, nullptr, "192.0.2.1", after), 60);
    lockout_free(next);
}
