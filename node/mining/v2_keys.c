#include "node/mining/v2_keys.h"
#include <sodium.h>
#include <stdio.h>
#include "node/io/private_file.h"
#include "node/base/log.h"
#include "node/base/plain_text.h"
#include "node/coin/base58.h"

#define FILE_SIZE_MAX 256 // the secret takes 51 characters

bool v2_keys_decode_secret(const struct buffer *bytes, uint8_t secret[CURVE_SECRET_SIZE])
{
    uint8_t decoded[FILE_SIZE_MAX];
    struct buffer text;
    struct curve_x key;
    buffer_init_fixed(&text, decoded, sizeof(decoded));
    plain_text_decode(bytes->data, bytes->size, &text);
    struct text_span rest = {(const char *)decoded, text.size};
    struct text_span line = plain_text_trim_item(plain_text_line(&rest));
    bool is_good = !text.failed &&
                   base58check_decode(line.at, line.size, secret, CURVE_SECRET_SIZE) == BASE58_OK &&
                   curve_public(secret, &key);
    sodium_memzero(decoded, sizeof(decoded));
    return is_good;
}

static bool check(bool is_good, const char *path, struct error *error)
{
    if (!is_good)
        error_set(error,
                  "stratum: \"%.300s\" is damaged; restore a copy, or delete the file: the node "
                  "then creates a new key, which miners with Stratum V2 need in their settings",
                  path);
    return is_good;
}

static enum private_file read_secret(const char *path, struct log *log,
                                     uint8_t secret[CURVE_SECRET_SIZE], struct error *error)
{
    uint8_t content[FILE_SIZE_MAX];
    struct error reason;
    struct buffer bytes;
    buffer_init_fixed(&bytes, content, sizeof(content));
    enum private_file result =
        private_file_read(path, "the authority key of Stratum V2", log, &bytes, &reason);
    if (result == PRIVATE_FILE_FAILED)
        error_set(error, "stratum: %s", reason.text);
    if (result == PRIVATE_FILE_READ && !check(v2_keys_decode_secret(&bytes, secret), path, error))
        result = PRIVATE_FILE_FAILED;
    sodium_memzero(content, sizeof(content));
    return result;
}

static void create_secret(const char *path, const struct env *env,
                          uint8_t secret[CURVE_SECRET_SIZE])
{
    char text[BASE58_TEXT_MAX + 1];
    struct error reason;
    struct curve_x key;
    do // one in 2^127 numbers is invalid
        env_random_bytes(env, secret, CURVE_SECRET_SIZE);
    while (!curve_public(secret, &key));
    base58check_encode(secret, CURVE_SECRET_SIZE, text);
    size_t size = strlen(text);
    text[size] = '\n';
    if (private_file_write(path, text, size + 1, &reason))
        log_plain(env->log, LOG_INFO, "stratum", "authority key for Stratum V2 created");
    else
        log_event(env->log, LOG_ERROR, "stratum",
                  "authority key for Stratum V2 not saved: the next start creates another one",
                  LOG_TEXT("reason", reason.text));
    sodium_memzero(text, sizeof(text));
}

bool v2_keys_open(const char *data, const struct env *env, uint8_t secret[CURVE_SECRET_SIZE],
                  struct error *error)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/" AUTHORITY_FILE_NAME, data);
    enum private_file result = read_secret(path, env->log, secret, error);
    if (result == PRIVATE_FILE_MISSING)
        create_secret(path, env, secret);
    return result != PRIVATE_FILE_FAILED;
}
