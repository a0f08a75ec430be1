// The node's own login, and the configuration that it offers for each daemon.
#include <string.h>
#include <unistd.h>
#include "node/io/daemon/cookie.h"
#include "node/io/daemon/local.h"
#include "node/io/daemon/own_login.h"
#include "node/io/private_file.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

static void assert_conf(const struct chain_params *chain, const char *proxy, const char *wanted)
{
    char text[300] = "";
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    own_login_write_conf(&(struct own_login){"A"}, chain, proxy, &out);
    assert_string_equal(text, wanted);
}

UNIT_TEST(configuration_fits_the_chain_and_the_proxy)
{
    assert_conf(chain_params_by_name("bitcoincash"), "",
                "disablewallet=1\nprune=5000\nblockmaxsize=4000000\nserver=1\nrpcauth=A\n");
    assert_conf(chain_params_by_name("testnet4"), "",
                "testnet4=1\ndisablewallet=1\nprune=10000\nserver=1\nrpcauth=A\n");
    assert_conf(&aux_chain_by_name("dogecoin")->params, "socks5://ana:secret@[::1]:9050",
                "disablewallet=1\nprune=5000\nproxy=[::1]:9050\nlisten=0\nserver=1\nrpcauth=A\n");
}

UNIT_TEST(damaged_login_is_reported_and_a_deleted_one_is_replaced)
{
    struct test_folder folder = test_folder_new();
    const char *data = folder.path;
    char path[COOKIE_PATH_SIZE];
    struct own_login first, second;
    struct error error;
    local_own_cookie_path(data, path, sizeof(path));
    assert_true(own_login_open(data, &first, &error));
    assert_true(private_file_write(path, "shoal:", strlen("shoal:"), &error));
    assert_false(own_login_open(data, &second, &error));
    assert_non_null(strstr(error.text, "daemon.cookie is damaged"));
    assert_int_equal(unlink(path), 0);
    assert_true(own_login_open(data, &second, &error));
    assert_string_not_equal(first.rpcauth, second.rpcauth);
    test_folder_remove(&folder);
}
