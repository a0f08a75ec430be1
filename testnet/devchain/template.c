#include "testnet/devchain/template.h"

#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/coin/coinbase.h"
#include "node/coin/header.h"
#include "node/coin/pow/target.h"
#include "testnet/devchain/cash.h"
#include "testnet/miner/scan.h"

#define COINBASE_SIZE_MAX (1u << 16)
#define VERSION           0x20000000u
#define VERSION_AUX       (AUXPOW_CHAIN_ID << AUXPOW_CHAIN_ID_SHIFT | 4)
// Dogecoin Core leaves a quarter of the block to coinbase and AuxPoW.
#define AUX_WEIGHT_MAX 3000000

// True if all unconfirmed parents are already in the template.
static bool has_parents(const struct mempool *mempool, const struct tx_view *tx,
                        const bool *is_taken)
{
    struct tx_inputs walk = tx_inputs_begin(tx);
    struct tx_input input;
    while (tx_inputs_next(&walk, &input)) {
        const struct pool_tx *parent = mempool_find(mempool, &input.txid);
        if (parent != nullptr && !is_taken[parent->position])
            return false;
    }
    return true;
}

// The limits for the transactions of a template. Without witnesses, a byte weighs four units.
struct block_room {
    uint64_t weight;
    uint64_t sigop_cost;
};

static struct block_room room_of(const struct chain *chain)
{
    if (chain_kind(chain) == BLOCK_CASH) {
        uint64_t limit = chain_size_limit(chain, chain_tip(chain));
        uint64_t wanted = chain_child_part(chain_tip(chain), CASH_TEMPLATE_SIZE_MAX);
        uint64_t size = limit < wanted ? limit : wanted;
        return (struct block_room){4 * (size - CASH_COINBASE_ROOM), UINT64_MAX};
    }
    // Weight of the header, a transaction count of up to 3 bytes and the coinbase.
    uint64_t reserved = 4 * (HEADER_SIZE + 3) + TEMPLATE_COINBASE_WEIGHT;
    uint64_t weight = chain_is_aux(chain) ? AUX_WEIGHT_MAX : BLOCK_WEIGHT_MAX;
    return (struct block_room){weight - reserved,
                               BLOCK_SIGOP_COST_MAX - TEMPLATE_COINBASE_SIGOP_COST};
}

// Adds transactions in the mempool's order, which has parents first. One that does not fit is left
// out with its dependants.
static void pick_txs(const struct mempool *mempool, struct block_room room,
                     struct template *template)
{
    size_t count = mempool_count(mempool);
    bool *is_taken = memory_new(count, sizeof *is_taken);
    template->txs = memory_new(count, sizeof *template->txs);
    for (size_t i = 0; i < count; i++) {
        const struct pool_tx *pool_tx = mempool_at(mempool, i);
        uint64_t weight = tx_weight(&pool_tx->tx.summary);
        bool fits = weight <= room.weight && pool_tx->sigop_cost <= room.sigop_cost;
        if (!fits || !has_parents(mempool, &pool_tx->tx, is_taken))
            continue;
        room.weight -= weight;
        room.sigop_cost -= pool_tx->sigop_cost;
        is_taken[i] = true;
        template->txs[template->txs_count++] = pool_tx;
        template->coinbase_value += pool_tx->fee;
    }
    free(is_taken);
}

static int compare_txs(const void *a, const void *b)
{
    const struct pool_tx *const *one = a, *const *other = b;
    return cash_compare_ids(&(*one)->tx.summary.txid, &(*other)->tx.summary.txid);
}

static void commit(struct template *template)
{
    if (template->kind != BLOCK_SEGWIT)
        return;
    struct hash256 *wtxids = memory_new(template->txs_count, sizeof *wtxids);
    for (size_t i = 0; i < template->txs_count; i++)
        wtxids[i] = template->txs[i]->tx.summary.wtxid;
    block_witness_commitment(wtxids, template->txs_count, &template->commitment);
    free(wtxids);
}

static void begin(const struct chain *chain, const struct block_entry *parent, struct wall_time now,
                  struct template *template)
{
    int64_t min_time = chain_time_min(chain, parent);
    int64_t time = wall_seconds(now) > min_time ? wall_seconds(now) : min_time;
    *template = (struct template){.parent = parent,
                                  .height = parent->height + 1,
                                  .kind = chain_kind(chain),
                                  .has_bip54 = chain_bip54(chain) == BIP54_ACTIVE,
                                  .version = chain_is_aux(chain) ? VERSION_AUX : VERSION,
                                  .bits = chain_child_bits(chain, parent),
                                  .min_time = (uint32_t)min_time,
                                  .time = (uint32_t)time,
                                  .coinbase_value = chain_reward(chain, parent)};
}

void template_build(const struct chain *chain, const struct mempool *mempool, struct wall_time now,
                    struct template *template)
{
    begin(chain, chain_tip(chain), now, template);
    pick_txs(mempool, room_of(chain), template);
    if (template->kind == BLOCK_CASH)
        qsort(template->txs, template->txs_count, sizeof(struct pool_tx *), compare_txs);
    commit(template);
}

void template_build_empty(const struct chain *chain, const struct block_entry *parent,
                          struct wall_time now, struct template *template)
{
    begin(chain, parent, now, template);
    commit(template);
}

void template_clear(struct template *template)
{
    free(template->txs);
    *template = (struct template){};
}

void template_longpoll_id(const struct chain *chain, const struct mempool *mempool,
                          char out[TEMPLATE_LONGPOLL_SIZE])
{
    char tip[65];
    hash_to_display(&chain_tip(chain)->block.id, tip);
    snprintf(out, TEMPLATE_LONGPOLL_SIZE, "%s%llu", tip,
             (unsigned long long)mempool_changes(mempool));
}

// With segwit, writes the form with the witness nonce; the txid is computed from the form without.
static void write_coinbase(const struct template *template, const struct env *env,
                           const struct mine_options *options, struct buffer *out)
{
    static const uint8_t zeros[32];
    const bool has_segwit = template->kind == BLOCK_SEGWIT;
    uint8_t push[9];
    uint8_t extranonce[8]; // makes blocks on the same parent different
    size_t push_size = coinbase_height_push(template->height, push);
    env_random_bytes(env, extranonce, sizeof extranonce);

    write_u32(out, 2);
    if (has_segwit)
        write_bytes(out, "\x00\x01", 2);
    write_varint(out, 1);
    write_bytes(out, zeros, sizeof zeros);
    write_u32(out, 0xffffffff);
    write_varint(out, push_size + 1 + sizeof extranonce);
    write_bytes(out, push, push_size);
    write_u8(out, sizeof extranonce);
    write_bytes(out, extranonce, sizeof extranonce);
    write_u32(out, template->has_bip54 ? 0xfffffffe : 0xffffffff);
    write_varint(out, has_segwit ? 2 : 1);
    write_u64(out, template->coinbase_value);
    write_varint(out, options->script_size);
    write_bytes(out, options->script, options->script_size);
    if (has_segwit) {
        write_u64(out, 0); // an output with the witness commitment
        write_varint(out, 38);
        write_bytes(out, "\x6a\x24\xaa\x21\xa9\xed", 6);
        write_bytes(out, template->commitment.bytes, sizeof template->commitment.bytes);
        write_bytes(out, "\x01\x20", 2);
        write_bytes(out, zeros, sizeof zeros);
    }
    write_u32(out, template->has_bip54 ? (uint32_t)template->height - 1 : 0);
}

#define NONCES_ALONE 4
#define NONCE_BATCH  16 // scrypt is several times faster for many headers at once

// Nonces are tried first, then later times.
static bool find_nonce(const struct chain *chain, struct header *header, uint64_t hashes_max)
{
    struct scanner *scanner = scanner_new(chain_params(chain)->pow);
    struct scan_work work;
    struct scan_hits hits = {.count = 0};
    target_expand(header->bits, &work.target);
    for (uint64_t done = 0; done < hashes_max && hits.count == 0;) {
        uint32_t nonce = (uint32_t)done;
        if (nonce == 0) {
            header->time += done > 0 ? 1 : 0;
            header_encode(header, work.header);
            scan_work_prepare(&work);
        }
        // Every second hash meets the easiest target, so that a batch would be a waste there.
        bool is_batch = done >= NONCES_ALONE && hashes_max - done >= NONCE_BATCH &&
                        UINT32_MAX - nonce >= NONCE_BATCH;
        done += scanner_scan(scanner, &work, nonce, is_batch ? NONCE_BATCH : 1, &hits);
    }
    header->nonce = hits.hits[0].nonce;
    scanner_free(scanner);
    return hits.count > 0;
}

bool template_mine(const struct chain *chain, const struct template *template,
                   const struct env *env, const struct mine_options *options, struct buffer *out)
{
    struct buffer coinbase = buffer_init(COINBASE_SIZE_MAX);
    write_coinbase(template, env, options, &coinbase);
    struct reader reader = reader_init(coinbase.data, coinbase.size);
    struct tx_view tx;
    struct header header = {.version = template->version,
                            .prev = template->parent->block.id,
                            .time = template->time,
                            .bits = template->bits};
    bool is_found = tx_view_read(&reader, &tx);
    if (is_found) {
        struct hash256 *txids = memory_new(template->txs_count + 1, sizeof *txids);
        txids[0] = tx.summary.txid;
        for (size_t i = 0; i < template->txs_count; i++)
            txids[i + 1] = template->txs[i]->tx.summary.txid;
        header.merkle_root = merkle_root(txids, template->txs_count + 1);
        free(txids);
        is_found = find_nonce(chain, &header, options->hashes_max);
    }
    if (is_found) {
        uint8_t bytes[HEADER_SIZE];
        header_encode(&header, bytes);
        write_bytes(out, bytes, sizeof bytes);
        write_varint(out, template->txs_count + 1);
        write_bytes(out, coinbase.data, coinbase.size);
        for (size_t i = 0; i < template->txs_count; i++)
            write_bytes(out, template->txs[i]->tx.bytes, template->txs[i]->tx.summary.size);
    }
    buffer_clear(&coinbase);
    return is_found && !out->failed;
}
