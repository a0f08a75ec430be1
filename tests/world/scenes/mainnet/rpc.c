#include "tests/world/scenes/mainnet/rpc.h"

#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/world/document.h"

#define UPGRADE_OF_2026 1778846400
#define HALF_A_YEAR_S   (184 * 86400)

enum { NO_SUCH_BLOCK = -5, BAD_PARAMETER = -8, NO_SUCH_METHOD = -32601 };

static bool is_method(struct json_value call, const char *name)
{
    return json_text_equals(json_get(call, "method"), name);
}

static void write_id(struct json_writer *out, const char *name, const struct hash256 *id)
{
    char text[65];
    hash_to_display(id, text);
    json_write_text(out, name, text);
}

static void write_txs(const struct mainnet_state *state, struct json_writer *out)
{
    uint64_t value = mainnet_next_subsidy(&state->chain);
    json_begin_array(out, "transactions");
    for (size_t i = 0; i < state->mempool.count; i++) {
        const struct mainnet_tx *tx = &state->mempool.txs[i];
        json_begin_object(out, nullptr);
        json_write_hex(out, "data", tx->bytes.data, tx->bytes.size);
        write_id(out, "txid", &tx->txid);
        write_id(out, "hash", &tx->wtxid);
        json_write_u64(out, "fee", mainnet_fee(tx));
        json_write_u64(out, "sigops", tx->sigops / (mainnet_has_segwit(&state->chain) ? 1 : 4));
        if (state->chain.coin->kind != MAINNET_CASH) {
            json_write_u64(out, "weight", tx->weight);
            json_begin_array(out, "depends");
            json_end_array(out);
        }
        json_end_object(out);
        value += mainnet_fee(tx);
    }
    json_end_array(out);
    json_write_u64(out, "coinbasevalue", value);
}

static void write_commitment(const struct mainnet_mempool *mempool, struct json_writer *out)
{
    uint8_t script[38] = {0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed};
    struct hash256 *ids = memory_new(mempool->count + 1, sizeof(*ids));
    for (size_t i = 0; i < mempool->count; i++)
        ids[i + 1] = mempool->txs[i].wtxid;
    struct hash256 pair[2] = {mainnet_merkle_root(ids, mempool->count + 1)};
    const struct hash256 commitment = mainnet_merkle_root(pair, 2);
    memcpy(script + 6, &commitment, sizeof(commitment));
    json_write_hex(out, "default_witness_commitment", script, sizeof(script));
    free(ids);
}

static void write_rules(const struct mainnet_state *state, struct json_writer *out)
{
    enum mainnet_kind kind = state->chain.coin->kind;
    bool has_segwit = mainnet_has_segwit(&state->chain);
    uint64_t unit = has_segwit ? 1 : 4, size = mainnet_weight_limit(&state->chain) / unit;
    json_write_u64(out, "sizelimit", size);
    json_write_u64(out, "sigoplimit",
                   kind == MAINNET_CASH ? size / 141 : MAINNET_SIGOPS_MAX / unit);
    if (kind == MAINNET_CASH)
        return;
    json_write_u64(out, "vbrequired", 0);
    json_begin_array(out, "rules");
    if (has_segwit) {
        json_write_text(out, nullptr, "csv");
        json_write_text(out, nullptr, "!segwit");
        json_write_text(out, nullptr, "taproot");
    }
    if (kind == MAINNET_LITECOIN)
        json_write_text(out, nullptr, "mweb");
    json_end_array(out);
    if (has_segwit) {
        json_write_u64(out, "weightlimit", size);
        write_commitment(&state->mempool, out);
    }
    if (kind == MAINNET_LITECOIN)
        json_write_hex(out, "mweb", MAINNET_MWEB, strlen(MAINNET_MWEB));
}

static bool has_rule(struct json_value call, const char *name)
{
    struct json_value rule = value_at(call, "params.0.rules.0");
    while (json_exists(rule) && !json_text_equals(rule, name))
        rule = json_next(rule);
    return json_exists(rule);
}

static int get_template(const struct mainnet_state *state, struct json_value call, int64_t now,
                        struct json_writer *out)
{
    const struct mainnet_chain *chain = &state->chain;
    int64_t earliest = mainnet_median_time(chain) + 1, time = now > earliest ? now : earliest;
    char bits[9];
    if ((mainnet_has_segwit(chain) && !has_rule(call, "segwit")) ||
        (chain->coin->kind == MAINNET_LITECOIN && !has_rule(call, "mweb")))
        return BAD_PARAMETER;
    snprintf(bits, sizeof(bits), "%08x", mainnet_bits_at(chain, time));
    json_begin_object(out, "result");
    json_begin_array(out, "capabilities");
    json_write_text(out, nullptr, "proposal");
    json_end_array(out);
    json_write_u64(out, "version", mainnet_next_version(chain));
    write_id(out, "previousblockhash", &mainnet_tip(chain)->id);
    write_id(out, "longpollid", &mainnet_tip(chain)->id);
    json_write_i64(out, "height", mainnet_tip(chain)->height + 1);
    json_write_text(out, "bits", bits);
    json_write_i64(out, "mintime", earliest);
    json_write_i64(out, "curtime", time);
    write_txs(state, out);
    write_rules(state, out);
    json_end_object(out);
    return 0;
}

static int receive_block(struct mainnet_state *state, struct json_value call, int64_t now,
                         struct json_writer *out)
{
    bool is_proposal = !is_method(call, "submitblock");
    struct json_value data = value_at(call, is_proposal ? "params.0.data" : "params.0");
    const char *reason = nullptr;
    struct text_span hex = json_raw(data);
    struct buffer bytes = buffer_init(SIZE_MAX);
    assert_true(buffer_reserve(&bytes, hex.size / 2) &&
                json_to_hex(data, bytes.data, hex.size / 2));
    bytes.size = hex.size / 2;
    const struct bytes_view block = {bytes.data, bytes.size};
    struct reader reader = reader_init(bytes.data, bytes.size);
    const struct mainnet_block header = mainnet_header_read(&reader);
    if (map_find(state->chain.by_id, &header.id) != nullptr) {
        reason = "duplicate";
    } else if (!hash_equal(&header.prev, &mainnet_tip(&state->chain)->id)) {
        reason = is_proposal ? "inconclusive-not-best-prevblk" : "inconclusive";
    } else if (is_proposal) {
        mainnet_judge(&state->chain, &state->mempool, block, now);
    } else if (mainnet_median_time(&state->chain) >= MAINNET_FAST_TIME &&
               header.bits != mainnet_bits_at(&state->chain, header.time)) {
        reason = "bad-diffbits"; // A peer may relay a block of the other pace.
    } else {
        state->last = mainnet_judge(&state->chain, &state->mempool, block, now);
        assert_true(state->last.has_work);
        mainnet_chain_append(&state->chain, header)->bytes = bytes;
        bytes = (struct buffer){};
        mainnet_mempool_renew(&state->mempool, &state->chain, state->block_size);
    }
    buffer_clear(&bytes);
    json_write_text(out, "result", reason);
    return 0;
}

static int get_chain_info(const struct mainnet_chain *chain, struct json_writer *out)
{
    json_begin_object(out, "result");
    json_write_text(out, "chain", chain->coin->is_chipnet ? "chip" : "main");
    json_write_i64(out, "blocks", mainnet_tip(chain)->height);
    json_write_i64(out, "headers", mainnet_tip(chain)->height);
    write_id(out, "bestblockhash", &mainnet_tip(chain)->id);
    json_write_u64(out, "mediantime", mainnet_median_time(chain));
    json_write_bool(out, "initialblockdownload", false);
    if (chain->coin->kind == MAINNET_CASH) {
        bool knows_upgrade = chain->has_upgrade || chain->is_postponed;
        uint64_t time = chain->coin->fast_time + (chain->is_postponed ? HALF_A_YEAR_S : 0);
        if (knows_upgrade)
            json_write_i64(out, "next_target_time", chain->coin->spacing_s / mainnet_speed(chain));
        json_begin_object(out, "upgrade_status");
        json_write_bool(out, "mempool_activated", !knows_upgrade || chain->last_slow != 0);
        json_write_u64(out, "mempool_activation_mtp", knows_upgrade ? time : UPGRADE_OF_2026);
        json_end_object(out);
    }
    json_end_object(out);
    return 0;
}

static int get_network_info(const struct mainnet_state *state, struct json_writer *out)
{
    const struct mainnet_coin *coin = state->chain.coin;
    json_begin_object(out, "result");
    json_write_u64(out, "version", state->version != 0 ? state->version : coin->version);
    json_write_text(out, "subversion",
                    state->subversion != nullptr ? state->subversion : coin->subversion);
    json_write_bool(out, "localrelay", true);
    json_write_u64(out, "connections", 10);
    json_end_object(out);
    return 0;
}

static int get_hash(const struct mainnet_chain *chain, int64_t height, struct json_writer *out)
{
    const struct mainnet_coin *coin = chain->coin;
    struct hash256 id = {};
    if (height > mainnet_tip(chain)->height)
        return BAD_PARAMETER;
    memcpy(&id, &height, sizeof(height)); // any other old block has a made-up id
    for (size_t i = 0; coin->old_blocks[i].id != nullptr; i++) {
        if (coin->old_blocks[i].height == height)
            assert_true(hash_from_display(&id, coin->old_blocks[i].id));
    }
    if (height >= coin->anchor_height)
        id = chain->blocks[height - coin->anchor_height]->id;
    write_id(out, "result", &id);
    return 0;
}

static void describe(const struct mainnet_chain *chain, const struct mainnet_block *block,
                     struct json_writer *out)
{
    json_begin_object(out, "result");
    write_id(out, "hash", &block->id);
    write_id(out, "previousblockhash", &block->prev);
    json_write_i64(out, "height", block->height);
    json_write_u64(out, "time", block->time);
    json_write_i64(out, "confirmations",
                   mainnet_chain_has(chain, block) ? mainnet_tip(chain)->height - block->height + 1
                                                   : -1);
    json_end_object(out);
}

static int get_block(const struct mainnet_chain *chain, struct json_value call,
                     struct json_writer *out)
{
    struct json_value first = json_first(json_get(call, "params"));
    char text[65];
    struct hash256 id;
    bool is_verbose = true;
    assert_true(json_to_text(first, text, sizeof(text)) && hash_from_display(&id, text));
    json_to_bool(json_next(first), &is_verbose);
    const struct mainnet_block *block = map_find(chain->by_id, &id);
    if (block == nullptr)
        return NO_SUCH_BLOCK;
    if (is_method(call, "getblock")) {
        struct buffer bytes = buffer_init(SIZE_MAX);
        mainnet_block_write(block, &bytes);
        json_write_hex(out, "result", bytes.data, bytes.size);
        buffer_clear(&bytes);
    } else if (is_verbose) {
        describe(chain, block, out);
    } else {
        json_write_hex(out, "result", block->header, sizeof(block->header));
    }
    return 0;
}

static bool proposes(struct json_value call)
{
    return json_text_equals(value_at(call, "params.0.mode"), "proposal");
}

// Writes the result and returns 0, or returns the code of an error.
static int dispatch(struct mainnet_state *state, struct json_value call, int64_t now,
                    struct json_writer *out)
{
    const struct mainnet_chain *chain = &state->chain;
    if (is_method(call, "getblockhash"))
        return get_hash(chain, integer_at(call, "params.0"), out);
    if (is_method(call, "getblockheader") || is_method(call, "getblock"))
        return get_block(chain, call, out);
    if (is_method(call, "getbestblockhash"))
        return get_hash(chain, mainnet_tip(chain)->height, out);
    if (is_method(call, "getblockchaininfo"))
        return get_chain_info(chain, out);
    if (is_method(call, "getnetworkinfo"))
        return get_network_info(state, out);
    if (is_method(call, "submitblock") || proposes(call))
        return receive_block(state, call, now, out);
    if (is_method(call, "getblocktemplate"))
        return get_template(state, call, now, out);
    return NO_SUCH_METHOD;
}

bool mainnet_rpc_waits(const struct mainnet_state *state, struct json_value call)
{
    char tip[65];
    if (!is_method(call, "getblocktemplate") || proposes(call))
        return false;
    hash_to_display(&mainnet_tip(&state->chain)->id, tip);
    return state->holds_templates || json_text_equals(value_at(call, "params.0.longpollid"), tip);
}

bool mainnet_rpc_answer(struct mainnet_state *state, struct json_value call, int64_t now,
                        struct json_writer *out)
{
    json_begin_object(out, nullptr);
    int code = dispatch(state, call, now, out);
    json_write_null(out, code == 0 ? "error" : "result");
    if (code != 0) {
        json_begin_object(out, "error");
        json_write_i64(out, "code", code);
        json_write_text(out, "message", "refused");
        json_end_object(out);
    }
    json_write_i64(out, "id", integer_at(call, "id"));
    json_end_object(out);
    return code == 0;
}
