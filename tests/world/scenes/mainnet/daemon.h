// A full node of a main network in a world. actors/coin_daemon.h cannot take its place, because
// devchain has its constants and its reader of transactions from the node.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_DAEMON_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_DAEMON_H

#include "tests/world/scenes/mainnet/rpc.h"
#include "tests/world/world.h"

#define MAINNET_HELD_MAX 64

struct mainnet_held {
    uint64_t ticket;
    struct json_value call;
};

struct mainnet_daemon {
    struct mainnet_state state;
    struct world *world;
    struct host *host;
    struct net_loop *loop;
    struct http_server *server; // nullptr while it is stopped
    struct mainnet_held held[MAINNET_HELD_MAX];
    size_t held_count;
    int64_t ahead_s; // of its clock
};

// Listens on the coin's usual port, on a host with the coin's name. Its blocks up to `height` have
// about the coin's spacing, and end at the world's start. If they are too few for the time since
// the anchor, they have a gap: after the first retarget, if there is one.
struct mainnet_daemon *mainnet_daemon_new(struct world *world, enum mainnet_kind kind,
                                          int64_t height);
// The same for chipnet, with blocks on schedule up to the world's start.
struct mainnet_daemon *mainnet_daemon_new_chipnet(struct world *world);
// A second full node with the blocks and rules of this one, on the host of this name.
struct mainnet_daemon *mainnet_daemon_copy(const struct mainnet_daemon *daemon, const char *name);
// As mainnet_chain_follow, without advancing.
void mainnet_daemon_follow(struct mainnet_daemon *daemon, const struct mainnet_daemon *other);
// Ends its connections, and refuses new ones until mainnet_daemon_start.
void mainnet_daemon_stop(struct mainnet_daemon *daemon);
void mainnet_daemon_start(struct mainnet_daemon *daemon);
// Adds a block of another pool, without advancing.
void mainnet_daemon_mine(struct mainnet_daemon *daemon);

#endif
