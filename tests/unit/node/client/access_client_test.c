// Permission to change accounts while no node runs.
#include "node/client/access_client.h"
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

UNIT_TEST(files_of_another_user_are_left_alone)
{
    const struct test_folder folder = test_folder_new();
    struct error error = {};
    bool is_root = geteuid() == 0;
    // Only root can change the owner; other users test with /, which belongs to root.
    if (is_root)
        assert_int_equal(chown(folder.path, 1, 1), 0);
    assert_null(access_client_open(is_root ? folder.path : "/", &error));
    assert_non_null(strstr(error.text, "belongs to another user"));
    assert_int_equal(rmdir(folder.path), 0); // no file was created in it
}
