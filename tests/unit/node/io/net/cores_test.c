// CPU quotas in the files of control groups, for a process that may use eight cores.
#include "node/io/net/cores.h"
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define GROUPS "proc/self/cgroup"
#define V2     "sys/fs/cgroup/"
#define V1     "sys/fs/cgroup/cpu/"

int eight_cores(pid_t pid, size_t size, cpu_set_t *allowed) __asm__("__wrap_sched_getaffinity");
int eight_cores(pid_t, size_t size, cpu_set_t *allowed)
{
    CPU_ZERO_S(size, allowed);
    for (size_t i = 0; i < 8; i++)
        CPU_SET_S(3 * i, size, allowed);
    return 0;
}

static int set_up(void **state)
{
    static struct test_folder root;
    root = test_folder_new();
    *state = &root;
    return 0;
}

static int tear_down(void **state)
{
    test_folder_remove(*state);
    return 0;
}

// Writes a file, and returns the cores with it.
static size_t cores_with(const struct test_folder *root, const char *name, const char *text)
{
    char path[TEST_PATH_SIZE];
    test_folder_file(root, name, path);
    for (char *end = path + strlen(root->path); (end = strchr(end + 1, '/')) != nullptr;
         *end = '/') {
        *end = '\0';
        mkdir(path, 0700);
    }
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(text, file);
    fclose(file);
    return net_cores_granted(root->path);
}

UNIT_TEST(all_cores_count_without_control_groups, set_up, tear_down)
{
    assert_int_equal(cores_with(*state, V2 "cpu.max", "100000 100000\n"), 8);
    assert_int_equal(cores_with(*state, GROUPS, "nonsense\n0::\n\n"), 8);
}

UNIT_TEST(container_has_the_whole_cores_of_its_quota, set_up, tear_down)
{
    assert_int_equal(cores_with(*state, GROUPS, "0::/\n"), 8);
    assert_int_equal(cores_with(*state, V2 "cpu.max", "max 100000\n"), 8);
    assert_int_equal(cores_with(*state, V2 "cpu.max", "1600000 100000\n"), 8);
    assert_int_equal(cores_with(*state, V2 "cpu.max", "100000 50000\n"), 2);
    assert_int_equal(cores_with(*state, V2 "cpu.max", "190000 100000\n"), 1);
    assert_int_equal(cores_with(*state, V2 "cpu.max", "50000 100000\n"), 1);
    assert_int_equal(cores_with(*state, V2 "cpu.max", "50000 0\n"), 8);
    assert_int_equal(cores_with(*state, V2 "cpu.max", ""), 8);
}

UNIT_TEST(service_has_the_lowest_quota_of_its_ancestors, set_up, tear_down)
{
    cores_with(*state, GROUPS, "0::/system.slice/shoal.service\n");
    assert_int_equal(cores_with(*state, V2 "user.slice/cpu.max", "100000 100000\n"), 8);
    assert_int_equal(cores_with(*state, V2 "system.slice/shoal.service/cpu.max", "4000 1000\n"), 4);
    assert_int_equal(cores_with(*state, V2 "system.slice/cpu.max", "6000 1000\n"), 4);
    assert_int_equal(cores_with(*state, V2 "system.slice/cpu.max", "3000 1000\n"), 3);
}

UNIT_TEST(container_of_version_1_has_its_group_at_the_top, set_up, tear_down)
{
    cores_with(*state, GROUPS, "5:cpuset:/other\n4:cpu,cpuacct:/docker/4a1f\n0::/\n");
    cores_with(*state, V1 "other/cpu.cfs_period_us", "100000\n");
    cores_with(*state, V1 "other/cpu.cfs_quota_us", "100000\n");
    cores_with(*state, V1 "cpu.cfs_period_us", "100000\n");
    assert_int_equal(cores_with(*state, V1 "cpu.cfs_quota_us", "-1\n"), 8);
    assert_int_equal(cores_with(*state, V1 "cpu.cfs_quota_us", "250000\n"), 2);
    assert_int_equal(cores_with(*state, GROUPS, "1:cpu:/\n"), 2);
    assert_int_equal(cores_with(*state, GROUPS, "1:cpuacct,cpu:/other\n"), 1);
}
