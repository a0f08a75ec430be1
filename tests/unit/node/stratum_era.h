// Reads internals of the Stratum engine for tests that cannot include its header beside the node's.
#ifndef SHOAL_TESTS_UNIT_NODE_STRATUM_ERA_H
#define SHOAL_TESTS_UNIT_NODE_STRATUM_ERA_H

#include <stdint.h>
#include "stratum/stratum.h"

// A counter that increases with each block that makes shares on the previous block stale.
uint64_t stratum_era(const struct stratum *stratum);
// The initial header time of the jobs of the current work.
uint32_t stratum_header_time(const struct stratum *stratum);
// The sum of new_template_size of all works so far.
uint64_t stratum_templates_size(const struct stratum *stratum);

#endif
