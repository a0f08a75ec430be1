// The list of the kinds of problems. The row of each kind is defined with its finder and its texts
// in the file of its subject, in finders/.
#ifndef SHOAL_NODE_VIEW_PROBLEMS_KINDS_H
#define SHOAL_NODE_VIEW_PROBLEMS_KINDS_H

#include "node/base/coin.h"

// The worst first, and causes before their effects: a wrong clock stops daemons and separates the
// node from its peers. Problems of devices can last for months, so they come near the end.
#define PROBLEM_KINDS(X)                                                                           \
    X(STOPPING, stopping)                                                                          \
    X(DISK, disk)                                                                                  \
    X(CLOCK, clock)                                                                                \
    X(NO_DAEMON, daemon)                                                                           \
    X(WORK_REFUSED, work_refused)                                                                  \
    X(DAEMON_DISAGREES, daemon_disagrees)                                                          \
    X(DAEMON_BEHIND, daemon_behind)                                                                \
    X(DAEMON_FORK, daemon_fork)                                                                    \
    X(HEADERS, headers)                                                                            \
    X(DAEMON_SLOW, daemon_slow)                                                                    \
    X(DRAINED, drained)                                                                            \
    X(PROXY, proxy)                                                                                \
    X(TWIN, identity)                                                                              \
    X(NETWORK, network)                                                                            \
    X(APART, apart)                                                                                \
    X(CUT_OFF, cut_off)                                                                            \
    X(NO_LENDER, no_lender)                                                                        \
    X(NOT_CREDITED, not_credited)                                                                  \
    X(UPSTREAM_REJECTS, upstream_rejects)                                                          \
    X(UPSTREAM_UNSUITED, upstream_unsuited)                                                        \
    X(UPSTREAM_NO_AUX, upstream_no_aux)                                                            \
    X(UPSTREAM_UNPAID, upstream_unpaid)                                                            \
    X(UPSTREAM_BARRED, upstream_barred)                                                            \
    X(UPSTREAM, upstream)                                                                          \
    X(SPLIT, split)                                                                                \
    X(SOLO, solo)                                                                                  \
    X(PAUSED, paused)                                                                              \
    X(PROXY_SETTING, proxy_setting)                                                                \
    X(BLOCK_REJECTED, block_rejected)                                                              \
    X(BLOCK_LOST, block_lost)                                                                      \
    X(DAEMON_REFUSES, daemon_refuses)                                                              \
    X(SHARE_REFUSED, share_refused)                                                                \
    X(DAEMON_LATE, daemon_late)                                                                    \
    X(WORK_WASTED, work_wasted)                                                                    \
    X(GUESTS_NOT_CREDITED, guests_not_credited)                                                    \
    X(CRASHES, crashes)                                                                            \
    X(STORE_REPAIRED, store_repaired)                                                              \
    X(CERTIFICATE, certificate)                                                                    \
    X(V2_FILES, certificate_files)                                                                 \
    X(AUTHORITY_KEY, authority_key)                                                                \
    X(RULE_CHANGE, rule_change)                                                                    \
    X(COIN_UPGRADE, coin_upgrade)                                                                  \
    X(OLD_TIPS, old_tips)                                                                          \
    X(CLOCKS_DIFFER, clocks_differ)                                                                \
    X(DAEMON_VERSION, daemon_version)                                                              \
    X(TEMPLATE_SIZE, template_size)                                                                \
    X(DAEMON_WARNING, daemon_warning)                                                              \
    X(BLOCKS_ONLY, blocks_only)                                                                    \
    X(DEVICE_HOT, device_hot)                                                                      \
    X(MINERS_REFUSED, miners_refused)                                                              \
    X(BOOK_FULL, workers)                                                                          \
    X(MINER_UNSERVED, miner_unserved)                                                              \
    X(LOGIN_REFUSED, login_refused)                                                                \
    X(NO_AUX_ADDRESS, no_aux_address)                                                              \
    X(MINER_BANNED, miner_banned)                                                                  \
    X(INVALID_SHARES, invalid_shares)                                                              \
    X(BORROWING, borrowing)                                                                        \
    X(LENDER_LOST, lender_lost)                                                                    \
    X(LENDING_OFF, lending_off)                                                                    \
    X(DEVICE_FAILS, device_fails)                                                                  \
    X(DEVICE_LIMIT, device_limit)                                                                  \
    X(DEVICE_LOCKED, device_locked)                                                                \
    X(UPDATE_REMINDER, update_reminder)                                                            \
    X(RECEIVER, notify)

#define PROBLEM_ENUMERATOR(kind, code) PROBLEM_##kind,
enum problem_kind { PROBLEM_KINDS(PROBLEM_ENUMERATOR) PROBLEM_KINDS_COUNT };

// The answer of a finder. Only FINDING_ABSENT ends a problem that was reported to the owner.
enum finding {
    FINDING_NOT_ASKED,
    FINDING_UNKNOWN, // for example, a restart has cleared the evidence, or another problem hides it
    FINDING_ABSENT,
    FINDING_PRESENT,
};

struct problem_search;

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

// How /healthz treats a problem. Scripts rely on its list of codes, so a new kind keeps the
// default, HEALTH_OMITS.
enum problem_health {
    HEALTH_OMITS,
    HEALTH_LISTS,
    HEALTH_FAILS,          // lists it, and fails while miners work on the templates of its daemon
    HEALTH_FAILS_IF_STILL, // the same, once that daemon is still (chain_behind.h)
};

// The list of the status that also has the problem. An error in that of blocks fails `--check`.
enum problem_list { LIST_NONE, LIST_OF_BLOCKS, LIST_OF_DEVICES };

// A link to the place in the dashboard that repairs a problem.
struct problem_action {
    const char *words, *href;
};

struct problem_kind_row {
    const char *code;
    const char *title;  // one line on a phone, without a full stop
    const char *solved; // the title of the notification when the problem ends
    enum problem_subject subject;
    enum finding (*find)(struct problem_search *search); // asked for each coin that has a code
    enum problem_cost cost;
    const struct problem_action *action;     // nullptr: the owner can only wait
    const char *aux_code;                    // nullptr: the same for both coins
    const struct problem_action *aux_action; // nullptr: the same for both coins
    enum problem_health health;
    enum problem_list list;
    bool is_notice;        // it is milder than a warning
    bool is_failed_daemon; // it fails the strict check, even if other work replaces the daemon's
    // Visitors see neither its alert nor its notifications. It needs HEALTH_OMITS, and its problems
    // need is_urgent, so that they share no message with others.
    bool is_private;
};

const struct problem_kind_row *view_problem_row(enum problem_kind kind);
// The member `code` of the API and of notifications: "aux_daemon". It is stored, and never changes.
const char *view_problem_code(enum problem_kind kind, enum coin coin);
// The reverse, for a code that was stored. PROBLEM_KINDS_COUNT if this release does not know it.
enum problem_kind view_problem_of_code(const char *code, enum coin *coin);

#endif
