#include "node/coin/coinbase.h"

#include <assert.h>
#include <string.h>
#include "node/coin/coinbase_message.h"

#define COINBASE_VERSION  2
#define OUTPOINT_INDEX    0xffffffffu
#define INPUT_SEQUENCE    0xfffffffeu
#define FINAL_SEQUENCE    0xffffffffu
#define HEIGHT_PUSH_MAX   9
#define SCRIPT_SIG_AT     41 // offset of the scriptSig's size, which is one byte
#define OP_1              0x51
#define COMMITMENT_SIZE   38 // 6a24aa21a9ed and a hash
#define SHARE_SCRIPT_SIZE 50 // 6a30, "SHL1", a hash, the extranonce
#define WITNESS_SIZE      36 // marker, flag, item count, item size, 32 zero bytes
#define WITNESS_SCALE     4
#define P2PKH_SIGOPS      4 // one, counted four times outside witnesses (BIP 141)
#define OUTPUT_SIZE_MAX   (8 + 1 + SCRIPT_SIZE_MAX)

static const uint8_t pool_push[] = {COINBASE_POOL_PUSH};
static const uint8_t solo_push[] = {COINBASE_SOLO_PUSH};
static const uint8_t commitment_head[] = {0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed};
static const uint8_t share_script_head[] = {0x6a, 0x30, 'S', 'H', 'L', '1'};
static const uint8_t solo_script_head[] = {0x6a, 0x30, 'S', 'O', 'L', 'O'};

size_t coinbase_height_push(int64_t height, uint8_t out[9])
{
    assert(height >= 0);
    if (height == 0) {
        out[0] = 0;
        return 1;
    }
    if (height <= 16) {
        out[0] = (uint8_t)(OP_1 + height - 1);
        return 1;
    }
    size_t size = 0;
    for (uint64_t remainder = (uint64_t)height; remainder != 0; remainder >>= 8)
        out[++size] = (uint8_t)remainder;
    // The top bit of a script number is its sign.
    if (out[size] & 0x80)
        out[++size] = 0;
    out[0] = (uint8_t)size;
    return size + 1;
}

// One input: null outpoint, scriptSig = push of `height` || `05 "shoal"` || [`2c` aux].
void coinbase_write_input(int64_t height, bool is_solo, const uint8_t *aux, struct buffer *out)
{
    const uint8_t *name = is_solo ? solo_push : pool_push;
    size_t name_size = is_solo ? sizeof solo_push : sizeof pool_push;
    static const struct hash256 null_hash;
    uint8_t height_push[HEIGHT_PUSH_MAX];
    size_t height_size = coinbase_height_push(height, height_push);
    size_t aux_size = aux != nullptr ? 1 + COINBASE_AUX_SIZE : 0;

    write_varint(out, 1);
    write_bytes(out, null_hash.bytes, sizeof null_hash.bytes);
    write_u32(out, OUTPOINT_INDEX);
    write_varint(out, height_size + name_size + aux_size);
    write_bytes(out, height_push, height_size);
    write_bytes(out, name, name_size);
    if (aux != nullptr) {
        write_u8(out, COINBASE_AUX_SIZE);
        write_bytes(out, aux, COINBASE_AUX_SIZE);
    }
}

void coinbase_write_head(int64_t height, const uint8_t *aux, struct buffer *out)
{
    write_u32(out, COINBASE_VERSION);
    coinbase_write_input(height, false, aux, out);
}

void coinbase_write_outputs(const struct coinbase_output *outputs, size_t count, struct buffer *out)
{
    for (size_t i = 0; i < count; i++) {
        write_u64(out, outputs[i].amount);
        write_varint(out, outputs[i].script.size);
        write_bytes(out, outputs[i].script.bytes, outputs[i].script.size);
    }
}

// Writes the payout list; if has_witness, value 0 and `6a24aa21a9ed || witness_commitment`; last,
// value 0 and `6a30 || "SHL1" || H("shoal/share", share_info) || extranonce`, whose last two parts
// belong to the tail.
void coinbase_write_prefix(const struct coinbase_spec *spec, struct buffer *out)
{
    assert(spec->height >= 1 && spec->outputs_count <= COINBASE_OUTPUTS_MAX);
    write_u32(out, COINBASE_VERSION);
    coinbase_write_input(spec->height, spec->is_solo, spec->aux, out);
    write_u32(out, spec->is_final ? FINAL_SEQUENCE : INPUT_SEQUENCE);
    write_varint(out, spec->outputs_count + (spec->witness_commitment != nullptr) + 1);
    coinbase_write_outputs(spec->outputs, spec->outputs_count, out);
    if (spec->witness_commitment != nullptr) {
        write_u64(out, 0);
        write_varint(out, COMMITMENT_SIZE);
        write_bytes(out, commitment_head, sizeof commitment_head);
        write_bytes(out, spec->witness_commitment->bytes, sizeof spec->witness_commitment->bytes);
    }
    write_u64(out, 0);
    write_varint(out, SHARE_SCRIPT_SIZE);
    write_bytes(out, spec->is_solo ? solo_script_head : share_script_head,
                sizeof share_script_head);
}

size_t coinbase_prefix_size_max(size_t outputs_count)
{
    size_t input = 1 + 36 + 1 + HEIGHT_PUSH_MAX + sizeof pool_push + 1 + COINBASE_AUX_SIZE + 4;
    size_t commitment = 8 + 1 + COMMITMENT_SIZE;
    size_t share = 8 + 1 + sizeof share_script_head;
    return 4 + input + 3 + outputs_count * OUTPUT_SIZE_MAX + commitment + share;
}

size_t coinbase_size(size_t prefix_size)
{
    return prefix_size + COINBASE_TAIL_SIZE;
}

static uint8_t head_size(const uint8_t *head)
{
    return (uint8_t)(SCRIPT_SIG_AT + 1 + head[SCRIPT_SIG_AT]);
}

// Adds the bytes before the extranonce, from this offset on.
static void hash_from(const struct coinbase_prefix *prefix, size_t at, struct sha256 *sha)
{
    uint8_t head[COINBASE_EARLY_HEAD_MAX];
    size_t size = prefix->head_size;
    if (prefix->is_early) {
        size = coinbase_early_head(prefix, head);
        sha256_update(sha, head + at, size - at);
        return;
    }
    if (at < size)
        sha256_update(sha, prefix->head + at, size - at);
    at = at > size ? at - size : 0;
    sha256_update(sha, prefix->remainder + at, prefix->remainder_size - at);
}

static void hash_blocks(struct coinbase_prefix *prefix)
{
    struct sha256 sha = sha256_init();
    hash_from(prefix, 0, &sha);
    prefix->blocks = (uint16_t)(sha.size / 64);
    prefix->state = sha.state;
}

void coinbase_prefix_init(struct coinbase_prefix *prefix, const uint8_t *bytes, size_t size,
                          bool is_early)
{
    assert(size > SCRIPT_SIG_AT && size >= head_size(bytes) && size < 64 * UINT16_MAX);
    *prefix = (struct coinbase_prefix){
        .is_early = is_early, .head = bytes, .head_size = head_size(bytes)};
    prefix->remainder = bytes + prefix->head_size;
    prefix->remainder_size = (uint32_t)(size - prefix->head_size);
    hash_blocks(prefix);
}

void coinbase_prefix_join(struct coinbase_prefix *prefix, const uint8_t *head,
                          const struct coinbase_prefix *remainder)
{
    *prefix = *remainder;
    prefix->head = head;
    prefix->head_size = head_size(head);
    hash_blocks(prefix);
}

// The scriptSig ends with a push of the extranonce, `0c` and twelve bytes.
size_t coinbase_early_head(const struct coinbase_prefix *prefix,
                           uint8_t head[COINBASE_EARLY_HEAD_MAX])
{
    assert(prefix->head_size < COINBASE_EARLY_HEAD_MAX);
    memcpy(head, prefix->head, prefix->head_size);
    head[SCRIPT_SIG_AT] += COINBASE_EARLY_SIZE;
    head[prefix->head_size] = COINBASE_EXTRANONCE_SIZE;
    return prefix->head_size + 1;
}

void coinbase_write_tail(const struct hash256 *share_info_hash,
                         const uint8_t extranonce[COINBASE_EXTRANONCE_SIZE], int64_t height,
                         struct buffer *out)
{
    write_bytes(out, share_info_hash->bytes, sizeof share_info_hash->bytes);
    write_bytes(out, extranonce, COINBASE_EXTRANONCE_SIZE);
    write_u32(out, (uint32_t)(height - 1)); // locktime
}

// With an early extranonce, zeros stand in its place in the last output.
static void write_end(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                      struct buffer *out)
{
    static const uint8_t zeros[COINBASE_EXTRANONCE_SIZE];
    coinbase_write_tail(end->share_info_hash, prefix->is_early ? zeros : end->extranonce,
                        end->height, out);
}

void coinbase_write(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                    struct buffer *out)
{
    if (prefix->is_early) {
        uint8_t head[COINBASE_EARLY_HEAD_MAX];
        write_bytes(out, head, coinbase_early_head(prefix, head));
        write_bytes(out, end->extranonce, COINBASE_EXTRANONCE_SIZE);
    } else {
        write_bytes(out, prefix->head, prefix->head_size);
    }
    write_bytes(out, prefix->remainder, prefix->remainder_size);
    write_end(prefix, end, out);
}

void coinbase_message(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                      struct roots_message *message)
{
    struct buffer out = buffer_init_fixed(message->tail, sizeof message->tail);
    write_end(prefix, end, &out);
    assert(!out.failed);
    message->tail_size = out.size;
    message->begun = sha256_init_from_midstate(&prefix->state, prefix->blocks);
    hash_from(prefix, (size_t)prefix->blocks * 64, &message->begun);
    if (prefix->is_early)
        sha256_update(&message->begun, end->extranonce, COINBASE_EXTRANONCE_SIZE);
    message->middle = prefix->remainder;
    message->middle_size = prefix->is_early ? prefix->remainder_size : 0;
}

void coinbase_txid(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                   struct hash256 *txid)
{
    struct roots_message message;
    coinbase_message(prefix, end, &message);
    roots_hash(nullptr, &message, 1, txid);
}

uint32_t coinbase_weight_max(size_t outputs_count)
{
    assert(outputs_count <= COINBASE_OUTPUTS_MAX);
    size_t size = coinbase_size(coinbase_prefix_size_max(outputs_count)) + COINBASE_EARLY_SIZE;
    return (uint32_t)(WITNESS_SCALE * size + WITNESS_SIZE);
}

uint32_t coinbase_sigops_max(size_t outputs_count)
{
    assert(outputs_count <= COINBASE_OUTPUTS_MAX);
    return (uint32_t)(P2PKH_SIGOPS * outputs_count);
}
