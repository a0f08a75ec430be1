// Writes schemas (node/base/schema/schema.h) as JSON Schema 2020-12, for openapi.c. Whatever has a
// name is written as a reference, and noted for the components of the description.
#ifndef SHOAL_NODE_API_ROUTING_JSON_SCHEMA_H
#define SHOAL_NODE_API_ROUTING_JSON_SCHEMA_H

#include "node/base/json/json.h"
#include "node/base/schema/schema.h"

// What precedes the columns of an answer or an event: a member with a constant text, such as
// "document": "status", and the columns of `head`.
struct envelope {
    const char *tag, *value;
    const struct schema *head;
};

struct json_schema {
    struct json_writer *writer;
    struct component *components; // the components referenced so far
    size_t count, capacity;
};

void json_schema_clear(struct json_schema *out);

// All functions write members of an object that the caller has begun.

// The schema, or a reference to it. envelope may be nullptr.
void json_schema_write(struct json_schema *out, const struct schema *schema,
                       const struct envelope *envelope);
// A member for each component that was referred to, in the order of their names.
void json_schema_write_components(struct json_schema *out);
// The member "enum", from words that are separated by '|' or else by spaces.
void json_schema_write_words(struct json_writer *writer, const char *words);

#endif
