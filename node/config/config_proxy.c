// Switches off the keys that would reveal the address of a node with a proxy. The node, its reloads
// and its pages then see ordinary settings. They are not refused, because packages and home servers
// set some of them where the owner cannot remove them.
#include <string.h>
#include "node/config/config_reader.h"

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
    struct buffer names;
    if (reader->config->proxy[0] == '\0')
        return true;
    buffer_init_fixed(&names, text, sizeof(text) - 1);
    for (size_t i = 0; i < sizeof(revealing) / sizeof(revealing[0]); i++) {
        if (switch_off(reader->config, revealing[i].name, revealing[i].off))
            write_format(&names, "%s%s", names.size > 0 ? ", " : "", revealing[i].name);
    }
    if (names.size > 0)
        config_reader_warn(reader, "%s: ignored, because proxy is set and hides this node", text);
    return true;
}
