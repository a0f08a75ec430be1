// Formats accounts, tokens and the audit log for terminals.
#include "node/api/accounts/access.h"
#include "node/api/accounts/audit.h"
#include "node/cli/show/parts.h"

static const struct show_cell accounts_layout[] = {
    {.member = "name"},
    {.member = "role"},
    {.member = "has_totp"},
    {.member = "sessions"},
    {.member = "created_at", .fit = "<"},
    {.member = nullptr},
};

struct text_table *show_accounts_table(struct json_value answer)
{
    struct show_rows rows = show_rows(answer, "accounts");
    return show_list_table(schema_get(&access_accounts_schema, "accounts")->schema, accounts_layout,
                           &rows);
}

static void add_expiry(struct text_table *table, struct json_value row,
                       const struct show_rows *rows)
{
    text_table_add(table, show_get_bool(row, "is_expired")
                              ? "expired"
                              : show_get_ago(row, "expires_at", rows->now).value);
}

static const struct show_cell tokens_layout[] = {
    {.member = "id"},
    {.member = "label"},
    {.member = "role"},
    {.member = "owner"},
    {.member = "expires_at", .fit = "<", .add = add_expiry},
    {.member = "used_at", .fit = "<", .if_null = "none known"},
    {.member = nullptr},
};

struct text_table *show_tokens_table(struct json_value answer)
{
    struct show_rows rows = show_rows(answer, "tokens");
    return show_list_table(schema_get(&access_tokens_schema, "tokens")->schema, tokens_layout,
                           &rows);
}

static const struct show_cell audit_layout[] = {
    {.member = "number"},
    {.member = "at", .fit = "<"},
    {.member = "who", .if_null = "-"},
    {.member = "from", .if_null = "-"},
    {.member = "action", .if_null = "-"},
    {.member = "what", .if_null = "-"},
    {.member = "result", .if_null = "-"},
    {.member = nullptr},
};

struct text_table *show_audit_table(struct json_value answer)
{
    struct show_rows rows = show_rows(answer, "entries");
    return show_list_table(schema_get(&audit_schema, "entries")->schema, audit_layout, &rows);
}
