// Identifies the client of a request by its session cookie or its token.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/api/accounts/access_state.h"

#define TOKEN_BEGIN  "shoal_"
#define SCHEME       "Bearer "
#define USES_SAVED_S 3600 // also at a stop

void access_hash(const char *text, uint8_t hash[ACCESS_HASH_SIZE])
{
    crypto_generichash(hash, ACCESS_HASH_SIZE, (const uint8_t *)text, strlen(text), nullptr, 0);
}

static bool session_is_over(const struct web_session *session, struct now now)
{
    return now.mono.ms - session->used.ms >= (int64_t)ACCESS_SESSION_IDLE_S * 1000 ||
           now.mono.ms - session->begun.ms >= (int64_t)ACCESS_SESSION_MAX_S * 1000;
}

struct web_session *access_session_find(struct access *access, uint64_t number)
{
    for (size_t i = 0; number != 0 && i < ACCESS_SESSIONS_MAX; i++) {
        if (access->sessions[i].number == number)
            return &access->sessions[i];
    }
    return nullptr;
}

void access_sessions_end(struct access *access, const char *name, uint64_t but)
{
    for (size_t i = 0; i < ACCESS_SESSIONS_MAX; i++) {
        struct web_session *session = &access->sessions[i];
        if (session->number != but && strcmp(session->name, name) == 0)
            sodium_memzero(session, sizeof(*session));
    }
}

// Compares all entries, so that the duration reveals nothing about them.
static struct web_session *session_of_id(struct access *access, const char *id, struct now now)
{
    uint8_t hash[ACCESS_HASH_SIZE];
    struct web_session *found = nullptr;
    access_hash(id, hash);
    for (size_t i = 0; i < ACCESS_SESSIONS_MAX; i++) {
        struct web_session *session = &access->sessions[i];
        bool is_it = sodium_memcmp(session->hash, hash, sizeof(hash)) == 0;
        found = is_it && session->number != 0 ? session : found;
    }
    if (found == nullptr || !session_is_over(found, now))
        return found;
    sodium_memzero(found, sizeof(*found));
    return nullptr;
}

// Other servers on the same host may have set cookies of the same name.
static struct web_session *session_of_cookie(struct access *access, const char *cookie,
                                             struct now now)
{
    static const char name[] = ACCESS_COOKIE "=";
    struct web_session *session = nullptr;
    while (session == nullptr && *cookie != '\0') {
        char id[ACCESS_SESSION_TEXT];
        cookie += strspn(cookie, " ;");
        size_t size = strcspn(cookie, ";");
        if (size == sizeof(name) - 1 + sizeof(id) - 1 &&
            strncmp(cookie, name, sizeof(name) - 1) == 0) {
            snprintf(id, sizeof(id), "%s", cookie + sizeof(name) - 1);
            session = session_of_id(access, id, now);
        }
        cookie += size;
    }
    return session;
}

static bool csrf_is_right(const struct web_session *session, const char *csrf)
{
    return strlen(csrf) == ACCESS_CSRF_SIZE - 1 &&
           sodium_memcmp(csrf, session->csrf, ACCESS_CSRF_SIZE - 1) == 0;
}

static enum access_result check_cookie(struct access *access,
                                       const struct access_credentials *credentials, struct now now,
                                       struct api_identity *identity)
{
    struct web_session *session = session_of_cookie(access, credentials->cookie, now);
    if (session == nullptr)
        return ACCESS_GRANTED;
    const struct access_account *account = access_account_find(access->book, session->name);
    if (account == nullptr)
        return ACCESS_GRANTED;
    if (credentials->changes_something && !csrf_is_right(session, credentials->csrf))
        return ACCESS_WRONG;
    session->used = now.mono;
    identity->role = account->role;
    identity->session = session->number;
    snprintf(identity->name, sizeof(identity->name), "%s", account->name);
    return ACCESS_GRANTED;
}

bool access_token_is_expired(const struct access_token *token, struct now now)
{
    return token->expires_at != ACCESS_TOKEN_NEVER && wall_seconds(now.wall) >= token->expires_at;
}

// shoal_<16 hex digits>_<64 hex digits>
static bool token_split(const char *text, char id[ACCESS_TOKEN_ID_SIZE], const char **secret)
{
    static const char digits[] = "0123456789abcdef";
    const size_t begin = sizeof(TOKEN_BEGIN) - 1, id_size = ACCESS_TOKEN_ID_SIZE - 1;
    if (strlen(text) != ACCESS_TOKEN_TEXT - 1 || strncmp(text, TOKEN_BEGIN, begin) != 0 ||
        strspn(text + begin, digits) != id_size || text[begin + id_size] != '_' ||
        strspn(text + begin + id_size + 1, digits) != 2 * ACCESS_SECRET_SIZE)
        return false;
    memcpy(id, text + begin, id_size);
    id[id_size] = '\0';
    *secret = text + begin + id_size + 1;
    return true;
}

// An unknown id takes as long as a wrong secret.
static struct access_token *token_of_text(struct access *access, const char *text, struct now now)
{
    static const uint8_t unused[ACCESS_HASH_SIZE];
    char id[ACCESS_TOKEN_ID_SIZE];
    const char *secret;
    uint8_t hash[ACCESS_HASH_SIZE];
    if (!token_split(text, id, &secret))
        return nullptr;
    access_hash(secret, hash);
    struct access_token *token = access_token_find(access->book, id);
    const uint8_t *right = token != nullptr ? token->hash : unused;
    if (sodium_memcmp(hash, right, sizeof(hash)) != 0 || token == nullptr)
        return nullptr;
    return access_token_is_expired(token, now) ? nullptr : token;
}

static enum access_result check_token(struct access *access,
                                      const struct access_credentials *credentials, struct now now,
                                      struct api_identity *identity, int64_t *retry_after_s)
{
    const char *address = credentials->address;
    struct access_token *token =
        token_of_text(access, credentials->authorization + sizeof(SCHEME) - 1, now);
    if (token != nullptr) {
        bool is_due = token->used_at / USES_SAVED_S != wall_seconds(now.wall) / USES_SAVED_S;
        token->used_at = wall_seconds(now.wall);
        access->has_uses = true;
        if (is_due)
            access_keep_uses(access);
        identity->role = token->role;
        snprintf(identity->name, sizeof(identity->name), "%s", token->owner);
        snprintf(identity->token, sizeof(identity->token), "%s", token->id);
        return ACCESS_GRANTED;
    }
    // The lock-out applies only to wrong tokens, because all clients behind a proxy share one
    // address.
    *retry_after_s = lockout_wait_s(access->tokens, nullptr, address, now);
    if (*retry_after_s > 0)
        return ACCESS_LIMITED;
    if (lockout_wrong(access->tokens, nullptr, address, now)) {
        struct api_identity who = {.name = "(unknown)"};
        snprintf(who.address, sizeof(who.address), "%s", address);
        struct audit_entry entry = {&who, "token", "ten wrong tokens", "refused; address locked"};
        audit_note(access->audit, &entry, now);
    }
    return ACCESS_WRONG;
}

enum access_result access_check(struct access *access, const struct access_credentials *credentials,
                                struct now now, struct api_identity *identity,
                                int64_t *retry_after_s)
{
    *identity = (struct api_identity){.role = API_PUBLIC};
    *retry_after_s = 0;
    snprintf(identity->address, sizeof(identity->address), "%s", credentials->address);
    // Other schemes are for a proxy in front of the node.
    if (strncasecmp(credentials->authorization, SCHEME, sizeof(SCHEME) - 1) == 0)
        return check_token(access, credentials, now, identity, retry_after_s);
    return check_cookie(access, credentials, now, identity);
}

bool access_is_current(struct access *access, const struct api_identity *identity, struct now now)
{
    if (identity->token[0] != '\0') {
        const struct access_token *token = access_token_find(access->book, identity->token);
        return token != nullptr && !access_token_is_expired(token, now);
    }
    if (identity->session == 0)
        return true;
    const struct web_session *session = access_session_find(access, identity->session);
    return session != nullptr && !session_is_over(session, now);
}
