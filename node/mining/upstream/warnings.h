// Reports trouble with fall-back pools, in log lines and in texts for the status. The caller
// reports each incident. This part writes the message, and keeps repetitions out of the log.
#ifndef SHOAL_NODE_MINING_UPSTREAM_WARNINGS_H
#define SHOAL_NODE_MINING_UPSTREAM_WARNINGS_H

#include "node/base/telemetry/log.h"
#include "node/config/values/pool_url.h"
#include "node/mining/upstream/credentials.h"
#include "stratum/client/upstream.h"

// The warnings about all pools together. The caller sets `log`; the other members start zeroed.
struct warnings {
    struct log *log;
    uint64_t rejected; // shares since the last log line about them
    struct mono_time rejected_log_again_at;
    struct mono_time lost_log_again_at;
    bool is_sharing_logged;
};

// A share was rejected for this reason.
void warnings_rejected(struct warnings *all, const char *reason, struct now now);
// A failed connection to this address has lost shares. `total` counts those of all connections.
void warnings_lost(struct warnings *all, const struct pool_url *url, uint64_t total,
                   struct now now);
// The node lacks files for a connection.
void warnings_files(struct warnings *all);
// A worker that should have this user name has to share another worker's name.
void warnings_shared_name(struct warnings *all, const char *user, size_t limit);

// A sign in a pool's jobs that it may not pay a miner in full.
enum flaw_kind {
    FLAW_NONE,
    FLAW_UNPAID,   // the coinbase lacks the miner's address, and the owner has chosen no user
    FLAW_UNMARKED, // the coinbase has lacked the mark of merged mining for two minutes
};

// The warnings about one pool. The caller sets the two pointers; the other members start zeroed.
struct pool_warnings {
    struct warnings *all;
    const char *url;      // as configured
    struct error failure; // the last one; the caller clears it when the pool works again
    struct error terms;   // why the pool's terms do not suit a miner
    struct mono_time terms_until, terms_log_again_at, flaw_log_again_at;
    struct error loss; // why a login has left the pool, which serves others
    struct mono_time loss_until;
    bool is_payment_logged;
    bool refuses_options;
};

// A connection has failed, or the pool is suspended (UPSTREAM_REJECTING).
void warnings_failed(struct pool_warnings *pool, enum upstream_end end, const char *reason);
// The pool's terms do not suit a miner of this user. The status shows the reason for some minutes,
// or until the caller clears `terms`.
void warnings_terms(struct pool_warnings *pool, const char *user, enum stratum_lack lack,
                    const char *reason, struct now now);
// The pool's coinbase does not pay the address of this user.
void warnings_payment(struct pool_warnings *pool, const char *user);
// The miners of this user leave the pool for the node's own jobs, or for the next pool.
void warnings_flaw(struct pool_warnings *pool, const char *user, enum flaw_kind kind,
                   struct now now);
// The pool has accepted this user only with fewer options than the miner has.
void warnings_options(struct pool_warnings *pool, const char *user,
                      const struct credentials_miner *miner, enum passed_options passed);
// The login of this user stays away until that time, because the pool has lost most of its work.
void warnings_login_left(struct pool_warnings *pool, const char *user, const char *reason,
                         struct mono_time until);
const char *warnings_loss_text(const struct pool_warnings *pool, struct now now); // "" if none left
// The most important reason why the pool does not suit some miners; "" if it suits all.
const char *warnings_text(const struct pool_warnings *pool, struct now now);

// Conditions found in any of the owner's logins at a pool. They may be permanent and harmless.
struct login_doubts {
    bool shares_name;   // a worker mines under the name of another, against the owner's setting
    bool lacks_payment; // the pool's coinbase has never had the miner's address
};
const char *warnings_doubt_text(const struct login_doubts *doubts); // "" if there is none

#endif
