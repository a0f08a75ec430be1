// Passes a template to another process (node/mining/upgrade). It was checked when the daemon sent
// it.
#include "node/base/memory.h"
#include "node/coin/block_template_parse.h"
#include "node/coin/tx.h"

static void tx_fields(struct codec *codec, struct template_tx *tx)
{
    struct bytes_view data = {tx->data, tx->size};
    // No reader uses the ids, but the list is packed: without them, a hand-over from 0.8.0 fails.
    // A template does not keep them, to save memory.
    struct tx_summary summary = {.size = 0};
    if (!codec_is_reading(codec)) {
        struct reader reader = reader_init(tx->data, tx->size);
        (void)tx_read(&reader, &summary);
    }
    codec_hash(codec, "txid", &summary.txid);
    codec_hash(codec, "wtxid", &summary.wtxid);
    codec_u64(codec, "fee", &tx->fee);
    codec_u32(codec, "weight", &tx->weight);
    codec_u32(codec, "sigops", &tx->sigops);
    codec_view(codec, "data", &data);
    if (codec_is_reading(codec)) {
        tx->data = data.data;
        tx->size = (uint32_t)data.size;
    }
}

// Copies the bytes of the transactions out of the record, into one block of memory.
static void read_txs(struct codec *list, struct template_txs *txs)
{
    size_t capacity = 0, size = 0;
    while (codec_has_more(list)) {
        txs->txs = memory_grow(txs->txs, txs->count, &capacity, sizeof(*txs->txs));
        struct template_tx *tx = &txs->txs[txs->count++];
        *tx = (struct template_tx){.size = 0};
        tx_fields(list, tx);
        size += tx->size;
    }
    txs->bytes = memory_resize(nullptr, size, 1);
    struct buffer bytes = buffer_init_fixed(txs->bytes, size);
    for (size_t i = 0; i < txs->count; i++) {
        const uint8_t *saved = txs->txs[i].data;
        txs->txs[i].data = txs->bytes + bytes.size;
        write_bytes(&bytes, saved, txs->txs[i].size);
    }
}

static void txs_field(struct codec *codec, struct block_template *made)
{
    struct codec list = codec_begin(codec, "txs", CODEC_PACKED);
    if (codec_is_reading(codec)) {
        read_txs(&list, &made->memory->txs);
        made->txs = made->memory->txs.txs;
        made->txs_count = made->memory->txs.count;
        block_template_sum_fees(made);
    } else {
        for (size_t i = 0; i < made->txs_count; i++)
            tx_fields(&list, &made->txs[i]);
    }
    codec_end(&list);
    codec_require(codec, codec_is_done(&list));
}

// Missing if the template has no extension block.
static void mweb_field(struct codec *codec, struct block_template *made)
{
    struct bytes_view mweb = {made->mweb, made->mweb_size};
    if (codec_is_reading(codec) || mweb.data != nullptr)
        codec_view(codec, "mweb", &mweb);
    if (codec_is_reading(codec) && mweb.data != nullptr) {
        made->mweb = made->memory->mweb = memory_copy(mweb.data, mweb.size);
        made->mweb_size = mweb.size;
    }
}

static void template_fields(struct codec *codec, struct block_template *made)
{
    codec_i64(codec, "height", &made->height);
    codec_hash(codec, "prev", &made->prev);
    codec_u32(codec, "version", &made->version);
    codec_u32(codec, "bits", &made->bits);
    codec_u32(codec, "time", &made->time);
    codec_u32(codec, "min_time", &made->min_time);
    codec_bool(codec, "has_min_time", &made->has_min_time);
    codec_u64(codec, "coinbase_value", &made->coinbase_value);
    codec_bool(codec, "has_witness", &made->has_witness);
    codec_hash(codec, "witness_commitment", &made->witness_commitment);
    codec_count(codec, "branch.count", &made->branch.count, MERKLE_BRANCH_MAX);
    codec_bytes(codec, "branch.hashes", made->branch.hashes, sizeof(made->branch.hashes));
    codec_count(codec, "txs_dropped", &made->txs_dropped, SIZE_MAX);
    codec_text(codec, "longpoll_id", made->longpoll_id, sizeof(made->longpoll_id));
    codec_bool(codec, "is_provisional", &made->is_provisional);
    codec_hash(codec, "lender", &made->lender);
    txs_field(codec, made);
    mweb_field(codec, made);
}

void block_template_save(const struct block_template *block_template, struct codec *codec)
{
    struct block_template copy = *block_template;
    template_fields(codec, &copy);
}

struct block_template *block_template_restore(struct codec *codec)
{
    struct block_template *made = block_template_new();
    template_fields(codec, made);
    if (codec_is_ok(codec))
        return made;
    block_template_release(made);
    return nullptr;
}
