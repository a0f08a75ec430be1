// The key `lender`: the nodes whose block templates the owner trusts. A lender is named by its node
// id, the hash of its public signing key, because each connection proves that id. No connection
// proves the key of a seed line, which any node could copy into its own record.
#ifndef SHOAL_NODE_CONFIG_LENDER_KEYS_H
#define SHOAL_NODE_CONFIG_LENDER_KEYS_H

#include "node/config/config.h"

#define LENDER_KEY_SIZE 32

// Appends the node ids in a text as lower-case hex, each once. An invitation in it stands for its
// maker. False with a reason that does not repeat the text.
bool lender_keys_read(const char *text, struct config_list *lenders, struct error *wrong);
// Decodes config->lender, and returns the number of node ids.
size_t lender_keys_decode(const struct config *config,
                          uint8_t keys[CONFIG_LIST_MAX][LENDER_KEY_SIZE]);

#endif
