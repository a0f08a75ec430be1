// Saves and restores the root, the oldest complete link. After a restart it is rebuilt from its
// skeleton. The same record names the generation of the chain's records, so that one put replaces a
// chain.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/retarget.h"
#include "sharechain/state.h"

#define UNUSED_SIZE   5 // earlier releases have the state of trust there
#define ROOT_SIZE_MAX (4 + 32 + 4 + 32 + UNUSED_SIZE + 4 + 4 + OLD_SEGMENTS_MAX * 8 + 4 + 4)

static const char root_key[] = "root";

void root_save(struct sharechain *chain)
{
    uint8_t bytes[ROOT_SIZE_MAX];
    uint8_t work[32];
    struct buffer buffer;
    buffer_init_fixed(&buffer, bytes, sizeof(bytes));
    u256_to_bytes_le(&chain->root->work, work);
    write_u32(&buffer, chain->root->height);
    write_bytes(&buffer, work, sizeof(work));
    write_u32(&buffer, chain->below->time);
    write_bytes(&buffer, chain->root->tip->id.bytes, 32);
    write_bytes(&buffer, (uint8_t[UNUSED_SIZE]){0}, UNUSED_SIZE);
    write_u32(&buffer, chain->home->serial_last);
    write_u32(&buffer, (uint32_t)chain->old_segments_count);
    for (size_t i = 0; i < chain->old_segments_count; i++) {
        write_u32(&buffer, chain->old_segments[i].above);
        write_u32(&buffer, chain->old_segments[i].serial);
    }
    write_u32(&buffer, (uint32_t)(chain->last_record >> GENERATION_SHIFT));
    write_u32(&buffer, chain->root->child_bits);
    chain->sequence =
        store_put(chain->store, STORE_META, root_key, sizeof(root_key) - 1, bytes, buffer.size);
}

// Builds the root's entry and link from its skeleton.
static bool root_fill(struct sharechain *chain, const struct root_spec *spec, struct link *link,
                      struct entry *entry)
{
    struct header header;
    const struct share_info *info = &spec->skeleton.info;
    header_decode(spec->skeleton.header, &header);
    header_id(spec->skeleton.header, &entry->id);
    entry->prev = header_chain_recall(chain->headers, &header.prev);
    entry->anchor = chain->below;
    entry->link = link;
    entry->grain_shift = info->grain_shift;
    entry->loose_index = LOOSE_NONE;
    link->entry = entry;
    link->tip = spec->tip;
    link->height = info->link_height;
    link->time = info->time;
    link->bits = info->link_bits;
    link->work = spec->work;
    struct u256 target;
    if (entry->prev == NULL || link->tip == NULL || link->height != spec->height ||
        !target_expand(link->bits, &target))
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
        .skip_tip_min = root->tip->height,
        .height = root->height - 1,
        .time = anchor_time,
    };
}

bool root_make(struct sharechain *chain, const struct root_spec *spec)
{
    struct link *link = memory_new(1, sizeof(*link));
    struct entry *entry = memory_new(1, sizeof(*entry));
    if (!root_fill(chain, spec, link, entry)) {
        free(link);
        free(entry);
        return false;
    }
    links_append(chain, link);
    entry_set_scripts(chain, entry, &spec->skeleton.info);
    link->skip_tip_min = link->tip->height;
    map_set(chain->entries, &entry->id, entry);
    chain->root = link;
    best_reset(chain);
    root_set_below(chain, spec->anchor_time);
    chain->trust.whole_from = link->height + history_margin(chain->pool);
    chain->trust.early = map_new(chain->env);
    return true;
}

static bool read_root(struct sharechain *chain, const struct buffer *value, struct root_spec *spec)
{
    struct reader reader = reader_init(value->data, value->size);
    uint8_t work[32];
    struct hash256 tip;
    spec->height = read_u32(&reader);
    read_bytes(&reader, work, sizeof(work));
    spec->work = u256_from_bytes_le(work);
    spec->anchor_time = read_u32(&reader);
    read_bytes(&reader, tip.bytes, sizeof(tip.bytes));
    spec->tip = header_chain_recall(chain->headers, &tip);
    read_view(&reader, UNUSED_SIZE);
    chain->home->serial_last = read_u32(&reader);
    uint32_t count = read_u32(&reader);
    if (reader.failed || count > OLD_SEGMENTS_MAX)
        return false;
    for (uint32_t i = 0; i < count; i++) {
        chain->old_segments[i].above = read_u32(&reader);
        chain->old_segments[i].serial = read_u32(&reader);
    }
    chain->old_segments_count = count;
    if (reader.left > 0) { // not in earlier releases
        chain->home->generation_last = read_u32(&reader);
        chain->last_record = (uint64_t)chain->home->generation_last << GENERATION_SHIFT;
        spec->child_bits = read_u32(&reader);
    }
    return reader_is_done(&reader);
}

bool root_load(struct sharechain *chain)
{
    uint8_t bytes[ROOT_SIZE_MAX];
    uint8_t skeleton[SKELETON_SIZE_MAX];
    struct buffer value, old;
    struct root_spec spec = {0};
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    if (!store_get(chain->store, STORE_META, root_key, sizeof(root_key) - 1, &value))
        return true; // the chain starts at link 0
    buffer_init_fixed(&old, skeleton, sizeof(skeleton));
    if (!read_root(chain, &value, &spec))
        return false;
    return spec.height == 0 ||
           (sharechain_proof_get(chain, old_serial(chain, spec.height), spec.height, &old) &&
            skeleton_decode(chain->pool, skeleton, old.size, &spec.skeleton) &&
            root_make(chain, &spec));
}
