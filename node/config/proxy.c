// Keeps a configuration from revealing the address of a node with a proxy. The node, its reloads
// and its pages then see ordinary settings.
#include "node/config/proxy.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/config/reader.h"
#include "node/config/setup.h"
#include "node/config/values/text_file.h"

enum config_layer config_proxy_source(const struct config *config)
{
    return config->given[config_row_index(config_row_find("proxy"))];
}

bool config_proxy_is_from_copy(const struct config *config)
{
    return config->proxy[0] != '\0' && config_proxy_source(config) == CONFIG_LAYER_DEFAULT;
}

// After an error of the disk, the file may still exist, and the node must not start without its
// proxy. EACCES is safe: a user who may not enter the directory cannot start a node there.
static bool is_absent(const char *path)
{
    struct stat status;
    return lstat(path, &status) != 0 && (errno == ENOENT || errno == ENOTDIR || errno == EACCES ||
                                         errno == ENAMETOOLONG || errno == ELOOP);
}

static bool read_copy(const char *path, struct config *config, struct error *wrong)
{
    const struct config_row *row = config_row_find("proxy");
    char text[CONFIG_TEXT_SIZE] = "";
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    bool is_read = text_file_read_bytes(path, sizeof(text), &out, wrong);
    if (is_read && (!config_row_set(row, text, config, wrong) || config->proxy[0] == '\0'))
        is_read = error_set(wrong, "it is damaged");
    explicit_bzero(text, sizeof(text));
    config->given[config_row_index(row)] = CONFIG_LAYER_DEFAULT;
    return is_read;
}

bool config_keep_proxy(struct config_reader *reader, const char *setup_path)
{
    char path[CONFIG_PATH_SIZE];
    struct error wrong;
    struct config *config = reader->config;
    snprintf(path, sizeof(path), "%s" CONFIG_PROXY_COPY_ENDING, setup_path);
    if (config->proxy[0] != '\0' || config_proxy_source(config) > CONFIG_LAYER_SETUP ||
        is_absent(path))
        return true;
    if (!read_copy(path, config, &wrong))
        return config_reader_fail(reader,
                                  "proxy: missing in the settings, and its copy \"%.200s\" is not "
                                  "usable (%s); " CONFIG_PROXY_LOST_REMEDY,
                                  path, wrong.text);
    config_reader_warn(reader, "proxy: missing in the settings, so the node keeps the last saved "
                               "one; " CONFIG_PROXY_LOST_REMEDY);
    return true;
}

// These keys are switched off and not refused, because packages and home servers set some of them
// where the owner cannot remove them.
static const struct {
    const char *name, *off;
} revealing[] = {
    {"peer-listen", ""}, {"peer-public", ""}, {"peer-entry", "0"},     {"peer-proof", "0"},
    {"upnp", "0"},       {"rendezvous", "0"}, {"rendezvous-node", ""}, {"stratum-public", "0"},
};

// True if the owner has set another value than `off`. Values from the browser do not count, because
// Settings hides their fields while there is a proxy.
static bool switch_off(struct config *config, const char *name, const char *off)
{
    const struct config_row *row = config_row_find(name);
    struct error ignored;
    const void *field = (const uint8_t *)config + row->offset;
    bool was_on = row->kind == CONFIG_SWITCH   ? *(const bool *)field
                  : row->kind == CONFIG_CHOICE ? *(const enum config_choice *)field == CONFIG_ON
                                               : !config_row_is_empty(row, config);
    if (config_row_is_list(row))
        config_row_clear_list(row, config);
    else
        (void)config_row_set(row, off, config, &ignored);
    return was_on && config->given[config_row_index(row)] > CONFIG_LAYER_SETUP;
}

bool config_apply_proxy(struct config_reader *reader)
{
    char text[160] = "";
    if (reader->config->proxy[0] == '\0')
        return true;
    struct buffer names = buffer_init_fixed(text, sizeof(text) - 1);
    for (size_t i = 0; i < sizeof(revealing) / sizeof(revealing[0]); i++) {
        if (switch_off(reader->config, revealing[i].name, revealing[i].off))
            write_format(&names, "%s%s", names.size > 0 ? ", " : "", revealing[i].name);
    }
    if (names.size > 0)
        config_reader_warn(reader, "%s: ignored, because proxy is set and hides this node", text);
    return true;
}
