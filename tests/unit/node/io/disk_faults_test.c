// Files and directories on a disk that fails. The linker lets the test fail the system calls.
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/shortage.h"
#include "node/io/crashes.h"
#include "node/io/data_store.h"
#include "node/io/file_system.h"
#include "node/io/net/tcp.h"
#include "node/io/pool/file.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

enum call { CALL_WRITE, CALL_FSYNC, CALL_MKDIR, CALL_MMAP, CALL_BIND, CALL_THREAD, CALLS_COUNT };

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
typeof(write) __wrap_write, __real_write;
typeof(fsync) __wrap_fsync;
typeof(mkdir) __wrap_mkdir, __real_mkdir;

ssize_t __wrap_write(int file, const void *data, size_t size)
{
    return fails(CALL_WRITE) ? -1 : __real_write(file, data, size);
}

int __wrap_fsync(int)
{
    return fails(CALL_FSYNC) ? -1 : 0;
}

int __wrap_mkdir(const char *path, mode_t mode)
{
    return fails(CALL_MKDIR) ? -1 : __real_mkdir(path, mode);
}

typeof(mmap) __wrap_mmap, __wrap_mmap64, __real_mmap64;
typeof(pthread_create) __wrap_pthread_create, __real_pthread_create;
int __wrap_bind(int file, const struct sockaddr *address, socklen_t size);
typeof(__wrap_bind) __real_bind;

// NOLINTNEXTLINE(readability-function-size): the system's parameters
void *__wrap_mmap64(void *address, size_t size, int protection, int flags, int file, off_t offset)
{
    return fails(CALL_MMAP) ? MAP_FAILED
                            : __real_mmap64(address, size, protection, flags, file, offset);
}
typeof(mmap) __wrap_mmap __attribute__((alias("__wrap_mmap64")));

int __wrap_bind(int file, const struct sockaddr *address, socklen_t size)
{
    return fails(CALL_BIND) ? -1 : __real_bind(file, address, size);
}

int __wrap_pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *context)
{
    return fails(CALL_THREAD) ? EAGAIN : __real_pthread_create(thread, attributes, run, context);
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

UNIT_TEST(check_refuses_only_an_unsuitable_file_system_and_leaves_no_file)
{
    static const struct {
        enum call call;
        int code;
        bool passes;
    } cases[] = {{CALL_MMAP, 0, true},           {CALL_MMAP, ENODEV, false},
                 {CALL_MMAP, EINVAL, false},     {CALL_BIND, EPERM, false},
                 {CALL_BIND, EOPNOTSUPP, false}, {CALL_BIND, ENOSPC, true}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct test_folder folder = test_folder_new();
        struct error error;
        *next_error(cases[i].call) = cases[i].code;
        assert_int_equal(file_system_check(folder.path, &error), cases[i].passes);
        assert_true(cases[i].passes || strstr(error.text, SHORTAGE_OF_FILE_SYSTEM) != nullptr);
        assert_int_equal(rmdir(folder.path), 0);
    }
}

// `reason` is nullptr if the listener must open.
static void listen_after(enum call call, int code, const char *reason)
{
    const struct test_folder folder = test_folder_new();
    struct net_loop *loop = net_loop_new();
    char address[TEST_PATH_SIZE + 32];
    struct error error;
    snprintf(address, sizeof(address), "unix:%s/socket", folder.path);
    *next_error(call) = code;
    struct net_listener *listener =
        net_listener_open(loop, &(struct net_listen_options){.address = address}, &error);
    assert_true(reason == nullptr ? listener != nullptr : strstr(error.text, reason) != nullptr);
    net_listener_close(listener);
    net_loop_free(loop);
    test_folder_remove(&folder);
}

UNIT_TEST(socket_file_that_fails_names_its_cause)
{
    listen_after(CALL_BIND, EOPNOTSUPP, SHORTAGE_OF_FILE_SYSTEM);
    listen_after(CALL_BIND, EPERM, SHORTAGE_OF_FILE_SYSTEM);
    listen_after(CALL_BIND, ENOMEM, shortage_text(ENOMEM));
    listen_after(CALL_THREAD, EAGAIN, nullptr);
}

UNIT_TEST(only_a_mark_without_a_process_is_a_crash)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE];
    struct crashes crashes;
    assert_int_equal(mkdir(test_folder_file(&folder, "chain", path), 0700), 0);
    for (int has_ended = 0; has_ended <= 1; has_ended++) {
        crashes_open(&crashes, folder.path, false, (struct now){});
        assert_false(crashes_has_left_mark(folder.path));
        *next_error(CALL_THREAD) = has_ended ? EAGAIN : 0;
        crashes_close(&crashes, has_ended);
        assert_int_equal(crashes_has_left_mark(folder.path), !has_ended);
    }
    test_folder_remove(&folder);
}
