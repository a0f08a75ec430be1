#include "node/api/accounts/password.h"
#include <sodium.h>
#include <string.h>

static_assert(PASSWORD_HASH_SIZE >= crypto_pwhash_argon2id_STRBYTES, "hashes do not fit");

// The hash that is checked for unknown names. Verification reads its cost limits from the hash, so
// these must be libsodium's interactive limits, as in real hashes.
static const char unused[] = "$argon2id$v=19$m=65536,t=2,p=1$c2hvYWwtbm9ib2R5LTE2YQ$"
                             "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

void password_job_run(struct password_job *job)
{
    bool has_check = job->against[0] != '\0';
    job->hash[0] = '\0';
    job->is_right = has_check && crypto_pwhash_argon2id_str_verify(job->against, job->old,
                                                                   strlen(job->old)) == 0;
    if (job->fresh[0] != '\0' && (job->is_right || !has_check) &&
        crypto_pwhash_argon2id_str(job->hash, job->fresh, strlen(job->fresh),
                                   crypto_pwhash_argon2id_OPSLIMIT_INTERACTIVE,
                                   crypto_pwhash_argon2id_MEMLIMIT_INTERACTIVE) != 0)
        job->hash[0] = '\0';
    sodium_memzero(job->old, sizeof(job->old));
    sodium_memzero(job->fresh, sizeof(job->fresh));
}

const char *password_wrong(const char *password)
{
    size_t size = strlen(password);
    if (size < PASSWORD_SIZE_MIN)
        return "has fewer than 10 characters";
    if (size > PASSWORD_SIZE_MAX)
        return PASSWORD_TOO_LONG;
    for (const char *c = password; *c != '\0'; c++) {
        if ((unsigned char)*c < ' ' || *c == 0x7f)
            return "contains a control character";
    }
    return nullptr;
}

bool password_hash_is_ours(const char *hash)
{
    // libsodium checks only the limits.
    static const char characters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                     "0123456789+/$=,";
    return strlen(hash) == sizeof(unused) - 1 && strspn(hash, characters) == sizeof(unused) - 1 &&
           crypto_pwhash_argon2id_str_needs_rehash(
               hash, crypto_pwhash_argon2id_OPSLIMIT_INTERACTIVE,
               crypto_pwhash_argon2id_MEMLIMIT_INTERACTIVE) == 0;
}

const char *password_hash_unused(void)
{
    return unused;
}
