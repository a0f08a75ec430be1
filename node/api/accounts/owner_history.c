// OWNER_HISTORY_FILE is a JSON object with the members of struct owner_history. Ids and hashes are
// hex digits.
#include "node/api/accounts/owner_history.h"
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/base/json/json.h"
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/coin/pow/sha256.h"
#include "node/config/setup.h"
#include "node/io/private_file.h"
#include "node/mining/miners/tls.h"
#include "node/mining/miners/v2_keys.h"

#define FILE_SIZE_MAX ((size_t)32 * OWNER_HISTORY_MAX)
#define TOKENS_MAX    (OWNER_HISTORY_MAX + 32)

// Not private_file_read: a backup may lie on a disk without permissions.
static bool append_file(const char *folder, const char *name, struct buffer *out)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return false;
    ssize_t size =
        buffer_reserve(out, FILE_SIZE_MAX) ? read(file, out->data + out->size, FILE_SIZE_MAX) : -1;
    close(file);
    out->size += size > 0 ? (size_t)size : 0;
    return size > 0;
}

static bool decode(struct json_value root, struct owner_history *history)
{
    struct json_value ids = json_get(root, "changes");
    if (!json_is_array(ids) || json_size(ids) > OWNER_HISTORY_MAX)
        return false;
    for (struct json_value id = json_first(ids); json_exists(id); id = json_next(id)) {
        if (!json_to_hex(id, &history->ids[history->count++], sizeof(history->ids[0])))
            return false;
    }
    return json_to_hex(json_get(root, "settings"), &history->settings, sizeof(history->settings)) &&
           json_to_hex(json_get(root, "files"), &history->files, sizeof(history->files)) &&
           json_to_bool(json_get(root, "has_saved_settings"), &history->has_saved_settings) &&
           json_to_bool(json_get(root, "is_copy"), &history->is_copy) &&
           json_to_bool(json_get(root, "lacks_accounts"), &history->lacks_accounts);
}

void owner_history_read(const char *folder, struct owner_history *history)
{
    struct buffer text = buffer_init(FILE_SIZE_MAX);
    struct json *json = append_file(folder, OWNER_HISTORY_FILE, &text)
                            ? json_parse((const char *)text.data, text.size, TOKENS_MAX)
                            : nullptr;
    memset(history, 0, sizeof(*history));
    if (json != nullptr && !decode(json_root(json), history))
        memset(history, 0, sizeof(*history));
    json_free(json);
    buffer_clear(&text);
}

void owner_history_encode(const struct owner_history *history, struct buffer *out)
{
    struct json_writer writer = json_begin_document(out);
    json_begin_array(&writer, "changes");
    for (size_t i = 0; i < history->count; i++)
        json_write_hex(&writer, nullptr, &history->ids[i], sizeof(history->ids[i]));
    json_end_array(&writer);
    json_write_hex(&writer, "settings", &history->settings, sizeof(history->settings));
    json_write_hex(&writer, "files", &history->files, sizeof(history->files));
    json_write_bool(&writer, "has_saved_settings", history->has_saved_settings);
    json_write_bool(&writer, "is_copy", history->is_copy);
    json_write_bool(&writer, "lacks_accounts", history->lacks_accounts);
    json_end_object(&writer);
    write_text(out, "\n");
}

// The first id stays, because it shows which node the history comes from.
static void append(struct owner_history *history, uint64_t id)
{
    if (history->count == OWNER_HISTORY_MAX)
        memmove(&history->ids[1], &history->ids[2], (--history->count - 1) * sizeof(id));
    history->ids[history->count++] = id;
}

static bool has_id(const struct owner_history *history, uint64_t id)
{
    for (size_t i = 0; i < history->count; i++) {
        if (history->ids[i] == id)
            return true;
    }
    return false;
}

void owner_history_add(struct owner_history *history)
{
    uint64_t id;
    randombytes_buf(&id, sizeof(id));
    append(history, id);
}

void owner_history_join(struct owner_history *history, const struct owner_history *other)
{
    for (size_t i = 0; i < other->count; i++) {
        if (!has_id(history, other->ids[i]))
            append(history, other->ids[i]);
    }
    owner_history_add(history);
}

bool owner_history_covers(const struct owner_history *history, const struct owner_history *other)
{
    return other->count > 0 && has_id(history, other->ids[other->count - 1]);
}

bool owner_history_is_related(const struct owner_history *a, const struct owner_history *b)
{
    return (a->count > 0 && has_id(b, a->ids[0])) || (b->count > 0 && has_id(a, b->ids[0]));
}

// The node ends first-node by itself, so that key is left out.
struct hash256 owner_history_hash(const struct config *config, const struct pool *pool)
{
    struct config *copy = memory_copy(config, sizeof(*config));
    struct buffer text = buffer_init(LIMIT_CONFIG_FILE_SIZE);
    config_setup_remove(copy, "first-node");
    config_write_setup(copy, &text);
    write_bytes(&text, pool->id.bytes, sizeof(pool->id.bytes));
    const struct hash256 hash = sha256_tagged("shoal/settings", text.data, text.size);
    secret_clear(&text);
    memory_free_secret(copy, sizeof(*copy));
    return hash;
}

struct saved_files {
    struct hash256 hash;
    bool has_settings, has_keys;
};

static struct saved_files read_saved(const char *data)
{
    static const char *const keys[] = {AUTHORITY_FILE_NAME, V2_SERVER_KEY_FILE_NAME,
                                       V2_CERTIFICATE_FILE_NAME};
    char path[CONFIG_PATH_SIZE];
    struct config *setup = memory_new(1, sizeof(*setup));
    snprintf(path, sizeof(path), "%.*s/" CONFIG_SETUP_FILE, CONFIG_TEXT_SIZE, data);
    struct saved_files saved = {.has_settings = config_setup_read_intact(path, setup)};
    // All space is reserved at once, because a growing buffer would leave copies of the keys.
    struct buffer text = buffer_init(6 * FILE_SIZE_MAX);
    (void)buffer_reserve(&text, 6 * FILE_SIZE_MAX);
    config_setup_remove(setup, "first-node");
    config_setup_write(setup, data, &text);
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        (void)append_file(data, keys[i], &text);
    saved.has_keys = append_file(data, MINERS_TLS_FILE_NAME, &text) &&
                     v2_keys_find_authority(data, &(struct curve_x){}) && v2_keys_are_usable(data);
    saved.hash = sha256_tagged("shoal/saved-files", text.data, text.size);
    secret_clear(&text);
    memory_free_secret(setup, sizeof(*setup));
    return saved;
}

static bool differs(const struct hash256 *noted, const struct hash256 *present)
{
    return !hash_is_zero(noted) && !hash_equal(noted, present);
}

bool owner_history_is_outdated(const struct owner_history *history, const char *data)
{
    const struct saved_files saved = read_saved(data);
    return saved.has_keys && (saved.has_settings || !history->has_saved_settings) &&
           differs(&history->files, &saved.hash);
}

static bool save(const char *data, const struct owner_history *history, struct error *error)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    struct buffer text = buffer_init(FILE_SIZE_MAX);
    snprintf(path, sizeof(path), "%s/" OWNER_HISTORY_FILE, data);
    owner_history_encode(history, &text);
    bool is_saved = private_file_write(path, text.data, text.size, error);
    buffer_clear(&text);
    return is_saved;
}

bool owner_history_note(const char *data, struct error *error)
{
    struct owner_history history;
    owner_history_read(data, &history);
    owner_history_add(&history);
    return save(data, &history, error);
}

bool owner_history_follow(const char *data, const struct hash256 *settings, struct error *error)
{
    struct owner_history history;
    owner_history_read(data, &history);
    if (settings == nullptr && !owner_history_is_outdated(&history, data))
        return true;
    const struct saved_files saved = read_saved(data);
    if (settings == nullptr)
        settings = &history.settings;
    if (hash_equal(&history.settings, settings) && hash_equal(&history.files, &saved.hash))
        return true;
    if (history.count == 0 || differs(&history.settings, settings) ||
        differs(&history.files, &saved.hash))
        owner_history_add(&history);
    history.settings = *settings;
    history.files = saved.hash;
    history.has_saved_settings |= saved.has_settings;
    return save(data, &history, error);
}

bool owner_history_accept(const char *data, struct error *error)
{
    struct owner_history history;
    owner_history_read(data, &history);
    history.files = read_saved(data).hash;
    return save(data, &history, error);
}
