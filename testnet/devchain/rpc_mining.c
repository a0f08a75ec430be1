#include <stdlib.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "testnet/devchain/cash.h"
#include "testnet/devchain/rpc_call.h"
#include "testnet/devchain/template.h"

#define LONGPOLL_TXS_MS 10000 // new transactions end a long poll after this time at the earliest
#define HASH_DIGITS     64
#define BIP54_RULE      "consensuscleanup"
#define BIP54_BIT       3

// BIP 22: waits until the tip differs from the one in the id. After LONGPOLL_TXS_MS, new
// transactions also end the wait.
static bool must_wait(const struct rpc_call *call, struct json_value request)
{
    char asked[TEMPLATE_LONGPOLL_SIZE];
    char current[TEMPLATE_LONGPOLL_SIZE];
    if (!call->may_hold || !json_to_text(json_get(request, "longpollid"), asked, sizeof asked))
        return false;
    template_longpoll_id(call->daemon->chain, call->daemon->mempool, current);
    if (strncmp(asked, current, HASH_DIGITS) != 0)
        return false;
    bool has_other_txs = strcmp(asked, current) != 0;
    bool is_over = call->now.mono.ms - call->arrived.mono.ms >= LONGPOLL_TXS_MS;
    return !(has_other_txs && is_over);
}

// Takes the main lock for this time. True if the call is held, because that time has not passed.
static bool takes_time(struct rpc_call *call, int64_t ms)
{
    struct main_lock *lock = &call->daemon->lock;
    if (!lock->is_held) {
        lock->holder = call->arrived.mono;
        lock->until = mono_after(call->now.mono, ms);
    }
    bool is_own = lock->holder.ms == call->arrived.mono.ms;
    call->is_held = !is_own || !mono_is_due(lock->until, call->now);
    lock->is_held = call->is_held;
    return call->is_held;
}

static bool has_rule(struct json_value request, const char *name)
{
    struct json_value rules = json_get(request, "rules");
    for (struct json_value v = json_first(rules); json_exists(v); v = json_next(v)) {
        if (json_text_equals(v, name))
            return true;
    }
    return false;
}

// Without segwit, Dogecoin Core counts sigops instead of their cost.
static uint64_t sigop_scale(const struct template *template)
{
    return template->kind == BLOCK_SEGWIT ? 1 : TX_SIGOP_WEIGHT;
}

// For each transaction in the mempool: its 1-based index in the template, and the last transaction
// that listed it as a parent.
struct template_parents {
    size_t own;
    size_t child;
};

// Writes the indices of the parents of a transaction, each once.
static void write_depends(struct json_writer *out, const struct mempool *mempool,
                          struct template_parents *indexes, const struct pool_tx *pool_tx)
{
    size_t child = indexes[pool_tx->position].own;
    json_begin_array(out, "depends");
    struct tx_inputs walk = tx_inputs_begin(&pool_tx->tx);
    struct tx_input input;
    while (tx_inputs_next(&walk, &input)) {
        const struct pool_tx *parent = mempool_find(mempool, &input.txid);
        if (parent == nullptr || indexes[parent->position].child == child)
            continue;
        indexes[parent->position].child = child;
        json_write_u64(out, nullptr, indexes[parent->position].own);
    }
    json_end_array(out);
}

static void write_transactions(struct rpc_call *call, const struct template *template)
{
    const struct mempool *mempool = call->daemon->mempool;
    struct template_parents *indexes = memory_new(mempool_count(mempool), sizeof *indexes);
    struct json_writer *out = &call->result;
    json_begin_array(out, "transactions");
    for (size_t i = 0; i < template->txs_count; i++) {
        const struct pool_tx *pool_tx = template->txs[i];
        const struct tx_summary *summary = &pool_tx->tx.summary;
        indexes[pool_tx->position].own = i + 1;
        json_begin_object(out, nullptr);
        json_write_hex(out, "data", pool_tx->tx.bytes, summary->size);
        rpc_write_hash(out, "txid", &summary->txid);
        rpc_write_hash(out, "hash", &summary->wtxid);
        json_write_u64(out, "fee", pool_tx->fee);
        if (template->kind == BLOCK_CASH) {
            json_write_u64(out, "sigops", 0); // the signature checks that its inputs execute
        } else {
            write_depends(out, mempool, indexes, pool_tx);
            json_write_u64(out, "sigops", pool_tx->sigop_cost / sigop_scale(template));
            json_write_u64(out, "weight", tx_weight(summary));
        }
        json_end_object(out);
    }
    json_end_array(out);
    free(indexes);
}

static void write_text_array(struct json_writer *out, const char *name, const char *const *texts,
                             size_t count)
{
    json_begin_array(out, name);
    for (size_t i = 0; i < count; i++)
        json_write_text(out, nullptr, texts[i]);
    json_end_array(out);
}

static void write_soft_forks(struct rpc_call *call, const struct template *template)
{
    static const char *const rules[] = {"csv", "!segwit", "taproot", ("!" BIP54_RULE)};
    struct json_writer *out = &call->result;
    size_t count = template->has_bip54 ? 4 : template->kind == BLOCK_SEGWIT ? 3 : 0;
    write_text_array(out, "rules", rules, count);
    json_begin_object(out, "vbavailable");
    if (chain_bip54(call->daemon->chain) == BIP54_STARTED)
        json_write_u64(out, "!" BIP54_RULE, BIP54_BIT);
    json_end_object(out);
    json_write_u64(out, "vbrequired", 0);
}

static void write_limits(struct rpc_call *call, const struct template *template)
{
    uint64_t size = chain_size_limit(call->daemon->chain, template->parent);
    json_write_u64(&call->result, "sigoplimit",
                   template->kind == BLOCK_CASH ? size / CASH_BYTES_PER_SIGCHECK
                                                : BLOCK_SIGOP_COST_MAX / sigop_scale(template));
    json_write_u64(&call->result, "sizelimit", size);
    if (template->kind == BLOCK_SEGWIT)
        json_write_u64(&call->result, "weightlimit", BLOCK_WEIGHT_MAX);
}

static void write_template(struct rpc_call *call, const struct template *template)
{
    char longpoll_id[TEMPLATE_LONGPOLL_SIZE];
    uint8_t commitment[38] = {0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed};
    struct hash256 prev = template->parent->block.id;
    struct json_writer *out = &call->result;
    memcpy(commitment + 6, template->commitment.bytes, 32);
    template_longpoll_id(call->daemon->chain, call->daemon->mempool, longpoll_id);
    if (call->is_spoiled)
        memset(prev.bytes, 0x5a, 28); // an unknown hash
    json_begin_object(out, nullptr);
    static const char *const capabilities[] = {"proposal"};
    write_text_array(out, "capabilities", capabilities, 1);
    json_write_u64(out, "version", template->version);
    if (template->kind != BLOCK_CASH)
        write_soft_forks(call, template);
    rpc_write_hash(out, "previousblockhash", &prev);
    write_transactions(call, template);
    json_begin_object(out, "coinbaseaux");
    if (template->kind != BLOCK_SEGWIT)
        json_write_text(out, "flags", "");
    json_end_object(out);
    const struct fault *fault = &call->daemon->fault;
    bool overpays = fault->kind == FAULT_OVERPAY && fault_hits(fault, "getblocktemplate");
    json_write_u64(out, "coinbasevalue", template->coinbase_value + (overpays ? 1 : 0));
    json_write_text(out, "longpollid", longpoll_id);
    static const char *const mutable[] = {"time", "transactions", "prevblock"};
    rpc_write_target(out, "target", template->bits);
    json_write_u64(out, "mintime", template->min_time);
    write_text_array(out, "mutable", mutable, 3);
    json_write_text(out, "noncerange", "00000000ffffffff");
    write_limits(call, template);
    json_write_u64(out, "curtime", template->time);
    rpc_write_hex32(out, "bits", template->bits);
    json_write_i64(out, "height", template->height);
    if (call->daemon->options.activation_time != 0)
        json_write_i64(out, "target_time", chain_child_spacing(template->parent));
    if (template->kind == BLOCK_SEGWIT)
        json_write_hex(out, "default_witness_commitment", commitment, sizeof commitment);
    json_end_object(out);
}

static void write_verdict(struct rpc_call *call, enum block_verdict verdict)
{
    if (verdict == VERDICT_UNDECODABLE)
        rpc_fail(call, RPC_DESERIALIZATION_ERROR, "Block decode failed");
    else if (verdict == VERDICT_NO_COINBASE_FIRST)
        rpc_fail(call, RPC_DESERIALIZATION_ERROR, "Block does not start with a coinbase");
    else if (verdict == VERDICT_NOT_STORED)
        rpc_fail(call, RPC_DATABASE_ERROR, "Writing the block to disk failed");
    else if (verdict == VERDICT_OK)
        json_write_null(&call->result, nullptr);
    else
        json_write_text(&call->result, nullptr, verdict_text(verdict));
}

// True if a test has prescribed the answer.
static bool follow_script(struct rpc_call *call)
{
    struct proposal_script *script = &call->daemon->proposal_script;
    if (script->count == 0)
        return false;
    script->count--;
    if (script->code != 0)
        rpc_fail(call, script->code, "%s", script->text);
    else
        json_write_text(&call->result, nullptr, script->text);
    return true;
}

static void propose(struct rpc_call *call, struct json_value request)
{
    struct rpc_call inner = *call; // its parameters are the members of the request
    size_t size;
    call->is_held = call->may_hold && call->daemon->proposal_script.is_held;
    if (call->is_held)
        return;
    call->daemon->proposals_count++;
    if (follow_script(call))
        return;
    inner.params = request;
    uint8_t *bytes = rpc_param_hex(&inner, 0, "data", &size);
    if (bytes == nullptr) {
        rpc_fail(call, inner.code, "%s", inner.message);
        return;
    }
    enum block_verdict verdict = chain_propose(call->daemon->chain, bytes, size, call->now.wall);
    if (verdict == VERDICT_NO_COINBASE_FIRST) // only submitblock has an error for this
        json_write_text(&call->result, nullptr, verdict_text(verdict));
    else
        write_verdict(call, verdict);
    free(bytes);
}

void rpc_getblocktemplate(struct rpc_call *call)
{
    struct json_value request = rpc_param(call, 0, "template_request");
    struct json_value mode = json_get(request, "mode");
    bool knows_modes = !call->daemon->proposal_script.ignores_mode;
    if (knows_modes && json_text_equals(mode, "proposal")) {
        if (!takes_time(call, call->daemon->lock.proposal_ms))
            propose(call, request);
        return;
    }
    if (knows_modes && json_is_present(mode) && !json_text_equals(mode, "template")) {
        rpc_fail(call, RPC_INVALID_PARAMETER, "Invalid mode");
        return;
    }
    if (chain_kind(call->daemon->chain) == BLOCK_SEGWIT && !has_rule(request, "segwit")) {
        rpc_fail(call, RPC_INVALID_PARAMETER,
                 "getblocktemplate must be called with the segwit rule set "
                 "(call with {\"rules\": [\"segwit\"]})");
        return;
    }
    enum bip54_state bip54 = chain_bip54(call->daemon->chain);
    if (bip54 == BIP54_ACTIVE && !has_rule(request, BIP54_RULE)) {
        rpc_fail(call, RPC_INVALID_PARAMETER,
                 "Support for '" BIP54_RULE "' rule requires explicit client support");
        return;
    }
    if (must_wait(call, request)) {
        call->is_held = true;
        return;
    }
    if (takes_time(call, call->daemon->lock.template_ms))
        return;
    struct template template;
    template_build(call->daemon->chain, call->daemon->mempool, call->now.wall, &template);
    if (bip54 == BIP54_STARTED && has_rule(request, BIP54_RULE))
        template.version |= 1u << BIP54_BIT;
    write_template(call, &template);
    log_event(call->daemon->env->log, LOG_DEBUG, "rpc", "template sent",
              LOG_U64("transactions", template.txs_count));
    template_clear(&template);
}

void rpc_submitblock(struct rpc_call *call)
{
    size_t size;
    uint8_t *bytes = rpc_param_hex(call, 0, "hexdata", &size);
    if (bytes == nullptr)
        return;
    write_verdict(call, daemon_submit(call->daemon, bytes, size, call->now.wall));
    free(bytes);
}

void rpc_getmininginfo(struct rpc_call *call)
{
    const struct chain *chain = call->daemon->chain;
    struct json_writer *out = &call->result;
    json_begin_object(out, nullptr);
    json_write_i64(out, "blocks", chain_tip(chain)->height);
    rpc_write_hex32(out, "bits", chain_bits(chain));
    json_write_double(out, "difficulty", rpc_difficulty(chain_bits(chain)));
    rpc_write_target(out, "target", chain_bits(chain));
    json_write_u64(out, "pooledtx", mempool_count(call->daemon->mempool));
    json_write_text(out, "chain", chain_params(chain)->rpc_chain_names[0]);
    json_end_object(out);
}
