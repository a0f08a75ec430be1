// A node without sockets, for tests of what a node reports. It has a share-chain that the fixture
// grows, an idle Stratum engine, and a daemon that is never called.
#ifndef SHOAL_TESTS_UNIT_NODE_NODE_FIXTURE_H
#define SHOAL_TESTS_UNIT_NODE_NODE_FIXTURE_H

#include "node/base/error.h"
#include "tests/support/idle_node.h"
#include "tests/support/share_maker.h"

struct node_fixture {
    struct config config;
    struct pool pool;
    struct chain_params chain;  // of a pool whose blocks become fast
    struct aux_chain aux_chain; // of a merged pool
    struct maker_random random;
    struct idle_node node;
    struct aux_work aux_work; // of new shares of a merged pool; height 0: no auxiliary daemon
    uint64_t salt;
    int64_t clock_s;
    uint32_t links_grown;
    struct error error;
};

void node_fixture_open(struct node_fixture *fixture);
// The same in a pool with an auxiliary chain. Scripts 1 and 2 have an auxiliary address, 3 has
// none.
void node_fixture_open_merged(struct node_fixture *fixture);
// The same in any pool. The functions below that find shares need an easy one.
void node_fixture_open_pool(struct node_fixture *fixture, const struct pool *pool);
void node_fixture_close(struct node_fixture *fixture);
// Set-up and tear-down functions for cmocka: *state is the fixture.
int node_fixture_set_up(void **state);
int node_fixture_set_up_merged(void **state);
// Blocks above this height are fast, if only node_fixture_add_blocks adds blocks.
#define NODE_FIXTURE_LAST_SLOW 120
int node_fixture_set_up_fast(void **state);
int node_fixture_tear_down(void **state);
// One block every `links_per_block` links; each link includes two grains, of scripts 1..3 in turn;
// the first is of team "reef", the last of "atoll".
void node_fixture_grow(struct node_fixture *fixture, uint32_t links, uint32_t links_per_block);
// One link of script 1.
void node_fixture_add_link(struct node_fixture *fixture);
// Blocks of others, ten minutes apart, while the pool finds nothing.
void node_fixture_add_blocks(struct node_fixture *fixture, uint32_t count);
// A link whose hash is also a block, added to the header chain and to the ledger; its miner is
// script 1.
struct hash256 node_fixture_find_block(struct node_fixture *fixture);
// The ledger reads all shares, while no daemon answers.
void node_fixture_read_shares(struct node_fixture *fixture);
// The ledger reads all shares, and a daemon on the best header's chain answers and supplies blocks.
void node_fixture_follow(struct node_fixture *fixture);
// The daemon gets a new tip, and reports these confirmations for the block. If they are negative,
// it reports another block at that height. It answers nothing else.
void node_fixture_place(struct node_fixture *fixture, const struct ledger_block *block,
                        int64_t confirmations);
// Makes the ledger anew from the store, as at a start.
void node_fixture_reopen_ledger(struct node_fixture *fixture);
// Gives the Stratum engine a job, because it refuses miners without one.
void node_fixture_serve(struct idle_node *node);
// The template of a daemon of either chain, without transactions. The caller releases it.
#define NODE_FIXTURE_BITS 0x207fffffu
struct block_template *node_fixture_template(const struct chain_params *params,
                                             const struct hash256 *id, int64_t height,
                                             uint64_t value);
// Makes the mint that a node would serve now.
void node_fixture_mint(struct node_fixture *fixture);
// The daemon of this coin sends a template, and the node chooses its source.
void node_fixture_bring(struct idle_node *node, enum coin coin, struct block_template *made,
                        bool is_new_block);

#endif
