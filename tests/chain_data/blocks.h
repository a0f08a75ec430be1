// Rebuilds a real block with the code that builds the node's blocks.
#ifndef SHOAL_TESTS_CHAIN_DATA_BLOCKS_H
#define SHOAL_TESTS_CHAIN_DATA_BLOCKS_H

#include "tests/chain_data/data_file.h"

// Writes the template that a daemon would have sent for the block, and builds a block from it and
// the real coinbase. All bytes must be equal. Prints the result.
bool blocks_check(const struct data_file *file);

#endif
