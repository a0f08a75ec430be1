// pool.json: pool files and their canonical form (protocol section 1).
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/limits.h"
#include "node/config/values/text_file.h"
#include "tests/vectors/vectors.h"

static void check_text_reads_back(const struct vector_case *c, const struct pool *pool)
{
    struct pool again;
    struct pool_error error;
    struct buffer text = buffer_init(LIMIT_POOL_FILE_SIZE);
    pool_write_text(pool, &text);
    if (!pool_parse((const char *)text.data, text.size, &again, &error))
        vector_malformed(c, "text as written", error.cause.text);
    else if (!hash_equal(&again.id, &pool->id))
        vector_malformed(c, "text as written", "it reads back as another pool");
    buffer_clear(&text);
}

static enum case_outcome check_pool(const struct vector_case *c, bool accepted,
                                    const struct pool *pool)
{
    uint8_t bytes[256];
    if (!vector_agrees_to_accept(c, accepted))
        return vector_outcome(c);
    struct buffer canonical = buffer_init_fixed(bytes, sizeof(bytes));
    pool_write_canonical(pool, &canonical);
    vector_known_keys(c, c->expect, "canonical pool_id");
    vector_check_hex(c, c->expect, "canonical", canonical.data, canonical.size);
    vector_check_hash(c, c->expect, "pool_id", &pool->id);
    check_text_reads_back(c, pool);
    return vector_outcome(c);
}

// A value as written in a pool file: JSON strings without quotes, numbers unchanged.
static bool value_text(struct json_value value, char *out, size_t capacity)
{
    if (json_is_text(value))
        return json_to_text(value, out, capacity);
    struct text_span text = json_raw(value);
    snprintf(out, capacity, "%.*s", (int)text.size, text.at);
    return json_is_number(value) && text.size < capacity;
}

static bool set_keys(struct json_value keys, struct pool *pool)
{
    struct pool_error error;
    struct pool_key_info info;
    char value[512];
    for (struct json_value v = json_first(keys); json_exists(v); v = json_next(v)) {
        char key[64];
        struct text_span name = json_name(v);
        snprintf(key, sizeof(key), "%.*s", (int)name.size, name.at);
        if (!value_text(v, value, sizeof(value)) || !pool_set(pool, key, value, &error))
            return false;
    }
    for (size_t i = 0; pool_key_row(i, &info); i++) {
        if (info.default_text[0] == '\0' && !json_exists(json_get(keys, info.name)))
            return false;
    }
    return pool_finish(pool, &error);
}

enum case_outcome vector_pool_keys_case(const struct vector_case *c)
{
    struct pool pool;
    pool_defaults(&pool);
    bool accepted = set_keys(json_get(c->inputs, "pool"), &pool);
    return check_pool(c, accepted, &pool);
}

enum case_outcome vector_pool_text_case(const struct vector_case *c)
{
    struct pool pool;
    struct pool_error error;
    struct json_value text = json_get(c->inputs, "text");
    struct text_span raw = json_raw(text); // never shorter than the text without its escapes
    char *copy = json_is_text(text) ? malloc(raw.size + 1) : nullptr;
    if (copy == nullptr || !json_to_text(text, copy, raw.size + 1)) {
        vector_malformed(c, "text", "no text, or out of memory");
        free(copy);
        return CASE_FAILED;
    }
    bool accepted = pool_parse(copy, strlen(copy), &pool, &error);
    free(copy);
    return check_pool(c, accepted, &pool);
}

enum case_outcome vector_pool_file_case(const struct vector_case *c)
{
    struct pool pool;
    struct pool_error error;
    struct error wrong;
    struct buffer file = buffer_init(LIMIT_POOL_FILE_SIZE);
    struct buffer text = buffer_init(2 * LIMIT_POOL_FILE_SIZE);
    if (vector_read_blob(c, c->inputs, "file", &file)) {
        bool accepted = text_file_decode(file.data, file.size, &text, &wrong) &&
                        pool_parse((const char *)text.data, text.size, &pool, &error);
        check_pool(c, accepted, &pool);
    }
    buffer_clear(&file);
    buffer_clear(&text);
    return vector_outcome(c);
}
