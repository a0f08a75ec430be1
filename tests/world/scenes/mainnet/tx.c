#include "tests/world/scenes/mainnet/tx.h"

#include "node/base/encoding/hex.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/assertions.h"

static struct bytes_view read_sized(struct reader *reader)
{
    size_t size = read_varint(reader);
    const uint8_t *data = read_view(reader, size);
    assert_false(reader->failed);
    return (struct bytes_view){data, size};
}

// Daemons also count the opcodes that a coinbase's script has by chance.
static uint64_t count_sigops(struct bytes_view script)
{
    enum { PUSH_1 = 0x4c, PUSH_2, PUSH_4, CHECK_SIG = 0xac, CHECK_MULTISIG = 0xae };
    struct reader reader = reader_init(script.data, script.size);
    uint64_t count = 0;
    while (reader.left > 0 && !reader.failed) {
        uint8_t opcode = read_u8(&reader);
        if (opcode <= PUSH_1)
            read_view(&reader, opcode < PUSH_1 ? opcode : read_u8(&reader));
        else if (opcode <= PUSH_4)
            read_view(&reader, opcode == PUSH_2 ? read_u16(&reader) : read_u32(&reader));
        else if (opcode >= CHECK_SIG && opcode <= CHECK_MULTISIG + 1)
            count += opcode < CHECK_MULTISIG ? 1 : 20;
    }
    return 4 * count;
}

static void read_outputs(struct reader *reader, struct mainnet_tx *tx)
{
    static const uint8_t mark[] = {0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed};
    uint64_t count = read_varint(reader);
    tx->outputs.data = reader->at;
    while (count-- > 0) {
        uint64_t amount = read_u64(reader);
        const struct bytes_view script = read_sized(reader);
        assert_true(amount <= INT64_MAX - tx->value);
        tx->value += amount;
        tx->payouts += amount > 0;
        tx->sigops += count_sigops(script);
        if (script.size >= sizeof(mark) + 32 && memcmp(script.data, mark, sizeof(mark)) == 0)
            tx->commitment = script.data + sizeof(mark);
    }
    tx->outputs.size = (size_t)(reader->at - tx->outputs.data);
}

static void find_ids_and_weight(struct mainnet_tx *tx)
{
    const uint8_t *body = tx->bytes.data + (tx->flags != 0 ? 6 : 4);
    struct sha256 sha = sha256_init();
    sha256_update(&sha, tx->bytes.data, 4);
    sha256_update(&sha, body, (size_t)(tx->outputs.data + tx->outputs.size - body));
    sha256_update(&sha, tx->bytes.data + tx->bytes.size - 4, 4);
    tx->weight = 3 * sha.size + (tx->flags == MAINNET_FLAG_WITNESS ? tx->bytes.size : sha.size);
    tx->txid = sha256d_final(&sha);
    tx->wtxid = tx->txid;
    if (tx->flags == MAINNET_FLAG_WITNESS)
        tx->wtxid = sha256d(tx->bytes.data, tx->bytes.size);
}

struct mainnet_tx mainnet_tx_read(struct reader *reader)
{
    struct mainnet_tx tx = {.bytes.data = reader->at};
    tx.version = read_u32(reader);
    uint64_t inputs = read_varint(reader);
    if (inputs == 0) {
        tx.flags = read_u8(reader);
        inputs = read_varint(reader);
    }
    assert_int_equal(inputs, 1);
    read_bytes(reader, &tx.spent_txid, sizeof(tx.spent_txid));
    tx.spent_index = read_u32(reader);
    tx.script = read_sized(reader);
    tx.sigops = count_sigops(tx.script);
    tx.sequence = read_u32(reader);
    read_outputs(reader, &tx);
    if (tx.flags == MAINNET_FLAG_WITNESS) {
        assert_int_equal(read_varint(reader), 1);
        tx.witness = read_sized(reader);
    }
    if (tx.flags == MAINNET_FLAG_MWEB)
        assert_int_equal(read_u8(reader), 0);
    tx.lock_time = read_u32(reader);
    assert_false(reader->failed);
    tx.bytes.size = (size_t)(reader->at - tx.bytes.data);
    find_ids_and_weight(&tx);
    return tx;
}

uint64_t mainnet_tx_paid(const struct mainnet_tx *tx, const char *script)
{
    uint8_t wanted[64];
    size_t size = strlen(script) / 2;
    uint64_t sum = 0;
    assert_true(size <= sizeof(wanted) && hex_decode(script, 2 * size, wanted, size));
    for (struct reader reader = reader_init(tx->outputs.data, tx->outputs.size); reader.left > 0;) {
        uint64_t amount = read_u64(&reader);
        const struct bytes_view paid = read_sized(&reader);
        if (paid.size == size && memcmp(paid.data, wanted, size) == 0)
            sum += amount;
    }
    return sum;
}

void mainnet_write_height(struct buffer *out, int64_t height)
{
    assert_in_range(height, 0x8000, 0x7fffff); // these take three bytes
    write_u32(out, (uint32_t)height << 8 | 3);
}

struct hash256 mainnet_merkle_root(struct hash256 *ids, size_t count)
{
    for (; count > 1; count = (count + 1) / 2) {
        for (size_t i = 0; i < count; i += 2) {
            const struct hash256 pair[] = {ids[i], ids[i + 1 < count ? i + 1 : i]};
            ids[i / 2] = sha256d(pair, sizeof(pair));
        }
    }
    return ids[0];
}
