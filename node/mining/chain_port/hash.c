// Slow proofs of work of fetched headers, computed ahead on other threads. A result is used if it
// is there; otherwise the header is hashed here.
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/mining/chain_port/state.h"

#define RESULTS_MAX 8192

struct hash_result {
    struct hash256 id; // of the header
    struct hash256 pow;
    bool is_done;
};

void chain_port_set_hasher(struct chain_port *port, const struct chain_port_hasher *hasher)
{
    struct port_hashes *hashes = port->hashes;
    if (!pow_algorithm(port->pool->chain->pow)->is_slow)
        return;
    hashes->hasher = *hasher;
    hashes->results = memory_new(RESULTS_MAX, sizeof(*hashes->results));
    hashes->by_id = map_new(port->env);
}

void port_hashes_clear(struct port_hashes *hashes)
{
    free(hashes->results);
    map_free(hashes->by_id);
}

// The id fixes the coinbase, and with it the target that the link has met.
bool port_has_checked(const struct chain_port *port, const struct hash256 *id)
{
    return port->chain != nullptr &&
           sharechain_link_verdict(port->chain, id, nullptr) == VERDICT_VALID;
}

uint64_t port_hash_ahead(void *context, const uint8_t *header)
{
    struct port_hashes *hashes = ((struct chain_port *)context)->hashes;
    if (hashes->results == nullptr || hashes->begun - hashes->done == CHAIN_PORT_HASHES_MAX)
        return hashes->begun;
    struct hash256 id = header_id(header);
    if (map_find(hashes->by_id, &id) != nullptr || port_has_checked(context, &id))
        return hashes->begun;
    struct hash_result *result = &hashes->results[hashes->begun % RESULTS_MAX];
    if (result->is_done)
        map_remove(hashes->by_id, &result->id);
    *result = (struct hash_result){.id = id};
    map_set(hashes->by_id, &id, result);
    hashes->hasher.hash(hashes->hasher.context, hashes->begun++, header);
    return hashes->begun;
}

void chain_port_hashed(struct chain_port *port, uint64_t token, const struct hash256 *pow)
{
    struct port_hashes *hashes = port->hashes;
    hashes->results[token % RESULTS_MAX].pow = *pow;
    hashes->results[token % RESULTS_MAX].is_done = true;
    while (hashes->done < hashes->begun && hashes->results[hashes->done % RESULTS_MAX].is_done)
        hashes->done++;
}

const struct hash256 *port_hash_find(const struct chain_port *port, const uint8_t *header)
{
    if (port->hashes->results == nullptr)
        return nullptr;
    struct hash256 id = header_id(header);
    const struct hash_result *result = map_find(port->hashes->by_id, &id);
    return result != nullptr && result->is_done ? &result->pow : nullptr;
}

void port_hash(struct chain_port *port, const uint8_t *header, struct hash256 *pow)
{
    const struct hash256 *found = port_hash_find(port, header);
    if (found != nullptr)
        *pow = *found;
    else
        pow_hash(port->pow_memory, header, pow);
}
