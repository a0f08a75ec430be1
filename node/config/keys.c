// Works on the keys of a finished configuration by name: finds their source, copies and compares
// them.
#include <string.h>
#include "node/config/setup.h"
#include "node/config/table.h"

bool config_error_name_key(const struct config *config, const char *key, struct error *error)
{
    char variable[64];
    enum config_layer layer = config->given[config_row_index(config_row_find(key))];
    config_variable(key, variable);
    error_prefix(error, "%s: ", key);
    if (layer == CONFIG_LAYER_FLAG)
        return error_append(error, "; change the flag --%s", key);
    if (layer == CONFIG_LAYER_ENVIRONMENT)
        return error_append(error, "; change the environment variable %s", variable);
    if (config->config_file[0] != '\0')
        return error_append(error, "; set %s in %s", key, config->config_file);
    if (layer == CONFIG_LAYER_SETUP)
        return error_append(error, "; set %s in %s/" CONFIG_SETUP_FILE, key, config->data);
    return error_append(error, "; use the flag --%s or the variable %s", key, variable);
}

enum config_layer config_layer_of(const struct config *config, const char *key)
{
    return config->given[config_row_index(config_row_find(key))];
}

void config_copy_key(struct config *to, const struct config *from, const char *key)
{
    const struct config_row *row = config_row_find(key);
    if (row == nullptr)
        return;
    memcpy((uint8_t *)to + row->offset, (const uint8_t *)from + row->offset, row->size);
    to->given[config_row_index(row)] = from->given[config_row_index(row)];
    to->is_invited[config_row_index(row)] = from->is_invited[config_row_index(row)];
    if (row->offset == offsetof(struct config, upstream_user))
        to->is_upstream_user_ignored = from->is_upstream_user_ignored;
}

void config_copy_part(struct config *to, const struct config *from, enum config_reload part)
{
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (row->reload == part)
            config_copy_key(to, from, row->name);
    }
}

void config_compare(const struct config *a, const struct config *b,
                    void (*visit)(void *context, const char *key), void *context)
{
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        const uint8_t *in_a = (const uint8_t *)a + row->offset;
        const uint8_t *in_b = (const uint8_t *)b + row->offset;
        // To choose the default user changes which fall-back pools are used.
        bool is_user = row->offset == offsetof(struct config, upstream_user);
        if (memcmp(in_a, in_b, row->size) != 0 ||
            (is_user && config_has_upstream_user(a) != config_has_upstream_user(b)))
            visit(context, row->name);
    }
}
