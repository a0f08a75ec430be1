// Checks and answers the shares of miners. A *submit* is a share that is parsed but has no final
// verdict yet. With slow algorithms such as scrypt, it can outlive its session.
#ifndef SHOAL_STRATUM_SHARES_SUBMIT_H
#define SHOAL_STRATUM_SHARES_SUBMIT_H

#include "stratum/engine.h"

struct answer {
    struct request_id id;
    uint64_t mark;     // The event submit_arrived returned this value.
    double difficulty; // The share is credited with this difficulty.
};

struct submit {
    struct sent_job sent; // a copy; its job is NULL if unknown, and held from submit_share on
    struct job_solution solution;
    uint8_t header[HEADER_SIZE];
    const struct user_name *user; // user name of the share; NULL if the channel does not accept it
    enum stratum_verdict verdict; // result of the checks that need no hash
    bool is_repeated;             // an earlier share had the same print
    bool is_block;                // of either chain; known with the hash
    uint64_t line;                // stratum_totals.lines after its arrival
    struct answer answer;
};

// Checks a share whose job and solution are known, and answers it when its hash is known.
void submit_share(struct channel *channel, struct submit *submit);
// Keeps a copy of the share for submit_hashed. False if the engine does not gather shares now.
bool gather_add(struct channel *channel, const struct submit *submit);
// Checks the shares that wait. Call it before anything that must follow them: another message, an
// answer, or the end of a session. Any session may be closed afterwards.
void gather_check(struct stratum *stratum);
// Checks and answers a share whose header and hash are known. The caller holds its job.
void submit_hashed(struct channel *channel, struct submit *submit, const struct hash256 *hash);
// Answers a submit that cannot be a share.
void submit_reject(struct channel *channel, const struct submit *submit,
                   enum stratum_verdict verdict);

// The functions below manage the submits whose hash a worker thread is computing.
void hashing_free(struct stratum *stratum);
// True if the session may have one more pending hash. Its next line is not read before that.
bool hashing_has_room(const struct session *session);
void hashing_answer(struct stratum *stratum, uint64_t token, const struct hash256 *hash);
// Call it after reading has paused or continued, and when the session closes.
void hashing_update_waiting(struct session *session);

// Sends all answers up to this sequence number and those that have waited for the maximum time.
void answers_release(struct stratum *stratum, uint64_t sequence);
struct mono_time answers_deadline(const struct stratum *stratum);

#endif
