// The records of coin headers and of their index.
//
// RECORD_HEADER: be32 height || id -> header || u32 median_time, period_bits, period_time,
// usual_bits || chainwork, little-endian without its highest zero bytes. A record thus restores its
// node without any ancestor. Older releases wrote only the header; load.c completes those.
//
// From height U on, where fast blocks begin, the value is u32 U || the fields above || a zero byte.
// That byte identifies the format, because the chainwork never ends in a zero byte. U stands first
// so that a release without fast blocks refuses the record instead of misreading it. On a branch
// that stays slow, STAYS_SLOW takes the place of U.
//
// RECORD_HEADER_INDEX: be32 number -> a page of the index.
#include "sharechain/headers/state.h"

#define RECORD_SIZE_MAX (4 + HEADER_SIZE + 4 * 4 + 32 + 1)
#define PACE_MARK       0
#define STAYS_SLOW      UINT32_MAX
#define PAGE_KEY_SIZE   4

void header_chain_use_store(struct header_chain *chain, struct store *store)
{
    chain->store = store;
}

void header_store_key(const struct header_ref *ref, uint8_t key[HEADER_KEY_SIZE])
{
    struct buffer buffer = buffer_init_fixed(key, HEADER_KEY_SIZE);
    write_u32_be(&buffer, (uint32_t)ref->height);
    write_bytes(&buffer, ref->id.bytes, sizeof(ref->id.bytes));
}

void header_store_put(const struct header_chain *chain, const struct header_node *node)
{
    if (chain->store == nullptr || chain->is_restoring)
        return;
    uint8_t key[HEADER_KEY_SIZE], bytes[RECORD_SIZE_MAX], work[32];
    struct header_ref ref = header_ref_of(node);
    header_store_key(&ref, key);
    u256_to_bytes_le(&node->chainwork, work);
    struct buffer record = buffer_init_fixed(bytes, sizeof(bytes));
    bool has_pace = pace_is_set(node->pace);
    if (has_pace)
        write_u32(&record, node->pace.stays_slow ? STAYS_SLOW : (uint32_t)node->pace.fast_above);
    write_bytes(&record, node->bytes, HEADER_SIZE);
    write_u32(&record, node->median_time);
    write_u32(&record, node->period_bits);
    write_u32(&record, node->period_time);
    write_u32(&record, node->usual_bits);
    write_bytes(&record, work, (u256_bit_length(&node->chainwork) + 7) / 8);
    if (has_pace)
        write_u8(&record, PACE_MARK);
    record_put(chain->store, RECORD_HEADER, (struct bytes_view){key, sizeof(key)},
               buffer_view(&record));
}

enum header_form header_store_parse(const struct header_chain *chain, struct bytes_view record,
                                    struct header_node *node)
{
    bool has_pace = record.size > HEADER_SIZE && record.data[record.size - 1] == PACE_MARK;
    struct reader reader = reader_init(record.data, record.size - has_pace);
    uint8_t work[32] = {};
    uint32_t u = has_pace ? read_u32(&reader) : 0;
    node->pace = (struct pace){u == STAYS_SLOW ? 0 : u, u == STAYS_SLOW};
    read_bytes(&reader, node->bytes, HEADER_SIZE);
    if (reader.failed)
        return HEADER_FORM_NONE;
    node->median_time = read_u32(&reader);
    node->period_bits = read_u32(&reader);
    node->period_time = read_u32(&reader);
    node->usual_bits = read_u32(&reader);
    if (reader.failed || reader.left > sizeof(work))
        return HEADER_FORM_BARE;
    read_bytes(&reader, work, reader.left);
    node->chainwork = u256_from_bytes_le(work);
    // The median time never falls along a branch, so it shows whether a header is from U on.
    return has_pace == has_reached_fast_time(chain->pool->chain, node->median_time)
               ? HEADER_FORM_WHOLE
               : HEADER_FORM_OUTDATED;
}

// Returns false unless it is a whole record of this header.
static bool decode(const struct header_chain *chain, const struct header_ref *ref,
                   struct bytes_view record, struct header_node *node)
{
    *node = (struct header_node){.height = ref->height};
    if (header_store_parse(chain, record, node) != HEADER_FORM_WHOLE)
        return false;
    struct header header = header_decode(node->bytes);
    node->id = header_id(node->bytes);
    node->time = header.time;
    node->bits = header.bits;
    node->child_subsidy = chain_subsidy(chain->pool->chain, node->pace, ref->height + 1);
    return hash_equal(&node->id, &ref->id);
}

static void note_lost(const struct header_chain *chain, const struct header_ref *ref)
{
    header_index_set_lost(chain->index, ref);
    chain->cache->lost = ref->id;
    if (chain->cache->has_lost)
        return;
    chain->cache->has_lost = true;
    log_event(chain->env->log, LOG_WARN, "sharechain",
              "stored coin header is damaged, fetching it again", LOG_I64("height", ref->height));
}

enum found header_store_get(const struct header_chain *chain, const struct header_ref *ref,
                            struct header_node *node)
{
    if (chain->store == nullptr)
        return FOUND_NO;
    uint8_t key[HEADER_KEY_SIZE], bytes[RECORD_SIZE_MAX];
    enum found found = FOUND_NO;
    header_store_key(ref, key);
    struct buffer record = buffer_init_fixed(bytes, sizeof(bytes));
    if (!header_index_is_lost(chain->index, ref))
        found =
            record_get(chain->store, RECORD_HEADER, (struct bytes_view){key, sizeof(key)}, &record);
    if (found == FOUND_YES && (record.failed || !decode(chain, ref, buffer_view(&record), node)))
        found = FOUND_NO;
    if (found == FOUND_NO)
        note_lost(chain, ref);
    return found;
}

struct best_walk {
    const struct header_chain *chain;
    int64_t next, end;
    struct buffer *out;
};

static bool visit_best(void *context, struct bytes_view key, struct bytes_view value)
{
    struct best_walk *walk = context;
    struct reader reader = reader_init(key.data, key.size);
    struct header_ref ref = {.height = read_u32_be(&reader)};
    struct header_node node;
    read_bytes(&reader, ref.id.bytes, sizeof(ref.id.bytes));
    if (!header_index_is_best(walk->chain->index, &ref) || !decode(walk->chain, &ref, value, &node))
        return true;
    if (ref.height > walk->next) { // a gap: the parent of this header is missing
        note_lost(walk->chain, &(struct header_ref){ref.height - 1, header_prev_of(node.bytes)});
        return false;
    }
    write_bytes(walk->out, node.bytes, HEADER_SIZE);
    return ++walk->next < walk->end;
}

enum found header_store_read_best(const struct header_chain *chain, int64_t height, size_t count,
                                  struct buffer *out)
{
    if (count == 0 || chain->store == nullptr)
        return found_if(count == 0);
    uint8_t key[HEADER_KEY_SIZE];
    struct best_walk walk = {chain, height, height + (int64_t)count, out};
    header_store_key(&(struct header_ref){.height = height}, key);
    const struct record_walk records = {
        .kind = RECORD_HEADER, .from = {key, sizeof(key)}, .visitor = visit_best, .context = &walk};
    if (record_each(chain->store, &records) == FOUND_LATER)
        return FOUND_LATER;
    return found_if(walk.next == walk.end);
}

static void make_page_key(uint32_t number, uint8_t key[PAGE_KEY_SIZE])
{
    struct buffer buffer = buffer_init_fixed(key, PAGE_KEY_SIZE);
    write_u32_be(&buffer, number);
}

void header_store_save_index(struct header_chain *chain)
{
    if (chain->store == nullptr || chain->unmarked.height != 0)
        return;
    uint8_t key[PAGE_KEY_SIZE];
    uint32_t number;
    struct buffer page = buffer_init(SIZE_MAX);
    while (header_index_take_changed(chain->index, header_recent_height(chain), &number, &page)) {
        make_page_key(number, key);
        record_put(chain->store, RECORD_HEADER_INDEX, (struct bytes_view){key, sizeof(key)},
                   buffer_view(&page));
        buffer_reset(&page);
    }
    buffer_clear(&page);
}

bool header_store_load_index(struct header_chain *chain, uint32_t *pages_count)
{
    enum found found;
    struct buffer page = buffer_init(SIZE_MAX);
    for (*pages_count = 0;; ++*pages_count) {
        uint8_t key[PAGE_KEY_SIZE];
        make_page_key(*pages_count, key);
        buffer_reset(&page);
        found = record_get(chain->store, RECORD_HEADER_INDEX, (struct bytes_view){key, sizeof(key)},
                           &page);
        if (found != FOUND_YES ||
            !header_index_restore(chain->index, *pages_count, buffer_view(&page)))
            break;
    }
    buffer_clear(&page);
    return found != FOUND_LATER;
}
