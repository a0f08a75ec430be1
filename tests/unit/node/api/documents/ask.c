#include "tests/support/unit.h"
#include "tests/unit/node/api/documents/ask.h"
#include <string.h>
#include "tests/support/idle_node.h"
#include "node/api/server/control_documents.h"
#include "tests/support/u256_decimal.h"

void ask(struct idle_node *node, struct answer *answer, const char *request)
{
    answer->text = buffer_init(DOCUMENT_SIZE_MAX);
    struct document_progress progress = {.state = nullptr};
    for (answer->attempts = 1;
         control_documents_answer(idle_node_sources(node), request, strlen(request), &progress,
                                  &answer->text) == FOUND_LATER;
         answer->attempts++)
        assert_true(progress.has_steps_left);
    assert_false(answer->text.failed);
    answer->json = json_parse((const char *)answer->text.data, answer->text.size, 4000000);
    if (answer->json == nullptr)
        fail_msg("no JSON: %.*s", (int)answer->text.size, answer->text.data);
    answer->root = json_root(answer->json);
}

void answer_clear(struct answer *answer)
{
    json_free(answer->json);
    buffer_clear(&answer->text);
}

struct u256 get_u256(struct json_value object, const char *name)
{
    char text[80];
    struct u256 value;
    assert_true(json_to_text(json_get(object, name), text, sizeof(text)));
    assert_true(u256_from_decimal(&value, text));
    return value;
}

uint64_t get_u64(struct json_value object, const char *name)
{
    uint64_t value;
    assert_true(json_to_u64(json_get(object, name), &value));
    return value;
}

void assert_text_has(struct json_value object, const char *name, const char *part)
{
    char text[512];
    assert_true(json_to_text(json_get(object, name), text, sizeof(text)));
    if (strstr(text, part) == nullptr)
        fail_msg("\"%s\" is not in \"%s\"", part, text);
}
