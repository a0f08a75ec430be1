#include "node/coin/block_template.h"

#include <assert.h>
#include <stdlib.h>
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/coin/block_template_parse.h"
#include "node/coin/block_template_sorted.h"
#include "node/coin/pow/sha256.h"

#define WITNESS_SCALE     4u
#define VERSION_SIZE      4
#define LOCKTIME_SIZE     4
#define COINBASE_SIZE_MIN (VERSION_SIZE + 1 + 41 + 1 + 9 + LOCKTIME_SIZE)

const char *template_result_text(enum template_result result)
{
    switch (result) {
    case TEMPLATE_OK:
        return "the template is valid";
    case TEMPLATE_MALFORMED:
        return "a field is missing or has the wrong type";
    case TEMPLATE_TOO_LARGE:
        return "it is larger than a block can be, or leaves no room for the coinbase";
    case TEMPLATE_RULES_UNKNOWN:
        return "it requires an unsupported consensus rule: the full node is on another chain than "
               "the pool, or shoal must be updated";
    case TEMPLATE_COINBASE_LOW:
        return "it pays less than the subsidy at its height: check that the full node is on the "
               "pool's chain";
    case TEMPLATE_TX_BAD:
        return "it contains a malformed transaction or one with a wrong id";
    }
    return "it is invalid";
}

static size_t varint_size(uint64_t value)
{
    struct buffer out = BUFFER_ON_STACK(9);
    write_varint(&out, value);
    return out.size;
}

// Computes the weight and sigops left for transactions. Before segwit, daemons count sigops in
// units four times as large; the coinbase's are then counted too high, which is safe.
static bool find_room(struct template_parse *parse, const struct coinbase_needs *needs,
                      struct template_room *room)
{
    uint64_t header = HEADER_SIZE + varint_size(parse->made->memory->txs.count + 1);
    uint64_t weight_fixed = needs->weight + WITNESS_SCALE * header;
    parse->field = "sigoplimit";
    if (needs->sigops > parse->sigop_limit)
        return false;
    parse->field = "weightlimit";
    if (weight_fixed > parse->weight_limit)
        return false;
    room->weight = parse->weight_limit - weight_fixed;
    room->sigops = parse->sigop_limit - needs->sigops;
    room->keeps_last = parse->made->mweb != nullptr;
    return true;
}

// Keeps the marked transactions and subtracts the fees of the others from the coinbase value.
static enum template_result keep_marked(struct template_parse *parse, const bool *is_kept)
{
    struct block_template *made = parse->made;
    struct template_txs *txs = &made->memory->txs;
    assert(parse->params->fast_time == 0); // chains with fast blocks use choose_sorted
    uint64_t subsidy = chain_subsidy(parse->params, PACE_USUAL, made->height);
    made->txs = txs->txs;
    for (size_t i = 0; i < txs->count; i++) {
        if (is_kept[i]) {
            txs->ids[made->txs_count] = txs->ids[i];
            made->txs[made->txs_count++] = txs->txs[i];
            continue;
        }
        parse->field = "transactions[].fee";
        if (!txs->has_fee[i])
            return TEMPLATE_MALFORMED;
        if (txs->txs[i].fee > made->coinbase_value - subsidy)
            return TEMPLATE_COINBASE_LOW;
        made->coinbase_value -= txs->txs[i].fee;
    }
    made->txs_dropped = txs->count - made->txs_count;
    return TEMPLATE_OK;
}

static enum template_result trim(struct template_parse *parse, const struct coinbase_needs *needs)
{
    const struct template_txs *txs = &parse->made->memory->txs;
    struct template_room room;
    bool *is_kept = memory_new(txs->count, sizeof *is_kept);
    enum template_result result = TEMPLATE_TOO_LARGE;
    if (find_room(parse, needs, &room) && template_txs_trim(txs, &room, is_kept))
        result = keep_marked(parse, is_kept);
    free(is_kept);
    return result;
}

static enum template_result read_txs(struct template_parse *parse, const bool *is_kept)
{
    struct block_template *made = parse->made;
    enum template_result result =
        template_txs_read(json_get(parse->source, "transactions"), is_kept, parse->params,
                          &made->memory->txs, &parse->field);
    // The extension block needs its HogEx, the last transaction.
    if (result == TEMPLATE_OK && made->mweb != nullptr && made->memory->txs.count == 0) {
        parse->field = "mweb";
        return TEMPLATE_MALFORMED;
    }
    return result;
}

// The size of a block's header, transaction count and largest possible coinbase. txs_count excludes
// the coinbase.
static uint64_t frame_size(const struct coinbase_needs *needs, uint64_t txs_count)
{
    return HEADER_SIZE + varint_size(txs_count + 1) + needs->weight / WITNESS_SCALE;
}

// What remains without any fees is the subsidy by the daemon's own rules, which may differ from the
// pool's.
static enum template_result subtract_fees(struct template_parse *parse, uint64_t sats)
{
    parse->field = "transactions[].fee";
    if (sats > parse->made->coinbase_value)
        return TEMPLATE_COINBASE_LOW;
    parse->made->coinbase_value -= sats;
    return TEMPLATE_OK;
}

// Reads the transactions that fit into `room` bytes.
static enum template_result trim_sorted(struct template_parse *parse, struct json_value list,
                                        uint64_t room)
{
    bool *is_kept = memory_new(json_size(list), sizeof *is_kept);
    uint64_t dropped_sats = 0;
    enum template_result result = TEMPLATE_MALFORMED;
    parse->field = "transactions";
    if (template_sorted_choose(list, room, is_kept, &dropped_sats))
        result = read_txs(parse, is_kept);
    free(is_kept);
    return result == TEMPLATE_OK ? subtract_fees(parse, dropped_sats) : result;
}

static enum template_result choose_sorted(struct template_parse *parse,
                                          const struct coinbase_needs *needs)
{
    struct block_template *made = parse->made;
    struct json_value list = json_get(parse->source, "transactions");
    uint64_t size_max = parse->size_limit < LIMIT_TEMPLATE_BLOCK_SIZE ? parse->size_limit
                                                                      : LIMIT_TEMPLATE_BLOCK_SIZE;
    uint64_t count = json_size(list), sats;
    uint64_t frame = frame_size(needs, count);
    parse->field = "sizelimit";
    if (frame > size_max)
        return TEMPLATE_TOO_LARGE;
    if (json_to_u64(json_get(list, "count"), &count)) { // see block_template_sieve.h
        made->txs_dropped = (size_t)count;
        parse->field = "transactions[].fee";
        return json_to_u64(json_get(list, "fee"), &sats) ? subtract_fees(parse, sats)
                                                         : TEMPLATE_MALFORMED;
    }
    bool fits = count <= LIMIT_TEMPLATE_TXS && template_txs_size(list) <= size_max - frame;
    enum template_result result =
        fits ? read_txs(parse, nullptr) : trim_sorted(parse, list, size_max - frame);
    made->txs = made->memory->txs.txs;
    made->txs_count = made->memory->txs.count;
    made->txs_dropped = (size_t)count - made->txs_count;
    return result;
}

static enum template_result choose_txs(struct template_parse *parse,
                                       const struct coinbase_needs *needs)
{
    if (parse->params->has_sorted_txs)
        return choose_sorted(parse, needs);
    enum template_result result = read_txs(parse, nullptr);
    return result == TEMPLATE_OK ? trim(parse, needs) : result;
}

static bool has_witness_tx(const struct block_template *made)
{
    const struct template_tx_ids *ids = made->memory->txs.ids;
    for (size_t i = 0; i < made->txs_count; i++) {
        if (!hash_equal(&ids[i].txid, &ids[i].wtxid))
            return true;
    }
    return false;
}

static enum template_result build_trees(struct template_parse *parse)
{
    struct block_template *made = parse->made;
    struct hash256 *leaves = memory_new(made->txs_count, sizeof *leaves);
    for (size_t i = 0; i < made->txs_count; i++)
        leaves[i] = made->memory->txs.ids[i].txid;
    bool is_built = merkle_branch_build(leaves, made->txs_count, &made->branch);
    for (size_t i = 0; i < made->txs_count; i++)
        leaves[i] = made->memory->txs.ids[i].wtxid;
    struct merkle_branch witness_branch;
    is_built = is_built && merkle_branch_build(leaves, made->txs_count, &witness_branch);
    assert(is_built); // LIMIT_TEMPLATE_TXS and a coinbase are at most 2^MERKLE_BRANCH_MAX leaves
    // SHA256d(witness root || nonce) with a nonce of zeros; the coinbase's own leaf is also zero
    // (BIP 141).
    struct hash256 halves[2] = {};
    halves[0] = merkle_branch_root(&witness_branch, &halves[1]);
    sha256d_64((const uint8_t *)halves, &made->witness_commitment);
    free(leaves);

    // Some daemons send a commitment before the rule is active, when a block with one is invalid.
    made->has_witness = (parse->has_segwit && parse->has_commitment) || has_witness_tx(made);
    // The coinbase of a chain without segwit has no commitment, so its block is valid only without
    // any witness, whatever rules the daemon has.
    if (!chain_has_segwit(parse->params)) {
        made->has_witness = false;
        parse->field = "transactions";
        return has_witness_tx(made) ? TEMPLATE_RULES_UNKNOWN : TEMPLATE_OK;
    }
    // For the same transactions the daemon must compute the same commitment; otherwise the block
    // would be invalid.
    parse->field = "default_witness_commitment";
    bool is_comparable = made->has_witness && parse->has_commitment && made->txs_dropped == 0;
    if (is_comparable && !hash_equal(&made->witness_commitment, &parse->commitment))
        return TEMPLATE_MALFORMED;
    return TEMPLATE_OK;
}

struct block_template *block_template_new(void)
{
    struct block_template *made = memory_new(1, sizeof *made);
    made->memory = memory_new(1, sizeof *made->memory);
    made->memory->references = 1;
    return made;
}

void block_template_sum_fees(struct block_template *made)
{
    uint64_t left = made->coinbase_value;
    for (size_t i = 0; i < made->txs_count; i++)
        left -= made->txs[i].fee < left ? made->txs[i].fee : left;
    made->memory->fees_sats = made->coinbase_value - left;
}

enum template_result block_template_parse(const struct chain_params *params,
                                          struct json_value result,
                                          const struct coinbase_needs *needs,
                                          struct block_template **block_template,
                                          const char **field)
{
    struct template_parse parse = {
        .params = params, .source = result, .made = block_template_new()};
    *block_template = nullptr;
    *field = "";
    enum template_result verdict = template_parse_fields(&parse);
    if (verdict == TEMPLATE_OK)
        verdict = choose_txs(&parse, needs);
    if (verdict == TEMPLATE_OK)
        verdict = build_trees(&parse);
    if (verdict != TEMPLATE_OK) {
        *field = parse.field;
        block_template_release(parse.made);
        return verdict;
    }
    free(parse.made->memory->txs.ids);
    parse.made->memory->txs.ids = nullptr;
    block_template_sum_fees(parse.made);
    *block_template = parse.made;
    return TEMPLATE_OK;
}

// From the day of the change on, the subsidy must match exactly: after four halvings by height, the
// usual one is below that of fast blocks. Until then, a surplus is a fee that the daemon has not
// named, which BIP 22 allows.
bool block_template_has_pace(const struct block_template *block_template,
                             const struct chain_params *params, struct pace pace)
{
    if (params->fast_time == 0)
        return true;
    uint64_t subsidy = block_template->coinbase_value - block_template->memory->fees_sats;
    uint64_t expected = chain_subsidy(params, pace, block_template->height);
    bool is_due = block_template->min_time > params->fast_time; // prev's median time plus one
    return is_due ? subsidy == expected : subsidy >= expected;
}

struct block_template *block_template_new_empty(const struct chain_params *params, struct pace pace,
                                                const struct header *header, int64_t height,
                                                uint32_t min_time)
{
    if (params->has_mweb)
        return nullptr;
    struct block_template *made = block_template_new();
    made->height = height;
    made->prev = header->prev;
    made->version = header->version;
    made->bits = header->bits;
    made->time = header->time;
    made->min_time = min_time;
    made->has_min_time = true;
    made->coinbase_value = chain_subsidy(params, pace, height);
    made->is_provisional = true;
    return made;
}

size_t block_template_memory_size(const struct block_template *block_template)
{
    size_t size = block_template->txs_count * sizeof(*block_template->txs);
    for (size_t i = 0; i < block_template->txs_count; i++)
        size += block_template->txs[i].size;
    return size;
}

struct block_template *block_template_hold(struct block_template *block_template)
{
    assert(block_template->memory->references > 0);
    block_template->memory->references++;
    return block_template;
}

void block_template_release(struct block_template *block_template)
{
    if (block_template == nullptr)
        return;
    struct template_memory *memory = block_template->memory;
    assert(memory->references > 0);
    if (--memory->references > 0)
        return;
    template_txs_clear(&memory->txs);
    free(memory->mweb);
    free(memory);
    free(block_template);
}

// BIP 144: marker and flag after the version, one item of 32 zero bytes before the locktime.
static void write_coinbase_with_witness(const uint8_t *coinbase, size_t size, struct buffer *out)
{
    static const uint8_t marker[] = {0, 1};
    static const struct hash256 nonce;
    write_bytes(out, coinbase, VERSION_SIZE);
    write_bytes(out, marker, sizeof marker);
    write_bytes(out, coinbase + VERSION_SIZE, size - VERSION_SIZE - LOCKTIME_SIZE);
    write_varint(out, 1);
    write_varint(out, sizeof nonce.bytes);
    write_bytes(out, nonce.bytes, sizeof nonce.bytes);
    write_bytes(out, coinbase + size - LOCKTIME_SIZE, LOCKTIME_SIZE);
}

bool block_template_write_txs(const struct block_template *block_template, const uint8_t *coinbase,
                              size_t coinbase_size, struct buffer *out)
{
    assert(coinbase_size >= COINBASE_SIZE_MIN);
    if (block_template_needs_lender(block_template)) {
        write_bytes(out, coinbase, coinbase_size);
        return !out->failed;
    }
    write_varint(out, block_template->txs_count + 1);
    if (block_template->has_witness)
        write_coinbase_with_witness(coinbase, coinbase_size, out);
    else
        write_bytes(out, coinbase, coinbase_size);
    for (size_t i = 0; i < block_template->txs_count; i++)
        write_bytes(out, block_template->txs[i].data, block_template->txs[i].size);
    if (block_template->mweb != nullptr) {
        write_u8(out, 1);
        write_bytes(out, block_template->mweb, block_template->mweb_size);
    }
    return !out->failed;
}

bool block_template_write_block(const struct block_template *block_template,
                                const uint8_t header[HEADER_SIZE], const uint8_t *coinbase,
                                size_t coinbase_size, struct buffer *out)
{
    write_bytes(out, header, HEADER_SIZE);
    return block_template_write_txs(block_template, coinbase, coinbase_size, out);
}
