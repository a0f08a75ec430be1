// Fits the settings of an uploaded backup to this machine, so that the node starts with them and
// the browser still reaches it. Its owner may have no terminal to correct them. `shoal restore`
// runs in a terminal, so it only warns: a busy port may belong to a node that is about to stop.
#ifndef SHOAL_NODE_API_BACKUP_SETTINGS_H
#define SHOAL_NODE_API_BACKUP_SETTINGS_H

#include "node/api/backup/plan.h"
#include "node/api/backup/replacement.h"

// The program that receives the backup.
struct backup_machine {
    struct config config; // current configuration; http_listen is the address of the page
    int argc;             // the program's arguments
    const char *const *argv;
    bool has_node;           // a node runs, and holds the ports of `config`; false during the setup
    bool has_new_proxy;      // the proxy of `config` has come with the upload
    struct backup_plan plan; // the owner's choices; the check of the upload completes it
};

// Rewrites CONFIG_SETUP_FILE of the backup in `folder`, which belongs to `pool`. Appends a sentence
// to `note` for each thing that the owner should know. False if no node could start with it.
bool backup_settings_fit(const char *folder, const struct pool *pool,
                         const struct backup_machine *machine, struct error *note,
                         struct error *error);

// False if the file, a variable or a flag of this machine sets another pool.
bool backup_settings_check_pool(const struct config *own, const struct pool *pool,
                                const char *remedy, struct error *error);
// `shoal restore` calls this before it commits the restore to `data`. Puts the proxy that the owner
// had chosen in a browser, and a newer secret of this pool, into the staged CONFIG_SETUP_FILE.
bool backup_settings_keep(const struct config *own, const struct backup_plan *plan,
                          const struct hash256 *pool, const char *data, struct error *error);
// The file with the settings of an earlier pool (io/pool/earlier.h).
void backup_settings_name_earlier(const struct hash256 *pool, char out[BACKUP_NAME_SIZE]);
// Adds the node's own settings with this proxy.
bool backup_settings_stage_proxy(struct replacement *replacement, const char *proxy,
                                 struct error *error);
// Adds the node's settings as those of the pool that it leaves, so that Settings can return to it.
bool backup_settings_stage_left(struct replacement *replacement, const struct hash256 *pool,
                                struct error *error);
// Calls `warn` for each port or certificate in `restored` that this machine cannot use now, unless
// `own`, the machine's configuration, overrides it. Also warns if `own` turns off the proxy.
void backup_settings_check(const struct config *own, const struct config *restored,
                           void (*warn)(const char *text));

#endif
