// The coin daemons of each coin, and their judgement of the blocks of this node.
#ifndef SHOAL_NODE_VIEW_WORK_DAEMONS_H
#define SHOAL_NODE_VIEW_WORK_DAEMONS_H

#include "node/io/daemon/stall.h"
#include "node/view/view.h"

// False while the node has no daemon of the coin. Only a borrower can lack that of its own coin.
bool view_has_daemon(const struct view *view, enum coin coin);
// True if a daemon of the coin has ever worked.
bool view_has_had_daemon(const struct view *view, enum coin coin);
// The progress of a daemon's first sync. SYNC_NONE once a daemon of the coin has worked.
enum sync_state view_first_sync(const struct view *view, enum coin coin);
// True if the node has a daemon, or has had one and searches for it on this machine. Problem
// finders use this: after a restart, nothing else shows that a daemon without a URL is down. A
// reload that removes the URL ends the expectation.
bool view_expects_daemon(const struct view *view, enum coin coin);
// True if a daemon is expected, but none has sent a template since the start or the last failure.
bool view_awaits_daemon(const struct view *view, enum coin coin);
// Returns true if the program at the coin's usual RPC port follows another coin, or has not shown
// its coin and is likely to follow another. For a node without a configured daemon URL.
bool view_daemon_is_foreign(const struct view *view, enum coin coin,
                            const struct daemon_view *daemon);
// Returns true if the program at the usual RPC port counts as the owner's daemon, so that its
// failure is a problem.
bool view_daemon_has_appeared(const struct view *view, enum coin coin,
                              const struct daemon_view *daemon);
// As backend_get_view, with errors that fit what the node has seen on its machine before.
void view_backend(const struct view *view, enum coin coin, struct backend *backend,
                  struct backend_view *seen);

// The texts point into the struct.
struct view_daemons {
    struct backend_view backend; // all zero without a daemon
    const char *active;          // URL of the daemon whose templates are in use, or nullptr
    const char *warning;         // of a daemon that is too old or expires, or nullptr
    const char *notice;          // of the first daemon that reports another warning, or nullptr
    int64_t expiry_s;            // with `warning`: the Unix time at which that daemon expires, or 0
    int64_t reminder_s;          // with an expiry: the Unix time of the latest reminder that is due
};
void view_daemons(const struct view *view, enum coin coin, struct view_daemons *daemons);
// As backend_program; without a daemon, the usual program of the coin.
struct daemon_program view_daemon_program(const struct view *view, enum coin coin, const char *url);

// Text from a daemon or a miner, without control characters, and cut to leave room for the advice.
// Its private part is marked (private_foreign).
struct view_quote {
    char text[128];
};
struct view_quote view_quote(const char *foreign);

#define VIEW_SELF_CHECK_STATES_COUNT 5
extern const char *const view_self_check_states[VIEW_SELF_CHECK_STATES_COUNT];

// The last test block that a daemon has checked (docs/reference/full-nodes.md#the-self-check).
struct view_self_check {
    const char *state;             // one of view_self_check_states
    const char *program, *product; // daemon_name of the chain, and the name of the program
    bool is_answered;              // else the members below are empty
    struct wall_time checked_at;
    const char *daemon; // its URL
    const char *user;   // of the share's miner; empty for the block of a fresh job
    struct view_quote reason;
    int64_t height;
    size_t payouts_count;
    bool is_solo;
    uint64_t valid_count, refused_count, inconclusive_count; // answers since the start
};
struct view_self_check view_self_check(const struct view *view, enum coin coin);

#endif
