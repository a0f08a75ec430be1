#include "sharechain/rules/share.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

#define FLAG_WITNESS 1
#define FLAG_EARLY   2 // the extranonce stands in the scriptSig

static const uint8_t aux_magic[4] = {0xfa, 0xbe, 0x6d, 0x6d};

static bool read_branch(struct reader *reader, size_t count_max, struct merkle_branch *branch)
{
    uint64_t count = read_varint(reader);
    if (reader->failed || count > count_max)
        return false;
    branch->count = (size_t)count;
    for (size_t i = 0; i < branch->count; i++)
        read_bytes(reader, branch->hashes[i].bytes, sizeof(branch->hashes[i].bytes));
    return !reader->failed;
}

bool share_branch_decode(struct reader *reader, struct merkle_branch *branch)
{
    return read_branch(reader, MERKLE_BRANCH_MAX, branch);
}

void share_branch_encode(const struct merkle_branch *branch, struct buffer *out)
{
    write_varint(out, branch->count);
    for (size_t i = 0; i < branch->count; i++)
        write_bytes(out, branch->hashes[i].bytes, sizeof(branch->hashes[i].bytes));
}

// A script of a kind that can be paid, or empty.
static bool read_script(struct reader *reader, struct script *script)
{
    uint64_t size = read_varint(reader);
    if (reader->failed || size > SCRIPT_SIZE_MAX)
        return false;
    const uint8_t *bytes = read_view(reader, (size_t)size);
    return !reader->failed && (size == 0 || script_from_bytes(script, bytes, (size_t)size));
}

// Version 1: aux is empty or has 44 bytes that begin with fabe6d6d (section 2).
static bool read_aux(struct reader *reader, struct share_info *info)
{
    uint64_t size = read_varint(reader);
    if (reader->failed || (size != 0 && size != COINBASE_AUX_SIZE))
        return false;
    info->has_aux = size != 0;
    if (!info->has_aux)
        return true;
    read_bytes(reader, info->aux, sizeof(info->aux));
    return !reader->failed && memcmp(info->aux, aux_magic, sizeof(aux_magic)) == 0;
}

static bool needs_no_segwit(const struct script *script)
{
    enum script_kind kind = script_kind(script->bytes, script->size);
    return kind == SCRIPT_P2PKH || kind == SCRIPT_P2SH;
}

// A chain without segwit allows only P2PKH and P2SH, because coins sent to other kinds of script
// could never be spent there.
static bool read_payout_script(const struct pool *pool, struct reader *reader,
                               struct script *script)
{
    return read_script(reader, script) && script->size > 0 &&
           (chain_has_segwit(pool->chain) || needs_no_segwit(script));
}

// Empty, P2PKH or P2SH, and empty in a pool without an auxiliary chain.
static bool read_aux_script(const struct pool *pool, struct reader *reader, struct script *script)
{
    if (!read_script(reader, script))
        return false;
    return script->size == 0 || (pool->aux_chain != nullptr && needs_no_segwit(script));
}

bool share_info_decode(const struct pool *pool, struct reader *reader, struct share_info *info)
{
    memset(info, 0, sizeof(*info));
    info->version = pool->version;
    info->pool_id = pool->id;
    read_bytes(reader, info->anchor.bytes, sizeof(info->anchor.bytes));
    info->link_height = read_u32(reader);
    info->time = read_u32(reader);
    info->link_bits = read_u32(reader);
    info->grain_shift = read_u8(reader);
    read_bytes(reader, info->node_tag, sizeof(info->node_tag));
    if (reader->failed || !target_bits_are_canonical(info->link_bits))
        return false;
    if (!read_payout_script(pool, reader, &info->payout_script))
        return false;
    read_bytes(reader, info->body_root.bytes, sizeof(info->body_root.bytes));
    return pool->version == 1 ? read_aux(reader, info)
                              : read_aux_script(pool, reader, &info->aux_script);
}

void share_info_encode(const struct share_info *info, struct buffer *out)
{
    write_bytes(out, info->anchor.bytes, sizeof(info->anchor.bytes));
    write_u32(out, info->link_height);
    write_u32(out, info->time);
    write_u32(out, info->link_bits);
    write_u8(out, info->grain_shift);
    write_bytes(out, info->node_tag, sizeof(info->node_tag));
    write_varint(out, info->payout_script.size);
    write_bytes(out, info->payout_script.bytes, info->payout_script.size);
    write_bytes(out, info->body_root.bytes, sizeof(info->body_root.bytes));
    if (info->version > 1) {
        write_varint(out, info->aux_script.size);
        write_bytes(out, info->aux_script.bytes, info->aux_script.size);
        return;
    }
    write_varint(out, info->has_aux ? sizeof(info->aux) : 0);
    if (info->has_aux)
        write_bytes(out, info->aux, sizeof(info->aux));
}

struct hash256 share_info_hash(const struct share_info *info)
{
    struct buffer out = BUFFER_ON_STACK(SHARE_SIZE_MAX);
    if (info->version >= 3)
        write_bytes(&out, info->pool_id.bytes, sizeof(info->pool_id.bytes));
    share_info_encode(info, &out);
    // The state after sha256_init_tagged with "shoal/share". Each job needs this hash.
    static const struct sha256_midstate tagged = {{0x76012c31, 0x24e145e5, 0xff90c218, 0xca9d52eb,
                                                   0x157a5e13, 0x1767e293, 0xa0058877, 0x417b532c}};
    struct sha256 sha = sha256_init_from_midstate(&tagged, 1);
    sha256_update(&sha, out.data, out.size);
    return sha256_final(&sha);
}

static bool read_aux_work(struct reader *reader, struct aux_work *aux)
{
    aux->version = read_u32(reader);
    read_bytes(reader, aux->prev.bytes, sizeof(aux->prev.bytes));
    aux->time = read_u32(reader);
    aux->bits = read_u32(reader);
    aux->height = read_u32(reader);
    aux->value = read_u64(reader);
    return read_branch(reader, AUX_BRANCH_MAX, &aux->branch);
}

static void write_aux_work(const struct aux_work *aux, struct buffer *out)
{
    write_u32(out, aux->version);
    write_bytes(out, aux->prev.bytes, sizeof(aux->prev.bytes));
    write_u32(out, aux->time);
    write_u32(out, aux->bits);
    write_u32(out, aux->height);
    write_u64(out, aux->value);
    share_branch_encode(&aux->branch, out);
}

// Version 1 has its flags behind the extranonce, later versions have them first.
static void read_begin(const struct pool *pool, struct reader *reader, struct share *share,
                       uint8_t *flags)
{
    if (pool->version > 1)
        *flags = read_u8(reader);
    read_bytes(reader, share->header, sizeof(share->header));
    share->coinbase_value = read_u64(reader);
    read_bytes(reader, share->extranonce, sizeof(share->extranonce));
    if (pool->version == 1)
        *flags = read_u8(reader);
}

bool share_decode(const struct pool *pool, const uint8_t *bytes, size_t size, struct share *share)
{
    struct reader reader = reader_init(bytes, size);
    memset(share, 0, sizeof(*share));
    uint8_t version = read_u8(&reader);
    uint8_t flags = 0;
    read_begin(pool, &reader, share, &flags);
    // Version 1 has the byte has_witness in place of the flags, with the same meaning.
    int known = (chain_has_segwit(pool->chain) ? FLAG_WITNESS : 0) | (version > 1 ? FLAG_EARLY : 0);
    if (reader.failed || version != pool->version || (flags & ~known) != 0)
        return false;
    share->has_witness = (flags & FLAG_WITNESS) != 0;
    share->is_early = (flags & FLAG_EARLY) != 0;
    share->has_aux_work = pool->aux_chain != nullptr;
    if (share->has_witness)
        read_bytes(&reader, share->witness_commitment.bytes,
                   sizeof(share->witness_commitment.bytes));
    if (!share_branch_decode(&reader, &share->branch) ||
        (share->has_aux_work && !read_aux_work(&reader, &share->aux_work)))
        return false;
    return share_info_decode(pool, &reader, &share->info) && reader_is_done(&reader);
}

void share_encode(const struct share *share, struct buffer *out)
{
    uint8_t version = share->info.version;
    uint8_t flags =
        (uint8_t)((share->has_witness ? FLAG_WITNESS : 0) | (share->is_early ? FLAG_EARLY : 0));
    write_u8(out, version);
    if (version > 1)
        write_u8(out, flags);
    write_bytes(out, share->header, sizeof(share->header));
    write_u64(out, share->coinbase_value);
    write_bytes(out, share->extranonce, sizeof(share->extranonce));
    if (version == 1)
        write_u8(out, flags);
    if (share->has_witness)
        write_bytes(out, share->witness_commitment.bytes, sizeof(share->witness_commitment.bytes));
    share_branch_encode(&share->branch, out);
    if (share->has_aux_work)
        write_aux_work(&share->aux_work, out);
    share_info_encode(&share->info, out);
}

bool share_value_is_valid(uint64_t subsidy, uint64_t value)
{
    return value >= subsidy && value <= UINT64_C(1) << 53;
}

size_t share_header_at(const struct pool *pool)
{
    return pool->version == 1 ? 1 : 2;
}

bool body_decode(const uint8_t *bytes, size_t size, size_t grains_max, struct body *body)
{
    struct reader reader = reader_init(bytes, size);
    uint64_t count = read_varint(&reader);
    if (reader.failed || count > grains_max)
        return false;
    body->count = (size_t)count;
    body->ids = read_view(&reader, body->count * sizeof(struct hash256));
    if (!reader_is_done(&reader))
        return false;
    for (size_t i = 1; i < body->count; i++) {
        const uint8_t *id = body->ids + i * sizeof(struct hash256);
        if (memcmp(id - sizeof(struct hash256), id, sizeof(struct hash256)) >= 0)
            return false;
    }
    return true;
}

struct hash256 body_id_at(const struct body *body, size_t i)
{
    struct hash256 id;
    memcpy(id.bytes, body->ids + i * sizeof(id.bytes), sizeof(id.bytes));
    return id;
}

bool body_contains(const struct body *body, const struct hash256 *id)
{
    return body->count > 0 &&
           bsearch(id, body->ids, body->count, sizeof(*id), sorted_compare_hashes) != nullptr;
}

void body_encode(const struct hash256 *ids, size_t count, struct buffer *out)
{
    write_varint(out, count);
    for (size_t i = 0; i < count; i++)
        write_bytes(out, ids[i].bytes, sizeof(ids[i].bytes));
}

struct hash256 body_root(const uint8_t *bytes, size_t size)
{
    return sha256_tagged("shoal/body", bytes, size);
}
