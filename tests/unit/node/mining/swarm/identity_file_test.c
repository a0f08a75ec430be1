// The key file: file mode, reading back, and errors for invalid files.
#include "node/mining/swarm/identity_file.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/net/loop.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"

struct fixture {
    struct test_folder folder;
    char path[128];
    struct identity identity;
    struct error error;
    struct test_log logged;
};

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    struct env env;
    struct log *log = log_new_silent();
    fixture->folder = test_folder_new();
    snprintf(fixture->path, sizeof(fixture->path), "%s/" IDENTITY_FILE_NAME, fixture->folder.path);
    assert_true(net_env_init(&env, log));
    identity_begin(&fixture->identity, &env);
    while (!identity_search(&fixture->identity, IDENTITY_PUZZLE_BITS_TEST, 1000)) {
    }
    log_free(log);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    test_folder_remove(&fixture->folder);
    free(fixture);
    return 0;
}

static enum identity_file read_file(struct fixture *fixture, unsigned bits, struct identity *read)
{
    fixture->error.text[0] = '\0';
    struct log *log = test_log_new(&fixture->logged, LOG_INFO);
    enum identity_file result = identity_file_read(fixture->path, log, bits, read, &fixture->error);
    log_free(log);
    assert_int_equal(test_log_count(&fixture->logged, " warn "),
                     test_log_count(&fixture->logged, ""));
    return result;
}

UNIT_TEST(written_identity_is_read_back, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct identity read;
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_MISSING);
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_READ);
    assert_memory_equal(&read.id, &fixture->identity.id, sizeof(read.id));
    assert_memory_equal(read.sign_secret, fixture->identity.sign_secret, 64);
    assert_memory_equal(read.transport_secret, fixture->identity.transport_secret, 32);
    assert_memory_equal(read.dht_secret, fixture->identity.dht_secret, 32);
    // Also replaces an older file.
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
}

UNIT_TEST(file_is_for_its_user_alone, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct identity read;
    struct stat status;
    mode_t mask = umask(0);
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
    umask(mask);
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
    chmod(fixture->path, 0660); // as Kubernetes leaves it
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_READ);
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
    assert_non_null(strstr(fixture->logged.last, fixture->path));
    assert_non_null(strstr(fixture->logged.last, "mode=0660"));
}

UNIT_TEST(mode_of_a_linked_file_is_not_changed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct identity read;
    struct stat status;
    char target[128];
    snprintf(target, sizeof(target), "%s/shared", fixture->folder.path);
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
    assert_int_equal(rename(fixture->path, target), 0);
    assert_int_equal(symlink(target, fixture->path), 0);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_READ);
    assert_int_equal(chmod(target, 0640), 0);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_FAILED);
    assert_non_null(strstr(fixture->error.text, "chmod 600"));
    assert_int_equal(stat(target, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0640);
    unlink(target);
}

UNIT_TEST(harder_puzzle_is_not_solved_by_an_easier_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct identity read;
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
    assert_int_equal(read_file(fixture, 60, &read), IDENTITY_FILE_UNSOLVED);
    assert_memory_equal(&read.dht_key, &fixture->identity.dht_key, sizeof(read.dht_key));
}

static void change(const struct fixture *fixture, long offset, const char *byte, size_t size)
{
    FILE *file = fopen(fixture->path, "r+b");
    assert_non_null(file);
    fseek(file, offset, offset < 0 ? SEEK_END : SEEK_SET);
    assert_int_equal(fwrite(byte, 1, size, file), size);
    fclose(file);
}

UNIT_TEST(damage_is_said, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct identity read;
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
    change(fixture, 50, "\x5a\xa5\x5a\xa5", 4);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_FAILED);
    assert_non_null(strstr(fixture->error.text, "checksum"));
    assert_non_null(strstr(fixture->error.text, "delete the file"));
    change(fixture, 0, "x", 1);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_FAILED);
    assert_non_null(strstr(fixture->error.text, "not a key file"));
}

UNIT_TEST(file_of_another_size_is_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct identity read;
    assert_true(identity_file_write(fixture->path, &fixture->identity, &fixture->error));
    change(fixture, IDENTITY_KEY_FILE_SIZE, "x", 1);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_FAILED);
    assert_int_equal(truncate(fixture->path, IDENTITY_KEY_FILE_SIZE - 1), 0);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_FAILED);
    assert_int_equal(truncate(fixture->path, 0), 0);
    assert_int_equal(read_file(fixture, IDENTITY_PUZZLE_BITS_TEST, &read), IDENTITY_FILE_FAILED);
}

UNIT_TEST(folder_that_is_not_there_is_said, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(identity_file_write("/nowhere/at/all/" IDENTITY_FILE_NAME, &fixture->identity,
                                     &fixture->error));
    assert_non_null(strstr(fixture->error.text, "/nowhere/at/all"));
}
