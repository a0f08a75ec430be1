#include "node/base/json/patch.h"
#include <string.h>
#include "tests/support/unit.h"

// Returns whether the patch has words.
static bool assert_patch(const char *before, const char *after, const char *wanted)
{
    char text[256] = "";
    struct json *old = json_parse(before, strlen(before), 99),
                *new = json_parse(after, strlen(after), 99);
    struct buffer out = buffer_init_fixed(text, sizeof(text) - 1);
    bool has_words = json_patch_write(&out, json_root(old), json_root(new));
    json_free(old);
    json_free(new);
    assert_string_equal(text, wanted);
    return has_words;
}

UNIT_TEST(only_changed_values_are_written)
{
    assert_patch("{\"a\":[1]}", "{\"a\":[1]}", "{}");
    assert_patch("{\"a\":1,\"b\":[2,3]}", "{\"a\":1,\"b\":[2,null]}", "{\"1\":{\"1\":null}}");
    assert_patch("[1]", "[\"1\"]", "{\"0\":\"1\"}");
}

UNIT_TEST(value_of_another_shape_is_replaced)
{
    assert_patch("{\"a\":1}", "{\"b\":1}", "[{\"b\":1}]");
    assert_patch("{\"a\":1}", "{}", "[{}]");
    assert_patch("[null]", "[[]]", "{\"0\":[[]]}");
    assert_patch("{\"a\":1,\"7\":1}", "{\"a\":2,\"7\":1}", "[{\"a\":2,\"7\":1}]");
}

UNIT_TEST(moved_items_are_not_repeated)
{
    assert_patch("[1,2,3,4]", "[2,3,4,5]", "{\"shift\":1,\"length\":4,\"3\":5}");
    assert_patch("[4,3,2,1]", "[5,4,3,2]", "{\"shift\":-1,\"length\":4,\"0\":5}");
    assert_patch("[0,0,0,1]", "[0,0,0,2]", "{\"3\":2}");
    assert_patch("[1]", "[]", "{\"shift\":0,\"length\":0}");
    assert_patch("[]", "[\"\"]", "{\"shift\":0,\"length\":1,\"0\":\"\"}");
}

UNIT_TEST(words_count_only_if_the_patch_has_them)
{
    assert_false(assert_patch("[\"key\",\"1\"]", "[\"key\",\"20\"]", "{\"1\":\"20\"}"));
    assert_true(assert_patch("[1,1]", "[\"2\\\"\",3]", "{\"0\":\"2\\\"\",\"1\":3}"));
    assert_true(assert_patch("{}", "{\"a\":[1,\"key\"]}", "[{\"a\":[1,\"key\"]}]"));
}
