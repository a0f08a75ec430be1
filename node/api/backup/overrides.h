// A backup has all settings of its node, also those of the configuration file, the environment and
// the flags, and a restore puts them into CONFIG_SETUP_FILE. A value that this machine overrides
// would lie hidden there, and return when the owner deletes the override.
//
// The first start removes such values. The restore cannot, because the command and the node may
// run with different flags and environments. Two kinds of values stay:
// - A value that a flag changes, because that flag may be temporary. If the old node had the same
//   flag, the backup would have the same value.
// - The proxy, unless the configuration file names one. A forgotten flag or variable must not
//   reveal the node's address, and an empty value may come from a template.
#ifndef SHOAL_NODE_API_BACKUP_OVERRIDES_H
#define SHOAL_NODE_API_BACKUP_OVERRIDES_H

#include "node/base/telemetry/log.h"
#include "node/config/config.h"

// CONFIG_SETUP_FILE begins with this line after a restore, until the first start has removed the
// overridden values. Earlier releases wrote the same text, so the files that they have restored are
// corrected, too.
#define BACKUP_OVERRIDES_DUE "# Configuration of the node that was backed up."

// Call it when a node has started with `config`, whose values it does not change. Blocks on the
// disk. If the file cannot be written, the next start tries again.
void backup_overrides_remove(const struct config *config, struct log *log);

#endif
