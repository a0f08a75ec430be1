// The share-chain's calls that concern only the coin's headers.
#include "node/coin/pow/target.h"
#include "sharechain/state.h"

#define HASHED_SINGLY_MAX 8

enum verdict sharechain_add_hashed_header(struct sharechain *chain,
                                          const uint8_t bytes[HEADER_SIZE],
                                          const struct hash256 *pow)
{
    enum verdict verdict = header_chain_add(chain->headers, bytes, pow);
    sharechain_settle(chain);
    return verdict;
}

enum verdict sharechain_add_header(struct sharechain *chain, const uint8_t bytes[HEADER_SIZE])
{
    return sharechain_add_hashed_header(chain, bytes, NULL);
}

static bool has_own_work(struct sharechain *chain, const uint8_t bytes[HEADER_SIZE])
{
    struct header header;
    struct u256 target;
    struct hash256 pow;
    header_decode(bytes, &header);
    pow_hash(chain->pow_memory, bytes, &pow);
    return target_expand(header.bits, &target) && target_is_met(&pow, &target);
}

// Scrypt for a year of Litecoin takes a minute, and the daemon has checked it. The last header
// shows that the daemon uses the pool's algorithm.
enum verdict sharechain_add_daemon_headers(struct sharechain *chain, const uint8_t *headers,
                                           size_t count)
{
    bool is_checked = count > HASHED_SINGLY_MAX &&
                      pow_algorithm(chain->pool->chain->pow)->is_slow &&
                      has_own_work(chain, headers + (count - 1) * HEADER_SIZE);
    enum verdict verdict = VERDICT_VALID;
    for (size_t i = 0; i < count && verdict != VERDICT_INVALID; i++)
        verdict = sharechain_add_hashed_header(chain, headers + i * HEADER_SIZE,
                                               is_checked ? &header_pow_checked : NULL);
    return verdict;
}

size_t sharechain_header_locator(const struct sharechain *chain, struct hash256 *ids,
                                 size_t ids_max)
{
    return header_chain_locator(chain->headers, ids, ids_max);
}

size_t sharechain_headers_after(const struct sharechain *chain, const struct hash256 *wanted,
                                const struct locator *locator, size_t count_max, struct buffer *out)
{
    return header_chain_after(chain->headers, wanted, locator, count_max, out);
}
