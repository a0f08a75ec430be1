#include "node/coin/header.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/memory.h"
#include "node/coin/pow/roots.h"

struct header header_decode(const uint8_t bytes[HEADER_SIZE])
{
    struct header header;
    struct reader reader = reader_init(bytes, HEADER_SIZE);
    header.version = read_u32(&reader);
    read_bytes(&reader, header.prev.bytes, sizeof header.prev.bytes);
    read_bytes(&reader, header.merkle_root.bytes, sizeof header.merkle_root.bytes);
    header.time = read_u32(&reader);
    header.bits = read_u32(&reader);
    header.nonce = read_u32(&reader);
    assert(reader_is_done(&reader));
    return header;
}

void header_encode(const struct header *header, uint8_t bytes[HEADER_SIZE])
{
    struct buffer out = buffer_init_fixed(bytes, HEADER_SIZE);
    write_u32(&out, header->version);
    write_bytes(&out, header->prev.bytes, sizeof header->prev.bytes);
    write_bytes(&out, header->merkle_root.bytes, sizeof header->merkle_root.bytes);
    write_u32(&out, header->time);
    write_u32(&out, header->bits);
    write_u32(&out, header->nonce);
    assert(!out.failed && out.size == HEADER_SIZE);
}

struct hash256 header_id(const uint8_t bytes[HEADER_SIZE])
{
    struct hash256 id;
    sha256d_80(bytes, &id);
    return id;
}

// Both children of a node in the order in which they are hashed.
struct merkle_pair {
    struct hash256 left;
    struct hash256 right;
};

static void hash_pair(const struct merkle_pair *pair, struct hash256 *node)
{
    static_assert(sizeof *pair == 64, "a merkle node hashes 64 bytes");
    sha256d_64((const uint8_t *)pair, node);
}

// Computes the node `level` levels above the first 2^level of `count` leaves (at least 1). If there
// are fewer, the last node of a level is its own sibling.
static void node_above(const struct hash256 *leaves, size_t count, unsigned level,
                       struct hash256 *node)
{
    count = count < (size_t)1 << level ? count : (size_t)1 << level;
    struct hash256 *nodes = memory_resize(nullptr, count + 1, sizeof(*nodes));
    memcpy(nodes, leaves, count * sizeof(*nodes));
    for (; level > 0; level--) {
        nodes[count] = nodes[count - 1];
        count = (count + 1) / 2;
        roots_join_pairs(roots_find_engine(count), nodes, count);
    }
    *node = nodes[0];
    free(nodes);
}

// Element k of the branch is the node above leaves 2^k .. 2^(k+1) - 1; leaves[i] is leaf i + 1.
bool merkle_branch_build(const struct hash256 *leaves, size_t count, struct merkle_branch *branch)
{
    branch->count = 0;
    for (unsigned level = 0; (size_t)1 << level <= count; level++) {
        if (level == MERKLE_BRANCH_MAX)
            return false;
        size_t first = ((size_t)1 << level) - 1;
        node_above(leaves + first, count - first, level, &branch->hashes[level]);
        branch->count++;
    }
    return true;
}

bool merkle_branch_equal(const struct merkle_branch *a, const struct merkle_branch *b)
{
    return a->count == b->count && memcmp(a->hashes, b->hashes, a->count * sizeof(*a->hashes)) == 0;
}

struct hash256 merkle_branch_root(const struct merkle_branch *branch, const struct hash256 *leaf)
{
    struct merkle_pair pair = {.left = *leaf};
    for (size_t i = 0; i < branch->count; i++) {
        struct hash256 node;
        pair.right = branch->hashes[i];
        hash_pair(&pair, &node);
        pair.left = node;
    }
    return pair.left;
}

struct hash256 merkle_root(const struct hash256 *leaves, size_t count)
{
    struct hash256 root;
    assert(count >= 1);
    unsigned level = 0;
    while ((size_t)1 << level < count)
        level++;
    node_above(leaves, count, level, &root);
    return root;
}
