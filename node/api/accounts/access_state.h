// Internal to access*.c. Each file uses only those after it: access.c (opening and closing),
// access_task.c (the order of changes), access_account.c, access_token.c and access_login.c
// (changes), access_change.c (saving them), access_check.c (the client of a request),
// access_locks.c (lock-outs, uses of tokens), access_file.c (accounts.json).
#ifndef SHOAL_NODE_API_ACCOUNTS_ACCESS_STATE_H
#define SHOAL_NODE_API_ACCOUNTS_ACCESS_STATE_H

#include "node/api/accounts/access.h"
#include "node/api/accounts/access_task.h"
#include "node/api/accounts/lockout.h"
#include "node/base/error.h"
#include "node/base/collections/ring.h"
#include "node/io/net/lane.h"
#include "node/config/config.h"

#define ACCESS_HASH_SIZE     32
#define ACCESS_TOKEN_ID_SIZE 17
#define ACCESS_SECRET_SIZE   32
#define ACCESS_PATH_SIZE     2048
#define ACCESS_TOTP_BEGUN_MS 900000 // time to confirm a new secret

struct access_account {
    char name[ACCESS_NAME_SIZE];
    enum api_role role;
    char password[PASSWORD_HASH_SIZE];
    int64_t created_at;
    bool has_totp;
    uint8_t totp_secret[TOTP_SECRET_SIZE];
    int64_t totp_step; // step of the last used code; codes up to this step are rejected
};

struct access_token {
    char id[ACCESS_TOKEN_ID_SIZE];
    char label[ACCESS_LABEL_SIZE];
    enum api_role role;
    char owner[ACCESS_NAME_SIZE];
    uint8_t hash[ACCESS_HASH_SIZE];
    int64_t created_at;
    int64_t expires_at; // Unix time, or ACCESS_TOKEN_NEVER
    int64_t used_at;    // 0: no use is known
};

// The content of accounts.json, always replaced as a whole.
struct access_book {
    struct access_account accounts[ACCESS_ACCOUNTS_MAX];
    size_t accounts_count;
    struct access_token tokens[ACCESS_TOKENS_MAX];
    size_t tokens_count;
};

struct web_session {
    uint64_t number; // 0: free entry
    uint8_t hash[ACCESS_HASH_SIZE];
    char csrf[ACCESS_CSRF_SIZE];
    char name[ACCESS_NAME_SIZE];
    struct mono_time begun, used;
};

// A new two-factor secret that has not been confirmed.
struct totp_begun {
    char name[ACCESS_NAME_SIZE]; // "": the entry is free
    uint8_t secret[TOTP_SECRET_SIZE];
    struct mono_time at;
};

// The tasks of access_task.c.
struct access_tasks {
    struct net_loop *loop; // nullptr: no loop runs, and tasks run at once
    struct net_lane *reads, *writes;
    struct net_timer *turn; // starts the next task
    struct access_task *running;
    struct access_task *waiting[ACCESS_TASKS_MAX]; // in order
    struct ring ring;
};

struct access {
    const struct env *env;
    char data[CONFIG_TEXT_SIZE]; // the data directory
    char path[ACCESS_PATH_SIZE]; // path of accounts.json
    int lock;                    // a file that is locked until access_close
    struct access_book *book;
    struct net_lane *writer; // writes that anonymous clients can cause
    struct audit *audit;
    struct lockout *logins, *tokens; // wrong attempts by password and by token
    struct buffer saved_locks;       // as read at the start; empty after the first use
    struct mono_time unknown_since;  // start of the period that counts sign-ins with unknown names
    unsigned unknown_count;
    bool has_uses; // a token was used since the start
    struct web_session sessions[ACCESS_SESSIONS_MAX];
    uint64_t next_session;
    struct totp_begun totp_begun[ACCESS_ACCOUNTS_MAX];
    struct access_tasks tasks;
};

// access_file.c.

// Loads the book; an empty one without a file. nullptr with `error` set on failure.
struct access_book *access_book_read(const char *path, struct log *log, struct error *error);
void access_book_free(struct access_book *book); // wipes the memory
// decode parses a file's text into an empty book; on failure, `error` names the path. encode writes
// the text.
bool access_book_decode(const char *path, const struct buffer *text, struct access_book *book,
                        struct error *error);
void access_book_encode(const struct access_book *book, struct buffer *out);
// prepare writes a new file beside the old one; commit renames it. False with `problem` set.
bool access_book_prepare(const char *path, const struct access_book *book,
                         struct api_problem *problem);
bool access_book_commit(const char *path, struct api_problem *problem);

struct access_account *access_account_find(struct access_book *book, const char *name);
struct access_token *access_token_find(struct access_book *book, const char *id);

bool access_label_is_right(const char *label);

// access_check.c.

// BLAKE2b of a secret's text.
void access_hash(const char *text, uint8_t hash[ACCESS_HASH_SIZE]);
struct web_session *access_session_find(struct access *access, uint64_t number);
// Ends the sessions of the account except the one with this number.
void access_sessions_end(struct access *access, const char *name, uint64_t but);
bool access_token_is_expired(const struct access_token *token, struct now now);

// access_locks.c.

void access_read_locks_and_uses(struct access *access);
// Wrong attempts to sign in, including saved lock-outs.
struct lockout *access_logins(struct access *access, struct now now);
// Saves the lock-outs. Call it after each new one. If the disk fails, they last until the process
// ends.
void access_keep_locks(struct access *access, struct now now);
void access_keep_uses(struct access *access);

// access_login.c.

// Sets a problem 429 and returns false.
bool access_refuse_locked(struct api_problem *problem, int64_t wait_s);

// access_change.c.

// 403 unless the caller has signed in (or is local) and has the role, or `own` is its name.
bool access_may_change(struct access_change *change, enum api_role role, const char *own);
// A copy of the book to edit.
struct access_book *access_change_begin(const struct access *access);
// Saves the change; `call` may be nullptr. Blocks on the disk and uses no state of the event loop.
// False with the problem, and nothing is changed.
bool access_change_save(const struct access *access, struct access_change *change,
                        struct net_call *call);
// Puts the saved change into effect.
void access_change_apply(struct access *access, struct access_change *change);
void access_change_clear(struct access_change *change);

// access_task.c.

// Ends all tasks: waits for the running one, and refuses the others. False if a thread is blocked
// and still uses `access`.
bool access_tasks_close(struct access *access, int64_t wait_ms);

#endif
