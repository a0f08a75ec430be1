#include "node/coin/aux_block.h"

#define AUX_COINBASE_VERSION 1
#define AUX_SEQUENCE         0xffffffffu
#define HASH_SIZE            32

static const uint8_t magic[] = {0xfa, 0xbe, 0x6d, 0x6d};

bool aux_work_equal(const struct aux_work *a, const struct aux_work *b)
{
    return a->version == b->version && a->time == b->time && a->bits == b->bits &&
           a->height == b->height && a->value == b->value && hash_equal(&a->prev, &b->prev) &&
           merkle_branch_equal(&a->branch, &b->branch);
}

static void write_coinbase(const struct aux_work *aux, const struct coinbase_output *outputs,
                           size_t outputs_count, bool is_solo, struct buffer *coinbase)
{
    write_u32(coinbase, AUX_COINBASE_VERSION);
    coinbase_write_input(aux->height, is_solo, nullptr, coinbase);
    write_u32(coinbase, AUX_SEQUENCE);
    write_varint(coinbase, outputs_count);
    coinbase_write_outputs(outputs, outputs_count, coinbase);
    write_u32(coinbase, 0);
}

static void make_header(const struct aux_work *aux, const uint8_t *coinbase, size_t size,
                        uint8_t header[HEADER_SIZE])
{
    struct header fields = {
        .version = aux->version, .prev = aux->prev, .time = aux->time, .bits = aux->bits};
    struct hash256 txid = sha256d(coinbase, size);
    fields.merkle_root = merkle_branch_root(&aux->branch, &txid);
    header_encode(&fields, header);
}

void aux_block_make(const struct aux_work *aux, const struct coinbase_output *outputs,
                    size_t outputs_count, struct buffer *coinbase, uint8_t header[HEADER_SIZE])
{
    size_t begin = coinbase->size;
    write_coinbase(aux, outputs, outputs_count, false, coinbase);
    make_header(aux, coinbase->data + begin, coinbase->size - begin, header);
}

void aux_block_make_solo(const struct aux_work *aux, const struct script *script,
                         struct buffer *coinbase, uint8_t header[HEADER_SIZE])
{
    const struct coinbase_output output = {aux->value, *script};
    size_t begin = coinbase->size;
    write_coinbase(aux, &output, 1, true, coinbase);
    make_header(aux, coinbase->data + begin, coinbase->size - begin, header);
}

void aux_commitment(const uint8_t header[HEADER_SIZE], uint8_t commitment[COINBASE_AUX_SIZE])
{
    struct hash256 id = header_id(header);
    struct buffer out = buffer_init_fixed(commitment, COINBASE_AUX_SIZE);
    write_bytes(&out, magic, sizeof magic);
    for (size_t i = sizeof id.bytes; i > 0; i--)
        write_u8(&out, id.bytes[i - 1]);
    write_u32(&out, 1); // leaves of the tree of auxiliary chains
    write_u32(&out, 0); // its nonce
}

uint32_t aux_proof_weight_max(size_t outputs_count)
{
    size_t size = HASH_SIZE + 1 + MERKLE_BRANCH_MAX * HASH_SIZE + 4 + 1 + 4 + HEADER_SIZE;
    return coinbase_weight_max(outputs_count) + 4 * (uint32_t)size;
}

void aux_block_write_begin(const uint8_t header[HEADER_SIZE], const struct aux_proof *proof,
                           struct buffer *out)
{
    static const struct hash256 no_hash; // daemons do not check the hash of the parent
    const struct merkle_branch *branch = proof->branch;
    write_bytes(out, header, HEADER_SIZE);
    write_bytes(out, proof->coinbase, proof->coinbase_size);
    write_bytes(out, no_hash.bytes, sizeof no_hash.bytes);
    write_varint(out, branch->count);
    for (size_t i = 0; i < branch->count; i++)
        write_bytes(out, branch->hashes[i].bytes, sizeof branch->hashes[i].bytes);
    write_u32(out, 0);    // index of the coinbase
    write_varint(out, 0); // branch in the tree of auxiliary chains, and the index there
    write_u32(out, 0);
    write_bytes(out, proof->parent, HEADER_SIZE);
}
