#include "node/mining/miners/v2_keys.h"
#include <assert.h>
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/stat.h>
#include "node/base/telemetry/log.h"
#include "node/base/text/calendar.h"
#include "node/coin/base58.h"
#include "node/config/values/text_file.h"

#define FILE_SIZE_MAX 256 // a secret takes 51 characters

#define RUN_INSTALL "run \"shoal certificate install\""
#define RUN_REQUEST "run \"shoal certificate request\""

struct secret_file {
    const char *name, *holds;
    const char *after_deletion;
};

static const struct secret_file authority_file = {
    AUTHORITY_FILE_NAME, "the authority key of Stratum V2",
    "the node then creates a new key, which miners with Stratum V2 need in their settings"};
static const struct secret_file server_file = {
    V2_SERVER_KEY_FILE_NAME, "the server key of Stratum V2", "then " RUN_REQUEST " for a new one"};

struct key_path {
    char text[PRIVATE_FILE_PATH_SIZE];
};

static struct key_path path_of(const char *data, const char *name)
{
    struct key_path path;
    snprintf(path.text, sizeof(path.text), "%s/%s", data, name);
    return path;
}

// A dangling symbolic link counts as a file: its secret may only be unmounted, and no new key must
// take its place.
static bool has_file(const char *data, const char *name)
{
    struct stat status;
    return lstat(path_of(data, name).text, &status) == 0 || errno != ENOENT;
}

static struct curve_x public_of(const uint8_t secret[CURVE_SECRET_SIZE])
{
    struct curve_x key;
    bool is_valid = curve_public(secret, &key);
    assert(is_valid);
    return key;
}

bool v2_keys_decode_secret(const struct buffer *bytes, uint8_t secret[CURVE_SECRET_SIZE],
                           struct error *wrong)
{
    uint8_t decoded[FILE_SIZE_MAX];
    struct curve_x key;
    struct buffer text = buffer_init_fixed(decoded, sizeof(decoded));
    error_clear(wrong);
    bool is_text = text_file_decode(bytes->data, bytes->size, &text, wrong);
    const struct text_span all = {(const char *)decoded, text.size};
    struct text_span remainder = all, line = {.size = 0};
    while (line.size == 0 && remainder.size > 0)
        line = plain_text_trim_item(plain_text_line(&remainder));
    bool is_good = is_text && line.size > 0 && plain_text_check(all, line, wrong) &&
                   base58check_decode(line.at, line.size, secret, CURVE_SECRET_SIZE) == BASE58_OK &&
                   curve_public(secret, &key);
    sodium_memzero(decoded, sizeof(decoded));
    return is_good;
}

static bool read_secret(const char *data, const struct secret_file *file, struct log *log,
                        uint8_t secret[CURVE_SECRET_SIZE], struct error *error)
{
    const struct key_path path = path_of(data, file->name);
    uint8_t content[FILE_SIZE_MAX];
    struct buffer bytes = buffer_init_fixed(content, sizeof(content));
    enum private_file result = private_file_read(path.text, file->holds, log, &bytes, error);
    bool is_good = result == PRIVATE_FILE_READ && v2_keys_decode_secret(&bytes, secret, error);
    sodium_memzero(content, sizeof(content));
    if (is_good || result == PRIVATE_FILE_FAILED)
        return is_good;
    if (result == PRIVATE_FILE_READ && error->code == ERROR_NOT_UTF8)
        return error_set(error,
                         "\"%.300s\" is damaged (%s); restore a copy, or delete the file: %s",
                         path.text, error->text, file->after_deletion);
    if (!has_file(data, file->name))
        return error_set(error, "\"%.300s\" is missing; restore a copy, or " RUN_REQUEST,
                         path.text);
    return error_set(error, "\"%.300s\" is %s; restore a copy, or delete the file: %s", path.text,
                     result == PRIVATE_FILE_MISSING ? "a broken link" : "damaged",
                     file->after_deletion);
}

bool v2_keys_create_secret(const char *path, const struct env *env,
                           uint8_t secret[CURVE_SECRET_SIZE], struct error *error)
{
    char text[BASE58_TEXT_MAX + 1];
    struct curve_x key;
    do // one in 2^127 numbers is invalid
        env_random_bytes(env, secret, CURVE_SECRET_SIZE);
    while (!curve_public(secret, &key));
    base58check_encode(secret, CURVE_SECRET_SIZE, text);
    size_t size = strlen(text);
    text[size] = '\n';
    bool is_written = private_file_write(path, text, size + 1, error);
    sodium_memzero(text, sizeof(text));
    return is_written;
}

bool v2_keys_read_certificate(const char *path, struct v2_whole_certificate *certificate,
                              struct error *error)
{
    struct buffer bytes = buffer_init(2 * V2_CERTIFICATE_FILE_MAX);
    bool is_read = text_file_read(path, V2_CERTIFICATE_FILE_MAX, &bytes, error);
    bool is_good = is_read && v2_certificate_text_read(bytes.data, bytes.size, certificate, error);
    buffer_clear(&bytes);
    return is_good ||
           error_set(error, "\"%.300s\" %s%s; copy the certificate again, and " RUN_INSTALL, path,
                     is_read ? "" : "cannot be read: ", error->text);
}

bool v2_keys_check_time(const struct v2_certificate *certificate, struct wall_time now,
                        struct error *error)
{
    char when[CALENDAR_TEXT_SIZE];
    switch (v2_certificate_age(certificate, now).stage) {
    case V2_CERTIFICATE_EARLY:
        calendar_write_time(certificate->valid_from, 0, when);
        return error_set(error,
                         "the certificate is not valid before %s UTC; correct the clock of this "
                         "machine or of the signing one, and sign again",
                         when);
    case V2_CERTIFICATE_EXPIRED:
        calendar_write_time(certificate->valid_until, 0, when);
        return error_set(error,
                         "the certificate expired at %s UTC; check the clocks of this machine and "
                         "of the signing one, and sign again",
                         when);
    case V2_CERTIFICATE_CURRENT:
    case V2_CERTIFICATE_EXPIRING:
        break;
    }
    return true;
}

static bool read_server_key(const char *data, struct log *log, struct v2_keys *keys,
                            struct error *error)
{
    char own[V2_SERVER_KEY_TEXT_SIZE], other[V2_SERVER_KEY_TEXT_SIZE];
    if (!read_secret(data, &server_file, log, keys->secret, error))
        return false;
    struct curve_x server = public_of(keys->secret);
    v2_server_key_write(&server, own);
    v2_server_key_write(&keys->certificate.server, other);
    return strcmp(own, other) == 0 ||
           error_set(error,
                     "the certificate is for the key of another node, %s; sign this node's key "
                     "%s, and " RUN_INSTALL,
                     other, own);
}

static bool read_offline(const char *data, struct log *log, struct v2_keys *keys,
                         struct error *error)
{
    keys->place =
        has_file(data, AUTHORITY_FILE_NAME) ? V2_AUTHORITY_LEFT_OVER : V2_AUTHORITY_OFFLINE;
    return v2_keys_read_certificate(path_of(data, V2_CERTIFICATE_FILE_NAME).text,
                                    &keys->certificate, error) &&
           read_server_key(data, log, keys, error);
}

static bool read_authority(const char *data, struct log *log, struct v2_keys *keys,
                           struct error *error)
{
    if (!read_secret(data, &authority_file, log, keys->secret, error))
        return false;
    keys->certificate.authority = public_of(keys->secret);
    return true;
}

enum private_file v2_keys_read(const char *data, struct log *log, struct v2_keys *keys,
                               struct error *error)
{
    *keys = (struct v2_keys){.place = V2_AUTHORITY_ON_NODE};
    if (has_file(data, V2_CERTIFICATE_FILE_NAME))
        return read_offline(data, log, keys, error) ? PRIVATE_FILE_READ : PRIVATE_FILE_FAILED;
    if (has_file(data, AUTHORITY_FILE_NAME))
        return read_authority(data, log, keys, error) ? PRIVATE_FILE_READ : PRIVATE_FILE_FAILED;
    if (!has_file(data, V2_SERVER_KEY_FILE_NAME))
        return PRIVATE_FILE_MISSING;
    error_set(error,
              "\"%.300s\" has no certificate; have it signed, and " RUN_INSTALL
              ". Or delete the file: %s",
              path_of(data, V2_SERVER_KEY_FILE_NAME).text, authority_file.after_deletion);
    return PRIVATE_FILE_FAILED;
}

bool v2_keys_are_usable(const char *data)
{
    struct v2_keys keys;
    struct error ignored;
    bool is_usable = v2_keys_read(data, nullptr, &keys, &ignored) != PRIVATE_FILE_FAILED;
    sodium_memzero(&keys, sizeof(keys));
    return is_usable;
}

bool v2_keys_open(const char *data, const struct env *env, struct v2_keys *keys,
                  struct error *error)
{
    struct error reason;
    enum private_file result = v2_keys_read(data, env->log, keys, error);
    if (result != PRIVATE_FILE_MISSING)
        return result == PRIVATE_FILE_READ || error_prefix(error, "stratum: ");
    if (v2_keys_create_secret(path_of(data, AUTHORITY_FILE_NAME).text, env, keys->secret, &reason))
        log_plain(env->log, LOG_INFO, "stratum", "authority key for Stratum V2 created");
    else
        log_event(env->log, LOG_ERROR, "stratum",
                  "authority key for Stratum V2 not saved: the next start creates another one",
                  LOG_TEXT("reason", reason.text));
    keys->certificate.authority = public_of(keys->secret);
    return true;
}

bool v2_keys_request(const char *data, const struct env *env, struct curve_x *server,
                     struct error *error)
{
    uint8_t secret[CURVE_SECRET_SIZE];
    bool has_key =
        has_file(data, server_file.name)
            ? read_secret(data, &server_file, nullptr, secret, error)
            : v2_keys_create_secret(path_of(data, server_file.name).text, env, secret, error);
    if (has_key)
        *server = public_of(secret);
    sodium_memzero(secret, sizeof(secret));
    return has_key;
}

bool v2_keys_find_authority(const char *data, struct curve_x *authority)
{
    struct v2_keys keys = {.place = V2_AUTHORITY_ON_NODE};
    struct error ignored;
    bool is_found = v2_keys_read_certificate(path_of(data, V2_CERTIFICATE_FILE_NAME).text,
                                             &keys.certificate, &ignored) ||
                    read_authority(data, nullptr, &keys, &ignored);
    *authority = keys.certificate.authority;
    sodium_memzero(&keys, sizeof(keys));
    return is_found;
}

bool v2_keys_install(const char *data, const struct v2_whole_certificate *certificate,
                     struct wall_time now, struct error *error)
{
    char text[V2_CERTIFICATE_TEXT_SIZE];
    struct v2_keys keys = {.certificate = *certificate};
    bool is_own = read_server_key(data, nullptr, &keys, error);
    sodium_memzero(&keys, sizeof(keys));
    v2_certificate_text_write(certificate, text);
    return is_own && v2_keys_check_time(&certificate->sent, now, error) &&
           private_file_write(path_of(data, V2_CERTIFICATE_FILE_NAME).text, text, strlen(text),
                              error);
}
