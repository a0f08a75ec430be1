// Files and directories on a disk that fails. The linker lets the test fail the system calls.
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/data_store.h"
#include "node/io/pool/file.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

enum call { CALL_WRITE, CALL_FSYNC, CALL_MKDIR, CALLS_COUNT };

static int *next_error(enum call call)
{
    static int errors[CALLS_COUNT];
    return &errors[call];
}

static bool fails(enum call call)
{
    errno = *next_error(call);
    *next_error(call) = 0;
    return errno != 0;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
__typeof__(write) __wrap_write, __real_write;
__typeof__(fsync) __wrap_fsync;
__typeof__(mkdir) __wrap_mkdir, __real_mkdir;

ssize_t __wrap_write(int file, const void *data, size_t size)
{
    return fails(CALL_WRITE) ? -1 : __real_write(file, data, size);
}

int __wrap_fsync(int file)
{
    (void)file;
    return fails(CALL_FSYNC) ? -1 : 0;
}

int __wrap_mkdir(const char *path, mode_t mode)
{
    return fails(CALL_MKDIR) ? -1 : __real_mkdir(path, mode);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

UNIT_TEST(pool_file_is_complete_or_missing)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct pool pool;
    struct error error;
    test_folder_file(&folder, "pool", path);
    assert_true(pool_built_in_find("regtest", &pool));
    for (enum call call = CALL_WRITE; call <= CALL_FSYNC; call++) {
        *next_error(call) = ENOSPC;
        assert_false(pool_file_write(path, &pool, &error));
        assert_non_null(strstr(error.text, strerror(ENOSPC)));
        assert_int_equal(access(path, F_OK), -1);
    }
    *next_error(CALL_WRITE) = EINTR;
    assert_true(pool_file_write(path, &pool, &error) && pool_file_read(path, &pool, &error));
    test_folder_remove(&folder);
}

UNIT_TEST(read_only_disk_names_the_setting_of_systemd)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct error error;
    *next_error(CALL_MKDIR) = EROFS;
    assert_false(data_store_make_folder(test_folder_file(&folder, "data", path), &error));
    assert_non_null(strstr(error.text, "ReadWritePaths="));
    test_folder_remove(&folder);
}
