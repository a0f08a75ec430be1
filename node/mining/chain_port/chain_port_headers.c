// Block headers from peers.
#include "node/mining/chain_port/chain_port_state.h"

// Headers of one answer that are hashed on the event loop, with a slow hash function and a hasher.
#define HEADERS_HASHED_MAX 32

// Headers from peers must connect. The few places for unconnected headers are for our own daemons.
enum verdict port_add_headers(void *context, uint32_t source, const uint8_t *headers, size_t count,
                              struct now now)
{
    (void)now;
    struct chain_port *port = context;
    (void)source; // headers are not charged to a source
    struct header_chain *known = sharechain_headers(port->chain);
    size_t hashed_left = port->hashes->results != NULL ? HEADERS_HASHED_MAX : SIZE_MAX;
    enum verdict verdict = VERDICT_VALID;
    for (size_t i = 0; i < count && verdict == VERDICT_VALID && hashed_left > 0; i++) {
        const uint8_t *bytes = headers + i * HEADER_SIZE;
        const struct hash256 *pow = port_hash_find(port, bytes);
        size_t before = header_chain_count(known);
        struct header header;
        header_decode(bytes, &header);
        verdict = header_chain_has(known, &header.prev)
                      ? sharechain_add_hashed_header(port->chain, bytes, pow)
                      : header_chain_verdict(known, &header.prev);
        hashed_left -= pow == NULL && header_chain_count(known) != before;
    }
    return verdict;
}
