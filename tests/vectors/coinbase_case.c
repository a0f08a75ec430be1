// coinbase.json: the coinbase, its ids and its merkle root (protocol section 3). In version 2 also
// auxiliary blocks.
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"
#include "tests/vectors/vectors.h"

#define SIZE_MAX_OF_COINBASE 1000000u

// The parts of a coinbase. Owns `outputs`.
struct parts {
    int64_t height;
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    bool has_witness;
    struct hash256 witness_commitment;
    struct coinbase_output *outputs;
    size_t outputs_count;
    bool is_early;
    uint8_t aux[COINBASE_AUX_SIZE];
    size_t aux_size; // 0: none
};

void vector_recipe_script(const char *salt, uint64_t i, struct script *script)
{
    uint8_t bytes[22] = {0x00, 0x14};
    char text[320];
    snprintf(text, sizeof(text), "%s%" PRIu64, salt, i);
    struct hash256 hash = sha256_once(text, strlen(text));
    memcpy(bytes + 2, hash.bytes, 20);
    if (!script_from_bytes(script, bytes, sizeof(bytes)))
        abort();
}

static bool room_for_outputs(const struct vector_case *c, struct parts *parts, uint64_t count)
{
    if (count <= COINBASE_OUTPUTS_MAX)
        parts->outputs = calloc((size_t)count + 1, sizeof(parts->outputs[0]));
    if (parts->outputs == nullptr)
        vector_malformed(c, "outputs", "too many");
    return parts->outputs != nullptr;
}

static bool read_recipe(const struct vector_case *c, struct json_value recipe, struct parts *parts)
{
    uint64_t count;
    char salt[256];
    if (!vector_read_u64(c, recipe, "n", &count) || !room_for_outputs(c, parts, count))
        return false;
    if (!json_to_text(json_get(recipe, "salt"), salt, sizeof(salt)) ||
        !json_text_equals(json_get(recipe, "amount"), "1000 + i")) {
        vector_malformed(c, "outputs_recipe", "no salt, or another rule for the amounts");
        return false;
    }
    parts->outputs_count = (size_t)count;
    for (size_t i = 0; i < parts->outputs_count; i++) {
        parts->outputs[i].amount = 1000 + i;
        vector_recipe_script(salt, i, &parts->outputs[i].script);
    }
    return true;
}

// An object with script and amount, or "script:amount".
static bool read_output(const struct vector_case *c, struct json_value value,
                        struct coinbase_output *output)
{
    struct u256 amount;
    if (json_is_object(value))
        return vector_read_any_script(c, value, "script", &output->script) &&
               vector_read_u64(c, value, "amount", &output->amount);
    if (!vector_value_pair(value, &output->script, &amount) || u256_bit_length(&amount) > 64) {
        vector_malformed(c, "outputs", "not script:amount");
        return false;
    }
    output->amount = u256_low_u64(&amount);
    return true;
}

static bool read_list(const struct vector_case *c, struct json_value list, struct parts *parts)
{
    if (!json_is_array(list)) {
        vector_malformed(c, "outputs", "no list");
        return false;
    }
    if (!room_for_outputs(c, parts, json_size(list)))
        return false;
    for (struct json_value v = json_first(list); json_exists(v); v = json_next(v)) {
        if (!read_output(c, v, &parts->outputs[parts->outputs_count++]))
            return false;
    }
    return true;
}

static bool read_outputs(const struct vector_case *c, struct json_value inputs, struct parts *parts)
{
    struct json_value recipe = json_get(inputs, "outputs_recipe");
    return json_exists(recipe) ? read_recipe(c, recipe, parts)
                               : read_list(c, json_get(inputs, "outputs"), parts);
}

// Version 2: flags and the commitment to the auxiliary block.
static bool read_flags(const struct vector_case *c, struct json_value inputs, struct parts *parts)
{
    uint64_t flags;
    uint8_t bytes[sizeof(parts->aux) + 1]; // the reader needs room for one more
    if (!json_exists(json_get(inputs, "flags")))
        return true;
    struct buffer aux = buffer_init_fixed(bytes, sizeof(bytes));
    if (!vector_read_u64(c, inputs, "flags", &flags) || !vector_read_blob(c, inputs, "aux", &aux))
        return false;
    parts->is_early = (flags & 2) != 0;
    parts->aux_size = aux.size;
    memcpy(parts->aux, bytes, sizeof(parts->aux));
    if (aux.size % sizeof(parts->aux) != 0 || (flags & 1) != parts->has_witness)
        vector_malformed(c, "flags", "not those of the other inputs");
    return vector_is_clean(c);
}

static bool read_parts(const struct vector_case *c, struct json_value inputs, struct parts *parts)
{
    struct json_value witness = json_get(inputs, "witness_commitment");
    parts->has_witness = !json_is_null(witness);
    if (parts->has_witness &&
        !vector_read_hash(c, inputs, "witness_commitment", &parts->witness_commitment))
        return false;
    if (!vector_read_i64(c, inputs, "height", &parts->height) ||
        !vector_read_hex(c, inputs, "extranonce", parts->extranonce, sizeof(parts->extranonce)))
        return false;
    return read_flags(c, inputs, parts) && read_outputs(c, inputs, parts);
}

// The coinbase in one piece, and its txid from the prepared prefix, as for every share.
static void write_coinbase(const struct parts *parts, const struct share_info *info,
                           struct buffer *out, struct hash256 *txid)
{
    struct hash256 hash;
    struct coinbase_prefix prefix;
    struct coinbase_spec spec = {
        .height = parts->height,
        .aux = parts->aux_size > 0 ? parts->aux
               : info->has_aux     ? info->aux
                                   : nullptr,
        .outputs = parts->outputs,
        .outputs_count = parts->outputs_count,
        .witness_commitment = parts->has_witness ? &parts->witness_commitment : nullptr,
    };
    struct coinbase_end end = {&hash, parts->extranonce, parts->height};
    struct buffer bytes = buffer_init(coinbase_prefix_size_max(parts->outputs_count));
    coinbase_write_prefix(&spec, &bytes);
    hash = share_info_hash(info);
    if (bytes.failed)
        abort(); // above coinbase_prefix_size_max, or out of memory
    coinbase_prefix_init(&prefix, bytes.data, bytes.size, parts->is_early);
    coinbase_write(&prefix, &end, out);
    coinbase_txid(&prefix, &end, txid);
    buffer_clear(&bytes);
}

bool vector_build_coinbase(const struct vector_case *c, struct json_value inputs,
                           const struct share_info *info, struct buffer *coinbase)
{
    struct parts parts = {.height = 0};
    struct hash256 txid;
    bool is_read = read_parts(c, inputs, &parts);
    if (is_read)
        write_coinbase(&parts, info, coinbase, &txid);
    free(parts.outputs);
    return is_read;
}

static void check_ids(const struct vector_case *c, const struct share_info *info,
                      const struct buffer *coinbase, const struct hash256 *txid)
{
    struct merkle_branch branch;
    struct hash256 info_hash = share_info_hash(info);
    vector_check_hash(c, c->expect, "share_info_hash", &info_hash);
    vector_check_hash(c, c->expect, "txid", txid);
    struct hash256 whole = sha256d(coinbase->data, coinbase->size);
    vector_check_hash(c, c->expect, "txid", &whole);
    if (!vector_read_branch(c, c->inputs, "merkle_branch", &branch))
        return;
    struct hash256 root = merkle_branch_root(&branch, txid);
    vector_check_hash(c, c->expect, "merkle_root", &root);
}

bool vector_read_info(const struct vector_case *c, const struct pool *pool, struct share_info *info)
{
    uint8_t bytes[SHARE_SIZE_MAX];
    struct buffer buffer = buffer_init_fixed(bytes, sizeof(bytes));
    if (!vector_read_blob(c, c->inputs, "share_info", &buffer))
        return false;
    struct reader reader = reader_init(buffer.data, buffer.size);
    if (!share_info_decode(pool, &reader, info) || !reader_is_done(&reader))
        vector_malformed(c, "share_info", "it does not decode");
    return vector_is_clean(c);
}

static void check_coinbase(const struct vector_case *c, const struct parts *parts,
                           const struct share_info *info)
{
    struct hash256 txid;
    struct buffer coinbase = buffer_init(SIZE_MAX_OF_COINBASE);
    write_coinbase(parts, info, &coinbase, &txid);
    struct hash256 hash = sha256_once(coinbase.data, coinbase.size);
    vector_known_keys(c, c->expect,
                      "coinbase coinbase_sha256 size txid merkle_root share_info_hash");
    vector_check_hex(c, c->expect, "coinbase", coinbase.data, coinbase.size);
    vector_check_hash(c, c->expect, "coinbase_sha256", &hash);
    vector_check_u64(c, c->expect, "size", coinbase.size);
    check_ids(c, info, &coinbase, &txid);
    buffer_clear(&coinbase);
}

enum case_outcome vector_coinbase_case(const struct vector_case *c)
{
    struct parts parts = {.height = 0};
    struct share_info info;
    struct pool pool;
    if (vector_read_form(c, &pool) && vector_read_info(c, &pool, &info) &&
        read_parts(c, c->inputs, &parts)) {
        vector_check_hex(c, c->inputs, "aux", info.aux, info.has_aux ? sizeof(info.aux) : 0);
        check_coinbase(c, &parts, &info);
    }
    free(parts.outputs);
    return vector_outcome(c);
}

// From version 2 on. A case without a pool has version 2, where all auxiliary chains have the same
// forms.
enum case_outcome vector_parent_case(const struct vector_case *c)
{
    struct parts parts = {.height = 0};
    struct share_info info;
    struct pool pool = {.version = 2, .chain = chain_params_by_name("litecoin")};
    if (read_parts(c, c->inputs, &parts)) {
        pool.aux_chain = parts.aux_size > 0 ? aux_chain_row(0) : nullptr;
        bool has_pool = json_exists(json_get(c->inputs, "pool"));
        if ((!has_pool || vector_read_form(c, &pool)) && vector_read_info(c, &pool, &info))
            check_coinbase(c, &parts, &info);
    }
    free(parts.outputs);
    return vector_outcome(c);
}

bool vector_read_aux_work(const struct vector_case *c, struct json_value value,
                          struct aux_work *aux)
{
    memset(aux, 0, sizeof(*aux));
    vector_known_keys(c, value,
                      "aux_version aux_prev aux_time aux_bits aux_height aux_value aux_branch");
    return vector_read_u32(c, value, "aux_version", &aux->version) &&
           vector_read_hash(c, value, "aux_prev", &aux->prev) &&
           vector_read_u32(c, value, "aux_time", &aux->time) &&
           vector_read_bits(c, value, "aux_bits", &aux->bits) &&
           vector_read_u32(c, value, "aux_height", &aux->height) &&
           vector_read_u64(c, value, "aux_value", &aux->value) &&
           vector_read_branch(c, value, "aux_branch", &aux->branch);
}

enum case_outcome vector_aux_case(const struct vector_case *c)
{
    struct parts parts = {.height = 0};
    struct aux_work aux;
    struct hash256 txid, hash;
    uint8_t header_bytes[HEADER_SIZE], commitment[COINBASE_AUX_SIZE];
    struct buffer coinbase = buffer_init(SIZE_MAX_OF_COINBASE);
    if (vector_read_aux_work(c, json_get(c->inputs, "aux_work"), &aux) &&
        read_outputs(c, c->inputs, &parts)) {
        aux_block_make(&aux, parts.outputs, parts.outputs_count, &coinbase, header_bytes);
        aux_commitment(header_bytes, commitment);
        struct header header = header_decode(header_bytes);
        vector_known_keys(c, c->expect,
                          "aux_coinbase aux_coinbase_sha256 size aux_txid root aux_header aux_hash "
                          "aux");
        vector_check_hex(c, c->expect, "aux_coinbase", coinbase.data, coinbase.size);
        vector_check_u64(c, c->expect, "size", coinbase.size);
        hash = sha256_once(coinbase.data, coinbase.size);
        vector_check_hash(c, c->expect, "aux_coinbase_sha256", &hash);
        txid = sha256d(coinbase.data, coinbase.size);
        vector_check_hash(c, c->expect, "aux_txid", &txid);
        vector_check_hash(c, c->expect, "root", &header.merkle_root);
        vector_check_hex(c, c->expect, "aux_header", header_bytes, sizeof(header_bytes));
        hash = header_id(header_bytes);
        vector_check_hash(c, c->expect, "aux_hash", &hash);
        vector_check_hex(c, c->expect, "aux", commitment, sizeof(commitment));
    }
    buffer_clear(&coinbase);
    free(parts.outputs);
    return vector_outcome(c);
}

enum case_outcome vector_aux_block_case(const struct vector_case *c)
{
    struct merkle_branch branch;
    uint8_t header[HEADER_SIZE], aux_header[HEADER_SIZE];
    struct buffer coinbase = buffer_init(SIZE_MAX_OF_COINBASE);
    struct buffer aux_coinbase = buffer_init(SIZE_MAX_OF_COINBASE);
    struct buffer block = buffer_init(3 * SIZE_MAX_OF_COINBASE);
    if (vector_read_hex(c, c->inputs, "aux_header", aux_header, sizeof(aux_header)) &&
        vector_read_hex(c, c->inputs, "header", header, sizeof(header)) &&
        vector_read_blob(c, c->inputs, "coinbase", &coinbase) &&
        vector_read_blob(c, c->inputs, "aux_coinbase", &aux_coinbase) &&
        vector_read_branch(c, c->inputs, "merkle_branch", &branch)) {
        struct aux_proof proof = {coinbase.data, coinbase.size, &branch, header};
        aux_block_write_begin(aux_header, &proof, &block);
        write_varint(&block, 1);
        write_bytes(&block, aux_coinbase.data, aux_coinbase.size);
        vector_known_keys(c, c->expect, "aux_block");
        vector_check_hex(c, c->expect, "aux_block", block.data, block.size);
    }
    buffer_clear(&coinbase);
    buffer_clear(&aux_coinbase);
    buffer_clear(&block);
    return vector_outcome(c);
}
