#include "sharechain/headers/index.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

// An entry, from its highest bits down: fingerprint, height within the page, two flags.
#define ENTRY_IS_BEST     1u
#define ENTRY_IS_LOST     2u
#define OFFSET_SHIFT      2
#define FINGERPRINT_SHIFT 13
#define SALT_SIZE         16

struct index_page {
    uint64_t *entries; // ascending
    size_t count, capacity;
    size_t heights; // heights with an entry; below count if the page has a fork
    bool has_changed;
};

struct header_index {
    struct header_ref anchor;
    uint8_t salt[SALT_SIZE];
    struct index_page *pages;
    size_t pages_count, pages_capacity;
    size_t count;         // of the entries in all pages
    size_t first_changed; // no page below it has changed
    size_t last_found;    // the next search begins in this page
};

static uint64_t fingerprint_of(const struct header_index *index, const struct hash256 *id)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, index->salt, SALT_SIZE);
    sha256_update(&sha, id->bytes, sizeof(id->bytes));
    struct hash256 hash = sha256_final(&sha);
    struct reader reader = reader_init(hash.bytes, sizeof(hash.bytes));
    return read_u64(&reader) >> FINGERPRINT_SHIFT;
}

static size_t entry_offset(uint64_t entry)
{
    return (size_t)(entry % (1u << FINGERPRINT_SHIFT)) >> OFFSET_SHIFT;
}

static size_t page_number(const struct header_index *index, int64_t height)
{
    return (size_t)((height - index->anchor.height) / HEADER_PAGE_HEIGHTS);
}

static size_t page_offset(const struct header_index *index, int64_t height)
{
    return (size_t)((height - index->anchor.height) % HEADER_PAGE_HEIGHTS);
}

// The entry of a header, without flags.
static uint64_t entry_of(const struct header_index *index, const struct header_ref *ref)
{
    return fingerprint_of(index, &ref->id) << FINGERPRINT_SHIFT | page_offset(index, ref->height)
                                                                      << OFFSET_SHIFT;
}

// The position of the first entry that is not below this one. Fingerprints are evenly spread, so
// interpolation gives a start that is only a few entries away from the result.
static size_t position_of(const struct index_page *page, uint64_t entry)
{
    size_t at = (size_t)((entry >> 32) * page->count >> 32);
    while (at > 0 && page->entries[at - 1] >= entry)
        at--;
    while (at < page->count && page->entries[at] < entry)
        at++;
    return at;
}

static uint64_t *find_entry(const struct header_index *index, const struct header_ref *ref)
{
    if (ref->height < index->anchor.height || page_number(index, ref->height) >= index->pages_count)
        return nullptr;
    const struct index_page *page = &index->pages[page_number(index, ref->height)];
    uint64_t entry = entry_of(index, ref);
    size_t at = position_of(page, entry);
    bool is_found = at < page->count && page->entries[at] >> OFFSET_SHIFT == entry >> OFFSET_SHIFT;
    return is_found ? &page->entries[at] : nullptr;
}

static struct index_page *append_page(struct header_index *index)
{
    index->pages = memory_grow(index->pages, index->pages_count, &index->pages_capacity,
                               sizeof(struct index_page));
    index->pages[index->pages_count] = (struct index_page){.entries = nullptr};
    return &index->pages[index->pages_count++];
}

static struct index_page *change_page(struct header_index *index, int64_t height)
{
    size_t number = page_number(index, height);
    assert(number <= index->pages_count);
    struct index_page *page =
        number < index->pages_count ? &index->pages[number] : append_page(index);
    page->has_changed = true;
    if (number < index->first_changed)
        index->first_changed = number;
    return page;
}

static void drop_pages(struct header_index *index, size_t kept)
{
    while (index->pages_count > kept) {
        struct index_page *page = &index->pages[--index->pages_count];
        index->count -= page->count;
        free(page->entries);
    }
}

void header_index_cut(struct header_index *index, size_t pages_count)
{
    drop_pages(index, pages_count);
    if (pages_count > 0)
        return;
    header_index_add(index, &index->anchor);
    header_index_set_best(index, &index->anchor);
}

struct header_index *header_index_new(const struct env *env, const struct header_ref *anchor)
{
    struct header_index *index = memory_new(1, sizeof(*index));
    index->anchor = *anchor;
    env->random(env->context, index->salt, SALT_SIZE);
    header_index_cut(index, 0);
    return index;
}

void header_index_free(struct header_index *index)
{
    if (index == nullptr)
        return;
    drop_pages(index, 0);
    free(index->pages);
    free(index);
}

size_t header_index_count(const struct header_index *index)
{
    return index->count;
}

void header_index_add(struct header_index *index, const struct header_ref *ref)
{
    uint64_t *present = find_entry(index, ref);
    if (present != nullptr) {
        *present &= ~(uint64_t)ENTRY_IS_LOST;
        return;
    }
    struct index_page *page = change_page(index, ref->height);
    uint64_t entry = entry_of(index, ref);
    size_t at = position_of(page, entry);
    page->entries = memory_grow(page->entries, page->count, &page->capacity, sizeof(entry));
    memmove(page->entries + at + 1, page->entries + at, (page->count - at) * sizeof(entry));
    page->entries[at] = entry;
    page->count++;
    index->count++;
    if (entry_offset(entry) == page->heights)
        page->heights++;
}

static bool search_page(struct header_index *index, size_t number, uint64_t fingerprint,
                        int64_t *height)
{
    const struct index_page *page = &index->pages[number];
    size_t at = position_of(page, fingerprint << FINGERPRINT_SHIFT);
    if (at == page->count || page->entries[at] >> FINGERPRINT_SHIFT != fingerprint)
        return false;
    *height = index->anchor.height +
              (int64_t)(number * HEADER_PAGE_HEIGHTS + entry_offset(page->entries[at]));
    index->last_found = number;
    return true;
}

bool header_index_find(struct header_index *index, int64_t lowest, struct header_ref *ref)
{
    uint64_t fingerprint = fingerprint_of(index, &ref->id);
    size_t first = lowest > index->anchor.height ? page_number(index, lowest) : 0;
    bool is_found = index->last_found < index->pages_count &&
                    search_page(index, index->last_found, fingerprint, &ref->height);
    for (size_t i = index->pages_count; i > first && !is_found; i--)
        is_found = search_page(index, i - 1, fingerprint, &ref->height);
    return is_found && ref->height >= lowest;
}

static bool has_flag(const struct header_index *index, const struct header_ref *ref, uint64_t flag)
{
    const uint64_t *entry = find_entry(index, ref);
    return entry != nullptr && (*entry & flag) != 0;
}

bool header_index_is_best(const struct header_index *index, const struct header_ref *ref)
{
    return has_flag(index, ref, ENTRY_IS_BEST);
}

bool header_index_is_lost(const struct header_index *index, const struct header_ref *ref)
{
    return has_flag(index, ref, ENTRY_IS_LOST);
}

void header_index_clear_best(struct header_index *index, int64_t height)
{
    struct index_page *page = change_page(index, height);
    size_t offset = page_offset(index, height);
    for (size_t i = 0; i < page->count; i++) {
        if (entry_offset(page->entries[i]) == offset)
            page->entries[i] &= ~(uint64_t)ENTRY_IS_BEST;
    }
}

void header_index_set_best(struct header_index *index, const struct header_ref *ref)
{
    uint64_t *entry = find_entry(index, ref);
    if (entry == nullptr)
        return;
    const struct index_page *page = change_page(index, ref->height);
    if (page->count > page->heights)
        header_index_clear_best(index, ref->height);
    *entry |= ENTRY_IS_BEST;
}

void header_index_set_lost(struct header_index *index, const struct header_ref *ref)
{
    uint64_t *entry = find_entry(index, ref);
    if (entry != nullptr)
        *entry |= ENTRY_IS_LOST;
}

bool header_index_take_changed(struct header_index *index, int64_t below, uint32_t *number,
                               struct buffer *out)
{
    size_t end = below > index->anchor.height ? page_number(index, below) : 0;
    while (index->first_changed < end && !index->pages[index->first_changed].has_changed)
        index->first_changed++;
    if (index->first_changed >= end)
        return false;
    struct index_page *page = &index->pages[index->first_changed];
    *number = (uint32_t)index->first_changed;
    page->has_changed = false;
    write_bytes(out, index->salt, SALT_SIZE);
    for (size_t i = 0; i < page->count; i++)
        write_u64(out, page->entries[i] & ~(uint64_t)ENTRY_IS_LOST);
    return true;
}

static bool is_whole_page(struct reader reader)
{
    uint64_t last = 0;
    if (reader.left < HEADER_PAGE_HEIGHTS * sizeof(last))
        return false;
    while (reader.left > 0) {
        uint64_t entry = read_u64(&reader);
        if (reader.failed || entry < last || entry_offset(entry) >= HEADER_PAGE_HEIGHTS)
            return false;
        last = entry;
    }
    return true;
}

bool header_index_restore(struct header_index *index, uint32_t number, struct bytes_view bytes)
{
    struct reader reader = reader_init(bytes.data, bytes.size);
    const uint8_t *salt = read_view(&reader, SALT_SIZE);
    if (salt == nullptr || !is_whole_page(reader) ||
        (number > 0 && (number != index->pages_count || memcmp(salt, index->salt, SALT_SIZE) != 0)))
        return false;
    drop_pages(index, number);
    memcpy(index->salt, salt, SALT_SIZE);
    struct index_page *page = append_page(index);
    page->count = reader.left / sizeof(uint64_t);
    page->capacity = page->count;
    index->count += page->count;
    page->heights = HEADER_PAGE_HEIGHTS;
    page->entries = memory_new(page->count, sizeof(uint64_t));
    for (size_t i = 0; i < page->count; i++)
        page->entries[i] = read_u64(&reader);
    return true;
}
