#include "sharechain/store/lmdb_tree.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

struct walker {
    const struct lmdb_pages *pages;
    const struct lmdb_walk *walk;
    uint8_t *path;       // one page for each height
    struct buffer value; // that has its own pages
    int result;
    bool is_over;
};

static struct lmdb_page_ref root_of(const struct lmdb_snapshot *snapshot, unsigned tree)
{
    struct lmdb_page_ref root = {.number = snapshot->trees[tree].root,
                                 .height = snapshot->trees[tree].height};
    if (tree >= STORE_TABLES_COUNT)
        root.content = tree == LMDB_TREE_FREE ? LMDB_FREE_PAGES : LMDB_TABLE_NAMES;
    return root;
}

static int check_tree(const struct lmdb_snapshot *snapshot, unsigned tree)
{
    if (snapshot->error != 0)
        return snapshot->error;
    return snapshot->trees[tree].is_known ? 0 : LMDB_DAMAGED;
}

// In a leaf, the first node that is not below the key. In a branch, the child that may contain it.
static size_t seek(const uint8_t *page, const struct lmdb_page_ref *ref, struct lmdb_key key)
{
    bool is_leaf = ref->height == 1;
    size_t low = is_leaf ? 0 : 1, high = lmdb_page_count(page);
    while (low < high) {
        size_t middle = (low + high) / 2;
        struct lmdb_item item = lmdb_page_node(page, middle).item;
        int order = lmdb_key_compare(ref->content, (struct lmdb_key){item.key, item.key_size}, key);
        if (order < 0 || (order == 0 && !is_leaf))
            low = middle + 1;
        else
            high = middle;
    }
    return is_leaf ? low : low - 1;
}

bool lmdb_tree_mark(const struct lmdb_pages *pages, uint8_t *marks, uint64_t first, uint64_t count)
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

// Notes the result of a step. Returns true if it succeeded.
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
    if (marks != NULL && count > 0 && !lmdb_tree_mark(walker->pages, marks, first, count))
        walker->result = LMDB_DAMAGED;
}

static void visit(struct walker *walker, struct lmdb_node node)
{
    if (!note(walker, lmdb_node_read_value(walker->pages, &node, &walker->value)))
        return;
    mark(walker, node.page, node.pages_count);
    walker->is_over = !walker->walk->visitor(walker->walk->context, &node.item);
}

static bool is_behind_end(const struct walker *walker, const uint8_t *page,
                          const struct lmdb_page_ref *ref, size_t index)
{
    if (walker->walk->end.size == 0 || (index == 0 && ref->height > 1)) // that key has no meaning
        return false;
    struct lmdb_item item = lmdb_page_node(page, index).item;
    const struct lmdb_key key = {item.key, item.key_size};
    return lmdb_key_compare(ref->content, key, walker->walk->end) >= 0;
}

// Each call is one height lower. NOLINTNEXTLINE(misc-no-recursion)
static void walk_page(struct walker *walker, const struct lmdb_page_ref *ref, struct lmdb_key from)
{
    uint8_t *page = walker->path + (ref->height - 1) * walker->pages->size;
    if (!note(walker, lmdb_page_load(walker->pages, ref, page)))
        return;
    mark(walker, ref->number, 1);
    size_t count = lmdb_page_count(page);
    for (size_t i = from.size > 0 ? seek(page, ref, from) : 0; i < count && !walker->is_over; i++) {
        if (is_behind_end(walker, page, ref, i)) {
            walker->is_over = true;
        } else if (ref->height == 1) {
            visit(walker, lmdb_page_node(page, i));
        } else {
            struct lmdb_page_ref child = lmdb_page_child(page, ref, i);
            walk_page(walker, &child, from);
            from.size = 0;
        }
    }
}

int lmdb_tree_walk(const struct lmdb_snapshot *snapshot, const struct lmdb_walk *walk)
{
    struct lmdb_page_ref root = root_of(snapshot, walk->tree);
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

static bool contains(const struct lmdb_span *span, enum lmdb_content content, struct lmdb_key key)
{
    const struct lmdb_key low = {span->low, span->low_size}, high = {span->high, span->high_size};
    if (!span->is_set || key.size == 0)
        return span->is_set && high.size == 0;
    return (low.size == 0 || lmdb_key_compare(content, low, key) <= 0) &&
           (high.size == 0 || lmdb_key_compare(content, key, high) < 0);
}

static size_t copy_key(struct lmdb_key key, uint8_t *out)
{
    if (key.size > 0)
        memcpy(out, key.bytes, key.size);
    return key.size;
}

static int check_leaf(const struct lmdb_pages *pages, const uint8_t *page,
                      const struct lmdb_page_ref *ref, struct lmdb_span *span)
{
    struct lmdb_node node = {.page = 0};
    int result = 0;
    for (size_t i = 0; i < lmdb_page_count(page) && result == 0; i++) {
        node = lmdb_page_node(page, i);
        result = lmdb_node_find_value(pages, &node);
    }
    span->low_size = copy_key(ref->low, span->low);
    span->high_size = copy_key(ref->high, span->high);
    span->last_size = copy_key((struct lmdb_key){node.item.key, node.item.key_size}, span->last);
    return result;
}

// Goes from a loaded branch to its child for the key, which it loads behind the branch.
static int descend(const struct lmdb_pages *pages, uint8_t *page, struct lmdb_page_ref *ref,
                   struct lmdb_key key)
{
    size_t count = lmdb_page_count(page);
    size_t index = key.size > 0 ? seek(page, ref, key) : count - 1;
    const size_t children[] = {index - 1, index + 1, index}; // index - 1 may wrap
    struct lmdb_page_ref child = *ref;
    int result = 0;
    for (size_t i = 0; i < 3 && result == 0; i++) {
        if (children[i] >= count)
            continue;
        child = lmdb_page_child(page, ref, children[i]);
        result = lmdb_page_load(pages, &child, page + pages->size);
    }
    *ref = child;
    return result;
}

int lmdb_tree_check_path(const struct lmdb_snapshot *snapshot, unsigned tree, struct lmdb_key key,
                         struct lmdb_span *span)
{
    const struct lmdb_pages *pages = &snapshot->pages;
    struct lmdb_page_ref ref = root_of(snapshot, tree);
    int result = check_tree(snapshot, tree);
    if (result != 0 || contains(span, ref.content, key))
        return result;
    *span = (struct lmdb_span){.is_set = true};
    if (ref.height == 0)
        return 0;
    uint8_t *path = memory_resize(NULL, ref.height, pages->size), *page = path;
    result = lmdb_page_load(pages, &ref, page);
    for (; result == 0 && ref.height > 1; page += pages->size)
        result = descend(pages, page, &ref, key);
    if (result == 0)
        result = check_leaf(pages, page, &ref, span);
    span->is_set = result == 0;
    free(path);
    return result;
}
