#include "testnet/devchain/store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define HEAD_SIZE (15 + HEADER_SIZE)

// A directory of its own for each test, and what was read from it.
struct fixture {
    struct test_folder directory;
    char path[96];
    uint8_t genesis[HEADER_SIZE];
    struct store_report report;
    struct error error;
    uint8_t read[4096];
    size_t read_size;
    size_t blocks;
    size_t refuse_at; // the each-th block is refused, 0: none
};

static bool collect(void *context, const uint8_t *bytes, size_t size)
{
    struct fixture *f = context;
    assert_true(f->read_size + size <= sizeof f->read);
    memcpy(f->read + f->read_size, bytes, size);
    f->read_size += size;
    return ++f->blocks != f->refuse_at;
}

static void set_up(struct fixture *f)
{
    *f = (struct fixture){.genesis = {7, 8, 9}};
    f->directory = test_folder_new();
    snprintf(f->path, sizeof f->path, "%s/blocks.dat", f->directory.path);
}

static void tear_down(struct fixture *f)
{
    test_folder_remove(&f->directory);
}

static struct block_file *open_again(struct fixture *f)
{
    f->read_size = 0;
    f->blocks = 0;
    const struct store_options options = {f->directory.path, f->genesis, collect, f};
    return block_file_open(&options, &f->report, &f->error);
}

static long file_size(const struct fixture *f)
{
    FILE *file = fopen(f->path, "rb");
    assert_non_null(file);
    fseek(file, 0, SEEK_END);
    long size = ftell(file);
    fclose(file);
    return size;
}

static void change_byte(const struct fixture *f, long offset)
{
    FILE *file = fopen(f->path, "r+b");
    assert_non_null(file);
    fseek(file, offset, SEEK_SET);
    int byte = fgetc(file);
    fseek(file, offset, SEEK_SET);
    fputc(byte ^ 0x40, file);
    fclose(file);
}

// "one", "second", "the third".
static void write_three(struct fixture *f)
{
    struct block_file *store = open_again(f);
    assert_non_null(store);
    assert_true(block_file_append(store, (const uint8_t *)"one", 3));
    assert_true(block_file_append(store, (const uint8_t *)"second", 6));
    assert_true(block_file_append(store, (const uint8_t *)"the third", 9));
    block_file_close(store);
}

UNIT_TEST(blocks_come_back_in_order)
{
    struct fixture f;
    set_up(&f);
    write_three(&f);
    struct block_file *store = open_again(&f);
    assert_non_null(store);
    assert_int_equal(f.report.blocks, 3);
    assert_int_equal(f.report.cut_size, 0);
    assert_memory_equal(f.read, "onesecondthe third", 18);
    assert_true(block_file_append(store, (const uint8_t *)"4", 1));
    block_file_close(store);
    block_file_close(open_again(&f));
    assert_int_equal(f.report.blocks, 4);
    tear_down(&f);
}

// kill -9 in the middle of the last write, at every byte of it.
UNIT_TEST(torn_end_is_cut_off_at_every_length)
{
    const long third = HEAD_SIZE + (8 + 3) + (8 + 6);
    for (long size = third; size < third + 8 + 9; size++) {
        struct fixture f;
        set_up(&f);
        write_three(&f);
        assert_int_equal(truncate(f.path, size), 0);
        struct block_file *store = open_again(&f);
        assert_non_null(store);
        assert_int_equal(f.report.blocks, 2);
        assert_int_equal(f.report.cut_size, size - third);
        assert_int_equal(file_size(&f), third);
        // What is written then follows the whole blocks.
        assert_true(block_file_append(store, (const uint8_t *)"again", 5));
        block_file_close(store);
        block_file_close(open_again(&f));
        assert_memory_equal(f.read, "onesecondagain", 14);
        assert_int_equal(f.report.cut_size, 0);
        tear_down(&f);
    }
}

UNIT_TEST(torn_head_is_written_anew)
{
    for (long size = 0; size < HEAD_SIZE; size += 7) {
        struct fixture f;
        set_up(&f);
        block_file_close(open_again(&f));
        assert_int_equal(truncate(f.path, size), 0);
        struct block_file *store = open_again(&f);
        assert_non_null(store);
        assert_true(block_file_append(store, (const uint8_t *)"x", 1));
        block_file_close(store);
        block_file_close(open_again(&f));
        assert_int_equal(f.report.blocks, 1);
        tear_down(&f);
    }
}

UNIT_TEST(last_record_with_a_wrong_content_is_cut_off)
{
    struct fixture f;
    set_up(&f);
    write_three(&f);
    change_byte(&f, file_size(&f) - 1);
    struct block_file *store = open_again(&f);
    assert_non_null(store);
    assert_int_equal(f.report.blocks, 2);
    assert_int_equal(f.report.cut_size, 17);
    block_file_close(store);
    tear_down(&f);
}

UNIT_TEST(damage_before_the_end_is_refused_and_left_alone)
{
    struct fixture f;
    set_up(&f);
    write_three(&f);
    long size = file_size(&f);
    change_byte(&f, HEAD_SIZE + 8 + 3 + 8 + 1); // in "second"
    assert_null(open_again(&f));
    assert_non_null(strstr(f.error.text, f.path));
    assert_non_null(strstr(f.error.text, "damaged at byte 106"));
    assert_int_equal(file_size(&f), size);
    tear_down(&f);
}

UNIT_TEST(block_that_the_chain_refuses_is_damage)
{
    struct fixture f;
    set_up(&f);
    write_three(&f);
    f.refuse_at = 2;
    assert_null(open_again(&f));
    assert_non_null(strstr(f.error.text, "damaged"));
    tear_down(&f);
}

UNIT_TEST(other_files_are_not_touched)
{
    struct fixture f;
    set_up(&f);
    write_three(&f);
    long size = file_size(&f);
    f.genesis[5] = 1;
    assert_null(open_again(&f));
    assert_non_null(strstr(f.error.text, "another genesis block"));
    assert_int_equal(file_size(&f), size);
    change_byte(&f, 3);
    assert_null(open_again(&f));
    assert_non_null(strstr(f.error.text, "not a block file of devchain"));
    FILE *file = fopen(f.path, "wb");
    fputs("notes", file);
    fclose(file);
    assert_null(open_again(&f));
    assert_int_equal(file_size(&f), 5);
    tear_down(&f);
}

UNIT_TEST(second_daemon_on_the_same_directory_is_refused)
{
    struct fixture f;
    set_up(&f);
    struct block_file *store = open_again(&f);
    assert_non_null(store);
    assert_null(open_again(&f));
    assert_non_null(strstr(f.error.text, "another devchain uses it"));
    block_file_close(store);
    store = open_again(&f);
    assert_non_null(store);
    block_file_close(store);
    tear_down(&f);
}

UNIT_TEST(directory_that_cannot_be_made_is_named)
{
    struct fixture f;
    set_up(&f);
    const struct store_options options = {"/proc/nowhere", f.genesis, collect, &f};
    struct block_file *store = block_file_open(&options, &f.report, &f.error);
    assert_null(store);
    assert_non_null(strstr(f.error.text, "/proc/nowhere"));
    char endless[STORE_PATH_SIZE + 10];
    memset(endless, 'x', sizeof endless);
    endless[sizeof endless - 1] = '\0';
    const struct store_options too_long = {endless, f.genesis, collect, &f};
    assert_null(block_file_open(&too_long, &f.report, &f.error));
    assert_non_null(strstr(f.error.text, "too long"));
    tear_down(&f);
}
