// A coin daemon in a world: the code of testnet/devchain on a host of its own. It validates blocks
// and answers long polls. Its chain grows only by submitted blocks and by the calls below.
#ifndef SHOAL_TESTS_WORLD_ACTORS_COIN_DAEMON_H
#define SHOAL_TESTS_WORLD_ACTORS_COIN_DAEMON_H

#include "sharechain/pool/pool.h"
#include "testnet/devchain/cash.h"
#include "testnet/devchain/daemon.h"
#include "testnet/devchain/fault.h"
#include "tests/world/world.h"

#define COIN_DAEMON_PORT 8332

// The height of a new daemon. A pool's anchor is block 0, so each node has to fetch these headers.
#define HISTORY 2100
// The height on Litecoin's main chain: below the first retarget, which would end the cheap blocks.
#define HISTORY_LITECOIN 1500
// Regtest halves its subsidy every 150 blocks. At this height an eighth is left, which still pays
// many miners. The topic keys of a synced node no longer come from the anchor.
#define HISTORY_SHORT 450

// Blocks are cheap, and still harder than the links of coin_daemon_pool.
#define COIN_DAEMON_SHA256D_BITS 0x1f03ffffu // 16384 hashes
#define COIN_DAEMON_SCRYPT_BITS  0x2000ffffu // 256
#define COIN_DAEMON_AUX_BITS     0x2001ffffu // 128

// Daemons of this chain act as Bitcoin Cash Node. Half of all hashes, and all shares, are blocks.
#define COIN_DAEMON_CASH "bitcoincash-regtest"

struct coin_daemon;

// Sets the height of new daemons in place of HISTORY. Call it before the world's first daemon.
void coin_daemon_set_history(struct world *world, uint32_t blocks);

// A running daemon whose tip is ten minutes older than the world. `chain` is "devchain",
// "devchain-scrypt" or "devchain-aux", "litecoin" for a daemon that reports Litecoin's main chain,
// or COIN_DAEMON_CASH. All daemons of a chain begin with the same blocks. An auxiliary chain has no
// anchor, and begins with block 0.
struct coin_daemon *coin_daemon_new(struct world *world, const char *name, const char *chain);
// The same with only block 0, as before its first sync.
struct coin_daemon *coin_daemon_new_unsynced(struct world *world, const char *name,
                                             const char *chain);
// A daemon of COIN_DAEMON_CASH with this `sizelimit`, which its templates fill up to 16 MB. It gets
// no transactions over time.
struct coin_daemon *coin_daemon_new_cash(struct world *world, const char *name,
                                         uint64_t size_limit);
// The coins whose daemons report the chain "main" and Bitcoin's block 0.
enum main_coin { MAIN_BITCOIN, MAIN_CASH, MAIN_SV, MAIN_ECASH };
// A daemon of this coin with a made-up tip at `height`. It has only the ids of earlier blocks, and
// these are real at the forks between the coins. With height 0, the tip of Bitcoin and Bitcoin Cash
// is the anchor of their built-in pool. Its blocks are too hard to mine.
struct coin_daemon *coin_daemon_new_main(struct world *world, const char *name, enum main_coin coin,
                                         int64_t height);
// Gives a daemon of coin_daemon_new_main another coin or height, while its connections stay open.
void coin_daemon_set_main(struct coin_daemon *daemon, enum main_coin coin, int64_t height);
// Each daemon answers at the other's address, while the connections stay open. Neither may get a
// block until they are swapped back.
void coin_daemon_swap(struct coin_daemon *a, struct coin_daemon *b);
// A daemon of "devchain" on which every second hash is a block, so that whole periods are cheap.
struct coin_daemon *coin_daemon_new_bip54(struct world *world, const char *name,
                                          enum bip54_state state);
// A daemon whose blocks have this target.
struct coin_daemon *coin_daemon_new_bits(struct world *world, const char *name, const char *chain,
                                         uint32_t bits);
// A daemon whose blocks are too hard to mine, even for coin_daemon_mine.
struct coin_daemon *coin_daemon_new_hard(struct world *world, const char *name, const char *chain);
// A daemon whose block 0 is the anchor of this built-in pool of a test chain. Every second hash is
// a block, and so is every link.
struct coin_daemon *coin_daemon_new_built_in(struct world *world, const char *name,
                                             const struct pool *pool);
// Moves the activation of a daemon of COIN_DAEMON_CASH from CASH_ACTIVATION_TIME to this Unix time.
// With 0 it plays a release without fast blocks and their RPC fields. It checks its best chain
// again, and keeps the blocks up to the first invalid one. Its connections stay open.
void coin_daemon_set_activation(struct coin_daemon *daemon, uint32_t time);
// Its further blocks have these bits, until the next coin_daemon_set_activation drops them.
void coin_daemon_set_bits(struct coin_daemon *daemon, uint32_t bits);
// Requires these bits from this height on, in each branch. Nodes need coin_retarget.h to agree.
void coin_daemon_set_retarget(struct coin_daemon *daemon, int64_t height, uint32_t bits);
// From now on, its clock is ahead of the true time by this much.
void coin_daemon_set_clock(struct coin_daemon *daemon, int64_t ahead_ms);
// The height of the last slow block of its best chain (U); 0 before the activation.
int64_t coin_daemon_last_slow(const struct coin_daemon *daemon);
// The member "version" of its getnetworkinfo, and "subversion" unless `program` is nullptr.
void coin_daemon_set_version(struct coin_daemon *daemon, uint32_t version, const char *program);
// Only "subversion"; nullptr: that of a devchain.
void coin_daemon_set_program(struct coin_daemon *daemon, const char *program);
// Its getnetworkinfo answers as with blocksonly=1.
void coin_daemon_set_blocks_only(struct coin_daemon *daemon, bool is_on);
// The member "warnings" of its getblockchaininfo; nullptr: none. The text is borrowed.
void coin_daemon_set_warning(struct coin_daemon *daemon, const char *text);
// The Unix time of the expiry that a daemon of COIN_DAEMON_CASH reports; 0: none.
void coin_daemon_set_expiry(struct coin_daemon *daemon, int64_t time);
// From now on, the two exchange their blocks at once while both run.
void coin_daemon_connect(struct coin_daemon *a, struct coin_daemon *b);
// An isolated daemon answers calls, but exchanges no blocks or headers. Afterwards it catches up.
void coin_daemon_isolate(struct coin_daemon *daemon, bool is_isolated);
// Adds a block with wrong bits, and isolates it until a call with false. Not with a retarget.
void coin_daemon_leave_rules(struct coin_daemon *daemon, bool has_left);
// From now on, each block of a connected daemon reaches it this much later, with its header. Its
// own blocks leave at once. With 0 it catches up.
void coin_daemon_set_delay(struct coin_daemon *daemon, int64_t delay_ms);
// It finds the next new block invalid, from whatever source. getchaintips lists that block as
// "invalid", and its descendants stay unknown.
void coin_daemon_reject_next_block(struct coin_daemon *daemon);
struct net_loop *coin_daemon_loop(const struct coin_daemon *daemon);
const char *coin_daemon_url(const struct coin_daemon *daemon);
// A new pool on its chain: cheap links, and otherwise the values of `shoal pool new`. After a
// change, call pool_finish.
struct pool coin_daemon_pool(const struct coin_daemon *daemon);

// Connections are refused while it is stopped. It keeps its chain.
void coin_daemon_stop(struct coin_daemon *daemon);
void coin_daemon_start(struct coin_daemon *daemon);
// Restarts it. `login` is "user:password", or nullptr to accept everyone as a new daemon does.
void coin_daemon_require(struct coin_daemon *daemon, const char *login);
// The requests with a wrong login so far. A real daemon writes a warning for each.
uint64_t coin_daemon_wrong_logins(const struct coin_daemon *daemon);
// Restarts it on the port that daemons of its chain usually have.
void coin_daemon_use_usual_port(struct coin_daemon *daemon);
// Replaces the fault, for one RPC or for all if `method` is nullptr.
void coin_daemon_break(struct coin_daemon *daemon, enum fault_kind fault, const char *method);
// From now on each template and each proposal takes this long, and no other call is answered
// meanwhile.
void coin_daemon_set_slow(struct coin_daemon *daemon, int64_t template_ms, int64_t proposal_ms);
// From now on it reports headers up to this height, as long as its chain is shorter.
void coin_daemon_set_headers(struct coin_daemon *daemon, int64_t height);
// It reports an initial download at this height, and gives no templates; 0 ends that. See
// long_sync.h for the habits of such a daemon.
void coin_daemon_set_syncing(struct coin_daemon *daemon, int64_t height);
// The number of its RPC threads; 0: no limit. A new daemon has 16, as Bitcoin Core 29 does. A call
// that waits keeps its thread, also after its client has gone.
void coin_daemon_set_threads(struct coin_daemon *daemon, size_t count);
// From now on it lacks waitforblockheight and a limit of threads, as bchd and btcd do.
void coin_daemon_remove_wait(struct coin_daemon *daemon);
// It refuses further calls while so many wait; 0: never.
void coin_daemon_limit_queue(struct coin_daemon *daemon, size_t places);
// The calls that wait for an answer, also long polls and those that their client has abandoned.
size_t coin_daemon_queued(const struct coin_daemon *daemon);
// From now on it refuses to supply the blocks below this height; 0: none.
void coin_daemon_prune(struct coin_daemon *daemon, int64_t height);
// The calls of getblock that it has answered or refused so far.
uint64_t coin_daemon_block_requests(const struct coin_daemon *daemon);
uint64_t coin_daemon_header_requests(const struct coin_daemon *daemon); // of getblockheader
// Scripts the answers to block proposals. With a zeroed script, the daemon checks them as usual.
void coin_daemon_script_proposals(struct coin_daemon *daemon, struct proposal_script script);
// The proposals that it has answered so far.
uint64_t coin_daemon_proposals(const struct coin_daemon *daemon);

// Adds blocks of other pools, at once: advance to let nodes notice them.
void coin_daemon_mine(struct coin_daemon *daemon, unsigned count);
// A cheap way to pass time: stops the daemon for `count` block times, and adds that many blocks.
void coin_daemon_skip(struct coin_daemon *daemon, unsigned count);
// Advances to its activation time, if that is ahead, and adds blocks until the next one is fast.
void coin_daemon_activate(struct coin_daemon *daemon);
// Adds a chain of `count` transactions of `size` bytes each, at least 100, to its mempool. Only
// Bitcoin Cash accepts more than 25.
void coin_daemon_fill(struct coin_daemon *daemon, size_t count, size_t size);
// Replaces the last `count` blocks by count + 1 others. Bitcoin Cash needs more if count >= 3.
void coin_daemon_reorganise(struct coin_daemon *daemon, unsigned count);

// A block of the best chain. Texts last as long as the world.
struct coin_block {
    int64_t height;
    const char *id;         // as the API shows it
    const char *txid;       // of the coinbase
    uint32_t version, time; // of the header
    size_t transactions;    // with the coinbase
    size_t payouts;         // outputs of the coinbase with an amount
    int64_t value_sats;     // their sum
};

// True if its next template has transactions. Blocks of other daemons can spend all its funds.
bool coin_daemon_has_transactions(const struct coin_daemon *daemon);
// All its blocks, also those of side branches.
const struct chain *coin_daemon_chain(const struct coin_daemon *daemon);
int64_t coin_daemon_height(const struct coin_daemon *daemon);
struct coin_block coin_daemon_block(const struct coin_daemon *daemon, int64_t height);
struct coin_block coin_daemon_tip(const struct coin_daemon *daemon);
// What the coinbase of this block pays to the address, in satoshi.
int64_t coin_daemon_paid(const struct coin_daemon *daemon, int64_t height, const char *address);
// The same for a block of any branch.
int64_t coin_daemon_paid_by(const struct coin_daemon *daemon, const struct block_entry *block,
                            const char *address);

#endif
