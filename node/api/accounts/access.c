#include "node/api/accounts/access.h"
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/file.h>
#include <unistd.h>
#include "node/api/accounts/access_state.h"
#include "node/base/hex.h"
#include "node/io/net/inherited.h"
#include "node/base/memory.h"

#define TOKEN_BEGIN "shoal_"
#define SCHEME      "Bearer "

#define QUEUE_SIZE_MAX (8 * LOCKOUT_SAVED_MAX)
#define LAST_WAIT_MS   3000

int access_lock(const struct access *access)
{
    return access->lock;
}

static bool take_lock(struct access *access, const char *data, char error[API_PROBLEM_SIZE])
{
    char path[ACCESS_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/accounts.lock", data);
    access->lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    int inherited = access->lock < 0 ? -1 : net_inherited_file(access->lock);
    if (inherited >= 0) { // of the node that this process continues
        close(access->lock);
        access->lock = inherited;
    }
    if (access->lock >= 0 && flock(access->lock, LOCK_EX | LOCK_NB) == 0)
        return true;
    if (access->lock >= 0 && errno == EWOULDBLOCK)
        snprintf(error, API_PROBLEM_SIZE,
                 "accounts: \"%.300s\" is in use by another command, or by a node that is starting "
                 "or stopping; try again in a few seconds",
                 path);
    else
        snprintf(error, API_PROBLEM_SIZE, "accounts: cannot lock \"%.300s\": %s", path,
                 strerror(errno));
    return false;
}

static bool open_parts(struct access *access, const char *data, char error[API_PROBLEM_SIZE])
{
    char path[AUDIT_PATH_SIZE];
    if (!take_lock(access, data, error))
        return false;
    snprintf(access->path, sizeof(access->path), "%s/accounts.json", data);
    access->book = access_book_read(access->path, error);
    if (access->book == NULL)
        return false;
    access->writer = net_lane_new(&(struct net_lane_options){.load_max = QUEUE_SIZE_MAX});
    snprintf(path, sizeof(path), "%s/audit.log", data);
    access->audit = audit_open(path, AUDIT_SIZE_MAX, access->writer, error);
    if (access->audit == NULL)
        return false;
    access->logins = lockout_new(access->env);
    access->tokens = lockout_new(access->env);
    access_read_locks(access);
    return true;
}

struct access *access_open(const char *data, const struct env *env, char error[API_PROBLEM_SIZE])
{
    struct access *access = memory_new(1, sizeof(*access));
    access->env = env;
    access->lock = -1;
    access->next_session = 1;
    buffer_init(&access->saved_locks, LOCKOUT_SAVED_MAX);
    if (open_parts(access, data, error))
        return access;
    access_close(access);
    return NULL;
}

void access_close(struct access *access)
{
    if (access == NULL)
        return;
    bool is_idle = access_tasks_close(access, LAST_WAIT_MS);
    if (access->writer != NULL && is_idle)
        (void)net_lane_wait(access->writer, LAST_WAIT_MS);
    // Not freed: the thread of an unresponsive disk still uses it, and the process is about to end.
    if (!is_idle || !net_lane_free(access->writer, 0))
        return;
    access_book_free(access->book);
    buffer_clear(&access->saved_locks);
    audit_close(access->audit);
    lockout_free(access->logins);
    lockout_free(access->tokens);
    if (access->lock >= 0)
        close(access->lock);
    sodium_memzero(access, sizeof(*access));
    free(access);
}

bool access_has_admin(const struct access *access)
{
    for (size_t i = 0; i < access->book->accounts_count; i++) {
        if (access->book->accounts[i].role == API_ADMIN)
            return true;
    }
    return false;
}

struct audit *access_audit(struct access *access)
{
    return access->audit;
}

struct api_identity access_local(void)
{
    return (struct api_identity){
        .role = API_ADMIN, .name = ACCESS_LOCAL_NAME, .address = "this machine"};
}

struct access_account *access_account_find(struct access_book *book, const char *name)
{
    for (size_t i = 0; i < book->accounts_count; i++) {
        if (strcmp(book->accounts[i].name, name) == 0)
            return &book->accounts[i];
    }
    return NULL;
}

struct access_token *access_token_find(struct access_book *book, const char *id)
{
    for (size_t i = 0; i < book->tokens_count; i++) {
        if (strcmp(book->tokens[i].id, id) == 0)
            return &book->tokens[i];
    }
    return NULL;
}

void access_hash(const char *text, uint8_t hash[ACCESS_HASH_SIZE])
{
    crypto_generichash(hash, ACCESS_HASH_SIZE, (const uint8_t *)text, strlen(text), NULL, 0);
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
    return NULL;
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
    struct web_session *found = NULL;
    access_hash(id, hash);
    for (size_t i = 0; i < ACCESS_SESSIONS_MAX; i++) {
        struct web_session *session = &access->sessions[i];
        bool is_it = sodium_memcmp(session->hash, hash, sizeof(hash)) == 0;
        found = is_it && session->number != 0 ? session : found;
    }
    if (found == NULL || !session_is_over(found, now))
        return found;
    sodium_memzero(found, sizeof(*found));
    return NULL;
}

// Other servers on the same host may have set cookies of the same name.
static struct web_session *session_of_cookie(struct access *access, const char *cookie,
                                             struct now now)
{
    static const char name[] = ACCESS_COOKIE "=";
    struct web_session *session = NULL;
    while (session == NULL && *cookie != '\0') {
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
    if (session == NULL)
        return ACCESS_GRANTED;
    const struct access_account *account = access_account_find(access->book, session->name);
    if (account == NULL)
        return ACCESS_GRANTED;
    if (credentials->changes_something && !csrf_is_right(session, credentials->csrf))
        return ACCESS_WRONG;
    session->used = now.mono;
    identity->role = account->role;
    identity->session = session->number;
    snprintf(identity->name, sizeof(identity->name), "%s", account->name);
    return ACCESS_GRANTED;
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
        return NULL;
    access_hash(secret, hash);
    struct access_token *token = access_token_find(access->book, id);
    const uint8_t *right = token != NULL ? token->hash : unused;
    if (sodium_memcmp(hash, right, sizeof(hash)) != 0 || token == NULL)
        return NULL;
    return access_token_is_expired(token, now) ? NULL : token;
}

static enum access_result check_token(struct access *access,
                                      const struct access_credentials *credentials, struct now now,
                                      struct api_identity *identity, int64_t *retry_after_s)
{
    const char *address = credentials->address;
    struct access_token *token =
        token_of_text(access, credentials->authorization + sizeof(SCHEME) - 1, now);
    if (token != NULL) {
        token->used_at = wall_seconds(now.wall);
        identity->role = token->role;
        snprintf(identity->name, sizeof(identity->name), "%s", token->owner);
        snprintf(identity->token, sizeof(identity->token), "%s", token->id);
        return ACCESS_GRANTED;
    }
    // Valid tokens still work, because all clients behind a proxy share one address.
    *retry_after_s = lockout_wait_s(access->tokens, NULL, address, now);
    if (*retry_after_s > 0)
        return ACCESS_LIMITED;
    if (lockout_wrong(access->tokens, NULL, address, now)) {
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
        return token != NULL && !access_token_is_expired(token, now);
    }
    if (identity->session == 0)
        return true;
    const struct web_session *session = access_session_find(access, identity->session);
    return session != NULL && !session_is_over(session, now);
}
