// When a node may doubt its internet line, and when it must. All nodes of a story have public
// addresses of their own, so each peer is an outside peer.
#ifndef SHOAL_TESTS_WORLD_SEARCH_DOUBT_H
#define SHOAL_TESTS_WORLD_SEARCH_DOUBT_H

#include "tests/world/search/spell.h"
#include "tests/world/search/stage.h"

struct site_sources;

struct site_doubt {
    struct spell may_be_connected, is_connected;
    struct spell is_allowed;
    struct level level;  // the highest that the node may have had when it lost its last peer
    int64_t unproven_ms; // when it may last have lacked a new level
    bool is_waiting;     // it has had a new level, and only waits for its peers
    bool is_armed;       // the loss of its peers must begin a doubt
    struct spell is_due;
    const struct block_entry *tip; // of its daemon
};

// Call it once the site's daemons and peers are up to date in `own`.
void doubt_update(struct site_sources *own, const struct stage *stage, const struct site *site);

#endif
