// API tokens, and the documents about accounts and tokens.
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/base/encoding/hex.h"

static bool check_wish(const struct api_identity *who, const struct access_token_wish *wish,
                       struct api_problem *problem)
{
    if (!access_label_is_right(wish->label))
        return api_problem_set(problem, 400, "label",
                               "label: must be 1 to 64 bytes of text without control characters. "
                               "Describe the use of the token.");
    if (wish->role == API_PUBLIC)
        return api_problem_set(problem, 400, "role", "role: must be viewer, operator or admin.");
    if (wish->role > who->role)
        return api_problem_set(problem, 403, "role",
                               "role: a token cannot have more rights than your role, %s.",
                               api_role_text(who->role));
    if (wish->expires_s != ACCESS_TOKEN_NEVER &&
        (wish->expires_s < ACCESS_TOKEN_MIN_S || wish->expires_s > ACCESS_TOKEN_MAX_S))
        return api_problem_set(
            problem, 400, "expires_s",
            "expires_s: %lld is not valid. Use %d to %d seconds, or 0 for never.",
            (long long)wish->expires_s, ACCESS_TOKEN_MIN_S, ACCESS_TOKEN_MAX_S);
    return true;
}

// At the limit, removes expired tokens.
static bool make_room(struct access_book *book, struct now now, struct api_problem *problem)
{
    size_t kept = 0;
    if (book->tokens_count < ACCESS_TOKENS_MAX)
        return true;
    for (size_t i = 0; i < book->tokens_count; i++) {
        if (access_token_is_expired(&book->tokens[i], now))
            continue;
        book->tokens[kept] = book->tokens[i];
        kept++;
    }
    book->tokens_count = kept;
    return kept < ACCESS_TOKENS_MAX ||
           api_problem_set(problem, 409, nullptr,
                           "The limit of %d tokens is reached. Revoke one first.",
                           ACCESS_TOKENS_MAX);
}

static void token_make(const struct access *access, const struct access_change *change,
                       const struct access_token_wish *wish, struct access_token *token,
                       char text[ACCESS_TOKEN_TEXT])
{
    uint8_t random[(ACCESS_TOKEN_ID_SIZE - 1) / 2 + ACCESS_SECRET_SIZE];
    char secret[2 * ACCESS_SECRET_SIZE + 1];
    const size_t id_bytes = (ACCESS_TOKEN_ID_SIZE - 1) / 2;
    *token =
        (struct access_token){.role = wish->role, .created_at = wall_seconds(change->now.wall)};
    env_random_bytes(access->env, random, sizeof(random));
    hex_encode(random, id_bytes, token->id);
    hex_encode(random + id_bytes, ACCESS_SECRET_SIZE, secret);
    access_hash(secret, token->hash);
    if (wish->expires_s != ACCESS_TOKEN_NEVER)
        token->expires_at = token->created_at + wish->expires_s;
    snprintf(token->label, sizeof(token->label), "%s", wish->label);
    snprintf(token->owner, sizeof(token->owner), "%.32s", change->who->name);
    snprintf(text, ACCESS_TOKEN_TEXT, "shoal_%s_%s", token->id, secret);
    sodium_memzero(random, sizeof(random));
    sodium_memzero(secret, sizeof(secret));
}

bool access_token_create(struct access *access, struct access_change *change,
                         const struct access_token_wish *wish, char text[ACCESS_TOKEN_TEXT])
{
    if (!access_may_change(change, API_VIEWER, nullptr) ||
        !check_wish(change->who, wish, &change->problem))
        return false;
    struct access_book *book = access_change_begin(access);
    if (!make_room(book, change->now, &change->problem)) {
        access_book_free(book);
        return false;
    }
    struct access_token *token = &book->tokens[book->tokens_count];
    token_make(access, change, wish, token, text);
    book->tokens_count++;
    char what[256];
    snprintf(what, sizeof(what), "id=%s role=%s expires_s=%lld label=%s", token->id,
             api_role_text(wish->role), (long long)wish->expires_s, wish->label);
    return access_change_plan(change, book, "tokens/create", what);
}

bool access_token_revoke(struct access *access, struct access_change *change, const char *id)
{
    const struct access_token *token = access_token_find(access->book, id);
    const struct api_identity *who = change->who;
    if (!access_may_change(change, API_VIEWER, nullptr))
        return false;
    // Without the role admin, tokens of other accounts look unknown.
    if (token == nullptr || (who->role < API_ADMIN && strcmp(token->owner, who->name) != 0))
        return api_problem_set(
            &change->problem, 404, "id",
            "id: you have no token with this id. The id is the 16 hex digits after "
            "\"shoal_\".");
    struct access_book *book = access_change_begin(access);
    struct access_token *gone = access_token_find(book, id);
    char what[128];
    snprintf(what, sizeof(what), "id=%s label=%s", gone->id, gone->label);
    *gone = book->tokens[book->tokens_count - 1];
    book->tokens_count--;
    return access_change_plan(change, book, "tokens/revoke", what);
}

static uint64_t sessions_count(const struct access *access, const char *name)
{
    uint64_t count = 0;
    for (size_t i = 0; i < ACCESS_SESSIONS_MAX; i++)
        count += strcmp(access->sessions[i].name, name) == 0 ? 1 : 0;
    return count;
}

struct account_row {
    const char *name, *role;
    bool has_totp;
    int64_t created_at;
    size_t sessions_count;
};

static const struct column account_columns[] = {
    COLUMN("name", account_row, name, TEXT, "Name to sign in with.", .head = "name"),
    COLUMN("role", account_row, role, TEXT, "Each role includes the rights of those before it.",
           .words = "viewer operator admin", .head = "role"),
    COLUMN("has_totp", account_row, has_totp, BOOL, "True if signing in needs a one-time code.",
           .head = "two-factor"),
    COLUMN("created_at", account_row, created_at, TIME, nullptr, .head = "created"),
    COLUMN("sessions", account_row, sessions_count, COUNT, "Browser sessions that are signed in.",
           .head = "sessions"),
};
static const struct schema account_schema = SCHEMA(account_row, account_columns);

static void put_accounts(struct sink *sink, const void *parent)
{
    const struct access *access = ((const struct access_list *)parent)->access;
    for (size_t i = 0; i < access->book->accounts_count; i++) {
        const struct access_account *account = &access->book->accounts[i];
        struct account_row row = {account->name, api_role_text(account->role), account->has_totp,
                                  account->created_at, sessions_count(access, account->name)};
        SINK_PUT(sink, &row);
    }
}

static const struct column accounts_columns[] = {
    LIST("accounts", put_accounts, account_schema, "All accounts."),
};
const struct schema access_accounts_schema =
    SCHEMA(access_list, accounts_columns, .name = "Accounts");

struct token_row {
    struct access_token token;
    const char *role;
    bool is_expired;
};

static const struct column token_columns[] = {
    COLUMN("id", token_row, token.id, TEXT, "The 16 hex digits after \"shoal_\".", .head = "id"),
    COLUMN("label", token_row, token.label, TEXT, "What the token is for, as its owner wrote.",
           .head = "label"),
    COLUMN("role", token_row, role, TEXT, "Each role includes the rights of those before it.",
           .words = "viewer operator admin", .head = "role"),
    COLUMN("owner", token_row, token.owner, TEXT,
           "Account that created it; \"local\" for the control socket.", .head = "created by"),
    COLUMN("created_at", token_row, token.created_at, TIME, nullptr),
    COLUMN("expires_at", token_row, token.expires_at, TIME, "When it expires; null: never.",
           .null = IF_ZERO, .head = "expires"),
    COLUMN("is_expired", token_row, is_expired, BOOL, nullptr),
    COLUMN("used_at", token_row, token.used_at, TIME,
           "When it was used last; after a crash, up to an hour earlier. Null: no use is known.",
           .null = IF_ZERO, .head = "last used"),
};
static const struct schema token_schema = SCHEMA(token_row, token_columns);

static void put_tokens(struct sink *sink, const void *parent)
{
    const struct access_list *list = parent;
    for (size_t i = 0; i < list->access->book->tokens_count; i++) {
        const struct access_token *token = &list->access->book->tokens[i];
        struct token_row row = {*token, api_role_text(token->role),
                                access_token_is_expired(token, list->now)};
        if (list->owner == nullptr || strcmp(token->owner, list->owner) == 0)
            SINK_PUT(sink, &row);
    }
}

uint64_t access_tokens_mark(const struct access *access, const struct api_identity *who,
                            struct now now)
{
    uint64_t mark = 0;
    for (size_t i = 0; i < access->book->tokens_count; i++) {
        const struct access_token *token = &access->book->tokens[i];
        if (who->role == API_ADMIN || strcmp(token->owner, who->name) == 0)
            mark += strtoull(token->id, nullptr, 16) + (uint64_t)token->used_at +
                    access_token_is_expired(token, now);
    }
    return mark;
}

static const struct column tokens_columns[] = {
    LIST("tokens", put_tokens, token_schema, "Expired ones are included."),
};
const struct schema access_tokens_schema = SCHEMA(access_list, tokens_columns, .name = "Tokens");
