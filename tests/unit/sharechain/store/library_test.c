// Failures of the LMDB library that no disk causes. The linker passes mdb_txn_begin through this
// file.
#include "sharechain/store/lmdb_library.h"
#include <errno.h>
#include <lmdb.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/shortage.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

// The next transaction fails to begin with this error; 0: it begins.
static int *begin_error(void)
{
    static int error;
    return &error;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(mdb_txn_begin) __real_mdb_txn_begin, __wrap_mdb_txn_begin;

int __wrap_mdb_txn_begin(MDB_env *env, MDB_txn *parent, unsigned flags, MDB_txn **txn)
{
    int error = *begin_error();
    *begin_error() = 0;
    *txn = nullptr;
    return error != 0 ? error : __real_mdb_txn_begin(env, parent, flags, txn);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

UNIT_TEST(transaction_that_cannot_begin_gives_its_reason_and_closes_the_file)
{
    struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct lmdb_env env;
    struct store_entry *entry = store_entry_new(STORE_BLOCKS, "k", 1, "v", 1);
    test_folder_file(&folder, "store.mdb", path);
    *begin_error() = ENOMEM;
    assert_int_equal(lmdb_library_create(&env, path, STORE_SCHEMA), ENOMEM);
    assert_null(env.env);
    assert_int_equal(lmdb_library_create(&env, path, STORE_SCHEMA), 0);
    *begin_error() = MDB_PANIC;
    assert_int_equal(lmdb_library_write(&env, entry, entry), MDB_PANIC);
    assert_null(env.env);
    assert_int_equal(lmdb_library_open(&env, path, 1 << 20), 0);
    assert_int_equal(lmdb_library_count(&env, STORE_BLOCKS), 0);
    lmdb_library_close(&env);
    free(entry);
    test_folder_remove(&folder);
}

UNIT_TEST(shortage_is_not_blamed_on_the_disk)
{
    const struct {
        int code;
        const char *advice;
    } cases[] = {{ENODEV, SHORTAGE_OF_FILE_SYSTEM},
                 {EINVAL, SHORTAGE_OF_FILE_SYSTEM},
                 {ENOMEM, shortage_text(ENOMEM)},
                 {EMFILE, shortage_text(EMFILE)}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct error error;
        assert_false(lmdb_result_describe(cases[i].code, "store.mdb", &error));
        assert_non_null(strstr(error.text, cases[i].advice));
    }
}
