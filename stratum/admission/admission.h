// These functions limit guests, which are the miners of strangers, and make a device that gets no
// work change to its next pool.
#ifndef SHOAL_STRATUM_ADMISSION_ADMISSION_H
#define SHOAL_STRATUM_ADMISSION_ADMISSION_H

#include "stratum/engine.h"

// guests.c
// These three ignore a session that is not a guest.
void guests_add(struct session *session);
void guests_remove(struct session *session);
void guests_count_further(const struct session *session, bool is_added); // for a further channel
void guests_note_share(struct session *session); // Call it for each accepted share.
// Returns true if there is a place for one more miner, or guests_give_way may find one.
bool guests_leave_room(const struct stratum *stratum, const struct stratum_peer *peer,
                       bool is_connection);
// Closes guests until this miner has a place. Returns false if it gets none.
bool guests_give_way(struct stratum *stratum, const struct stratum_peer *peer);
// Returns how much of a shared limit this miner may fill: half for a guest, else all.
uint32_t guests_part(const struct stratum_peer *peer, uint32_t limit);

// failover.c
// Schedules the closing of a session whose only miner is refused, and drops its withheld answers.
// The caller then writes the refusal, and releases it.
void failover_begin(struct session *session, const char *user);
// Holds back all output for a moment, in which a login that is under way can arrive. A client that
// waits for the answers before its login receives them afterwards.
void failover_await_login(struct session *session);
// Holds back all output until failover_release. Call it before this login is answered.
void failover_await_job(struct session *session, const struct request_id *login);
void failover_release(struct session *session);
// Returns true if a miner that has not logged in yet may get no job at its login.
bool failover_is_likely(const struct session *session);
void failover_note_close(const struct session *session);
void withheld_free(struct withheld *withheld); // Accepts nullptr.

#endif
