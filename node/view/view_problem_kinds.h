// The kinds of problems that a node can have, each in one row of a table. view_problems.h finds
// them.
#ifndef SHOAL_NODE_VIEW_VIEW_PROBLEM_KINDS_H
#define SHOAL_NODE_VIEW_VIEW_PROBLEM_KINDS_H

#include <stdbool.h>
#include "node/base/coin.h"

enum problem_kind {
    PROBLEM_STOPPING,
    PROBLEM_DISK,
    PROBLEM_STORE_REPAIRED,
    PROBLEM_CLOCK,
    PROBLEM_NO_DAEMON,
    PROBLEM_DAEMON_BEHIND, // it answers, but does not get the coin's new blocks
    PROBLEM_DAEMON_FORK,   // it refuses the much longer chain of the pool
    PROBLEM_NO_LENDER,    // the node may borrow, and has neither a daemon's template nor a lender's
    PROBLEM_WORK_REFUSED, // the self-check has stopped the own work
    PROBLEM_HEADERS,
    PROBLEM_DAEMON_SLOW,
    PROBLEM_DRAINED,
    PROBLEM_PROXY,
    PROBLEM_PROXY_SETTING, // the node has a proxy and its settings have none, or the reverse
    PROBLEM_TWIN,
    PROBLEM_NETWORK,
    PROBLEM_CUT_OFF, // for so long that the other nodes cannot credit new shares
    PROBLEM_UPSTREAM_REJECTS,
    PROBLEM_UPSTREAM_UNSUITED, // no fall-back pool meets the needs of a device
    PROBLEM_UPSTREAM,          // miners work for a fall-back pool
    PROBLEM_SPLIT,             // a fall-back pool does not get its part
    PROBLEM_SOLO,
    PROBLEM_NO_SOLO, // a miner asks for solo jobs, and no peer would accept their blocks
    PROBLEM_PAUSED,
    PROBLEM_BLOCK_REJECTED, // a daemon has rejected a found block
    PROBLEM_BLOCK_LOST,     // a block has not reached the coin's chain, and has lost no race
    PROBLEM_DAEMON_REFUSES, // the self-check has failed at one daemon, and another is in use
    PROBLEM_SHARE_REFUSED,  // the self-check has found the fault of a miner
    PROBLEM_CERTIFICATE,    // of Stratum V2: it expires soon, or is outside its time
    PROBLEM_V2_FILES,       // the last reload has refused the keys of Stratum V2
    PROBLEM_AUTHORITY_KEY,  // it is on the node, although a certificate replaces it
    PROBLEM_RULE_CHANGE,
    PROBLEM_DAEMON_DISAGREES, // about the coin's upgrade, so the node has no work for the pool
    PROBLEM_COIN_UPGRADE,     // a sign that the coin changes its rules otherwise than the pool
    PROBLEM_DAEMON_VERSION,
    PROBLEM_TEMPLATE_SIZE,  // blocks are empty
    PROBLEM_DAEMON_WARNING, // any other that a daemon reports
    PROBLEM_MINERS_REFUSED, // a limit keeps out miners of the owner
    PROBLEM_LOGIN_REFUSED,  // for the user name or password of such a miner
    PROBLEM_INVALID_SHARES, // such a miner sends no others
    PROBLEM_BOOK_FULL,
    PROBLEM_DEVICE_FAILS, // the node has seen a device fail on a long coinbase
    PROBLEM_DEVICE_LIMIT, // the coinbase is longer than the limit of a device's kind
    PROBLEM_UNTRUSTED_LENDER,
    PROBLEM_LENDER_LOST, // the node mines empty blocks although it trusts a lender
    PROBLEM_BORROWING,
    PROBLEM_LENDING_OFF,    // a member asks for templates
    PROBLEM_DAEMON_LATE,    // it gets the new blocks, but steadily late
    PROBLEM_WORK_WASTED,    // by measurement, whatever the cause
    PROBLEM_MINER_UNSERVED, // a miner of the owner was sent away without work
    PROBLEM_OLD_TIPS,
    PROBLEM_BLOCKS_ONLY,  // the daemon accepts no transactions from its peers
    PROBLEM_NOT_CREDITED, // a strike or a rest of the credit watch
    PROBLEM_GUESTS_NOT_CREDITED,
    PROBLEM_UPDATE_REMINDER, // the coin's upgrade is near, and this release follows its draft
    PROBLEM_RECEIVER,        // a receiver of notifications fails; only node/notify finds this one
    PROBLEM_KINDS_COUNT,
};

// The part of the node that a problem is about. Problems of one part and coin have one cause.
enum problem_subject {
    SUBJECT_OWN, // it shares its cause with no other kind
    SUBJECT_OPERATOR,
    SUBJECT_DISK,
    SUBJECT_CLOCK,
    SUBJECT_SOURCE, // of templates
    SUBJECT_PEERS,
    SUBJECT_CREDIT,
    SUBJECT_FALL_BACK,
    SUBJECT_EFFECT, // where miners work because of another problem
};

// How a problem that is an error loses money.
enum problem_cost {
    COST_NONE,   // only through its effects
    COST_WORK,   // if the node has miners, and no fall-back pool serves them
    COST_DIRECT, // it is about a miner or a block
};

// A link to the place in the dashboard that repairs a problem.
struct problem_action {
    const char *words, *href;
};

struct problem_kind_row {
    const char *code;
    const char *title;  // one line on a phone, without a full stop
    const char *solved; // the title of the notification when the problem ends
    enum problem_subject subject;
    enum problem_cost cost;
    const struct problem_action *action;     // NULL: the manual's list of messages
    const char *aux_code;                    // NULL: the same for both coins
    const struct problem_action *aux_action; // the same
    bool is_about_block;                     // of this node: a found one, or that of the self-check
    bool is_failed_daemon; // it fails the strict check, even if other work replaces the daemon's
    // It is neither the banner nor listed in /healthz. Set it for each new kind: scripts rely on
    // the meaning of these two.
    bool is_alert_only;
};

const struct problem_kind_row *view_problem_row(enum problem_kind kind);
enum problem_subject view_problem_subject(enum problem_kind kind);
// The member `code` of the API and of notifications: "aux_daemon". It is stored, and never changes.
const char *view_problem_code(enum problem_kind kind, enum coin coin);
// The reverse, for a code that was stored. PROBLEM_KINDS_COUNT if this release does not know it.
enum problem_kind view_problem_of_code(const char *code, enum coin *coin);

#endif
