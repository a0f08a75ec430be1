// Password hashes: argon2id by libsodium with its limits for interactive use. A hash takes 50 to
// 100 ms and 64 MiB, so the caller runs each job on a worker thread, one at a time.
#ifndef SHOAL_NODE_API_ACCOUNTS_PASSWORD_H
#define SHOAL_NODE_API_ACCOUNTS_PASSWORD_H

#define PASSWORD_SIZE_MIN  10
#define PASSWORD_SIZE_MAX  128
#define PASSWORD_HASH_SIZE 128 // with the final zero
#define PASSWORD_TEXT_SIZE (PASSWORD_SIZE_MAX + 1)
#define PASSWORD_TOO_LONG  "is too long: the limit is 128 characters, fewer if they are not ASCII"

// Checks a password, hashes a new one, or both. The new one is hashed only if the old one is right.
struct password_job {
    char old[PASSWORD_TEXT_SIZE];     // password to check
    char against[PASSWORD_HASH_SIZE]; // its hash; "": there is nothing to check
    char fresh[PASSWORD_TEXT_SIZE];   // to be hashed; "": there is nothing to hash
    bool is_right;                    // result of the check
    char hash[PASSWORD_HASH_SIZE];    // hash of `fresh`; "" if `old` is wrong or memory ran out
};

// Runs on any thread. Wipes both passwords.
void password_job_run(struct password_job *job);

// nullptr if the password is acceptable, else the reason: "has fewer than 10 characters".
const char *password_wrong(const char *password);
// Whether the text is a hash with the algorithm and limits of the job.
bool password_hash_is_ours(const char *hash);
// A hash without a known password, to spend the same time on unknown names.
const char *password_hash_unused(void);

#endif
