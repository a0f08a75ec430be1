#include "node/base/error.h"

#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(a_new_error_replaces_code_and_text)
{
    struct error error = {};
    assert_false(error_is_set(&error));
    assert_false(error_set_code(&error, ERROR_LOGIN, "user %s is refused", "ana"));
    assert_true(error_is_set(&error));
    assert_int_equal(error.code, ERROR_LOGIN);
    assert_false(error_set(&error, "first: %s", error.text));
    assert_string_equal(error.text, "first: user ana is refused");
    assert_int_equal(error.code, ERROR_OTHER);
    error_clear(&error);
    assert_false(error_is_set(&error));
}

UNIT_TEST(added_text_keeps_the_code)
{
    struct error error;
    error_set_code(&error, ERROR_LOGIN, "refused");
    assert_false(error_prefix(&error, "daemon %d: ", 2));
    assert_false(error_append(&error, "; check %s", "the password"));
    assert_string_equal(error.text, "daemon 2: refused; check the password");
    assert_int_equal(error.code, ERROR_LOGIN);
}

UNIT_TEST(a_long_text_is_cut_between_characters)
{
    static const char fish[] = "\xf0\x9f\x90\x9f";
    char letters[ERROR_TEXT_SIZE];
    memset(letters, 'a', sizeof(letters));
    for (int room = 0; room <= 4; room++) {
        struct error error;
        int size = ERROR_TEXT_SIZE - 1 - room;
        error_set(&error, "%.*s%s%s", size, letters, fish, fish);
        assert_string_equal(error.text + size, room == 4 ? fish : "");
        error_append(&error, "%s", fish);
        assert_string_equal(error.text + size, room == 4 ? fish : "");
    }
}
