// What all changes of accounts and tokens have in common: the check of rights, saving, taking
// effect.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/api/accounts/owner_history.h"
#include "node/io/private_file.h"
#include "node/base/memory.h"

bool access_may_change(struct access_change *change, enum api_role role, const char *own)
{
    const struct api_identity *who = change->who;
    struct api_problem *problem = &change->problem;
    if (who->token[0] != '\0')
        return api_problem_set(problem, 403, nullptr,
                               "Tokens cannot change accounts or tokens. Sign in with a name and a "
                               "password.");
    bool is_own = own != nullptr && strcmp(who->name, own) == 0;
    return is_own || who->role >= role ||
           api_problem_set(problem, 403, nullptr, "This requires the role %s; yours is %s.",
                           api_role_text(role), api_role_text(who->role));
}

struct access_book *access_change_begin(const struct access *access)
{
    return memory_copy(access->book, sizeof(*access->book));
}

bool access_change_plan(struct access_change *change, struct access_book *book, const char *action,
                        const char *what)
{
    // A sign-in saves the use of a one-time code, which is no change of the owner's.
    change->is_owners |= book != nullptr && strcmp(action, "session") != 0;
    change->book = book;
    change->action = action;
    snprintf(change->what, sizeof(change->what), "%s", what);
    return true;
}

static bool write_line(const struct access *access, struct access_change *change,
                       const char *result, struct api_problem *problem)
{
    struct audit_entry entry = {change->who, change->action, change->what, result};
    return audit_write(access->audit, &entry, change->now, problem);
}

// The audit log already says "done", but the change has failed. Adds a correction; returns false.
static bool take_back(const struct access *access, struct access_change *change, const char *result)
{
    struct api_problem second;
    (void)write_line(access, change, result, &second);
    return false;
}

static bool commit_prepared(struct access_change *change)
{
    struct error error;
    return private_file_commit(change->prepared, &error) ||
           api_problem_set(&change->problem, 503, nullptr, "Nothing was changed: %s", error.text);
}

// The id precedes the change, so that no crash leaves a change without one.
static bool note_change(const struct access *access, struct access_change *change)
{
    struct error error;
    return !change->is_owners || owner_history_note(access->data, &error) ||
           api_problem_set(&change->problem, 503, nullptr, "Nothing was changed: %s", error.text);
}

// First writes the new file and the audit line, which can fail on a full disk, then renames the
// file, which cannot.
static bool save_files(const struct access *access, struct access_change *change,
                       struct net_call *call)
{
    struct api_problem *problem = &change->problem;
    bool has_book = change->book != nullptr;
    if (has_book && !access_book_prepare(access->path, change->book, problem))
        return false;
    bool is_written = note_change(access, change) && write_line(access, change, "done", problem);
    bool is_awaited = is_written && (call == nullptr || net_call_commit(call));
    if (!is_awaited && has_book)
        private_file_abandon(access->path);
    if (!is_awaited && change->prepared[0] != '\0')
        private_file_abandon(change->prepared);
    if (!is_awaited)
        return is_written && take_back(access, change, "not done: it was not saved in time");
    if (change->prepared[0] != '\0')
        return commit_prepared(change) ||
               take_back(access, change,
                         "failed: a file could not be replaced; nothing was changed");
    if (!has_book || access_book_commit(access->path, problem))
        return true;
    return take_back(access, change,
                     "failed: accounts.json could not be replaced; nothing was changed");
}

// The hash of the settings can follow the change, because the next start compares it, too.
bool access_change_save(const struct access *access, struct access_change *change,
                        struct net_call *call)
{
    struct error error;
    if (!save_files(access, change, call))
        return false;
    if (!hash_is_zero(&change->settings))
        (void)owner_history_follow(access->data, &change->settings, &error);
    return true;
}

void access_change_apply(struct access *access, struct access_change *change)
{
    if (change->book != nullptr) {
        // Tokens may have been used during the save.
        for (size_t i = 0; i < change->book->tokens_count; i++) {
            const struct access_token *token =
                access_token_find(access->book, change->book->tokens[i].id);
            if (token != nullptr)
                change->book->tokens[i].used_at = token->used_at;
        }
        access_book_free(access->book);
        access->book = change->book;
        change->book = nullptr;
    }
    if (change->ended[0] != '\0') {
        bool has_account = access_account_find(access->book, change->ended) != nullptr;
        access_sessions_end(access, change->ended, has_account ? change->who->session : 0);
    }
    if (change->confirmed != nullptr)
        sodium_memzero(change->confirmed, sizeof(*change->confirmed));
}

void access_change_clear(struct access_change *change)
{
    access_book_free(change->book);
    change->book = nullptr;
}
