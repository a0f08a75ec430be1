// Verifies chains of skeletons (docs/protocol/protocol.md, section 9).
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/mining/chain_port/state.h"

#define SKELETONS_IN_MEMORY 2048    // larger proofs move to the store
#define TRIMMED_AT_ONCE     65536   // links
#define LUCK_LINKS          32      // margin for short windows, where luck counts more
#define OTHER_IDS           8       // most links of the other chain in a locator
#define WHOLE_PROOF_MS      3600000 // between two starts from the base, beside a stuck own chain
// Version 3: these two limit the length of a proof (is_too_long). A longer one is refused.
#define LINKS_FREE       100000
#define LINKS_PER_WINDOW 12000

// The lowest link from which a peer with this oldest link serves all that later links need.
static uint32_t served_from(const struct chain_port *port, uint32_t oldest)
{
    uint64_t height = (uint64_t)oldest + history_margin(port->pool);
    return oldest <= 1 ? 0 : height < UINT32_MAX ? (uint32_t)height : UINT32_MAX;
}

// The lowest own link from which a peer's chain may be followed.
static uint32_t own_lowest(const struct chain_port *port)
{
    return port->wants_whole_proof || sharechain_is_damaged(port->chain)
               ? UINT32_MAX
               : sharechain_checkable_from(port->chain);
}

// The newest links of the other chain, so that a proof continues it.
static size_t other_ids(const struct chain_port *port, uint32_t lowest, struct hash256 *ids)
{
    const struct sharechain *other = sharechain_other(port->chain);
    struct link_view view;
    size_t count = 0;
    if (other == nullptr)
        return 0;
    for (uint32_t height = sharechain_tip_height(other);
         count < OTHER_IDS && height >= lowest && height > sharechain_root_height(other) &&
         sharechain_link_at(other, height, &view);
         height--) {
        // A repair fetches links that the own chain has too.
        if (!sharechain_is_damaged(port->chain) && sharechain_link(port->chain, &view.id, &view))
            break;
        ids[count++] = view.id;
    }
    return count;
}

// Names only links from which the peer's chain can be fetched and checked. In versions 1 and 2 the
// peer has all skeletons, and a start at an own link saves the older ones.
size_t port_link_locator(void *context, uint32_t oldest, struct hash256 *ids)
{
    struct chain_port *port = context;
    if (sharechain_link_verdict(port->chain, &port->stuck_link, nullptr) == VERDICT_VALID) {
        port->wants_whole_proof = false;
        port->stuck_link = (struct hash256){};
    }
    uint32_t served = served_from(port, oldest);
    uint32_t lowest = own_lowest(port);
    if (port->pool->version >= 3 && served > lowest)
        lowest = served;
    port->locator_lowest = lowest;
    port->locator_served = served;
    size_t count = other_ids(port, served, ids);
    return count +
           sharechain_link_locator(port->chain, lowest, ids + count, CHAIN_LOCATOR_MAX - count);
}

// The answer to a locator of the port begins after `from`.
static bool start_walk(struct chain_port *port, struct chain_proof *proof)
{
    struct link_view view;
    struct header_chain *headers = sharechain_headers(port->chain);
    const struct sharechain *other = sharechain_other(port->chain);
    bool is_first = hash_equal(&proof->from, &port->pool->id);
    proof->is_from_own =
        sharechain_link(port->chain, &proof->from, &view) && view.height >= port->locator_lowest;
    proof->is_from_other = !proof->is_from_own && !is_first && other != nullptr &&
                           sharechain_link(other, &proof->from, &view) &&
                           view.height > sharechain_root_height(other);
    if (is_first || proof->is_from_own || proof->is_from_other) {
        sharechain_walk_from(proof->is_from_other ? other : port->chain, &proof->from,
                             &proof->walk);
        trail_add(&proof->trail, &proof->walk);
        return true;
    }
    skeleton_walk_init_anywhere(&proof->walk, port->pool, headers);
    return port->pool->version >= 3;
}

// A peer can send old skeletons again and again at no cost. A node with recent work of its own
// therefore writes a long proof to disk only after an earlier proof has shown more work.
static bool must_fit_memory(struct chain_port *port)
{
    struct chain_tip own;
    port_tip(port, &own);
    return port->pool->version >= 3 && !port->expects_better && own_lowest(port) != UINT32_MAX &&
           !u256_is_zero(&own.work);
}

struct chain_proof *port_proof_new(void *context, const struct hash256 *from)
{
    struct chain_port *port = context;
    struct chain_proof *proof = memory_new(1, sizeof(*proof));
    proof->port = port;
    proof->from = *from;
    proof->served_from = port->locator_served;
    proof->own_lowest = own_lowest(port);
    proof->is_memory_only = must_fit_memory(port);
    if (!start_walk(port, proof)) {
        free(proof);
        return nullptr;
    }
    proof->skeletons = buffer_init((size_t)SKELETONS_IN_MEMORY * (2 + SKELETON_SIZE_MAX));
    proof->from_height = proof->walk.height;
    proof->next = port->proofs;
    port->proofs = proof;
    return proof;
}

void port_proof_free(struct chain_proof *proof)
{
    if (proof == nullptr)
        return;
    struct chain_port *port = proof->port;
    struct chain_proof **at = &port->proofs;
    while (*at != proof)
        at = &(*at)->next;
    *at = proof->next;
    if (proof->is_partial || proof->is_beside)
        port->expects_better = proof->is_partial && proof_has_more_work(proof);
    sharechain_proof_end(port->chain, proof->serial);
    buffer_clear(&proof->skeletons);
    trail_clear(&proof->trail);
    free(proof);
}

int64_t proofs_lowest_header(const struct chain_port *port)
{
    int64_t lowest = INT64_MAX;
    for (const struct chain_proof *proof = port->proofs; proof != nullptr; proof = proof->next) {
        const struct trail *trail = &proof->trail;
        const struct trail_link *first = trail_find(trail, trail->first > 0 ? trail->first : 1);
        if (first != nullptr && first->tip_height < lowest)
            lowest = first->tip_height;
        if (first != nullptr && proof->walk.tip->height < lowest)
            lowest = proof->walk.tip->height;
    }
    return lowest;
}

bool proof_move_to_store(struct chain_proof *proof)
{
    struct sharechain *chain = proof->port->chain;
    if (proof->serial != 0)
        return true;
    proof->serial = proof->is_partial ? 0 : sharechain_proof_begin(chain);
    if (proof->serial == 0)
        return false;
    struct reader reader = reader_init(proof->skeletons.data, proof->skeletons.size);
    for (uint32_t height = proof->from_height + 1; reader.left > 0; height++) {
        struct bytes_view skeleton = {.size = read_u16(&reader)};
        skeleton.data = read_view(&reader, skeleton.size);
        sharechain_proof_put(chain, proof->serial, height, &skeleton);
    }
    buffer_clear(&proof->skeletons);
    return true;
}

static void keep(struct chain_proof *proof, const uint8_t *bytes, size_t size)
{
    struct bytes_view skeleton = {bytes, size};
    if (proof->is_from_other || (proof->is_from_own && proof->port->pool->version >= 3))
        return; // all its coinbases will be checked
    bool is_long = proof->walk.height - proof->from_height > SKELETONS_IN_MEMORY;
    proof->is_partial = is_long && proof->is_memory_only;
    if (proof->is_partial)
        return;
    if (is_long && proof_move_to_store(proof)) {
        sharechain_proof_put(proof->port->chain, proof->serial, proof->walk.height, &skeleton);
        return;
    }
    write_u16(&proof->skeletons, (uint16_t)size);
    write_bytes(&proof->skeletons, bytes, size);
}

// Versions 1 and 2: walks back from the epoch of a share on the link at `height`, until it has
// passed `quarters` quarters of a window of work, and sets *behind to the height reached. The
// amount doubles after each fetch that began too high. *behind is 0 if the whole proof is needed,
// and perhaps more.
static enum found windows_behind(const struct chain_proof *proof, int64_t height, uint64_t quarters,
                                 int64_t *behind)
{
    const struct chain_port *port = proof->port;
    const struct trail *trail = &proof->trail;
    *behind = 0;
    if (height <= trail->first)
        return FOUND_NO;
    height =
        trail_below(trail, height, level_add(trail_find(trail, height)->tip_level, -EPOCH_LEVELS));
    const struct trail_link *epoch = trail_find(trail, height);
    const struct header_node *tip;
    enum found found = header_chain_recall(sharechain_headers(port->chain), &epoch->tip, &tip);
    if (found != FOUND_YES)
        return found;
    struct u256 wanted = sharechain_window_wanted(port->chain, tip);
    bool overflowed = false;
    wanted = u256_multiply_u64(&wanted, quarters << port->failures, &overflowed);
    wanted = u256_divide_u64(&wanted, 4);
    for (; height > trail->first && !overflowed; height--) {
        struct u256 sum = u256_subtract(&epoch->work, &trail_find(trail, height)->work);
        if (u256_compare(&sum, &wanted) >= 0) {
            *behind = height;
            return FOUND_YES;
        }
    }
    return FOUND_NO;
}

// In versions 1 and 2, the start may lie above the base if two windows of work follow it. Two
// margins are added. Skeletons show work, which differs from credits by luck and by shares left
// out: this adds a quarter of a window and LUCK_LINKS. Shares may still be credited for a horizon,
// and stale links may credit equally old ones, whose windows reach further back: this adds half a
// window.
enum found proof_start(const struct chain_proof *proof, int64_t *start)
{
    const struct pool *pool = proof->port->pool;
    int64_t height, late;
    *start = trail_base(&proof->trail, pool);
    if (pool->version < 3) {
        if (windows_behind(proof, proof->walk.height, 9, &height) == FOUND_LATER ||
            windows_behind(proof, proof->walk.height - 2 * (int64_t)pool->horizon, 6, &late) ==
                FOUND_LATER)
            return FOUND_LATER;
        height = (late < height ? late : height) - LUCK_LINKS - history_margin(pool) - 1;
        if (height > *start && height > proof->trail.first)
            *start = height;
    }
    return found_if(*start >= 0);
}

// Proofs of versions 1 and 2 have no limit, so they forget links below their start.
static void trim(struct chain_proof *proof)
{
    if (proof->port->pool->version >= 3 || proof->is_from_other ||
        (proof->walk.height - proof->from_height) % TRIMMED_AT_ONCE != 0)
        return;
    int64_t start;
    if (proof_start(proof, &start) == FOUND_YES && start - TRIMMED_AT_ONCE > proof->trail.first)
        trail_trim(&proof->trail, (uint32_t)(start - TRIMMED_AT_ONCE));
}

// True if the skeleton follows the last link of the proof. This is checked first, so that no header
// is requested for a skeleton that will be refused.
static bool stands_on_last(const struct chain_proof *proof, const struct skeleton *skeleton)
{
    if (proof->trail.count == 0)
        return hash_equal(&skeleton->info.anchor, &proof->from);
    return hash_equal(&skeleton->info.anchor, &proof->walk.id) &&
           (uint64_t)skeleton->info.link_height == (uint64_t)proof->walk.height + 1;
}

static bool is_too_long(const struct chain_proof *proof)
{
    const struct pool *pool = proof->port->pool;
    uint64_t most =
        LINKS_FREE + (uint64_t)LINKS_PER_WINDOW * pool->window_blocks / pool->link_spacing;
    return pool->version >= 3 && proof->walk.height - proof->from_height >= most;
}

// A peer can ignore the locator and send links that this node has. Then the proof begins anew after
// them. Otherwise one link on top would make the node fetch and store the whole chain again.
static bool skip_known(struct chain_proof *proof)
{
    struct chain_port *port = proof->port;
    const struct sharechain *other = sharechain_other(port->chain);
    const struct hash256 id = proof->walk.id;
    uint32_t height = proof->walk.height;
    if (port->pool->version < 3 || proof->is_from_own ||
        height < (uint64_t)proof->first_height + history_margin(port->pool))
        return false;
    proof->is_from_own =
        height >= proof->own_lowest && sharechain_fork_height(port->chain, &id) == height;
    if (!proof->is_from_own &&
        (proof->is_from_other || other == nullptr || height <= sharechain_root_height(other) ||
         sharechain_link_verdict(other, &id, nullptr) != VERDICT_VALID))
        return false;
    proof->is_from_other = !proof->is_from_own;
    proof->is_partial = false;
    proof->from = id;
    proof->from_height = height;
    sharechain_walk_from(proof->is_from_own ? port->chain : other, &id, &proof->walk);
    trail_clear(&proof->trail);
    trail_add(&proof->trail, &proof->walk);
    buffer_reset(&proof->skeletons);
    sharechain_proof_end(port->chain, proof->serial);
    proof->serial = 0;
    return true;
}

static enum chain_proof_result add_link(struct chain_proof *proof, const struct skeleton *skeleton,
                                        struct chain_proof_state *state)
{
    struct chain_port *port = proof->port;
    struct header_chain *headers = sharechain_headers(port->chain);
    struct header header = header_decode(skeleton->header);
    const struct header_node *prev;
    enum found found = header_chain_recall(headers, &header.prev, &prev);
    if (found == FOUND_LATER)
        return CHAIN_PROOF_AGAIN;
    if (found == FOUND_NO) {
        state->header = header.prev;
        return header_chain_verdict(headers, &header.prev) == VERDICT_INVALID
                   ? CHAIN_PROOF_BAD
                   : CHAIN_PROOF_LACKS_HEADER;
    }
    struct hash256 pow = header_pow_checked;
    struct hash256 id = header_id(skeleton->header);
    if (!port_has_checked(port, &id))
        port_hash(port, skeleton->header, &pow);
    if (is_too_long(proof) || !skeleton_walk_step(&proof->walk, skeleton, &pow))
        return CHAIN_PROOF_BAD;
    if (proof->trail.count == 0)
        proof->from_height = proof->walk.height - 1;
    if (proof->first_height == 0)
        proof->first_height = proof->walk.height;
    trail_add(&proof->trail, &proof->walk);
    trim(proof);
    return CHAIN_PROOF_OK;
}

enum chain_proof_result port_proof_step(struct chain_proof *proof, const uint8_t *skeleton,
                                        size_t size, struct chain_proof_state *state)
{
    struct skeleton decoded;
    *state = (struct chain_proof_state){};
    enum chain_proof_result result = CHAIN_PROOF_BAD;
    if (skeleton_decode(proof->port->pool, skeleton, size, &decoded) &&
        stands_on_last(proof, &decoded))
        result = add_link(proof, &decoded, state);
    if (result == CHAIN_PROOF_OK && !skip_known(proof))
        keep(proof, skeleton, size);
    state->is_partial = proof->is_partial;
    state->tip.id = proof->walk.id;
    state->tip.height = proof->walk.height;
    state->tip.work = proof->walk.work;
    return result;
}

bool port_proof_link(const struct chain_proof *proof, uint32_t height, struct hash256 *id)
{
    const struct trail_link *link =
        height > proof->from_height ? trail_find(&proof->trail, height) : nullptr;
    if (link != nullptr)
        *id = link->id;
    return link != nullptr;
}

bool port_proof_work(const struct chain_proof *proof, uint32_t level, struct u256 *work)
{
    const struct chain_port *port = proof->port;
    const struct trail *trail = &proof->trail;
    const struct sharechain *start =
        proof->is_from_other ? sharechain_other(port->chain) : port->chain;
    const struct level at = {level};
    struct u256 before;
    *work = proof->walk.work;
    if (port->pool->version < 3)
        return true;
    bool is_covered = trail_recent_work(trail, history_cut(port->pool, at), work);
    if (is_covered || start == nullptr || !(proof->is_from_own || proof->is_from_other))
        return is_covered;
    is_covered = sharechain_work_at(start, &proof->from, at, &before);
    *work = u256_subtract(&proof->walk.work, &trail->links[0].work);
    *work = u256_add(work, &before);
    return is_covered;
}

bool proof_has_more_work(const struct chain_proof *proof)
{
    struct chain_tip own;
    struct u256 work;
    port_tip(proof->port, &own);
    port_proof_work(proof, own.level, &work);
    return chain_is_outdone(&own, &work, &own.work);
}

bool port_side_anchor(const struct chain_proof *proof, const struct bytes_view *share,
                      struct hash256 *id)
{
    struct share decoded;
    if (!share_decode(proof->port->pool, share->data, share->size, &decoded))
        return false;
    const struct trail_link *link =
        trail_find(&proof->trail, (int64_t)decoded.info.link_height - 1);
    *id = decoded.info.anchor;
    return link != nullptr && !hash_equal(&link->id, id);
}

bool port_proof_stuck(struct chain_proof *proof, uint32_t height, struct now now)
{
    struct chain_port *port = proof->port;
    const struct trail_link *link = trail_find(&proof->trail, height);
    // The clock is slow, and another start would stop at the same link.
    if (link == nullptr || link->time > wall_seconds(now.wall))
        return false;
    if (proof->is_beside) {
        port->beside->is_contradicted =
            port->beside->chain != nullptr && sharechain_root_height(port->beside->chain) > 0;
        return port->beside->is_contradicted;
    }
    if (!mono_is_due(port->whole_proof_at, now))
        return false;
    port->whole_proof_at = mono_after(now.mono, WHOLE_PROOF_MS);
    port->wants_whole_proof = true;
    port->stuck_link = link->id;
    log_event(port->env->log, LOG_WARN, "sharechain",
              "a link of most peers does not become valid: starting from the base",
              LOG_U64("height", height));
    return true;
}
