// The usual fee needs a month until the error of sampling is small beside it.
#include "tests/world/scenes/stratum/hosting.h"

WORLD_TEST(fee_of_two_percent_gives_the_operator_that_part_of_both_coins)
{
    hosting_assert_fee(world, 2, 30 * DAY);
}
