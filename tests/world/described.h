// Compares JSON values with the schemas of an OpenAPI description. Supports the keywords of JSON
// Schema that the node's description uses; any other keyword fails the test.
#ifndef SHOAL_TESTS_WORLD_DESCRIBED_H
#define SHOAL_TESTS_WORLD_DESCRIBED_H

#include "tests/world/document.h"

struct description {
    struct world *world;
    struct json_value root;
};

// The first difference between value and schema, as "path: keyword"; nullptr if there is none.
const char *described_difference(const struct description *api, struct json_value schema,
                                 struct json_value value);
// The name of a member of an object. It lasts as long as the world.
const char *member_name(struct world *world, struct json_value member);

#endif
