// Access control for the HTTP API: accounts with roles, passwords (argon2id), two-factor codes
// (TOTP, RFC 6238), sessions, API tokens, lock-outs and the audit log.
//
// The data directory has two files that only their owner can read: accounts.json, which is always
// replaced as a whole, and audit.log. Tokens and session ids are stored only as BLAKE2b hashes.
// Sessions end with the process. One process at a time uses the files: the node, or a command while
// the node is stopped.
//
// The caller passes in the time, and runs password jobs on a worker thread (password.h). A node
// runs all changes as tasks (access_task.h), which write the files on other threads.
#ifndef SHOAL_NODE_API_ACCOUNTS_ACCESS_H
#define SHOAL_NODE_API_ACCOUNTS_ACCESS_H

#include "node/api/accounts/audit.h"
#include "node/api/accounts/password.h"
#include "node/api/routing/route.h"
#include "node/api/accounts/totp.h"
#include "node/base/encoding/hash.h"
#include "node/base/env.h"
#include "node/base/error.h"
#include "node/io/private_file.h"

#define ACCESS_ACCOUNTS_MAX   64
#define ACCESS_TOKENS_MAX     256
#define ACCESS_USES_FILE      "token-uses"
#define ACCESS_SESSIONS_MAX   64 // at the limit, the longest-idle session ends
#define ACCESS_SESSIONS_OWN   8  // per account; the longest-idle one ends
#define ACCESS_NAME_SIZE      33 // these sizes include the final zero
#define ACCESS_LABEL_SIZE     65
#define ACCESS_COOKIE         "shoal_session"
#define ACCESS_SESSION_TEXT   65 // 64 hex digits
#define ACCESS_CSRF_SIZE      33
#define ACCESS_TOKEN_TEXT     (6 + 16 + 1 + 64 + 1) // shoal_<id>_<secret>
#define ACCESS_SESSION_IDLE_S 1800
#define ACCESS_SESSION_MAX_S  43200
#define ACCESS_TOKEN_S        7776000 // default: 90 days
#define ACCESS_TOKEN_MIN_S    60
#define ACCESS_TOKEN_MAX_S    315360000 // ten years
#define ACCESS_TOKEN_NEVER    0
#define ACCESS_WHAT_SIZE      1024
#define ACCESS_LOCAL_NAME     "local" // name of control socket clients; no account has it

struct access;

// Reads the files, if they exist, and locks them. On failure returns nullptr, and `error` names the
// file, the problem and what to do. `env` is borrowed.
struct access *access_open(const char *data, const struct env *env, struct error *error);
// True if access_open accepts this content of accounts.json. Otherwise the count is 0.
bool access_file_check(const struct buffer *text, size_t *accounts_count);
void access_close(struct access *access); // nullptr is allowed
// The descriptor of the lock, for the new process of a live upgrade.
int access_lock(const struct access *access);
// Whether an admin account exists.
bool access_has_admin(const struct access *access);
bool access_has_account(const struct access *access);
struct audit *access_audit(struct access *access);

// The identity of clients of the control socket: an admin.
struct api_identity access_local(void);

// The credentials of a request; "" for missing ones.
struct access_credentials {
    const char *authorization; // header: "Bearer shoal_..."
    const char *cookie;        // header
    const char *address;       // client address, without port
    bool changes_something;    // if so, a cookie also needs its CSRF token
    const char *csrf;          // header X-Shoal-Csrf
};

enum access_result {
    ACCESS_GRANTED, // the identity is set; API_PUBLIC without credentials
    ACCESS_WRONG,   // invalid, expired or revoked; or a cookie without its CSRF token
    ACCESS_LIMITED, // too many attempts from this address; see retry_after_s
};

// Fills *identity; its role is API_PUBLIC unless the credentials are valid. The cookie of an
// expired session counts as missing, because browsers keep sending it.
enum access_result access_check(struct access *access, const struct access_credentials *credentials,
                                struct now now, struct api_identity *identity,
                                int64_t *retry_after_s);

// Whether the session or token of a granted request is still valid; true without credentials.
bool access_is_current(struct access *access, const struct api_identity *identity, struct now now);

// False also if there is no such account.
bool access_has_totp(struct access *access, const char *name);

struct access_book;
struct totp_begun;

struct access_change {
    const struct api_identity *who; // the caller
    struct now now;
    struct api_problem problem; // set on failure
    // What to save.
    const char *action; // action in the audit log line; nullptr: nothing to save
    char what[ACCESS_WHAT_SIZE];
    struct access_book *book;              // the new accounts.json; nullptr: it stays as it is
    char prepared[PRIVATE_FILE_PATH_SIZE]; // a file that awaits private_file_commit; "": none
    // For owner_history.h: whether the change is one of the owner's, and the hash of the settings
    // after it, or zero. New settings count by their hash.
    bool is_owners;
    struct hash256 settings;
    // The change takes effect even if the disk write fails; its audit line then goes to the node's
    // log. Only for the steps to a backup, which an owner needs most when the disk is full or
    // failing.
    bool may_stay_unsaved;
    // Further effects of the saved change.
    char ended[ACCESS_NAME_SIZE]; // account whose sessions end, except the caller's; "": none
    struct totp_begun *confirmed; // secret that is in effect now; nullptr: none
};

// Plans to save an audit log line and `book`, which may be nullptr. Takes ownership of `book`.
// Returns true.
bool access_change_plan(struct access_change *change, struct access_book *book, const char *action,
                        const char *what);

struct access_login {
    struct password_job job;
    char name[ACCESS_NAME_SIZE];
    char code[TOTP_TYPED_SIZE]; // "" for none
    char address[64];
    bool has_account;
};

struct access_attempt {
    const char *name, *password;
    const char *code; // "" for none
    const char *address;
};

// The secrets of a new session; not stored as text.
struct access_session {
    char id[ACCESS_SESSION_TEXT];
    char csrf[ACCESS_CSRF_SIZE];
    struct api_identity identity;
};

// Prepares the password job of a sign-in. Unknown names take the same path at the same cost. False
// (400, 429) if there is no job to run.
bool access_login_begin(struct access *access, const struct access_attempt *attempt, struct now now,
                        struct access_login *login, struct api_problem *problem);
// The client's identity, for the audit log.
struct api_identity access_login_identity(const struct access_login *login);
// After password_job_run(&login->job): whether name, password and code are right.
bool access_login_is_right(const struct access *access, const struct access_login *login,
                           struct now now);
// Plans the sign-in as a change. False (401) if the name, the password or the code is wrong or the
// code was used before; the problem does not say which.
bool access_login_end(struct access *access, struct access_change *change,
                      const struct access_login *login);
// Creates the session once the change is saved.
void access_session_begin(struct access *access, const struct access_login *login, struct now now,
                          struct access_session *out);

// "" if the session has ended.
const char *access_session_csrf(const struct access *access, uint64_t session);

// Changes.
//
// Each function checks the rights of the caller and plans what to save: a line of the audit log and
// the new accounts.json. The change takes effect when its task has written both to disk. On failure
// the function returns false with the problem and plans nothing. Tokens cannot make these changes,
// because the result would outlive the token.

// Signs out; works even if the disk is full. 404 without a session.
bool access_session_end(struct access *access, struct access_change *change);

// hash: from a password_job. 409 if the name exists.
bool access_account_add(struct access *access, struct access_change *change, const char *name,
                        enum api_role role, const char *hash);
// Also removes its sessions and tokens. The last admin can be removed only locally.
bool access_account_remove(struct access *access, struct access_change *change, const char *name);

struct access_password_wish {
    const char *name;
    const char *old; // current password; "" if an admin changes that of another account
    const char *fresh;
};
// Changes a password: one's own, which needs the old one, or any as admin. begin prepares the job,
// end uses its hash. Ends the sessions of the account except the caller's. Tokens stay valid.
bool access_password_begin(struct access *access, struct access_change *change,
                           const struct access_password_wish *wish, struct password_job *job);
bool access_password_end(struct access *access, struct access_change *change, const char *name,
                         const struct password_job *job);

// Two-factor authentication, for one's own account or any as admin. begin creates a secret, which
// takes effect when a code of it is confirmed. Another begin replaces the secret. 409 if the
// caller's own second factor is on.
bool access_totp_begin(struct access *access, struct access_change *change, const char *name,
                       uint8_t secret[TOTP_SECRET_SIZE]);
bool access_totp_confirm(struct access *access, struct access_change *change, const char *name,
                         const char *code);
// Turning off one's own needs the password or a code; either may be "". begin prepares the job that
// checks the password, and end uses its result.
bool access_totp_remove_begin(struct access *access, struct access_change *change, const char *name,
                              const char *password, struct password_job *job);
bool access_totp_remove_end(struct access *access, struct access_change *change, const char *name,
                            const struct password_job *job, const char *code);
// The same without password and code, and so not for one's own account.
bool access_totp_remove(struct access *access, struct access_change *change, const char *name);

struct access_token_wish {
    const char *label;
    enum api_role role; // at most the caller's
    int64_t expires_s;  // seconds from now, or ACCESS_TOKEN_NEVER
};
// text: the token itself, to be shown once.
bool access_token_create(struct access *access, struct access_change *change,
                         const struct access_token_wish *wish, char text[ACCESS_TOKEN_TEXT]);
// One's own token, or any as admin.
bool access_token_revoke(struct access *access, struct access_change *change, const char *id);

// The row of the documents "accounts" and "tokens".
struct access_list {
    const struct access *access;
    struct now now;
    const char *owner; // of the listed tokens; nullptr: any
};
extern const struct schema access_accounts_schema, access_tokens_schema;
// Changes whenever the document "tokens" of this caller does.
uint64_t access_tokens_mark(const struct access *access, const struct api_identity *who,
                            struct now now);

// Whether this is a valid account name: 1 to 32 of a-z 0-9 . _ -, beginning with a letter or digit.
bool access_name_is_right(const char *name);

#endif
