// Sign in and sign out.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/base/encoding/hex.h"

#define UNKNOWN_LINES 100 // limit of audit lines for unknown names
#define UNKNOWN_MS    3600000

bool access_refuse_locked(struct api_problem *problem, int64_t wait_s)
{
    api_problem_set(problem, 429, nullptr,
                    "Too many wrong attempts for this name or from this address. Try again in "
                    "%lld seconds.",
                    (long long)wait_s);
    problem->retry_after_s = wait_s;
    return false;
}

bool access_login_begin(struct access *access, const struct access_attempt *attempt, struct now now,
                        struct access_login *login, struct api_problem *problem)
{
    *login = (struct access_login){.has_account = false};
    if (!access_name_is_right(attempt->name))
        return api_problem_set(problem, 400, "name",
                               "name: must be 1 to 32 of the characters a-z 0-9 . _ -");
    if (strlen(attempt->password) >= sizeof(login->job.old))
        return api_problem_set(problem, 400, "password",
                               "password: passwords have at most %d bytes.", PASSWORD_SIZE_MAX);
    if (strlen(attempt->code) >= sizeof(login->code))
        return api_problem_set(problem, 400, "code", "code: must be six digits.");
    int64_t wait_s =
        lockout_wait_s(access_logins(access, now), attempt->name, attempt->address, now);
    if (wait_s > 0)
        return access_refuse_locked(problem, wait_s);
    const struct access_account *account = access_account_find(access->book, attempt->name);
    login->has_account = account != nullptr;
    snprintf(login->name, sizeof(login->name), "%s", attempt->name);
    snprintf(login->code, sizeof(login->code), "%s", attempt->code);
    snprintf(login->address, sizeof(login->address), "%s", attempt->address);
    snprintf(login->job.old, sizeof(login->job.old), "%s", attempt->password);
    snprintf(login->job.against, sizeof(login->job.against), "%s",
             account != nullptr ? account->password : password_hash_unused());
    return true;
}

// Do not log an unknown name: it may be a password typed into the wrong field.
struct api_identity access_login_identity(const struct access_login *login)
{
    struct api_identity who = {.role = API_PUBLIC};
    snprintf(who.name, sizeof(who.name), "%s", login->has_account ? login->name : "(unknown)");
    snprintf(who.address, sizeof(who.address), "%s", login->address);
    return who;
}

// Limits the lines for unknown names, so that they do not push real changes out of the log.
static bool is_for_the_log(struct access *access, const struct access_login *login, struct now now)
{
    if (now.mono.ms - access->unknown_since.ms >= UNKNOWN_MS) {
        access->unknown_since = now.mono;
        access->unknown_count = 0;
    }
    access->unknown_count += login->has_account ? 0 : 1;
    return login->has_account || access->unknown_count <= UNKNOWN_LINES;
}

static bool refuse(struct access *access, const struct access_login *login, struct now now,
                   struct api_problem *problem)
{
    bool is_locked = lockout_wrong(access_logins(access, now), login->name, login->address, now);
    if (is_locked)
        access_keep_locks(access, now);
    struct api_identity who = access_login_identity(login);
    struct audit_entry entry = {&who, "session", "", is_locked ? "refused; locked" : "refused"};
    if (is_for_the_log(access, login, now))
        audit_note(access->audit, &entry, now);
    return api_problem_set(problem, 401, nullptr,
                           "The name, the password or the code is wrong. Each authenticator code "
                           "works only once.");
}

// The account may have been removed or its password changed during the job. If the account uses
// one-time codes, *step is set to the time step of the code.
static bool is_right(const struct access *access, const struct access_login *login, struct now now,
                     int64_t *step)
{
    const struct access_account *account = access_account_find(access->book, login->name);
    bool is_right = login->has_account && account != nullptr && login->job.is_right &&
                    strcmp(account->password, login->job.against) == 0;
    if (account == nullptr || !account->has_totp)
        return is_right;
    *step = totp_check(account->totp_secret, login->code, now.wall, account->totp_step);
    return is_right && *step >= 0;
}

bool access_login_is_right(const struct access *access, const struct access_login *login,
                           struct now now)
{
    int64_t step;
    return is_right(access, login, now, &step);
}

// Saves that a code was used, so that it cannot be used again, even after a restart.
static bool take_code(struct access *access, struct access_change *change, const char *name,
                      int64_t step)
{
    change->book = access_change_begin(access);
    access_account_find(change->book, name)->totp_step = step;
    return true;
}

bool access_login_end(struct access *access, struct access_change *change,
                      const struct access_login *login)
{
    int64_t step = -1;
    if (!is_right(access, login, change->now, &step))
        return refuse(access, login, change->now, &change->problem);
    lockout_right(access_logins(access, change->now), login->name, login->address);
    change->may_stay_unsaved = access_account_find(access->book, login->name)->role == API_ADMIN;
    return (step < 0 || take_code(access, change, login->name, step)) &&
           access_change_plan(change, change->book, "session", "");
}

static int64_t last_use(const struct web_session *session)
{
    return session->number == 0 ? INT64_MIN : session->used.ms;
}

// Repeated logins end sessions of the same account, not those of others.
static struct web_session *place_take(struct access *access, const char *name)
{
    struct web_session *oldest = &access->sessions[0], *own = nullptr;
    size_t own_count = 0;
    for (size_t i = 0; i < ACCESS_SESSIONS_MAX; i++) {
        struct web_session *session = &access->sessions[i];
        if (last_use(session) < last_use(oldest))
            oldest = session;
        if (strcmp(session->name, name) != 0)
            continue;
        own_count++;
        if (own == nullptr || last_use(session) < last_use(own))
            own = session;
    }
    return own_count < ACCESS_SESSIONS_OWN ? oldest : own;
}

static void random_hex(const struct env *env, size_t size, char *out)
{
    uint8_t bytes[ACCESS_SECRET_SIZE];
    env_random_bytes(env, bytes, size);
    hex_encode(bytes, size, out);
    sodium_memzero(bytes, sizeof(bytes));
}

void access_session_begin(struct access *access, const struct access_login *login, struct now now,
                          struct access_session *out)
{
    const struct access_account *account = access_account_find(access->book, login->name);
    struct web_session *session = place_take(access, account->name);
    *session =
        (struct web_session){.number = access->next_session, .begun = now.mono, .used = now.mono};
    access->next_session++;
    random_hex(access->env, ACCESS_SECRET_SIZE, out->id);
    random_hex(access->env, (ACCESS_CSRF_SIZE - 1) / 2, session->csrf);
    access_hash(out->id, session->hash);
    snprintf(session->name, sizeof(session->name), "%s", account->name);
    snprintf(out->csrf, sizeof(out->csrf), "%s", session->csrf);
    out->identity = (struct api_identity){.role = account->role, .session = session->number};
    snprintf(out->identity.name, sizeof(out->identity.name), "%s", account->name);
    snprintf(out->identity.address, sizeof(out->identity.address), "%s", login->address);
}

const char *access_session_csrf(const struct access *access, uint64_t session)
{
    for (size_t i = 0; session != 0 && i < ACCESS_SESSIONS_MAX; i++) {
        if (access->sessions[i].number == session)
            return access->sessions[i].csrf;
    }
    return "";
}

bool access_session_end(struct access *access, struct access_change *change)
{
    struct web_session *session = access_session_find(access, change->who->session);
    struct audit_entry entry = {change->who, "session/end", "", "done"};
    if (session == nullptr)
        return api_problem_set(&change->problem, 404, nullptr, "Not signed in.");
    audit_note(access->audit, &entry, change->now);
    sodium_memzero(session, sizeof(*session));
    return true;
}
