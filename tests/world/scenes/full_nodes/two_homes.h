// Two homes that mine in one pool for hours, in a scaled world. Each has a node and its own
// daemons. Blocks of other pools and the miners' shares come at random times. No share is a block.
#ifndef SHOAL_TESTS_WORLD_SCENES_FULL_NODES_TWO_HOMES_H
#define SHOAL_TESTS_WORLD_SCENES_FULL_NODES_TWO_HOMES_H

#include "node/base/coin.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/scenes/notifications/lasting.h"

#define HOMES_MINERS_MAX 6
#define HOMES_HASHRATE   2e11        // a share of difficulty 512 in 11 seconds
#define HOMES_BLOCK_BITS 0x1f07ffffu // 8192 hashes

enum homes_coin { HOMES_BITCOIN, HOMES_LITECOIN, HOMES_FAST_CASH };

struct two_homes {
    struct scene peer; // its daemons get each block first
    struct scene own;
    struct inbox *hook; // receives the notifications of own.node
    int64_t block_ms;
    struct home_miner {
        struct rig *rig;
        double hashrate;   // 0: it is switched off
        double duplicates; // the part of its shares that it finds and sends again
        struct rig_share last_share;
        bool has_sent;
        double low_difficulty;
    } miners[HOMES_MINERS_MAX]; // the first one is the peer's
    size_t miners_count;
};

// The peer runs and mines. own.node is only configured: it trusts the peer, but borrowing is off.
struct two_homes homes_prepare(struct world *world, enum homes_coin coin);
// Starts own.node with one Bitaxe, which is `own.rig`.
struct home_miner *homes_start(struct two_homes *homes);
struct home_miner *homes_add_miner(struct two_homes *homes, const struct rig_options *options,
                                   double hashrate);
void homes_run(struct two_homes *homes, int64_t duration_ms);
// Sets up the checks of lasting.h for a problem of own.node, while both homes mine.
struct lasting homes_lasting(struct two_homes *homes);

// The severity of this alert of own.node; "" if it has no such alert.
const char *homes_alert(const struct two_homes *homes, const char *code);
// A number in the status of own.node.
double homes_figure(const struct two_homes *homes, const char *path);
// The number of notifications about this problem, including its all-clear.
size_t homes_told(const struct two_homes *homes, const char *code);

#endif
