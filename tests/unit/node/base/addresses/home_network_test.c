#include "node/base/addresses/home_network.h"
#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(names_that_a_website_can_have_do_not_belong_to_the_home_network)
{
    static const char *const inside[] = {
        "umbrel.local", "NAS.Lan",  "a.b.local",     "pi.home.arpa",   "node1.internal",
        "raspberrypi",  "nas.home", "nas.fritz.box", "pi.localdomain", "pool.default.svc"};
    static const char *const assigned[] = {"abc.onion", "nas.tail1234.ts.net", "pool.localhost"};
    static const char *const outside[] = {
        "",        ".local", "pool.example", "evil-local.example", "local.evil.example",
        "pi.arpa", "o2.box", "myfritz.box",  "pool.parts.net",     "a.ts.net.evil.example"};
    for (size_t i = 0; i < sizeof(inside) / sizeof(inside[0]); i++)
        assert_true(home_network_has_name(inside[i]) && !home_network_is_assigned_name(inside[i]));
    for (size_t i = 0; i < sizeof(assigned) / sizeof(assigned[0]); i++)
        assert_true(home_network_is_assigned_name(assigned[i]));
    for (size_t i = 0; i < sizeof(outside) / sizeof(outside[0]); i++)
        assert_false(home_network_has_name(outside[i]) ||
                     home_network_is_assigned_name(outside[i]));
}
