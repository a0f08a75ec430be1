// The history of the owner's changes, by which a restore finds the newer of node and backup. It is
// a list of random ids in a file of the data directory, and so a part of each backup. A side that
// has the other's last id has all of its changes. No clock takes part.
//
// An action adds its id before it takes effect. The owner also changes settings and keys in files,
// variables and flags, where no action sees it. So the history has their hashes, and gets an id
// when one differs.
//
// The functions block on the disk. Only one thread at a time may write the file.
#ifndef SHOAL_NODE_API_ACCOUNTS_OWNER_HISTORY_H
#define SHOAL_NODE_API_ACCOUNTS_OWNER_HISTORY_H

#include "node/config/config.h"
#include "sharechain/pool/pool.h"

#define OWNER_HISTORY_FILE "changes.json"
// At the limit, the oldest id but the first is dropped. A backup from before the remaining ones
// then seems to have a change of its own, and the owner must choose.
#define OWNER_HISTORY_MAX 4096

struct owner_history {
    uint64_t ids[OWNER_HISTORY_MAX]; // oldest first
    size_t count;                    // 0: the file is missing or damaged
    // From owner_history_hash, of the running node. It is zero from a restore until the next start,
    // because the machine may differ.
    struct hash256 settings;
    struct hash256 files;    // of the saved settings and the keys for miners; zero if unknown
    bool has_saved_settings; // it has had them once, so their absence is a loss
    bool is_copy;            // a restore has brought the node to this data directory
    bool lacks_accounts;     // a restore by a token has taken the ids, but not the accounts
};

void owner_history_read(const char *folder, struct owner_history *history);
void owner_history_encode(const struct owner_history *history, struct buffer *out);
// Adds a new id.
void owner_history_add(struct owner_history *history);
// Adds the ids that only `other` has, and then a new one.
void owner_history_join(struct owner_history *history, const struct owner_history *other);
// True if `history` has all changes of `other`.
bool owner_history_covers(const struct owner_history *history, const struct owner_history *other);
// True if the two come from the same node.
bool owner_history_is_related(const struct owner_history *a, const struct owner_history *b);
// True if the saved settings or the keys in this data directory have changed since the history was
// written. A lost or damaged file is no change.
bool owner_history_is_outdated(const struct owner_history *history, const char *data);

// A hash of all settings, from whichever source.
struct hash256 owner_history_hash(const struct config *config, const struct pool *pool);
// Adds an id to the file of this data directory.
bool owner_history_note(const char *data, struct error *error);
// Adds one only if settings or keys have changed, or if there is no history yet. `settings` is from
// owner_history_hash; nullptr if no node runs.
bool owner_history_follow(const char *data, const struct hash256 *settings, struct error *error);
// Notes the files as they are, without an id. Call it after shoal itself has rewritten them.
bool owner_history_accept(const char *data, struct error *error);

#endif
