#include "node/io/zone_file.h"
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/text/calendar.h"
#include "node/config/values/text_file.h"
#include "node/io/bundle.h"

#define DATABASE      "/usr/share/zoneinfo"
#define FILE_SIZE_MAX (256u << 10)

// The path of an entry of the database, and where its name begins there.
struct zone_path {
    char text[PATH_MAX];
    size_t name_at;
};

static struct zone_path database(void)
{
    struct zone_path path;
    const char *folder = getenv("TZDIR");
    if (folder == nullptr || folder[0] == '\0')
        bundle_choose(DATABASE, "zoneinfo", path.text, sizeof(path.text) - ZONE_NAME_SIZE);
    else
        snprintf(path.text, sizeof(path.text) - ZONE_NAME_SIZE, "%s", folder);
    path.name_at = strlen(path.text) + 1;
    return path;
}

// "localtime" leads out of the database, to the machine's own setting.
static bool is_entry(const char *entry, const char *wanted)
{
    return entry[0] != '.' && strcasecmp(entry, wanted) == 0 && strcmp(entry, "localtime") != 0;
}

// Appends the entry of the folder that has this name. False if there is none.
static bool descend(struct zone_path *path, const char *wanted)
{
    DIR *folder = opendir(path->text);
    if (folder == nullptr)
        return false;
    const struct dirent *entry = readdir(folder);
    while (entry != nullptr && !is_entry(entry->d_name, wanted))
        entry = readdir(folder);
    bool is_found = entry != nullptr;
    size_t size = strlen(path->text);
    if (is_found) {
        path->text[size] = '/';
        memcpy(path->text + size + 1, entry->d_name, strlen(entry->d_name) + 1);
    }
    closedir(folder);
    return is_found;
}

static bool find(const char *name, struct zone_path *path)
{
    char parts[ZONE_NAME_SIZE];
    if (strlen(name) >= sizeof(parts))
        return false;
    memcpy(parts, name, strlen(name) + 1);
    for (char *space = parts; (space = strchr(space, ' ')) != nullptr;) // "America/New York"
        *space = '_';
    for (char *remainder = parts; remainder != nullptr;) {
        if (!descend(path, strsep(&remainder, "/")))
            return false;
    }
    return true;
}

static bool read_named(const char *name, struct zone *zone)
{
    struct zone_path path = database();
    struct error wrong;
    struct buffer file = buffer_init(FILE_SIZE_MAX);
    bool is_read = find(name, &path) &&
                   text_file_read_bytes(path.text, FILE_SIZE_MAX, &file, &wrong) &&
                   zone_decode(zone, file.data, file.size);
    if (is_read)
        memcpy(zone->name, path.text + path.name_at, strlen(name) + 1);
    buffer_clear(&file);
    return is_read;
}

bool zone_file_read(const char *text, struct zone *zone, struct error *error)
{
    int32_t offset_s;
    if (calendar_read_zone(text, &offset_s)) {
        zone_init_fixed(zone, offset_s);
        return true;
    }
    if (read_named(text, zone))
        return true;
    struct zone_path path = database();
    return error_set(
        error, "\"%.64s\" %s", text,
        find("Europe", &path)
            ? "is not a known time zone: use a name such as Europe/London, UTC, or an offset "
              "such as +01:00"
            : "cannot be looked up, because the database of time zones is missing: install "
              "the package tzdata, or use UTC or an offset such as +01:00");
}
