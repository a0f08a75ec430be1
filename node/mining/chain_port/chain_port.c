// What the network asks of the share-chain, and the validation of objects from peers. Cheap checks
// come first: known bytes cost one hash, and proof of work is computed at most once.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/chain_port/state.h"
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"

#define TIDY_MS 5 // between two steps of sharechain_tidy
// Reads that returned FOUND_LATER are repeated when the disk answers, and at least this often.
#define RETRY_MS 1000
// Sync and tidying wait while this much is not on disk.
#define PENDING_BYTES_MAX (8u << 20)

// The easiest grain target that the pool file allows (docs/protocol/protocol.md, section 4). The
// current target is not enough: during a network split, the smaller side's targets become easier
// than any that this node has seen.
static struct u256 easiest_id(const struct pool *pool)
{
    struct u256 link, grain;
    bool expands = target_expand(pool->easiest_bits, &link);
    assert(expands); // pool_finish has checked it
    (void)retarget_grain_target(pool, &link, 0, &grain);
    return grain;
}

static struct chain_port *port_new(const struct env *env, const struct pool *pool,
                                   struct port_hashes *hashes)
{
    struct chain_port *port = memory_new(1, sizeof(*port));
    port->env = env;
    port->pool = pool;
    port->hashes = hashes;
    port->easiest_id = easiest_id(port->pool);
    port->held_last = &port->held_first;
    port->late_headers = buffer_init(SIZE_MAX);
    port->pow_memory = pow_memory_new(port->pool->chain->pow);
    return port;
}

struct chain_port *chain_port_new(const struct env *env, struct sharechain *chain)
{
    struct port_hashes *hashes = memory_new(1, sizeof(*hashes));
    struct chain_port *port = port_new(env, sharechain_pool(chain), hashes);
    port->chain = chain;
    port->tidy_at = (struct mono_time){INT64_MIN};
    port->retry_at = (struct mono_time){INT64_MIN};
    port->whole_proof_at = (struct mono_time){INT64_MIN};
    port->beside = port_new(env, port->pool, hashes);
    chain_port_table(port->beside, &port->beside_table);
    sharechain_drop_cheap_shares(chain);
    return port;
}

static void port_free(struct chain_port *port)
{
    port_drop_held(port);
    buffer_clear(&port->late_headers);
    pow_memory_free(port->pow_memory);
    free(port);
}

void chain_port_free(struct chain_port *port)
{
    if (port == nullptr)
        return;
    port_hashes_clear(port->hashes);
    free(port->hashes);
    port_free(port->beside);
    port_free(port);
}

// The daemon may report a block before its header is here.
static void follow_daemon(struct chain_port *port)
{
    const struct header_node *tip;
    enum found found = header_chain_read(sharechain_headers(port->chain), &port->daemon_tip, &tip);
    port->is_daemon_tip_late = found == FOUND_LATER;
    if (found == FOUND_YES)
        sharechain_set_daemon_tip(port->chain, tip);
}

void chain_port_set_daemon_tip(struct chain_port *port, const struct hash256 *id)
{
    port->has_no_daemon = id == nullptr;
    port->daemon_tip = id == nullptr ? (struct hash256){} : *id;
    if (id == nullptr)
        sharechain_set_daemon_tip(port->chain, nullptr);
    follow_daemon(port);
}

static bool is_daemon_tip(void *context, const struct hash256 *id)
{
    const struct chain_port *port = context;
    return hash_equal(id, &port->daemon_tip);
}

void chain_port_stats(const struct chain_port *port, struct chain_port_stats *stats)
{
    struct sharechain_changes changes = sharechain_changes(port->chain);
    *stats = (struct chain_port_stats){
        .replacements = changes.replacements,
        .deep_forks = changes.deep_forks,
        .links_left = changes.links_left,
        .held = port->held_count,
        .held_bytes = port->held_bytes,
        .ignored = port->ignored,
        .deep_forks_refused = port->deep_forks_refused,
    };
}

void port_tip(void *context, struct chain_tip *tip)
{
    const struct chain_port *port = context;
    uint32_t root = sharechain_root_height(port->chain);
    struct level level = sharechain_coin_level(port->chain);
    struct link_view view = sharechain_tip(port->chain);
    *tip = (struct chain_tip){
        .id = view.id,
        .height = view.height,
        .oldest = root > 0 ? root : 1,
        .level = (uint32_t)level.number,
        .is_damaged = sharechain_is_damaged(port->chain),
    };
    sharechain_work_at(port->chain, &view.id, level, &tip->work);
    tip->link_work = target_bits_work(view.link_bits);
}

static void port_work_at(void *context, const struct chain_tip *tip, uint32_t level,
                         struct u256 *work)
{
    const struct chain_port *port = context;
    sharechain_work_at(port->chain, &tip->id, (struct level){level}, work);
}

static bool port_has_share(void *context, const struct hash256 *id)
{
    const struct chain_port *port = context;
    return sharechain_has_share(port->chain, id);
}

static bool port_has_link(void *context, const struct hash256 *id)
{
    const struct chain_port *port = context;
    return hash_equal(id, &port->pool->id) ||
           sharechain_link_verdict(port->chain, id, nullptr) == VERDICT_VALID;
}

static enum found port_is_old_link(void *context, const struct hash256 *id)
{
    const struct chain_port *port = context;
    return sharechain_is_old_link(port->chain, id);
}

static bool port_has_header(void *context, const struct hash256 *id)
{
    const struct chain_port *port = context;
    return header_chain_has(sharechain_headers(port->chain), id);
}

static enum found port_share_bytes(void *context, const struct hash256 *id, struct buffer *out)
{
    const struct chain_port *port = context;
    enum found found = sharechain_share_bytes(port->chain, id, out);
    if (found == FOUND_NO)
        sharechain_check_stored(port->chain, id);
    return found;
}

static enum found port_body_bytes(void *context, const struct hash256 *id, struct buffer *out)
{
    const struct chain_port *port = context;
    enum found found = sharechain_body_bytes(port->chain, id, out);
    if (found == FOUND_NO)
        sharechain_check_stored(port->chain, id);
    return found;
}

static enum found port_proves_work(void *context, const struct hash256 *id,
                                   const uint8_t node_tag[16])
{
    const struct chain_port *port = context;
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    if (!sharechain_is_credited(port->chain, id, CHAIN_PORT_WORK_LINKS))
        return FOUND_NO;
    enum found found = sharechain_share_tag(port->chain, id, tag);
    return found == FOUND_YES ? found_if(memcmp(tag, node_tag, sizeof(tag)) == 0) : found;
}

static bool port_is_plausible(void *context, const struct hash256 *id)
{
    struct chain_port *port = context;
    if (port->pool->chain->pow != POW_SHA256D)
        return true;
    struct u256 value = u256_from_bytes_le(id->bytes);
    return u256_compare(&value, &port->easiest_id) <= 0;
}

// Shares too far below or above the tip are ignored: neither kept nor relayed
// (docs/protocol/protocol.md, section 9).
static bool is_far_from_tip(const struct chain_port *port, const struct share *share)
{
    int64_t ahead = (int64_t)share->info.link_height - sharechain_tip_height(port->chain);
    int64_t horizon = port->pool->horizon;
    return ahead > horizon || -ahead > horizon;
}

// Decides whether a share's proof of work may be computed. A share that has to wait or is dropped
// costs its sender no penalty, so with a slow hash function, peers could use up the processor with
// invented or repeated shares. Waiting shares are therefore hashed from a small budget, common to
// all peers, and dropped ones not at all. A skipped share is requested again when a link credits
// it.
static bool may_hash(struct chain_port *port, const struct share_arrival *arrival, struct now now)
{
    static const struct token_limit limit = {.count = 100, .per_ms = 1000, .burst = 400};
    if (!pow_algorithm(port->pool->chain->pow)->is_slow)
        return true;
    enum share_outlook outlook = sharechain_share_outlook(port->chain, arrival);
    bool is_ahead =
        (int64_t)arrival->share->info.time - wall_seconds(now.wall) > CHAIN_PORT_AHEAD_S;
    if (outlook == SHARE_DECIDABLE && !is_ahead)
        return true;
    return outlook != SHARE_DROPPED &&
           token_bucket_take(&port->waiting_hashes, &limit, 1, now.mono);
}

enum clock_test {
    CLOCK_FINE,
    CLOCK_HOLD,
    CLOCK_TOO_FAR,
};

// Links up to 60 s ahead of the clock are accepted, up to 600 s held, others ignored. Only the
// link's own time counts, not that of its grains. The proof of work is computed only for times
// ahead of the clock; then arrival->pow points to it.
static enum clock_test test_clock(struct chain_port *port, struct share_arrival *arrival,
                                  struct now now, struct hash256 *pow)
{
    const struct share_info *info = &arrival->share->info;
    int64_t ahead = (int64_t)info->time - wall_seconds(now.wall);
    if (ahead <= CHAIN_PORT_AHEAD_S)
        return CLOCK_FINE;
    port_hash(port, arrival->share->header, pow);
    arrival->pow = pow;
    if (!target_bits_are_met(pow, info->link_bits))
        return CLOCK_FINE;
    return ahead <= CHAIN_PORT_HOLD_S ? CLOCK_HOLD : CLOCK_TOO_FAR;
}

// A body that does not belong to the share is a fault of the sender of both.
static bool has_wrong_body(const struct share_arrival *arrival)
{
    if (arrival->body == nullptr)
        return false;
    if (arrival->body_size > CHAIN_BODY_MAX)
        return true;
    struct hash256 root = body_root(arrival->body, arrival->body_size);
    return !hash_equal(&root, &arrival->share->info.body_root);
}

static void port_add_body(void *context, uint32_t source, const uint8_t *bytes, size_t size,
                          bool is_sync)
{
    struct chain_port *port = context;
    if (size > CHAIN_BODY_MAX)
        return;
    if (is_sync)
        sharechain_add_proven_body(port->chain, bytes, size, source);
    else
        sharechain_add_body(port->chain, bytes, size, source);
}

// The bytes were checked before; adds the body if it was missing.
static enum verdict add_known(struct chain_port *port, const struct share_arrival *arrival)
{
    if (arrival->body == nullptr ||
        sharechain_link_verdict(port->chain, arrival->id, nullptr) != VERDICT_UNKNOWN)
        return VERDICT_VALID;
    if (has_wrong_body(arrival))
        return VERDICT_INVALID;
    port_add_body(port, arrival->source, arrival->body, arrival->body_size, arrival->is_sync);
    return VERDICT_VALID;
}

// In a chain that starts at a base, an invalid share may be correct and the trusted data wrong. Any
// peer can alter that data, so the sender is not penalised.
static enum verdict invalid_or_doubtful(const struct chain_port *port)
{
    bool is_doubtful = port->beside == nullptr && sharechain_root_height(port->chain) > 0;
    return is_doubtful ? VERDICT_IGNORED : VERDICT_INVALID;
}

static enum verdict ignore(struct chain_port *port)
{
    port->ignored++;
    return VERDICT_IGNORED;
}

static enum verdict add_new(struct chain_port *port, const struct share_arrival *decoded,
                            struct now now)
{
    struct share_arrival arrival = *decoded;
    if (has_wrong_body(&arrival))
        return VERDICT_INVALID;
    if (!arrival.is_sync && !may_hash(port, &arrival, now))
        return ignore(port);
    struct hash256 pow;
    if (arrival.is_sync && arrival.pow == nullptr)
        arrival.pow = port_hash_find(port, arrival.share->header);
    enum clock_test clock = test_clock(port, &arrival, now, &pow);
    if (clock == CLOCK_TOO_FAR)
        return ignore(port);
    if (clock == CLOCK_HOLD) {
        port_hold(port, &arrival, now);
        return VERDICT_UNKNOWN;
    }
    enum verdict verdict = sharechain_add_share(port->chain, &arrival);
    port->ignored += verdict == VERDICT_IGNORED;
    return verdict == VERDICT_INVALID ? invalid_or_doubtful(port) : verdict;
}

// Decodes the bytes of a peer. Later steps use the result; only held links are decoded again.
static enum verdict port_add_share(void *context, const struct share_arrival *arrival,
                                   struct now now)
{
    struct chain_port *port = context;
    struct share_arrival decoded = *arrival;
    struct share share;
    struct hash256 id;
    if (!share_decode(port->pool, arrival->bytes, arrival->size, &share))
        return VERDICT_INVALID;
    decoded.share = &share;
    if (arrival->id == nullptr) {
        id = header_id(share.header);
        decoded.id = &id;
    }
    if ((!arrival->is_sync && is_far_from_tip(port, &share)) ||
        share.info.link_height <= sharechain_root_height(port->chain))
        return ignore(port);
    switch (sharechain_share_verdict(port->chain, decoded.id, arrival->bytes, arrival->size)) {
    case VERDICT_INVALID:
        return invalid_or_doubtful(port);
    case VERDICT_VALID:
        return add_known(port, &decoded);
    case VERDICT_UNKNOWN:
    case VERDICT_IGNORED:
    case VERDICT_LATER:
        break;
    }
    return add_new(port, &decoded, now);
}

static size_t port_header_locator(void *context, struct hash256 *ids)
{
    const struct chain_port *port = context;
    return sharechain_header_locator(port->chain, ids, CHAIN_LOCATOR_MAX);
}

static enum found port_headers_after(void *context, const struct hash256 *wanted,
                                     const struct locator *locator, size_t count_max,
                                     struct buffer *out)
{
    const struct chain_port *port = context;
    return sharechain_headers_after(port->chain, wanted, locator, count_max, out);
}

static enum found port_links_after(void *context, const struct locator *locator, size_t count_max,
                                   struct hash256 *from, struct buffer *out)
{
    struct chain_port *port = context;
    uint32_t height;
    if (sharechain_common_height(port->chain, locator, from, &height) == FOUND_LATER)
        return FOUND_LATER;
    return sharechain_skeletons_from(port->chain, height + 1, count_max, out);
}

static size_t port_loose(void *context, struct hash256 *ids, size_t count_max)
{
    const struct chain_port *port = context;
    return sharechain_loose_ids(port->chain, ids, count_max);
}

static size_t port_lacking(void *context, enum missing_kind kind, struct hash256 *ids,
                           uint32_t *sources, size_t count_max)
{
    struct chain_port *port = context;
    return sharechain_lacking(port->chain, kind, ids, sources, count_max);
}

// A held link only waits for its time, so nothing is requested for it.
static size_t port_link_lacking(void *context, const struct link_lack *wanted, struct hash256 *ids,
                                uint32_t *sources, size_t count_max)
{
    struct chain_port *port = context;
    return port_holds(port, &wanted->link)
               ? 0
               : sharechain_link_lacking(port->chain, wanted, ids, sources, count_max);
}

static bool port_is_confirmed(void *context)
{
    const struct chain_port *port = context;
    return port->beside != nullptr ||
           sharechain_checkable_from(port->chain) <= sharechain_tip_height(port->chain);
}

static void port_forget_source(void *context, uint32_t source)
{
    struct chain_port *port = context;
    struct chain_port *ports[] = {port, port->beside};
    for (size_t i = 0; i < 2 && ports[i] != nullptr && ports[i]->chain != nullptr; i++) {
        port_drop_held_of(ports[i], source);
        sharechain_forget_source(ports[i]->chain, source);
    }
}

static void port_forget_fetched(void *context)
{
    struct chain_port *port = context;
    struct sharechain *other = sharechain_other(port->chain);
    sharechain_forget_proven(port->chain);
    if (other != nullptr)
        sharechain_forget_proven(other);
}

static bool disk_lags(const struct chain_port *port)
{
    return sharechain_pending_bytes(port->chain) > PENDING_BYTES_MAX;
}

static bool has_late_objects(const struct chain_port *port)
{
    return port->late_headers.size > 0 || sharechain_awaits_disk(port->chain);
}

static bool port_is_ready(void *context, uint64_t hashes)
{
    const struct chain_port *port = context;
    return port->hashes->done >= hashes && !disk_lags(port) && !has_late_objects(port) &&
           !sharechain_frees_room(port->chain);
}

void chain_port_table(struct chain_port *port, struct network_chain *table)
{
    *table = (struct network_chain){
        .context = port,
        .checked_links = port->pool->horizon,
        .tip = port_tip,
        .has_share = port_has_share,
        .has_link = port_has_link,
        .is_old_link = port_is_old_link,
        .has_header = port_has_header,
        .share_bytes = port_share_bytes,
        .body_bytes = port_body_bytes,
        .is_plausible = port_is_plausible,
        .add_share = port_add_share,
        .add_body = port_add_body,
        .add_headers = port_add_headers,
        .forget_source = port_forget_source,
        .forget_fetched = port_forget_fetched,
        .link_locator = port_link_locator,
        .header_locator = port_header_locator,
        .headers_after = port_headers_after,
        .links_after = port_links_after,
        .proof_new = port_proof_new,
        .proof_step = port_proof_step,
        .proof_free = port_proof_free,
        .proof_accept = port_proof_accept,
        .proof_link = port_proof_link,
        .proof_fetched = port_proof_fetched,
        .side_anchor = port_side_anchor,
        .proof_stuck = port_proof_stuck,
        .is_confirmed = port_is_confirmed,
        .work_at = port->pool->version >= 3 ? port_work_at : nullptr,
        .proof_work = port_proof_work,
        .hash_ahead = port_hash_ahead,
        .is_ready = port_is_ready,
        .proves_work = port_proves_work,
        .check_block = port_check_block,
        .admit_empty_block = port_admit_empty_block,
        .awaits_block = port_awaits_block,
        .is_daemon_tip = is_daemon_tip,
        .loose = port_loose,
        .lacking = port_lacking,
        .link_lacking = port_link_lacking,
    };
}

static bool awaits_disk(const struct chain_port *port)
{
    return port->is_daemon_tip_late || has_late_objects(port);
}

void chain_port_disk_answered(struct chain_port *port)
{
    port->retry_at = (struct mono_time){INT64_MIN};
}

void chain_port_tick(struct chain_port *port, struct now now)
{
    if (mono_is_due(port->retry_at, now) && awaits_disk(port)) {
        port->retry_at = mono_after(now.mono, RETRY_MS);
        follow_daemon(port);
        port_retry_headers(port, now);
        sharechain_retry(port->chain);
    }
    if (mono_is_due(port->tidy_at, now) && !sharechain_is_tidy(port->chain)) {
        // Each step repeats the pending reads, so steps are rarer while the disk does not answer.
        bool is_silent = sharechain_disk_is_silent(port->chain);
        port->tidy_at = mono_after(now.mono, is_silent ? RETRY_MS : TIDY_MS);
        follow_daemon(port);
        if (disk_lags(port))
            port->tidy_at = mono_after(now.mono, 20 * TIDY_MS);
        else
            sharechain_tidy(port->chain, proofs_lowest_header(port));
    }
    follow_tick(port, now);
    port_release_held(port, now);
    port_release_held(port->beside, now);
}

struct mono_time chain_port_next_deadline(const struct chain_port *port)
{
    struct mono_time next = mono_min(port_held_deadline(port), port_held_deadline(port->beside));
    if (port->beside->chain != nullptr)
        next = mono_min(next, port->other_until);
    if (awaits_disk(port))
        next = mono_min(next, port->retry_at);
    return sharechain_is_tidy(port->chain) ? next : mono_min(next, port->tidy_at);
}
