// Changes a message between peers, at any depth from its type to a field of one of its shares. An
// altered block header loses its work.
#ifndef SHOAL_TESTS_SIM_SEARCH_ALTER_H
#define SHOAL_TESTS_SIM_SEARCH_ALTER_H

#include "node/base/bytes.h"
#include "sharechain/pool/pool.h"
#include "tests/sim/random.h"
#include "tests/sim/search/plan.h"
#include "tests/sim/wire_tap.h"

#define ALTER_FIELDS         16 // number of share fields that can be altered
#define ALTER_REFERENCES     2  // this many fields at the start refer to other objects
#define ALTER_BODY_ROOT      0
#define ALTER_COINBASE_FIRST 3 // first and last of the fields that only serve to rebuild
#define ALTER_COINBASE_LAST  5 // the coinbase and the merkle root

struct alteration {
    const struct alter_plan *plan;
    const struct pool *pool;
    struct random *random;
    uint32_t height_max; // shares with a greater link_height stay unchanged
};

const char *alter_field_name(int field);
// Writes the altered payload to `out` and points the message to it. False if the message has no
// such part.
bool alter_message(const struct alteration *alteration, struct wire_message *message,
                   struct buffer *out);

#endif
