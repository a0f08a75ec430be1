#include "tests/world/document.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/io/internal.h"

#define SHOWN_MAX 3000

static void release_json(void *json)
{
    json_free(json);
}

struct json_value document_parse(struct world *world, const void *text, size_t size)
{
    const char *copy = world_text(world, "%.*s", (int)size, size == 0 ? "" : (const char *)text);
    struct json *json = json_parse(copy, size, size + 1);
    if (json == nullptr)
        fail_msg("not JSON: %.*s", SHOWN_MAX, copy);
    world_keep(world, release_json, json);
    return json_root(json);
}

struct json_value value_at(struct json_value document, const char *path)
{
    while (*path != '\0') {
        char name[128];
        size_t size = strcspn(path, ".");
        snprintf(name, sizeof(name), "%.*s", (int)size, path);
        path += path[size] == '.' ? size + 1 : size;
        if (!json_is_array(document)) {
            document = json_get(document, name);
            continue;
        }
        document = json_first(document);
        for (unsigned long left = strtoul(name, nullptr, 10); left > 0; left--)
            document = json_next(document);
    }
    return document;
}

static void require(bool is_found, const char *kind, struct json_value document, const char *path)
{
    struct text_span text = {"", 0};
    if (is_found)
        return;
    if (json_exists(document))
        text = json_raw(document);
    fprintf(stderr, "%.*s\n", text.size < SHOWN_MAX ? (int)text.size : SHOWN_MAX, text.at);
    fail_msg("the document has no %s at \"%s\"", kind, path);
}

int64_t integer_at(struct json_value document, const char *path)
{
    int64_t value = 0;
    require(json_to_i64(value_at(document, path), &value), "integer", document, path);
    return value;
}

double number_at(struct json_value document, const char *path)
{
    double value = 0;
    require(json_to_double(value_at(document, path), &value), "number", document, path);
    return value;
}

bool truth_at(struct json_value document, const char *path)
{
    bool value = false;
    require(json_to_bool(value_at(document, path), &value), "boolean", document, path);
    return value;
}

size_t count_at(struct json_value document, const char *path)
{
    struct json_value array = value_at(document, path);
    require(json_is_array(array), "array", document, path);
    return json_size(array);
}

const char *text_at(struct json_value document, const char *path)
{
    struct json_value value = value_at(document, path);
    require(json_is_text(value), "text", document, path);
    struct text_span raw = json_raw(value);
    char *text = memory_new(raw.size + 1, 1);
    world_keep(the_world, free, text);
    require(json_to_text(value, text, raw.size + 1), "text", document, path);
    return text;
}
