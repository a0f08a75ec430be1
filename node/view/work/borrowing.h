// Borrowed templates, as the owner sees them: whether a coin's work is borrowed, what that means,
// and how far the node's own daemon has synced. Also the templates that the node lends.
#ifndef SHOAL_NODE_VIEW_WORK_BORROWING_H
#define SHOAL_NODE_VIEW_WORK_BORROWING_H

#include "dht/transport/endpoint.h"
#include "node/base/coin.h"
#include "node/base/error.h"
#include "node/view/view.h"

bool view_may_borrow(const struct view *view, enum coin coin);
// True if the newest template of the coin is borrowed.
bool view_is_borrowing(const struct view *view, enum coin coin);
// True if the node borrows for this coin, or seeks a lender.
bool view_lacks_own_work(const struct view *view, enum coin coin);
// True if the node has a daemon of the coin, or may borrow instead.
bool view_mines_coin(const struct view *view, enum coin coin);

// The state of the best own daemon of a coin.
enum own_daemon { OWN_DAEMON_NONE, OWN_DAEMON_FAILING, OWN_DAEMON_SYNCING, OWN_DAEMON_READY };

#define VIEW_BORROW_STATES  "off standby seeking active"
#define VIEW_BORROW_SOURCES "none trusted empty stranger"
#define VIEW_OWN_DAEMONS    "none failing syncing ready"

struct view_borrowing {
    const char *state;  // one of VIEW_BORROW_STATES
    const char *source; // one of VIEW_BORROW_SOURCES
    bool allows_empty_blocks;
    const char *product, *product_url; // the usual daemon of the coin; the URL may be nullptr
    enum own_daemon own;
    bool is_daemon_alone;                      // it syncs, but has no peers
    const char *daemon;                        // `own` as one of VIEW_OWN_DAEMONS
    int64_t daemon_height, wanted_height;      // of a syncing daemon; -1: unknown
    int64_t sync_percent;                      // the daemon's estimate; -1: unknown
    bool is_port_taken;                        // another program has the daemon's port (daemons.h)
    char lender[ENDPOINT_TEXT_SIZE];           // empty without one
    int64_t template_age_ms;                   // -1 unless it borrows
    uint64_t lenders_left, blocks_handed_over; // since the start
    // While it borrows or seeks a lender; else clear. The first sentence of `text` is a title.
    struct error text, advice;
};
struct view_borrowing view_borrowing(const struct view *view, enum coin coin);

// The other side: what this node does for borrowers.
struct view_lending {
    bool is_on, has_aux;
    size_t borrowers[COINS_COUNT];
    uint64_t blocks_completed[COINS_COUNT]; // since the start
};
struct view_lending view_lending(const struct view *view);

#endif
