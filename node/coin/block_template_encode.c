// The form in which a lender sends a template (docs/protocol/wire.md): all that a share needs of
// it.
#include "node/coin/block_template_parse.h"
#include "node/coin/pow/target.h"

// Node ids are hashes, so no node has this one.
static const struct hash256 no_lender = {"empty block"};

void block_template_encode(const struct block_template *block_template, struct buffer *out)
{
    const struct merkle_branch *branch = &block_template->branch;
    write_u32(out, (uint32_t)block_template->height);
    write_bytes(out, block_template->prev.bytes, sizeof(block_template->prev.bytes));
    write_u32(out, block_template->version);
    write_u32(out, block_template->bits);
    write_u32(out, block_template->time);
    write_u32(out, block_template->min_time);
    write_u64(out, block_template->coinbase_value);
    write_u8(out, block_template->has_witness ? 1 : 0);
    if (block_template->has_witness)
        write_bytes(out, block_template->witness_commitment.bytes, sizeof(struct hash256));
    write_u8(out, (uint8_t)branch->count);
    write_bytes(out, branch->hashes, branch->count * sizeof(struct hash256));
}

static bool read_fields(struct reader *reader, struct block_template *made)
{
    struct merkle_branch *branch = &made->branch;
    made->height = read_u32(reader);
    read_bytes(reader, made->prev.bytes, sizeof(made->prev.bytes));
    made->version = read_u32(reader);
    made->bits = read_u32(reader);
    made->time = read_u32(reader);
    made->min_time = read_u32(reader);
    made->coinbase_value = read_u64(reader);
    uint8_t witness = read_u8(reader);
    made->has_witness = witness == 1;
    if (made->has_witness)
        read_bytes(reader, made->witness_commitment.bytes, sizeof(struct hash256));
    branch->count = read_u8(reader);
    if (witness > 1 || branch->count > MERKLE_BRANCH_MAX)
        return false;
    read_bytes(reader, branch->hashes, branch->count * sizeof(struct hash256));
    return reader_is_done(reader);
}

struct block_template *block_template_decode(const uint8_t *bytes, size_t size,
                                             const struct hash256 *lender)
{
    struct reader reader = reader_init(bytes, size);
    struct block_template *made = block_template_new();
    struct u256 target;
    made->lender = *lender;
    if (read_fields(&reader, made) && made->height > 0 && made->min_time <= made->time &&
        target_expand(made->bits, &target))
        return made;
    block_template_release(made);
    return nullptr;
}

bool block_template_is_borrowed(const struct block_template *block_template)
{
    return block_template != nullptr && !hash_is_zero(&block_template->lender);
}

void block_template_mark_empty_block(struct block_template *block_template)
{
    block_template->is_provisional = false;
    block_template->lender = no_lender;
}

bool block_template_is_empty_block(const struct block_template *block_template)
{
    return block_template != nullptr && hash_equal(&block_template->lender, &no_lender);
}

bool block_template_needs_lender(const struct block_template *block_template)
{
    return block_template_is_borrowed(block_template) &&
           !block_template_is_empty_block(block_template);
}
