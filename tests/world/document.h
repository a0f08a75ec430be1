// Reads JSON documents by paths such as "sharechain.height" or "miners.0.name".
#ifndef SHOAL_TESTS_WORLD_DOCUMENT_H
#define SHOAL_TESTS_WORLD_DOCUMENT_H

#include "node/base/json/json.h"
#include "tests/world/world.h"

// Parses a copy of the text, which lasts as long as the world.
struct json_value document_parse(struct world *world, const void *text, size_t size);
// Absent if there is no such value. The path "" is the document itself.
struct json_value value_at(struct json_value document, const char *path);

// These fail the test, and print the document, if the value is absent or of another type.
int64_t integer_at(struct json_value document, const char *path);
double number_at(struct json_value document, const char *path);
bool truth_at(struct json_value document, const char *path);
size_t count_at(struct json_value document, const char *path);     // items of an array
const char *text_at(struct json_value document, const char *path); // lasts as long as the world

#endif
