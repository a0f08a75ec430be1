// These functions turn received bytes into messages, and let a miner resume a lost session.
#ifndef SHOAL_STRATUM_CONNECTIONS_CONNECTIONS_H
#define SHOAL_STRATUM_CONNECTIONS_CONNECTIONS_H

#include "stratum/engine.h"
#include "stratum/v2/detect.h"

// receive.c
void receive_bytes(struct session *session, const char *bytes, size_t size);
// Continues reading where it was paused; call when there is room for hashes again.
void receive_unread(struct session *session);

// other_protocols.c
// Reports a protocol that this port does not serve, and closes the session.
void protocol_refuse(struct session *session, enum v2_detected detected);
// Works like protocol_refuse if the first line is HTTP or a PROXY header. Otherwise returns false.
bool protocol_refuse_line(struct session *session, const char *text, size_t size);
// Handles an unknown method. If it shows a proxy that cannot work here, refuses that and closes the
// session. If another one came first on the connection, logs the probable cause.
void protocol_report_method(struct session *session, const struct line_value *method);

// resume.c
bool resume_is_possible(const struct session *session);
// These two add an open session to by_resume_key, and remove it.
void resume_add(struct session *session);
void resume_remove(const struct session *session);
void resume_park(struct session *session); // Keeps a lost session for its miner, and owns it.
// Restores extranonce and jobs of the lost session with this name (24 hex digits).
bool resume_adopt(struct session *session, const struct line_value *text);
void resume_expire(struct stratum *stratum, bool is_all);

#endif
