#include "tests/chain_data/blocks.h"

#include "node/base/limits.h"
#include "node/coin/aux_block.h"
#include "node/coin/aux_check.h"
#include "node/coin/block_payouts.h"
#include "node/coin/block_template.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "node/coin/tx.h"

#define HASH_SIZE       32
#define COMMITMENT_SIZE 38 // 6a24aa21a9ed and the hash (BIP 141)
#define ONE_CHAIN_SIZE  5  // the empty branch and its index
#define TOKENS_MAX      (16 * LIMIT_TEMPLATE_TXS)

struct real_tx {
    const uint8_t *bytes;
    struct tx_summary summary;
};

struct real_proof {
    struct real_tx coinbase;
    const uint8_t *parent_hash;
    struct merkle_branch branch;
    struct bytes_view chains; // the branch in the tree of auxiliary chains, with its index
    const uint8_t *parent;
};

// The parts of a block, as views into its file.
struct real_block {
    struct header header;
    bool has_proof;
    struct real_proof proof;
    struct real_tx coinbase;
    struct bytes_view txs; // those after the coinbase
    struct bytes_view mweb;
};

static void read_tx(struct reader *reader, struct real_tx *tx)
{
    tx->bytes = reader->at;
    tx_read(reader, &tx->summary);
}

static void read_branch(struct reader *reader, struct merkle_branch *branch)
{
    uint64_t count = read_varint(reader);
    reader->failed |= count > MERKLE_BRANCH_MAX;
    branch->count = reader->failed ? 0 : (size_t)count;
    read_bytes(reader, branch->hashes, branch->count * HASH_SIZE);
    read_u32(reader); // the index of the leaf
}

static void read_proof(struct reader *reader, struct real_proof *proof)
{
    struct merkle_branch chains;
    read_tx(reader, &proof->coinbase);
    proof->parent_hash = read_view(reader, HASH_SIZE);
    read_branch(reader, &proof->branch);
    const uint8_t *chains_at = reader->at;
    read_branch(reader, &chains);
    proof->chains = (struct bytes_view){chains_at, (size_t)(reader->at - chains_at)};
    proof->parent = read_view(reader, HEADER_SIZE);
}

static bool read_block(const struct data_file *file, struct real_block *block)
{
    struct reader reader = reader_init(file->content.data, file->content.size);
    uint8_t header[HEADER_SIZE];
    read_bytes(&reader, header, sizeof header);
    block->header = header_decode(header);
    block->has_proof =
        chain_params_is_aux(file->chain) && (block->header.version & AUX_VERSION_AUXPOW) != 0;
    if (block->has_proof)
        read_proof(&reader, &block->proof);
    uint64_t count = read_varint(&reader);
    read_tx(&reader, &block->coinbase);
    block->txs.data = reader.at;
    struct real_tx last = block->coinbase;
    for (uint64_t i = 1; i < count && !reader.failed; i++)
        read_tx(&reader, &last);
    block->txs.size = (size_t)(reader.at - block->txs.data);
    if (last.summary.is_hogex && read_u8(&reader) == 1) {
        block->mweb.size = reader.left;
        block->mweb.data = read_view(&reader, reader.left);
    }
    return reader_is_done(&reader) || data_file_fail(file, "the block is malformed at byte %zu",
                                                     file->content.size - reader.left);
}

static void write_hex(struct buffer *out, const uint8_t *bytes, size_t size)
{
    static const char digits[] = "0123456789abcdef";
    write_u8(out, '"');
    for (size_t i = 0; i < size; i++) {
        write_u8(out, (uint8_t)digits[bytes[i] >> 4]);
        write_u8(out, (uint8_t)digits[bytes[i] & 15]);
    }
    write_u8(out, '"');
}

// Writes the members that the real coinbase shows: the sum of its outputs, and its last witness
// commitment. The node refuses the template if it computes another commitment.
static void write_coinbase_members(const struct real_tx *coinbase, struct buffer *out)
{
    const uint8_t *commitment = nullptr;
    unsigned long long value = 0;
    struct tx_output output;
    for (uint32_t i = 0; tx_output_at(coinbase->bytes, &coinbase->summary, i, &output); i++) {
        value += output.amount;
        if (output.script_size >= COMMITMENT_SIZE &&
            memcmp(output.script, "\x6a\x24\xaa\x21\xa9\xed", COMMITMENT_SIZE - HASH_SIZE) == 0)
            commitment = output.script;
    }
    write_format(out, ",\"coinbasevalue\":%llu", value);
    if (commitment == nullptr)
        return;
    write_text(out, ",\"default_witness_commitment\":");
    write_hex(out, commitment, COMMITMENT_SIZE);
}

// A block shows neither fees nor sigops. They matter only if the node drops a transaction, and
// then the bytes differ anyway.
static void write_template(const struct data_file *file, const struct real_block *block,
                           struct buffer *out)
{
    char prev[2 * HASH_SIZE + 1];
    hash_to_display(&block->header.prev, prev);
    write_format(out,
                 "{\"version\":%u,\"previousblockhash\":\"%s\",\"curtime\":%u,\"bits\":\"%08x\","
                 "\"height\":%u,\"rules\":[%s%s],\"transactions\":[",
                 block->header.version, prev, block->header.time, block->header.bits, file->first,
                 block->coinbase.summary.has_witness ? "\"!segwit\"" : "\"csv\"",
                 block->mweb.size > 0 ? ",\"mweb\"" : "");
    struct reader reader = reader_init(block->txs.data, block->txs.size);
    while (reader.left > 0) {
        struct real_tx tx;
        read_tx(&reader, &tx);
        write_text(out, "{\"depends\":[],\"fee\":0,\"sigops\":0,\"data\":");
        write_hex(out, tx.bytes, tx.summary.size);
        write_text(out, reader.left > 0 ? "}," : "}");
    }
    write_text(out, "]");
    write_coinbase_members(&block->coinbase, out);
    if (block->mweb.size > 0) {
        write_text(out, ",\"mweb\":");
        write_hex(out, block->mweb.data, block->mweb.size);
    }
    write_text(out, "}");
}

// nullptr after a failure. The room is exactly that of the real coinbase, so the node drops
// transactions from a full block if it counts more weight than the real chain.
static struct block_template *template_of(const struct data_file *file,
                                          const struct real_block *block)
{
    const struct coinbase_needs needs = {.weight = (uint32_t)tx_weight(&block->coinbase.summary)};
    struct buffer text = buffer_init(SIZE_MAX);
    write_template(file, block, &text);
    struct json *json = json_parse((const char *)text.data, text.size, TOKENS_MAX);
    struct block_template *made = nullptr;
    const char *field = "transactions";
    enum template_result result =
        json == nullptr ? TEMPLATE_TOO_LARGE
                        : block_template_parse(file->chain, json_root(json), &needs, &made, &field);
    json_free(json);
    buffer_clear(&text);
    if (result != TEMPLATE_OK)
        data_file_fail(file, "the node refuses its template at \"%s\": %s", field,
                       template_result_text(result));
    return made;
}

// Miners receive the coinbase in this form.
static void write_without_witness(const struct real_tx *tx, struct buffer *out)
{
    size_t body_at = tx->summary.has_witness ? 6 : 4;
    write_bytes(out, tx->bytes, 4);
    write_bytes(out, tx->bytes + body_at, tx->summary.base_size - 8);
    write_u32(out, tx->summary.locktime);
}

// Two fields of a real AuxPoW are copied, because the node writes constants there: the hash of the
// parent, which daemons ignore, and the branch of a parent with several auxiliary chains.
static void write_aux_head(const struct real_proof *real, const uint8_t header[HEADER_SIZE],
                           struct buffer *out)
{
    const struct aux_proof proof = {real->coinbase.bytes, real->coinbase.summary.size,
                                    &real->branch, real->parent};
    struct buffer own = buffer_init(SIZE_MAX);
    aux_block_write_begin(header, &proof, &own);
    memcpy(own.data + HEADER_SIZE + proof.coinbase_size, real->parent_hash, HASH_SIZE);
    write_bytes(out, own.data, own.size - ONE_CHAIN_SIZE - HEADER_SIZE);
    write_bytes(out, real->chains.data, real->chains.size);
    write_bytes(out, own.data + own.size - HEADER_SIZE, HEADER_SIZE);
    buffer_clear(&own);
}

// Only the coinbase, the nonce and the parent of an AuxPoW come from the real block.
static void build(const struct real_block *block, const struct block_template *made,
                  struct buffer *out)
{
    struct header header = {.version = made->version,
                            .prev = made->prev,
                            .time = made->time,
                            .bits = made->bits,
                            .nonce = block->header.nonce};
    uint8_t bytes[HEADER_SIZE];
    struct buffer coinbase = buffer_init(SIZE_MAX);
    write_without_witness(&block->coinbase, &coinbase);
    struct hash256 txid = sha256d(coinbase.data, coinbase.size);
    header.merkle_root = merkle_branch_root(&made->branch, &txid);
    header_encode(&header, bytes);
    if (block->has_proof) {
        write_aux_head(&block->proof, bytes, out);
        block_template_write_txs(made, coinbase.data, coinbase.size, out);
    } else {
        block_template_write_block(made, bytes, coinbase.data, coinbase.size, out);
    }
    buffer_clear(&coinbase);
}

static bool check_bytes(const struct data_file *file, const struct buffer *built)
{
    const struct buffer *real = &file->content;
    size_t at = 0;
    while (at < real->size && at < built->size && real->data[at] == built->data[at])
        at++;
    if (at == real->size && at == built->size)
        return true;
    bool is_root = at >= 4 + HASH_SIZE && at < 4 + 2 * HASH_SIZE;
    return data_file_fail(file, "the node's block differs at byte %zu%s, and has %zu of %zu bytes",
                          at, is_root ? ", in the merkle root" : "", built->size, real->size);
}

static bool check_work(const struct data_file *file, const struct real_block *block)
{
    struct hash256 pow;
    struct pow_memory *memory = pow_memory_new(file->chain->pow);
    pow_hash(memory, block->has_proof ? block->proof.parent : file->content.data, &pow);
    pow_memory_free(memory);
    if (!target_bits_are_met(&pow, block->header.bits))
        return data_file_fail(file, "the proof of work misses the target");
    if (!block->has_proof)
        return true;
    // The node's shares commit to one chain. It tests this after all hashes of the AuxPoW.
    const char *fault = aux_block_fault(file->content.data, file->content.size, &pow);
    bool has_more_chains = block->proof.chains.size > ONE_CHAIN_SIZE;
    return fault == nullptr || (has_more_chains && strstr(fault, "single chain") != nullptr) ||
           data_file_fail(file, "the node refuses its AuxPoW: %s", fault);
}

// The ledger reads the coinbase of every block with code of its own.
static bool check_ledger(const struct data_file *file, const struct real_block *block)
{
    struct hash256 txid;
    return (block_payouts_txid(file->content.data, file->content.size,
                               chain_params_is_aux(file->chain), &txid) &&
            hash_equal(&txid, &block->coinbase.summary.txid)) ||
           data_file_fail(file, "the ledger does not find its coinbase");
}

static const char *extras_of(const struct real_block *block)
{
    if (block->has_proof)
        return ", with AuxPoW";
    return block->mweb.size > 0 ? ", with MWEB" : "";
}

bool blocks_check(const struct data_file *file)
{
    struct real_block block = {};
    struct block_template *made = read_block(file, &block) ? template_of(file, &block) : nullptr;
    if (made == nullptr)
        return false;
    size_t txs_count = made->txs_count + 1;
    struct buffer built = buffer_init(SIZE_MAX);
    build(&block, made, &built);
    block_template_release(made);
    bool is_good = check_bytes(file, &built) && check_work(file, &block);
    buffer_clear(&built);
    return is_good && check_ledger(file, &block) &&
           data_file_pass(file, "rebuilt byte for byte%s; transactions: %zu", extras_of(&block),
                          txs_count);
}
