#include "node/api/routing/json_schema.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define HASH_PATTERN    "^[0-9a-f]{64}$"
#define DECIMAL_PATTERN "^(0|[1-9][0-9]*)$"

static const struct value_type {
    const char *json;
    const char *name, *doc, *pattern; // only for types that are OpenAPI components
} types[] = {
    [COLUMN_BOOL] = {.json = "boolean"},
    [COLUMN_COUNT] = {.json = "integer"},
    [COLUMN_INTEGER] = {.json = "integer"},
    [COLUMN_NUMBER] = {.json = "number"},
    [COLUMN_ESTIMATE] = {.json = "number"},
    [COLUMN_TEXT] = {.json = "string"},
    [COLUMN_TIME] = {"integer", "Time", "Seconds since 1970.", nullptr},
    [COLUMN_SATS] = {"string", "Sats",
                     "Amount in base units of the coin (satoshi), as decimal text.",
                     DECIMAL_PATTERN},
    [COLUMN_DECIMAL] = {"string", "Decimal",
                        "Work in hashes, as decimal text, because it exceeds 2^53.",
                        DECIMAL_PATTERN},
    [COLUMN_ID] = {"string", "Id",
                   "Id of a share, a link, a node or the pool in hex, in wire order.",
                   HASH_PATTERN},
    [COLUMN_BLOCK_ID] = {"string", "BlockId",
                         "Hash in hex, byte-reversed as block explorers show it.", HASH_PATTERN},
    [COLUMN_HEX] = {"string", "Hex", "Bytes in hex.", "^([0-9a-f]{2})*$"},
    [COLUMN_BITS] = {"string", "Bits", "Target in compact form, in hex.", "^[0-9a-f]{8}$"},
};

// An entry of components/schemas in OpenAPI. Exactly one of `type`, `column` and `schema` is set.
struct component {
    const char *name;
    const struct value_type *type;
    const struct column *column;
    const struct schema *schema;
    struct envelope envelope; // of the schema; without one its tag is nullptr
};

void json_schema_clear(struct json_schema *out)
{
    free(out->components);
}

static void refer(struct json_schema *out, struct component component)
{
    char path[128];
    snprintf(path, sizeof(path), "#/components/schemas/%s", component.name);
    json_write_text(out->writer, "$ref", path);
    for (size_t i = 0; i < out->count; i++) {
        if (strcmp(out->components[i].name, component.name) == 0)
            return;
    }
    MEMORY_APPEND(out->components, out->count, out->capacity, component);
}

static void write_doc(struct json_writer *writer, const char *doc)
{
    if (doc != nullptr)
        json_write_text(writer, "description", doc);
}

static void write_type(struct json_writer *writer, const char *type, bool is_nullable)
{
    if (!is_nullable) {
        json_write_text(writer, "type", type);
        return;
    }
    json_begin_array(writer, "type");
    json_write_text(writer, nullptr, type);
    json_write_text(writer, nullptr, "null");
    json_end_array(writer);
}

// Makes a schema nullable with "oneOf". References and enums need this, because adding "null" to a
// type does not work for them.
static void begin_or_null(struct json_writer *writer, bool is_nullable)
{
    if (!is_nullable)
        return;
    json_begin_array(writer, "oneOf");
    json_begin_object(writer, nullptr);
}

static void end_or_null(struct json_writer *writer, bool is_nullable)
{
    if (!is_nullable)
        return;
    json_end_object(writer);
    json_begin_object(writer, nullptr);
    json_write_text(writer, "type", "null");
    json_end_object(writer);
    json_end_array(writer);
}

void json_schema_write_words(struct json_writer *writer, const char *words)
{
    const char *separator = strchr(words, '|') != nullptr ? "|" : " ";
    json_begin_array(writer, "enum");
    while (*words != '\0') {
        size_t size = strcspn(words, separator);
        json_write_text_sized(writer, nullptr, words, size);
        words += size + strspn(words + size, separator);
    }
    json_end_array(writer);
}

static void write_value(struct json_schema *out, const struct column *column, bool is_nullable)
{
    struct json_writer *writer = out->writer;
    const struct value_type *type = &types[column->type];
    // Nullable times and bytes get a plain type instead of a reference, as in the OpenAPI
    // descriptions of earlier releases.
    bool is_plain = is_nullable && (column->type == COLUMN_TIME || column->type == COLUMN_HEX);
    if (column->words != nullptr) {
        begin_or_null(writer, is_nullable);
        write_type(writer, type->json, false);
        json_schema_write_words(writer, column->words);
        end_or_null(writer, is_nullable);
    } else if (type->name != nullptr && !is_plain) {
        begin_or_null(writer, is_nullable);
        refer(out, (struct component){type->name, .type = type});
        end_or_null(writer, is_nullable);
    } else {
        write_type(writer, type->json, is_nullable);
    }
    if (column->type == COLUMN_COUNT || column->has_min || column->min > 0)
        json_write_u64(writer, "minimum", column->min);
    if (column->max > 0)
        json_write_u64(writer, "maximum", column->max);
}

static void write_column(struct json_schema *out, const char *name, const struct column *column,
                         const char *doc);

// doc: replaces the sentence of the first column; may be nullptr.
static void write_properties(struct json_schema *out, const struct schema *schema, const char *doc)
{
    for (size_t i = 0; i < schema->columns_count; i++) {
        const struct column *column = &schema->columns[i];
        const char *own_doc = i == 0 && doc != nullptr ? doc : column->doc;
        assert(column->schema == nullptr || column->source != nullptr ||
               column->size == column->schema->row_size);
        if (column->name == nullptr)
            write_properties(out, column->schema, own_doc);
        else
            write_column(out, column->name, column, own_doc);
    }
}

static void write_required(struct json_writer *writer, const struct schema *schema)
{
    for (size_t i = 0; i < schema->columns_count; i++) {
        const struct column *column = &schema->columns[i];
        if (column->omit.test != WHEN_NEVER)
            continue;
        if (column->name == nullptr)
            write_required(writer, column->schema);
        else
            json_write_text(writer, nullptr, column->name);
    }
}

static void write_object(struct json_schema *out, const struct schema *schema,
                         const struct envelope *envelope, bool is_nullable)
{
    struct json_writer *writer = out->writer;
    write_type(writer, "object", is_nullable);
    json_write_bool(writer, "additionalProperties", false);
    json_begin_array(writer, "required");
    if (envelope != nullptr) {
        json_write_text(writer, nullptr, envelope->tag);
        write_required(writer, envelope->head);
    }
    write_required(writer, schema);
    json_end_array(writer);
    json_begin_object(writer, "properties");
    if (envelope != nullptr) {
        json_begin_object(writer, envelope->tag);
        json_write_text(writer, "const", envelope->value);
        json_end_object(writer);
        write_properties(out, envelope->head, nullptr);
    }
    write_properties(out, schema, nullptr);
    json_end_object(writer);
}

static void write_tuple(struct json_schema *out, const struct schema *schema, bool is_nullable)
{
    struct json_writer *writer = out->writer;
    write_type(writer, "array", is_nullable);
    json_begin_array(writer, "prefixItems");
    for (size_t i = 0; i < schema->columns_count; i++)
        write_column(out, nullptr, &schema->columns[i], schema->columns[i].doc);
    json_end_array(writer);
    json_write_bool(writer, "items", false);
    json_write_u64(writer, "minItems", schema->columns_count);
    json_write_u64(writer, "maxItems", schema->columns_count);
}

static void write_content(struct json_schema *out, const struct column *column);

static void write_row(struct json_schema *out, const struct schema *schema,
                      const struct envelope *envelope, bool is_nullable)
{
    if (schema->shape == SCHEMA_VALUE)
        write_content(out, &schema->columns[0]);
    else if (schema->shape == SCHEMA_TUPLE)
        write_tuple(out, schema, is_nullable);
    else
        write_object(out, schema, envelope, is_nullable);
}

void json_schema_write(struct json_schema *out, const struct schema *schema,
                       const struct envelope *envelope)
{
    if (schema->name == nullptr)
        write_row(out, schema, envelope, false);
    else
        refer(out, (struct component){schema->name, .schema = schema,
                                      .envelope =
                                          envelope != nullptr ? *envelope : (struct envelope){}});
}

static void write_list(struct json_schema *out, const struct column *column, bool is_nullable)
{
    struct json_writer *writer = out->writer;
    const struct schema *schema = column->schema;
    if (schema->shape == SCHEMA_PAIR) {
        write_type(writer, "object", is_nullable);
        write_column(out, "additionalProperties", &schema->columns[1], schema->columns[1].doc);
        return;
    }
    write_type(writer, "array", is_nullable);
    if (column->max > 0)
        json_write_u64(writer, "maxItems", column->max);
    json_begin_object(writer, "items");
    json_schema_write(out, schema, nullptr);
    json_end_object(writer);
}

// Writes the schema of a column without its description.
static void write_content(struct json_schema *out, const struct column *column)
{
    bool is_nullable = column->null.test != WHEN_NEVER;
    if (column->schema == nullptr) {
        write_value(out, column, is_nullable);
    } else if (column->type == COLUMN_LIST) {
        write_list(out, column, is_nullable);
    } else if (column->schema->name == nullptr) {
        write_row(out, column->schema, nullptr, is_nullable);
    } else {
        begin_or_null(out->writer, is_nullable);
        json_schema_write(out, column->schema, nullptr);
        end_or_null(out->writer, is_nullable);
    }
}

static void write_column(struct json_schema *out, const char *name, const struct column *column,
                         const char *doc)
{
    json_begin_object(out->writer, name);
    if (column->ref != nullptr) {
        refer(out, (struct component){column->ref, .column = column});
    } else {
        write_doc(out->writer, doc);
        write_content(out, column);
    }
    json_end_object(out->writer);
}

// Takes a copy, because writing can add components and so move them.
static void write_component(struct json_schema *out, struct component component)
{
    struct json_writer *writer = out->writer;
    json_begin_object(writer, component.name);
    if (component.type != nullptr) {
        write_doc(writer, component.type->doc);
        write_type(writer, component.type->json, false);
        if (component.type->pattern != nullptr)
            json_write_text(writer, "pattern", component.type->pattern);
    } else if (component.column != nullptr) {
        write_doc(writer, component.column->doc);
        write_content(out, component.column);
    } else {
        write_doc(writer, component.schema->doc);
        write_row(out, component.schema,
                  component.envelope.tag != nullptr ? &component.envelope : nullptr, false);
    }
    json_end_object(writer);
}

static int compare_components(const void *a, const void *b)
{
    const struct component *left = a, *right = b;
    return strcmp(left->name, right->name);
}

void json_schema_write_components(struct json_schema *out)
{
    // Components refer to further ones. A first pass, into a buffer without room, finds them all.
    struct json_writer *writer = out->writer;
    struct buffer nowhere = buffer_init(0);
    struct json_writer discarded = json_writer_init(&nowhere);
    out->writer = &discarded;
    for (size_t i = 0; i < out->count; i++)
        write_component(out, out->components[i]);
    out->writer = writer;
    if (out->count > 0)
        qsort(out->components, out->count, sizeof(*out->components), compare_components);
    for (size_t i = 0; i < out->count; i++)
        write_component(out, out->components[i]);
}
