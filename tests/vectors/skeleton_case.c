// skeleton.json: skeletons and walks along them (protocol section 9).
#include "sharechain/rules/skeleton.h"
#include <string.h>
#include "node/coin/pow/pow.h"
#include "sharechain/rules/trail.h"
#include "tests/vectors/vectors.h"

#define BLOB_MAX 1000000u

// Given complete, or built from its parts.
static bool read_coinbase(const struct vector_case *c, const struct share_info *info,
                          struct buffer *coinbase)
{
    struct json_value parts = json_get(c->inputs, "coinbase_parts");
    if (json_is_present(parts))
        return vector_build_coinbase(c, parts, info, coinbase);
    return vector_read_blob(c, c->inputs, "coinbase", coinbase);
}

static void check_parts(const struct vector_case *c, const struct skeleton *skeleton)
{
    struct hash256 id = header_id(skeleton->header);
    vector_check_u64(c, c->expect, "blocks", skeleton->blocks);
    vector_check_hex(c, c->expect, "rest", skeleton->remainder, skeleton->remainder_size);
    vector_check_i64(c, c->expect, "height", skeleton_height(skeleton));
    vector_check_hash(c, c->expect, "id", &id);
}

static void check_encoding(const struct vector_case *c, const struct pool *pool,
                           const struct skeleton *skeleton)
{
    struct skeleton again;
    struct buffer bytes = buffer_init(BLOB_MAX);
    skeleton_encode(skeleton, &bytes);
    vector_known_keys(c, c->expect, "skeleton blocks rest height id");
    vector_check_hex(c, c->expect, "skeleton", bytes.data, bytes.size);
    check_parts(c, skeleton);
    if (!skeleton_decode(pool, bytes.data, bytes.size, &again))
        vector_malformed(c, "skeleton", "it does not read back");
    else
        check_parts(c, &again);
    buffer_clear(&bytes);
}

enum case_outcome vector_skeleton_encode_case(const struct vector_case *c)
{
    struct share share = {.coinbase_value = 0};
    struct skeleton skeleton;
    struct pool pool;
    struct buffer coinbase = buffer_init(BLOB_MAX);
    if (vector_read_form(c, &pool) &&
        vector_read_hex(c, c->inputs, "header", share.header, sizeof(share.header)) &&
        vector_read_branch(c, c->inputs, "merkle_branch", &share.branch) &&
        vector_read_info(c, &pool, &share.info) && read_coinbase(c, &share.info, &coinbase)) {
        if (coinbase.size < 127) {
            vector_malformed(c, "coinbase", "too short for one block before the rest");
        } else {
            skeleton_make(&share, coinbase.data, coinbase.size, &skeleton);
            check_encoding(c, &pool, &skeleton);
        }
    }
    buffer_clear(&coinbase);
    return vector_outcome(c);
}

enum case_outcome vector_skeleton_read_case(const struct vector_case *c)
{
    struct skeleton skeleton;
    struct pool pool;
    struct buffer bytes = buffer_init(BLOB_MAX);
    if (vector_read_form(c, &pool) && vector_read_blob(c, c->inputs, "hex", &bytes) &&
        vector_agrees_to_accept(c, skeleton_decode(&pool, bytes.data, bytes.size, &skeleton))) {
        vector_known_keys(c, c->expect, "blocks rest height id");
        check_parts(c, &skeleton);
    }
    buffer_clear(&bytes);
    return vector_outcome(c);
}

static bool add_headers(const struct vector_case *c, struct header_chain *headers)
{
    struct json_value list = json_get(c->inputs, "headers");
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        uint8_t bytes[HEADER_SIZE];
        if (!json_to_hex(v, bytes, sizeof(bytes))) {
            vector_malformed(c, "headers", "not 80 bytes");
            return false;
        }
        header_chain_add(headers, bytes, nullptr);
    }
    return true;
}

static bool take_skeleton(struct skeleton_walk *walk, struct pow_memory *memory,
                          struct json_value value)
{
    struct skeleton skeleton;
    struct hash256 pow;
    struct buffer bytes = buffer_init(BLOB_MAX);
    bool follows = vector_value_blob(value, &bytes) &&
                   skeleton_decode(walk->pool, bytes.data, bytes.size, &skeleton);
    if (follows) {
        pow_hash(memory, skeleton.header, &pow);
        follows = skeleton_walk_step(walk, &skeleton, &pow);
    }
    buffer_clear(&bytes);
    return follows;
}

// Adds each link to the trail, and link 0 before link 1.
static bool take_skeletons(struct skeleton_walk *walk, struct pow_memory *memory,
                           struct json_value list, struct trail *trail)
{
    const struct skeleton_walk start = *walk;
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        if (!take_skeleton(walk, memory, v))
            return false;
        if (walk->height == 1)
            trail_add(trail, &start);
        trail_add(trail, walk);
    }
    return true;
}

static void check_history(const struct vector_case *c, const struct pool *pool,
                          const struct trail *trail)
{
    struct level cut = {};
    struct u256 work;
    if (!json_to_i64(json_get(c->inputs, "cut"), &cut.number))
        vector_malformed(c, "cut", "no integer");
    (void)trail_recent_work(trail, cut, &work);
    vector_check_u256(c, c->expect, "recent_work", &work);
    int64_t base = trail_base(trail, pool);
    if (!json_is_null(json_get(c->expect, "base")))
        vector_check_i64(c, c->expect, "base", base);
    else if (base >= 0)
        vector_mismatch(c, "base", "a link", "none");
}

static void follow(const struct vector_case *c, const struct pool *pool,
                   struct header_chain *headers, struct pow_memory *memory)
{
    struct skeleton_walk walk;
    struct trail trail = {.links = nullptr};
    bool has_cut = json_exists(json_get(c->inputs, "cut"));
    if (!add_headers(c, headers))
        return;
    if (has_cut)
        skeleton_walk_init_anywhere(&walk, pool, headers);
    else
        skeleton_walk_init(&walk, pool, headers);
    bool follows = take_skeletons(&walk, memory, json_get(c->inputs, "skeletons"), &trail);
    if (vector_agrees_to_accept(c, follows)) {
        vector_known_keys(c, c->expect,
                          has_cut ? "id height recent_work base" : "id height cum_work");
        vector_check_hash(c, c->expect, "id", &walk.id);
        vector_check_u64(c, c->expect, "height", walk.height);
        vector_check_u256(c, c->expect, "cum_work", &walk.work);
        if (has_cut)
            check_history(c, pool, &trail);
    }
    trail_clear(&trail);
}

enum case_outcome vector_skeleton_follow_case(const struct vector_case *c)
{
    struct pool pool;
    if (!vector_read_pool(c, &pool))
        return CASE_FAILED;
    struct header_chain *headers = header_chain_new(c->env, &pool, nullptr);
    struct pow_memory *memory = pow_memory_new(pool.chain->pow);
    if (headers != nullptr && memory != nullptr)
        follow(c, &pool, headers, memory);
    else
        vector_malformed(c, "case", "out of memory");
    pow_memory_free(memory);
    header_chain_free(headers);
    return vector_outcome(c);
}
