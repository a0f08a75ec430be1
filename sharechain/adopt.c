// Starting from a proven chain (protocol section 9). A new node checks the skeletons of a chain
// first, then discards its own links and places the root far up the proven chain. Links after the
// root arrive like any others; trust.c describes what is accepted unchecked meanwhile.
//
// If the trusted data turns out to be wrong, the node starts again from other peers, twice as far
// back (node/chain_port). Some peer must then still have the bodies and grains of that time.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/state.h"

// ---- Discarding the present chain

// Copies of all entries, so that their records can be removed once the new root is saved.
struct records {
    struct entry *list; // only record and link are used
    size_t count;
};

static struct records records_note(const struct sharechain *chain)
{
    size_t cursor = 0;
    struct hash256 id;
    void *entry;
    struct records records = {
        .list = memory_resize(NULL, map_count(chain->entries), sizeof(*records.list))};
    while (map_next(chain->entries, &cursor, &id, &entry))
        records.list[records.count++] = *(const struct entry *)entry;
    return records;
}

static void records_remove(struct sharechain *chain, struct records *records)
{
    for (size_t i = 0; i < records->count; i++)
        persist_drop(chain, &records->list[i]);
    free(records->list);
}

// Keeps link 0, waiting copies and bodies: they may belong to the new chain.
static void links_clear(struct sharechain *chain)
{
    chain->loose_count = 0;
    entries_clear(chain);
    for (size_t i = 0; i < chain->links_count; i++) {
        free(chain->links[i]->credits);
        free(chain->links[i]);
    }
    chain->links_count = 0;
    chain->scripts_count = 0;
    chain->free_scripts_count = 0;
    map_free(chain->script_indices);
    chain->script_indices = map_new(chain->env);
    trust_clear(chain);
    chain->genesis.anchored = NULL;
    chain->root = &chain->genesis;
    chain->best = &chain->genesis;
    chain->best_chain[0] = &chain->genesis;
    caches_forget(chain);
}

// Checks waiting copies again on the new chain.
static void copies_check(struct sharechain *chain)
{
    size_t cursor = 0;
    struct hash256 object;
    void *waiting;
    copies_forget(chain);
    while (map_next(chain->copies, &cursor, &object, &waiting))
        waiting_queue(chain, &((struct waiting_copy *)waiting)->waiter);
    sharechain_settle(chain);
}

// Call when the root has become the best link.
static void begin_again(struct sharechain *chain, uint32_t depth)
{
    const struct new_tip tip = {.id = *link_id(chain, chain->best), .depth = depth};
    if (chain->events.tip_changed != NULL)
        chain->events.tip_changed(chain->events.context, &tip);
    copies_check(chain);
}

void sharechain_abandon(struct sharechain *chain)
{
    uint32_t depth = chain->best->height;
    if (chain->store == NULL)
        return;
    struct records records = records_note(chain);
    // Remove the records before saving the root. The other way round, records left over after a
    // crash would refer to missing anchors and wait for ever.
    records_remove(chain, &records);
    links_clear(chain);
    // Verdicts that were based on wrong trusted data may be wrong too.
    hash_set_empty(&chain->refused);
    hash_set_empty(&chain->refused_ids);
    hash_set_empty(&chain->bad_ids);
    root_save(chain);
    old_clear(chain);
    begin_again(chain, depth);
}

// ---- Adopting a proven chain

// Stores the skeletons of own links up to the last one that the proven chain shares.
static bool own_links_put(struct sharechain *chain, const struct hash256 *here)
{
    struct link *link = find_link(chain, here);
    if (link == NULL)
        return false;
    for (; link->parent != NULL; link = link->parent) {
        uint8_t bytes[SKELETON_SIZE_MAX];
        struct buffer buffer;
        buffer_init_fixed(&buffer, bytes, sizeof(bytes));
        if (!sharechain_skeleton(chain, &link->entry->id, &buffer))
            return false;
        struct bytes_view skeleton = {bytes, buffer.size};
        sharechain_proof_put(chain, old_serial(chain, link->height), link->height, &skeleton);
    }
    return true;
}

static uint32_t segment_size(const struct sharechain *chain, size_t i, uint32_t end)
{
    if (i + 1 < chain->old_segments_count)
        end = chain->old_segments[i + 1].above;
    return end - chain->old_segments[i].above;
}

// Makes room for a segment that starts above this height. If all segments are in use, the shortest
// is merged into the one before it, and *joined is the serial number that this frees, else 0.
// Returns false if the disk does not respond in time: the segments are then unchanged.
static bool segments_fit(struct sharechain *chain, uint32_t above, uint32_t *joined)
{
    uint64_t reads_refused = store_reads_refused(chain->store);
    size_t shortest = 1;
    *joined = 0;
    if (chain->old_segments_count < OLD_SEGMENTS_MAX)
        return true;
    for (size_t i = 2; i < OLD_SEGMENTS_MAX; i++) {
        if (segment_size(chain, i, above) < segment_size(chain, shortest, above))
            shortest = i;
    }
    struct old_segment *segment = &chain->old_segments[shortest];
    uint32_t serial = segment->serial;
    uint32_t size = segment_size(chain, shortest, above);
    for (uint32_t height = segment->above + 1; height <= segment->above + size; height++) {
        uint8_t bytes[SKELETON_SIZE_MAX];
        struct buffer buffer;
        buffer_init_fixed(&buffer, bytes, sizeof(bytes));
        if (!sharechain_proof_get(chain, serial, height, &buffer))
            continue;
        struct bytes_view skeleton = {bytes, buffer.size};
        sharechain_proof_put(chain, segment[-1].serial, height, &skeleton);
    }
    if (store_reads_refused(chain->store) != reads_refused)
        return false;
    chain->old_segments_count--;
    memmove(segment, segment + 1, (chain->old_segments_count - shortest) * sizeof(*segment));
    *joined = serial;
    return true;
}

static bool spec_make(const struct sharechain *chain, const struct sharechain_start *start,
                      struct root_spec *spec)
{
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer buffer;
    struct header header;
    buffer_init_fixed(&buffer, bytes, sizeof(bytes));
    spec->height = start->height;
    spec->work = start->work;
    spec->anchor_time = start->anchor_time;
    spec->tip = start->tip;
    if (!sharechain_proof_get(chain, start->serial, start->height, &buffer) ||
        !skeleton_decode(chain->pool, bytes, buffer.size, &spec->skeleton))
        return false;
    struct u256 target;
    header_decode(spec->skeleton.header, &header);
    return spec->tip != NULL && spec->skeleton.info.link_height == start->height &&
           target_expand(spec->skeleton.info.link_bits, &target) &&
           header_chain_find(chain->headers, &header.prev) != NULL;
}

bool sharechain_adopt(struct sharechain *chain, const struct sharechain_start *start)
{
    struct root_spec spec;
    uint32_t joined;
    uint32_t depth = chain->best->height - sharechain_fork_height(chain, &start->here);
    if (chain->store == NULL || !spec_make(chain, start, &spec) ||
        !own_links_put(chain, &start->here) || !segments_fit(chain, start->above, &joined))
        return false;
    struct records records = records_note(chain);
    links_clear(chain);
    bool is_made = root_make(chain, &spec);
    assert(is_made); // spec_make has checked it
    chain->trust.trusted_to = start->trusted_to;
    chain->trust.is_open = true;
    chain->old_segments[chain->old_segments_count].above = start->above;
    chain->old_segments[chain->old_segments_count].serial = start->serial;
    chain->old_segments_count++;
    root_save(chain);
    records_remove(chain, &records);
    sharechain_proof_end(chain, joined, false);
    begin_again(chain, depth);
    return true;
}
