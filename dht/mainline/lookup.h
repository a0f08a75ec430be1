// One look-up of an info hash in the mainline DHT (docs/protocol/wire.md, Rendezvous): decides
// which node to query next, matches answers, and selects the nodes to announce to. mainline.c
// encodes and sends.
//
// Spies choose ids next to any key, so only nodes with ids valid by BEP 42 end a look-up. Many
// honest nodes have invalid ids, so a limited part of the queries goes to such nodes too.
#ifndef SHOAL_DHT_MAINLINE_LOOKUP_H
#define SHOAL_DHT_MAINLINE_LOOKUP_H

#include <stddef.h>
#include "dht/mainline/krpc.h"
#include "node/base/time.h"

#define MAINLINE_PARALLEL    3
#define MAINLINE_QUERY_MS    2000
#define MAINLINE_QUERIES_MAX 100
#define MAINLINE_NEAREST     8
#define MAINLINE_HOLDERS_MAX (2 * MAINLINE_NEAREST)

struct mainline_lookup;

struct mainline_lookup *mainline_lookup_new(const struct mainline_id *info_hash,
                                            enum mainline_scope scope);
void mainline_lookup_free(struct mainline_lookup *lookup);

// Adds a node to start from, unless its address is unusable or its /24 already has a node.
void mainline_lookup_add(struct mainline_lookup *lookup, const struct mainline_node *node);
// Adds a bootstrap node, at any address. It gets up to three queries while no node has answered.
void mainline_lookup_add_bootstrap(struct mainline_lookup *lookup, const struct endpoint *endpoint);
// Skips a node that did not answer another look-up.
void mainline_lookup_skip(struct mainline_lookup *lookup, const struct endpoint *endpoint);

// Starts the next query, with this transaction. False if none is due.
bool mainline_lookup_next(struct mainline_lookup *lookup,
                          const struct krpc_transaction *transaction, struct now now,
                          struct endpoint *to);
// False unless the answer has the endpoint and the transaction of an open query.
bool mainline_lookup_receive(struct mainline_lookup *lookup, const struct endpoint *from,
                             const struct krpc_answer *answer);
// Gives up a query whose time is over. Call it until it returns false.
bool mainline_lookup_expire(struct mainline_lookup *lookup, struct now now,
                            struct endpoint *silent);
struct mono_time mainline_lookup_deadline(const struct mainline_lookup *lookup);
// Whether the look-up waits for nothing. Valid after mainline_lookup_next has returned false.
bool mainline_lookup_is_done(const struct mainline_lookup *lookup);

// A node that is to hold our announcement.
struct mainline_holder {
    struct endpoint endpoint;
    struct krpc_token token;
};
// Writes the 8 nearest nodes with valid ids and the 8 nearest with any id, without duplicates. Only
// nodes that gave a token count. Returns their number.
size_t mainline_lookup_holders(const struct mainline_lookup *lookup,
                               struct mainline_holder holders[MAINLINE_HOLDERS_MAX]);

#endif
