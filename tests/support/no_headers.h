// Functions of struct network_chain for chains of tests that have no block headers.
#ifndef SHOAL_TESTS_SUPPORT_NO_HEADERS_H
#define SHOAL_TESTS_SUPPORT_NO_HEADERS_H

#include "dht/gossip/chain.h"

static inline enum verdict no_headers_add(void *context, uint32_t source, const uint8_t *headers,
                                          size_t count, struct now now)
{
    (void)now;
    (void)context;
    (void)source;
    (void)headers;
    (void)count;
    return VERDICT_VALID;
}

static inline enum found no_headers_after(void *context, const struct hash256 *wanted,
                                          const struct locator *locator, size_t count_max,
                                          struct buffer *out)
{
    (void)context;
    (void)wanted;
    (void)locator;
    (void)count_max;
    (void)out;
    return FOUND_NO;
}

// Ignores a body that arrives without its share.
static inline void no_headers_body(void *context, uint32_t source, const uint8_t *bytes,
                                   size_t size, bool is_sync)
{
    (void)is_sync;
    (void)context;
    (void)source;
    (void)bytes;
    (void)size;
}

#endif
