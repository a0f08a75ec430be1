// A walk over all miners, in steps.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include "tests/unit/stratum/rig_v2.h"

#define PROXIES  5
#define CHANNELS (STRATUM_LINES_AT_ONCE / (PROXIES - 1))

static void count_line(void *count, const struct stratum_session_line *line)
{
    (void)line;
    ++*(size_t *)count;
}

static void walk_goes_on_after_a_connection_that_it_has_passed_ends(void **state)
{
    (void)state;
    struct rig *rig = rig_new("regtest");
    struct rig_v2 *proxies[PROXIES];
    struct stratum_walk walk = {0};
    size_t count = 0;
    rig->config.sessions_max = rig->config.sessions_per_address_max = 2 * STRATUM_LINES_AT_ONCE;
    rig_start(rig);
    rig_work(rig, 1, true);
    for (size_t i = 0; i < PROXIES; i++) {
        proxies[i] = rig_v2_open(rig, "proxy", 0);
        for (size_t j = 0; j < CHANNELS; j++)
            rig_v2_channel(proxies[i], V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    }
    assert_false(stratum_next_lines(rig->stratum, &walk, rig->now, count_line, &count));
    assert_int_equal(count, STRATUM_LINES_AT_ONCE);
    assert_true(
        stratum_disconnect(rig->stratum, stratum_v1_channel(proxies[0]->session), rig->now));
    for (int again = 0; again < 2; again++)
        assert_true(stratum_next_lines(rig->stratum, &walk, rig->now, count_line, &count));
    assert_int_equal(count, PROXIES * CHANNELS);
    for (size_t i = 0; i < PROXIES; i++)
        rig_v2_free(proxies[i]);
    rig_free(rig);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(walk_goes_on_after_a_connection_that_it_has_passed_ends),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
