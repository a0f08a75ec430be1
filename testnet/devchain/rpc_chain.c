#include <stdio.h>
#include <string.h>
#include "testnet/devchain/rpc_call.h"

// Returns the block of the first parameter. nullptr, and the call has failed, if there is none.
static const struct block_entry *find_block(struct rpc_call *call)
{
    struct hash256 id;
    if (!rpc_param_hash(call, 0, "blockhash", &id))
        return nullptr;
    const struct block_entry *entry = chain_find(call->daemon->chain, &id);
    if (entry == nullptr)
        rpc_fail(call, RPC_INVALID_ADDRESS_OR_KEY, "Block not found");
    return entry;
}

void rpc_getbestblockhash(struct rpc_call *call)
{
    rpc_write_hash(&call->result, nullptr, &chain_tip(call->daemon->chain)->block.id);
}

void rpc_getblockcount(struct rpc_call *call)
{
    json_write_i64(&call->result, nullptr, chain_tip(call->daemon->chain)->height);
}

void rpc_waitforblockheight(struct rpc_call *call)
{
    const struct block_entry *tip = chain_tip(call->daemon->chain);
    const struct rpc_range range = {0, INT32_MAX};
    int64_t height = -1;
    int64_t timeout_ms = 0;
    if (!rpc_param_integer(call, 0, "height", range, &height) ||
        !rpc_param_integer(call, 1, "timeout", range, &timeout_ms))
        return;
    bool is_over = timeout_ms > 0 && call->now.mono.ms - call->arrived.mono.ms >= timeout_ms;
    if (tip->height < height && !is_over && call->may_hold) {
        call->is_held = true;
        if (timeout_ms > 0)
            call->held_until = mono_after(call->arrived.mono, timeout_ms);
        return;
    }
    json_begin_object(&call->result, nullptr);
    rpc_write_hash(&call->result, "hash", &tip->block.id);
    json_write_i64(&call->result, "height", tip->height);
    json_end_object(&call->result);
}

static const char *status_of(const struct block_entry *entry)
{
    if (entry->is_active)
        return "active";
    if (entry->is_invalid)
        return "invalid";
    if (entry->was_connected)
        return "valid-fork";
    return entry->is_parked ? "parked" : "valid-headers";
}

void rpc_getchaintips(struct rpc_call *call)
{
    const struct chain *chain = call->daemon->chain;
    struct json_writer *out = &call->result;
    size_t cursor = 0;
    json_begin_array(out, nullptr);
    for (const struct block_entry *entry; (entry = chain_next(chain, &cursor)) != nullptr;) {
        if (entry->has_child && entry != chain_tip(chain))
            continue;
        json_begin_object(out, nullptr);
        json_write_i64(out, "height", entry->height);
        rpc_write_hash(out, "hash", &entry->block.id);
        json_write_i64(out, "branchlen",
                       entry->height - chain_fork(entry, chain_tip(chain))->height);
        json_write_text(out, "status", status_of(entry));
        json_end_object(out);
    }
    json_end_array(out);
}

void rpc_getdifficulty(struct rpc_call *call)
{
    json_write_double(&call->result, nullptr, rpc_difficulty(chain_bits(call->daemon->chain)));
}

// The id of a block that the chain leaves out: the one of the options, or a made-up one.
static void write_earlier_id(struct rpc_call *call, int64_t height)
{
    const struct earlier_block *block = call->daemon->options.earlier_blocks;
    while (block->id != nullptr && block->height != height)
        block++;
    char id[65];
    snprintf(id, sizeof id, "%064llx", (unsigned long long)height);
    json_write_text(&call->result, nullptr, block->id != nullptr ? block->id : id);
}

void rpc_getblockhash(struct rpc_call *call)
{
    int64_t height = -1;
    if (!rpc_param_integer(call, 0, "height", (struct rpc_range){INT32_MIN, INT32_MAX}, &height))
        return;
    const struct block_entry *entry = chain_at(call->daemon->chain, height);
    if (height >= 0 && height < call->daemon->options.genesis_height)
        write_earlier_id(call, height);
    else if (entry == nullptr)
        rpc_fail(call, RPC_INVALID_PARAMETER, "Block height out of range");
    else
        rpc_write_hash(&call->result, nullptr, &entry->block.id);
}

static int64_t spacing_of(const struct block_entry *entry)
{
    return entry->parent != nullptr ? chain_child_spacing(entry->parent) : CHAIN_BLOCK_TICKS;
}

static void write_target_times(struct json_writer *out, const struct block_entry *entry)
{
    json_write_i64(out, "target_time", spacing_of(entry));
    json_write_i64(out, "next_target_time", chain_child_spacing(entry));
}

static void write_block_or_null(struct json_writer *out, const char *height_name,
                                const char *hash_name, const struct block_entry *entry)
{
    if (entry == nullptr) {
        json_write_null(out, height_name);
        json_write_null(out, hash_name);
        return;
    }
    json_write_i64(out, height_name, entry->height);
    rpc_write_hash(out, hash_name, &entry->block.id);
}

static void write_upgrade_status(struct json_writer *out, const struct daemon *daemon)
{
    const struct block_entry *slow = chain_tip(daemon->chain)->last_slow;
    const struct block_entry *fast =
        slow != nullptr ? chain_at(daemon->chain, slow->height + 1) : nullptr;
    json_begin_object(out, "upgrade_status");
    json_write_text(out, "name", "May 2027 Upgrade (regtestnet)");
    json_write_bool(out, "mempool_activated", slow != nullptr);
    json_write_u64(out, "mempool_activation_mtp", daemon->options.activation_time);
    write_block_or_null(out, "block_preactivation_height", "block_preactivation_hash", slow);
    write_block_or_null(out, "block_postactivation_height", "block_postactivation_hash", fast);
    if (daemon->expiry_time != 0)
        json_write_i64(out, "software_expiration_time", daemon->expiry_time);
    else
        json_write_null(out, "software_expiration_time");
    json_end_object(out);
}

#define SYNCING_HEADERS 100000

void rpc_getblockchaininfo(struct rpc_call *call)
{
    const struct chain *chain = call->daemon->chain;
    bool is_syncing = call->daemon->syncing_height > 0;
    const struct block_entry *tip = is_syncing ? chain_genesis(chain) : chain_tip(chain);
    int64_t height = is_syncing ? call->daemon->syncing_height : tip->height;
    struct json_writer *out = &call->result;
    json_begin_object(out, nullptr);
    json_write_text(out, "chain",
                    call->is_spoiled ? "main" : chain_params(chain)->rpc_chain_names[0]);
    json_write_i64(out, "blocks", height);
    int64_t claimed = is_syncing ? SYNCING_HEADERS : call->daemon->headers_height;
    int64_t known = chain_headers_height(chain);
    json_write_i64(out, "headers", claimed > known ? claimed : known);
    rpc_write_hash(out, "bestblockhash", &tip->block.id);
    if (chain_kind(chain) == BLOCK_SEGWIT) { // newer than the daemons of the other kinds
        rpc_write_hex32(out, "bits", chain_bits(chain));
        rpc_write_target(out, "target", chain_bits(chain));
        json_write_u64(out, "time", tip->block.header.time);
    }
    json_write_double(out, "difficulty", rpc_difficulty(chain_bits(chain)));
    json_write_i64(out, "mediantime", chain_median_time(tip));
    // Real daemons count transactions, of which early blocks have few.
    double reached = claimed > height ? (double)height / (double)claimed : 1;
    json_write_double(out, "verificationprogress", reached * reached);
    json_write_bool(out, "initialblockdownload", is_syncing);
    rpc_write_chainwork(out, "chainwork", &tip->chainwork);
    json_write_u64(out, "size_on_disk", chain_size(chain));
    json_write_bool(out, "pruned", false);
    if (call->daemon->options.activation_time != 0) {
        json_write_i64(out, "blocks_ticks", tip->ticks);
        write_target_times(out, tip);
        write_upgrade_status(out, call->daemon);
    }
    rpc_write_warnings(call);
    json_end_object(out);
}

// Writes the members common to getblock and getblockheader.
static void write_header(struct rpc_call *call, const struct block_entry *entry)
{
    const struct chain *chain = call->daemon->chain;
    const struct header *header = &entry->block.header;
    const struct block_entry *next =
        entry->is_active ? chain_at(chain, entry->height + 1) : nullptr;
    int64_t depth = chain_tip(chain)->height - entry->height + 1;
    struct json_writer *out = &call->result;
    rpc_write_hash(out, "hash", &entry->block.id);
    json_write_i64(out, "confirmations", entry->is_active ? depth : -1);
    json_write_i64(out, "height", entry->height);
    if (call->daemon->options.activation_time != 0) {
        int64_t depth_ticks = chain_tip(chain)->ticks - entry->ticks + spacing_of(entry);
        json_write_i64(out, "confirmations_ticks", entry->is_active ? depth_ticks : -1);
        json_write_i64(out, "ticks", entry->ticks);
        write_target_times(out, entry);
    }
    json_write_i64(out, "version", (int32_t)header->version);
    rpc_write_hex32(out, "versionHex", header->version);
    rpc_write_hash(out, "merkleroot", &header->merkle_root);
    json_write_u64(out, "time", header->time);
    json_write_i64(out, "mediantime", chain_median_time(entry));
    json_write_u64(out, "nonce", header->nonce);
    rpc_write_hex32(out, "bits", header->bits);
    json_write_double(out, "difficulty", rpc_difficulty(header->bits));
    rpc_write_chainwork(out, "chainwork", &entry->chainwork);
    if (chain_kind(chain) == BLOCK_SEGWIT)
        rpc_write_target(out, "target", header->bits);
    if (!chain_is_aux(chain)) // newer than Dogecoin Core
        json_write_u64(out, "nTx", entry->block.txs_count);
    if (entry->parent != nullptr)
        rpc_write_hash(out, "previousblockhash", &entry->parent->block.id);
    if (next != nullptr)
        rpc_write_hash(out, "nextblockhash", &next->block.id);
}

// The header as Dogecoin Core stores it, with the AuxPoW.
static size_t header_size(const struct block *block)
{
    if (!block->has_auxpow)
        return HEADER_SIZE;
    return (size_t)(block->auxpow.parent + HEADER_SIZE - block->bytes);
}

void rpc_getblockheader(struct rpc_call *call)
{
    call->daemon->getblockheader_count++;
    bool is_verbose = true;
    struct json_value verbose = rpc_param(call, 1, "verbose");
    if (json_is_present(verbose) && !json_to_bool(verbose, &is_verbose)) {
        rpc_fail(call, RPC_TYPE_ERROR, "verbose must be true or false");
        return;
    }
    const struct block_entry *entry = find_block(call);
    if (entry == nullptr)
        return;
    if (!is_verbose) {
        json_write_hex(&call->result, nullptr, entry->block.bytes, header_size(&entry->block));
        return;
    }
    json_begin_object(&call->result, nullptr);
    write_header(call, entry);
    json_end_object(&call->result);
}

static void write_branch(struct json_writer *out, const char *name,
                         const struct auxpow_branch *branch)
{
    json_begin_array(out, name);
    for (size_t i = 0; i < branch->count; i++) {
        struct hash256 hash;
        memcpy(hash.bytes, branch->hashes + i * sizeof hash.bytes, sizeof hash.bytes);
        rpc_write_hash(out, nullptr, &hash);
    }
    json_end_array(out);
}

static void write_auxpow(struct json_writer *out, const struct auxpow *auxpow)
{
    json_begin_object(out, "auxpow");
    json_begin_object(out, "tx");
    json_write_hex(out, "hex", auxpow->coinbase.bytes, auxpow->coinbase.summary.size);
    rpc_write_hash(out, "txid", &auxpow->coinbase.summary.txid);
    json_end_object(out);
    json_write_u64(out, "index", auxpow->blocks.index);
    json_write_u64(out, "chainindex", auxpow->chains.index);
    write_branch(out, "merklebranch", &auxpow->blocks);
    write_branch(out, "chainmerklebranch", &auxpow->chains);
    json_write_hex(out, "parentblock", auxpow->parent, HEADER_SIZE);
    json_end_object(out);
}

// Reads a number, or the older true and false.
static bool read_verbosity(struct rpc_call *call, int64_t *verbosity)
{
    bool is_verbose;
    *verbosity = 1;
    if (json_to_bool(rpc_param(call, 1, "verbosity"), &is_verbose)) {
        *verbosity = is_verbose ? 1 : 0;
        return true;
    }
    return rpc_param_integer(call, 1, "verbosity", (struct rpc_range){0, 2}, verbosity);
}

void rpc_getblock(struct rpc_call *call)
{
    int64_t verbosity;
    if (!read_verbosity(call, &verbosity))
        return;
    const struct block_entry *entry = find_block(call);
    struct json_writer *out = &call->result;
    if (entry == nullptr)
        return;
    call->daemon->getblock_count++;
    if (entry->height < call->daemon->pruned_below) {
        rpc_fail(call, RPC_MISC_ERROR, "Block not available (pruned data)");
        return;
    }
    const struct block *block = &entry->block;
    if (verbosity == 0) {
        json_write_hex(out, nullptr, block->bytes, block->size);
        return;
    }
    json_begin_object(out, nullptr);
    write_header(call, entry);
    json_write_u64(out, "size", block->size);
    if (block->kind != BLOCK_CASH)
        json_write_u64(out, "weight", block_weight(block));
    json_begin_array(out, "tx");
    for (size_t i = 0; i < block->txs_count; i++) {
        if (verbosity == 1)
            rpc_write_hash(out, nullptr, &block->txs[i].summary.txid);
        else
            rpc_write_tx(call, out, &block->txs[i]);
    }
    json_end_array(out);
    if (block->has_auxpow)
        write_auxpow(out, &block->auxpow);
    json_end_object(out);
}
