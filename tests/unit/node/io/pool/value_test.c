// Files and names of built-in pools as the value of the key `pool`.
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/pool/value.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"
#include "tests/support/utf16.h"

#define LITECOIN_ID "272096428f1d5edbfb5d966e44f246ee635b41ebcff3ffc027f10cdb6a502a30"

static struct pool read_value(const char *value)
{
    struct pool pool;
    struct error error;
    if (!pool_value_read(value, &pool, &error))
        fail_msg("%s", error.text);
    return pool;
}

static void assert_id(const char *value, const char *wanted)
{
    char id[65];
    struct pool pool = read_value(value);
    hash_to_hex(&pool.id, id);
    assert_string_equal(id, wanted);
    assert_true(pool_is_built_in(&pool));
}

static void assert_refused(const char *value, const char *cause)
{
    struct pool pool;
    struct error error;
    assert_false(pool_value_read(value, &pool, &error));
    assert_non_null(strstr(error.text, cause));
}

// Another id is another pool, which has none of the nodes.
UNIT_TEST(ids_of_the_built_in_pools_never_change)
{
    assert_id("bitcoin", "9da64cfc54c4ad0e659524411c226ed1d3d81ea07e9c28638601a5ae7a04908b");
    assert_id("litecoin", LITECOIN_ID);
    assert_id("testnet4", "a545a8633d0de046925f88d333822624ee1d6d0162b061f7430b993e253007a7");
    assert_id("chipnet", "eb95afa2042dea9f76aa45139124377c9d71bdf89ce77abf3689dba902fa4088");
    assert_id("regtest", "f82d8fe9f2f05c6cbb5d3ade32f84561fc37d8a1e8fa12e747b121fbfbfc167c");
    assert_id("litecoin-regtest",
              "77e9a4557206fa900e2bc1e9d0df90f9f4160cdb1a020c1b0dd26639e1464988");
    assert_id("bitcoincash", "a6581e284b4c4cf2081c53346a5ac411e78dc110eb38d975f7e872cf9a83ce5e");
    assert_id("bitcoincash-regtest",
              "9dd6b82c0261e3be957a0ffe8f5daa86596d25ffad6a548de616ddc2cb826f66");
    assert_id("LiteCoin", LITECOIN_ID);
}

UNIT_TEST(unknown_name_lists_all_names)
{
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++)
        assert_refused("dogecoin", pool_built_in_name(i));
}

UNIT_TEST(file_of_that_name_wins_and_only_its_id_counts)
{
    struct error error;
    struct pool_error wrong;
    struct pool pool = read_value("litecoin");
    assert_true(pool_file_write("copy", &pool, &error));
    assert_id("copy", LITECOIN_ID);
    pool.outputs = 13;
    assert_true(pool_finish(&pool, &wrong));
    assert_true(pool_file_write("litecoin", &pool, &error));
    pool = read_value("litecoin");
    assert_int_equal(pool.outputs, 13);
    assert_false(pool_is_built_in(&pool));
    assert_int_equal(unlink("copy") | unlink("litecoin"), 0);
}

UNIT_TEST(directory_of_that_name_is_no_file)
{
    assert_int_equal(mkdir("litecoin", 0700), 0);
    assert_id("litecoin", LITECOIN_ID);
    assert_int_equal(rmdir("litecoin"), 0);
}

UNIT_TEST(missing_file_never_joins_a_public_pool)
{
    assert_refused("./litecoin", strerror(ENOENT));
    assert_int_equal(symlink("missing", "litecoin"), 0);
    assert_refused("litecoin", strerror(ENOENT));
    assert_int_equal(unlink("litecoin"), 0);
}

int main(void)
{
    const struct test_folder folder = test_folder_new();
    if (chdir(folder.path) != 0)
        return 1;
    int failed = unit_run("tests", nullptr);
    test_folder_remove(&folder);
    return failed;
}

UNIT_TEST(pool_file_in_utf16_needs_its_mark)
{
    const struct test_folder folder = test_folder_new();
    struct pool pool = read_value("litecoin");
    char path[TEST_PATH_SIZE], text[8192] = "";
    struct error error;
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    pool_write_text(&pool, &out);
    for (enum utf16_form form = 0; form < UTF16_FORMS; form++) {
        assert_true(utf16_write_file(test_folder_file(&folder, "pool", path), text, form));
        assert_int_equal(pool_value_read(path, &pool, &error), utf16_has_mark(form));
        if (utf16_has_mark(form))
            assert_id(path, LITECOIN_ID);
        else
            assert_int_equal(error.code, ERROR_NOT_UTF8);
    }
    test_folder_remove(&folder);
}
