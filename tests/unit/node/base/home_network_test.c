#include "node/base/home_network.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>

static void names_that_a_website_can_have_do_not_belong_to_the_home_network(void **state)
{
    (void)state;
    static const char *const inside[] = {"umbrel.local", "NAS.Lan",        "a.b.local",
                                         "pi.home.arpa", "node1.internal", "raspberrypi",
                                         "abc.onion"};
    static const char *const outside[] = {
        "",        ".local",   "pool.example", "evil-local.example", "local.evil.example",
        "pi.arpa", "fritz.box"};
    for (size_t i = 0; i < sizeof(inside) / sizeof(inside[0]); i++)
        assert_true(home_network_has_name(inside[i]));
    for (size_t i = 0; i < sizeof(outside) / sizeof(outside[0]); i++)
        assert_false(home_network_has_name(outside[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_that_a_website_can_have_do_not_belong_to_the_home_network),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
