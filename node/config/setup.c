#include "node/config/setup.h"
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/config/reader.h"

bool config_setup_read(const char *path, struct config *setup, struct error *error)
{
    struct config_reader reader = {.config = setup, .error = error, .layer = CONFIG_LAYER_SETUP};
    memset(setup, 0, sizeof(*setup));
    error_clear(error);
    return access(path, F_OK) != 0 || config_file_read(&reader, path);
}

void config_setup_remove(struct config *setup, const char *key)
{
    const struct config_row *row = config_row_find(key);
    explicit_bzero((uint8_t *)setup + row->offset, row->size);
    setup->given[config_row_index(row)] = CONFIG_LAYER_DEFAULT;
}

bool config_setup_read_intact(const char *path, struct config *setup)
{
    struct stat status;
    struct error ignored;
    return config_setup_read(path, setup, &ignored) && stat(path, &status) == 0 &&
           status.st_size > 0;
}

bool config_setup_set(struct config *setup, const char *key, const char *value, struct error *wrong)
{
    const struct config_row *row = config_row_find(key);
    for (const char *c = value; *c != '\0'; c++) {
        if ((unsigned char)*c < ' ' || *c == 0x7f)
            return error_set(wrong, "has a line break or another control character");
    }
    config_setup_remove(setup, key);
    setup->given[config_row_index(row)] = CONFIG_LAYER_SETUP;
    if (config_row_set(row, value, setup, wrong) && config_check_with_libcurl(row, setup, wrong))
        return true;
    if (config_row_is_ambiguous(row, value))
        return false; // do not append the range: both readings of the number are within it
    return error_append(wrong, "%smust be %s", error_is_set(wrong) ? "; it " : "", row->range);
}

void config_setup_write(const struct config *setup, const char *data, struct buffer *out)
{
    const struct config_row *row;
    struct config *placed = memory_copy(setup, sizeof(*setup));
    snprintf(placed->data, sizeof(placed->data), "%s", data);
    write_text(out, "# Values that were set in a browser or restored from a backup. The "
                    "configuration file,\n# environment variables and flags override them.\n");
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (setup->given[i] != CONFIG_LAYER_SETUP)
            continue;
        write_format(out, "%s = \"", row->name);
        config_row_write_whole(row, placed, out);
        write_text(out, "\"\n");
    }
    memory_free_secret(placed, sizeof(*placed));
}

bool config_setup_is_founder(const struct config *config)
{
    return config->is_first_node ||
           (config_layer_of(config, "first-node") == CONFIG_LAYER_SETUP && !config_is_site(config));
}

static bool has_proxy(const char *path)
{
    struct error ignored;
    struct config *setup = memory_new(1, sizeof(*setup));
    (void)config_setup_read(path, setup, &ignored); // the lines before a damaged one count
    bool is_set = setup->proxy[0] != '\0';
    memory_free_secret(setup, sizeof(*setup));
    return is_set;
}

bool config_setup_settle(const char *data, bool has_started)
{
    char before[CONFIG_PATH_SIZE], path[CONFIG_PATH_SIZE];
    snprintf(before, sizeof(before), "%s/" CONFIG_SETUP_BEFORE, data);
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_FILE, data);
    if (has_started)
        (void)unlink(before);
    return !has_started && (has_proxy(before) || !has_proxy(path)) && rename(before, path) == 0;
}
