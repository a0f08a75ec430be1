// The version bits that a miner may roll. It should negotiate them with mining.configure, but a
// rental service can drop that message. Such a miner may roll the node's whole mask *unasked*, and
// is sent no mask. Only its shares show that it needs a pool with version rolling.
#ifndef SHOAL_STRATUM_SHARES_ROLLING_H
#define SHOAL_STRATUM_SHARES_ROLLING_H

#include "stratum/engine.h"

// The bits that its shares may change, unless the work fixes them.
uint32_t rolling_allowed(const struct session *session);
// The bits that it is known to roll, by its negotiation or its shares; 0: none.
uint32_t rolling_known(const struct session *session);
// Call it for a share that meets its target with these allowed bits changed. Returns true if that
// is the session's first proof of unasked rolling.
bool rolling_note_share(struct session *session, uint32_t rolled);
// These two carry that knowledge over to the device's next connection, so that a pool without
// version rolling does not take it from its backup pool again and again.
void rolling_remember(const struct session *session);
void rolling_recall(struct session *session);

#endif
