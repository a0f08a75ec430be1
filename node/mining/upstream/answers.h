// Judges one fall-back pool by its answers to shares. No I/O; pool_list.c acts on the verdict.
//
// The node checks each share before it forwards it, so a good pool rejects almost none. Three
// things still cause rejections at a good pool, and the rules allow for each:
//
// - A new block makes many shares stale at once. So a miner's answers within five seconds form one
//   sample, which is bad if most of them are rejections.
// - A small miner sends few shares, and a few may be rejected by chance. So a miner becomes a
//   suspect only when 12 of its last 20 samples are bad, however long they take.
// - A broken or hostile miner can send any number of shares that the pool rejects. So the pool is
//   to blame only if the other miners, which have one vote each, confirm the suspect.
//
// Hundreds of miners can share a connection, and with it the pool's difficulty, so that each sends
// a share only now and then. So the answers to all miners together are sampled, too. If 12 of those
// 20 samples are bad, the pool is to blame once it has recently rejected the shares of a dozen
// miners, and these are the majority.
#ifndef SHOAL_NODE_MINING_UPSTREAM_ANSWERS_H
#define SHOAL_NODE_MINING_UPSTREAM_ANSWERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/time.h"

// The last samples of one miner, or of all together.
struct answer_samples {
    uint32_t bad;              // a bit for each sample; the lowest is the newest
    unsigned count;            // up to 20
    int64_t surplus;           // rejected minus accepted shares in the newest sample
    struct mono_time began_at; // of the newest sample
};

// Starts zeroed. It outlasts connections, which pools close after rejecting their shares.
struct pool_answers {
    struct answers_section *sections; // hash table of the miners; NULL before the first
    size_t count;                     // number of miners
    size_t swept;                     // the section last cleared of silent miners
    struct answer_samples all;
    struct mono_time judge_at; // the earliest time of the next verdict
};

// Forgets all answers and frees their memory.
void answers_clear(struct pool_answers *answers);
// Counts the answer to a share of this miner. Returns true if a verdict is due, which is at most
// once in five seconds.
bool answers_count(struct pool_answers *answers, uint64_t miner, bool is_rejected, struct now now);
// True if this miner has sent many shares, and the pool has rejected most of them.
bool answers_suspect_miner(const struct pool_answers *answers, uint64_t miner);

// The votes on a pool, of all miners that work for it now. They begin zeroed.
struct pool_votes {
    size_t miners, against, in_favour, recent, recent_bad;
    bool has_waited, has_suspect;
    bool has_proof; // the pool is proven to work; further votes change nothing
};
void answers_vote(const struct pool_answers *answers, uint64_t miner, struct now now,
                  struct pool_votes *votes);
// The verdict: true if the pool is to blame, false if a suspect may be.
bool answers_blame_pool(const struct pool_answers *answers, const struct pool_votes *votes);

#endif
