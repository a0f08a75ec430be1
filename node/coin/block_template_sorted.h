// Chooses among the transactions of a template that are sorted by id, and exceed a block. Their
// order shows neither their fees nor their dependencies. A step of block_template_parse.
#ifndef SHOAL_NODE_COIN_BLOCK_TEMPLATE_SORTED_H
#define SHOAL_NODE_COIN_BLOCK_TEMPLATE_SORTED_H

#include <stdint.h>
#include "node/base/json/json.h"

// Marks in is_kept, which must be all false, at most LIMIT_TEMPLATE_TXS transactions of at most
// `room` bytes: those with the highest fee rates, each with its ancestors. Adds the fees of the
// others to *dropped_sats. False if an entry lacks its hash, data or fee.
bool template_sorted_choose(struct json_value array, uint64_t room, bool *is_kept,
                            uint64_t *dropped_sats);

#endif
