// Lenders and borrowers on the network toynet. The toy coin has one chain of headers, and each node
// has a prefix of it. A toy template contains a height and the verdict that it should get.
#ifndef SHOAL_TESTS_SUPPORT_TOY_LOANS_H
#define SHOAL_TESTS_SUPPORT_TOY_LOANS_H

#include "tests/support/network_toynet.h"

#define TOY_HEADERS_MAX 4000
#define TOY_NO_LENDER   NET_NODES_MAX
#define TOY_LOAN_ENDS   (LOAN_END_UNDELIVERED + 1)

struct toy_template {
    uint32_t height; // height of the previous block
    uint32_t serial;
    uint32_t verdict; // enum loan_verdict; with LOAN_CURRENT, the height decides
};

// A node's record of the loans of one coin.
struct toy_borrowed {
    size_t lender; // index of the current lender, or TOY_NO_LENDER
    struct toy_template newest;
    unsigned templates, checks, losses;
    unsigned loans[NET_NODES_MAX];               // by lender
    unsigned ends[NET_NODES_MAX][TOY_LOAN_ENDS]; // by lender and reason
    unsigned faults;
    unsigned receipts[LOAN_RECEIPT_NONE + 1];
};

struct toy_party {
    struct net_node *node;
    uint32_t height;             // of its best header
    bool spoils_headers;         // it sends invalid headers
    bool hides_headers;          // its answers contain no headers
    bool has_heavier_branch;     // its locator leaves out the headers of the toy coin
    uint32_t heavier_mark;       // the header at this height stands for the tip of that branch
    struct mono_time answers_at; // its disk reads return FOUND_LATER until then
    struct mono_time ready_at;   // when the hashes that it computes ahead are ready
    unsigned hashed_ahead, header_answers;
    struct toy_borrowed borrowed[COINS_COUNT];
    size_t tips; // in the last report of the scouts
    unsigned aux_answers;
    enum loan_place places[LOAN_AUX_IDS_MAX]; // of the last of them
    // As a lender. The first byte of an auxiliary block's id is its place.
    enum loan_receipt receipt; // its answer to each block
    unsigned lent, blocks;
    size_t block_size; // size of the last block
};

// Creates a toynet whose `context` holds the parties. toy_loans_free frees both.
struct network_toynet *toy_loans_new(uint64_t seed);
void toy_loans_free(struct network_toynet *toynet);
// Adds a node like net_add.
struct toy_party *toy_party_add(struct network_toynet *toynet);
struct toy_party *toy_party(const struct network_toynet *toynet, size_t index);
void toy_lend(struct toy_party *party, enum coin coin, struct toy_template block_template);
// Hands over a block of the pool's own coin.
void toy_hand_over(struct toy_party *party, const struct node_id *lender, size_t size);

#endif
