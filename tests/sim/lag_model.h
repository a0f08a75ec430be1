// Wraps node/mining/daemons/chain_behind.h for a daemon on a coin without forks or pool blocks. It
// is separate from node_daemon.c because the node and the simulation both define `event`.
#ifndef SHOAL_TESTS_SIM_LAG_MODEL_H
#define SHOAL_TESTS_SIM_LAG_MODEL_H

#include "node/mining/plan.h"
#include "sharechain/sharechain.h"

struct chain_behind;

// The caller frees it.
struct chain_behind *lag_model_new(void);
// Judges a daemon whose best block is `tip`, at this height.
enum daemon_offer lag_model_judge(struct chain_behind *lag, struct sharechain *chain,
                                  const struct hash256 *tip, int64_t height, struct now now);
// True if the node should ask its peers for headers, as in node/mining/mining.c.
bool lag_model_wants_headers(const struct chain_behind *lag, struct now now);

#endif
