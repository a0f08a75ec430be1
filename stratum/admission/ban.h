// Bans of misbehaving miners by address: an IPv4 address or an IPv6 /64. Offences add to a score
// that decays over time; at the limit, the address is banned for a while.
//
// A whole site may share one address, so only behaviour that costs the node work is an offence. A
// wrong user name, another protocol or silence only ends the connection, and connection limits
// bound how often that can happen. Trusted networks and loopback have no score, but an operator can
// ban them. The module also counts sessions per address and computes the waiting time after a
// refused user name. Its table is bounded and drops the least important entries first.
//
// A nearby miner (turned_away.h) is not penalised for repeating an accepted share. Its other
// offences count, because a proxy can make strangers look nearby.
#ifndef SHOAL_STRATUM_ADMISSION_BAN_H
#define SHOAL_STRATUM_ADMISSION_BAN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/time.h"
#include "stratum/stratum.h"

enum ban_offence {
    BAN_SHARE_GOOD, // lowers the score
    BAN_SHARE_INVALID,
    BAN_SHARE_MALFORMED,
    BAN_FLOOD,
};

// Every score has decayed after this long without an offence.
#define BAN_SCORE_MS 300000

struct ban_table;

// `config` is borrowed for its trusted networks, ban_ms and connection limits.
struct ban_table *ban_table_new(const struct env *env, const struct stratum_config *config);
void ban_table_free(struct ban_table *table);

bool ban_is_trusted(const struct ban_table *table, const struct ip *address);
bool ban_is_banned(const struct ban_table *table, const struct ip *address, struct mono_time now);
// The number of banned addresses.
uint32_t ban_count(const struct ban_table *table, struct mono_time now);
// Iterates over banned addresses in no particular order. Start with cursor 0; the table must not
// change meanwhile. For an IPv6 /64 it is the first address.
bool ban_next(const struct ban_table *table, size_t *cursor, struct mono_time now,
              struct ip *address, struct mono_time *until);
// Sets an operator's ban and replaces any other ban of this address. There is always room for it,
// even if clients have filled the table.
void ban_set(struct ban_table *table, const struct ip *address, struct mono_time until);
// Ends any ban and resets the score. Returns false if the address is not banned.
bool ban_lift(struct ban_table *table, const struct ip *address, struct mono_time now);
// Records an offence. Returns true if it led to a ban.
bool ban_add_offence(struct ban_table *table, const struct ip *address, enum ban_offence offence,
                     struct mono_time now);

// Counts the sessions of an address. Each one that joined must leave once.
void ban_session_joined(struct ban_table *table, const struct ip *address);
void ban_session_left(struct ban_table *table, const struct ip *address);
// Adds or removes an extra channel of a session. It counts as a session, except in ban_expel.
void ban_count_further(struct ban_table *table, const struct ip *address, bool is_added);
// Marks an address's open sessions, whose ids are below id_end, as expelled. Returns their number.
uint32_t ban_expel(struct ban_table *table, const struct ip *address, uint64_t id_end);
bool ban_is_expelled(const struct ban_table *table, const struct ip *address, uint64_t id);
// Returns false if this address connects too often. It may open twice its number of allowed
// sessions at once, because a whole farm can reconnect together.
bool ban_take_connection(struct ban_table *table, const struct ip *address, struct mono_time now);
uint32_t ban_sessions(const struct ban_table *table, const struct ip *address);

// A user name was refused: returns how long its connection stays open before the miner can try
// again. 3 s at first, doubling up to 600 s; reset after an hour without a refusal.
int64_t ban_user_backoff_ms(struct ban_table *table, const char *user, struct mono_time now);
// Removes entries that have decayed. Call it from time to time.
void ban_sweep(struct ban_table *table, struct mono_time now);

#endif
