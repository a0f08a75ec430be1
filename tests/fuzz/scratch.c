#include "tests/fuzz/scratch.h"

#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "tests/support/test_folder.h"

// These two replace those of the C library. The parameters' names in the system header are
// reserved. NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int fd)
{
    return fd < 0 ? -1 : 0;
}

int fsync(int fd)
{
    return fdatasync(fd);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

static const struct test_folder *get_folder(void);

static void remove_folder(void)
{
    test_folder_remove(get_folder());
}

static const struct test_folder *get_folder(void)
{
    static struct test_folder folder;
    if (folder.path[0] == '\0') {
        folder = test_folder_new();
        atexit(remove_folder);
    }
    return &folder;
}

const char *scratch_folder(void)
{
    return get_folder()->path;
}

const char *scratch_path(const char *name, char out[SCRATCH_PATH_SIZE])
{
    snprintf(out, SCRATCH_PATH_SIZE, "%s/%s", scratch_folder(), name);
    return out;
}

// Some file systems write a file to the disk at once if it was emptied first.
void scratch_write(const char *name, const void *data, size_t size)
{
    char path[SCRATCH_PATH_SIZE];
    int fd = open(scratch_path(name, path), O_WRONLY | O_CREAT, 0600);
    if (fd < 0 || (size > 0 && write(fd, data, size) != (ssize_t)size) ||
        ftruncate(fd, (off_t)size) != 0)
        abort();
    close(fd);
}

struct buffer scratch_read(const char *path)
{
    uint8_t bytes[4096];
    int fd = open(path, O_RDONLY);
    assert(fd >= 0);
    struct buffer file = buffer_init(SIZE_MAX);
    for (ssize_t size; (size = read(fd, bytes, sizeof bytes)) > 0;)
        write_bytes(&file, bytes, (size_t)size);
    close(fd);
    return file;
}
