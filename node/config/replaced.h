// The secrets that this node has replaced. A removed member still knows them, so an invitation with
// one of them must not bring it back. The key `replaced-secrets` has a short hash of each, the
// newest first; in CONFIG_SETUP_FILE it shares the fate of the secret that has replaced them.
#ifndef SHOAL_NODE_CONFIG_REPLACED_H
#define SHOAL_NODE_CONFIG_REPLACED_H

#include "node/config/check.h"
#include "node/config/config.h"

bool config_has_replaced(const struct config *config, const char *secret);
// Writes the value of the key for the time after a replacement of the configured secret, and of the
// one with which the node runs. The oldest hashes make room, but never that of the invitation in
// `pool`.
void config_write_replaced(const struct config *config, const char *running,
                           char out[CONFIG_TEXT_SIZE]);
// Copies the secret of the invitation in `pool`; "" if there is none.
void config_invited_secret(const struct config *config, char out[2 * CONFIG_SECRET_SIZE + 1]);

#endif
