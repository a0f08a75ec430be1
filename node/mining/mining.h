// All that a node needs to mine, and how its parts are connected. Each part uses only those before
// it in the struct; calls in the other direction go through the callbacks in mining.c.
//
// The layers above follow mining through its events (node/event.h). They may read the
// parts, and change them through their functions only.
#ifndef SHOAL_NODE_MINING_MINING_H
#define SHOAL_NODE_MINING_MINING_H

#include "node/base/error.h"
#include "node/books/books.h"
#include "node/mining/loans/borrower.h"
#include "node/mining/chain_news.h"
#include "node/mining/fork_watch.h"
#include "node/mining/clock.h"
#include "node/mining/line_doubt.h"
#include "node/mining/tip_ages.h"
#include "node/mining/work/coin_mining.h"
#include "node/mining/loans/lender.h"
#include "node/mining/work/merged.h"
#include "node/mining/firsts.h"
#include "node/mining/miners/miners.h"
#include "node/mining/miners/own_shares.h"
#include "node/mining/own_credit.h"
#include "node/mining/self_check/self_check.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/waste.h"
#include "node/mining/work/work.h"

struct mining {
    struct node_core *core; // borrowed
    struct books *books;    // borrowed
    struct stopwatch stopwatch;
    struct coin_mining coins[COINS_COUNT];
    struct swarm *swarm;
    struct node_borrower *borrower;
    struct node_clock clock;
    struct tip_ages tip_ages;
    struct line_doubt doubt;
    struct node_merged merged;
    struct node_work work;
    struct node_waste waste;
    struct own_credit credit;
    struct chain_news chain_news;
    struct fork_watch forks;
    struct node_own_shares own_shares;
    struct node_miners miners;
    struct firsts firsts;
    bool has_tidied_bans; // expired bans were removed from the store; done once per start
};

// For sharechain_new. Call mining_init before the share-chain gets objects.
struct sharechain_events mining_chain_events(struct mining *mining);
// Makes the parts, without sockets or files. The struct must not move afterwards.
void mining_init(struct mining *mining, struct node_core *core, struct books *books);
// Listens for miners and starts polling the daemons. swarm_open connects to peers.
bool mining_open(struct mining *mining, struct error *error);
// Opens the configured daemons of a coin, in place of those in use; if it fails, they stay.
bool mining_open_daemons(struct mining *mining, enum coin coin, struct error *error);
// Submits found blocks of earlier runs that no daemon has accepted. Needs open books; false if
// these could not be read.
bool mining_load_blocks(struct mining *mining);
// Applies the keys of the configuration that take effect at once.
void mining_configure(struct mining *mining);

// Call at the end of each turn of the loop. The events of one turn lead to one new job at most.
void mining_turn_ended(struct mining *mining, struct now now);
// Call when the store has committed: answers the shares that are on disk now.
void mining_store_woken(struct mining *mining);

// Asks miners to reconnect and says goodbye to peers. The loop must run on until that is sent.
void mining_stop(struct mining *mining);
void mining_close(struct mining *mining);

#endif
