// A naive implementation of docs/protocol/standings.md, for testing node/books/standings, with
// which it shares no code. It lists all credits of the best chain, and computes every number from
// the whole list.
#ifndef SHOAL_TESTS_UNIT_NODE_BOOKS_STANDINGS_NAIVE_H
#define SHOAL_TESTS_UNIT_NODE_BOOKS_STANDINGS_NAIVE_H

#include "node/books/standings/standings.h"
#include "sharechain/sharechain.h"

// A share that a link credits, or (is_fee) what the link got for including others.
struct naive_credit {
    uint32_t height, time;
    struct hash256 id; // the share's id, which on devchain is also its proof of work
    struct script script;
    char team[12];
    struct u256 work;
    bool is_fee;
    bool is_block;
};

struct naive {
    struct naive_credit *credits;
    size_t count, capacity;
    uint32_t since, since_time, time;
};

// Reads the best chain from height `since` on. None of these links may be pruned.
void naive_read(struct naive *naive, const struct sharechain *chain, uint32_t since);
void naive_clear(struct naive *naive);
// As standings_rank.
struct standings_entry *naive_rank(const struct naive *naive, const struct standings_query *query,
                                   size_t *count);
// All milestones, oldest first; the caller frees them.
struct milestone *naive_milestones(const struct naive *naive, size_t *count);

#endif
