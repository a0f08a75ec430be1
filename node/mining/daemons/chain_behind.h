// Finds a daemon that answers, but does not get the coin's new blocks. Such a daemon reports no
// trouble itself, and all work on its templates is wasted. node/io/daemon/health.c compares a
// daemon with its own headers and with other daemons; this part compares it with the pool.
//
//   state      the pool's own coin                       the auxiliary chain, which has no headers
//   UNKNOWN    no template on a known header yet         no new tip since a start
//   NO         the headers lead by less than two levels' the last new tip is recent
//              work, or the daemon refuses their branch
//   SUSPECTED  they lead by that work
//   PROVEN     they have led for ten minutes             no new tip for 20 minutes, or fewer
//                                                        than six blocks in 40 minutes
//
// A block of this pool or of a borrower does not count as a new tip, because it reaches the daemon
// without the coin's peers. A lag outlasts a restart of the daemon and a live upgrade, because
// neither solves it.
//
// The pool's own coin has two more signs: `is_on_fork`, and `is_still`, which needs no peer.
//
// Test chains need more evidence. Their headers may be cheap, so a daemon that gets blocks on
// another branch is not behind. They may pause for hours, so an auxiliary daemon is behind only if
// the share of another node names a higher tip.
#ifndef SHOAL_NODE_MINING_DAEMONS_CHAIN_BEHIND_H
#define SHOAL_NODE_MINING_DAEMONS_CHAIN_BEHIND_H

#include "node/io/daemon/backend.h"
#include "node/mining/core.h"

#define BEHIND_LEVELS 2 // the least lead that counts; it also occurs by chance, for seconds

struct ledger;

enum behind_state { BEHIND_UNKNOWN, BEHIND_NO, BEHIND_SUSPECTED, BEHIND_PROVEN };

// Starts zeroed.
struct chain_behind {
    enum behind_state state;
    struct mono_time since; // when the headers took the lead, or the auxiliary tip last changed
    struct hash256 tip;     // of the daemon; zero before its first template
    int64_t height;         // of that tip
    // Height of the best header, or of the highest auxiliary tip named by a share since the
    // daemon's last new tip.
    int64_t pool_height;
    bool is_on_fork;   // the daemon refuses a branch that is far ahead; its rules may be wrong
    bool is_still;     // on a main network: no new tip for 18 block times, and for 45 minutes
    bool has_late_tip; // its last tip came while it was still
    // PROVEN on a main network, by the work of six levels, with a tip that is over 30 minutes old
    bool is_stalled;
    struct mono_time tip_at; // when its last tip came from the coin's network; 0: none yet
    struct hash256 dead_end; // a best header of a test chain that the daemon's peers do not follow
};

struct behind_evidence {
    const struct node_core *core;
    struct ledger *ledger;
    struct backend *backend;
    enum coin coin;
    const struct block_template *block_template; // the daemon's newest
    bool is_tip_handed;                          // it builds on the block of a borrower
    int64_t tip_time_s; // in the header that it builds on; 0: unknown. Only for COIN_AUX.
};

// Call it at each turn of the loop in which the daemon has a template.
void chain_behind_judge(struct chain_behind *behind, const struct behind_evidence *evidence,
                        struct now now);
// True if the daemon seems to get no blocks from the coin's network. This only delays payments, so
// it needs less evidence than BEHIND_PROVEN, which moves miners.
bool chain_behind_is_cut_off(const struct chain_behind *behind, enum coin coin, struct now now);
// True if chain_behind_is_cut_off, or if the daemon's chain lacks blocks that the headers have.
bool chain_behind_lacks_blocks(const struct chain_behind *behind, enum coin coin, struct now now);
// Call when the daemon's template expires. If the next template shows a lag, the time in between
// counts towards it.
void chain_behind_interrupt(struct chain_behind *behind);
// Writes or reads the state for a live upgrade.
void chain_behind_fields(struct codec *codec, struct chain_behind *behind);
// Notes the auxiliary tip of a share.
void chain_behind_note_share(struct chain_behind *behind, const struct new_share *news);

#endif
