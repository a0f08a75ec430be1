// The file `authority.key` in the data directory: the secret that signs this node's certificates
// for Stratum V2. Miners have its public key in their settings, so it must survive restarts.
//
// It contains the secret in base58check, as `authority_secret_key` in the configuration of SRI's
// pool. Nodes behind one address can use copies of one file. Blocks on the disk, so use it only
// before the loop runs.
#ifndef SHOAL_NODE_MINING_V2_KEYS_H
#define SHOAL_NODE_MINING_V2_KEYS_H

#include <stdbool.h>
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/error.h"
#include "node/coin/curve.h"

#define AUTHORITY_FILE_NAME "authority.key"

// Reads the secret, or creates it if there is no file. If the new file cannot be written, logs that
// and succeeds: miners are served all the same. False with an error if the file is damaged or
// readable by others. The caller wipes the secret.
bool v2_keys_open(const char *data, const struct env *env, uint8_t secret[CURVE_SECRET_SIZE],
                  struct error *error);
// Parses the content of the file.
bool v2_keys_decode_secret(const struct buffer *bytes, uint8_t secret[CURVE_SECRET_SIZE]);

#endif
