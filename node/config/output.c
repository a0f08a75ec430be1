// Writes all keys together: as the help, or as an INI file. write.c writes a single row.
#include <string.h>
#include "node/base/encoding/plain_text.h"
#include "node/base/secret.h"
#include "node/base/text/text.h"
#include "node/config/proxy.h"
#include "node/config/setup.h"
#include "node/config/table.h"

#define HELP_SIZE_MAX 4096 // of one key

static const char help_begin[] =
    "Every setting can be given as a flag (--stratum-listen), as an environment variable "
    "(SHOAL_STRATUM_LISTEN) or in the configuration file (\"listen = ...\" in section [stratum]; "
    "the whole name is valid in any section). Flags override the environment, which overrides the "
    "file. All three override what you enter in the browser, which is saved in the "
    "file " CONFIG_SETUP_FILE
    " of the data directory. Settings that can be repeated also accept several values, separated "
    "by commas. The flag --no-upnp means --upnp 0; all settings with the values 0 and 1 have such "
    "a flag. A listen address can be a port alone: 8080 and :8080 mean 0.0.0.0:8080.\n\nIn the "
    "file, comments begin with # or ;. Quotes around a value are removed; a path or password that "
    "contains \" #\" or \" ;\" needs them.\n\n\"shoal reload\" applies changes to settings marked "
    "as reloadable. Other changes need a restart.\n\n";

void config_row_write_flag(const struct config_row *row, struct buffer *out, size_t width)
{
    struct buffer text = buffer_init(HELP_SIZE_MAX);
    config_row_write_help(row, &text);
    write_u8(&text, '\0');
    write_format(out, "  --%s %s\n", row->name, row->value_name);
    if (!text.failed)
        text_wrap(out, (const char *)text.data, 6, width);
    out->failed = out->failed || text.failed;
    buffer_clear(&text);
}

void config_write_help(struct buffer *out, size_t width)
{
    text_wrap(out, help_begin, 0, width);
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++)
        config_row_write_flag(row, out, width);
}

typedef void write_row(const struct config_row *row, const struct config *config,
                       struct buffer *out);

// Writes one "key = value" line of the file, with quotes where needed.
static void write_line(const struct config_row *row, const struct config *config, write_row *write,
                       struct buffer *out)
{
    struct buffer value = buffer_init(CONFIG_NOTIFY_MAX * (CONFIG_TEXT_SIZE + 2));
    write(row, config, &value);
    struct text_span text = {(const char *)value.data, value.size};
    const char *quote = plain_text_needs_quotes(text) ? "\"" : "";
    size_t section_size = row->section[0] == '\0' ? 0 : strlen(row->section) + 1;
    write_format(out, "%s = %s", row->name + section_size, quote);
    write_bytes(out, value.data, value.size);
    write_format(out, "%s\n", quote);
    out->failed = out->failed || value.failed;
    secret_clear(&value);
}

static void write_section(const struct config_row *row, const char **section, struct buffer *out)
{
    if (strcmp(*section, row->section) != 0)
        write_format(out, "\n[%s]\n", row->section);
    *section = row->section;
}

// Row i in the order of a file, in which keys without a section come first; nullptr past the end.
static const struct config_row *row_in_file(size_t i)
{
    const struct config_row *row;
    for (int has_section = 0; has_section < 2; has_section++) {
        for (size_t j = 0; (row = config_row(j)) != nullptr; j++) {
            if ((row->section[0] != '\0') == has_section && i-- == 0)
                return row;
        }
    }
    return nullptr;
}

void config_write_values(const struct config *config, struct buffer *out)
{
    const char *section = "";
    const struct config_row *row;
    for (size_t i = 0; (row = row_in_file(i)) != nullptr; i++) {
        if (strcmp(row->name, "config") == 0 || config_row_is_secret(row))
            continue;
        write_section(row, &section, out);
        if (config->given[config_row_index(row)] == CONFIG_LAYER_SETUP)
            write_format(out, "# from %s/%s\n", config->data, CONFIG_SETUP_FILE);
        write_line(row, config, config_row_write, out);
    }
}

void config_write_setup(const struct config *config, struct buffer *out)
{
    static const char *const elsewhere[] = {"config", "data", "pool", "leave-pool"};
    const char *section = "";
    const struct config_row *row;
    for (size_t i = 0; (row = row_in_file(i)) != nullptr; i++) {
        bool is_set = config->given[config_row_index(row)] != CONFIG_LAYER_DEFAULT ||
                      (row->kind == CONFIG_PROXY && config_proxy_is_from_copy(config)) ||
                      (strcmp(row->name, "currency") == 0 && config->currency[0] != '\0');
        bool is_written = is_set && !row->is_program;
        for (size_t j = 0; j < sizeof(elsewhere) / sizeof(elsewhere[0]); j++)
            is_written = is_written && strcmp(row->name, elsewhere[j]) != 0;
        if (!is_written)
            continue;
        write_section(row, &section, out);
        write_line(row, config, config_row_write_whole, out);
    }
}
