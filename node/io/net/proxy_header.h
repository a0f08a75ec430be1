// Decoder for the PROXY protocol, versions 1 and 2: the header with which a load balancer sends the
// address of the client. The listener decides which senders to trust. Fuzzed by
// tests/fuzz/proxy_header_fuzz.c.
#ifndef SHOAL_NODE_IO_NET_PROXY_HEADER_H
#define SHOAL_NODE_IO_NET_PROXY_HEADER_H

#include <stddef.h>
#include <stdint.h>
#include "node/io/net/tcp.h"

#define PROXY_HEADER_START_SIZE 107   // the start of a header contains all fields that are read
#define PROXY_HEADER_SIZE_MAX   65551 // with extensions, which are skipped

enum proxy_header_result {
    PROXY_HEADER_OK,
    PROXY_HEADER_SHORT, // incomplete; never returned for PROXY_HEADER_START_SIZE bytes or more
    PROXY_HEADER_MISSING,
    PROXY_HEADER_BAD_LINE,    // in version 1
    PROXY_HEADER_BAD_COMMAND, // or unknown version
    PROXY_HEADER_BAD_LENGTH,
};
const char *proxy_header_result_text(enum proxy_header_result result);

// Reads the start of a header. *header_size is the size of the whole header, whose end may not have
// arrived yet. *source is the client's address; it stays unchanged if the balancer connects for
// itself, as in a health check, or does not know the client.
enum proxy_header_result proxy_header_read(const uint8_t *bytes, size_t size,
                                           struct net_address *source, size_t *header_size);

#endif
