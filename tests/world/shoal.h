// A whole node in a world: what its operator can do to it and see of it.
#ifndef SHOAL_TESTS_WORLD_SHOAL_H
#define SHOAL_TESTS_WORLD_SHOAL_H

#include "node/base/json/json.h"
#include "sharechain/pool/pool.h"
#include "tests/world/world.h"

#define SHOAL_STRATUM_PORT 3333
#define SHOAL_HTTP_PORT    8080
#define SHOAL_PEER_PORT    8400

struct shoal;

// A node that is not started yet, on the host of this name, with a data directory, a configuration
// file and a pool file of its own. It listens on the three ports above, on all addresses.
struct shoal *shoal_new(struct world *world, const char *name, const struct pool *pool);
// Changes the configuration file by lines of "key = value", with the keys of the flags:
// "upstream-after = 60\nhttp-public = true". They replace earlier lines of the same key; a list has
// one line for each item, and "key =" removes the key.
__attribute__((format(printf, 2, 3))) void shoal_configure(struct shoal *shoal, const char *format,
                                                           ...);
// Replaces the flags of a stopped node by these space-separated words.
void shoal_set_flags(struct shoal *shoal, const char *flags);
// Makes the running node `seed` the seed of this one. A node without a seed is a first node.
void shoal_seed(struct shoal *shoal, struct shoal *seed);
// Call before the first start on Litecoin's main chain, where creating an identity takes seconds.
void shoal_give_identity(struct shoal *shoal);
void shoal_give_peer_identity(struct shoal *shoal, size_t number); // 0 to 2, for peers of that node

// From its next start on, the node is a release that changes the rules at this coin height.
void shoal_set_switch(struct shoal *shoal, uint32_t height);

// False if the node refuses to start; its log says why.
bool shoal_try_start(struct shoal *shoal);
void shoal_start(struct shoal *shoal);
void shoal_stop(struct shoal *shoal);          // SIGTERM; advances until the node has ended
void shoal_kill(struct shoal *shoal);          // SIGKILL: what was not committed is lost
size_t shoal_kills(const struct shoal *shoal); // so far
// Deletes the data directory of a stopped node, so that a restore finds a new machine.
void shoal_lose_data(struct shoal *shoal);
void shoal_reload(struct shoal *shoal); // SIGHUP
// Asks for a live upgrade and advances until it has ended. True if a new process has taken over.
bool shoal_upgrade(struct shoal *shoal);
// True while a live upgrade is under way.
bool shoal_is_upgrading(struct shoal *shoal);
// What happens to the new process of the next upgrade in the world. Each one that starts writes
// "a warning" to standard error.
enum successor_fault {
    SUCCESSOR_WORKS,
    SUCCESSOR_CANNOT_START,
    SUCCESSOR_EXITS, // at once, after a second line: "no library"
    SUCCESSOR_EXITS_SILENTLY,
    SUCCESSOR_FAILS_TO_LOAD, // and gives the reason "no store" in a message
    SUCCESSOR_NEVER_LOADS,
    SUCCESSOR_STATE_CANNOT_BE_SAVED,
    SUCCESSOR_GETS_NO_STATE, // the message lacks its file
    SUCCESSOR_GETS_UNREADABLE_STATE,
    SUCCESSOR_SOCKETS_CANNOT_BE_SENT, // the first message with them fails
    SUCCESSOR_GETS_UNKNOWN_SOCKETS,   // more than the state lists
    SUCCESSOR_GETS_NO_SOCKETS,        // as if it had reached its limit of open files
    SUCCESSOR_ENDS_BEFORE_GO,
    SUCCESSOR_CANNOT_REREAD,     // it cannot read its store again
    SUCCESSOR_REREADS_SLOWLY,    // that takes three seconds
    SUCCESSOR_CANNOT_LOAD_NEWER, // it cannot load the newer records of the share-chain
    SUCCESSOR_GETS_OTHER_TIP,    // the tip in the state differs from the tip in its store
    SUCCESSOR_GETS_OTHER_ROOT,
    SUCCESSOR_GETS_NO_ENGINE,   // the state lacks the record of the Stratum engine
    SUCCESSOR_GETS_NO_TEMPLATE, // the state lacks the template of its jobs
    SUCCESSOR_GETS_NO_MINT,     // the state lacks the mint of its jobs
    SUCCESSOR_OF_SLOW_RELEASE,  // another tip, and the record of the best header lacks its pace
};
void shoal_break_successor(enum successor_fault fault);
// SIGTERM, without advancing.
void shoal_terminate(struct shoal *shoal);
bool shoal_is_running(const struct shoal *shoal);

// While held, the store commits nothing, and disk reads return FOUND_LATER. The store reports
// STORE_SILENT once a read has waited for STORE_SILENT_MS.
void shoal_hold_disk(struct shoal *shoal, bool is_held);
// While the disk is full, each commit of the store fails, also after a restart. Reads and other
// files still work.
void shoal_fill_disk(struct shoal *shoal, bool is_full);
// From now on, also after a restart, each sync of the store takes up to this long, and succeeds. A
// commit has two. 0 ends that.
void shoal_slow_disk(struct shoal *shoal, int64_t sync_ms_max);
size_t shoal_slow_commits(const struct shoal *shoal); // so far
size_t shoal_puts(const struct shoal *shoal);         // and removals, so far
// The next hold of the store finds a compaction step in progress. Waiting for the store ends it.
void shoal_begin_chore(struct shoal *shoal);
// From the next start on, about half of the store's reads return FOUND_LATER, a walk possibly after
// some of its records. The result takes up to 20 ms. Seed 0 turns this off. SHOAL_ALL_LATE delays
// the first attempt at every record and every walk, so that rare reads are covered too.
#define SHOAL_ALL_LATE UINT64_MAX
void shoal_delay_reads(struct shoal *shoal, uint64_t seed);
// While held, no background task of the node (hashes, files, mail) runs.
void shoal_hold_tasks(struct shoal *shoal, bool is_held);
// From now on the system refuses the node this resource, and no other.
enum resource { RESOURCE_NONE, RESOURCE_THREADS, RESOURCE_HTTP_CLIENTS, RESOURCE_MINER_SOCKETS };
void shoal_exhaust(struct shoal *shoal, enum resource resource);

struct world *shoal_world(const struct shoal *shoal);
struct host *shoal_host(const struct shoal *shoal);
const struct pool *shoal_pool(const struct shoal *shoal);
const char *shoal_data(const struct shoal *shoal); // the data directory

// The log of all its processes so far, as text.
const char *shoal_log(const struct shoal *shoal);
// The number of lines that contain the text.
size_t shoal_logged(const struct shoal *shoal, const char *text);

// Sends a request to the control socket: a JSON object, or just a command such as "status".
// Advances until the answer is there, which lasts as long as the world.
__attribute__((format(printf, 2, 3))) struct json_value shoal_ask(struct shoal *shoal,
                                                                  const char *format, ...);
// Sends a command to the control socket like a client that then waits. The connection stays open
// until shoal_hang_up.
struct net_loop *shoal_ask_and_stay(struct shoal *shoal, const char *command);
void shoal_hang_up(struct net_loop *client);

#endif
