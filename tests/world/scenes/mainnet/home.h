// A member of a public pool with full nodes of its own, beside a node that works.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_HOME_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_HOME_H

#include "node/base/coin.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/mainnet/mainnet.h"

// How the node gets a full node. A found one runs on its machine, and the others on another.
enum home_way { WAY_FOUND, WAY_FILE, WAY_BROWSER, WAYS_COUNT };
enum home_login { LOGIN_X, LOGIN_ADDRESS, LOGIN_NONE, LOGINS_COUNT };

#define HOME_RIGS_MAX 8

struct home {
    struct mainnet net; // its node is the other member, and its daemons are the coins' networks
    struct shoal *node;
    struct mainnet_daemon *daemons[COINS_COUNT];
    enum home_way ways[COINS_COUNT];
    bool is_stalled[COINS_COUNT]; // that full node gets no blocks
    struct foreign_pool *pool;    // nullptr: no fall-back pool
    struct rig *rigs[HOME_RIGS_MAX];
    size_t rigs_count;
};

// The home's node and full nodes are stopped.
struct home home_prepare(struct world *world, enum mainnet_kind kind, enum home_way own,
                         enum home_way aux);
void home_add_pool(struct home *home);
// With WAY_BROWSER, the owner also saves it in Settings, the first time.
void home_start_daemon(struct home *home, enum coin coin);
// A miner in the home's network. It dials every 15 seconds while it is not connected.
struct rig *home_add_rig(struct home *home, const char *name, enum home_login login);
void home_remove_rig(struct home *home, struct rig *rig);
// Each coin gets a block every two minutes.
void home_pass(struct home *home, int64_t ms);
bool home_has_alert(const struct home *home, const char *code);

#endif
