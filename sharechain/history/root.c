// Saves and restores the root, the oldest complete link. After a restart it is rebuilt from its
// skeleton. The same record names the generation of the chain's records, so that one put replaces a
// chain. The other chain (beside.c) has a second record, which has some fields of its own, followed
// by its root in the same format.
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/rules/retarget.h"
#include "sharechain/state.h"

#define UNUSED_SIZE    5 // earlier releases have the state of trust there
#define ROOT_SIZE_MAX  (4 + 32 + 4 + 32 + UNUSED_SIZE + 4 + 4 + OLD_SEGMENTS_MAX * 8 + 4 + 4)
#define OTHER_SIZE_MAX (32 + 4 + 32 + 4 + 8 + ROOT_SIZE_MAX)

static void write_root(const struct sharechain *chain, struct buffer *out)
{
    uint8_t work[32];
    u256_to_bytes_le(&chain->root->work, work);
    write_u32(out, chain->root->height);
    write_bytes(out, work, sizeof(work));
    write_u32(out, chain->below->time);
    write_bytes(out, chain->root->tip->id.bytes, 32);
    write_bytes(out, (uint8_t[UNUSED_SIZE]){}, UNUSED_SIZE);
    write_u32(out, chain->home->serial_last);
    write_u32(out, (uint32_t)chain->old_segments_count);
    for (size_t i = 0; i < chain->old_segments_count; i++) {
        write_u32(out, chain->old_segments[i].above);
        write_u32(out, chain->old_segments[i].serial);
    }
    write_u32(out, chain_generation(chain));
    write_u32(out, chain->root->child_bits);
}

void root_save(struct sharechain *chain)
{
    struct buffer buffer = BUFFER_ON_STACK(ROOT_SIZE_MAX);
    write_root(chain, &buffer);
    chain->sequence = record_put(chain->store, RECORD_ROOT, RECORD_NO_KEY, buffer_view(&buffer));
}

// The parts of a root besides its spec.
struct root_parts {
    struct skeleton skeleton;
    const struct header_node *tip, *prev;
};

static enum found root_read(struct sharechain *chain, const struct root_spec *spec,
                            struct root_parts *parts)
{
    struct buffer buffer = BUFFER_ON_STACK(SKELETON_SIZE_MAX);
    enum found found = sharechain_proof_get(chain, spec->serial, spec->height, &buffer);
    if (found != FOUND_YES)
        return found;
    if (!skeleton_decode(chain->pool, buffer.data, buffer.size, &parts->skeleton))
        return FOUND_NO;
    struct header header = header_decode(parts->skeleton.header);
    found = header_chain_recall(chain->headers, &spec->tip, &parts->tip);
    return found != FOUND_YES ? found
                              : header_chain_recall(chain->headers, &header.prev, &parts->prev);
}

// Builds the root's entry and link from its skeleton.
static bool root_fill(struct sharechain *chain, const struct root_spec *spec,
                      const struct root_parts *parts, struct link *link, struct entry *entry)
{
    const struct share_info *info = &parts->skeleton.info;
    entry->id = header_id(parts->skeleton.header);
    entry->prev = parts->prev;
    entry->anchor = chain->below;
    entry->link = link;
    entry->grain_shift = info->grain_shift;
    entry->loose_index = LOOSE_NONE;
    link->entry = entry;
    link->tip = parts->tip;
    link->height = info->link_height;
    link->time = info->time;
    link->bits = info->link_bits;
    link->work = spec->work;
    struct u256 target;
    if (link->height != spec->height || !target_expand(link->bits, &target))
        return false;
    link->child_bits = spec->anchor_time == 0 ? spec->child_bits
                                              : retarget_link_bits(chain->pool, info->link_bits,
                                                                   info->time, spec->anchor_time);
    return target_expand(link->child_bits, &target);
}

void root_set_below(struct sharechain *chain, uint32_t anchor_time)
{
    const struct link *root = chain->root;
    *chain->below = (struct link){
        .tip = root->tip,
        .skip_tip_min = link_tip_level(root),
        .height = root->height - 1,
        .time = anchor_time,
    };
}

enum found root_make(struct sharechain *chain, const struct root_spec *spec)
{
    struct root_parts parts;
    enum found found = root_read(chain, spec, &parts);
    if (found != FOUND_YES)
        return found;
    struct link *link = memory_new(1, sizeof(*link));
    struct entry *entry = memory_new(1, sizeof(*entry));
    if (!root_fill(chain, spec, &parts, link, entry)) {
        free(link);
        free(entry);
        return FOUND_NO;
    }
    links_append(chain, link);
    entry_set_scripts(chain, entry, &parts.skeleton.info);
    link->skip_tip_min = link_tip_level(link);
    map_set(chain->entries, &entry->id, entry);
    chain->root = link;
    best_reset(chain);
    root_set_below(chain, spec->anchor_time);
    chain->trust.whole_from = link->height + history_margin(chain->pool);
    chain->trust.early = map_new(chain->env);
    return FOUND_YES;
}

static void raise_to(uint32_t *last, uint32_t number)
{
    if (number > *last)
        *last = number;
}

static bool read_root(struct sharechain *chain, struct reader *reader, struct root_spec *spec)
{
    uint8_t work[32];
    spec->height = read_u32(reader);
    read_bytes(reader, work, sizeof(work));
    spec->work = u256_from_bytes_le(work);
    spec->anchor_time = read_u32(reader);
    read_bytes(reader, spec->tip.bytes, sizeof(spec->tip.bytes));
    read_view(reader, UNUSED_SIZE);
    raise_to(&chain->home->serial_last, read_u32(reader));
    uint32_t count = read_u32(reader);
    if (reader->failed || count > OLD_SEGMENTS_MAX)
        return false;
    for (uint32_t i = 0; i < count; i++) {
        chain->old_segments[i].above = read_u32(reader);
        chain->old_segments[i].serial = read_u32(reader);
    }
    chain->old_segments_count = count;
    if (reader->left > 0) { // not in earlier releases
        chain->last_record = (uint64_t)read_u32(reader) << GENERATION_SHIFT;
        raise_to(&chain->home->generation_last, chain_generation(chain));
        spec->child_bits = read_u32(reader);
    }
    return reader_is_done(reader);
}

static enum found restore_root(struct sharechain *chain, struct reader *reader)
{
    struct root_spec spec = {};
    if (!read_root(chain, reader, &spec))
        return FOUND_NO;
    spec.serial = old_serial(chain, spec.height);
    return spec.height == 0 ? FOUND_YES : root_make(chain, &spec);
}

enum found root_load(struct sharechain *chain)
{
    struct buffer value = BUFFER_ON_STACK(ROOT_SIZE_MAX);
    enum found found = record_get(chain->store, RECORD_ROOT, RECORD_NO_KEY, &value);
    if (found != FOUND_YES) // without the record, the chain starts at link 0
        return found == FOUND_NO ? FOUND_YES : FOUND_LATER;
    struct reader reader = reader_init(value.data, value.size);
    return restore_root(chain, &reader);
}

void root_save_other(struct sharechain *own)
{
    const struct chain_home *home = own->home;
    if (home->other == nullptr) {
        own->sequence = record_remove(own->store, RECORD_OTHER_CHAIN, RECORD_NO_KEY);
        return;
    }
    struct buffer buffer = BUFFER_ON_STACK(OTHER_SIZE_MAX);
    write_bytes(&buffer, link_id(home->other, home->other->root)->bytes, 32);
    write_u32(&buffer, home->other->trust.trusted_to);
    write_bytes(&buffer, home->common.bytes, 32);
    write_u32(&buffer, home->common_height);
    write_u64(&buffer, (uint64_t)home->other_used.ms);
    write_root(home->other, &buffer);
    own->sequence = record_put(own->store, RECORD_OTHER_CHAIN, RECORD_NO_KEY, buffer_view(&buffer));
}

// Checks that the skeletons of the saved other chain still exist. If an earlier release has run
// meanwhile, it has removed that chain but not RECORD_OTHER_CHAIN. Such a release removes the
// skeletons from the lowest one up, and may reuse their serial number.
static enum found has_its_skeletons(const struct sharechain *other, const struct hash256 *root)
{
    struct hash256 id;
    if (other->old_segments_count == 0 || !hash_equal(link_id(other, other->root), root))
        return FOUND_NO;
    uint32_t first = other->old_segments[other->old_segments_count - 1].above + 1;
    return other->pool->version >= 3 || first > other->root->height ? FOUND_YES
                                                                    : old_id(other, first, &id);
}

enum found root_load_other(struct sharechain *own, struct sharechain **result)
{
    struct chain_home *home = own->home;
    struct hash256 root, common;
    struct buffer value = BUFFER_ON_STACK(OTHER_SIZE_MAX);
    *result = nullptr;
    enum found found = record_get(own->store, RECORD_OTHER_CHAIN, RECORD_NO_KEY, &value);
    if (found != FOUND_YES)
        return found;
    struct reader reader = reader_init(value.data, value.size);
    struct sharechain *other = chain_new_beside(own);
    read_bytes(&reader, root.bytes, sizeof(root.bytes));
    other->trust.trusted_to = read_u32(&reader);
    read_bytes(&reader, common.bytes, sizeof(common.bytes));
    uint32_t common_height = read_u32(&reader);
    struct wall_time used = {(int64_t)read_u64(&reader)};
    found = restore_root(other, &reader);
    // If the node stopped just after a replacement, this record describes the own chain.
    if (found == FOUND_YES)
        found = chain_generation(other) == chain_generation(own) ? FOUND_NO
                                                                 : has_its_skeletons(other, &root);
    if (found != FOUND_YES) {
        sharechain_free_one(other);
        return found;
    }
    home->common = common;
    home->common_height = common_height;
    home->handed_to = 0;
    home->other_used = used;
    *result = other;
    return FOUND_YES;
}
