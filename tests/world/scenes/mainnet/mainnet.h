// Nodes in the built-in pool of a main network, with real difficulties and default settings.
//
// An invalid block or proposal fails the test in judge.c, and so does an unclaimed fee. The full
// nodes of this folder change branches only by order, run no scripts, and make up Dogecoin's bits
// and Litecoin's extension block.
//
// Each node needs about two seconds for 100,000 headers. Most tests therefore leave a gap in the
// history, Litecoin's halving has a recent anchor, and no test reaches the next halving of Bitcoin
// Cash.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_MAINNET_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_MAINNET_H

#include "tests/world/scenes/mainnet/daemon.h"
#include "tests/world/scenes/network/cluster.h"

struct mainnet {
    struct world *world;
    struct mainnet_daemon *daemon, *aux_daemon; // the second one only with Litecoin
    struct pool pool;
    struct shoal *node, *peer;
};

enum mainnet_peer { PEER_WITH_DAEMON, PEER_WITH_LENDER, PEER_WITH_HEADERS };

// The daemons run, and the node is not started. The world begins when the tip at `height` is due,
// but not before WORLD_START_S.
struct mainnet mainnet_prepare(struct world *world, enum mainnet_kind kind, int64_t height);
// The same on Bitcoin Cash. Its next block is U: it takes the median time to the very second of the
// upgrade.
struct mainnet mainnet_prepare_15_may(struct world *world, bool has_upgrade);
// The same on chipnet, in a world that begins at this Unix time.
struct mainnet mainnet_prepare_chipnet(struct world *world, int64_t start);
// The last height that is due at this Unix time.
int64_t mainnet_height_at(enum mainnet_kind kind, int64_t time);
// Replaces the node, before its start, by the first one of a pool that begins at the tip's time.
void mainnet_found_club(struct mainnet *net);
// The same, and the new anchor is the last retarget.
void mainnet_use_recent_anchor(struct mainnet *net);
// Starts the node, which then mines solo.
void mainnet_start(const struct mainnet *net);
// Starts the peer. Both nodes then mine for the pool.
void mainnet_join(struct mainnet *net, enum mainnet_peer kind);
// A miner with a job and cheap proof of work.
struct rig *mainnet_rig(struct shoal *node, struct rig_options options);
// Another pool finds a block of each coin, and two seconds pass.
void mainnet_mine(const struct mainnet *net);
// The miner finds a block of each coin, which the daemons must accept.
struct mainnet_judged mainnet_find_block(const struct mainnet *net, struct rig *rig);
// The same, and the peer must accept it as a link.
struct mainnet_judged mainnet_find_pool_block(const struct mainnet *net, struct rig *rig);
// True if the node's status has this text at the path.
bool mainnet_reports(struct shoal *node, const char *path, const char *text);

#endif
