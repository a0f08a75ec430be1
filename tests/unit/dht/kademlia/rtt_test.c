#include "dht/kademlia/rtt.h"
#include "tests/support/unit.h"

UNIT_TEST(first_contact_is_late_after_250_ms)
{
    struct rtt rtt = {};
    assert_int_equal(rtt_timeout_ms(&rtt), 250);
    assert_int_equal(rtt_ms(&rtt), 0);
}

// RFC 6298, 2.2, with R / 4 instead of R / 2: srtt = R, rttvar = R / 4, time-out srtt + 4 rttvar.
UNIT_TEST(first_sample_sets_smoothed_and_a_quarter_as_variation)
{
    struct rtt rtt = {};
    rtt_add(&rtt, 100);
    assert_int_equal(rtt_ms(&rtt), 100);
    assert_int_equal(rtt_timeout_ms(&rtt), 200);
}

// RFC 6298, 2.3, by hand: var = 3/4 * 25 + 1/4 * 80 = 38.75; srtt = 7/8 * 100 + 1/8 * 180 = 110.
UNIT_TEST(second_sample_moves_by_a_quarter_and_an_eighth)
{
    struct rtt rtt = {};
    rtt_add(&rtt, 100);
    rtt_add(&rtt, 180);
    assert_int_equal(rtt_ms(&rtt), 110);
    assert_int_equal(rtt_timeout_ms(&rtt), 110 + 155);
}

UNIT_TEST(steady_node_is_late_soon_but_never_before_80_ms)
{
    struct rtt near = {};
    struct rtt far = {};
    for (unsigned i = 0; i < 100; i++) {
        rtt_add(&near, 5);
        rtt_add(&far, 200);
    }
    assert_int_equal(rtt_timeout_ms(&near), 80);
    assert_in_range(rtt_timeout_ms(&far), 200, 220);
}

UNIT_TEST(time_out_never_passes_the_time_to_give_up)
{
    struct rtt rtt = {};
    for (unsigned i = 0; i < 50; i++)
        rtt_add(&rtt, i % 2 == 0 ? 1 : INT64_MAX);
    assert_int_equal(rtt_timeout_ms(&rtt), RTT_GIVE_UP_MS);
    rtt_add(&rtt, -5);
    assert_int_equal(rtt_timeout_ms(&rtt), RTT_GIVE_UP_MS);
}

UNIT_TEST(answer_within_the_same_millisecond_is_a_sample)
{
    struct rtt rtt = {};
    rtt_add(&rtt, 0);
    assert_int_equal(rtt_ms(&rtt), 1);
    assert_int_equal(rtt_timeout_ms(&rtt), 80);
}
