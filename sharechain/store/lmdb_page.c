#include "sharechain/store/lmdb_page.h"

#include <errno.h>
#include <lmdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/store/sorted_map.h"

// The header repeats this number, as it cannot include lmdb.h.
// NOLINTNEXTLINE(misc-redundant-expression)
_Static_assert(LMDB_DAMAGED == MDB_CORRUPTED && sizeof(size_t) == 8, "LMDB's format differs");

// A page (MDB_page in LMDB's mdb.c) has a header, a slot with the offset of each node, free space,
// and the nodes without gaps.
#define PAGE_FLAGS     10
#define PAGE_SLOTS_END 12
#define PAGE_NODES     14
#define PAGE_COUNT     12 // in place of these two, in the first page of a large value
#define SLOT_SIZE      2
#define IS_BRANCH      1
#define IS_LEAF        2
#define IS_OVERFLOW    4
// A node (MDB_node) has a header, the key, and the value or the number of its first page. In a
// branch, size and flags together are the number of the child.
#define NODE_FLAGS       4
#define NODE_KEY_SIZE    6
#define NODE_HEADER_SIZE 8
#define HAS_OWN_PAGES    1
#define IS_TABLE         2

uint64_t lmdb_number_at(const uint8_t *bytes, size_t size)
{
    union {
        uint16_t u16;
        uint32_t u32;
        uint64_t u64;
    } number = {.u64 = 0};
    memcpy(&number, bytes, size);
    if (size == sizeof number.u16)
        return number.u16;
    return size == sizeof number.u32 ? number.u32 : number.u64;
}

static size_t u16_at(const uint8_t *bytes)
{
    return lmdb_number_at(bytes, 2);
}

int lmdb_key_compare(enum lmdb_content content, struct lmdb_key a, struct lmdb_key b)
{
    if (content != LMDB_FREE_PAGES)
        return sorted_map_compare(a.bytes, a.size, b.bytes, b.size);
    uint64_t x = lmdb_number_at(a.bytes, 8), y = lmdb_number_at(b.bytes, 8);
    return (x > y) - (x < y);
}

// A short result proves no damage: the rest may not be cached, and Linux 5.9 and 5.10 may return 0
// before the end of a file. File systems without the flag refuse every such read.
static int read_at_once(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
{
    const struct iovec part = {out, size};
    return preadv2(pages->fd, &part, 1, (off_t)offset, RWF_NOWAIT) == (ssize_t)size ? 0 : EAGAIN;
}

int lmdb_pages_read(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
{
    if (pages->must_not_wait)
        return read_at_once(pages, offset, out, size);
    for (size_t done = 0; done < size;) {
        ssize_t count = pread(pages->fd, (char *)out + done, size - done, (off_t)(offset + done));
        if (count == 0)
            return LMDB_DAMAGED;
        if (count < 0 && errno != EINTR)
            return errno;
        done += count < 0 ? 0 : (size_t)count;
    }
    return 0;
}

size_t lmdb_page_count(const uint8_t *page)
{
    return (u16_at(page + PAGE_SLOTS_END) - LMDB_HEADER_SIZE) / SLOT_SIZE;
}

static size_t offset_of(const uint8_t *page, size_t index)
{
    return u16_at(page + LMDB_HEADER_SIZE + index * SLOT_SIZE);
}

// The bytes of the node at this offset; 0 if it does not lie within the page.
static size_t node_size(const uint8_t *page, size_t page_size, size_t offset, bool is_leaf)
{
    if (offset % 2 != 0 || offset + NODE_HEADER_SIZE > page_size)
        return 0;
    const uint8_t *node = page + offset;
    size_t size = NODE_HEADER_SIZE + u16_at(node + NODE_KEY_SIZE);
    if (is_leaf)
        size += u16_at(node + NODE_FLAGS) == HAS_OWN_PAGES ? 8 : lmdb_number_at(node, 4);
    size += size % 2;
    return offset + size <= page_size ? size : 0;
}

static struct lmdb_node node_at(const uint8_t *bytes, bool is_leaf)
{
    struct lmdb_node node = {
        .item = {.key = bytes + NODE_HEADER_SIZE, .key_size = u16_at(bytes + NODE_KEY_SIZE)}};
    const uint8_t *rest = node.item.key + node.item.key_size;
    if (!is_leaf) {
        node.page = lmdb_number_at(bytes, 4) | (uint64_t)u16_at(bytes + NODE_FLAGS) << 32;
        return node;
    }
    node.item.value_size = lmdb_number_at(bytes, 4);
    if (u16_at(bytes + NODE_FLAGS) == HAS_OWN_PAGES)
        node.page = lmdb_number_at(rest, 8);
    else
        node.item.value = rest;
    return node;
}

struct lmdb_node lmdb_page_node(const uint8_t *page, size_t index)
{
    return node_at(page + offset_of(page, index), u16_at(page + PAGE_FLAGS) == IS_LEAF);
}

static struct lmdb_key key_of(const uint8_t *page, size_t index)
{
    const uint8_t *node = page + offset_of(page, index);
    return (struct lmdb_key){node + NODE_HEADER_SIZE, u16_at(node + NODE_KEY_SIZE)};
}

struct lmdb_page_ref lmdb_page_child(const uint8_t *page, const struct lmdb_page_ref *ref,
                                     size_t index)
{
    return (struct lmdb_page_ref){
        .number = lmdb_page_node(page, index).page,
        .content = ref->content,
        .height = ref->height - 1,
        .low = index == 0 ? ref->low : key_of(page, index),
        .high = index + 1 == lmdb_page_count(page) ? ref->high : key_of(page, index + 1)};
}

static bool has_valid_header(const uint8_t *page, size_t page_size, const struct lmdb_page_ref *ref)
{
    size_t slots_end = u16_at(page + PAGE_SLOTS_END), nodes = u16_at(page + PAGE_NODES);
    return lmdb_number_at(page, 8) == ref->number &&
           u16_at(page + PAGE_FLAGS) == (ref->height == 1 ? IS_LEAF : IS_BRANCH) &&
           slots_end > LMDB_HEADER_SIZE && slots_end % SLOT_SIZE == 0 && slots_end <= nodes &&
           nodes <= page_size;
}

static bool has_valid_nodes(const uint8_t *page, size_t page_size, const struct lmdb_page_ref *ref)
{
    size_t nodes = u16_at(page + PAGE_NODES), used = 0;
    for (size_t i = 0; i < lmdb_page_count(page); i++) {
        size_t offset = offset_of(page, i);
        size_t size = node_size(page, page_size, offset, ref->height == 1);
        if (offset < nodes || size == 0)
            return false;
        size_t flags = u16_at(page + offset + NODE_FLAGS);
        if (ref->height == 1 &&
            (ref->content == LMDB_TABLE_NAMES ? flags != IS_TABLE : flags > HAS_OWN_PAGES))
            return false;
        used += size;
    }
    return nodes + used == page_size;
}

// The first key of a branch has no meaning.
static bool has_valid_keys(const uint8_t *page, const struct lmdb_page_ref *ref)
{
    struct lmdb_key before = ref->low;
    for (size_t i = ref->height == 1 ? 0 : 1; i < lmdb_page_count(page); i++) {
        struct lmdb_key key = key_of(page, i);
        if (key.size == 0 || key.size > STORE_KEY_SIZE_MAX ||
            (ref->content == LMDB_FREE_PAGES && key.size != sizeof(uint64_t)))
            return false;
        int order = before.size == 0 ? -1 : lmdb_key_compare(ref->content, before, key);
        if (order > 0 || (order == 0 && i > 0))
            return false;
        before = key;
    }
    return before.size == 0 || ref->high.size == 0 ||
           lmdb_key_compare(ref->content, before, ref->high) < 0;
}

// Of a page whose keys are in order.
static bool is_within_bounds(const uint8_t *page, const struct lmdb_page_ref *ref)
{
    size_t first = ref->height == 1 ? 0 : 1, count = lmdb_page_count(page);
    if (first == count)
        return true;
    return (ref->low.size == 0 ||
            lmdb_key_compare(ref->content, ref->low, key_of(page, first)) <= 0) &&
           (ref->high.size == 0 ||
            lmdb_key_compare(ref->content, key_of(page, count - 1), ref->high) < 0);
}

void lmdb_cache_reset(struct lmdb_cache *cache)
{
    memset(cache->numbers, 0, sizeof cache->numbers);
}

void lmdb_cache_clear(struct lmdb_cache *cache)
{
    free(cache->bytes);
    *cache = (struct lmdb_cache){.bytes = NULL};
}

// A damaged branch may claim a page that another one has loaded, so the claim is checked each time.
static bool load_cached(const struct lmdb_pages *pages, const struct lmdb_page_ref *ref,
                        uint8_t *page)
{
    struct lmdb_cache *cache = pages->cache;
    size_t slot = 0;
    if (cache == NULL)
        return false;
    while (slot < LMDB_CACHE_PAGES && cache->numbers[slot] != ref->number)
        slot++;
    if (slot == LMDB_CACHE_PAGES)
        return false;
    cache->used[slot] = ++cache->uses;
    memcpy(page, cache->bytes + slot * pages->size, pages->size);
    return has_valid_header(page, pages->size, ref) && is_within_bounds(page, ref);
}

// Replaces the page that was used longest ago, so that leaves do not displace the path to them.
static void add_to_cache(const struct lmdb_pages *pages, uint64_t number, const uint8_t *page)
{
    struct lmdb_cache *cache = pages->cache;
    if (cache->page_size != pages->size) {
        lmdb_cache_clear(cache);
        cache->bytes = memory_resize(NULL, LMDB_CACHE_PAGES, pages->size);
        cache->page_size = pages->size;
    }
    size_t slot = 0;
    for (size_t i = 1; i < LMDB_CACHE_PAGES; i++)
        slot = cache->used[i] < cache->used[slot] ? i : slot;
    cache->numbers[slot] = number;
    cache->used[slot] = ++cache->uses;
    memcpy(cache->bytes + slot * pages->size, page, pages->size);
}

int lmdb_page_load(const struct lmdb_pages *pages, const struct lmdb_page_ref *ref, uint8_t *page)
{
    if (ref->number < LMDB_META_PAGES || ref->number >= pages->count)
        return LMDB_DAMAGED;
    if (load_cached(pages, ref, page))
        return 0;
    int result = lmdb_pages_read(pages, ref->number * pages->size, page, pages->size);
    if (result != 0)
        return result;
    bool is_valid = has_valid_header(page, pages->size, ref) &&
                    has_valid_nodes(page, pages->size, ref) && has_valid_keys(page, ref);
    if (is_valid && pages->cache != NULL)
        add_to_cache(pages, ref->number, page);
    return is_valid ? 0 : LMDB_DAMAGED;
}

// Free space can contain slots and nodes that were removed. Either end of it suffices to exclude
// them, so one of the two may be damaged.
bool lmdb_page_guess_node(const struct lmdb_pages *pages, const uint8_t *page, size_t *index,
                          struct lmdb_node *node)
{
    size_t slots_max = (pages->size - LMDB_HEADER_SIZE) / (SLOT_SIZE + NODE_HEADER_SIZE);
    while (*index < slots_max) {
        size_t offset = offset_of(page, *index);
        bool is_slot = LMDB_HEADER_SIZE + *index * SLOT_SIZE < u16_at(page + PAGE_SLOTS_END);
        ++*index;
        if ((!is_slot && offset < u16_at(page + PAGE_NODES)) ||
            node_size(page, pages->size, offset, true) == 0)
            continue;
        *node = node_at(page + offset, true);
        if (node->item.key_size >= 1 && node->item.key_size <= STORE_KEY_SIZE_MAX)
            return true;
    }
    return false;
}

int lmdb_node_find_value(const struct lmdb_pages *pages, struct lmdb_node *node)
{
    uint8_t header[LMDB_HEADER_SIZE];
    if (node->item.value != NULL)
        return 0;
    if (node->page < LMDB_META_PAGES || node->page >= pages->count)
        return LMDB_DAMAGED;
    int result = lmdb_pages_read(pages, node->page * pages->size, header, sizeof header);
    if (result != 0)
        return result;
    node->pages_count = (uint32_t)lmdb_number_at(header + PAGE_COUNT, 4);
    bool is_valid = lmdb_number_at(header, 8) == node->page &&
                    u16_at(header + PAGE_FLAGS) == IS_OVERFLOW &&
                    node->page + node->pages_count <= pages->count &&
                    LMDB_HEADER_SIZE + node->item.value_size <= node->pages_count * pages->size;
    return is_valid ? 0 : LMDB_DAMAGED;
}

int lmdb_node_read_value(const struct lmdb_pages *pages, struct lmdb_node *node,
                         struct buffer *space)
{
    int result = lmdb_node_find_value(pages, node);
    if (result != 0 || node->item.value != NULL)
        return result;
    buffer_reset(space);
    if (!buffer_reserve(space, node->item.value_size + 1))
        return ENOMEM;
    node->item.value = space->data;
    return lmdb_pages_read(pages, node->page * pages->size + LMDB_HEADER_SIZE, space->data,
                           node->item.value_size);
}
