// Restores the own chain and the other one (beside.c) from the store.
//
// Proof-of-work hashes are stored beside the shares and are not computed again at the start: they
// were checked before they were written, and scrypt for a hundred thousand headers takes seconds.
// Everything else is checked again, but only some coinbases of fast blocks (share_check.c). If a
// record is lost, the chain ends before it: the records that depend on it are removed, and sync
// fetches them again. Shares that a release without fast blocks has accepted from height U on,
// where fast blocks begin, are called outdated. They are removed, too, but do not count as damage.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/state.h"
#include "sharechain/history/stored_pool.h"

struct chain_load {
    struct sharechain *chain;
    uint64_t generation;
    size_t shares;            // of this chain and above its root
    size_t dropped;           // of these
    size_t invalid;           // of the dropped ones
    struct map *outdated;     // ids of shares with earlier rules, or nullptr; not in `dropped`
    uint32_t outdated_height; // their highest link_height
    uint64_t *bodies;         // record numbers from `first_share` on, in ascending order
    size_t bodies_count, bodies_capacity;
    size_t bodies_passed; // by the walk over the shares
    uint64_t first_share;
    uint64_t end; // the records from this one on belong to the next walk
    bool is_at_end;
};

// Reads a key. Returns false for a record of another chain. The walks skip keys of another size:
// their first bytes may be the number of an intact record, which must not be removed as lost.
static bool read_record(struct chain_load *load, struct bytes_view key, uint64_t *record)
{
    struct sharechain *chain = load->chain;
    struct reader reader = reader_init(key.data, key.size);
    *record = (uint64_t)read_u32_be(&reader) << 32;
    *record |= read_u32_be(&reader);
    uint32_t generation = (uint32_t)(*record >> GENERATION_SHIFT);
    if (generation > chain->home->generation_last)
        chain->home->generation_last = generation;
    load->is_at_end = *record >= load->end;
    return generation == load->generation;
}

static bool load_body(void *context, struct bytes_view key, struct bytes_view value)
{
    struct chain_load *load = context;
    uint64_t record;
    if (key.size != RECORD_KEY_SIZE)
        return true;
    if (read_record(load, key, &record))
        sharechain_add_body(load->chain, value.data, value.size, SHARECHAIN_OWN);
    if (load->is_at_end || record < load->first_share)
        return !load->is_at_end;
    MEMORY_APPEND(load->bodies, load->bodies_count, load->bodies_capacity, record);
    return true;
}

// Advances last_record. Lost records count, too: their numbers must not be reused before tidy.c has
// removed them.
static void note_number(struct chain_load *load, uint64_t record)
{
    if (record >> GENERATION_SHIFT == load->generation && record > load->chain->last_record)
        load->chain->last_record = record;
}

static void note_lost(struct chain_load *load, uint64_t record)
{
    note_number(load, record);
    tidy_add_lost(&load->chain->home->tidy, record);
}

// The walk has reached the share with this number. Bodies that it has skipped have lost their
// share.
static void pass_bodies(struct chain_load *load, uint64_t share)
{
    while (load->bodies_passed < load->bodies_count && load->bodies[load->bodies_passed] <= share) {
        uint64_t body = load->bodies[load->bodies_passed++];
        if (body != share)
            note_lost(load, body);
    }
}

// Returns true if this invalid share follows the rules from before fast blocks. A stored coin
// header can be invalid only for that reason, so a share on such a header counts, too.
static bool has_earlier_rules(const struct sharechain *chain, const struct share *share)
{
    struct header header = header_decode(share->header);
    const struct header_node *prev = header_chain_find(chain->headers, &header.prev);
    if (prev == nullptr)
        return header_chain_verdict(chain->headers, &header.prev) == VERDICT_INVALID;
    return pace_is_fast(prev->pace, prev->height + 1) &&
           share->coinbase_value >= chain_subsidy(chain->pool->chain, PACE_USUAL, prev->height + 1);
}

// A share on a slow block stays valid, but is no link if its body has an outdated grain.
static bool includes_outdated(const struct chain_load *load, const struct hash256 *id)
{
    const struct sharechain *chain = load->chain;
    const struct candidate *candidate = map_find(chain->candidates, id);
    const struct body_entry *bytes =
        candidate == nullptr ? nullptr : map_find(chain->bodies, &candidate->body_root);
    struct body body;
    if (bytes == nullptr ||
        !body_decode(bytes->bytes, bytes->size, chain->pool->body_grains_max, &body))
        return false;
    for (size_t i = 0; i < body.count; i++) {
        struct hash256 grain = body_id_at(&body, i);
        if (map_find(load->outdated, &grain) != nullptr)
            return true;
    }
    return false;
}

// Returns true if the share follows the earlier rules, or depends on a share that does. Only the
// stored records decide that, and tidy.c removes the newest first. So a start after a crash comes
// to the same result.
static bool is_outdated(const struct chain_load *load, const struct share *share,
                        enum verdict verdict)
{
    if (load->chain->pool->chain->fast_time == 0 || verdict == VERDICT_VALID)
        return false;
    if (verdict == VERDICT_INVALID && has_earlier_rules(load->chain, share))
        return true;
    const struct hash256 *anchor = &share->info.anchor;
    return load->outdated != nullptr &&
           (map_find(load->outdated, anchor) != nullptr || includes_outdated(load, anchor));
}

// Returns false if the chain does not need the record.
static bool add_stored(struct chain_load *load, uint64_t record, const uint8_t *value, size_t size)
{
    struct sharechain *chain = load->chain;
    struct hash256 pow, id;
    struct share share;
    bool is_share = size > 32 && share_decode(chain->pool, value + 32, size - 32, &share);
    if (is_share && share.info.link_height <= chain->root->height)
        return false; // left by an interrupted removal
    enum verdict verdict = VERDICT_INVALID;
    if (is_share) {
        memcpy(pow.bytes, value, 32);
        id = header_id(share.header);
        const struct share_arrival arrival = {
            .bytes = value + 32,
            .size = size - 32,
            .share = &share,
            .id = &id,
            .pow = &pow,
            .source = SHARECHAIN_OWN,
        };
        verdict = sharechain_add_share(chain, &arrival);
    }
    if (is_share && is_outdated(load, &share, verdict)) {
        if (load->outdated == nullptr)
            load->outdated = map_new(chain->env);
        map_set(load->outdated, &id, load);
        if (share.info.link_height > load->outdated_height)
            load->outdated_height = share.info.link_height;
        return false;
    }
    load->shares++;
    load->dropped += verdict != VERDICT_VALID;
    load->invalid += verdict == VERDICT_INVALID;
    struct entry *entry = verdict == VERDICT_VALID ? map_find(chain->entries, &id) : nullptr;
    if (entry == nullptr || entry->record != 0)
        return false;
    entry->record = record;
    return true;
}

static bool load_share(void *context, struct bytes_view key, struct bytes_view value)
{
    struct chain_load *load = context;
    uint64_t record;
    if (key.size != RECORD_KEY_SIZE)
        return true;
    bool is_own = read_record(load, key, &record);
    if (load->is_at_end)
        return false;
    pass_bodies(load, record);
    if (is_own && add_stored(load, record, value.data, value.size))
        note_number(load, record);
    else if (sharechain_awaits_disk(load->chain))
        return false;
    else
        note_lost(load, record);
    return true;
}

// Writes the body of a link if the store lacks it and another link has the same one. Returns false
// if the store cannot be read.
static bool body_complete(struct sharechain *chain, const struct entry *entry)
{
    uint8_t byte;
    struct share share;
    struct hash256 pow;
    struct buffer none = buffer_init_fixed(&byte, 0);
    enum found found = persist_get(chain, RECORD_BODY, entry, &none);
    if (found != FOUND_NO)
        return found == FOUND_YES;
    found = sharechain_share_stored(chain, &entry->id, &share, &pow);
    const struct body_entry *body =
        found == FOUND_YES ? map_find(chain->bodies, &share.info.body_root) : nullptr;
    if (body != nullptr)
        persist_put(chain, RECORD_BODY, entry, body->bytes, body->size);
    return found != FOUND_LATER;
}

// Writes skeletons and bodies that a crash kept from the disk. They cannot be recovered later: the
// window moves on, and links with the same body are pruned. Returns false if the store cannot be
// read.
static bool links_complete(struct sharechain *chain)
{
    for (size_t i = 0; i < chain->links_count; i++) {
        const struct entry *entry = chain->links[i]->entry;
        struct buffer skeleton = BUFFER_ON_STACK(SKELETON_SIZE_MAX);
        // Both store a skeleton that they have to build.
        enum found found = link_is_ancestor(entry->link, chain->best)
                               ? skeleton_at(chain, entry->link->height, &skeleton)
                               : skeleton_get(chain, entry, &skeleton);
        if (found == FOUND_LATER || !body_complete(chain, entry))
            return false;
    }
    return true;
}

enum found stored_pool_read(struct store *store, struct hash256 *id)
{
    struct buffer buffer = buffer_init_fixed(id->bytes, sizeof(id->bytes));
    enum found found = record_get(store, RECORD_POOL, RECORD_NO_KEY, &buffer);
    if (found == FOUND_NO)
        found = record_get(store, RECORD_POOL_SPARE, RECORD_NO_KEY, &buffer);
    return found == FOUND_YES && buffer.size != sizeof(id->bytes) ? FOUND_NO : found;
}

// Saves the id twice, in different tables. A store that lost its pool with a damaged page would
// pass for a new one, and a pool of another coin would take its payments for its own.
uint64_t stored_pool_save(struct store *store, const struct hash256 *id)
{
    const struct bytes_view value = {id->bytes, sizeof(id->bytes)};
    record_put(store, RECORD_POOL_SPARE, RECORD_NO_KEY, value);
    return record_put(store, RECORD_POOL, RECORD_NO_KEY, value);
}

static bool fail_to_read(struct error *error)
{
    return error_set(
        error, "cannot read the share-chain from the data directory: check the disk, or move the "
               "folder \"chain\" out of the data directory to fetch it again from peers");
}

static bool check_pool(struct sharechain *chain, struct error *error)
{
    struct buffer buffer = BUFFER_ON_STACK(32);
    enum found found = record_get(chain->store, RECORD_POOL, RECORD_NO_KEY, &buffer);
    if (found == FOUND_LATER)
        return fail_to_read(error);
    if (found == FOUND_NO) {
        chain->sequence = stored_pool_save(chain->store, &chain->pool->id);
        return true;
    }
    if (buffer.size == 32 && memcmp(buffer.data, chain->pool->id.bytes, 32) == 0)
        return true;
    return error_set(error, "this data directory contains the share-chain of another pool, which a "
                            "live upgrade cannot change: restart the node");
}

// Every stored share was valid and written after its ancestors, so all must be valid again. Only in
// a pruned chain a few may be left of side branches, after an interrupted removal.
static bool has_lost_shares(const struct chain_load *load)
{
    const struct sharechain *chain = load->chain;
    bool may_be_left = chain->root != chain->genesis && load->invalid == 0 &&
                       load->dropped <= chain->pool->body_grains_max;
    return load->dropped > 0 && !may_be_left;
}

static void log_lost_shares(const struct chain_load *load)
{
    log_event(load->chain->env->log, LOG_ERROR, "sharechain",
              "part of the stored share-chain is damaged", LOG_U64("shares_read", load->shares),
              LOG_U64("shares_good", load->shares - load->dropped),
              LOG_TEXT("what_to_do", "check the disk; the node fetches the missing data from its "
                                     "peers"));
}

// The node leaves its branch for that of its peers, and the operator is notified as for any
// replaced chain.
static void report_outdated(const struct chain_load *load)
{
    struct sharechain *chain = load->chain;
    if (load->outdated == nullptr || chain != chain->home->own)
        return;
    log_event(chain->env->log, LOG_WARN, "sharechain",
              "removed shares that an earlier release accepted after the coin's upgrade",
              LOG_U64("shares", map_count(load->outdated)), LOG_U64("height", chain->best->height));
    if (load->outdated_height > chain->best->height)
        changes_count(chain, load->outdated_height - chain->best->height, true);
}

// Returns false if a record cannot be read, or a header that a share needs.
static bool walk_table(struct chain_load *load, enum record_kind kind, uint64_t first,
                       record_visitor *visitor)
{
    uint8_t key[RECORD_KEY_SIZE];
    const struct record_walk walk = {
        .kind = kind, .from = {key, sizeof(key)}, .visitor = visitor, .context = load};
    persist_key(first, key);
    return record_each(load->chain->store, &walk) != FOUND_LATER &&
           !sharechain_awaits_disk(load->chain);
}

// A body is stored when its link becomes valid, which may be some records after its share.
#define BODIES_AGAIN 4096

// Reads the records of load->chain that follow those it has. Together, the walks of the own and the
// other chain pass each record once: the older generation ends where the newer one begins.
static bool load_records(struct chain_load *load, bool is_first)
{
    struct sharechain *chain = load->chain;
    const struct chain_home *home = chain->home;
    const struct sharechain *beside = chain == home->own ? home->other : home->own;
    bool is_newer = beside != nullptr && chain_generation(chain) > chain_generation(beside);
    uint64_t first = is_first && !is_newer ? 0 : chain->last_record + 1;
    load->generation = chain_generation(chain);
    load->first_share = first;
    load->end = beside == nullptr || is_newer
                    ? UINT64_MAX
                    : (uint64_t)chain_generation(beside) << GENERATION_SHIFT;
    chain->is_loading = true;
    bool is_read =
        walk_table(load, RECORD_BODY, first > BODIES_AGAIN ? first - BODIES_AGAIN : 0, load_body) &&
        walk_table(load, RECORD_SHARE, first, load_share);
    chain->is_loading = false;
    if (is_read) {
        pass_bodies(load, UINT64_MAX);
        report_outdated(load);
    }
    free(load->bodies);
    map_free(load->outdated);
    loose_restore(chain, nullptr);
    return is_read;
}

static void forget_loaded(struct sharechain *chain)
{
    recent_bodies_enforce(chain);
    sharechain_forget_source(chain, SHARECHAIN_OWN); // bodies of dropped links
}

// Verdicts that follow from a damaged record may be wrong.
static void forget_verdicts(struct sharechain *chain)
{
    hash_set_empty(&chain->refused);
    hash_set_empty(&chain->refused_ids);
    hash_set_empty(&chain->bad_ids);
}

// During a live upgrade, the old process may have discarded its other chain, and begun a new one.
// Returns false if the store cannot be read.
static bool follow_other(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    uint32_t generation_last = home->generation_last;
    struct sharechain *saved;
    if (root_load_other(chain, &saved) == FOUND_LATER)
        return false;
    if (saved != nullptr && chain_generation(saved) <= generation_last) {
        sharechain_free_one(saved);
        return true;
    }
    sharechain_other_discard(chain);
    home->other = saved;
    if (saved != nullptr)
        root_save_other(chain);
    return true;
}

bool sharechain_load_newer(struct sharechain *chain)
{
    if (!header_chain_load_newer(chain->headers) || !follow_other(chain))
        return false;
    struct sharechain *chains[] = {chain, chain->home->other};
    for (size_t i = 0; i < 2 && chains[i] != nullptr; i++) {
        if (!load_records(&(struct chain_load){.chain = chains[i]}, false))
            return false;
        forget_loaded(chains[i]);
    }
    return old_end_proofs(chain);
}

// Returns false if the store cannot be read. It stays unchanged then.
static bool load_all(struct chain_load *load)
{
    struct sharechain *chain = load->chain;
    if (!header_chain_load(chain->headers))
        return false;
    enum found root = root_load(chain);
    if (root == FOUND_LATER || root_load_other(chain, &chain->home->other) == FOUND_LATER)
        return false;
    struct sharechain *other = chain->home->other;
    if (!load_records(load, true) ||
        (other != nullptr && !load_records(&(struct chain_load){.chain = other}, true)) ||
        !old_end_proofs(chain))
        return false;
    if (root == FOUND_NO) {
        old_release(chain);
        chain->old_segments_count = 0;
        root_save(chain);
    }
    return true;
}

bool sharechain_load(struct sharechain *chain, struct error *error)
{
    if (chain->store == nullptr)
        return true;
    if (!check_pool(chain, error))
        return false;
    struct chain_load load = {.chain = chain};
    if (!load_all(&load))
        return fail_to_read(error);
    struct sharechain *chains[] = {chain, chain->home->other};
    for (size_t i = 0; i < 2 && chains[i] != nullptr; i++) {
        if (!links_complete(chains[i]))
            return fail_to_read(error);
        forget_loaded(chains[i]);
        forget_verdicts(chains[i]);
    }
    bool is_other_damaged = chains[1] != nullptr && chains[1]->is_damaged;
    if (is_other_damaged)
        sharechain_other_discard(chain);
    if (has_lost_shares(&load))
        log_lost_shares(&load);
    chain->home->has_loaded_damage = has_lost_shares(&load) || chain->is_damaged ||
                                     is_other_damaged ||
                                     header_chain_has_found_damage(chain->headers);
    return true;
}

bool sharechain_load_found_damage(const struct sharechain *chain)
{
    return chain->home->has_loaded_damage;
}
