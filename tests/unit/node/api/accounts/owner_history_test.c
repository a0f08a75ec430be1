#include "node/api/accounts/owner_history.h"
#include <unistd.h>
#include "node/io/private_file.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

static void write_file(const struct test_folder *folder, const void *text, size_t size)
{
    char path[TEST_PATH_SIZE];
    struct error error;
    assert_true(
        private_file_write(test_folder_file(folder, OWNER_HISTORY_FILE, path), text, size, &error));
}

static void remove_folder(const struct test_folder *folder)
{
    char path[TEST_PATH_SIZE];
    assert_int_equal(unlink(test_folder_file(folder, OWNER_HISTORY_FILE, path)), 0);
    assert_int_equal(rmdir(folder->path), 0);
}

UNIT_TEST(full_history_keeps_its_origin_and_newest_changes_and_fits_its_file)
{
    struct owner_history early = {}, late, read;
    owner_history_add(&early);
    owner_history_add(&early);
    late = early;
    while (late.count < OWNER_HISTORY_MAX)
        owner_history_add(&late);
    assert_true(owner_history_covers(&late, &early));
    const struct owner_history full = late;
    owner_history_add(&late);
    assert_true(owner_history_covers(&late, &full) && !owner_history_covers(&full, &late));
    assert_true(owner_history_is_related(&late, &early) && !owner_history_covers(&late, &early));

    struct test_folder folder = test_folder_new();
    struct buffer text = buffer_init(SIZE_MAX);
    owner_history_encode(&late, &text);
    write_file(&folder, text.data, text.size);
    owner_history_read(folder.path, &read);
    assert_int_equal(read.count, OWNER_HISTORY_MAX);
    assert_memory_equal(read.ids, late.ids, sizeof(late.ids));
    buffer_clear(&text);
    remove_folder(&folder);
}

UNIT_TEST(cut_file_is_no_history_and_a_change_begins_an_unrelated_one)
{
    struct error error;
    struct owner_history whole = {}, read;
    struct test_folder folder = test_folder_new();
    struct buffer text = buffer_init(SIZE_MAX);
    owner_history_add(&whole);
    owner_history_encode(&whole, &text);
    write_file(&folder, text.data, text.size / 2);
    owner_history_read(folder.path, &read);
    assert_int_equal(read.count, 0);
    assert_true(owner_history_note(folder.path, &error));
    owner_history_read(folder.path, &read);
    assert_int_equal(read.count, 1);
    assert_false(owner_history_is_related(&read, &whole));
    buffer_clear(&text);
    remove_folder(&folder);
}
