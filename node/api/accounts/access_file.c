// Reads and writes accounts.json. Every member must be present and valid, and no other is allowed:
// a damaged file is rejected rather than granting rights by a guess.
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/io/private_file.h"
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/base/secret.h"

#define VERSION         1
#define FILE_SIZE_MAX   (1u << 20)
#define TOKENS_MAX      16384 // tokens of the JSON parser, not API tokens
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789._-"

struct access_account *access_account_find(struct access_book *book, const char *name)
{
    for (size_t i = 0; i < book->accounts_count; i++) {
        if (strcmp(book->accounts[i].name, name) == 0)
            return &book->accounts[i];
    }
    return nullptr;
}

struct access_token *access_token_find(struct access_book *book, const char *id)
{
    for (size_t i = 0; i < book->tokens_count; i++) {
        if (strcmp(book->tokens[i].id, id) == 0)
            return &book->tokens[i];
    }
    return nullptr;
}

bool access_name_is_right(const char *name)
{
    size_t size = strlen(name);
    return size > 0 && size < ACCESS_NAME_SIZE && strspn(name, NAME_CHARACTERS) == size &&
           strchr("._-", name[0]) == nullptr;
}

bool access_label_is_right(const char *label)
{
    size_t size = strlen(label);
    return size > 0 && size < ACCESS_LABEL_SIZE && json_text_is_plain(label, size);
}

void access_book_free(struct access_book *book)
{
    memory_free_secret(book, sizeof(*book));
}

struct file_position {
    const char *path;
    struct error *error;
};

// Sets the error and returns false.
static bool fail(const struct file_position *position, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static bool fail(const struct file_position *position, const char *format, ...)
{
    struct error what;
    va_list args;
    va_start(args, format);
    error_set_list(&what, format, args);
    va_end(args);
    return error_set(
        position->error,
        "accounts: \"%.200s\": %s. Repair the file or restore a copy. If you delete it, create "
        "all accounts again with \"shoal account add\"",
        position->path, what.text);
}

static bool read_role(struct json_value value, enum api_role *role)
{
    char text[16];
    return json_to_text(value, text, sizeof(text)) && api_role_from_text(text, role) &&
           *role != API_PUBLIC;
}

// null, or {"secret", "step"}.
static bool read_totp(struct json_value value, struct access_account *account)
{
    char text[TOTP_TEXT_SIZE];
    if (json_is_null(value))
        return true;
    account->has_totp = true;
    bool is_right = json_size(value) == 2 &&
                    json_to_text(json_get(value, "secret"), text, sizeof(text)) &&
                    totp_secret_read(text, account->totp_secret) &&
                    json_to_i64(json_get(value, "step"), &account->totp_step);
    sodium_memzero(text, sizeof(text));
    return is_right;
}

static bool read_account(const struct file_position *position, struct json_value value,
                         struct access_book *book)
{
    struct access_account *account = &book->accounts[book->accounts_count];
    if (!json_is_object(value) || json_size(value) != 5 ||
        !json_to_text(json_get(value, "name"), account->name, sizeof(account->name)) ||
        !access_name_is_right(account->name) || strcmp(account->name, ACCESS_LOCAL_NAME) == 0)
        return fail(position, "account %zu is invalid or has an invalid name",
                    book->accounts_count + 1);
    if (access_account_find(book, account->name) != nullptr)
        return fail(position, "account \"%s\" occurs twice", account->name);
    if (!read_role(json_get(value, "role"), &account->role))
        return fail(position, "account \"%s\" has no role", account->name);
    if (!json_to_text(json_get(value, "password"), account->password, sizeof(account->password)) ||
        !password_hash_is_ours(account->password))
        return fail(position, "account \"%s\" has no password hash", account->name);
    if (!json_to_i64(json_get(value, "created_at"), &account->created_at))
        return fail(position, "account \"%s\" has no created_at", account->name);
    if (!read_totp(json_get(value, "totp"), account))
        return fail(position, "account \"%s\" has an invalid second factor", account->name);
    return true;
}

static bool read_token(const struct file_position *position, struct json_value value,
                       struct access_book *book)
{
    struct access_token *token = &book->tokens[book->tokens_count];
    if (!json_is_object(value) || json_size(value) != 7 ||
        !json_to_text(json_get(value, "id"), token->id, sizeof(token->id)) ||
        strspn(token->id, "0123456789abcdef") != ACCESS_TOKEN_ID_SIZE - 1)
        return fail(position, "token %zu is invalid", book->tokens_count + 1);
    if (access_token_find(book, token->id) != nullptr)
        return fail(position, "token %s occurs twice", token->id);
    if (!json_to_text(json_get(value, "label"), token->label, sizeof(token->label)) ||
        !access_label_is_right(token->label) || !read_role(json_get(value, "role"), &token->role))
        return fail(position, "token %s has no label or no role", token->id);
    if (!json_to_text(json_get(value, "owner"), token->owner, sizeof(token->owner)) ||
        !access_name_is_right(token->owner))
        return fail(position, "token %s has no owner", token->id);
    if (!json_to_hex(json_get(value, "hash"), token->hash, sizeof(token->hash)))
        return fail(position, "token %s has no hash", token->id);
    struct json_value expires = json_get(value, "expires_at");
    if (!json_to_i64(json_get(value, "created_at"), &token->created_at) ||
        (!json_is_null(expires) &&
         (!json_to_i64(expires, &token->expires_at) || token->expires_at <= 0)))
        return fail(position, "token %s has no created_at or expires_at", token->id);
    return true;
}

static bool read_book(const struct file_position *position, struct json_value root,
                      struct access_book *book)
{
    uint64_t version;
    struct json_value accounts = json_get(root, "accounts"), tokens = json_get(root, "tokens");
    if (!json_to_u64(json_get(root, "version"), &version) || version != VERSION)
        return fail(position, "unsupported version (this program supports %d)", VERSION);
    if (json_size(root) != 3 || !json_is_array(accounts) || !json_is_array(tokens))
        return fail(position, "it must contain exactly version, accounts and tokens");
    if (json_size(accounts) > ACCESS_ACCOUNTS_MAX || json_size(tokens) > ACCESS_TOKENS_MAX)
        return fail(position, "more than %d accounts or %d tokens", ACCESS_ACCOUNTS_MAX,
                    ACCESS_TOKENS_MAX);
    for (struct json_value v = json_first(accounts); json_exists(v); v = json_next(v)) {
        if (!read_account(position, v, book))
            return false;
        book->accounts_count++;
    }
    for (struct json_value v = json_first(tokens); json_exists(v); v = json_next(v)) {
        if (!read_token(position, v, book))
            return false;
        book->tokens_count++;
    }
    // Every token must belong to an account.
    for (size_t i = 0; i < book->tokens_count; i++) {
        const struct access_token *token = &book->tokens[i];
        if (strcmp(token->owner, ACCESS_LOCAL_NAME) != 0 &&
            access_account_find(book, token->owner) == nullptr)
            return fail(position, "the owner of token %s, \"%s\", has no account", token->id,
                        token->owner);
    }
    return true;
}

bool access_book_decode(const char *path, const struct buffer *text, struct access_book *book,
                        struct error *error)
{
    const struct file_position at = {path, error}, *position = &at;
    if (text->failed)
        return fail(position, "larger than %u bytes", FILE_SIZE_MAX);
    struct json *json = json_parse((const char *)text->data, text->size, TOKENS_MAX);
    if (json == nullptr)
        return fail(position, "not valid JSON");
    bool is_right = read_book(position, json_root(json), book);
    json_free(json);
    return is_right;
}

bool access_file_check(const struct buffer *text, size_t *accounts_count)
{
    struct error ignored;
    struct access_book *book = memory_new(1, sizeof(*book));
    bool is_valid = access_book_decode("", text, book, &ignored);
    *accounts_count = is_valid ? book->accounts_count : 0;
    access_book_free(book);
    return is_valid;
}

struct access_book *access_book_read(const char *path, struct log *log, struct error *error)
{
    struct error reason;
    struct access_book *book = memory_new(1, sizeof(*book));
    struct buffer text = buffer_init(FILE_SIZE_MAX);
    bool is_right = false;
    switch (private_file_read(path, "password hashes", log, &text, &reason)) {
    case PRIVATE_FILE_MISSING:
        is_right = true;
        break;
    case PRIVATE_FILE_READ:
        is_right = access_book_decode(path, &text, book, error);
        break;
    case PRIVATE_FILE_FAILED:
        error_set(error, "accounts: %s", reason.text);
        break;
    }
    secret_clear(&text);
    if (is_right)
        return book;
    access_book_free(book);
    return nullptr;
}

static void write_account(const struct access_account *account, struct json_writer *writer)
{
    json_begin_object(writer, nullptr);
    json_write_text(writer, "name", account->name);
    json_write_text(writer, "role", api_role_text(account->role));
    json_write_text(writer, "password", account->password);
    json_write_i64(writer, "created_at", account->created_at);
    if (account->has_totp) {
        char text[TOTP_TEXT_SIZE];
        totp_secret_write(account->totp_secret, text);
        json_begin_object(writer, "totp");
        json_write_text(writer, "secret", text);
        json_write_i64(writer, "step", account->totp_step);
        json_end_object(writer);
        sodium_memzero(text, sizeof(text));
    } else {
        json_write_null(writer, "totp");
    }
    json_end_object(writer);
}

void access_book_encode(const struct access_book *book, struct buffer *out)
{
    struct json_writer writer = json_begin_document(out);
    json_write_u64(&writer, "version", VERSION);
    json_begin_array(&writer, "accounts");
    for (size_t i = 0; i < book->accounts_count; i++)
        write_account(&book->accounts[i], &writer);
    json_end_array(&writer);
    json_begin_array(&writer, "tokens");
    for (size_t i = 0; i < book->tokens_count; i++) {
        json_begin_object(&writer, nullptr);
        json_write_text(&writer, "id", book->tokens[i].id);
        json_write_text(&writer, "label", book->tokens[i].label);
        json_write_text(&writer, "role", api_role_text(book->tokens[i].role));
        json_write_text(&writer, "owner", book->tokens[i].owner);
        json_write_hex(&writer, "hash", book->tokens[i].hash, sizeof(book->tokens[i].hash));
        json_write_i64(&writer, "created_at", book->tokens[i].created_at);
        if (book->tokens[i].expires_at == ACCESS_TOKEN_NEVER)
            json_write_null(&writer, "expires_at");
        else
            json_write_i64(&writer, "expires_at", book->tokens[i].expires_at);
        json_end_object(&writer);
    }
    json_end_array(&writer);
    json_end_object(&writer);
    write_u8(out, '\n');
}

static bool fail_write(struct api_problem *problem, const char *reason)
{
    return api_problem_set(problem, 503, nullptr,
                           "Nothing was changed: %s. Free disk space or correct the permissions.",
                           reason);
}

bool access_book_prepare(const char *path, const struct access_book *book,
                         struct api_problem *problem)
{
    struct error reason = {.text = "the file is too large"};
    struct buffer text = buffer_init(FILE_SIZE_MAX);
    access_book_encode(book, &text);
    bool is_done = !text.failed && private_file_prepare(path, text.data, text.size, &reason);
    secret_clear(&text);
    return is_done || fail_write(problem, reason.text);
}

bool access_book_commit(const char *path, struct api_problem *problem)
{
    struct error reason;
    return private_file_commit(path, &reason) || fail_write(problem, reason.text);
}
