// Writes rows of the table of keys: values, help, and names of environment variables.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/addresses/url.h"
#include "node/config/table.h"
#include "node/config/values/data_path.h"

static const char *const level_names[] = {
    [LOG_ERROR] = "error", [LOG_WARN] = "warn", [LOG_INFO] = "info", [LOG_DEBUG] = "debug"};
static const char *const choice_names[] = {
    [CONFIG_AUTO] = "auto", [CONFIG_OFF] = "0", [CONFIG_ON] = "1"};
static const char *const form_names[] = {[LOG_FORM_TEXT] = "text", [LOG_FORM_JSON] = "json"};

static void write_items(const char (*items)[CONFIG_TEXT_SIZE], size_t count, bool has_secrets,
                        struct buffer *out)
{
    for (size_t i = 0; i < count; i++) {
        write_text(out, i == 0 ? "" : ", ");
        if (has_secrets)
            write_text(out, items[i]);
        else
            url_write_hidden(out, items[i]);
    }
}

static void write_list(const struct config_list *list, bool has_secrets, struct buffer *out)
{
    write_items(list->items, list->count, has_secrets, out);
}

static void write_number(const struct config_row *row, double number, struct buffer *out)
{
    char text[32];
    snprintf(text, sizeof(text), "%.15g", number);
    write_format(out, "%s%s", text, config_row_is_ambiguous(row, text) ? "0" : "");
}

void config_row_write(const struct config_row *row, const struct config *config, struct buffer *out)
{
    const void *field = (const uint8_t *)config + row->offset;
    switch (row->kind) {
    case CONFIG_TEXT:
    case CONFIG_LABEL:
    case CONFIG_PATH:
    case CONFIG_ADDRESS:
    case CONFIG_CONTACT:
        write_text(out, field);
        return;
    case CONFIG_POOL_VALUE:
    case CONFIG_COLLECTOR:
        write_text(out, config_row_is_secret_value(row, text_span_of(field)) ? "***" : field);
        return;
    case CONFIG_SECRET:
    case CONFIG_KEY:
        write_text(out, *(const char *)field == '\0' ? "" : "***");
        return;
    case CONFIG_RECEIVERS:
        write_text(out, config->notify.count == 0 ? "" : "***");
        return;
    case CONFIG_PROXY:
        url_write_hidden(out, field);
        return;
    case CONFIG_URLS:
        write_list(field, false, out);
        return;
    case CONFIG_ADDRESSES:
    case CONFIG_SOCKETS:
    case CONFIG_PUBLICS:
    case CONFIG_SEEDS:
    case CONFIG_LENDERS:
    case CONFIG_HOSTS:
    case CONFIG_ORIGINS:
    case CONFIG_PAYEES:
    case CONFIG_POOLS:
    case CONFIG_TEXTS:
    case CONFIG_NAMES:
        write_list(field, true, out);
        return;
    case CONFIG_SWITCH:
        write_text(out, *(const bool *)field ? "1" : "0");
        return;
    case CONFIG_CHOICE:
        write_text(out, choice_names[*(const enum config_choice *)field]);
        return;
    case CONFIG_COUNT:
        write_format(out, "%u", *(const uint32_t *)field);
        return;
    case CONFIG_NUMBER:
        write_number(row, *(const double *)field, out);
        return;
    case CONFIG_MASK:
        write_format(out, "%08x", *(const uint32_t *)field);
        return;
    case CONFIG_LEVEL:
        write_text(out, level_names[*(const enum log_level *)field]);
        return;
    case CONFIG_FORM:
        write_text(out, form_names[*(const enum log_form *)field]);
        return;
    }
    abort();
}

void config_row_write_whole(const struct config_row *row, const struct config *config,
                            struct buffer *out)
{
    const void *field = (const uint8_t *)config + row->offset;
    if (row->kind == CONFIG_PATH || (row->kind == CONFIG_POOL_VALUE && config->pool[0] == '/'))
        data_path_write(field, config->data, out);
    else if (row->kind == CONFIG_SECRET || row->kind == CONFIG_KEY ||
             row->kind == CONFIG_POOL_VALUE || row->kind == CONFIG_COLLECTOR ||
             row->kind == CONFIG_PROXY)
        write_text(out, field);
    else if (row->kind == CONFIG_RECEIVERS)
        write_items(config->notify.items, config->notify.count, true, out);
    else if (row->kind == CONFIG_URLS)
        write_list(field, true, out);
    else
        config_row_write(row, config, out);
}

void config_row_write_help(const struct config_row *row, struct buffer *out)
{
    write_format(out, "%s.", row->help);
    if (row->max > 0)
        write_format(out, " Must be %s.", row->range);
    if (row->is_required && row->default_text[0] == '\0')
        write_text(out, " Required.");
    else if (row->zero_means != nullptr)
        write_format(out, " Default: %s (%s).", row->default_text, row->zero_means);
    else if (row->default_text[0] != '\0')
        write_format(out, " Default: %s.", row->default_text);
    if (row->reload != CONFIG_RESTART)
        write_text(out, " Reloadable.");
}

bool config_row_is_empty(const struct config_row *row, const struct config *config)
{
    struct buffer text = BUFFER_ON_STACK(2); // too small for a value: any text makes it fail
    config_row_write(row, config, &text);
    return text.size == 0 && !text.failed;
}

void config_variable(const char *name, char out[64])
{
    int size = snprintf(out, 64, "SHOAL_%s", name);
    assert(size > 0 && size < 64);
    for (char *c = out; *c != '\0'; c++) {
        if (*c >= 'a' && *c <= 'z')
            *c = (char)(*c - 'a' + 'A');
        else if (*c == '-')
            *c = '_';
    }
}
