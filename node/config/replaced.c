#include "node/config/replaced.h"
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/coin/pow/sha256.h"
#include "node/config/values/invitation_text.h"

#define MARK_BYTES 4
#define MARK_SIZE  (2 * MARK_BYTES + 1) // with the space or zero behind it

// False if there is no secret.
static bool make_mark(const char *text, char mark[MARK_SIZE])
{
    uint8_t secret[CONFIG_SECRET_SIZE];
    if (!config_parse_secret(text, secret))
        return false;
    const struct hash256 hash = sha256_tagged("shoal/replaced-secret", secret, sizeof(secret));
    explicit_bzero(secret, sizeof(secret));
    hex_encode(hash.bytes, MARK_BYTES, mark);
    return true;
}

bool config_has_replaced(const struct config *config, const char *secret)
{
    char mark[MARK_SIZE];
    return make_mark(secret, mark) && strstr(config->replaced_secrets, mark) != nullptr;
}

void config_invited_secret(const struct config *config, char out[2 * CONFIG_SECRET_SIZE + 1])
{
    struct invitation invitation;
    struct error ignored;
    out[0] = '\0';
    if (invitation_text_read_value(config->pool, &invitation, &ignored) == INVITATION_OK)
        memcpy(out, invitation.secret, sizeof(invitation.secret));
    invitation_clear(&invitation);
}

static void add_mark(char list[CONFIG_TEXT_SIZE], const char *mark)
{
    size_t size = strlen(list);
    if (size + MARK_SIZE < CONFIG_TEXT_SIZE && strstr(list, mark) == nullptr)
        snprintf(list + size, CONFIG_TEXT_SIZE - size, "%s%s", size == 0 ? "" : " ", mark);
}

void config_write_replaced(const struct config *config, const char *running,
                           char out[CONFIG_TEXT_SIZE])
{
    char mark[MARK_SIZE], invited[sizeof(config->secret)];
    out[0] = '\0';
    if (make_mark(config->secret, mark))
        add_mark(out, mark);
    if (make_mark(running, mark))
        add_mark(out, mark);
    config_invited_secret(config, invited);
    if (make_mark(invited, mark))
        add_mark(out, mark);
    explicit_bzero(invited, sizeof(invited));
    for (size_t at = 0; at < strlen(config->replaced_secrets); at += MARK_SIZE) {
        snprintf(mark, sizeof(mark), "%.*s", MARK_SIZE - 1, config->replaced_secrets + at);
        add_mark(out, mark);
    }
}
