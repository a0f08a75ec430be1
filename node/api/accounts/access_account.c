// Changes of accounts. Each edits a copy of the book (the content of accounts.json), which replaces
// the old one when it is saved.
#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/api/accounts/access_state.h"

#define NAME_LINE_SIZE (5 + ACCESS_NAME_SIZE)

static void write_name(const char *name, char what[NAME_LINE_SIZE])
{
    snprintf(what, NAME_LINE_SIZE, "name=%.32s", name);
}

// nullptr (404) if the name is unknown.
static struct access_account *account_get(struct access_book *book, const char *name,
                                          struct api_problem *problem)
{
    struct access_account *account = access_account_find(book, name);
    if (account == nullptr)
        api_problem_set(problem, 404, "name",
                        "name: no account has this name; \"shoal account list\" shows "
                        "them.");
    return account;
}

static bool check_new(const struct access *access, const char *name, enum api_role role,
                      const char *hash, struct api_problem *problem)
{
    if (!access_name_is_right(name) || strcmp(name, ACCESS_LOCAL_NAME) == 0)
        return api_problem_set(
            problem, 400, "name",
            "name: \"%.40s\" is not valid. Use 1 to 32 of the characters a-z 0-9 . "
            "_ - and begin with a letter or digit; \"local\" is reserved.",
            name);
    if (role == API_PUBLIC)
        return api_problem_set(problem, 400, "role", "role: must be viewer, operator or admin.");
    if (!password_hash_is_ours(hash))
        return api_problem_set(problem, 400, "password",
                               "password: not an argon2id hash with the limits of this program.");
    if (access_account_find(access->book, name) != nullptr)
        return api_problem_set(problem, 409, "name", "name: the account \"%s\" already exists.",
                               name);
    if (access->book->accounts_count == ACCESS_ACCOUNTS_MAX)
        return api_problem_set(problem, 409, nullptr,
                               "The limit of %d accounts is reached. Remove one first.",
                               ACCESS_ACCOUNTS_MAX);
    return true;
}

bool access_account_add(struct access *access, struct access_change *change, const char *name,
                        enum api_role role, const char *hash)
{
    if (!access_may_change(change, API_ADMIN, nullptr) ||
        !check_new(access, name, role, hash, &change->problem))
        return false;
    struct access_book *book = access_change_begin(access);
    struct access_account *account = &book->accounts[book->accounts_count];
    *account = (struct access_account){.role = role, .created_at = wall_seconds(change->now.wall)};
    snprintf(account->name, sizeof(account->name), "%s", name);
    snprintf(account->password, sizeof(account->password), "%s", hash);
    book->accounts_count++;
    char what[128];
    snprintf(what, sizeof(what), "name=%s role=%s", name, api_role_text(role));
    return access_change_plan(change, book, "accounts/add", what);
}

static bool is_last_admin(const struct access_book *book, const struct access_account *account)
{
    size_t admins = 0;
    for (size_t i = 0; i < book->accounts_count; i++)
        admins += book->accounts[i].role == API_ADMIN ? 1 : 0;
    return account->role == API_ADMIN && admins == 1;
}

static void remove_account(struct access_book *book, struct access_account *account)
{
    size_t kept = 0;
    for (size_t i = 0; i < book->tokens_count; i++) {
        if (strcmp(book->tokens[i].owner, account->name) == 0)
            continue;
        book->tokens[kept] = book->tokens[i];
        kept++;
    }
    book->tokens_count = kept;
    *account = book->accounts[book->accounts_count - 1];
    book->accounts_count--;
}

bool access_account_remove(struct access *access, struct access_change *change, const char *name)
{
    if (!access_may_change(change, API_ADMIN, nullptr))
        return false;
    struct access_account *account = account_get(access->book, name, &change->problem);
    if (account == nullptr)
        return false;
    if (is_last_admin(access->book, account) && strcmp(change->who->name, ACCESS_LOCAL_NAME) != 0)
        return api_problem_set(&change->problem, 409, "name",
                               "name: this is the last admin. Create another one first, or run "
                               "\"shoal account remove\" on the node's machine.");
    struct access_book *book = access_change_begin(access);
    remove_account(book, access_account_find(book, name));
    char what[NAME_LINE_SIZE];
    write_name(name, what);
    snprintf(change->ended, sizeof(change->ended), "%s", name);
    return access_change_plan(change, book, "accounts/remove", what);
}

static bool is_caller(const struct access_change *change, const char *name)
{
    return strcmp(change->who->name, name) == 0;
}

// False (429) while the caller may not guess its password or a code.
static bool may_guess(struct access *access, struct access_change *change)
{
    int64_t wait_s = lockout_wait_s(access_logins(access, change->now), change->who->name,
                                    change->who->address, change->now);
    return wait_s <= 0 || access_refuse_locked(&change->problem, wait_s);
}

// Counts a wrong password or code of the caller like a wrong sign-in.
static void note_wrong_guess(struct access *access, const struct access_change *change,
                             const char *action)
{
    const struct api_identity *who = change->who;
    char what[NAME_LINE_SIZE];
    write_name(who->name, what);
    struct lockout *logins = access_logins(access, change->now);
    bool is_locked = lockout_wrong(logins, who->name, who->address, change->now);
    if (is_locked)
        access_keep_locks(access, change->now);
    struct audit_entry entry = {who, action, what, is_locked ? "refused; locked" : "refused"};
    audit_note(access->audit, &entry, change->now);
}

bool access_password_begin(struct access *access, struct access_change *change,
                           const struct access_password_wish *wish, struct password_job *job)
{
    struct api_problem *problem = &change->problem;
    *job = (struct password_job){.is_right = false};
    if (!access_may_change(change, API_ADMIN, wish->name))
        return false;
    const struct access_account *account = account_get(access->book, wish->name, problem);
    if (account == nullptr)
        return false;
    const char *wrong = password_wrong(wish->fresh);
    if (wrong != nullptr)
        return api_problem_set(problem, 400, "password", "password: it %s.", wrong);
    bool is_own = is_caller(change, wish->name);
    if (is_own && strlen(wish->old) >= sizeof(job->old))
        return api_problem_set(problem, 400, "old", "old: passwords have at most %d bytes.",
                               PASSWORD_SIZE_MAX);
    if (is_own && !may_guess(access, change))
        return false;
    snprintf(job->fresh, sizeof(job->fresh), "%s", wish->fresh);
    if (!is_own)
        return true;
    snprintf(job->old, sizeof(job->old), "%s", wish->old);
    snprintf(job->against, sizeof(job->against), "%s", account->password);
    return true;
}

bool access_password_end(struct access *access, struct access_change *change, const char *name,
                         const struct password_job *job)
{
    char what[NAME_LINE_SIZE];
    write_name(name, what);
    if (job->against[0] != '\0' && !job->is_right) {
        note_wrong_guess(access, change, "accounts/password");
        return api_problem_set(&change->problem, 403, "old",
                               "old: this is not your current password.");
    }
    if (job->hash[0] == '\0')
        return api_problem_set(&change->problem, 503, nullptr,
                               "Nothing was changed: out of memory.");
    // The account may have been removed during the job.
    if (account_get(access->book, name, &change->problem) == nullptr)
        return false;
    struct access_book *book = access_change_begin(access);
    struct access_account *changed = access_account_find(book, name);
    snprintf(changed->password, sizeof(changed->password), "%s", job->hash);
    snprintf(change->ended, sizeof(change->ended), "%s", name);
    return access_change_plan(change, book, "accounts/password", what);
}

static struct totp_begun *begun_find(struct access *access, const char *name)
{
    for (size_t i = 0; i < ACCESS_ACCOUNTS_MAX; i++) {
        if (strcmp(access->totp_begun[i].name, name) == 0)
            return &access->totp_begun[i];
    }
    return nullptr;
}

// There are as many entries as the limit of accounts. So if an account has none, one is unused or
// belongs to a removed account.
static struct totp_begun *begun_take(struct access *access, const char *name)
{
    struct totp_begun *begun = begun_find(access, name);
    for (size_t i = 0; begun == nullptr; i++) {
        assert(i < ACCESS_ACCOUNTS_MAX);
        if (access_account_find(access->book, access->totp_begun[i].name) == nullptr)
            begun = &access->totp_begun[i];
    }
    return begun;
}

// A new secret would get around the proof that turning one's own off needs.
static bool may_set_totp(struct access *access, struct access_change *change, const char *name)
{
    if (!access_may_change(change, API_ADMIN, name) ||
        account_get(access->book, name, &change->problem) == nullptr)
        return false;
    return !is_caller(change, name) || !access_has_totp(access, name) ||
           api_problem_set(&change->problem, 409, nullptr,
                           "Two-factor authentication is on. Turn it off before you create a new "
                           "secret.");
}

bool access_totp_begin(struct access *access, struct access_change *change, const char *name,
                       uint8_t secret[TOTP_SECRET_SIZE])
{
    if (!may_set_totp(access, change, name))
        return false;
    struct totp_begun *begun = begun_take(access, name);
    snprintf(begun->name, sizeof(begun->name), "%s", name);
    env_random_bytes(access->env, begun->secret, sizeof(begun->secret));
    begun->at = change->now.mono;
    memcpy(secret, begun->secret, TOTP_SECRET_SIZE);
    return true;
}

static bool totp_change(struct access *access, struct access_change *change,
                        const struct access_account *from, const char *action)
{
    struct access_book *book = access_change_begin(access);
    struct access_account *account = access_account_find(book, from->name);
    account->has_totp = from->has_totp;
    account->totp_step = from->totp_step;
    memcpy(account->totp_secret, from->totp_secret, TOTP_SECRET_SIZE);
    char what[NAME_LINE_SIZE];
    write_name(from->name, what);
    snprintf(change->ended, sizeof(change->ended), "%s", from->name);
    return access_change_plan(change, book, action, what);
}

bool access_totp_confirm(struct access *access, struct access_change *change, const char *name,
                         const char *code)
{
    struct api_problem *problem = &change->problem;
    if (!may_set_totp(access, change, name))
        return false;
    struct totp_begun *begun = begun_find(access, name);
    if (begun == nullptr || change->now.mono.ms - begun->at.ms > ACCESS_TOTP_BEGUN_MS)
        return api_problem_set(problem, 409, "code",
                               "code: no new secret to confirm, or it is older than 15 minutes. "
                               "Create a new one.");
    struct access_account fresh = {.has_totp = true};
    fresh.totp_step = totp_check(begun->secret, code, change->now.wall, -1);
    if (fresh.totp_step < 0)
        return api_problem_set(problem, 400, "code",
                               "code: this is not the current code of the new secret. Check the "
                               "clocks of this machine and of the authenticator.");
    snprintf(fresh.name, sizeof(fresh.name), "%s", name);
    memcpy(fresh.totp_secret, begun->secret, TOTP_SECRET_SIZE);
    change->confirmed = begun;
    bool is_planned = totp_change(access, change, &fresh, "accounts/totp");
    sodium_memzero(&fresh, sizeof(fresh));
    return is_planned;
}

// nullptr with the problem if the caller cannot turn off the second factor of this account.
static const struct access_account *find_removable(struct access *access,
                                                   struct access_change *change, const char *name)
{
    if (!access_may_change(change, API_ADMIN, name))
        return nullptr;
    const struct access_account *account = account_get(access->book, name, &change->problem);
    if (account != nullptr && !account->has_totp) {
        api_problem_set(&change->problem, 404, "name",
                        "name: two-factor authentication is off for this account.");
        return nullptr;
    }
    return account != nullptr && (!is_caller(change, name) || may_guess(access, change)) ? account
                                                                                         : nullptr;
}

bool access_totp_remove_begin(struct access *access, struct access_change *change, const char *name,
                              const char *password, struct password_job *job)
{
    const struct access_account *account = find_removable(access, change, name);
    *job = (struct password_job){.is_right = false};
    if (account != nullptr && is_caller(change, name) && password[0] != '\0') {
        snprintf(job->old, sizeof(job->old), "%s", password);
        snprintf(job->against, sizeof(job->against), "%s", account->password);
    }
    return account != nullptr;
}

// The password may have been changed during the job.
static bool check_proof(struct access *access, struct access_change *change,
                        const struct access_account *account, const struct password_job *job,
                        const char *code)
{
    bool has_password = job->against[0] != '\0';
    if (!has_password && code[0] == '\0')
        return api_problem_set(&change->problem, 403, nullptr,
                               "Enter your password or a code to turn off two-factor "
                               "authentication.");
    if ((job->is_right && strcmp(job->against, account->password) == 0) ||
        totp_check(account->totp_secret, code, change->now.wall, account->totp_step) >= 0)
        return true;
    note_wrong_guess(access, change, "accounts/totp-remove");
    return has_password ? api_problem_set(&change->problem, 403, "password",
                                          "password: this is not your current password.")
                        : api_problem_set(&change->problem, 403, "code",
                                          "code: it is wrong, or was used before. Each "
                                          "authenticator code works only once.");
}

bool access_totp_remove(struct access *access, struct access_change *change, const char *name)
{
    return access_totp_remove_end(access, change, name, &(struct password_job){}, "");
}

bool access_totp_remove_end(struct access *access, struct access_change *change, const char *name,
                            const struct password_job *job, const char *code)
{
    const struct access_account *account = find_removable(access, change, name);
    if (account == nullptr ||
        (is_caller(change, name) && !check_proof(access, change, account, job, code)))
        return false;
    struct access_account none = {.has_totp = false};
    snprintf(none.name, sizeof(none.name), "%s", name);
    return totp_change(access, change, &none, "accounts/totp-remove");
}

bool access_has_totp(struct access *access, const char *name)
{
    const struct access_account *account = access_account_find(access->book, name);
    return account != nullptr && account->has_totp;
}
