#include "node/coin/block_payouts.h"
#include <string.h>
#include "node/coin/aux_block.h"
#include "node/coin/tx.h"

#define HASH_SIZE     32
#define OUTPOINT_SIZE 36

static const uint8_t pool_tag[] = {COINBASE_POOL_PUSH};
static const uint8_t solo_tag[] = {COINBASE_SOLO_PUSH};

// True if the version has the bit that announces an AuxPoW on an auxiliary chain.
static bool skip_header(struct reader *reader)
{
    uint32_t version = read_u32(reader);
    read_view(reader, HEADER_SIZE - sizeof(version));
    return (version & AUX_VERSION_AUXPOW) != 0;
}

static void skip_branch(struct reader *reader)
{
    uint64_t count = read_varint(reader);
    for (uint64_t i = 0; i < count && !reader->failed; i++)
        read_view(reader, HASH_SIZE);
    read_u32(reader); // index of the leaf
}

// As aux_block_write_begin writes it.
static void skip_proof(struct reader *reader)
{
    struct tx_summary parent;
    if (!tx_read(reader, &parent))
        return;
    read_view(reader, HASH_SIZE);
    skip_branch(reader);
    skip_branch(reader);
    read_view(reader, HEADER_SIZE);
}

static bool has_tag(const uint8_t *tx, const struct tx_summary *summary, struct bytes_view tag)
{
    struct reader reader = reader_init(tx, summary->size);
    read_u32(&reader);
    if (summary->has_witness)
        read_u16(&reader); // marker and flag
    read_varint(&reader);
    read_view(&reader, OUTPOINT_SIZE);
    uint64_t size = read_varint(&reader);
    if (reader.failed || size > reader.left)
        return false;
    struct reader script = reader_init(reader.at, (size_t)size);
    uint8_t height = read_u8(&script); // the size of a push, or the opcode of a small number
    read_view(&script, height <= sizeof(uint64_t) ? height : 0);
    const uint8_t *name = read_view(&script, tag.size);
    return !script.failed && memcmp(name, tag.data, tag.size) == 0;
}

// nullptr if the bytes do not hold a whole coinbase.
static const uint8_t *find_coinbase(const uint8_t *block, size_t size, bool is_aux,
                                    struct tx_summary *summary)
{
    struct reader reader = reader_init(block, size);
    if (skip_header(&reader) && is_aux)
        skip_proof(&reader);
    read_varint(&reader);
    const uint8_t *tx = reader.at;
    return reader.failed || !tx_read(&reader, summary) ? nullptr : tx;
}

bool block_payouts_txid(const uint8_t *block, size_t size, bool is_aux, struct hash256 *txid)
{
    struct tx_summary summary;
    if (find_coinbase(block, size, is_aux, &summary) == nullptr)
        return false;
    *txid = summary.txid;
    return true;
}

// Returns the length of the payout list; 0 if it is longer than `max`.
static size_t read_outputs(const uint8_t *tx, const struct tx_summary *summary,
                           struct coinbase_output *outputs, size_t max)
{
    struct reader reader =
        reader_init(tx + summary->outputs_offset, summary->size - summary->outputs_offset);
    size_t count = 0;
    for (; count < summary->outputs_count; count++) {
        uint64_t amount = read_u64(&reader), script_size = read_varint(&reader);
        if (amount == 0) // the commitments follow the payout list
            break;
        if (script_size > SCRIPT_SIZE_MAX || count == max)
            return 0;
        outputs[count] = (struct coinbase_output){amount, {.size = (uint8_t)script_size}};
        read_bytes(&reader, outputs[count].script.bytes, (size_t)script_size);
    }
    return reader.failed ? 0 : count;
}

size_t block_payouts_read(const uint8_t *block, size_t size, bool is_aux,
                          struct coinbase_output *outputs)
{
    struct tx_summary summary;
    const uint8_t *tx = find_coinbase(block, size, is_aux, &summary);
    if (tx == nullptr || !has_tag(tx, &summary, (struct bytes_view){pool_tag, sizeof(pool_tag)}))
        return 0;
    return read_outputs(tx, &summary, outputs, COINBASE_OUTPUTS_MAX);
}

static bool read_solo_output(const uint8_t *tx, const struct tx_summary *summary,
                             struct coinbase_output *output)
{
    return has_tag(tx, summary, (struct bytes_view){solo_tag, sizeof(solo_tag)}) &&
           read_outputs(tx, summary, output, 1) == 1 &&
           script_kind(output->script.bytes, output->script.size) != SCRIPT_OTHER;
}

// An AuxPoW begins with the coinbase of the parent block.
static bool read_parent_output(const uint8_t *block, size_t size, struct coinbase_output *output)
{
    struct reader reader = reader_init(block, size);
    struct tx_summary summary;
    return skip_header(&reader) && tx_read(&reader, &summary) &&
           read_solo_output(block + HEADER_SIZE, &summary, output);
}

bool block_payouts_read_solo(const uint8_t *block, size_t size, bool is_aux,
                             struct solo_payout *solo)
{
    struct tx_summary summary;
    const uint8_t *tx = find_coinbase(block, size, is_aux, &summary);
    if (tx == nullptr || !read_solo_output(tx, &summary, &solo->output))
        return false;
    struct coinbase_output parent = solo->output;
    if (is_aux && !read_parent_output(block, size, &parent))
        return false;
    solo->miner = parent.script;
    return true;
}
