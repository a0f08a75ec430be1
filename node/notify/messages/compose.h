// Makes the messages of an event, one for each audience: selects the facts that the audience may
// see, and lets the kind of the event write title and text. No I/O.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_COMPOSE_H
#define SHOAL_NODE_NOTIFY_MESSAGES_COMPOSE_H

#include "node/notify/messages/kinds.h"
#include "node/notify/messages/message.h"
#include "sharechain/pool/pool.h"

// Writes the message for one audience. payout: only what concerns this address; nullptr: everything
// but the facts of guests. False if no fact is left. Folded facts must all be for that audience, or
// none.
bool compose_message(const struct notify_event *event, const struct pool *pool,
                     const struct script *payout, struct notify_message *message);

typedef void message_made(void *context, const struct script *payout,
                          const struct notify_message *message);
// Writes one message for each worker of the event, so that none is left out of a long list, and one
// for an event of another subject. Guests are left out.
void compose_for_program(const struct notify_event *event, const struct pool *pool,
                         message_made *made, void *context);

#endif
