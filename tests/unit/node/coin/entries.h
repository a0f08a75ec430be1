// Entries of a template's transaction list as C literals. The JSON uses single quotes for
// readability.
#ifndef SHOAL_TESTS_UNIT_NODE_COIN_ENTRIES_H
#define SHOAL_TESTS_UNIT_NODE_COIN_ENTRIES_H

#include "node/base/bytes.h"
#include "node/base/json/json.h"
#include "tests/unit/node/coin/support.h"

#define ENTRY(data, more) "{'data':'" data "'," more "}"
#define LIST_1(a)         "[" a "]"
#define LIST_2(a, b)      "[" a "," b "]"
#define LIST_3(a, b, c)   "[" a "," b "," c "]"

// Replaces single quotes by double ones in a buffer, which the document borrows, and parses the
// text.
static inline struct json *json_parse_quoted(const char *text, struct buffer *quoted)
{
    *quoted = buffer_init(64u << 20);
    write_text(quoted, text);
    assert_false(quoted->failed);
    uint8_t *end = quoted->data + quoted->size;
    for (uint8_t *at = quoted->data; (at = memchr(at, '\'', (size_t)(end - at))) != nullptr;)
        *at = '"';
    struct json *json = json_parse((const char *)quoted->data, quoted->size, 2000000);
    assert_non_null(json);
    return json;
}

#endif
