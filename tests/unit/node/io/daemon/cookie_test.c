// Cookie files that cannot be read. The advice names only options that the daemon has.
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/base/private.h"
#include "node/io/daemon/cookie.h"
#include "node/io/daemon/local.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/support/utf16.h"

static bool advises(const struct chain_params *params, int reason, const char *text)
{
    char path[COOKIE_PATH_SIZE] = "";
    struct error error;
    memset(path, 'x', sizeof(path) - 1); // the advice must fit behind the longest path
    cookie_describe_unread(params, path, reason, &error);
    return strstr(error.text, text) != nullptr;
}

UNIT_TEST(only_bitcoind_can_share_its_cookie_with_a_group)
{
    const struct chain_params *params;
    for (size_t i = 0; (params = chain_params_row(i)) != nullptr; i++)
        assert_int_equal(advises(params, EACCES, "rpccookieperms=group (from Bitcoin Core 28)"),
                         strcmp(params->daemon_name, "bitcoind") == 0 && chain_has_segwit(params));
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++)
        assert_false(advises(&aux_chain_row(i)->params, EACCES, "rpccookieperms"));
    assert_false(advises(nullptr, EACCES, "rpccookieperms"));
}

UNIT_TEST(password_is_advised_for_a_cookie_of_another_user)
{
    assert_true(advises(chain_params_by_name("bitcoin"), EACCES, "rpcpassword, for Bitcoin Core"));
    assert_true(advises(chain_params_by_name("litecoin"), EACCES,
                        "set rpcauth, or rpcuser and rpcpassword, for Litecoin Core"));
    assert_true(
        advises(&aux_chain_by_name("dogecoin")->params, EPERM, "rpcpassword, for Dogecoin Core"));
    assert_false(advises(chain_params_by_name("devchain"), EACCES, "rpcauth"));
}

UNIT_TEST(missing_cookie_may_mean_that_the_daemon_has_a_password)
{
    assert_true(advises(chain_params_by_name("litecoin"), ENOENT,
                        "start Litecoin Core; if it has an rpcpassword it writes no cookie file"));
}

UNIT_TEST(closed_folder_is_named_only_if_access_is_denied)
{
    assert_true(advises(chain_params_by_name("bitcoin"), EACCES, "folder above"));
    assert_false(advises(chain_params_by_name("bitcoin"), ENOENT, "folder above"));
}

// text: nullptr keeps the file.
static struct cookie read_conf(const char *path, const char *text)
{
    struct cookie cookie = {.params = chain_params_by_name("litecoin")};
    FILE *file = fopen(path, text == nullptr ? "a" : "w");
    assert_non_null(file);
    fputs(text == nullptr ? "" : text, file);
    fclose(file);
    snprintf(cookie.path, sizeof(cookie.path), "%s", path);
    cookie_read(&cookie);
    return cookie;
}

UNIT_TEST(login_in_the_configuration_of_a_daemon_must_be_text)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    test_folder_file(&folder, "litecoin.conf", path);
    struct cookie cookie = read_conf(path, "datadir=/j\xf6rg\nrpcpassword=x # \x80\n");
    assert_string_equal(cookie.password, "x");
    cookie = read_conf(path, "rpcuser=u\nrpcpassword=\xe9\n");
    assert_int_equal(cookie.error.code, ERROR_NOT_UTF8);
    assert_non_null(strstr(cookie.error.text, "litecoin.conf\"" PRIVATE_END ": line 2 "));
    for (enum utf16_form form = 0; form < UTF16_FORMS; form++) {
        assert_true(utf16_write_file(path, "rpcpassword=x\r\n", form));
        cookie = read_conf(path, nullptr);
        assert_string_equal(cookie.password, utf16_has_mark(form) ? "x" : "");
        assert_int_equal(cookie.error.code == ERROR_NOT_UTF8, !utf16_has_mark(form));
    }
    test_folder_remove(&folder);
}

UNIT_TEST(search_names_a_file_that_is_not_text)
{
    const struct test_folder folder = test_folder_new();
    struct cookie cookie = {.params = chain_params_by_name("devchain"), .is_searched = true};
    char path[COOKIE_PATH_SIZE];
    setenv("HOME", folder.path, 1);
    snprintf(cookie.data, sizeof(cookie.data), "%s", folder.path);
    local_login_path(cookie.params, cookie.data, LOCAL_OWN_COOKIE, path, sizeof(path));
    assert_true(utf16_write_file(path, "u:p", UTF16_LITTLE_UNMARKED));
    cookie_read(&cookie);
    assert_int_equal(cookie.error.code, ERROR_NOT_UTF8);
    test_folder_remove(&folder);
}

static void write_text_file(const struct test_folder *folder, const char *name, const char *text)
{
    char path[TEST_PATH_SIZE];
    test_folder_file(folder, name, path);
    (void)read_conf(path, text);
}

UNIT_TEST(search_follows_the_configuration_of_the_daemon)
{
    const struct test_folder folder = test_folder_new();
    const struct chain_params *params = chain_params_by_name("litecoin");
    char path[COOKIE_PATH_SIZE], url[LOCAL_URL_SIZE];
    setenv("HOME", folder.path, 1);
    snprintf(path, sizeof(path), "%s/.litecoin", folder.path);
    assert_int_equal(mkdir(path, 0700), 0);
    assert_false(local_configured_url(params, url));
    write_text_file(
        &folder, ".litecoin/litecoin.conf",
        "datadir=/mnt\nincludeconf=none.conf\nincludeconf=rpc.conf\n[test]\nrpcport=1\n");
    write_text_file(&folder, ".litecoin/rpc.conf",
                    "rpcconnect=10.0.0.7\nrpcport=9000\nrpcpassword=x\n");
    assert_true(local_configured_url(params, url));
    assert_string_equal(url, "http://127.0.0.1:9000");
    struct cookie cookie = {.params = params, .is_searched = true};
    cookie_read(&cookie);
    assert_string_equal(cookie.password, "x");

    assert_false(local_configured_url(chain_params_by_name("litecoin-regtest"), url));

    // Each file counts only once it exists.
    static const char *const cases[][3] = {{"datadir", "", ".cookie"},
                                           {"rpccookiefile", "/ltc", "ltc"}};
    for (size_t i = 0; i < 2; i++) {
        char line[2 * TEST_PATH_SIZE], expected[TEST_PATH_SIZE];
        snprintf(line, sizeof(line), "%s=%s%s\n", cases[i][0], folder.path, cases[i][1]);
        write_text_file(&folder, ".litecoin/litecoin.conf", line);
        local_login_path(params, "", LOCAL_HOME_COOKIE, path, sizeof(path));
        assert_string_equal(path, test_folder_file(&folder, ".litecoin/.cookie", expected));
        write_text_file(&folder, cases[i][2], "u:p");
        local_login_path(params, "", LOCAL_HOME_COOKIE, path, sizeof(path));
        assert_string_equal(path, test_folder_file(&folder, cases[i][2], expected));
    }
    test_folder_remove(&folder);
}
