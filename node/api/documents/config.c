// The document "config": the configuration in force.
#include "node/api/documents/parts.h"
#include "node/config/table.h"

struct config_value {
    const char *key, *name, *value, *source, *meaning, *range;
    bool can_reload;
};

static const struct column value_columns[] = {
    COLUMN("key", config_value, key, TEXT,
           "Identifies the key; it stays the same if the key is renamed."),
    COLUMN("name", config_value, name, TEXT, "Name in the configuration file and flags."),
    COLUMN("value", config_value, value, TEXT, "Value in force; `***` stands for a secret."),
    COLUMN("source", config_value, source, TEXT,
           "Where the value comes from; `setup`: a browser, at the first start or in Settings.",
           .words = "default setup file environment flag"),
    COLUMN("can_reload", config_value, can_reload, BOOL, "If false, a change needs a restart."),
    COLUMN("meaning", config_value, meaning, TEXT, "What the key does."),
    COLUMN("right", config_value, range, TEXT, "Which values are valid."),
};
static const struct schema value_schema = SCHEMA(config_value, value_columns);

static void put_values(struct sink *sink, const void *)
{
    static const char *const layers[] = {[CONFIG_LAYER_DEFAULT] = "default",
                                         [CONFIG_LAYER_SETUP] = "setup",
                                         [CONFIG_LAYER_FILE] = "file",
                                         [CONFIG_LAYER_ENVIRONMENT] = "environment",
                                         [CONFIG_LAYER_FLAG] = "flag"};
    const struct document_sources *sources = sink->context;
    const struct config_row *row;
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        struct buffer text = buffer_init(CONFIG_LIST_MAX * (CONFIG_TEXT_SIZE + 2) + 1);
        if (row->offset == offsetof(struct config, borrow)) // clients expect 0 or 1, never auto
            write_text(&text, config_borrows(sources->config) ? "1" : "0");
        else
            config_row_write(row, sources->config, &text);
        write_u8(&text, '\0');
        struct config_value value = {
            .key = config_row_key(row),
            .name = row->name,
            .value = text.failed ? "" : (const char *)text.data,
            .source = layers[sources->config->given[i]],
            .can_reload = row->reload != CONFIG_RESTART,
            .meaning = row->help,
            .range = row->range,
        };
        SINK_PUT(sink, &value);
        buffer_clear(&text);
    }
}

static const struct column config_columns[] = {
    LIST("values", put_values, value_schema, "All keys, with the values in force."),
};
static const struct schema config_schema = SCHEMA(document_call, config_columns, .name = "Config");

const struct document config_document = {
    .route = {.name = "config",
              .path = "config",
              .role = API_VIEWER,
              .summary = "Configuration in force.",
              .schema = &config_schema},
    .life_ms = 1000,

};
