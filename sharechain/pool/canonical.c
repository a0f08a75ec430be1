#include "sharechain/pool/canonical.h"
#include <stdio.h>
#include <string.h>

static bool fail(struct pool_error *error, const char *key, const char *text)
{
    snprintf(error->key, sizeof(error->key), "%s", key);
    return error_set(&error->cause, "%s", text);
}

static bool fail_unknown(struct pool_error *error, const char *key)
{
    return fail(error, key, "unknown to this release: update shoal");
}

static void read_numbers(struct reader *reader, struct pool *pool)
{
    pool->link_spacing = read_u32(reader);
    pool->half_life = read_u32(reader);
    pool->easiest_bits = read_u32(reader);
    pool->grains_per_link = read_u16(reader);
    pool->body_grains_max = read_u16(reader);
    pool->horizon = read_u16(reader);
    pool->inclusion_fee_bp = read_u16(reader);
    pool->window_multiple = read_u32(reader);
    pool->window_blocks = read_u32(reader);
    pool->outputs = read_u16(reader);
    pool->min_payout = read_u64(reader);
    pool->genesis_time = read_u32(reader);
    pool->anchor_height = read_u32(reader);
    pool->anchor_prev_time = read_u32(reader);
}

static const struct aux_chain *find_aux_chain(uint8_t code)
{
    const struct aux_chain *aux;
    for (size_t i = 0; (aux = aux_chain_row(i)) != nullptr && aux->code != code; i++)
        continue;
    return aux;
}

bool pool_canonical_read(const uint8_t *data, size_t size, struct pool *pool,
                         struct pool_error *error)
{
    struct reader reader = reader_init(data, size);
    memset(error, 0, sizeof(*error));
    pool_defaults(pool);
    pool->version = read_u8(&reader);
    if (pool->version > POOL_VERSION_MAX)
        return fail_unknown(error, "version");
    uint64_t name_size = read_varint(&reader);
    if (name_size > POOL_NAME_MAX)
        return fail(error, "name", "longer than 32 characters");
    read_bytes(&reader, pool->name, name_size);
    pool->chain = chain_params_by_code(read_u8(&reader));
    read_numbers(&reader, pool);
    read_bytes(&reader, pool->anchor_header, HEADER_SIZE);
    uint8_t aux_code = pool->version >= 2 ? read_u8(&reader) : 0;
    pool->aux_chain = find_aux_chain(aux_code);
    if (!reader_is_done(&reader) || strlen(pool->name) != name_size)
        return fail(error, "", "not the canonical form of a pool");
    if (pool->chain == nullptr)
        return fail_unknown(error, "chain");
    if (aux_code != 0 && pool->aux_chain == nullptr)
        return fail_unknown(error, "aux_chain");
    return pool_finish(pool, error);
}
