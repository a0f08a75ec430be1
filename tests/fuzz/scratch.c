#include "tests/fuzz/scratch.h"

#include <assert.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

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

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void)status;
    (void)kind;
    (void)walk;
    return remove(path);
}

static void remove_folder(void)
{
    (void)nftw(scratch_folder(), remove_one, 4, FTW_DEPTH | FTW_PHYS);
}

const char *scratch_folder(void)
{
    static char folder[SCRATCH_PATH_SIZE / 2];
    if (folder[0] != '\0')
        return folder;
    const char *parent = getenv("TMPDIR");
    snprintf(folder, sizeof folder, "%s/shoal-fuzz-XXXXXX", parent != NULL ? parent : "/tmp");
    if (mkdtemp(folder) == NULL || atexit(remove_folder) != 0)
        abort();
    return folder;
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
    struct buffer file;
    uint8_t bytes[4096];
    int fd = open(path, O_RDONLY);
    assert(fd >= 0);
    buffer_init(&file, SIZE_MAX);
    for (ssize_t size; (size = read(fd, bytes, sizeof bytes)) > 0;)
        write_bytes(&file, bytes, (size_t)size);
    close(fd);
    return file;
}
