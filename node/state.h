// All parts of the node. Only node.c and join.c include it; node_join gives the parts what they
// use.
#ifndef SHOAL_NODE_STATE_H
#define SHOAL_NODE_STATE_H

#include "node/mining/blocks.h"
#include "node/mining/chain_watch.h"
#include "node/mining/clock.h"
#include "node/mining/daemons.h"
#include "node/api/server/dashboard.h"
#include "node/mining/own_shares.h"
#include "node/mining/merged.h"
#include "node/mining/miners.h"
#include "node/api/notify/notify.h"
#include "node/api/actions/operate.h"
#include "node/books/payments/aux_book.h"
#include "node/books/miners/miner_book.h"
#include "node/books/payments/payout_book.h"
#include "node/api/documents/report.h"
#include "node/books/miners/work_days.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upstream/feeds.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/mining/work.h"

struct node {
    // Set once at creation
    struct config *config; // changed by a reload
    const struct pool *pool;
    struct net_loop *loop;
    struct log *log;
    const struct log_output *log_output; // NULL in tests that write no log
    struct env env;
    struct now started;
    uint8_t node_tag[SHARE_NODE_TAG_SIZE]; // tag of this node in shares; set by swarm_new

    // Engines and books, each opaque
    struct store *store;
    struct sharechain *sharechain;
    struct standings *standings;
    struct stratum *stratum; // created by node/mining/miners.c, as the next
    struct feeds *feeds;
    struct swarm *swarm; // NULL in tests without peers
    struct miner_book *miner_book;
    struct work_days *work_days;
    struct payout_book *payout_book;
    struct aux_book *aux_book;
    struct aux_paid aux_paid;
    struct access *access; // accounts and the audit log; NULL in tests without them
    struct control *control;
    struct meter *meter;   // NULL in tests without metrics
    struct notify *notify; // NULL in tests without notifications

    // State of the files in node/. Only the file of the same name changes it (node->work: work.c);
    // all may read it.
    struct node_daemons daemons, aux_daemons;
    struct node_work work;
    struct node_merged merged;
    struct node_miners miners;
    struct node_own_shares own_shares;
    struct node_blocks blocks, aux_blocks;
    struct node_clock clock;
    struct chain_watch chain_watch;
    struct node_operate operate;
    struct node_dashboard dashboard;
    struct node_upgrade upgrade;
    // Borrow members above
    struct swarm_parts swarm_parts;
    struct report_sources sources;

    // State of node.c
    struct net_wake *store_wake;
    enum store_health store_health;
    struct net_timer *books_timer;    // causes a turn while a book has more to read
    struct mono_time standings_pause; // its end
    struct net_timer *stop_timer;
    bool is_stopping;
    struct mono_time stop_at_once_from; // a second request to stop counts from here on
};

// Gives each part the engines that it uses. Call it again whenever one was created or freed.
void node_join(struct node *node);

#endif
