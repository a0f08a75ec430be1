#include "sharechain/rules/skeleton.h"
#include <assert.h>
#include <string.h>
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"

// The last 63 bytes of every coinbase: value 0, length 0x32, 6a30 "SHL1", H(share_info),
// extranonce or zeros, locktime.
#define TAIL_SIZE        63
#define TAIL_HASH_OFFSET 15
#define TAIL_LOCKTIME    59

static const uint8_t tail_begin[TAIL_HASH_OFFSET] = {0,    0,    0,    0,   0,   0,   0,  0,
                                                     0x32, 0x6a, 0x30, 'S', 'H', 'L', '1'};

void skeleton_make(const struct share *share, const uint8_t *coinbase, size_t coinbase_size,
                   struct skeleton *skeleton)
{
    // Section 9, skeleton: the state up to the block in which the SHL1 output begins, and the
    // remaining 63 to 126 bytes.
    assert(coinbase_size >= TAIL_SIZE + 64 && coinbase_size <= TAIL_SIZE + 64 * UINT16_MAX);
    size_t blocks = (coinbase_size - TAIL_SIZE) / 64;
    memset(skeleton, 0, sizeof(*skeleton));
    memcpy(skeleton->header, share->header, HEADER_SIZE);
    skeleton->branch = share->branch;
    skeleton->info = share->info;
    struct sha256 sha = sha256_init();
    sha256_update(&sha, coinbase, blocks * 64);
    skeleton->state = sha.state;
    skeleton->blocks = (uint16_t)blocks;
    skeleton->remainder_size = (uint8_t)(coinbase_size - blocks * 64);
    memcpy(skeleton->remainder, coinbase + blocks * 64, skeleton->remainder_size);
}

void skeleton_encode(const struct skeleton *skeleton, struct buffer *out)
{
    write_u8(out, skeleton->info.version);
    write_bytes(out, skeleton->header, HEADER_SIZE);
    share_branch_encode(&skeleton->branch, out);
    share_info_encode(&skeleton->info, out);
    for (size_t i = 0; i < 8; i++)
        write_u32_be(out, skeleton->state.words[i]);
    write_u16(out, skeleton->blocks);
    write_varint(out, skeleton->remainder_size);
    write_bytes(out, skeleton->remainder, skeleton->remainder_size);
}

static bool read_remainder(struct reader *reader, struct skeleton *skeleton)
{
    for (size_t i = 0; i < 8; i++)
        skeleton->state.words[i] = read_u32_be(reader);
    skeleton->blocks = read_u16(reader);
    uint64_t size = read_varint(reader);
    if (reader->failed || skeleton->blocks < 1 || size < TAIL_SIZE || size > SKELETON_REMAINDER_MAX)
        return false;
    skeleton->remainder_size = (uint8_t)size;
    read_bytes(reader, skeleton->remainder, skeleton->remainder_size);
    return reader_is_done(reader);
}

static const uint8_t *tail_of(const struct skeleton *skeleton)
{
    return skeleton->remainder + skeleton->remainder_size - TAIL_SIZE;
}

static bool commits_to_info(const struct skeleton *skeleton)
{
    const uint8_t *tail = tail_of(skeleton);
    struct hash256 hash = share_info_hash(&skeleton->info);
    return memcmp(tail, tail_begin, sizeof(tail_begin)) == 0 &&
           memcmp(tail + TAIL_HASH_OFFSET, hash.bytes, sizeof(hash.bytes)) == 0;
}

static bool hashes_to_merkle_root(const struct skeleton *skeleton)
{
    struct sha256 sha = sha256_init_from_midstate(&skeleton->state, skeleton->blocks);
    sha256_update(&sha, skeleton->remainder, skeleton->remainder_size);
    struct hash256 txid = sha256d_final(&sha);
    struct hash256 root = merkle_branch_root(&skeleton->branch, &txid);
    struct header header = header_decode(skeleton->header);
    return hash_equal(&root, &header.merkle_root);
}

bool skeleton_decode(const struct pool *pool, const uint8_t *bytes, size_t size,
                     struct skeleton *skeleton)
{
    struct reader reader = reader_init(bytes, size);
    memset(skeleton, 0, sizeof(*skeleton));
    uint8_t version = read_u8(&reader);
    read_bytes(&reader, skeleton->header, HEADER_SIZE);
    if (reader.failed || version != pool->version)
        return false;
    if (!share_branch_decode(&reader, &skeleton->branch) ||
        !share_info_decode(pool, &reader, &skeleton->info) || !read_remainder(&reader, skeleton))
        return false;
    return commits_to_info(skeleton) && hashes_to_merkle_root(skeleton);
}

size_t skeletons_count(const struct buffer *list)
{
    size_t count = 0;
    for (struct reader reader = reader_init(list->data, list->size);
         reader.left > 0 && !reader.failed; count++)
        read_view(&reader, read_u16(&reader));
    return count;
}

int64_t skeleton_height(const struct skeleton *skeleton)
{
    struct reader reader = reader_init(tail_of(skeleton) + TAIL_LOCKTIME, 4);
    return (int64_t)read_u32(&reader) + 1;
}

void skeleton_walk_init(struct skeleton_walk *walk, const struct pool *pool,
                        struct header_chain *headers)
{
    *walk = (struct skeleton_walk){
        .pool = pool,
        .headers = headers,
        .id = pool->id,
        .link_bits = pool->easiest_bits,
        .time = pool->genesis_time,
        .tip = header_chain_anchor(headers),
    };
}

void skeleton_walk_init_anywhere(struct skeleton_walk *walk, const struct pool *pool,
                                 struct header_chain *headers)
{
    skeleton_walk_init(walk, pool, headers);
    walk->unchecked_bits = pool->version >= 3 ? 2 : 0;
}

// The rules of section 5 on anchor, height and time.
static bool info_follows(const struct skeleton_walk *walk, const struct share_info *info)
{
    // A walk that begins in the middle of a chain lacks the anchor of its first link. Only the
    // height can be checked then: every link is at least a second after the one before.
    if (walk->height == 0 && walk->unchecked_bits > 0 && info->link_height >= 2)
        return (int64_t)info->link_height <= (int64_t)info->time - walk->pool->genesis_time;
    return hash_equal(&info->anchor, &walk->id) &&
           (uint64_t)info->link_height == (uint64_t)walk->height + 1 && info->time > walk->time;
}

// Section 4. `target` is that of the link's bits.
static bool bits_follow(const struct skeleton_walk *walk, const struct share_info *info,
                        const struct u256 *target, const struct header_node *prev)
{
    const struct pool *pool = walk->pool;
    struct u256 easiest;
    if (info->link_height == 1)
        return info->link_bits == pool->easiest_bits;
    if (walk->unchecked_bits > 0)
        return target_expand(pool->easiest_bits, &easiest) && u256_compare(target, &easiest) <= 0;
    uint32_t bits = retarget_link_bits(pool, walk->link_bits, walk->time, walk->anchor_time);
    return info->link_bits ==
           retarget_ease(pool, bits, header_level(prev), header_level(walk->tip));
}

// The rules of sections 5 and 6 on the block header. `prev` must be a valid header.
static bool header_follows(const struct skeleton_walk *walk, const struct skeleton *skeleton,
                           const struct header *header, const struct header_node *prev)
{
    return u256_compare(&prev->chainwork, &walk->tip->chainwork) >= 0 &&
           skeleton_height(skeleton) == prev->height + 1 &&
           header->bits == header_chain_required_bits(walk->headers, prev, header->time) &&
           header->time > prev->median_time &&
           (uint64_t)header->time <= (uint64_t)skeleton->info.time + 7200;
}

bool skeleton_walk_step(struct skeleton_walk *walk, const struct skeleton *skeleton,
                        const struct hash256 *pow)
{
    const struct share_info *info = &skeleton->info;
    struct header header = header_decode(skeleton->header);
    if (!info_follows(walk, info))
        return false;
    const struct header_node *prev = header_chain_find(walk->headers, &header.prev);
    if (prev == nullptr || !header_follows(walk, skeleton, &header, prev))
        return false;
    struct u256 target;
    struct u256 grain_target;
    if (!target_expand(info->link_bits, &target) || !bits_follow(walk, info, &target, prev) ||
        !target_is_met(pow, &target) ||
        !retarget_grain_target(walk->pool, &target, info->grain_shift, &grain_target))
        return false;
    struct u256 work = target_work(&target);
    walk->work = u256_add(&walk->work, &work);
    walk->id = header_id(skeleton->header);
    walk->height = info->link_height;
    if (walk->unchecked_bits > 0)
        walk->unchecked_bits = info->link_height == 1 ? 0 : (uint8_t)(walk->unchecked_bits - 1);
    walk->link_bits = info->link_bits;
    walk->anchor_time = walk->time;
    walk->time = info->time;
    if (u256_compare(&prev->chainwork, &walk->tip->chainwork) > 0)
        walk->tip = prev;
    return true;
}
