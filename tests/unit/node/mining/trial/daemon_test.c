// The first start in a browser gives the advice for the daemon that the settings suggest.
#include "node/mining/trial/daemon.h"
#include <string.h>
#include "tests/support/unit.h"

// The node sends no call without the cookie.
UNIT_TEST(cookie_path_names_the_daemon_on_an_unusual_port)
{
    struct trial_daemon found = {.chain = nullptr};
    const struct pool_daemon daemon = {.url = "http://127.0.0.1:1",
                                       .cookie_file = "/nowhere/litecoin/.cookie"};
    assert_false(trial_daemon_detect(&daemon, &found));
    assert_non_null(strstr(found.error.text, "start Litecoin Core"));
}
