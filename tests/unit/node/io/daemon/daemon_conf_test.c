// A daemon's configuration file is read as the daemon reads it.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "node/io/daemon/daemon_conf.h"

static void password_for_regtest_is_found(void **state)
{
    (void)state;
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(password_for_regtest_is_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
