#include "tests/support/test_folder.h"
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAME             "/shoal-test-XXXXXX"
#define OPEN_FOLDERS_MAX 8

struct test_folder test_folder_new(void)
{
    struct test_folder folder;
    const char *parent = getenv("TMPDIR");
    if (parent == NULL || strlen(parent) + sizeof(NAME) > sizeof(folder.path))
        parent = "/tmp";
    snprintf(folder.path, sizeof(folder.path), "%s" NAME, parent);
    if (mkdtemp(folder.path) == NULL) {
        perror(folder.path);
        abort();
    }
    return folder;
}

const char *test_folder_file(const struct test_folder *folder, const char *name,
                             char out[TEST_PATH_SIZE])
{
    snprintf(out, TEST_PATH_SIZE, "%s/%s", folder->path, name);
    return out;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status;
    (void)kind;
    (void)place;
    return remove(path);
}

void test_folder_remove(const struct test_folder *folder)
{
    nftw(folder->path, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}
