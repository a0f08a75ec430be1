// Which sources of work each site has, by its settings and by the true state of daemons, lenders
// and fall-back pools. This is the manual written as a model; it shares no code with the node.
//
// A source is *good* if the owner has allowed it and its blocks would reach the chain. It
// *deceives* if its blocks would not, and the manual admits that the node cannot know that, or not
// yet.
#ifndef SHOAL_TESTS_WORLD_SEARCH_SOURCES_H
#define SHOAL_TESTS_WORLD_SEARCH_SOURCES_H

#include "tests/world/search/spell.h"
#include "tests/world/search/stage.h"

// A borrower may refuse a lender that has lost its blocks.
struct lender_bar {
    unsigned count;
    int64_t until_ms;
};

struct coin_sources {
    // The site's own daemon is in one of these states, if the node uses it.
    struct spell is_down;
    struct spell is_current;
    struct spell is_astray; // it answers, but is cut off, on another tip, or disagrees
    bool has_been_ready;    // while the node used it, it has answered without syncing
    // It has another activation than the node, which cannot know which of the two is right.
    struct spell disagrees;
    // The evidence against a daemon that is astray.
    struct spell trails_own_headers, trails_pool, trails_peer, stands_still;
    struct hash256 tip;
    // On a test chain, a daemon that returns on another branch is behind only newer blocks.
    int64_t dead_end_height;
    struct spell is_behind; // the evidence has lasted, so the node must know
    int64_t known_late_ms;  // in which a daemon with a delay has lacked a block of the pool's links
    struct spell lags;      // that has added up, so the node must know

    struct spell cheats; // as a lender
    struct lender_bar bars[PLAN_SITES_MAX];
    struct spell has_loan; // a good one, or a peer that takes empty blocks
    struct spell is_good;  // daemon or loan, after the time that the node has to find it
    struct spell has_fees; // a current daemon, or a good loan of a trusted lender
    struct spell is_deceived;
};

struct site_sources {
    int64_t started_ms;
    struct spell runs;
    struct spell has_peer;
    bool may_have_peer;
    int64_t peers_saved_ms; // when its store first had them; 0: it may have none
    bool may_be_outdated;   // and so cannot follow its peers yet
    bool may_search;        // it need not have met the others yet
    struct coin_sources coins[COINS_COUNT];
    unsigned
        old_tips; // blocks in a row that its current daemon has supplied to a far too fast clock
    struct spell may_pool; // a public pool needs a peer, and no rest
    struct spell has_work; // the node can make good jobs for its devices
    int64_t payouts;       // of its last job
};

// How the coinbase of its site suits a device. The payouts give its size only within some bytes.
struct device_sources {
    struct spell may_not_fit; // so the node may keep the device out
    struct spell is_unserved; // the same, while no fall-back pool is good for it
    bool exceeds_listed_limit, exceeds_true_limit; // surely
    struct spell overflows; // it has a job that is too long, or has hung up on one
    // It has no job, and the coinbase of a fall-back pool is too long for it.
    struct spell is_unfit_for_fall_back;
    bool has_control;
};

struct sources {
    struct site_sources sites[PLAN_SITES_MAX];               // by the number of the site
    struct spell serves[STAGE_DEVICES_MAX][PLAN_FALL_BACKS]; // the pool is good for the device
    struct device_sources devices[STAGE_DEVICES_MAX];
    struct spell hangs[PLAN_FALL_BACKS];
    size_t finds_count; // that it has seen
};

// `statuses` has the last status of each node. Only the newest block that it has heard of, its
// number of payouts, and whether it has joined its pool, come from there.
void sources_update(struct sources *sources, const struct stage *stage,
                    const struct json_value *statuses);
// The time that a site must lose for an alert about wasted work or a late daemon.
int64_t sources_alert_ms(const struct stage *stage, const struct site *site);
// The coinbase limit by which the node must keep the device out; 0: none.
size_t sources_listed_limit(const struct device *device);
// True if a fall-back pool has been good for the device for this long.
bool sources_have_fall_back(const struct sources *sources, const struct device *device, int64_t ms);
// True if the device has a job of a fall-back pool that works, or that the node may take to work.
bool sources_serve_elsewhere(const struct sources *sources, const struct stage *stage,
                             const struct device *device);

#endif
