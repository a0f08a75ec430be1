#include "tests/unit/testnet/devchain/aux_maker.h"

#include <assert.h>
#include <string.h>
#include "node/coin/header.h"
#include "node/coin/pow/pow.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

#define BLOCK_MAX (4u << 20)

static const uint8_t zeros[100];
static const uint8_t marker[] = {0xfa, 0xbe, 0x6d, 0x6d};

void aux_spec_init(struct aux_spec *spec, const struct chain *chain)
{
    const struct block_entry *tip = chain_tip(chain);
    *spec = (struct aux_spec){
        .version = 0x00620104,
        .prev = tip->block.id,
        .time = tip->block.header.time + 60,
        .bits = chain_bits(chain),
        .height = tip->height + 1,
        .value = 1000000000000,
        .payees = 3,
        .parent_version = 0x20000000,
        .parent_branch = 2,
        .markers = 1,
        .tree_bytes = 8,
    };
}

// Heights up to 16 are an opcode; those of these tests fit into one byte otherwise.
static void write_height(int64_t height, struct buffer *out)
{
    assert(height > 0 && height < 128);
    if (height > 16)
        write_u8(out, 1);
    write_u8(out, (uint8_t)(height > 16 ? height : 0x50 + height));
}

static void write_outputs(const struct aux_spec *spec, struct buffer *out)
{
    write_varint(out, spec->payees + (spec->padding > 0 ? 1 : 0));
    for (size_t i = 0; i < spec->payees; i++) {
        uint64_t part = spec->value / spec->payees;
        write_u64(out, i == 0 ? spec->value - part * (spec->payees - 1) : part);
        write_u8(out, 25);
        write_bytes(out, "\x76\xa9\x14", 3);
        write_u32(out, (uint32_t)i);
        write_bytes(out, zeros, 16);
        write_bytes(out, "\x88\xac", 2);
    }
    if (spec->padding == 0)
        return;
    write_u64(out, 0);
    write_varint(out, spec->padding);
    for (size_t i = 0; i < spec->padding; i++)
        write_u8(out, 0x6a);
}

static void write_coinbase(const struct aux_spec *spec, bool has_witness, struct buffer *out)
{
    uint8_t bytes[16];
    struct buffer script = buffer_init_fixed(bytes, sizeof bytes);
    write_height(spec->height, &script);
    write_bytes(&script, "\x05shoal", 6);
    write_u32(out, 1);
    if (has_witness)
        write_bytes(out, "\x00\x01", 2);
    write_u8(out, 1);
    write_bytes(out, zeros, 32);
    write_u32(out, 0xffffffff);
    write_u8(out, (uint8_t)script.size);
    write_bytes(out, script.data, script.size);
    write_u32(out, 0xffffffff);
    write_outputs(spec, out);
    if (has_witness) {
        write_bytes(out, "\x01\x20", 2);
        write_bytes(out, zeros, 32);
    }
    write_u32(out, 0);
}

static struct hash256 hash_of(const struct buffer *bytes)
{
    struct hash256 hash = sha256d(bytes->data, bytes->size);
    return hash;
}

static void write_header(const struct aux_spec *spec, struct buffer *out)
{
    struct buffer coinbase = buffer_init(BLOCK_MAX);
    write_coinbase(spec, false, &coinbase);
    struct hash256 root = hash_of(&coinbase);
    root.bytes[0] ^= spec->is_root_wrong;
    buffer_clear(&coinbase);
    write_u32(out, spec->version);
    write_bytes(out, spec->prev.bytes, 32);
    write_bytes(out, root.bytes, 32);
    write_u32(out, spec->time);
    write_u32(out, spec->bits);
    write_u32(out, 0);
}

// Hash i of a branch; any hashes do.
static struct hash256 sibling(size_t i)
{
    return (struct hash256){{(uint8_t)(i + 1), 7}};
}

static struct hash256 fold(struct hash256 hash, size_t count, uint32_t index)
{
    for (size_t i = 0; i < count; i++) {
        struct hash256 other = sibling(i);
        bool is_right = (index >> i & 1) != 0;
        struct sha256 sha = sha256_init();
        sha256_update(&sha, is_right ? &other : &hash, 32);
        sha256_update(&sha, is_right ? &hash : &other, 32);
        hash = sha256d_final(&sha);
    }
    return hash;
}

static void write_branch(size_t count, uint32_t index, struct buffer *out)
{
    write_varint(out, count);
    for (size_t i = 0; i < count; i++) {
        struct hash256 hash = sibling(i);
        write_bytes(out, hash.bytes, 32);
    }
    write_u32(out, index);
}

static uint32_t slot(const struct aux_spec *spec)
{
    uint64_t r = spec->tree_nonce;
    r = r * 1103515245 + 12345;
    r += 98;
    r = r * 1103515245 + 12345;
    uint64_t leaves = UINT64_C(1) << spec->chain_branch;
    return (uint32_t)((r + spec->slots_off) % leaves);
}

static void write_script(const struct aux_spec *spec, struct hash256 root, struct buffer *out)
{
    write_bytes(out, zeros, spec->zeros);
    if (spec->markers > 0)
        write_bytes(out, marker, sizeof marker);
    write_bytes(out, zeros, spec->gap);
    for (size_t i = 0; i < 32; i++)
        write_u8(out, root.bytes[spec->is_root_in_wire_order ? i : 31 - i]);
    uint8_t bytes[8];
    struct buffer tree = buffer_init_fixed(bytes, sizeof bytes);
    write_u32(&tree, spec->tree_size > 0 ? spec->tree_size : 1u << spec->chain_branch);
    write_u32(&tree, spec->tree_nonce);
    write_bytes(out, bytes, spec->tree_bytes);
    write_bytes(out, zeros, spec->tail);
    for (unsigned i = 1; i < spec->markers; i++)
        write_bytes(out, marker, sizeof marker);
}

static void write_parent_coinbase(const struct aux_spec *spec, const struct hash256 *root,
                                  struct buffer *out)
{
    uint8_t bytes[200];
    struct buffer script = buffer_init_fixed(bytes, sizeof bytes);
    write_script(spec, *root, &script);
    write_u32(out, 2);
    write_u8(out, 1);
    write_bytes(out, zeros, 32);
    write_u32(out, 0xffffffff);
    write_u8(out, (uint8_t)script.size);
    write_bytes(out, script.data, script.size);
    write_u32(out, 0xfffffffe);
    write_u8(out, 1);
    write_u64(out, 5);
    write_bytes(out, "\x01\x51", 2);
    write_u32(out, 9);
}

// Searches a nonce for the parent header, with scrypt.
static void write_parent(const struct aux_spec *spec, const struct hash256 *root,
                         struct buffer *out)
{
    struct header header = {.version = spec->parent_version, .merkle_root = *root};
    uint8_t bytes[HEADER_SIZE];
    struct u256 target;
    struct hash256 hash;
    struct pow_memory *memory = pow_memory_new(POW_SCRYPT);
    target_expand(spec->bits, &target);
    do {
        header.nonce++;
        header_encode(&header, bytes);
        pow_hash(memory, bytes, &hash);
    } while (target_is_met(&hash, &target) == spec->is_parent_without_work);
    pow_memory_free(memory);
    write_bytes(out, bytes, sizeof bytes);
}

static void write_auxpow(const struct aux_spec *spec, struct hash256 id, struct buffer *out)
{
    struct hash256 root = fold(id, spec->chain_branch, slot(spec));
    struct buffer coinbase = buffer_init(1000);
    write_parent_coinbase(spec, &root, &coinbase);
    struct hash256 parent_root =
        fold(hash_of(&coinbase), spec->parent_branch, spec->coinbase_index);
    parent_root.bytes[0] ^= spec->is_parent_root_wrong;
    write_bytes(out, coinbase.data, coinbase.size);
    write_bytes(out, zeros, 32);
    write_branch(spec->parent_branch, spec->coinbase_index, out);
    write_branch(spec->chain_branch, slot(spec), out);
    write_parent(spec, &parent_root, out);
    buffer_clear(&coinbase);
}

void aux_make(const struct aux_spec *spec, struct buffer *out)
{
    *out = buffer_init(BLOCK_MAX);
    write_header(spec, out);
    if ((spec->version & 0x100) != 0)
        write_auxpow(spec, hash_of(out), out);
    write_u8(out, 1);
    write_coinbase(spec, spec->has_witness, out);
    assert(!out->failed);
}
