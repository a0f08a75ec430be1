// The marks of private values: what visitors see of them, and that no other reader sees a mark.
#include "node/base/private.h"

#include <string.h>
#include "node/base/json/json.h"
#include "node/base/text/text.h"
#include "tests/support/unit.h"

static void assert_written(struct buffer *out, const char *wanted)
{
    write_u8(out, '\0');
    assert_string_equal((const char *)out->data, wanted);
    buffer_clear(out);
}

static void assert_visitor_sees(const char *text, const char *wanted)
{
    struct buffer out = buffer_init(SIZE_MAX);
    private_write_hidden(&out, text);
    assert_written(&out, wanted);
}

UNIT_TEST(marked_values_are_hidden_whatever_their_form)
{
    struct error text =
        error_make("the disk of %s is full, says %s.", private_value("anna's %s", "data").text,
                   private_value("x").text);
    assert_visitor_sees(text.text, "the disk of [hidden] is full, says [hidden].");
    assert_visitor_sees(private_value("a b").text, "");
    private_unmark(text.text);
    assert_string_equal(text.text, "the disk of anna's data is full, says x.");
}

UNIT_TEST(value_cannot_end_its_mark)
{
    const char *forged = "a" PRIVATE_END " secret " PRIVATE_BEGIN "b";
    assert_visitor_sees(error_make("at %s now", private_value("%s", forged).text).text,
                        "at [hidden] now");
    assert_visitor_sees(error_make("at %s now", private_foreign(forged).text).text,
                        "at [hidden] now");
}

UNIT_TEST(cut_at_either_end_shows_no_part_of_a_value)
{
    const struct error text = error_make("at %s now", private_value("XXXX").text);
    for (size_t i = 0; i <= strlen(text.text); i++) {
        struct buffer out = buffer_init(SIZE_MAX);
        private_write_hidden(&out, error_make("%.*s", (int)i, text.text).text);
        private_write_hidden(&out, text.text + i);
        write_u8(&out, '\0');
        assert_null(strchr((const char *)out.data, 'X'));
        buffer_clear(&out);
    }
}

UNIT_TEST(foreign_text_is_private_from_its_first_url_path_address_or_name)
{
    static const char *const cases[][2] = {
        {"bad-cb-amount", "bad-cb-amount"},
        {"Loading block index...", "Loading block index..."},
        {"cannot open dir=/mnt/My Disk/anna.", "cannot open [hidden]."},
        {"cannot open C:\\Users\\anna", "cannot open [hidden]"},
        {"ask zmq://attic:28332 or attic", "ask [hidden]"},
        {"wallet \"anna smith\" is locked", "wallet [hidden]"},
        {"too many logins from 203.0.113.7.", "too many logins from [hidden]."},
        {"banned: 2001:db8::7 for a day", "banned: [hidden]"},
        {"cannot reach attic:28332", "cannot reach [hidden]"},
        {"cannot resolve attic.example", "cannot resolve [hidden]"},
        {"confirm anna@attic first", "confirm [hidden]"},
        {"pool refuses: the minimum is 0.5. Raise it.",
         "pool refuses: the minimum is 0.5. Raise it."},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct error text = private_foreign(cases[i][0]);
        assert_visitor_sees(text.text, cases[i][1]);
        private_unmark(text.text);
        assert_string_equal(text.text, cases[i][0]);
    }
}

UNIT_TEST(json_and_terminals_get_the_value_without_marks)
{
    const struct error text = error_make("at %s", private_value("home").text);
    struct buffer out = buffer_init(SIZE_MAX);
    struct json_writer writer = json_writer_init(&out);
    json_write_text(&writer, nullptr, text.text);
    text_write_safe(&out, text.text);
    assert_written(&out, "\"at home\"at home");
}
