// CONFIG_SETUP_FILE on its own: the values that a browser has set, without the layers that override
// them. Settings reads the file, changes keys, and writes it again.
#ifndef SHOAL_NODE_CONFIG_SETUP_H
#define SHOAL_NODE_CONFIG_SETUP_H

#include "node/base/error.h"
#include "node/config/config.h"

// In the data directory: the file as it was before a change that restarts the node.
#define CONFIG_SETUP_BEFORE CONFIG_SETUP_FILE ".before"
#define CONFIG_PATH_SIZE    (CONFIG_TEXT_SIZE + 64)

// Reads such a file; a missing one is empty. Keys that it lacks are zero. False with *error.
bool config_setup_read(const char *path, struct config *setup, struct error *error);
// Replaces the value of a key. False with the reason, worded to follow "The value".
bool config_setup_set(struct config *setup, const char *key, const char *value,
                      struct error *wrong);
void config_setup_remove(struct config *setup, const char *key);
// Like config_setup_read, but a missing file counts as damaged. So does one without a byte, which
// only a crash of the file system leaves.
bool config_setup_read_intact(const char *path, struct config *setup);
// Writes the file for the data directory `data`.
void config_setup_write(const struct config *setup, const char *data, struct buffer *out);
// config_read with another file in place of CONFIG_SETUP_FILE.
bool config_read_with_setup(int argc, const char *const *argv, const char *path,
                            struct config *config, struct error *error);
// True if the owner has turned borrowing on, or has chosen in a browser to do without a daemon and
// has other work. Borrowing by default does not count: the owner has not been asked for a daemon.
bool config_setup_needs_no_daemon(const struct config *config);
// True if first-node is on or, outside a site, is saved as 0, as after its end.
// Such a node needs no seed, because the members connect to it.
bool config_setup_is_founder(const struct config *config);

// After the restart: deletes CONFIG_SETUP_BEFORE if the node has started, else puts it back. True
// if it was put back. It is not put back if that would remove a proxy: the node then stays stopped.
bool config_setup_settle(const char *data, bool has_started);

#endif
