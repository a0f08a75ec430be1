// What both processes of an upgrade agree on. Later versions read what this one writes: they may
// add fields (node/base/fields.h), but must not change the meaning of existing ones.
#ifndef SHOAL_NODE_MINING_UPGRADE_STATE_H
#define SHOAL_NODE_MINING_UPGRADE_STATE_H

#include "node/base/fields.h"
#include "node/mining/miners.h"
#include "node/mining/work.h"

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
    bool is_synced;     // the pool's chain was complete
    bool is_drained;
    bool is_idle; // there was no valid template
    char version[32];
};
extern const struct members upgrade_facts;

extern const struct members upgrade_connection; // of struct miners_connection

#endif
