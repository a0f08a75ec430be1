// Functions of struct network_chain for chains of tests that have no block headers.
#ifndef SHOAL_TESTS_SUPPORT_NO_HEADERS_H
#define SHOAL_TESTS_SUPPORT_NO_HEADERS_H

#include "dht/gossip/chain.h"

static inline enum verdict no_headers_add(void *, uint32_t, const uint8_t *, size_t, struct now)
{
    return VERDICT_VALID;
}

static inline enum found no_headers_after(void *, const struct hash256 *, const struct locator *,
                                          size_t, struct buffer *)
{
    return FOUND_NO;
}

// Ignores a body that arrives without its share.
static inline void no_headers_body(void *, uint32_t, const uint8_t *, size_t, bool)
{
}

#endif
