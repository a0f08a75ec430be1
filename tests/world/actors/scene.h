// The usual scene of a world test: a coin daemon, a pool on its chain, a node and a miner.
//
//     struct scene scene = scene_begin(world);
//     rig_submit(scene.rig, SHARE_BLOCK);
//     assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 1);
//
// To configure the node first: scene_prepare, shoal_configure(scene.node, ...), scene_start.
//
// Only the targets differ from a real pool: a link takes 256 hashes and a block 16,384 (scrypt: 32
// and 256). Links that come faster than every 30 seconds get harder, so advance the time between
// them if a test needs more than a hundred.
//
// The coin is 2,100 blocks past the pool's anchor (HISTORY), so shares up to link 1 are detached.
// coin_daemon_set_history changes the number of these blocks. Use it only if the test is about a
// young chain, or needs a subsidy that regtest has halved away.
#ifndef SHOAL_TESTS_WORLD_ACTORS_SCENE_H
#define SHOAL_TESTS_WORLD_ACTORS_SCENE_H

#include "tests/world/actors/coin_daemon.h"
#include "tests/world/actors/rig.h"
#include "tests/world/document.h"
#include "tests/world/shoal.h"

struct scene {
    struct world *world;
    struct coin_daemon *daemon;     // on the host "daemon"
    struct coin_daemon *aux_daemon; // on "aux-daemon"; nullptr without merged mining
    struct pool pool;
    struct shoal *node; // on "node"
    struct rig *rig;    // "ana.rig"; nullptr before scene_start
};

// The daemon runs; the node is configured and not started.
struct scene scene_prepare(struct world *world);
// The same with scrypt and an auxiliary chain.
struct scene scene_prepare_merged(struct world *world);
// The same on COIN_DAEMON_CASH, where every share is a block and SHARE_BLOCK is also a link.
struct scene scene_prepare_cash(struct world *world);
// Configures pool and daemons as the first-start setup in a browser does, instead of in the
// configuration file, so that the Settings page can change them. Call it before scene_start.
void scene_use_setup(const struct scene *scene);
// Starts the node and the miner, which then has a job.
void scene_start(struct scene *scene);
// scene_prepare and scene_start.
struct scene scene_begin(struct world *world);

// A further node of the scene's pool and daemons, not started. To join the others, it needs
// shoal_seed.
struct shoal *scene_add_node(const struct scene *scene, const char *name);
// The first node of another pool on the same daemons, not started.
struct shoal *scene_add_stranger(const struct scene *scene);
// Advances until the node has work of its own for miners. With a pool file, it must be synced.
void scene_await_work(struct shoal *node);
// The only member of a pool turns First node on again, as after a restore, and awaits work.
void scene_resume_alone(struct shoal *node);
// The rig finds link 1. Shares up to that one are detached and earn no credit, because link 0 has
// the pool's anchor as its block (protocol section 5).
void scene_wake_pool(const struct scene *scene);
// Mines blocks of other pools and links of the rig until the pool's blocks pay all miners with
// credit. Before that, a block pays only the miner that finds it.
void scene_share_payouts(const struct scene *scene);

#endif
