// The node ids of the key `lender` as bytes, for the borrower.
#ifndef SHOAL_NODE_CONFIG_LENDER_KEYS_H
#define SHOAL_NODE_CONFIG_LENDER_KEYS_H

#include "node/config/config.h"

#define LENDER_KEY_SIZE 32

// Decodes config->lender, and returns the number of node ids.
size_t lender_keys_decode(const struct config *config,
                          uint8_t keys[CONFIG_LIST_MAX][LENDER_KEY_SIZE]);

#endif
