// The audit log: its lines, their numbers, its size, a disk that takes nothing.
#include "node/api/accounts/audit.h"
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <signal.h>
#include <unistd.h>
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define WAIT_MS 60000 // never reached
#define NOW     ((struct now){.mono = {5000}, .wall = {1700000000123}})

struct fixture {
    struct test_folder folder;
    char path[128], old_path[160];
    struct net_lane *writer;
    struct audit *audit;
    struct api_problem problem;
    struct buffer text;
};

// The system calls that fail with EIO. The linker prefers a program's own functions.
struct failing {
    bool sync, truncate, status;
};

static struct failing *failing(void)
{
    static struct failing shared;
    return &shared;
}

static int fail_with(int error)
{
    errno = error;
    return -1;
}

// The parameters' names in the system headers are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int)
{
    return failing()->sync ? fail_with(EIO) : 0;
}

int ftruncate(int fd, off_t size)
{
    return failing()->truncate ? fail_with(EIO) : (int)syscall(SYS_ftruncate, fd, size);
}

int fstat(int fd, struct stat *status)
{
    int result = fstatat(fd, "", status, AT_EMPTY_PATH);
    return failing()->status ? fail_with(EIO) : result;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

static void reopen(struct fixture *fixture, uint64_t size_max)
{
    struct error error;
    assert_true(fixture->writer == nullptr || net_lane_wait(fixture->writer, WAIT_MS));
    net_lane_free(fixture->writer, WAIT_MS);
    audit_close(fixture->audit);
    fixture->writer = net_lane_new(&(struct net_lane_options){.load_max = 65536});
    fixture->audit = audit_open(fixture->path, size_max, fixture->writer, &error);
    assert_non_null(fixture->audit);
}

static int set_up(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    *failing() = (struct failing){.sync = false};
    fixture->folder = test_folder_new();
    snprintf(fixture->path, sizeof(fixture->path), "%s/audit.log", fixture->folder.path);
    snprintf(fixture->old_path, sizeof(fixture->old_path), "%s.1", fixture->path);
    fixture->text = buffer_init(1 << 20);
    reopen(fixture, AUDIT_SIZE_MAX);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    net_lane_free(fixture->writer, WAIT_MS);
    audit_close(fixture->audit);
    test_folder_remove(&fixture->folder);
    buffer_clear(&fixture->text);
    free(fixture);
    return 0;
}

static bool write_what(struct fixture *fixture, const char *what)
{
    struct api_identity who = {.name = "alice", .address = "192.0.2.1"};
    struct audit_entry entry = {&who, "drain", what, "done"};
    return audit_write(fixture->audit, &entry, NOW, &fixture->problem);
}

// The document's members as text.
static const char *list(struct fixture *fixture, uint64_t from, uint64_t limit)
{
    buffer_reset(&fixture->text);
    struct json_writer writer = json_writer_init(&fixture->text);
    json_begin_object(&writer, nullptr);
    struct sink sink = sink_make(&sink_json, &writer, &audit_schema, nullptr);
    audit_list(fixture->audit, from, limit, &sink);
    json_end_object(&writer);
    write_u8(&fixture->text, '\0');
    return (const char *)fixture->text.data;
}

static void read_log(const struct fixture *fixture, char *out, size_t capacity)
{
    FILE *file = fopen(fixture->path, "rb");
    assert_non_null(file);
    size_t size = fread(out, 1, capacity - 1, file);
    out[size] = '\0';
    fclose(file);
}

static void append_raw(const struct fixture *fixture, const char *text)
{
    FILE *file = fopen(fixture->path, "ab");
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    fclose(file);
}

UNIT_TEST(line_says_who_whence_what_and_the_result, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct api_identity who = {.name = "bob", .token = "00112233445566ff", .address = "::1"};
    struct audit_entry entry = {&who, "peers/ban", "address=\"<b>\n\"", "done"};
    char text[1024];
    struct stat status;
    assert_true(audit_write(fixture->audit, &entry, NOW, &fixture->problem));
    read_log(fixture, text, sizeof(text));
    assert_string_equal(text, "{\"number\":1,\"at\":1700000000,\"who\":\"bob\",\"token\":"
                              "\"00112233445566ff\",\"from\":\"::1\",\"action\":\"peers/ban\","
                              "\"what\":\"address=\\\"<b>\\n\\\"\",\"result\":\"done\"}\n");
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
}

UNIT_TEST(entries_come_newest_first_in_pages, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char what[2] = "a";
    for (; what[0] <= 'e'; what[0]++)
        assert_true(write_what(fixture, what));
    const char *text = list(fixture, 0, 2);
    assert_non_null(strstr(text, "{\"entries\":[{\"number\":5,"));
    assert_non_null(strstr(text, "{\"number\":4,"));
    assert_null(strstr(text, "{\"number\":3,"));
    assert_non_null(strstr(text, "\"next\":3}"));
    text = list(fixture, 3, 2);
    assert_non_null(strstr(text, "{\"entries\":[{\"number\":3,"));
    assert_non_null(strstr(text, "\"next\":1}"));
    text = list(fixture, 1, 2);
    assert_non_null(strstr(text, "{\"entries\":[{\"number\":1,"));
    assert_non_null(strstr(text, "\"what\":\"a\""));
    assert_non_null(strstr(text, "\"next\":null}"));
}

UNIT_TEST(numbers_go_on_after_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(write_what(fixture, "a"));
    assert_true(write_what(fixture, "b"));
    reopen(fixture, AUDIT_SIZE_MAX);
    assert_true(write_what(fixture, "c"));
    assert_non_null(strstr(list(fixture, 0, 9), "{\"entries\":[{\"number\":3,"));
}

UNIT_TEST(line_that_was_cut_off_spoils_no_other, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(write_what(fixture, "a"));
    append_raw(fixture, "{\"number\":2,\"at\":17");
    reopen(fixture, AUDIT_SIZE_MAX);
    assert_true(write_what(fixture, "b"));
    append_raw(fixture, "nonsense\n{\"number\":\"x\"}\n\n");
    const char *text = list(fixture, 0, 9);
    assert_non_null(strstr(text, "{\"entries\":[{\"number\":2,"));
    assert_non_null(strstr(text, "\"what\":\"b\""));
    assert_non_null(strstr(text, "{\"number\":1,"));
    assert_non_null(strstr(text, "\"next\":null}"));
}

UNIT_TEST(full_log_becomes_the_old_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct stat status;
    reopen(fixture, 1000);
    for (int i = 0; i < 12; i++)
        assert_true(write_what(fixture, "x"));
    assert_int_equal(stat(fixture->old_path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
    assert_true(status.st_size <= 1000);
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_true(status.st_size <= 1000);
    const char *text = list(fixture, 0, 12); // goes on in the old one
    assert_non_null(strstr(text, "{\"entries\":[{\"number\":12,"));
    assert_non_null(strstr(text, "{\"number\":6,"));
    assert_non_null(strstr(text, "\"next\":null}"));
    reopen(fixture, 1000);
    assert_true(write_what(fixture, "y"));
    assert_non_null(strstr(list(fixture, 0, 1), "{\"number\":13,"));
}

UNIT_TEST(log_that_was_deleted_is_made_anew, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char text[1024];
    assert_true(write_what(fixture, "a"));
    assert_int_equal(unlink(fixture->path), 0);
    assert_true(write_what(fixture, "b"));
    read_log(fixture, text, sizeof(text));
    assert_non_null(strstr(text, "{\"number\":2,"));
}

static void pass_gate(void *gate, struct net_call *)
{
    pthread_mutex_lock(gate);
    pthread_mutex_unlock(gate);
}

// A closed gate stands for the slow disk.
UNIT_TEST(notes_do_not_wait_for_the_disk, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER;
    struct api_identity who = {.name = "(unknown)", .address = "192.0.2.1"};
    struct audit_entry entry = {&who, "session", "", "refused"};
    char text[1024];
    pthread_mutex_lock(&gate);
    assert_true(
        net_lane_submit(fixture->writer, &(struct net_task){.run = pass_gate, .data = &gate}));
    audit_note(fixture->audit, &entry, NOW);
    audit_note(fixture->audit, &entry, NOW);
    read_log(fixture, text, sizeof(text));
    assert_string_equal(text, "");
    pthread_mutex_unlock(&gate);
    assert_true(write_what(fixture, "a"));
    const char *listed = list(fixture, 0, 9);
    assert_non_null(strstr(listed, "{\"entries\":[{\"number\":3,"));
    assert_non_null(strstr(listed, "{\"number\":2,"));
    assert_non_null(strstr(listed, "{\"number\":1,"));
}

// A limit of the process stands for the full disk: a write is short, or fails.
UNIT_TEST(full_disk_leaves_no_half_of_a_line, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct rlimit old, tight;
    char before[4096], after[4096];
    signal(SIGXFSZ, SIG_IGN);
    assert_true(write_what(fixture, "a"));
    read_log(fixture, before, sizeof(before));
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
    tight = (struct rlimit){.rlim_cur = strlen(before) + 10, .rlim_max = old.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &tight), 0);
    bool was_written = write_what(fixture, "b");
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
    assert_false(was_written);
    assert_int_equal(fixture->problem.status, 503);
    assert_non_null(strstr(fixture->problem.detail.text, fixture->path));
    read_log(fixture, after, sizeof(after));
    assert_string_equal(after, before);
    assert_true(write_what(fixture, "c"));
    assert_non_null(strstr(list(fixture, 0, 9), "{\"number\":2,"));
}

UNIT_TEST(folder_that_is_not_there_is_said)
{
    struct error error;
    assert_null(audit_open("/nowhere/at/all/audit.log", AUDIT_SIZE_MAX, nullptr, &error));
    assert_non_null(strstr(error.text, "/nowhere/at/all/audit.log"));
}

UNIT_TEST(log_that_cannot_be_opened_is_tried_again_with_the_next_line, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_int_equal(unlink(fixture->path), 0);
    assert_int_equal(mkdir(fixture->path, 0700), 0);
    assert_false(write_what(fixture, "lost"));
    assert_false(write_what(fixture, "lost"));
    assert_non_null(strstr(fixture->problem.detail.text, strerror(EISDIR)));
    assert_int_equal(rmdir(fixture->path), 0);
    assert_true(write_what(fixture, "kept"));
    assert_non_null(strstr(list(fixture, UINT64_MAX, 10), "kept"));
}

UNIT_TEST(full_log_grows_if_it_cannot_become_the_old_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    reopen(fixture, 300);
    assert_int_equal(mkdir(fixture->old_path, 0700), 0);
    for (int i = 0; i < 20; i++)
        assert_true(write_what(fixture, i == 19 ? "last" : "early"));
    assert_int_equal(rmdir(fixture->old_path), 0);
    assert_non_null(strstr(list(fixture, UINT64_MAX, 1), "last"));
}

UNIT_TEST(deleted_log_does_not_replace_the_old_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    reopen(fixture, 300);
    while (access(fixture->old_path, F_OK) != 0)
        assert_true(write_what(fixture, "old"));
    assert_int_equal(unlink(fixture->path), 0);
    assert_true(write_what(fixture, "new"));
    assert_non_null(strstr(list(fixture, UINT64_MAX, 10), "old"));
}

UNIT_TEST(complete_log_gets_no_empty_line_at_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char text[1024];
    assert_true(write_what(fixture, "one"));
    reopen(fixture, AUDIT_SIZE_MAX);
    assert_true(write_what(fixture, "two"));
    read_log(fixture, text, sizeof(text));
    assert_null(strstr(text, "\n\n"));
}

UNIT_TEST(only_the_end_of_a_long_log_is_read_and_number_zero_is_damage, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (int i = 0; i < 20; i++)
        assert_true(write_what(fixture, i == 19 ? "last" : "early"));
    FILE *file = fopen(fixture->path, "a");
    for (size_t i = 0; i < 2 * AUDIT_LINE_SIZE_MAX / 10; i++)
        fputs("{\"number\":0}\n", file);
    fclose(file);
    assert_null(strstr(list(fixture, UINT64_MAX, 100), "\"number\":0"));
    reopen(fixture, 300);
    assert_null(strstr(list(fixture, UINT64_MAX, 100), "last"));
}

// logrotate moves the file, and may put an empty one in its place.
UNIT_TEST(log_that_was_moved_away_gets_no_more_lines, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char moved[TEST_PATH_SIZE], text[1024];
    test_folder_file(&fixture->folder, "moved", moved);
    for (int is_replaced = 0; is_replaced < 2; is_replaced++) {
        assert_int_equal(rename(fixture->path, moved), 0);
        if (is_replaced)
            append_raw(fixture, "");
        assert_true(write_what(fixture, "later"));
        read_log(fixture, text, sizeof(text));
        assert_non_null(strstr(text, "later"));
    }
}

// The change is refused, so the log must not call it done.
UNIT_TEST(line_that_cannot_be_synced_is_taken_back, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(write_what(fixture, "first"));
    failing()->sync = true;
    assert_false(write_what(fixture, "refused"));
    assert_non_null(strstr(fixture->problem.detail.text, strerror(EIO)));
    assert_null(strstr(list(fixture, 0, 9), "refused"));
    assert_non_null(strstr(list(fixture, 0, 9), "first"));
}

static bool write_with_room(struct fixture *fixture, rlim_t room)
{
    struct rlimit old;
    struct stat status;
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
    const struct rlimit tight = {(rlim_t)status.st_size + room, old.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &tight), 0);
    bool was_written = write_what(fixture, "tight");
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
    return was_written;
}

UNIT_TEST(half_line_that_cannot_be_removed_does_not_swallow_the_next_one, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_false(write_with_room(fixture, 0));
    assert_non_null(strstr(fixture->problem.detail.text, strerror(EFBIG)));
    failing()->truncate = true;
    assert_false(write_with_room(fixture, 30));
    assert_non_null(strstr(fixture->problem.detail.text, strerror(ENOSPC)));
    assert_false(write_with_room(fixture, 0));
    assert_true(write_what(fixture, "kept"));
    assert_non_null(strstr(list(fixture, 0, 9), "kept"));
}

UNIT_TEST(log_of_unknown_size_is_neither_written_nor_read, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_true(write_what(fixture, "first"));
    failing()->status = true;
    assert_false(write_what(fixture, "refused"));
    assert_null(strstr(list(fixture, 0, 9), "first"));
    failing()->status = false;
    assert_non_null(strstr(list(fixture, 0, 9), "{\"entries\":[{\"number\":1,"));
}

UNIT_TEST(line_that_is_too_long_is_refused_and_such_a_note_leaves_a_gap, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char what[AUDIT_LINE_SIZE_MAX] = "";
    struct api_identity who = {.name = "alice"};
    memset(what, 'x', sizeof(what) - 1);
    assert_false(write_what(fixture, what));
    audit_note(fixture->audit, &(struct audit_entry){&who, "drain", what, "done"}, NOW);
    assert_true(write_what(fixture, "short"));
    read_log(fixture, what, sizeof(what));
    assert_ptr_equal(strstr(what, "{\"number\":2,"), what);
}

UNIT_TEST(notes_need_no_sync_and_those_beyond_the_queue_leave_a_gap, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER;
    struct api_identity who = {.name = "(unknown)"};
    char what[3000] = "";
    memset(what, 'x', sizeof(what) - 1);
    failing()->sync = true;
    pthread_mutex_lock(&gate);
    assert_true(
        net_lane_submit(fixture->writer, &(struct net_task){.run = pass_gate, .data = &gate}));
    for (int i = 0; i < 30; i++)
        audit_note(fixture->audit, &(struct audit_entry){&who, "session", what, "refused"}, NOW);
    pthread_mutex_unlock(&gate);
    assert_true(net_lane_wait(fixture->writer, WAIT_MS));
    assert_non_null(strstr(list(fixture, 0, 1), "{\"number\":30,"));
    assert_null(strstr(list(fixture, 0, 30), "{\"number\":1,"));
}
