// The messages and the state that pass between the two processes of an upgrade (upgrade.h). Later
// versions read what this one writes: they may add fields (node/base/encoding/codec.h), but must
// not change the meaning of existing ones.
#ifndef SHOAL_NODE_MINING_UPGRADE_STATE_H
#define SHOAL_NODE_MINING_UPGRADE_STATE_H

#include "node/base/encoding/codec.h"
#include "node/mining/daemons/chain_behind.h"
#include "node/mining/line_doubt.h"
#include "node/mining/tip_ages.h"
#include "node/mining/miners/miners.h"
#include "node/mining/upstream/upstreams.h"
#include "node/mining/work/work.h"

#define UPGRADE_LOADED        "loaded"
#define UPGRADE_STATE         "state"
#define UPGRADE_FILES         "files"
#define UPGRADE_READY         "ready"
#define UPGRADE_GO            "go"
#define UPGRADE_FAILED_PREFIX "failed: "

// The state of the node besides that of the Stratum engine.
struct upgrade_facts {
    struct now started;
    int64_t frozen_ns;  // when the old process stopped answering miners
    struct hash256 tip; // the best link
    uint32_t root;      // the height of the oldest complete link
    bool is_synced;     // the node had caught up with its peers
    bool is_drained;
    bool is_idle; // there was no valid template
    char version[32];
    struct upstreams_shares upstream; // shares for fall-back pools
    struct chain_behind behind[COINS_COUNT];
    struct tip_ages tip_ages;
    struct line_doubt doubt;
};

#define UPGRADE_CONNECTIONS_MAX 65536 // further miners have to reconnect

// The connections that are handed over, in the order of their descriptors.
struct upgrade_connections {
    struct miners_connection *items;
    size_t count, capacity;
};

// Appends a copy; false if the list is full. The caller frees the items.
bool upgrade_connections_add(struct upgrade_connections *connections,
                             const struct miners_connection *connection);

// The hand-over is a named record of three parts. Each function writes or reads its part.

void upgrade_facts_record(struct codec *state, struct upgrade_facts *facts);
// For stratum_save or stratum_restore; end it with codec_end.
struct codec upgrade_stratum_record(struct codec *state);
// Reading allocates the items, without descriptors; the caller frees them.
void upgrade_connection_records(struct codec *state, struct upgrade_connections *connections);

// Writes or reads the workbase behind a work of the Stratum engine. After reading, a damaged member
// is nullptr. So is the mint if the share-chain lacks its anchor.
void upgrade_work_fields(struct codec *codec, struct sharechain *chain, struct node_workbase *work);

#endif
