// The rules in which Bitcoin Cash differs from Bitcoin, as Bitcoin Cash Node 28 has them, and the
// fast blocks of CHIP-2025-03. They are written here a second time, so that a wrong row or rule in
// the node shows as a refused block.
// Tokens in transactions, the adaptive size limit and final blocks are left out.
#ifndef SHOAL_TESTNET_DEVCHAIN_CASH_H
#define SHOAL_TESTNET_DEVCHAIN_CASH_H

#include <stddef.h>
#include <stdint.h>
#include "testnet/devchain/tx_view.h"

#define CASH_BITS               0x207fffffu // of every block on regtest
#define CASH_SIZE_LIMIT         32000000    // the least that the adaptive limit can be
#define CASH_TEMPLATE_SIZE_MAX  16000000    // the default of blockmaxsize
#define CASH_COINBASE_ROOM      1000 // bytes that a template reserves for header and coinbase
#define CASH_BYTES_PER_SIGCHECK 141
#define CASH_TX_SIZE_MAX        1000000
// The children of a block with at least this median time are fast. Regtest has the same time.
#define CASH_ACTIVATION_TIME 1810382400
#define CASH_FAST_TICKS      60 // of a fast block

// Compares two txids as numbers, which gives their order in a block. Returns a sign like memcmp.
int cash_compare_ids(const struct hash256 *a, const struct hash256 *b);
// Checks size and version of a transaction, and that a coinbase creates no tokens.
enum block_verdict cash_check_tx(const struct tx_view *tx);
// Checks the transactions of a block, and that those after the coinbase are sorted.
enum block_verdict cash_check_txs(const struct tx_view *txs, size_t count);
// The indexes of the sorted transactions of a block, parents before children. The caller frees
// them.
size_t *cash_order_by_ancestry(const struct tx_view *txs, size_t count);
// True if the daemon parks a branch of `length` blocks that would replace `depth` blocks: it keeps
// its tip, even if the branch has more work. All blocks have the same work.
bool cash_is_parked(int64_t depth, int64_t length);
// The latest valid time of a fast block, within the limit for all blocks.
int64_t cash_fast_time_max(int64_t parent_median_time, int64_t now);

#endif
