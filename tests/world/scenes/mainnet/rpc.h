// The answers of a synced full node of a main network. An invalid block or proposal fails the test.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_RPC_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_RPC_H

#include "node/base/json/json.h"
#include "tests/world/scenes/mainnet/judge.h"

struct mainnet_state {
    struct mainnet_chain chain;
    struct mainnet_mempool mempool;
    uint32_t version;           // of its release; 0: that of the coin
    const char *subversion;     // nullptr: that of the coin
    uint64_t block_size;        // that the mempool fills, from the next block on
    bool holds_templates;       // requests for them stay unanswered
    struct mainnet_judged last; // the last submitted block
};

// True if the call has to wait for a change of the state.
bool mainnet_rpc_waits(const struct mainnet_state *state, struct json_value call);
// Writes the answer to one call at this Unix time. False if it is an error.
bool mainnet_rpc_answer(struct mainnet_state *state, struct json_value call, int64_t now,
                        struct json_writer *out);

#endif
