#include "tests/world/scenes/mainnet/judge.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/support/assertions.h"

#define DOGECOIN_CHAIN_ID 0x62
#define VERSION_AUXPOW    0x100

static struct hash256 hash_with(struct hash256 left, struct reader *right)
{
    struct hash256 pair[2] = {left};
    read_bytes(right, &pair[1], sizeof(pair[1]));
    return mainnet_merkle_root(pair, 2);
}

static void check_aux_commitment(struct bytes_view script, const struct hash256 *id)
{
    static const uint8_t mark[] = {0xfa, 0xbe, 'm', 'm'};
    size_t marks = 0;
    for (size_t at = sizeof(mark); at <= script.size; at++) {
        if (memcmp(script.data + at - sizeof(mark), mark, sizeof(mark)) != 0)
            continue;
        marks++;
        struct reader reader = reader_init(script.data + at, script.size - at);
        for (size_t i = sizeof(id->bytes); i-- > 0;)
            assert_int_equal(read_u8(&reader), id->bytes[i]);
        assert_int_equal(read_u32(&reader), 1); // leaves of the tree of chains
        assert_true(reader_has(&reader, 4));    // its nonce
    }
    assert_int_equal(marks, 1);
}

// Returns the hash of the parent's header, which has the work.
static struct hash256 check_auxpow(struct reader *reader, const struct mainnet_block *header)
{
    assert_int_equal(header->version >> 16, DOGECOIN_CHAIN_ID);
    assert_true(header->version & VERSION_AUXPOW);
    const struct mainnet_tx coinbase = mainnet_tx_read(reader);
    check_aux_commitment(coinbase.script, &header->id);
    read_view(reader, sizeof(struct hash256)); // daemons ignore this copy of the parent's id
    struct hash256 root = coinbase.txid;
    for (unsigned steps = read_u8(reader); steps > 0; steps--)
        root = hash_with(root, reader);
    assert_int_equal(read_u32(reader), 0);    // index of the coinbase
    assert_int_equal(read_varint(reader), 0); // branch in the tree of chains
    assert_int_equal(read_u32(reader), 0);    // index there
    const struct mainnet_block parent = mainnet_header_read(reader);
    assert_true(hash_equal(&root, &parent.merkle_root));
    assert_int_not_equal(parent.version >> 16, DOGECOIN_CHAIN_ID);
    return parent.id;
}

static void check_coinbase(const struct mainnet_chain *chain, const struct mainnet_tx *tx)
{
    int64_t height = mainnet_tip(chain)->height + 1;
    uint8_t push[4];
    struct buffer out = buffer_init_fixed(push, sizeof(push));
    mainnet_write_height(&out, height);
    assert_true(hash_is_zero(&tx->spent_txid) && tx->spent_index == UINT32_MAX);
    assert_in_range(tx->version, 1, 2);
    assert_in_range(tx->script.size, sizeof(push), 100);
    assert_memory_equal(tx->script.data, push, sizeof(push));
    assert_int_equal(tx->flags, mainnet_has_segwit(chain) && tx->commitment != nullptr
                                    ? MAINNET_FLAG_WITNESS
                                    : 0);
    // Among fast blocks, lock times still count ten minutes for each block.
    assert_true(tx->sequence == UINT32_MAX ||
                10 * (tx->lock_time - chain->last_slow) <
                    (height - chain->last_slow) * 10 / mainnet_speed(chain));
    if (chain->coin->kind == MAINNET_BITCOIN) // BIP 54
        assert_true(tx->lock_time == height - 1 && tx->sequence != UINT32_MAX);
}

static void check_witnesses(const struct mainnet_tx *coinbase, struct hash256 root)
{
    struct reader nonce = reader_init(coinbase->witness.data, coinbase->witness.size);
    const struct hash256 commitment = hash_with(root, &nonce);
    assert_true(reader_is_done(&nonce));
    assert_memory_equal(coinbase->commitment, &commitment, sizeof(commitment));
}

// The block may drop transactions of the template, but must keep their order. Returns the merkle
// root.
static struct hash256 check_txs(struct reader *reader, const struct mainnet_mempool *mempool,
                                struct mainnet_judged *judged)
{
    struct hash256 *txids = memory_new(judged->txs + 1, sizeof(*txids));
    struct hash256 *wtxids = memory_new(judged->txs + 1, sizeof(*wtxids));
    size_t count = 0;
    txids[0] = judged->coinbase.txid;
    for (size_t i = 0; i < mempool->count; i++) {
        const struct mainnet_tx *tx = &mempool->txs[i];
        if (count == judged->txs || reader->left < tx->bytes.size ||
            memcmp(reader->at, tx->bytes.data, tx->bytes.size) != 0) {
            assert_int_not_equal(tx->flags, MAINNET_FLAG_MWEB);
            judged->txs_dropped++;
            continue;
        }
        read_view(reader, tx->bytes.size);
        assert_true(tx->flags != MAINNET_FLAG_WITNESS || judged->coinbase.commitment != nullptr);
        txids[++count] = tx->txid;
        wtxids[count] = tx->wtxid;
        judged->subsidy -= mainnet_fee(tx);
        judged->weight += tx->weight;
        judged->sigops += tx->sigops;
    }
    assert_int_equal(count, judged->txs);
    if (judged->coinbase.flags == MAINNET_FLAG_WITNESS)
        check_witnesses(&judged->coinbase, mainnet_merkle_root(wtxids, count + 1));
    const struct hash256 root = mainnet_merkle_root(txids, count + 1);
    free(txids);
    free(wtxids);
    return root;
}

struct mainnet_judged mainnet_judge(const struct mainnet_chain *chain,
                                    const struct mainnet_mempool *mempool, struct bytes_view block,
                                    int64_t now)
{
    enum mainnet_kind kind = chain->coin->kind;
    struct reader reader = reader_init(block.data, block.size);
    const struct mainnet_block header = mainnet_header_read(&reader);
    assert_in_range(header.version, 4, INT32_MAX);
    assert_int_equal(header.bits, mainnet_bits_at(chain, header.time));
    assert_in_range(header.time, mainnet_median_time(chain) + 1, now + 7200 / mainnet_speed(chain));
    // With cheap_pow.h, the id also stands for the scrypt hash.
    const struct hash256 hash =
        kind == MAINNET_DOGECOIN ? check_auxpow(&reader, &header) : header.id;
    const struct u256 work = u256_from_bytes_le(hash.bytes), target = mainnet_target(header.bits);

    struct mainnet_judged judged = {.has_work = u256_compare(&work, &target) <= 0};
    judged.txs = read_varint(&reader) - 1;
    assert_true(judged.txs <= mempool->count);
    judged.weight = 4 * (block.size - reader.left);
    judged.coinbase = mainnet_tx_read(&reader);
    judged.weight += judged.coinbase.weight;
    judged.sigops = judged.coinbase.sigops;
    judged.subsidy = judged.coinbase.value;
    check_coinbase(chain, &judged.coinbase);
    const struct hash256 root = check_txs(&reader, mempool, &judged);
    assert_true(hash_equal(&root, &header.merkle_root));
    assert_int_equal(judged.subsidy, mainnet_next_subsidy(chain));
    assert_in_range(judged.weight, 0, mainnet_weight_limit(chain));
    if (kind != MAINNET_CASH)
        assert_in_range(judged.sigops, 0, MAINNET_SIGOPS_MAX);
    const char *rest = kind == MAINNET_LITECOIN ? "\x01" MAINNET_MWEB : "";
    assert_int_equal(reader.left, strlen(rest));
    assert_memory_equal(reader.at, rest, reader.left);
    return judged;
}
