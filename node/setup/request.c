#include "node/setup/request.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"

// Maps the flat form of a request (request.h) to cards. The rows of one card must be adjacent.
// `flat` is the member's name in the flat object, and `parameter` is the name under which its
// problems are reported.
static const struct flat_member {
    const char *card, *member, *flat, *parameter;
} members[] = {
    {"daemon", "url", "url", "url"},
    {"daemon", "user", "user", "url"},
    {"daemon", "password", "password", "url"},
    {"daemon", "cookie", "cookie", "url"},
    {"aux-daemon", "url", "aux_url", "aux_url"},
    {"aux-daemon", "user", "aux_user", "aux_url"},
    {"aux-daemon", "password", "aux_password", "aux_url"},
    {"proxy", "proxy", "proxy", "proxy"},
    {"pool", "invitation", "invitation", "invitation"},
    {"pool", "pool_name", "pool_name", "pool_name"},
    {"pool", "hashrate", "hashrate", "hashrate"},
    {"pool", "seeds", "seed", "seed"},
    {"pool", "secret", "secret", "secret"},
    {"account", "account", "account", "name"},
    {"account", "account_password", "account_password", "new-password"},
};
#define MEMBERS_COUNT (sizeof(members) / sizeof(members[0]))

static bool is_public(struct json_value body)
{
    bool is_set;
    return json_to_bool(json_get(body, "is_public"), &is_set) && is_set;
}

static bool has(struct json_value body, const char *name)
{
    return json_is_present(json_get(body, name));
}

// Returns false for a member that does not apply to the chosen pool. An invitation and the public
// pool need no further members, not even seeds. A secret applies only to a pool file.
static bool is_used(struct json_value body, const struct flat_member *row)
{
    if (strcmp(row->card, "pool") != 0 || strcmp(row->member, "invitation") == 0)
        return true;
    return !has(body, "invitation") && !is_public(body) &&
           (strcmp(row->member, "secret") != 0 || has(body, "pool_file"));
}

static void copy_text(struct json_writer *writer, const char *name, struct json_value value,
                      size_t size_max)
{
    char *text = memory_new(size_max + 1, 1);
    if (json_to_text(value, text, size_max + 1))
        json_write_text(writer, name, text);
    explicit_bzero(text, size_max);
    free(text);
}

static size_t size_of(struct json_value value)
{
    const char *raw;
    size_t size = 0;
    if (json_is_text(value))
        json_raw(value, &raw, &size);
    return size;
}

// The file comes as the hex digits of its bytes, in any encoding.
static void write_pool_file(struct json_writer *writer, struct json_value value)
{
    const char *hex = "";
    size_t size = 0;
    struct buffer text;
    if (json_is_text(value))
        json_raw(value, &hex, &size);
    uint8_t *bytes = memory_new(size / 2 + 1, 1);
    buffer_init(&text, size + 1);
    if (hex_decode(hex, size, bytes, size / 2))
        plain_text_decode(bytes, size / 2, &text);
    json_write_text_sized(writer, "pool", text.size == 0 ? "" : (const char *)text.data, text.size);
    buffer_clear(&text);
    free(bytes);
}

static void write_choice(struct json_writer *writer, struct json_value body)
{
    if (has(body, "pool_file") && !is_public(body))
        write_pool_file(writer, json_get(body, "pool_file"));
    else
        json_write_text(writer, "pool", is_public(body) ? "public" : "new");
}

void setup_request_write_cards(struct json_value body, struct buffer *out)
{
    struct json_writer writer;
    if (json_is_object(json_get(body, "cards"))) {
        const char *text;
        size_t size;
        json_raw(json_get(body, "cards"), &text, &size);
        write_bytes(out, text, size);
        return;
    }
    json_writer_init(&writer, out);
    json_begin_object(&writer, NULL);
    for (size_t i = 0; i < MEMBERS_COUNT; i++) {
        const struct flat_member *row = &members[i];
        struct json_value value = json_get(body, row->flat);
        bool is_first = i == 0 || strcmp(row->card, members[i - 1].card) != 0;
        if (is_first)
            json_begin_object(&writer, row->card);
        if (is_first && strcmp(row->card, "pool") == 0)
            write_choice(&writer, body);
        if (is_used(body, row))
            copy_text(&writer, row->member, value, size_of(value));
        if (i + 1 == MEMBERS_COUNT || strcmp(row->card, members[i + 1].card) != 0)
            json_end_object(&writer);
    }
    json_end_object(&writer);
}

void setup_request_write_invitation(struct json_value body, struct buffer *out)
{
    struct json_writer writer;
    struct json_value value = json_get(body, "invitation");
    json_writer_init(&writer, out);
    json_begin_object(&writer, NULL);
    json_begin_object(&writer, "pool");
    if (json_is_text(value))
        copy_text(&writer, "invitation", value, size_of(value));
    else
        json_write_text(&writer, "invitation", "");
    json_end_object(&writer);
    json_end_object(&writer);
}

const char *setup_request_parameter(struct json_value body, const struct settings_problem *problem)
{
    const char *card = problem->card, *member = problem->problem.parameter;
    if (strcmp(card, "aux-daemon") == 0)
        return "aux_url";
    if (strcmp(card, "ports") == 0)
        return "";
    if (member == NULL)
        return card;
    if (strcmp(member, "pool") == 0)
        return has(body, "pool_file") ? "file" : "pool";
    if (strcmp(member, "seeds") == 0 && (has(body, "invitation") || is_public(body)))
        return has(body, "invitation") ? "invitation" : "pool";
    for (size_t i = 0; i < MEMBERS_COUNT; i++) {
        if (strcmp(members[i].card, card) == 0 && strcmp(members[i].member, member) == 0)
            return members[i].parameter;
    }
    return card;
}
