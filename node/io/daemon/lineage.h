// Determines which coin a daemon follows, by the ids of a few blocks of its chain. Several coins
// call their chain "main"; some also share their first block, port and data directory. The first
// block tells most coins apart, the fork blocks of chain_params.h the others, and the anchor of a
// pool any further fork. A pruned daemon has the ids of all blocks.
//
// No I/O: the caller asks getblockhash for each height of lineage_next, and passes the answer to
// lineage_take. Used by the probe of a running node, and by the checks of setup and `pool new`.
#ifndef SHOAL_NODE_IO_DAEMON_LINEAGE_H
#define SHOAL_NODE_IO_DAEMON_LINEAGE_H

#include "node/base/error.h"
#include "node/base/encoding/hash.h"
#include "node/base/json/json.h"
#include "node/coin/chain_params.h"

enum lineage_step {
    LINEAGE_FIRST_BLOCK,
    LINEAGE_FORKS,
    LINEAGE_ANCHOR,
    LINEAGE_REFUSED,
    LINEAGE_DONE
};

// The caller sets the first five members and zeroes the others.
struct lineage {
    const struct chain_params *wanted;
    int64_t tip_height; // the daemon's height; higher blocks are not compared
    int64_t anchor_height;
    struct hash256 anchor; // zero: not compared
    struct lineage_block {
        int64_t height; // 0: none
        struct hash256 id;
    } refused; // the share-chain has rejected its header

    enum lineage_step step;
    const struct chain_params *origin; // the first row with the daemon's first block
    size_t forks_shared;               // fork blocks that the daemon has
    bool has_left; // the daemon has another block in place of the next fork block
    bool lacks_anchor, has_refused;
    struct hash256 instead; // the daemon's block at anchor_height
};

// The height of the next block to compare. False if the check has ended.
bool lineage_next(struct lineage *lineage, int64_t *height);
// result: that of getblockhash; absent if the daemon has refused the call. Only the queries from
// LINEAGE_ANCHOR on must be answered, so an RPC proxy may deny the other ones.
void lineage_take(struct lineage *lineage, struct json_value result);

// The following need a check that has ended.

// The title of the daemon's coin if its blocks show another one than the wanted chain's; else
// nullptr.
const char *lineage_other_coin(const struct lineage *lineage);
// False with an error if the daemon follows another coin, lacks the anchor or has the refused
// block.
bool lineage_is_right(const struct lineage *lineage, const char *url, struct error *error);
// True if the compared blocks do not identify the coin, because another chain has them too: the
// daemon is on a test chain, or has not reached the fork yet.
bool lineage_is_open(const struct lineage *lineage);

// The chain that "subversion" of getnetworkinfo suggests, among those with the same first block as
// `chain`. An operator can change that text, so a hint never rejects a daemon whose URL was given.
const struct chain_params *lineage_hint(const struct chain_params *chain, const char *subversion);
// False with an error if `hinted` differs from `wanted`. hinted: nullptr if unknown.
bool lineage_fits_hint(const struct chain_params *wanted, const struct chain_params *hinted,
                       const char *url, struct error *error);
// True if both chains are known to have the same first block.
bool lineage_shares_start(const struct chain_params *a, const struct chain_params *b);
// True if fork blocks tell this chain from another.
bool lineage_has_forks(const struct chain_params *chain);
// True if daemons of the chain report this value as "chain" of getblockchaininfo.
bool lineage_has_name(const struct chain_params *chain, const char *name);

#endif
