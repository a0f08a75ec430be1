// The view answers questions about a running node in plain structs, one header for each subject.
// Documents, metrics and notifications ask it, so they never disagree, and none of them depends on
// the parts of mining. It decides and computes; it changes nothing, and keeps no state of its own.
//
// Pointers in an answer are borrowed from the node, and valid until the loop's callback returns.
//
// A question about all workers or connections takes several turns at a large site. Its function
// ends in `_step`: it continues an answer that began zeroed, and returns true once the answer is
// complete. Each call gets the same arguments; further calls change nothing.
#ifndef SHOAL_NODE_VIEW_VIEW_H
#define SHOAL_NODE_VIEW_VIEW_H

#include "node/base/coin.h"
#include "node/base/time.h"

struct view;
struct ip;
struct mining;
struct node_upgrade;
struct script;

// An address, and the coin on whose chain it is written.
struct view_payee {
    enum coin coin;
    const struct script *script;
};

typedef void view_ban_visit(void *context, const struct ip *address, struct wall_time until);

// Both arguments are borrowed. The books must be open before any query.
struct view *view_new(struct mining *mining, const struct node_upgrade *upgrade);
void view_free(struct view *view);

// The time of this turn of the loop.
struct now view_now(const struct view *view);

#endif
