// Parameters of the supported chains, one row each: the values of protocol section 1 (codes, proof
// of work, halving, required bits), address formats and the daemon's RPC. All facts about a coin
// are in its row: other code compares no names or codes of chains.
#ifndef SHOAL_NODE_COIN_CHAIN_PARAMS_H
#define SHOAL_NODE_COIN_CHAIN_PARAMS_H

#include <stddef.h>
#include <stdint.h>
#include "node/coin/pace.h"
#include "node/coin/pow/pow.h"

enum chain_code {
    CHAIN_BITCOIN = 1,
    CHAIN_TESTNET4 = 2,
    CHAIN_REGTEST = 4,
    CHAIN_LITECOIN = 17,
    CHAIN_LITECOIN_REGTEST = 20,
    CHAIN_BITCOINCASH = 33,
    CHAIN_CHIPNET = 34,
    CHAIN_BITCOINCASH_REGTEST = 36,
    CHAIN_DEVCHAIN = 64,
    CHAIN_DEVCHAIN_SCRYPT = 80,
};

enum bits_rule {
    BITS_RETARGET,       // every 2016 blocks
    BITS_RETARGET_BIP94, // the same, but from the bits of the first block of a period
    BITS_ASERT,          // every block, from its parent's height and time
    BITS_CONSTANT,       // always bits_limit
    BITS_OF_ANCHOR,      // the bits of the anchor header
};

// The constants of BITS_ASERT. A block has these bits if its parent is on the schedule: one level
// per `spacing` since the block of this height and time.
struct asert_schedule {
    uint32_t bits;
    uint32_t height;
    uint32_t time;
    uint32_t half_life_s; // the target doubles if the parent is this far behind schedule
};

#define FORK_BLOCKS_MAX 3

// The first block after a fork: this chain has it, and the other coin, which shares all older
// blocks, does not.
struct fork_block {
    uint32_t height;
    const char *id;         // in hex as daemons show it; nullptr: no further fork
    const char *other_coin; // title of the coin that has another block at this height
};

struct chain_params {
    enum chain_code code;
    const char *name; // as in a pool file
    // The coin's number in stored records while the node's pool does not pay it (node/base/coin.h).
    uint8_t record_number;
    const char *coin;       // unit of amounts: "BTC"; nullptr for test networks
    const char *coin_alias; // its other ticker at some exchanges, or nullptr
    // Display name: "Bitcoin". Without CashAddr also the URI scheme. nullptr for test networks
    const char *title;
    // A block explorer with the pages /block/ID and /address/ADDRESS; nullptr for test networks
    const char *explorer;
    const char *usual_aux_chain; // name of the auxiliary chain of new pools; nullptr: none
    enum pow_kind pow;
    uint64_t fixed_subsidy;    // subsidy of every block; 0: 50 coins, halved at each interval
    uint32_t halving_interval; // in levels
    uint16_t maturity;         // levels until a coinbase can be spent
    enum bits_rule bits_rule;
    uint32_t bits_limit; // easiest bits of the coin; 0 with BITS_OF_ANCHOR
    // A block that is dated after chain_easy_mark has bits_limit instead of its usual bits. Anyone
    // can make such a block, so it proves no work.
    bool has_easy_blocks;
    struct asert_schedule asert;
    // Target time of a level in s; 2016 of them are the timespan of a retarget
    uint32_t spacing;
    // T: blocks are fast above the first header with at least this median time; 0: never
    uint32_t fast_time;
    // A level shortly before the expected change to fast blocks. Peers that lack the rule warn of
    // this level; 0: none
    uint32_t fast_warning_level;
    bool retarget_reaches_before; // Litecoin: a retarget measures from one block earlier
    // Litecoin: halves the target near the limit, where the product would need 257 bits
    bool retarget_halves_first;
    // Blocks of a period in the time limits of BIP 54; 0: the chain does not plan that soft fork
    uint16_t bip54_period;
    uint8_t pool_version_min;   // the first protocol version that has this chain
    uint32_t anchor_height_min; // bits_rule and the last fork block hold from here on
    bool allows_any_anchor;     // its height need not be a multiple of 2016; a period begins there
    uint16_t usual_outputs;     // "outputs" of new pools; 0: the default of a pool file
    uint8_t p2pkh_version;
    // Addresses are encoded with the first version byte. If the second differs, it is Bitcoin's:
    // see address_is_old_form.
    uint8_t p2sh_versions[2];
    uint8_t secret_version; // version byte of private keys (WIF), which are never logged
    // nullptr: the chain has no segwit. Only P2PKH and P2SH are paid, and blocks have no witness
    // data.
    const char *bech32_prefix;
    // Not nullptr: addresses are CashAddr. The Base58 versions then only serve to recognise
    // old-style addresses, which are refused.
    const char *cashaddr_prefix;
    const char *uri_scheme; // as in BIP 21, without the colon; nullptr with a CashAddr prefix
    // For messages: first characters of the addresses that can be paid
    const char *address_beginnings;
    bool has_mweb; // getblocktemplate needs the rule "mweb", and blocks have the extension
    bool template_lacks_rules; // neither request nor reply of getblocktemplate has "rules"
    // Transactions are sorted by id, so a child can precede its parent: a template is mined whole
    // or not at all. Its only limit is "sizelimit"; "depends", "sigops" and weights mean nothing.
    bool has_sorted_txs;
    // With has_sorted_txs: the daemon's option with which every template fits
    const char *daemon_size_option;
    // The usual program in messages: "Bitcoin Cash Node". Two coins may share a daemon_name.
    const char *daemon_product;
    const char *daemon_site;       // the page with its downloads; nullptr: it is a part of shoal
    uint16_t daemon_prune_mib;     // its option "prune" that keeps a week of blocks; 0: not needed
    uint16_t daemon_disk_gb;       // free disk to plan for with that option; 0 for test networks
    uint16_t daemon_download_gb;   // download size of the first sync, even with pruning
    const char *daemon_name;       // "bitcoind"; its data directory is then ~/.bitcoin
    const char *daemon_folder;     // this chain's subfolder there: "testnet4"; nullptr: none
    const char *daemon_rpc_option; // option that enables RPC: "server=1"; nullptr: always enabled
    bool daemon_has_cookie_perms;  // its newer releases have the option rpccookieperms
    bool daemon_has_one_prevblk;   // it also answers "bad-prevblk" if it lacks the parent block
    // The oldest release that enforces all consensus rules, and the oldest that also has all fixes
    // for lost blocks, as "version" of getnetworkinfo; 0: any
    uint32_t daemon_version_rules, daemon_version_min;
    // If set, version numbers apply only to daemons whose "subversion" has this prefix. The setup
    // also uses it as a hint at the coin, never as proof.
    const char *daemon_subversion;
    // Prefix of another daemon for this coin, with its own version numbers. It serves only as a
    // hint at the coin.
    const char *other_subversion;
    bool daemon_version_has_build; // two more digits follow the release: 29000000 is 29.0.0
    // Each release stops at the coin's next upgrade: all calls then fail with error -100
    bool daemon_expires;
    bool daemon_parks_blocks; // it may have a longer branch, and decide not to follow it
    uint16_t rpc_port;        // default port of the daemon's RPC
    // Accepted values of "chain" in getblockchaininfo, terminated by nullptr.
    const char *rpc_chain_names[4];
    // Id of block 0, in hex as daemons show it. It tells apart the chains that daemons all call
    // "main" or "regtest". nullptr: not compared.
    const char *first_block;
    // Sorted by height. They distinguish coins that share first_block: the first one that differs
    // on a daemon identifies its coin. Only the row of the coin that forked off has them.
    struct fork_block fork_blocks[FORK_BLOCKS_MAX];
};

// nullptr if there is no such chain.
const struct chain_params *chain_params_by_name(const char *name);
const struct chain_params *chain_params_by_code(unsigned code);
// The first row with this block 0; later rows may have it, too. Also finds auxiliary chains.
const struct chain_params *chain_params_by_first_block(const char *id);
// Row i; nullptr after the last one.
const struct chain_params *chain_params_row(size_t i);
// True for chains for development, whose blocks a CPU can find (regtest and similar).
bool chain_is_toy(const struct chain_params *params);
// True if a node without a daemon can make a valid block from the headers alone. Of the scrypt
// chains, Litecoin needs its MWEB part, and the node has no headers of Dogecoin.
bool chain_allows_empty_blocks(const struct chain_params *params);
// True for toy chains, and for test networks with easy blocks.
bool chain_has_cheap_blocks(const struct chain_params *params);
// True if the chain has easy blocks, and these are their bits.
bool chain_bits_are_easy(const struct chain_params *params, uint32_t bits);
// The last time at which the block at this height has its usual bits: two block times after its
// parent. INT64_MAX on a chain without easy blocks.
int64_t chain_easy_mark(const struct chain_params *params, struct pace pace, int64_t height,
                        uint32_t parent_time);
// False if the chain pays only P2PKH and P2SH, and its blocks have no witness data.
bool chain_has_segwit(const struct chain_params *params);
// True if the chain's P2SH addresses also have an old form, with Bitcoin's version byte.
bool chain_has_old_form(const struct chain_params *params);
// subsidy(height) of protocol section 0, in satoshi.
uint64_t chain_subsidy(const struct chain_params *params, struct pace pace, int64_t height);
// The pace of a header with this height and median time, given that of its parent.
struct pace chain_pace_at(const struct chain_params *params, struct pace of_parent, int64_t height,
                          uint32_t median_time);
// The target time in s between the block at this height and its parent.
uint32_t chain_block_spacing(const struct chain_params *params, struct pace pace, int64_t height);
// Bits after a retarget: `scaled_bits` scaled by the time from first_time to last_time, limited to
// a factor of four in both directions and to the coin's easiest bits (protocol section 1; vectors
// of kind "retarget").
uint32_t chain_retarget_bits(const struct chain_params *params, uint32_t scaled_bits,
                             int64_t first_time, int64_t last_time);

// An auxiliary chain for merged mining (protocol section 1): its payout rules, addresses and
// daemon.
struct aux_chain {
    uint8_t code;           // in the canonical form of a pool file; never 0
    uint64_t nominal_value; // R0 of the payout list: the least value of a block
    uint16_t outputs;       // K, the maximum number of payouts in a block
    uint64_t min_payout;
    const char *password_key; // miners give their address as "doge=ADDRESS"
    // Name, subsidy, maturity, addresses and daemon. The values for retargets are not used.
    struct chain_params params;
};

// nullptr if there is no such chain.
const struct aux_chain *aux_chain_by_name(const char *name);
// Row i; nullptr after the last one.
const struct aux_chain *aux_chain_row(size_t i);
// The auxiliary chain of new pools on this chain; nullptr: none.
const struct aux_chain *aux_chain_usual(const struct chain_params *chain);
// The first auxiliary chain with the proof of work of this chain; nullptr: none.
const struct aux_chain *aux_chain_possible(const struct chain_params *chain);

// Finds auxiliary chains too. nullptr if there is no such chain.
const struct chain_params *chain_params_by_record_number(unsigned number);
bool chain_params_is_aux(const struct chain_params *params);

#endif
