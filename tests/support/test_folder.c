#include "tests/support/test_folder.h"
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NAME             "/shoal-test-XXXXXX"
#define OPEN_FOLDERS_MAX 8

static struct test_folder make_in(const char *parent)
{
    struct test_folder folder;
    if (parent == nullptr || strlen(parent) + sizeof(NAME) > sizeof(folder.path))
        parent = "/tmp";
    snprintf(folder.path, sizeof(folder.path), "%s" NAME, parent);
    if (mkdtemp(folder.path) == nullptr) {
        perror(folder.path);
        abort();
    }
    return folder;
}

struct test_folder test_folder_new(void)
{
    return make_in(getenv("TMPDIR"));
}

struct test_folder test_folder_new_in_memory(void)
{
    return access("/dev/shm", W_OK) == 0 ? make_in("/dev/shm") : test_folder_new();
}

const char *test_folder_file(const struct test_folder *folder, const char *name,
                             char out[TEST_PATH_SIZE])
{
    snprintf(out, TEST_PATH_SIZE, "%s/%s", folder->path, name);
    return out;
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

void test_folder_remove(const struct test_folder *folder)
{
    nftw(folder->path, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}
