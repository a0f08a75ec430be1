// accounts.json with one member wrong at a time.
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/accounts/access_fixture.h"

#define HEX_16 "0123456789abcdef"
#define ACCOUNT                                                                                    \
    "{'name':'%s%zu','role':'admin','password':'%s','created_at':1,'totp':{'secret':'"             \
    "ABCDEFGHABCDEFGHABCDEFGHABCDEFGH','step':2}}"
#define TOKEN                                                                                      \
    "{'id':'%016zx','label':'ci','role':'viewer','owner':'local','hash':'" HEX_16 HEX_16           \
        HEX_16 HEX_16 "','created_at':3,'expires_at':4}"

// The file has ' in place of ". The caller clears it.
static struct buffer make_file(size_t accounts, size_t tokens)
{
    struct buffer text = buffer_init(SIZE_MAX);
    write_text(&text, "{'version':1,'accounts':[");
    for (size_t i = 0; i < accounts; i++)
        write_format(&text, ACCOUNT "%s", "a", i, access_fixture_hash(),
                     i + 1 < accounts ? "," : "");
    write_text(&text, "],'tokens':[");
    for (size_t i = 0; i < tokens; i++)
        write_format(&text, TOKEN "%s", i, i + 1 < tokens ? "," : "");
    write_text(&text, "]}");
    write_u8(&text, 0);
    return text;
}

// Replaces the first `old` in the file. The text of the error is empty if the file is valid.
static struct error decode(struct buffer file, const char *old, const char *fresh)
{
    struct error error = {};
    struct access_book *book = calloc(1, sizeof *book);
    const char *at = strstr((const char *)file.data, old);
    assert_non_null(at);
    struct buffer text = buffer_init(SIZE_MAX);
    write_bytes(&text, file.data, (size_t)(at - (const char *)file.data));
    write_text(&text, fresh);
    write_text(&text, at + strlen(old));
    for (size_t i = 0; i < text.size; i++)
        text.data[i] = text.data[i] == '\'' ? '"' : text.data[i];
    bool is_valid = access_book_decode("file", &text, book, &error);
    assert_int_equal(is_valid, error.text[0] == '\0');
    buffer_clear(&text);
    buffer_clear(&file);
    free(book);
    return error;
}

UNIT_TEST(each_wrong_member_is_named)
{
    static const struct {
        const char *old, *fresh, *words;
    } cases[] = {
        {"'version':1", "'version':'1'", "unsupported version"},
        {"'name':'a0'", "'name':0", "account 1 is invalid"},
        {"'name':'a0'", "'name':''", "account 1 is invalid"},
        {"'name':'a0'", "'name':'A'", "account 1 is invalid"},
        {"'name':'a0'", "'name':'local'", "account 1 is invalid"},
        {"'name':'a0'", "'name':'a0','more':0", "account 1 is invalid"},
        {"'role':'admin'", "'role':'public'", "has no role"},
        {"'role':'admin'", "'role':'king'", "has no role"},
        {"'role':'admin'", "'role':3", "has no role"},
        {"t=2", "t=3", "no password hash"},
        {"$argon2id", "$$argon2id", "no password hash"},
        {"zek'", "zek '", "no password hash"},
        {"zek'", "ze '", "no password hash"},
        {"'created_at':1", "'created_at':null", "has no created_at"},
        {"'step':2", "'step':'2'", "invalid second factor"},
        {"'step':2", "'step':2,'more':0", "invalid second factor"},
        {"'id':'0", "'more':0,'id':'0", "token 1 is invalid"},
        {"'id':'0", "'id':'x", "token 1 is invalid"},
        {"'id':'0", "'id':'00", "token 1 is invalid"},
        {"'label':'ci'", "'label':'c\\n'", "no label or no role"},
        {"'role':'viewer'", "'role':'king'", "no label or no role"},
        {"'owner':'local'", "'owner':'A'", "has no owner"},
        {"'hash':'0", "'hash':'", "has no hash"},
        {"'created_at':3", "'created_at':'3'", "no created_at or expires_at"},
        {"'expires_at':4", "'expires_at':'4'", "no created_at or expires_at"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct error error = decode(make_file(1, 1), cases[i].old, cases[i].fresh);
        if (strstr(error.text, cases[i].words) == nullptr)
            fail_msg("%s: %s", cases[i].fresh, error.text);
    }
}

UNIT_TEST(accounts_and_tokens_are_arrays_of_bounded_size)
{
    assert_int_equal(decode(make_file(ACCESS_ACCOUNTS_MAX, ACCESS_TOKENS_MAX), "", "").text[0],
                     '\0');
    assert_non_null(
        strstr(decode(make_file(ACCESS_ACCOUNTS_MAX + 1, 0), "", "").text, "more than"));
    assert_non_null(strstr(decode(make_file(0, ACCESS_TOKENS_MAX + 1), "", "").text, "more than"));
    assert_non_null(strstr(decode(make_file(0, 1), "[]", "0").text, "exactly"));
    assert_non_null(strstr(decode(make_file(1, 0), "[]", "0").text, "exactly"));
    struct error error = {};
    assert_false(access_book_decode("file", &(struct buffer){.failed = true}, nullptr, &error));
    assert_non_null(strstr(error.text, "larger than"));
}
