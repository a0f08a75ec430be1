// The share-chain's calls that concern only the coin's headers.
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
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
    return sharechain_add_hashed_header(chain, bytes, nullptr);
}

static bool has_own_work(struct sharechain *chain, const uint8_t bytes[HEADER_SIZE])
{
    struct hash256 pow;
    struct header header = header_decode(bytes);
    pow_hash(chain->pow_memory, bytes, &pow);
    return target_bits_are_met(&pow, header.bits);
}

// Of a long run of scrypt headers, only the last is hashed, which shows that the daemon uses the
// pool's algorithm. The daemon has checked the others, and hashing a year of Litecoin's headers
// would take a minute.
enum verdict sharechain_add_daemon_headers(struct sharechain *chain, const uint8_t *headers,
                                           size_t count)
{
    bool is_checked = count > HASHED_SINGLY_MAX &&
                      pow_algorithm(chain->pool->chain->pow)->is_slow &&
                      has_own_work(chain, headers + (count - 1) * HEADER_SIZE);
    enum verdict verdict = VERDICT_VALID;
    for (size_t i = 0; i < count && verdict != VERDICT_INVALID && verdict != VERDICT_LATER; i++) {
        const uint8_t *bytes = headers + i * HEADER_SIZE;
        verdict =
            sharechain_add_hashed_header(chain, bytes, is_checked ? &header_pow_checked : nullptr);
        if (verdict == VERDICT_LATER) {
            buffer_reset(&chain->home->late_headers);
            write_bytes(&chain->home->late_headers, bytes, (count - i) * HEADER_SIZE);
        }
    }
    return verdict;
}

static bool has_work_on(const struct sharechain *chain, const struct hash256 *header,
                        unsigned slack)
{
    const struct wait_list *list = map_find(chain->waits[WAIT_HEADER], header);
    struct u256 link_target = link_target_of(chain->best->child_bits);
    struct u256 target;
    if (list == nullptr || !retarget_grain_target(chain->pool, &link_target, 0, &target))
        return false;
    for (const struct wait *wait = list->first; wait != nullptr; wait = wait->list_next) {
        const struct copy *copy = &((const struct waiting_copy *)(const void *)wait->waiter)->copy;
        struct u256 pow = target_of_hash(&copy->pow);
        pow = u256_shift_right(&pow, slack);
        if (copy->is_proven || u256_compare(&pow, &target) <= 0)
            return true;
    }
    return false;
}

bool sharechain_has_work_on(const struct sharechain *chain, const struct hash256 *header,
                            unsigned slack)
{
    const struct sharechain *other = chain->home->other;
    return has_work_on(chain, header, slack) ||
           (other != nullptr && has_work_on(other, header, slack));
}

size_t sharechain_header_locator(const struct sharechain *chain, struct hash256 *ids,
                                 size_t ids_max)
{
    return header_chain_locator(chain->headers, ids, ids_max);
}

enum found sharechain_headers_after(const struct sharechain *chain, const struct hash256 *wanted,
                                    const struct locator *locator, size_t count_max,
                                    struct buffer *out)
{
    return header_chain_after(chain->headers, wanted, locator, count_max, out);
}
