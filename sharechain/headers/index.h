// The height of every good coin header by its id, and whether it is on the best chain, in 8 bytes a
// header. With it, the headers themselves can stay on disk, and an unknown id costs no read.
//
// An id is represented by 51 bits of a hash with a secret salt, so peers cannot forge a match.
// Entries are grouped in pages of HEADER_PAGE_HEIGHTS heights, which store.c saves.
#ifndef SHOAL_SHARECHAIN_HEADERS_INDEX_H
#define SHOAL_SHARECHAIN_HEADERS_INDEX_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/encoding/hash.h"

#define HEADER_PAGE_HEIGHTS 2016

// Names a header in the tree.
struct header_ref {
    int64_t height;
    struct hash256 id;
};

struct header_index;

// Creates an index whose first entry is the anchor.
struct header_index *header_index_new(const struct env *env, const struct header_ref *anchor);
void header_index_free(struct header_index *index);
size_t header_index_count(const struct header_index *index);

// Adds a header whose parent is present. If the header is marked as lost, clears that mark.
void header_index_add(struct header_index *index, const struct header_ref *ref);
// Sets ref->height by ref->id. Returns false if there is no such header at or above `lowest`.
bool header_index_find(struct header_index *index, int64_t lowest, struct header_ref *ref);

// Both return false for a header that is not in the index.
bool header_index_is_best(const struct header_index *index, const struct header_ref *ref);
bool header_index_is_lost(const struct header_index *index, const struct header_ref *ref);
// Marks a present header as the one of the best chain at its height, or as lost from the store.
void header_index_set_best(struct header_index *index, const struct header_ref *ref);
void header_index_set_lost(struct header_index *index, const struct header_ref *ref);
// Records that the best chain has no header at this height.
void header_index_clear_best(struct header_index *index, int64_t height);

// Encodes the lowest page that has changed and ends below this height. Returns false if there is
// none.
bool header_index_take_changed(struct header_index *index, int64_t below, uint32_t *number,
                               struct buffer *out);
// Restores a page; the first has number 0. Returns false if it is not the next one or malformed.
bool header_index_restore(struct header_index *index, uint32_t number, struct bytes_view bytes);
// Keeps only the first pages_count pages. With 0, only the anchor remains.
void header_index_cut(struct header_index *index, size_t pages_count);

#endif
