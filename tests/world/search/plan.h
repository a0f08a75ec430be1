// A plan is drawn from a seed: a pool, its sites, and their events. A site is a node with
// its daemons, its devices and its owner's receiver of notifications. A plan is plain data, and
// does not depend on the node's code.
//
// In a third of the stories, one home loses its internet line. Its node keeps its miners, and its
// full nodes go on giving templates on their old tips. That node must stop minting links, and the
// other members must keep their credit.
//
// A new kind of event needs a name here, and a row in events.c and in effects.c. A new rule needs a
// file and an entry in judge.c. A change of the draws gives all seeds other stories: choose the
// kept seeds again, each with its fix removed. A draw at the end of plan_draw avoids that, if
// `--cuts` leaves it out of the kept seeds.
#ifndef SHOAL_TESTS_WORLD_SEARCH_PLAN_H
#define SHOAL_TESTS_WORLD_SEARCH_PLAN_H

#include "node/base/coin.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/rig.h"
#include "tests/world/search/kinds.h"

#define PLAN_SITES_MAX   4
#define PLAN_DEVICES_MAX 2 // of a site
#define PLAN_FALL_BACKS  2
#define PLAN_MOVE_EVENTS 3

// Events that are drawn separately take the last slots of a plan.
enum plan_slot {
    PLAN_SLOT_REST = 27, // only in a plan with has_rest
    PLAN_SLOT_MOVE,
    PLAN_SLOT_ADDRESS = PLAN_SLOT_MOVE + PLAN_MOVE_EVENTS,
    PLAN_SLOT_DELAY,
    PLAN_SLOT_CLOCK,
    PLAN_SLOT_MAJORITY,
    PLAN_SLOT_LINE,
    PLAN_SLOT_SYNC,
    PLAN_SLOT_SLOW_DISK,
    PLAN_SLOT_LOST_SHARES,
    PLAN_SLOT_STRANGER,
    PLAN_EVENTS_MAX,
    PLAN_SLOT_CUSTOMER = PLAN_SLOT_STRANGER, // no story has both
    PLAN_SLOT_CRAWL = PLAN_SLOT_LOST_SHARES  // Litecoin has no real devices
};

enum plan_coin { PLAN_BITCOIN, PLAN_LITECOIN, PLAN_CASH };
// A club has a pool file, a private pool also a secret, and a public pool is built in.
enum plan_pool { PLAN_CLUB, PLAN_PRIVATE, PLAN_PUBLIC };
// When the blocks of Bitcoin Cash become fast: not in this story, during it, or before it. With
// ACTIVATION_DROPPED, they are due during the story, but no daemon has the upgrade.
enum plan_activation { ACTIVATION_NEVER, ACTIVATION_DURING, ACTIVATION_BEFORE, ACTIVATION_DROPPED };
// What happens to the store of one node. An outdated one ends before the links that the peers keep.
enum plan_store { PLAN_STORE_USUAL, PLAN_STORE_OUTDATED, PLAN_STORE_DAMAGED };
// The nodes' upstream-user. A fixed one contains the address of the site's first device.
enum plan_user { PLAN_USER_ADDRESS, PLAN_USER_FIXED, PLAN_USER_NONE };

// The inputs of plan_draw. With an activation, the coin is always Bitcoin Cash. Real devices mine
// in a club or private pool on Bitcoin: only that test chain allows shares easier than a grain.
struct plan_origin {
    uint64_t seed;
    enum plan_activation activation;
    bool has_real_devices;
    bool has_failing_device;
    bool has_rest;           // in a public pool
    bool has_main_rules;     // see main_rules.h
    bool has_narrow_line;    // in a private pool
    bool has_doubtful_pools; // a fall-back pool may not pay every device
    bool has_customer;       // see customer.h
    enum plan_store store;
};

// The part of a node's configuration that a reload can change.
struct plan_settings {
    bool has_daemon[COINS_COUNT];
    bool borrows, lends, requires_aux;
    unsigned lenders;    // a bit for each site whose key it names
    unsigned fall_backs; // number of fall-back pools that it uses, from the first on
    unsigned split_percent;
    unsigned back_s;
};

struct plan_device {
    bool is_present, is_solo, keeps_extranonce;
    bool fails; // at most one device of a plan
    enum rig_protocol protocol;
    const struct device_kind *kind; // nullptr: a plain one, which can use any job
    bool has_vardiff;
    struct device_habits habits;
    // The model whose firmware connects and changes to a backup pool. nullptr: the story dials.
    const char *firmware;
    // Only for kinds with closed firmware.
    size_t coinbase_max; // 0: none
    enum device_overflow overflow;
};

// What a fall-back pool offers at first.
struct plan_terms {
    size_t extranonce2_size;
    double difficulty_factor; // times the difficulty that devices ask for
    size_t padding;           // of its coinbase
    unsigned resends;         // of each job
    struct foreign_habits habits;
    bool pays_address;
    bool lacks_merged_mining;
};

// Site 0 is always present and reachable. It is the first node, and the only seed. Only site 1 may
// be closed.
struct plan_site {
    bool is_present, is_closed;
    bool is_one_of_several; // it has site = 1. Every node has a name.
    // Only site 0 of a club. Its file keeps first-node, and its owner turns that on again whenever
    // all other nodes are off.
    bool stays_first;
    unsigned habit_number; // see plan_habit; 0: open, or closed silently
    struct plan_settings settings;
    struct plan_device devices[PLAN_DEVICES_MAX];
};

// events.c and effects.c have a row for each.
enum plan_event_kind {
    NODE_IS_OFF,
    NODE_UPGRADES,
    NODE_RELOADS,
    NODE_IS_RESTORED,
    NODE_CHANGES_POOL,
    NODE_IS_DRAINED,
    DISK_IS_FULL,
    DAEMON_FAILS,
    DAEMON_STALLS,
    COIN_REORGANISES,
    COIN_PAUSES,
    FALL_BACK_FAILS,
    FALL_BACK_REFUSES_NAME,
    LENDER_CHEATS,
    GUESTS_IDLE,
    DEVICE_RECONNECTS,
    DEVICE_FINDS_BLOCK,
    DAEMON_DISAGREES,
    POOL_GROWS,
    SPLIT_IS_SET,
    FALL_BACK_CHANGES_TERMS,
    DEVICE_PAUSES,
    DEVICE_IS_TRIED,
    DEVICE_IS_OFF,
    NODE_CHANGES_ADDRESS,
    DAEMON_IS_LATE,
    CLOCK_IS_WRONG,
    NODE_RESTS,
    NODE_HAS_MAJORITY,
    POOL_PRUNES,
    STORE_IS_DAMAGED,
    LINE_IS_DOWN,
    DAEMON_SYNCS,
    DISK_IS_SLOW,
    FALL_BACK_TAKES_NO_SHARES,
    DAEMON_IS_OUTDATED,
    LOGIN_LACKS_DOGECOIN,
    DAEMON_LEAVES_BITCOIN,
    OLD_MINER_LACKS_DOGECOIN,
    FALL_BACK_REFUSES_DOGECOIN,
    LINE_IS_NARROW,
    STRANGER_NAMES_ADDRESS,
    CUSTOMER_MINES,
    PLAN_EVENT_KINDS
};

struct plan_event {
    bool is_present;
    enum plan_event_kind kind;
    unsigned way; // which of the kind's variants
    // What the event acts on. A member that the kind does not use is 0.
    unsigned site;
    unsigned part; // a coin, a device or a fall-back pool
    int64_t at_ms; // counted from plan.age_ms; a few kinds begin earlier
    int64_t lasts_ms;
};

struct plan {
    uint64_t seed;
    enum plan_coin coin;
    enum plan_pool pool;
    int64_t age_ms; // of undisturbed mining before the events
    enum plan_activation activation;
    int64_t activation_ms; // the world's time at CASH_ACTIVATION_TIME
    bool has_real_devices;
    bool has_main_rules;
    bool has_grains; // only real devices can find shares that are easier than a link
    enum plan_store store;
    bool has_rendezvous;     // the nodes have no seed, and meet in the world's DHT
    unsigned retarget_block; // the story's first block with different bits; 0: none
    bool is_retarget_easier;
    enum plan_user user;
    struct plan_terms terms[PLAN_FALL_BACKS];
    struct plan_site sites[PLAN_SITES_MAX];
    struct plan_event events[PLAN_EVENTS_MAX];
};

struct plan plan_draw(struct plan_origin origin);
// 2 with merged mining, else 1.
unsigned plan_coins(const struct plan *plan);
enum router_habit plan_habit(const struct plan *plan, unsigned site);
// True if the site's node has stratum-public, and a port for customers with a fee.
bool plan_serves_guests(const struct plan *plan, unsigned site);
// True if the site's owner leaves borrow-templates unset while the node is to borrow.
bool plan_borrows_by_default(const struct plan *plan, unsigned site);
// True if the event is a sync that begins before its node does.
bool plan_is_first_sync(const struct plan *plan, const struct plan_event *event);
// When its last event ends, counted like `at_ms`.
int64_t plan_end_ms(const struct plan *plan);

#endif
