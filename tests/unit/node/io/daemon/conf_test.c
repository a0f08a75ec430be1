// A daemon's configuration file is read as the daemon reads it.
#include <string.h>
#include "node/io/daemon/conf.h"
#include "tests/support/unit.h"

UNIT_TEST(password_for_regtest_is_found)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"rpcpassword=a=b.c", "a=b.c"},
        {"server=1\r\n\t rpcpassword = \"a b\" \r\n", "\"a b\""},
        {"#rpcpassword=a\nrpcpassword=b\nrpcpassword=c", "b"},
        {"rpcpassword=a\n[regtest] # tests\nrpcpassword=b\nrpcpassword=c", "b"},
        {"rpcpassword=a\nregtest.rpcpassword=b", "b"},
        {"main.rpcpassword=a\n[test]\nrpcpassword=b\nregtest.rpcpassword=c", ""},
        {"rpcpassword=a\n[main]\nrpcpassword=b", "a"},
        {"rpcpasswords=a\nrpcauth=b\n[\n=\n.", ""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct text_span value =
            daemon_conf_value(text_span_of(cases[i][0]), "regtest", "rpcpassword");
        assert_int_equal(value.size, strlen(cases[i][1]));
        assert_memory_equal(value.at, cases[i][1], value.size);
    }
}

UNIT_TEST(key_of_a_pasted_line_is_skipped)
{
    static const char *const cases[][2] = {
        {"rpcuser=a.b=c", "a.b=c"},
        {"-RPCUser = a", "a"},
        {"main.rpcuser=a", "a"},
        {"rpcusers=a", "rpcusers=a"},
        {"rpcuser", "rpcuser"},
        {"a=b.rpcuser=c", "a=b.rpcuser=c"},
        {"", ""},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_string_equal(daemon_conf_skip_key(cases[i][0], "rpcuser"), cases[i][1]);
}

#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

UNIT_TEST(wrong_part_of_the_file_in_a_login_is_named)
{
    static const char *const cases[][3] = {
        {"ada", "5a82$" HASH, "Your password"},
        {"ada", "rpcauth=ada:5a82$" HASH, "Your password"},
        {"ada:5a82$" HASH, "secret", "Your password"},
        {"rpcauth=ada", "secret", "Your password"},
        {"rpcuser=ada rpcpassword=secret", "", "only the value"},
        {"ada", "rpcuser=ada", "only the value"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_non_null(strstr(daemon_conf_login_mistake(cases[i][0], cases[i][1]), cases[i][2]));
    assert_null(daemon_conf_login_mistake("rpcuser", HASH));
    assert_null(daemon_conf_login_mistake("ada", "pa$5a82"));
}
