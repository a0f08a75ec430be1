// The cache of breakdowns, which keeps repeated requests from using up the visitors' rate limit.
#include "node/books/payments/breakdowns.h"
#include "tests/support/unit.h"

UNIT_TEST(recent_breakdown_is_found_by_its_coin_and_share)
{
    struct breakdowns *recent = breakdowns_new();
    const struct breakdown made = {.coin = COIN_AUX, .share = {{1}}};
    const struct breakdown *added = breakdowns_add(recent, &made);
    assert_ptr_equal(breakdowns_find(recent, COIN_AUX, &made.share), added);
    assert_null(breakdowns_find(recent, COIN_OWN, &made.share));
    assert_null(breakdowns_find(recent, COIN_AUX, &(struct hash256){{2}}));
    breakdowns_free(recent);
}
