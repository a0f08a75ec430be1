// Locks out clients after ten wrong attempts: a name for 15 minutes, an address (IPv4, or IPv6 /64)
// for one minute, then two, and so on up to an hour.
//
// 127.0.0.1 and ::1 are never locked, because all clients of a local proxy use them. A locked name
// can still sign in from addresses that it has used before, so that an attacker cannot lock out its
// owner. Wrong attempts expire after 15 minutes without another one, the lock history of an address
// after a day.
//
// Memory is fixed. Names share buckets by a keyed hash, so neither memory nor timing reveals which
// names exist. Addresses have a table that drops its oldest entry when full.
#ifndef SHOAL_NODE_API_ACCOUNTS_LOCKOUT_H
#define SHOAL_NODE_API_ACCOUNTS_LOCKOUT_H

#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define LOCKOUT_ATTEMPTS      10
#define LOCKOUT_NAME_S        900
#define LOCKOUT_ADDRESS_S     60
#define LOCKOUT_ADDRESS_MAX_S 3600
#define LOCKOUT_ADDRESSES_MAX 1024

struct lockout;

// `env` is used only during the call.
struct lockout *lockout_new(const struct env *env);
void lockout_free(struct lockout *lockout); // nullptr is allowed

// Seconds until the next attempt is allowed; 0 if it is allowed now. Here and below, a nullptr name
// means that only the address counts.
int64_t lockout_wait_s(const struct lockout *lockout, const char *name, const char *address,
                       struct now now);
// Counts a wrong attempt. True if it locked the name or the address.
bool lockout_wrong(struct lockout *lockout, const char *name, const char *address, struct now now);
// Records a successful attempt and the address of the name. Clears the wrong attempts of the name
// but not of the address: otherwise the owner of one account could guess the passwords of others.
void lockout_right(struct lockout *lockout, const char *name, const char *address);

// Save and restore the state across restarts: current locks, known pairs of name and address, and
// the key of the buckets. It contains hashes only, and no attempts that have not led to a lock.
#define LOCKOUT_SAVED_MAX 131072
void lockout_save(struct lockout *lockout, struct now now, struct buffer *out);
// False if the data is damaged: then nothing is locked.
bool lockout_load(struct lockout *lockout, const void *data, size_t size, struct now now);

#endif
