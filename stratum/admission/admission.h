// These functions limit guests, which are the miners of strangers, and make a refused device change
// to its next pool.
#ifndef SHOAL_STRATUM_ADMISSION_ADMISSION_H
#define SHOAL_STRATUM_ADMISSION_ADMISSION_H

#include "stratum/engine.h"

// guests.c
// These three ignore a session that is not a guest.
void guests_add(struct session *session);
void guests_remove(struct session *session);
void guests_note_share(struct session *session); // Call it for each accepted share.
// Returns true if there is a place for one more miner, or guests_give_way may find one.
bool guests_leave_room(const struct stratum *stratum, const struct stratum_peer *peer);
// Closes guests until this miner has a place. Returns false if it gets none.
bool guests_give_way(struct stratum *stratum, const struct stratum_peer *peer);
// Returns how much of a shared limit this miner may fill: half for a guest, else all.
uint32_t guests_part(const struct stratum_peer *peer, uint32_t limit);

// failover.c
// Schedules the closing of a session whose only miner is refused. Call it before the refusal
// is written.
void failover_begin(struct session *session, const char *user);
// Call it at mining.subscribe. Returns true if the request is the probe of a refused device, and
// has been answered with the refusal.
bool failover_refuse_probe(struct session *session, const struct request_id *id);
// Call it at mining.subscribe. Holds back all output until failover_release if the miner will
// probably be refused, and an early answer would keep its firmware from failing over.
void failover_withhold(struct session *session);
void failover_release(struct session *session);
void withheld_free(struct withheld *withheld); // Accepts NULL.

#endif
