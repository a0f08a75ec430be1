// The key `lender`: the nodes whose block templates the owner trusts. A node is named by its node
// key, the KEY of its seed line. This file only reads the keys: any node can copy one into its own
// record, so the caller needs proof that a peer has the secret key.
#ifndef SHOAL_NODE_CONFIG_LENDER_KEYS_H
#define SHOAL_NODE_CONFIG_LENDER_KEYS_H

#include "node/config/config.h"

#define LENDER_KEY_SIZE 32

// Appends the keys in a text as lower-case hex, each once. The text is an invitation, which stands
// for its maker, or a list of keys and seed lines. False with a reason that does not repeat it.
bool lender_keys_read(const char *text, struct config_list *lenders, struct error *wrong);
// Decodes config->lender, and returns the number of keys.
size_t lender_keys_decode(const struct config *config,
                          uint8_t keys[CONFIG_LIST_MAX][LENDER_KEY_SIZE]);

#endif
