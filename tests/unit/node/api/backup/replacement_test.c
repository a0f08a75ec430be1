// A replacement that fails or is killed at any step leaves all old files or all new ones
// and the old store.
#include "node/api/backup/replacement.h"
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define EARLIER BACKUP_CHAIN "/0123456789abcdef.mdb" // it moves to a name with a number

enum fault {
    FAULT_ONCE,    // one call fails
    FAULT_FOREVER, // it and all later ones
    FAULT_KILL,
};

enum outcome { OUTCOME_UNTOUCHED, OUTCOME_COMMITTED, OUTCOME_FAILED, OUTCOME_KILLED };

struct planned_fault {
    enum fault kind;
    int step; // the call that it hits; 0: none
    int calls;
};

// The functions that the linker puts in the place of system calls have no context.
static struct planned_fault *planned(void)
{
    static struct planned_fault fault;
    return &fault;
}

static bool is_hit(void)
{
    struct planned_fault *fault = planned();
    if (fault->step == 0 || ++fault->calls < fault->step)
        return false;
    if (fault->kind == FAULT_KILL)
        _exit(OUTCOME_KILLED);
    errno = EIO;
    return fault->kind == FAULT_FOREVER || fault->calls == fault->step;
}

// The linker puts these functions in the place of those of the C library.
int real_rename(const char *from, const char *to) __asm__("__real_rename");
int real_unlink(const char *path) __asm__("__real_unlink");
int faulty_rename(const char *from, const char *to) __asm__("__wrap_rename");
int faulty_unlink(const char *path) __asm__("__wrap_unlink");
int faulty_fsync(int file) __asm__("__wrap_fsync");

int faulty_rename(const char *from, const char *to)
{
    return is_hit() ? -1 : real_rename(from, to);
}

int faulty_unlink(const char *path)
{
    return is_hit() ? -1 : real_unlink(path);
}

int faulty_fsync(int)
{
    // Nothing needs to reach the disk, because the machine keeps running.
    return is_hit() ? -1 : 0;
}

// nullptr: the file does not exist.
static const struct {
    const char *name, *old, *new;
} files[] = {
    {BACKUP_STORE, "old store", "new store"},
    {"identity.key", "old key", "new key"},
    {"authority.key", nullptr, "new authority"},
    {BACKUP_ACCOUNTS, "old accounts", nullptr},
    {"lockouts", nullptr, nullptr},
    {EARLIER, "earlier store", "restored store"},
};
#define FILES_COUNT (sizeof(files) / sizeof(files[0]))

static bool fill(int file, const char *text)
{
    return file >= 0 && dprintf(file, "%s", text) > 0 && close(file) == 0;
}

static struct test_folder make_old(void)
{
    char path[TEST_PATH_SIZE];
    struct error error;
    struct test_folder data = test_folder_new();
    assert_int_equal(mkdir(test_folder_file(&data, BACKUP_CHAIN, path), 0700), 0);
    for (size_t i = 0; i < FILES_COUNT; i++) {
        if (files[i].old != nullptr)
            assert_true(fill(backup_create(data.path, files[i].name, &error), files[i].old));
    }
    return data;
}

static void remove_all(const struct test_folder *data)
{
    backup_remove_files(data->path);
    assert_int_equal(rmdir(data->path), 0);
}

static bool replace(const char *data)
{
    struct error error;
    struct replacement *replacement = replacement_open(data, &error);
    bool is_good = replacement != nullptr;
    for (size_t i = 0; i < FILES_COUNT && is_good; i++) {
        if (files[i].new == nullptr)
            replacement_remove(replacement, files[i].name);
        else
            is_good = fill(replacement_add(replacement, files[i].name, &error), files[i].new);
    }
    if (is_good)
        replacement_move(replacement, EARLIER, EARLIER ".1");
    is_good = is_good && replacement_commit(replacement, &error);
    replacement_close(replacement);
    return is_good;
}

static bool recover(const char *data)
{
    struct error error;
    bool is_whole = replacement_recover(data, &error) != REPLACEMENT_MIXED;
    replacement_tidy(data);
    return is_whole;
}

static enum outcome run_with_fault(bool (*run)(const char *), const char *data, enum fault kind,
                                   int step)
{
    int status;
    pid_t child = fork();
    if (child == 0) {
        *planned() = (struct planned_fault){.kind = kind, .step = step};
        if (!run(data))
            _exit(OUTCOME_FAILED);
        _exit(planned()->calls < step ? OUTCOME_UNTOUCHED : OUTCOME_COMMITTED);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status));
    return (enum outcome)WEXITSTATUS(status);
}

static bool has_text(const char *data, const char *name, const char *wanted)
{
    struct error error;
    struct buffer text;
    bool is_same = backup_read(data, name, &text, &error)
                       ? wanted != nullptr && text.size == strlen(wanted) &&
                             memcmp(text.data, wanted, text.size) == 0
                       : wanted == nullptr;
    buffer_clear(&text);
    return is_same;
}

static bool has_all(const char *data, bool is_new)
{
    bool is_same = has_text(data, EARLIER ".1", is_new ? "earlier store" : nullptr);
    for (size_t i = 0; i < FILES_COUNT && is_same; i++)
        is_same = has_text(data, files[i].name, is_new ? files[i].new : files[i].old);
    return is_same;
}

static void assert_no_leftovers(const char *data)
{
    static const char *const endings[] = {BACKUP_STAGED, BACKUP_REPLACED};
    char name[64];
    for (size_t i = 0; i < 2 * FILES_COUNT; i++) {
        snprintf(name, sizeof(name), "%s%s", files[i / 2].name, endings[i % 2]);
        assert_false(backup_has(data, name));
    }
    assert_false(backup_has(data, BACKUP_JOURNAL));
    assert_true(
        has_text(data, "chain/store.replaced", has_all(data, true) ? files[0].old : nullptr));
    assert_false(backup_has(data, "chain/store.replaced.2"));
}

UNIT_TEST(result_tells_which_files_remain_after_a_failure_at_any_step)
{
    for (enum fault kind = FAULT_ONCE; kind <= FAULT_FOREVER; kind++) {
        int failures = 0;
        enum outcome outcome = OUTCOME_FAILED;
        for (int step = 1; outcome != OUTCOME_UNTOUCHED; step++) {
            struct test_folder data = make_old();
            outcome = run_with_fault(replace, data.path, kind, step);
            failures += outcome == OUTCOME_FAILED ? 1 : 0;
            if (kind == FAULT_ONCE) // the command itself puts the old files back
                assert_true(has_all(data.path, outcome != OUTCOME_FAILED));
            assert_true(recover(data.path));
            assert_true(has_all(data.path, outcome != OUTCOME_FAILED));
            assert_no_leftovers(data.path);
            remove_all(&data);
        }
        assert_true(failures > 10);
    }
}

UNIT_TEST(kill_at_any_step_is_undone_also_if_the_recovery_is_killed)
{
    int mixes = 0;
    enum outcome outcome = OUTCOME_KILLED;
    for (int step = 1; outcome == OUTCOME_KILLED; step++) {
        struct test_folder data = make_old();
        outcome = run_with_fault(replace, data.path, FAULT_KILL, step);
        mixes += has_all(data.path, false) || has_all(data.path, true) ? 0 : 1;
        int again = 1;
        while (run_with_fault(recover, data.path, FAULT_KILL, again) == OUTCOME_KILLED)
            again++;
        assert_true(has_all(data.path, false) || has_all(data.path, true));
        assert_no_leftovers(data.path);
        remove_all(&data);
    }
    assert_true(mixes > 3);
}

UNIT_TEST(recovery_leaves_a_replacement_in_progress_alone)
{
    struct error error;
    struct test_folder data = make_old();
    struct replacement *replacement = replacement_open(data.path, &error);
    assert_true(fill(replacement_add(replacement, BACKUP_STORE, &error), "new store"));
    assert_true(recover(data.path));
    assert_true(backup_has(data.path, BACKUP_STORE BACKUP_STAGED));
    assert_null(replacement_open(data.path, &error));
    replacement_close(replacement);
    assert_true(has_all(data.path, false));
    assert_no_leftovers(data.path);
    remove_all(&data);
}
