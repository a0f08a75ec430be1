// A quota is a time that a control group may run in each period (cgroups(7)). libuv's count
// ignores it before version 1.49, and is too low with it before 1.51.
#include "node/io/net/cores.h"
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static FILE *open_file(const char *folder, const char *name)
{
    char path[PATH_MAX];
    int size = snprintf(path, sizeof(path), "%s/%s", folder, name);
    return size < (int)sizeof(path) ? fopen(path, "re") : nullptr;
}

// Appends the first line of a file, if it exists.
static void append_line(const char *folder, const char *name, char *text, size_t capacity)
{
    FILE *file = open_file(folder, name);
    if (file == nullptr)
        return;
    size_t size = strlen(text);
    if (fgets(text + size, (int)(capacity - size), file) == nullptr)
        text[size] = '\0';
    fclose(file);
}

// Version 2 has the quota and the period in one file, and version 1 in two. A group without a limit
// has the quota "max" or -1.
static size_t limit_by_group(size_t cores, const char *folder)
{
    char text[64] = "", *rest;
    append_line(folder, "cpu.max", text, sizeof(text));
    append_line(folder, "cpu.cfs_quota_us", text, sizeof(text));
    append_line(folder, "cpu.cfs_period_us", text, sizeof(text));
    long long quota = strtoll(text, &rest, 10), period = strtoll(rest, nullptr, 10);
    return quota > 0 && period > 0 && (size_t)(quota / period) < cores ? (size_t)(quota / period)
                                                                       : cores;
}

// The quota of each ancestor applies, too. A container may see the path that its group has on the
// host, while that group is mounted at the top.
static size_t limit_by_line(size_t cores, const char *root, const char *line)
{
    char folder[PATH_MAX];
    const char *group = strchr(line, '/');
    bool is_v2 = strncmp(line, "0::", 3) == 0;
    if (group == nullptr || (!is_v2 && strstr(line, ":cpu,") == nullptr &&
                             strstr(line, ":cpu:") == nullptr && strstr(line, ",cpu:") == nullptr))
        return cores;
    const char *mount = is_v2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu";
    snprintf(folder, sizeof(folder), "%s%s%.*s/", root, mount, (int)strcspn(group, "\n"), group);
    for (char *end; (end = strrchr(folder + strlen(root) + strlen(mount), '/')) != nullptr;) {
        *end = '\0';
        cores = limit_by_group(cores, folder);
    }
    return cores;
}

size_t net_cores_granted(const char *root)
{
    char line[PATH_MAX];
    cpu_set_t allowed;
    // The call fails only on a machine with more cores than the set holds.
    size_t cores = sched_getaffinity(0, sizeof(allowed), &allowed) == 0
                       ? (size_t)CPU_COUNT(&allowed)
                       : CPU_SETSIZE;
    FILE *groups = cores > 1 ? open_file(root, "proc/self/cgroup") : nullptr;
    if (groups == nullptr)
        return cores;
    while (fgets(line, sizeof(line), groups) != nullptr)
        cores = limit_by_line(cores, root, line);
    fclose(groups);
    return cores > 0 ? cores : 1;
}
