#include "node/io/crashes.h"
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/net/lane.h"
#include "node/io/private_file.h"
#include "node/io/start_mark.h"

#define MARK_FORMAT "%s/chain/running"
#define SERIES_S    86400
#define REMOVAL_MS  500

static void count(struct crashes *crashes, struct now now)
{
    char path[PRIVATE_FILE_PATH_SIZE], text[48] = "", *rest;
    struct error ignored;
    snprintf(path, sizeof(path), "%s/chain/crashes", crashes->data);
    FILE *file = fopen(path, "re");
    if (file != nullptr) {
        text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
        fclose(file);
    }
    // A machine without a battery starts in the past after a power cut.
    int64_t now_s = wall_seconds(now.wall),
            age_s = llabs(now_s - (uint32_t)strtoul(text, &rest, 10));
    crashes->count = age_s < SERIES_S ? (unsigned)strtoul(rest, nullptr, 10) : 0;
    crashes->end_at = mono_after(now.mono, 1000 * (SERIES_S - (crashes->is_new ? 0 : age_s)));
    if (!crashes->is_new)
        return;
    int size = snprintf(text, sizeof(text), "%lld %u\n", (long long)now_s, ++crashes->count);
    (void)private_file_write(path, text, (size_t)size, &ignored); // a full disk has its own alert
}

void crashes_open(struct crashes *crashes, const char *data, bool is_live, struct now now)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), MARK_FORMAT, data);
    *crashes = (struct crashes){.data = data, .is_new = !is_live && access(path, F_OK) == 0};
    crashes->mark = start_mark_open(path);
    count(crashes, now);
}

static void remove_mark(void *path, struct net_call *)
{
    (void)rmdir(path);
}

void crashes_close(struct crashes *crashes, bool has_ended)
{
    if (crashes->data == nullptr)
        return;
    char *path = memory_new(1, PRIVATE_FILE_PATH_SIZE);
    snprintf(path, PRIVATE_FILE_PATH_SIZE, MARK_FORMAT, crashes->data);
    // On a thread, so that a disk that hangs does not hold up the stop.
    struct net_lane *lane = net_lane_new(&(struct net_lane_options){.load_max = 1});
    const struct net_task task = {.run = remove_mark, .free_data = free, .data = path};
    bool is_submitted = has_ended && net_lane_submit(lane, &task);
    if (has_ended && !is_submitted) // a start can fail for lack of threads
        remove_mark(path, nullptr);
    if (!is_submitted)
        free(path);
    (void)net_lane_wait(lane, REMOVAL_MS);
    (void)net_lane_free(lane, 0);
    start_mark_close(crashes->mark);
}

bool crashes_has_left_mark(const char *data)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), MARK_FORMAT, data);
    return access(path, R_OK) == 0 && !start_mark_is_set(path);
}
