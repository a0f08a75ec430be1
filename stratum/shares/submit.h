// Checks and answers the shares of miners. A *submit* is a share that is parsed but has no final
// verdict yet. With slow algorithms such as scrypt, it can outlive its session.
#ifndef SHOAL_STRATUM_SHARES_SUBMIT_H
#define SHOAL_STRATUM_SHARES_SUBMIT_H

#include "stratum/engine.h"
#include "stratum/shares/answers.h"

struct submit {
    struct sent_job sent; // a copy; its job is nullptr if unknown, and held from submit_share on
    struct job_solution solution;
    uint8_t header[HEADER_SIZE];
    const struct user_name
        *user; // user name of the share; nullptr if the channel does not accept it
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
// The last step, when the hash is known: reports a block or grain, then answers. channel is nullptr
// if it has closed meanwhile.
void submit_finish(struct stratum *stratum, struct channel *channel, struct submit *submit,
                   const struct hash256 *hash);
// Answers a submit that cannot be a share.
void submit_reject(struct channel *channel, const struct submit *submit,
                   enum stratum_verdict verdict);
// The most frequent of the verdicts that can lead to a ban; STRATUM_ACCEPTED if there is none.
enum stratum_verdict submit_main_offence(const struct share_counts *counts);

#endif
