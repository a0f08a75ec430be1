// This file builds up in three steps: single pages, the trees that they form, and the meta pages
// that lead to the trees of the last commit. No number from the file is used before it is checked.
#include "sharechain/store/lmdb_format.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <lmdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/store/sorted_map.h"

// The header repeats this number, as it cannot include lmdb.h.
// NOLINTNEXTLINE(misc-redundant-expression)
_Static_assert(LMDB_DAMAGED == MDB_CORRUPTED && sizeof(size_t) == 8, "LMDB's format differs");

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

// A meta page (MDB_meta in LMDB's mdb.c), from the start of the page.
#define META_FLAGS     10
#define META_MAGIC     16
#define META_VERSION   20
#define META_FREE      40 // a tree; its first four bytes are the size of a page
#define META_NAMES     88 // a tree
#define META_LAST_PAGE 136
#define META_COMMIT    144
#define META_SIZE      152
#define IS_META        8
#define MAGIC          0xbeefc0deu
// In other formats.
#define META_MAGIC_OF_32_BITS 12
#define META_MAGIC_OF_1_0     24
// The description of a tree (MDB_db).
#define TREE_FLAGS   4
#define TREE_HEIGHT  6
#define TREE_PAGES   8 // three counts: branches, leaves, large values
#define TREE_ENTRIES 32
#define TREE_ROOT    40
#define TREE_SIZE    48
#define HEIGHT_MAX   32
// The flags of the tree of free pages are MDB_INTEGERKEY, and those that the file was created with.
#define INTEGER_KEY 0x0008u
#define NO_SUBDIR   0x4000u

#define PAGE_SIZE_MIN 4096u
#define PAGE_SIZE_MAX 32768u
// The file may end before its last page, if one commit allocated and freed the last ones.
#define UNWRITTEN_PAGES_MAX 65536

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
    struct lmdb_item item; // of a branch: only the key. The value is NULL if it has its own pages
    uint64_t page;         // the child of a branch, or the first page of such a value
    uint32_t pages_count;  // of such a value, after find_value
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

// A short result proves no damage: the rest may not be cached, and Linux 5.9 and 5.10 may return 0
// before the end of a file. File systems without the flag refuse every such read.
static int read_at_once(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
{
    const struct iovec part = {out, size};
    return preadv2(pages->fd, &part, 1, (off_t)offset, RWF_NOWAIT) == (ssize_t)size ? 0 : EAGAIN;
}

// A file that ends before the last byte is damaged.
static int read_file(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size)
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
    *cache = (struct lmdb_cache){.bytes = NULL};
}

// A damaged branch may claim a page that another one has loaded, so the claim is checked each time.
static bool load_cached(const struct lmdb_pages *pages, const struct page_ref *ref, uint8_t *page)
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

// Reads a page, and checks its header, the layout of its nodes and the order of its keys.
static int load_page(const struct lmdb_pages *pages, const struct page_ref *ref, uint8_t *page)
{
    if (ref->number < LMDB_META_PAGES || ref->number >= pages->count)
        return LMDB_DAMAGED;
    if (load_cached(pages, ref, page))
        return 0;
    int result = read_file(pages, ref->number * pages->size, page, pages->size);
    if (result != 0)
        return result;
    bool is_valid = has_valid_header(page, pages->size, ref) &&
                    has_valid_nodes(page, pages->size, ref) && has_valid_keys(page, ref);
    if (is_valid && pages->cache != NULL)
        add_to_cache(pages, ref->number, page);
    return is_valid ? 0 : LMDB_DAMAGED;
}

// Finds the next bytes that may be a node, from slot *index on. The free space in the middle of a
// page can contain slots and nodes that were removed, which must not return. The header states both
// ends of that space, and either one excludes them, so one of the two may be damaged.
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
    if (node->item.value != NULL)
        return 0;
    if (node->page < LMDB_META_PAGES || node->page >= pages->count)
        return LMDB_DAMAGED;
    int result = read_file(pages, node->page * pages->size, header, sizeof header);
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
    if (result != 0 || node->item.value != NULL)
        return result;
    buffer_reset(space);
    bool has_room = buffer_reserve(space, node->item.value_size + 1);
    assert(has_room); // the buffer has no limit
    node->item.value = space->data;
    return read_file(pages, node->page * pages->size + HEADER_SIZE, space->data,
                     node->item.value_size);
}

int lmdb_pages_search(const struct lmdb_pages *pages, uint64_t number, lmdb_visitor *visitor,
                      void *context)
{
    uint8_t *page = memory_resize(NULL, 1, pages->size);
    struct buffer value;
    struct page_node node;
    size_t index = 0;
    buffer_init(&value, SIZE_MAX);
    int result = read_file(pages, number * pages->size, page, pages->size);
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

// Returns true if a step has succeeded. A failure ends the walk, except damage during a check of
// the whole file, which must find all that lies behind it.
static bool note(struct walker *walker, int result)
{
    if (result == 0)
        return true;
    walker->result = result;
    walker->is_over = result != LMDB_DAMAGED || walker->walk->marks == NULL;
    return false;
}

// A page that two tables claim is read for both: the checksums show to which one it belongs.
static void mark(struct walker *walker, uint64_t first, uint64_t count)
{
    uint8_t *marks = walker->walk->marks;
    if (marks != NULL && count > 0 && !lmdb_pages_mark(walker->pages, marks, first, count))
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
    walker.path = memory_resize(NULL, root.height, snapshot->pages.size);
    buffer_init(&walker.value, SIZE_MAX);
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

// Checks the pages that LMDB reads to put or remove this key (none: the highest): those from the
// root to the leaf, and their neighbours. The span remembers the leaf, so that further keys in it
// need no check.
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
    uint8_t *path = memory_resize(NULL, ref.height, pages->size), *page = path;
    result = load_page(pages, &ref, page);
    for (; result == 0 && ref.height > 1; page += pages->size)
        result = descend(pages, page, &ref, key);
    if (result == 0)
        result = check_leaf(pages, page, &ref, span);
    span->is_set = result == 0;
    free(path);
    return result;
}

// A put first tries the end of its table (MDB_APPEND), so LMDB reads that path too.
int lmdb_snapshot_check_paths(const struct lmdb_snapshot *snapshot, const struct store_entry *first,
                              const struct store_entry *last)
{
    struct leaf_span spans[STORE_TABLES_COUNT] = {{.is_set = false}};
    int result = snapshot->is_damaged ? LMDB_DAMAGED : 0;
    for (const struct store_entry *entry = first; result == 0; entry = entry->next) {
        struct leaf_span *span = &spans[entry->table];
        const struct lmdb_key key = {entry->bytes, entry->key_size};
        if (!span->is_set)
            result = check_path(snapshot, entry->table, (struct lmdb_key){NULL, 0}, span);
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

// Damage only marks the snapshot, because a rescue needs all that can still be found. The result is
// then 0, and only a failure of the disk ends the search.
static int note_damage(struct lmdb_snapshot *snapshot, int result)
{
    if (result != LMDB_DAMAGED)
        return result;
    snapshot->is_damaged = true;
    return 0;
}

static void decode_tree(struct lmdb_snapshot *snapshot, unsigned number, const uint8_t *bytes)
{
    struct lmdb_tree *tree = &snapshot->trees[number];
    uint64_t flags = lmdb_number_at(bytes + TREE_FLAGS, 2);
    *tree = (struct lmdb_tree){.height = (unsigned)lmdb_number_at(bytes + TREE_HEIGHT, 2),
                               .root = lmdb_number_at(bytes + TREE_ROOT, 8),
                               .entries = lmdb_number_at(bytes + TREE_ENTRIES, 8)};
    for (size_t i = 0; i < 3; i++)
        tree->pages += lmdb_number_at(bytes + TREE_PAGES + 8 * i, 8);
    tree->is_known =
        tree->height <= HEIGHT_MAX && (tree->height == 0) == (tree->root == UINT64_MAX);
    if (number == LMDB_TREE_FREE ? (flags & ~(uint64_t)NO_SUBDIR) != INTEGER_KEY : flags != 0)
        snapshot->is_damaged = true;
}

// A meta page that the file lacks reads as zeros.
static int read_meta(const struct lmdb_pages *pages, uint64_t offset, uint8_t meta[META_SIZE])
{
    memset(meta, 0, META_SIZE);
    int result = read_file(pages, offset, meta, META_SIZE);
    return result == LMDB_DAMAGED ? 0 : result;
}

// Reads both meta pages, and sets the size of a page. The offset at which the second one is found
// shows that size even if the first one is damaged. Only without it does the size stated in the
// first one count.
static int read_metas(struct lmdb_pages *pages, uint8_t metas[LMDB_META_PAGES][META_SIZE])
{
    int result = read_meta(pages, 0, metas[0]);
    size_t fallback = PAGE_SIZE_MIN;
    for (size_t size = PAGE_SIZE_MIN; size <= PAGE_SIZE_MAX && result == 0; size *= 2) {
        pages->size = size;
        result = read_meta(pages, size, metas[1]);
        if (lmdb_number_at(metas[1] + META_MAGIC, 4) == MAGIC)
            return result;
        if (lmdb_number_at(metas[0] + META_FREE, 4) == size)
            fallback = size;
    }
    pages->size = fallback;
    return result == 0 ? read_meta(pages, fallback, metas[1]) : result;
}

static bool has_meta_header(const uint8_t *meta, uint64_t number, size_t page_size)
{
    return lmdb_number_at(meta, 8) == number && lmdb_number_at(meta + META_FLAGS, 2) == IS_META &&
           lmdb_number_at(meta + META_MAGIC, 4) == MAGIC &&
           lmdb_number_at(meta + META_VERSION, 4) == 1 &&
           lmdb_number_at(meta + META_FREE, 4) == page_size;
}

// One meta page. It has no checksum, but the number of its commit is also the highest key
// in its tree of free pages.
struct meta {
    struct lmdb_snapshot snapshot;
    bool has_header;
    uint64_t stated; // the number of the commit as the page states it
    uint64_t commit; // that number by the tree, if is_in_tree; else as stated
    bool is_in_tree;
};

static int decode_meta(struct meta *meta, const uint8_t *bytes)
{
    struct lmdb_snapshot *snapshot = &meta->snapshot;
    struct lmdb_pages *pages = &snapshot->pages;
    struct leaf_span span = {.is_set = false};
    pages->count = snapshot->file_size / pages->size;
    snapshot->last_page = lmdb_number_at(bytes + META_LAST_PAGE, 8);
    if (snapshot->last_page < LMDB_META_PAGES ||
        snapshot->last_page > 2 * pages->count + UNWRITTEN_PAGES_MAX) {
        snapshot->is_damaged = true;
        snapshot->last_page = pages->count;
    }
    if (pages->count <= snapshot->last_page)
        pages->count = snapshot->last_page + 1;
    decode_tree(snapshot, LMDB_TREE_FREE, bytes + META_FREE);
    decode_tree(snapshot, LMDB_TREE_NAMES, bytes + META_NAMES);
    int result = check_path(snapshot, LMDB_TREE_FREE, (struct lmdb_key){NULL, 0}, &span);
    meta->stated = lmdb_number_at(bytes + META_COMMIT, 8);
    meta->is_in_tree = result == 0 && span.last_size > 0;
    meta->commit = meta->is_in_tree ? lmdb_number_at(span.last, 8) : meta->stated;
    return note_damage(snapshot,
                       result == 0 && meta->commit != meta->stated ? LMDB_DAMAGED : result);
}

struct page_search {
    uint64_t number;
    bool is_free;
};

// The value is a count and that many page numbers.
static bool search_free_pages(void *context, struct lmdb_item *item)
{
    struct page_search *search = context;
    size_t slots = item->value_size / sizeof(uint64_t);
    for (size_t i = 1; i < slots && i <= lmdb_number_at(item->value, 8) && !search->is_free; i++)
        search->is_free = lmdb_number_at(item->value + i * sizeof(uint64_t), 8) == search->number;
    return !search->is_free;
}

// A power cut can leave a meta page that is partly new, and partly that of two commits before. Its
// tables are then on pages that it lists as free. Returns LMDB_DAMAGED for such a page, and for one
// that leads to no tables.
static int check_meta(const struct meta *meta)
{
    if (meta->is_in_tree && meta->commit == meta->stated)
        return 0;
    struct page_search search = {.number = meta->snapshot.trees[LMDB_TREE_NAMES].root};
    const struct lmdb_walk walk = {
        .tree = LMDB_TREE_FREE, .visitor = search_free_pages, .context = &search};
    struct leaf_span span = {.is_set = false};
    int result = lmdb_tree_walk(&meta->snapshot, &walk);
    if (result == 0 || result == LMDB_DAMAGED)
        result = check_path(&meta->snapshot, LMDB_TREE_NAMES, (struct lmdb_key){NULL, 0}, &span);
    return result == 0 && (search.is_free || span.last_size == 0) ? LMDB_DAMAGED : result;
}

// True if the meta page that was not chosen is known to be that of the commit before. A zeroed one
// may as well have been the newer one.
static bool is_surely_older(const struct meta *meta, uint64_t commit)
{
    return (meta->has_header || meta->is_in_tree) && meta->commit == commit - 1 &&
           meta->stated != commit + 1;
}

// Takes the newest commit whose meta page can be used.
static int choose_among_damaged(struct lmdb_snapshot *snapshot, const struct meta *newer,
                                const struct meta *older)
{
    int of_newer = check_meta(newer), of_older = check_meta(older);
    bool is_newer = of_newer == 0 || of_older != 0;
    const struct meta *chosen = is_newer ? newer : older, *other = is_newer ? older : newer;
    *snapshot = chosen->snapshot;
    snapshot->is_damaged = true;
    snapshot->may_lack_commit =
        chosen->commit < snapshot->commit || !is_surely_older(other, chosen->commit);
    return note_damage(snapshot, of_newer) != 0 ? of_newer : note_damage(snapshot, of_older);
}

// LMDB uses the meta page that states the higher commit, and checks neither.
static int choose_meta(struct lmdb_snapshot *snapshot)
{
    uint8_t bytes[LMDB_META_PAGES][META_SIZE];
    struct meta metas[LMDB_META_PAGES];
    bool is_intact = true;
    int result = read_metas(&snapshot->pages, bytes);
    for (size_t i = 0; i < LMDB_META_PAGES && result == 0; i++) {
        metas[i] = (struct meta){.snapshot = *snapshot,
                                 .has_header = has_meta_header(bytes[i], i, snapshot->pages.size)};
        result = decode_meta(&metas[i], bytes[i]);
        is_intact = is_intact && metas[i].has_header && metas[i].stated % 2 == i;
    }
    if (result != 0)
        return result;
    size_t index = metas[1].stated > metas[0].stated ? 1 : 0;
    const struct meta *newer = &metas[index], *older = &metas[1 - index];
    // A damaged number in a meta page can make the older commit look like the newer one.
    if (older->commit > newer->commit)
        return choose_among_damaged(snapshot, &metas[1 - index], &metas[index]);
    if (!is_intact || newer->snapshot.is_damaged || newer->stated - older->stated != 1 ||
        newer->commit < snapshot->commit)
        return choose_among_damaged(snapshot, newer, older);
    *snapshot = newer->snapshot;
    snapshot->commit = newer->commit;
    return 0;
}

static bool note_table(void *context, struct lmdb_item *item)
{
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        const char *name = lmdb_table_name(table);
        if (item->key_size == strlen(name) && memcmp(item->key, name, item->key_size) == 0 &&
            item->value_size == TREE_SIZE)
            decode_tree(context, table, item->value);
    }
    return true;
}

struct own_records {
    struct lmdb_snapshot *snapshot;
    bool has_seal;
};

static bool note_own_record(void *context, struct lmdb_item *item)
{
    struct own_records *own = context;
    enum lmdb_record record = lmdb_checksum_check(STORE_META, true, item);
    if (record == LMDB_RECORD_SEAL && memcmp(item->key, LMDB_SEAL_KEY, item->key_size) == 0)
        own->has_seal = own->snapshot->is_sealed = true;
    if (record == LMDB_RECORD_SCHEMA) {
        struct reader value = reader_init(item->value, item->value_size);
        own->snapshot->schema = read_u32(&value);
        own->snapshot->has_schema = reader_is_done(&value);
    }
    return false;
}

static int find_own_record(struct own_records *own, const char *key)
{
    const struct lmdb_walk walk = {.tree = STORE_META,
                                   .from = {(const uint8_t *)key, strlen(key)},
                                   .visitor = note_own_record,
                                   .context = own};
    return note_damage(own->snapshot, lmdb_tree_walk(own->snapshot, &walk));
}

int lmdb_snapshot_renew(struct lmdb_snapshot *snapshot)
{
    const struct lmdb_walk names = {
        .tree = LMDB_TREE_NAMES, .visitor = note_table, .context = snapshot};
    struct own_records own = {.snapshot = snapshot};
    struct stat file = {.st_size = 0};
    int result = fstat(snapshot->pages.fd, &file) == 0 ? 0 : errno;
    *snapshot = (struct lmdb_snapshot){.pages.fd = snapshot->pages.fd,
                                       .file_size = (uint64_t)file.st_size,
                                       .commit = snapshot->commit,
                                       .is_sealed = snapshot->is_sealed};
    if (result == 0)
        result = choose_meta(snapshot);
    if (result == 0)
        result = note_damage(snapshot, lmdb_tree_walk(snapshot, &names));
    if (result == 0)
        result = find_own_record(&own, LMDB_SEAL_KEY);
    if (result == 0)
        result = find_own_record(&own, STORE_SCHEMA_KEY);
    for (size_t i = 0; i < LMDB_TREES_COUNT; i++)
        snapshot->is_damaged = snapshot->is_damaged || !snapshot->trees[i].is_known;
    if (!snapshot->has_schema ||
        (snapshot->is_sealed && (!own.has_seal || snapshot->schema < STORE_SCHEMA)))
        snapshot->is_damaged = true;
    snapshot->error = result;
    return result;
}

uint64_t lmdb_snapshot_used_bytes(const struct lmdb_snapshot *snapshot)
{
    uint64_t pages = LMDB_META_PAGES;
    for (size_t i = 0; i < LMDB_TREES_COUNT; i++)
        pages += snapshot->trees[i].pages;
    return pages < snapshot->file_size / snapshot->pages.size ? pages * snapshot->pages.size
                                                              : snapshot->file_size;
}

// A meta page of LMDB 1.0 has a longer header, and one of a 32-bit program a shorter one.
static size_t find_magic(const uint8_t meta[META_SIZE])
{
    size_t offset = META_MAGIC_OF_32_BITS;
    while (offset <= META_MAGIC_OF_1_0 && lmdb_number_at(meta + offset, 4) != MAGIC)
        offset += 4;
    return offset;
}

bool lmdb_snapshot_has_other_format(const struct lmdb_snapshot *snapshot, const char *path,
                                    struct error *error)
{
    uint8_t metas[LMDB_META_PAGES][META_SIZE];
    struct lmdb_pages pages = snapshot->pages;
    if (read_metas(&pages, metas) != 0)
        return false;
    size_t offset = find_magic(metas[0]);
    uint64_t version = lmdb_number_at(metas[0] + offset + 4, 4);
    // Only damage makes the two meta pages differ in their format, or leaves the schema readable.
    if (offset > META_MAGIC_OF_1_0 || (offset == META_MAGIC && version == 1) ||
        has_meta_header(metas[1], 1, pages.size) || snapshot->has_schema)
        return false;
    error_set(error,
              "%s has the file format of %s (data version %" PRIu64 "), but shoal reads that of "
              "LMDB 0.9 with 64 bits: convert it with \"mdb_dump -n -a\" of that LMDB and "
              "\"mdb_load -n\" of 0.9",
              path,
              offset == META_MAGIC_OF_1_0       ? "LMDB 1.0 or later"
              : offset == META_MAGIC_OF_32_BITS ? "an LMDB with 32 bits"
                                                : "another LMDB",
              version);
    return true;
}
