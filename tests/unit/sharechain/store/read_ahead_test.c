#include "sharechain/store/lmdb_read_ahead.h"

#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define MIB ((off_t)1 << 20)

struct machine {
    off_t memory_bytes;
    off_t bad_from, bad_until; // these bytes of the file cannot be read
    off_t read_until, read_bytes;
    size_t reads, errors;
    bool has_gone_back;
};

static struct machine *machine(void)
{
    static struct machine shared;
    return &shared;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
ssize_t __real_read(int fd, void *data, size_t size);
ssize_t __wrap_read(int fd, void *data, size_t size);
long __real_sysconf(int name);
long __wrap_sysconf(int name);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

// Like the kernel, it returns the bytes before an unreadable one without an error.
ssize_t __wrap_read(int fd, void *data, size_t size)
{
    struct machine *disk = machine();
    off_t at = lseek(fd, 0, SEEK_CUR);
    disk->has_gone_back |= at < disk->read_until;
    disk->reads++;
    if (at < disk->bad_until && at + (off_t)size > disk->bad_from) {
        disk->errors++;
        errno = EIO;
        if (at >= disk->bad_from)
            return -1;
        size = (size_t)(disk->bad_from - at);
    }
    ssize_t count = __real_read(fd, data, size);
    disk->read_until = at + count;
    disk->read_bytes += count;
    return count;
}

long __wrap_sysconf(int name)
{
    if (name == _SC_PHYS_PAGES && machine()->memory_bytes > 0)
        return machine()->memory_bytes / __real_sysconf(_SC_PAGESIZE);
    return __real_sysconf(name);
}

static void read_file_of(off_t size, struct machine given)
{
    int fd = memfd_create("store", MFD_CLOEXEC);
    assert_int_equal(ftruncate(fd, size), 0);
    *machine() = given;
    lmdb_read_ahead(fd);
    close(fd);
}

UNIT_TEST(store_is_read_once_in_order_when_it_opens, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, 1000);
    sample_close(sample);
    struct buffer file = sample_read_file(sample);
    *machine() = (struct machine){.reads = 0};
    sample_open(sample);
    assert_int_equal(machine()->read_bytes, file.size);
    assert_false(machine()->has_gone_back);
    buffer_clear(&file);
}

UNIT_TEST(file_is_read_in_large_pieces)
{
    read_file_of(20 * MIB + 4096, (struct machine){.memory_bytes = 32 * MIB});
    assert_int_equal(machine()->read_bytes, 20 * MIB + 4096);
    assert_true(machine()->reads <= 21);
}

UNIT_TEST(no_more_is_read_than_memory_can_cache)
{
    read_file_of(64 * MIB, (struct machine){.memory_bytes = 16 * MIB});
    assert_in_range(machine()->read_bytes, 8 * MIB, 15 * MIB);
}

UNIT_TEST(one_unreadable_sector_is_skipped)
{
    read_file_of(20 * MIB, (struct machine){.bad_from = MIB + 4096, .bad_until = MIB + 8192});
    assert_int_equal(machine()->errors, 1);
    assert_int_equal(machine()->read_until, 20 * MIB);
}

UNIT_TEST(failing_disk_is_tried_only_a_few_times)
{
    read_file_of(64 * MIB, (struct machine){.bad_from = MIB + 4096, .bad_until = 64 * MIB});
    assert_int_equal(machine()->errors, 3);
}
