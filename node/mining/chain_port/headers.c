// Block headers from peers. Each good header stays in the store for ever, and some cost next to
// nothing: the easy blocks of test networks, and forks of an old, easy part of a chain.
//
// A header is free if it has real work, or if it extends the best header. The coin's rules tie the
// length of one cheap branch to its times, and the clock limits these. An easy header is also free
// if real work soon builds on it. All others come from two budgets. One is reserved for headers on
// which a share or a link with work near the pool's target builds, so that junk cannot keep them
// out. Headers of the own daemon do not pass through here.
//
// With ASERT, one late header makes all its descendants cheap: 78 days give difficulty 1. On the
// main network, neither is accepted from peers, and nothing is remembered of them.
#include "dht/network/network.h"
#include "node/mining/chain_port/state.h"
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"

#define TOPIC_LEVELS 144 // topic keys change at these levels

// Headers of one answer that are hashed on the event loop, with a slow hash function and a hasher.
#define HEADERS_HASHED_MAX 32
#define AHEAD_MAX_S        7200 // daemons refuse later blocks
// Real work is at least a sixteenth of the current difficulty, and 2^16 times the coin's minimum.
#define BELOW_CURRENT_BITS 4
#define ABOVE_MINIMUM_BITS 16
#define PLAIN_PERIOD       2016 // see header_chain_plain_bits
#define NEAR_TARGET_BITS   2
#define EASY_RUN_MAX       16 // easy headers that one with real work makes free
// Headers that one share or link pays for: its prev and the nearest ancestors.
#define PAID_HEADERS      8
#define ASERT_AHEAD_MAX_S 10800 // an hour more than daemons allow, for wrong clocks
#define ASERT_EASIER_BITS 8     // a target may be this many bits easier than the anchor header's

// The bursts suffice for the stale blocks of a new node's first sync.
static const struct token_limit common_limit = {.count = 1, .per_ms = 60000, .burst = 4096};
static const struct token_limit paid_limit = {.count = 3, .per_ms = 60000, .burst = 4096};

// A header from a peer, with what follows from its parent.
struct offered_header {
    struct header header;
    int64_t height;
    struct pace pace;
    const uint8_t *bytes; // in its answer
    size_t later_count;   // of the headers after it there
};

// The work of `blocks` blocks with these bits.
struct difficulty {
    uint32_t bits, blocks;
};

static struct difficulty of_one(uint32_t bits)
{
    return (struct difficulty){bits, 1};
}

// A fast block has a tenth of the work, so headers are compared by the work of their levels.
static struct difficulty of_level(uint32_t bits, struct pace pace, int64_t height)
{
    return (struct difficulty){bits, pace_blocks_per_level(pace, height)};
}

// True if `given` needs the work of `wanted`, or less by at most `slack` binary digits.
static bool is_as_hard(struct difficulty given, unsigned slack, struct difficulty wanted)
{
    struct u256 target, easiest;
    if (!target_expand(given.bits, &target) || !target_expand(wanted.bits, &easiest))
        return false;
    target = u256_divide_u64(&target, (uint64_t)given.blocks << slack);
    easiest = u256_divide_u64(&easiest, wanted.blocks);
    return u256_compare(&target, &easiest) <= 0;
}

// The header is checked later. If it lacks the work of its bits, its sender is banned.
static bool claims_real_work(const struct chain_port *port, const struct offered_header *offered)
{
    const struct header_chain *known = sharechain_headers(port->chain);
    const struct header_node *best = header_chain_best(known);
    struct difficulty claimed = of_level(offered->header.bits, offered->pace, offered->height);
    struct difficulty current = of_level(header_chain_plain_bits(known, best), best->pace,
                                         best->height - best->height % PLAIN_PERIOD);
    return is_as_hard(claimed, BELOW_CURRENT_BITS, current) &&
           !is_as_hard(of_one(port->pool->chain->bits_limit), ABOVE_MINIMUM_BITS, claimed);
}

// True if the offered header is an easy one, and a header with real work follows it. Such headers
// are accepted even if the budgets are empty. Otherwise a stranger could empty the budgets, and so
// stop a node without a daemon at the first easy header of the real chain. The later header is
// hashed here, because its usual check comes only after the easy ones are stored.
static bool is_easy_below_real_work(const struct chain_port *port,
                                    const struct offered_header *offered)
{
    if (!chain_bits_are_easy(port->pool->chain, offered->header.bits))
        return false;
    struct offered_header later = *offered;
    struct hash256 id = header_id(offered->bytes);
    for (size_t i = 1; i <= offered->later_count && i <= EASY_RUN_MAX; i++) {
        const uint8_t *bytes = offered->bytes + i * HEADER_SIZE;
        later.header = header_decode(bytes);
        later.height++;
        if (!hash_equal(&later.header.prev, &id))
            return false;
        id = header_id(bytes); // all chains with easy blocks use sha256d
        if (claims_real_work(port, &later))
            return target_bits_are_met(&id, later.header.bits);
    }
    return false;
}

// A header that is dated too far ahead must not become the highest, even if a budget covers it: the
// height of the best header decides which work is recent. At a lower height it is harmless, and a
// valid share may build on it. An easy header costs nothing, so a fast one gets no more lead than
// daemons allow.
static bool is_too_early(const struct chain_port *port, const struct offered_header *offered,
                         struct now now)
{
    bool is_easy = chain_bits_are_easy(port->pool->chain, offered->header.bits);
    int64_t ahead_max_s =
        AHEAD_MAX_S / (is_easy ? pace_blocks_per_level(offered->pace, offered->height) : 1);
    return (int64_t)offered->header.time - wall_seconds(now.wall) > ahead_max_s &&
           offered->height > header_chain_best(sharechain_headers(port->chain))->height;
}

// With ASERT, both the time and the target of a header are limited. A limit on the time alone
// fails, because 78 days after the anchor is long past. A limit on the target alone would let a
// cheap header become the best one, whose height decides which work is recent. The target of the
// header's children is limited too, or every share on a header with a late time would be a block.
//
// Targets have no limit on a chain with easy blocks. Its true difficulty falls to 1 within a day if
// only such blocks are found, and a node without a daemon must follow it there.
static bool is_beyond_asert_limits(const struct chain_port *port,
                                   const struct offered_header *offered, struct now now)
{
    const struct chain_params *coin = port->pool->chain;
    const struct header *header = &offered->header;
    if (coin->bits_rule != BITS_ASERT)
        return false;
    if ((int64_t)header->time - wall_seconds(now.wall) > ASERT_AHEAD_MAX_S)
        return true;
    if (coin->has_easy_blocks)
        return false;
    uint32_t child_bits = retarget_asert_bits(coin, offered->pace, offered->height, header->time);
    struct difficulty anchor = of_one(header_chain_anchor(sharechain_headers(port->chain))->bits);
    struct difficulty own = of_level(header->bits, offered->pace, offered->height);
    struct difficulty child = of_level(child_bits, offered->pace, offered->height + 1);
    return !is_as_hard(own, ASERT_EASIER_BITS, anchor) ||
           !is_as_hard(child, ASERT_EASIER_BITS, anchor);
}

// The number of headers at the end of an answer that a waiting share pays for. They must be a
// chain, so that the share pays for the same ones in each answer.
static size_t paid_by_share(const struct chain_port *port, const uint8_t *headers, size_t count)
{
    size_t paid = 1;
    struct hash256 id = header_id(headers + (count - 1) * HEADER_SIZE);
    if (!sharechain_has_work_on(port->chain, &id, NEAR_TARGET_BITS))
        return 0;
    for (; paid < count && paid < PAID_HEADERS; paid++) {
        struct header header = header_decode(headers + (count - paid) * HEADER_SIZE);
        id = header_id(headers + (count - paid - 1) * HEADER_SIZE);
        if (!hash_equal(&id, &header.prev))
            break;
    }
    return paid;
}

// A proof asks for a header before its next link can be checked, so its last link pays.
static bool is_paid_by_proof(struct chain_port *port)
{
    struct header_budget *budget = &port->header_budget;
    const struct chain_proof *proof = port->proofs;
    if (proof == nullptr || !is_as_hard(of_one(proof->walk.link_bits), NEAR_TARGET_BITS,
                                        of_one(sharechain_tip(port->chain).link_bits)))
        return false;
    if (!hash_equal(&budget->link, &proof->walk.id))
        budget->link_paid = 0;
    budget->link = proof->walk.id;
    return budget->link_paid++ < PAID_HEADERS;
}

static bool is_within_limits(struct chain_port *port, const struct offered_header *offered,
                             bool is_paid, struct now now)
{
    const struct header_chain *known = sharechain_headers(port->chain);
    struct header_budget *budget = &port->header_budget;
    if (is_beyond_asert_limits(port, offered, now) || is_too_early(port, offered, now))
        return false;
    if (hash_equal(&offered->header.prev, &header_chain_best(known)->id) ||
        claims_real_work(port, offered) || is_easy_below_real_work(port, offered))
        return true;
    return token_bucket_take(&budget->common, &common_limit, 1, now.mono) ||
           ((is_paid || is_paid_by_proof(port)) &&
            token_bucket_take(&budget->paid, &paid_limit, 1, now.mono));
}

// VERDICT_VALID: the header may be added. Decides before its proof of work is checked, so an
// invalid one is charged too.
static enum verdict admit(struct chain_port *port, struct offered_header offered, bool is_paid,
                          struct now now)
{
    struct header_chain *known = sharechain_headers(port->chain);
    struct hash256 id = header_id(offered.bytes);
    // A known header passes: the daemon may have supplied one that is beyond the limits, and the
    // remaining headers of the answer must still be read. A child of the best header is always new,
    // which saves a search of the whole index.
    if (!hash_equal(&offered.header.prev, &header_chain_best(known)->id) &&
        header_chain_has(known, &id))
        return VERDICT_VALID;
    enum found found = header_chain_pace_of(known, &offered.header, &offered.pace);
    if (found != FOUND_YES)
        return found == FOUND_LATER ? VERDICT_LATER : VERDICT_UNKNOWN;
    return is_within_limits(port, &offered, is_paid, now) ? VERDICT_VALID : VERDICT_IGNORED;
}

// Headers from peers must connect. The few places for unconnected headers are for our own daemons.
enum verdict port_add_headers(void *context, uint32_t, const uint8_t *headers, size_t count,
                              struct now now)
{
    struct chain_port *port = context;
    // The source has no budget of its own, because a peer could reset that by reconnecting.
    struct header_chain *known = sharechain_headers(port->chain);
    size_t hashed_left = port->hashes->results != nullptr ? HEADERS_HASHED_MAX : SIZE_MAX;
    size_t first_paid = count == 0 ? 0 : count - paid_by_share(port, headers, count);
    enum verdict verdict = VERDICT_VALID;
    for (size_t i = 0; i < count && verdict == VERDICT_VALID && hashed_left > 0; i++) {
        const uint8_t *bytes = headers + i * HEADER_SIZE;
        const struct hash256 *pow = port_hash_find(port, bytes);
        size_t before = header_chain_count(known);
        struct header header = header_decode(bytes);
        int64_t parent_height = header_chain_height_of(known, &header.prev);
        if (parent_height < 0)
            return header_chain_verdict(known, &header.prev);
        const struct header_budget budget = port->header_budget;
        const struct offered_header offered = {.header = header,
                                               .height = parent_height + 1,
                                               .bytes = bytes,
                                               .later_count = count - i - 1};
        verdict = admit(port, offered, i >= first_paid, now);
        if (verdict == VERDICT_VALID)
            verdict = sharechain_add_hashed_header(port->chain, bytes, pow);
        if (verdict == VERDICT_LATER) {
            port->header_budget = budget; // the next attempt pays
            buffer_reset(&port->late_headers);
            write_bytes(&port->late_headers, bytes, (count - i) * HEADER_SIZE);
        }
        hashed_left -= pow == nullptr && header_chain_count(known) != before;
    }
    return verdict;
}

void port_retry_headers(struct chain_port *port, struct now now)
{
    struct buffer headers = port->late_headers;
    port->late_headers = buffer_init(SIZE_MAX);
    (void)port_add_headers(port, SHARECHAIN_OWN, headers.data, headers.size / HEADER_SIZE, now);
    buffer_clear(&headers);
}

// The period of the topic keys is counted in levels. If it were counted in fast blocks, a node
// whose headers are five hours old would have no key in common with other nodes.
void chain_port_topic_blocks(const struct chain_port *port, struct hash256 blocks[2])
{
    const struct header_chain *headers = sharechain_headers(port->chain);
    const struct header_node *anchor = header_chain_anchor(headers);
    const struct header_node *best = header_chain_best(headers);
    struct level level = level_add(header_level(best), -NETWORK_BLOCK_DEPTH);
    if (level.number > 0)
        level = level_add(level, -(level.number % TOPIC_LEVELS));
    for (size_t i = 0; i < 2; i++, level = level_add(level, -TOPIC_LEVELS)) {
        int64_t height = pace_last_height(best->pace, level);
        blocks[i] = (height > anchor->height ? header_node_ancestor(best, height) : anchor)->id;
    }
}
