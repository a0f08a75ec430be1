// The next block as the daemon would build it, used by getblocktemplate and generate.
#ifndef SHOAL_TESTNET_DEVCHAIN_TEMPLATE_H
#define SHOAL_TESTNET_DEVCHAIN_TEMPLATE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"
#include "node/coin/script.h"
#include "testnet/devchain/chain.h"
#include "testnet/devchain/mempool.h"

// Reserved for the miner's coinbase, as in bitcoind.
#define TEMPLATE_COINBASE_WEIGHT     4000
#define TEMPLATE_COINBASE_SIGOP_COST 400
#define TEMPLATE_LONGPOLL_SIZE       96

struct template
{
    const struct block_entry *parent;
    int64_t height;
    enum block_kind kind;
    bool has_bip54;
    uint32_t version;
    uint32_t bits;
    uint32_t min_time;
    uint32_t time;
    uint64_t coinbase_value;
    struct hash256 commitment;  // BIP 141, for the transactions below; only with segwit
    const struct pool_tx **txs; // parents before children; on Bitcoin Cash sorted by id
    size_t txs_count;
};

// Borrows from chain and mempool: valid until either changes.
void template_build(const struct chain *chain, const struct mempool *mempool, struct wall_time now,
                    struct template *template);
// The same without transactions and on any block; needs no clearing.
void template_build_empty(const struct chain *chain, const struct block_entry *parent,
                          struct wall_time now, struct template *template);
void template_clear(struct template *template);
// An id that changes whenever a new template would have another parent or other transactions.
void template_longpoll_id(const struct chain *chain, const struct mempool *mempool,
                          char out[TEMPLATE_LONGPOLL_SIZE]);

struct mine_options {
    const uint8_t *script; // output script that receives the whole coinbase value
    size_t script_size;
    uint64_t hashes_max;
};
// Appends a mined block for the template; false if hashes_max hashes were not enough.
bool template_mine(const struct chain *chain, const struct template *template,
                   const struct env *env, const struct mine_options *options, struct buffer *out);

#endif
