// Sends requests to a node under test, and reads its answers.
#ifndef SHOAL_TESTS_UNIT_NODE_API_DOCUMENTS_ASK_H
#define SHOAL_TESTS_UNIT_NODE_API_DOCUMENTS_ASK_H

#include "node/api/documents/table.h"
#include "node/base/json/json.h"
#include "node/base/encoding/u256.h"
#include "node/api/documents/document.h"

struct idle_node;

// An answer, kept with its text.
struct answer {
    struct buffer text;
    struct json *json;
    struct json_value root;
    size_t attempts; // in a running node, each attempt takes one turn of the event loop
};

// Sends a request as the control socket does. The answer must be JSON.
void ask(struct idle_node *node, struct answer *answer, const char *request);
void answer_clear(struct answer *answer);

// These fail the test if the member is missing.
struct u256 get_u256(struct json_value object, const char *name);
uint64_t get_u64(struct json_value object, const char *name);
void assert_text_has(struct json_value object, const char *name, const char *part);

#endif
