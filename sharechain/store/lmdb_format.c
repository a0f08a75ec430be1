// This file builds up in two steps: single pages, and the trees that they form. No number from the
// file is used before it is checked.
#include "sharechain/store/lmdb_format.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/store/sorted_map.h"

// The header repeats this number, as it cannot include lmdb.h.
// NOLINTNEXTLINE(misc-redundant-expression)
static_assert(LMDB_DAMAGED == MDB_CORRUPTED && sizeof(size_t) == 8, "LMDB's format differs");

// A page (MDB_page in LMDB's mdb.c) has a header, a slot with the offset of each node, free space,
// and the nodes without gaps.
#define HEADER_SIZE    16u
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

#define DIRECT_BYTES 4096u      // O_DIRECT needs whole blocks of the disk, in aligned memory
#define FOLIO_BYTES  (2u << 20) // the largest unit of the kernel's cache, with pages of 4 KB

enum content {
    CONTENT_RECORDS,
    CONTENT_TABLE_NAMES,
    CONTENT_FREE_PAGES, // keys are commit numbers in the machine's byte order
};

// What its parent states about a page.
struct page_ref {
    uint64_t number;
    enum content content;
    unsigned height;      // 1: a leaf
    struct lmdb_key low;  // no key is below it
    struct lmdb_key high; // all keys are below it
};

struct page_node {
    // A branch has only the key. The value is nullptr if it has its own pages.
    struct lmdb_item item;
    uint64_t page;        // the child of a branch, or the first page of such a value
    uint32_t pages_count; // of such a value, after find_value
};

// The keys of one leaf. A zeroed struct contains none.
struct leaf_span {
    bool is_set;
    uint8_t low[STORE_KEY_SIZE_MAX], high[STORE_KEY_SIZE_MAX], last[STORE_KEY_SIZE_MAX];
    size_t low_size, high_size; // 0: no limit
    size_t last_size;           // of the highest key that exists; 0: the tree is empty
};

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
    uint16_t number;
    memcpy(&number, bytes, sizeof number);
    return number;
}

static int compare_keys(enum content content, struct lmdb_key a, struct lmdb_key b)
{
    if (content != CONTENT_FREE_PAGES)
        return sorted_map_compare(a.bytes, a.size, b.bytes, b.size);
    uint64_t x = lmdb_number_at(a.bytes, 8), y = lmdb_number_at(b.bytes, 8);
    return (x > y) - (x < y);
}

// Reads only from the kernel's cache. A short read does not mean damage: the remaining bytes may
// not be cached, and Linux 5.9 and 5.10 may return 0 before the end of a file. File systems without
// RWF_NOWAIT refuse every such read.
static int read_at_once(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
{
    const struct iovec part = {out, size};
    return preadv2(pages->fd, &part, 1, (off_t)offset, RWF_NOWAIT) == (ssize_t)size ? 0 : EAGAIN;
}

static int read_waiting(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
{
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

// The kernel has the meta pages at hand even if the disk is gone, so this read bypasses its cache.
// Where that is not supported, an ordinary read must do.
static bool is_disk_readable(int fd)
{
    alignas(DIRECT_BYTES) uint8_t block[DIRECT_BYTES];
    char path[32];
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    int direct = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
    bool is_read = pread(direct >= 0 ? direct : fd, block, sizeof block, 0) > 0 || errno == EINVAL;
    if (direct >= 0)
        close(direct);
    return is_read;
}

static bool note_unreadable(struct lmdb_unreadable *unreadable, uint64_t number)
{
    for (size_t i = 0; i < unreadable->count; i++) {
        if (unreadable->numbers[i] == number)
            return true;
    }
    if (unreadable->count == LMDB_UNREADABLE_MAX)
        return false;
    unreadable->numbers[unreadable->count++] = number;
    return true;
}

int lmdb_pages_read(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
{
    if (pages->must_not_wait)
        return read_at_once(pages, offset, out, size);
    int result = read_waiting(pages, offset, out, size);
    if (result != EIO || pages->unreadable == nullptr || offset <= pages->size)
        return result;
    // The kernel may have read ahead into one large folio, which a bad sector fails as a whole.
    (void)posix_fadvise(pages->fd, (off_t)(offset / FOLIO_BYTES * FOLIO_BYTES), FOLIO_BYTES,
                        POSIX_FADV_DONTNEED);
    result = read_waiting(pages, offset, out, size);
    bool is_damage = result == EIO && is_disk_readable(pages->fd) &&
                     note_unreadable(pages->unreadable, offset / pages->size);
    return is_damage ? LMDB_DAMAGED : result;
}

static size_t count_nodes(const uint8_t *page)
{
    return (u16_at(page + PAGE_SLOTS_END) - HEADER_SIZE) / SLOT_SIZE;
}

static size_t offset_of(const uint8_t *page, size_t index)
{
    return u16_at(page + HEADER_SIZE + index * SLOT_SIZE);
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

static struct page_node node_at(const uint8_t *bytes, bool is_leaf)
{
    struct page_node node = {
        .item = {.key = bytes + NODE_HEADER_SIZE, .key_size = u16_at(bytes + NODE_KEY_SIZE)}};
    const uint8_t *remainder = node.item.key + node.item.key_size;
    if (!is_leaf) {
        node.page = lmdb_number_at(bytes, 4) | (uint64_t)u16_at(bytes + NODE_FLAGS) << 32;
        return node;
    }
    node.item.value_size = lmdb_number_at(bytes, 4);
    if (u16_at(bytes + NODE_FLAGS) == HAS_OWN_PAGES)
        node.page = lmdb_number_at(remainder, 8);
    else
        node.item.value = remainder;
    return node;
}

static struct page_node node_of(const uint8_t *page, size_t index)
{
    return node_at(page + offset_of(page, index), u16_at(page + PAGE_FLAGS) == IS_LEAF);
}

static struct lmdb_key key_of(const uint8_t *page, size_t index)
{
    const uint8_t *node = page + offset_of(page, index);
    return (struct lmdb_key){node + NODE_HEADER_SIZE, u16_at(node + NODE_KEY_SIZE)};
}

// The reference from a branch to a child. The keys are borrowed from the page and from `ref`.
static struct page_ref child_of(const uint8_t *page, const struct page_ref *ref, size_t index)
{
    return (struct page_ref){.number = node_of(page, index).page,
                             .content = ref->content,
                             .height = ref->height - 1,
                             .low = index == 0 ? ref->low : key_of(page, index),
                             .high = index + 1 == count_nodes(page) ? ref->high
                                                                    : key_of(page, index + 1)};
}

static bool has_valid_header(const uint8_t *page, size_t page_size, const struct page_ref *ref)
{
    size_t slots_end = u16_at(page + PAGE_SLOTS_END), nodes = u16_at(page + PAGE_NODES);
    return lmdb_number_at(page, 8) == ref->number &&
           u16_at(page + PAGE_FLAGS) == (ref->height == 1 ? IS_LEAF : IS_BRANCH) &&
           slots_end > HEADER_SIZE && slots_end % SLOT_SIZE == 0 && slots_end <= nodes &&
           nodes <= page_size;
}

// LMDB moves nodes within a page by their sizes, so they must fill their part of it exactly.
static bool has_valid_nodes(const uint8_t *page, size_t page_size, const struct page_ref *ref)
{
    size_t nodes = u16_at(page + PAGE_NODES), used = 0;
    for (size_t i = 0; i < count_nodes(page); i++) {
        size_t offset = offset_of(page, i);
        size_t size = node_size(page, page_size, offset, ref->height == 1);
        if (offset < nodes || size == 0)
            return false;
        size_t flags = u16_at(page + offset + NODE_FLAGS);
        if (ref->height == 1 &&
            (ref->content == CONTENT_TABLE_NAMES ? flags != IS_TABLE : flags > HAS_OWN_PAGES))
            return false;
        used += size;
    }
    return nodes + used == page_size;
}

// Keys must ascend, and lie within the bounds that the parent states. LMDB ignores the first key of
// a branch, so it may be anything.
static bool has_valid_keys(const uint8_t *page, const struct page_ref *ref)
{
    struct lmdb_key before = ref->low;
    for (size_t i = ref->height == 1 ? 0 : 1; i < count_nodes(page); i++) {
        struct lmdb_key key = key_of(page, i);
        if (key.size == 0 || key.size > STORE_KEY_SIZE_MAX ||
            (ref->content == CONTENT_FREE_PAGES && key.size != sizeof(uint64_t)))
            return false;
        int order = before.size == 0 ? -1 : compare_keys(ref->content, before, key);
        if (order > 0 || (order == 0 && i > 0))
            return false;
        before = key;
    }
    return before.size == 0 || ref->high.size == 0 ||
           compare_keys(ref->content, before, ref->high) < 0;
}

// The keys of a cached page are known to ascend, so its first and last one decide.
static bool is_within_bounds(const uint8_t *page, const struct page_ref *ref)
{
    size_t first = ref->height == 1 ? 0 : 1, count = count_nodes(page);
    if (first == count)
        return true;
    return (ref->low.size == 0 || compare_keys(ref->content, ref->low, key_of(page, first)) <= 0) &&
           (ref->high.size == 0 ||
            compare_keys(ref->content, key_of(page, count - 1), ref->high) < 0);
}

void lmdb_cache_reset(struct lmdb_cache *cache)
{
    memset(cache->numbers, 0, sizeof cache->numbers);
}

void lmdb_cache_clear(struct lmdb_cache *cache)
{
    free(cache->bytes);
    *cache = (struct lmdb_cache){.bytes = nullptr};
}

// A damaged branch may claim a page that another one has loaded, so the claim is checked each time.
static bool load_cached(const struct lmdb_pages *pages, const struct page_ref *ref, uint8_t *page)
{
    struct lmdb_cache *cache = pages->cache;
    size_t slot = 0;
    if (cache == nullptr)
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
        cache->bytes = memory_resize(nullptr, LMDB_CACHE_PAGES, pages->size);
        cache->page_size = pages->size;
    }
    size_t slot = 0;
    for (size_t i = 1; i < LMDB_CACHE_PAGES; i++)
        slot = cache->used[i] < cache->used[slot] ? i : slot;
    cache->numbers[slot] = number;
    cache->used[slot] = ++cache->uses;
    memcpy(cache->bytes + slot * pages->size, page, pages->size);
}

// Reads a page, and checks its header, the layout of its nodes and the order of its keys.
static int load_page(const struct lmdb_pages *pages, const struct page_ref *ref, uint8_t *page)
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
    if (is_valid && pages->cache != nullptr)
        add_to_cache(pages, ref->number, page);
    return is_valid ? 0 : LMDB_DAMAGED;
}

// Finds the next bytes that may be a node, from slot *index on. The free space in the middle of a
// page can contain slots and nodes that were removed, which must not return. The page header states
// both ends of that space. Either end suffices to recognise the nodes in use, so the search
// tolerates damage to one of them.
static bool guess_node(const struct lmdb_pages *pages, const uint8_t *page, size_t *index,
                       struct page_node *node)
{
    size_t slots_max = (pages->size - HEADER_SIZE) / (SLOT_SIZE + NODE_HEADER_SIZE);
    while (*index < slots_max) {
        size_t offset = offset_of(page, *index);
        bool is_slot = HEADER_SIZE + *index * SLOT_SIZE < u16_at(page + PAGE_SLOTS_END);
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

// Checks the header of a value that has its own pages, and sets pages_count.
static int find_value(const struct lmdb_pages *pages, struct page_node *node)
{
    uint8_t header[HEADER_SIZE];
    if (node->item.value != nullptr)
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
                    HEADER_SIZE + node->item.value_size <= node->pages_count * pages->size;
    return is_valid ? 0 : LMDB_DAMAGED;
}

// Reads a value that has its own pages into `space`. The extra byte gives an empty value an
// address.
static int read_value(const struct lmdb_pages *pages, struct page_node *node, struct buffer *space)
{
    int result = find_value(pages, node);
    if (result != 0 || node->item.value != nullptr)
        return result;
    buffer_reset(space);
    bool has_room = buffer_reserve(space, node->item.value_size + 1);
    assert(has_room); // the buffer has no limit
    node->item.value = space->data;
    return lmdb_pages_read(pages, node->page * pages->size + HEADER_SIZE, space->data,
                           node->item.value_size);
}

int lmdb_pages_search(const struct lmdb_pages *pages, uint64_t number, lmdb_visitor *visitor,
                      void *context)
{
    uint8_t *page = memory_resize(nullptr, 1, pages->size);
    struct page_node node;
    size_t index = 0;
    struct buffer value = buffer_init(SIZE_MAX);
    int result = lmdb_pages_read(pages, number * pages->size, page, pages->size);
    while (result == 0 && guess_node(pages, page, &index, &node)) {
        result = read_value(pages, &node, &value);
        if (result == LMDB_DAMAGED) // the guess was wrong, or the value is lost
            result = 0;
        else if (result == 0 && !visitor(context, &node.item))
            break;
    }
    buffer_clear(&value);
    free(page);
    return result;
}

struct walker {
    const struct lmdb_pages *pages;
    const struct lmdb_walk *walk;
    uint8_t *path;       // one page for each height
    struct buffer value; // the space for a value that has its own pages
    int result;
    bool is_over;
};

static struct page_ref root_of(const struct lmdb_snapshot *snapshot, unsigned tree)
{
    struct page_ref root = {.number = snapshot->trees[tree].root,
                            .height = snapshot->trees[tree].height};
    if (tree >= STORE_TABLES_COUNT)
        root.content = tree == LMDB_TREE_FREE ? CONTENT_FREE_PAGES : CONTENT_TABLE_NAMES;
    return root;
}

static int check_tree(const struct lmdb_snapshot *snapshot, unsigned tree)
{
    if (snapshot->error != 0)
        return snapshot->error;
    return snapshot->trees[tree].is_known ? 0 : LMDB_DAMAGED;
}

// In a leaf, the first node that is not below the key. In a branch, the child that may contain it.
static size_t seek(const uint8_t *page, const struct page_ref *ref, struct lmdb_key key)
{
    bool is_leaf = ref->height == 1;
    size_t low = is_leaf ? 0 : 1, high = count_nodes(page);
    while (low < high) {
        size_t middle = (low + high) / 2;
        struct lmdb_item item = node_of(page, middle).item;
        int order = compare_keys(ref->content, (struct lmdb_key){item.key, item.key_size}, key);
        if (order < 0 || (order == 0 && !is_leaf))
            low = middle + 1;
        else
            high = middle;
    }
    return is_leaf ? low : low - 1;
}

bool lmdb_pages_mark(const struct lmdb_pages *pages, uint8_t *marks, uint64_t first, uint64_t count)
{
    if (first < LMDB_META_PAGES || first >= pages->count || count > pages->count - first)
        return false;
    bool is_new = true;
    for (uint64_t number = first; number < first + count; number++) {
        is_new = is_new && (marks[number / 8] >> number % 8 & 1) == 0;
        marks[number / 8] |= (uint8_t)(1u << number % 8);
    }
    return is_new;
}

// Returns true if a step has succeeded. A failure ends the walk, except damage during a check or
// a copy of the whole file, which must find all that lies behind it.
static bool note(struct walker *walker, int result)
{
    if (result == 0)
        return true;
    const struct lmdb_walk *walk = walker->walk;
    walker->result = result;
    walker->is_over =
        result != LMDB_DAMAGED || (walk->marks == nullptr && walk->skipped == nullptr);
    if (walk->skipped != nullptr)
        ++*walk->skipped;
    return false;
}

// A page that two tables claim is read for both: the checksums show to which one it belongs.
static void mark(struct walker *walker, uint64_t first, uint64_t count)
{
    uint8_t *marks = walker->walk->marks;
    if (marks != nullptr && count > 0 && !lmdb_pages_mark(walker->pages, marks, first, count))
        walker->result = LMDB_DAMAGED;
}

static void visit(struct walker *walker, struct page_node node)
{
    if (!note(walker, read_value(walker->pages, &node, &walker->value)))
        return;
    mark(walker, node.page, node.pages_count);
    walker->is_over = !walker->walk->visitor(walker->walk->context, &node.item);
}

static bool is_behind_end(const struct walker *walker, const uint8_t *page,
                          const struct page_ref *ref, size_t index)
{
    if (walker->walk->end.size == 0 || (index == 0 && ref->height > 1)) // see has_valid_keys
        return false;
    struct lmdb_item item = node_of(page, index).item;
    const struct lmdb_key key = {item.key, item.key_size};
    return compare_keys(ref->content, key, walker->walk->end) >= 0;
}

// Each call is one height lower. NOLINTNEXTLINE(misc-no-recursion)
static void walk_page(struct walker *walker, const struct page_ref *ref, struct lmdb_key from)
{
    uint8_t *page = walker->path + (ref->height - 1) * walker->pages->size;
    if (!note(walker, load_page(walker->pages, ref, page)))
        return;
    mark(walker, ref->number, 1);
    size_t count = count_nodes(page);
    for (size_t i = from.size > 0 ? seek(page, ref, from) : 0; i < count && !walker->is_over; i++) {
        if (is_behind_end(walker, page, ref, i)) {
            walker->is_over = true;
        } else if (ref->height == 1) {
            visit(walker, node_of(page, i));
        } else {
            struct page_ref child = child_of(page, ref, i);
            walk_page(walker, &child, from);
            from.size = 0;
        }
    }
}

int lmdb_tree_walk(const struct lmdb_snapshot *snapshot, const struct lmdb_walk *walk)
{
    struct page_ref root = root_of(snapshot, walk->tree);
    struct walker walker = {
        .pages = &snapshot->pages, .walk = walk, .result = check_tree(snapshot, walk->tree)};
    if (walker.result != 0 || root.height == 0)
        return walker.result;
    walker.path = memory_resize(nullptr, root.height, snapshot->pages.size);
    walker.value = buffer_init(SIZE_MAX);
    walk_page(&walker, &root, walk->from);
    buffer_clear(&walker.value);
    free(walker.path);
    return walker.result;
}

static bool contains(const struct leaf_span *span, enum content content, struct lmdb_key key)
{
    const struct lmdb_key low = {span->low, span->low_size}, high = {span->high, span->high_size};
    if (!span->is_set || key.size == 0)
        return span->is_set && high.size == 0;
    return (low.size == 0 || compare_keys(content, low, key) <= 0) &&
           (high.size == 0 || compare_keys(content, key, high) < 0);
}

static size_t copy_key(struct lmdb_key key, uint8_t *out)
{
    if (key.size > 0)
        memcpy(out, key.bytes, key.size);
    return key.size;
}

static int check_leaf(const struct lmdb_pages *pages, const uint8_t *page,
                      const struct page_ref *ref, struct leaf_span *span)
{
    struct page_node node = {.page = 0};
    int result = 0;
    for (size_t i = 0; i < count_nodes(page) && result == 0; i++) {
        node = node_of(page, i);
        result = find_value(pages, &node);
    }
    span->low_size = copy_key(ref->low, span->low);
    span->high_size = copy_key(ref->high, span->high);
    span->last_size = copy_key((struct lmdb_key){node.item.key, node.item.key_size}, span->last);
    return result;
}

// Goes from a loaded branch to its child for the key, which it loads behind the branch. The two
// neighbours of the child are checked too, because LMDB merges pages after a removal.
static int descend(const struct lmdb_pages *pages, uint8_t *page, struct page_ref *ref,
                   struct lmdb_key key)
{
    size_t count = count_nodes(page);
    size_t index = key.size > 0 ? seek(page, ref, key) : count - 1;
    const size_t children[] = {index - 1, index + 1, index}; // index - 1 may wrap
    struct page_ref child = *ref;
    int result = 0;
    for (size_t i = 0; i < 3 && result == 0; i++) {
        if (children[i] >= count)
            continue;
        child = child_of(page, ref, children[i]);
        result = load_page(pages, &child, page + pages->size);
    }
    *ref = child;
    return result;
}

// Checks the pages that LMDB reads to put or remove this key (an empty key means the highest one):
// those from the root to the leaf, and their neighbours. The span remembers the leaf, so that
// further keys in it need no check.
static int check_path(const struct lmdb_snapshot *snapshot, unsigned tree, struct lmdb_key key,
                      struct leaf_span *span)
{
    const struct lmdb_pages *pages = &snapshot->pages;
    struct page_ref ref = root_of(snapshot, tree);
    int result = check_tree(snapshot, tree);
    if (result != 0 || contains(span, ref.content, key))
        return result;
    *span = (struct leaf_span){.is_set = true};
    if (ref.height == 0)
        return 0;
    uint8_t *path = memory_resize(nullptr, ref.height, pages->size), *page = path;
    result = load_page(pages, &ref, page);
    for (; result == 0 && ref.height > 1; page += pages->size)
        result = descend(pages, page, &ref, key);
    if (result == 0)
        result = check_leaf(pages, page, &ref, span);
    span->is_set = result == 0;
    free(path);
    return result;
}

int lmdb_tree_find_last(const struct lmdb_snapshot *snapshot, unsigned tree,
                        uint8_t key[STORE_KEY_SIZE_MAX], size_t *size)
{
    struct leaf_span span = {.is_set = false};
    int result = check_path(snapshot, tree, (struct lmdb_key){nullptr, 0}, &span);
    *size = copy_key((struct lmdb_key){span.last, result == 0 ? span.last_size : 0}, key);
    return result;
}

// A put first tries the end of its table (MDB_APPEND), so LMDB reads that path too.
int lmdb_tree_check_paths(const struct lmdb_snapshot *snapshot, const struct store_entry *first,
                          const struct store_entry *last)
{
    struct leaf_span spans[STORE_TABLES_COUNT] = {{.is_set = false}};
    int result = snapshot->is_damaged ? LMDB_DAMAGED : 0;
    for (const struct store_entry *entry = first; result == 0; entry = entry->next) {
        struct leaf_span *span = &spans[entry->table];
        const struct lmdb_key key = {entry->bytes, entry->key_size};
        if (!span->is_set)
            result = check_path(snapshot, entry->table, (struct lmdb_key){nullptr, 0}, span);
        if (result == 0)
            result = check_path(snapshot, entry->table, key, span);
        if (entry == last)
            break;
    }
    return result;
}

const char *lmdb_table_name(enum store_table table)
{
    static const char *const names[STORE_TABLES_COUNT] = {
        [STORE_META] = "meta",           [STORE_HEADERS] = "headers",
        [STORE_SHARES] = "shares",       [STORE_BODIES] = "bodies",
        [STORE_BLOCKS] = "blocks",       [STORE_WORKERS] = "workers",
        [STORE_SKELETONS] = "skeletons", [STORE_OLD_LINKS] = "old_links",
    };
    return names[table];
}
