// The work of a daemon that disagrees with the pool (agreement.h).
#ifndef SHOAL_NODE_MINING_WORK_DAEMON_MINT_H
#define SHOAL_NODE_MINING_WORK_DAEMON_MINT_H

#include "node/coin/block_template.h"
#include "sharechain/sharechain.h"

// A mint for solo jobs with the template's own height, bits and value, whatever the pool's rules
// require. Its prev need not be a good header.
enum mint_result daemon_mint(struct sharechain *chain, struct mint_spec spec,
                             const struct block_template *block_template, struct mint **result);

#endif
