// Gives real headers, or headers with real times, to the node's header chain. Each function checks
// one kind of file and prints its result.
#ifndef SHOAL_TESTS_CHAIN_DATA_HEADERS_H
#define SHOAL_TESTS_CHAIN_DATA_HEADERS_H

#include "tests/chain_data/data_file.h"

// Consecutive headers of 80 bytes must be valid, with their proof of work.
bool headers_check_run(const struct data_file *file);
// Each line has a height and a header, of a chain whose bits depend on the parent alone. Each
// header whose parent is on the line before must be valid. They must match the built-in pool's
// anchor if they include its height.
bool headers_check_lines(const struct data_file *file);
// Each line has a chain, a height and a header. The headers must confirm the anchors of the
// built-in pools, and the retargets between them.
bool headers_check_anchors(const struct data_file *file);
// Each line has a period's last height, its time and the next bits. All retargets must match.
bool headers_check_retargets(const struct data_file *file);
// The times of all blocks from the first one on must give the published work of the chain.
bool headers_check_times(const struct data_file *file);

#endif
