// Decides which payout addresses of the owner's port may mine for a *fixed* upstream-user. Such a
// user is paid for all work of its logins, so another person's device must not use it. It serves:
//
// - each address of the pool's coin that it contains; if it has none, the first address that has
//   mined at the owner's port;
// - the addresses of upstream-allow;
// - the addresses that used the owner's port under a release without this rule.
//
// The word "only" in upstream-allow leaves just the addresses that the settings name. A user also
// counts as fixed if it or the password names any payee, as in "doge=ADDRESS".
//
// A node without own work has no share before a pool serves a miner. So while no address has mined,
// the first one to need a pool has the user to itself for a short time, and after that any has it.
#ifndef SHOAL_NODE_MINING_UPSTREAM_PAYEES_H
#define SHOAL_NODE_MINING_UPSTREAM_PAYEES_H

#include "node/base/time.h"
#include "node/coin/chain_params.h"
#include "node/coin/script.h"
#include "node/config/config.h"
#include "sharechain/store/store.h"

struct miner_book;

// The caller sets `chain`, `aux_chain` and `store`; the other members start zeroed.
struct payees {
    const struct chain_params *chain;
    const struct aux_chain *aux_chain; // nullptr: no merged mining
    struct store *store;
    struct payees_settings {
        bool allows_all;
        bool is_in_user; // the user contains an address
        bool allows_only_named;
        bool names_payee;      // the user or the password contains an address of either coin
        struct error unusable; // why an entry of upstream-allow is ignored
        struct script named[2 * CONFIG_LIST_MAX];
    } settings;
    struct script *earlier; // sorted
    size_t earlier_count, earlier_capacity;
    bool has_mined;      // the owner's port has had a share of this coin
    struct script first; // the address of that share; empty if it is among `earlier`
    struct script holder;
    struct mono_time held_until;
    bool has_holder_worked;
};

// Loads the stored addresses. At the first start with this rule, it stores those of the book. Call
// it before store_end_start. False if the store cannot be read.
bool payees_load(struct payees *payees, const struct miner_book *book, struct now now);
void payees_clear(struct payees *payees);
// Returns true if the settings name other addresses than before.
bool payees_configure(struct payees *payees, const struct config *config);

// A miner of the owner's port needs a pool.
void payees_note_login(struct payees *payees, const struct script *payout, struct now now);
// A pool has sent its first job for this address.
void payees_note_job(struct payees *payees, const struct script *payout, struct now now);
// A miner of the owner's port has an accepted share. True if that has decided the first address.
bool payees_note_share(struct payees *payees, const struct script *payout, struct now now);

// The address that is served only because it was the first to mine; nullptr if there is none.
const struct script *payees_first(const struct payees *payees);
// True if the address may use the user until the settings change.
bool payees_has(const struct payees *payees, const struct script *payout);
// True if the address may use the user now.
bool payees_allow(const struct payees *payees, const struct script *payout, struct now now);

#endif
