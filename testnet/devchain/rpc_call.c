#include "testnet/devchain/rpc_call.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/coin/pow/target.h"
#include "node/base/memory.h"

#define SATS_PER_COIN UINT64_C(100000000)

const struct rpc_method *rpc_methods(void)
{
    static const struct rpc_method methods[] = {
        {"devfault", rpc_devfault, FAULT_CHOICES " ( \"method\" )",
         "enable a deliberate fault in all methods or one"},
        {"devfill", rpc_devfill, "count size",
         "add a chain of transactions with this many bytes each; result: their number"},
        {"devreorg", rpc_devreorg, "blocks",
         "replace the last blocks by a longer branch without transactions"},
        {"generate", rpc_generate, "blocks", "mine blocks at once (low difficulty only)"},
        {"generatetoaddress", rpc_generatetoaddress, "blocks \"address\"",
         "mine blocks at once, paid to an address"},
        {"getbestblockhash", rpc_getbestblockhash, "", "hash of the tip"},
        {"getblock", rpc_getblock, "\"blockhash\" ( verbosity )",
         "a block: 0 hex, 1 txids, 2 transactions"},
        {"getblockchaininfo", rpc_getblockchaininfo, "", "chain, height, difficulty"},
        {"getblockcount", rpc_getblockcount, "", "height of the tip"},
        {"getblockhash", rpc_getblockhash, "height", "hash of a block of the best chain"},
        {"getblockheader", rpc_getblockheader, "\"blockhash\" ( verbose )", "a block's header"},
        {"getblocktemplate", rpc_getblocktemplate,
         "{\"rules\":[\"segwit\"],\"longpollid\":\"id\",\"mode\":\"template|proposal\"}",
         "block template (BIP 22, 23, 145), with long polling"},
        {"getchaintips", rpc_getchaintips, "", "the last block of each branch, with its status"},
        {"getdifficulty", rpc_getdifficulty, "", "difficulty of all blocks"},
        {"getmempoolinfo", rpc_getmempoolinfo, "", "size of the mempool"},
        {"getmininginfo", rpc_getmininginfo, "", "height, difficulty and unconfirmed transactions"},
        {"getnetworkinfo", rpc_getnetworkinfo, "", "version of this daemon"},
        {"getrawmempool", rpc_getrawmempool, "( verbose )", "unconfirmed transactions"},
        {"help", rpc_help, "( \"command\" )", "all commands, or one of them"},
        {"sendrawtransaction", rpc_sendrawtransaction, "\"hex\"", "submit a transaction"},
        {"stop", rpc_stop, "", "stop the daemon"},
        {"submitblock", rpc_submitblock, "\"hex\"",
         "submit a block; result: null or the reason of a refusal (BIP 22)"},
        {"uptime", rpc_uptime, "", "seconds since the start"},
        {"waitforblockheight", rpc_waitforblockheight, "height ( timeout )",
         "wait for a height, in ms at most; returns the tip"},
        {nullptr, nullptr, nullptr, nullptr},
    };
    return methods;
}

const struct rpc_method *rpc_method_find(const char *name)
{
    for (const struct rpc_method *method = rpc_methods(); method->name != nullptr; method++) {
        if (strcmp(method->name, name) == 0)
            return method;
    }
    return nullptr;
}

void rpc_fail(struct rpc_call *call, enum rpc_code code, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(call->message, sizeof call->message, format, arguments);
    va_end(arguments);
    call->code = code;
}

struct json_value rpc_param(const struct rpc_call *call, size_t i, const char *name)
{
    struct json_value value = {};
    if (json_is_array(call->params)) {
        value = json_first(call->params);
        for (; i > 0 && json_exists(value); i--)
            value = json_next(value);
    } else if (json_is_object(call->params)) {
        value = json_get(call->params, name);
    }
    return json_is_present(value) ? value : (struct json_value){};
}

bool rpc_param_hash(struct rpc_call *call, size_t i, const char *name, struct hash256 *hash)
{
    char text[65];
    struct json_value value = rpc_param(call, i, name);
    if (!json_is_text(value)) {
        rpc_fail(call, RPC_TYPE_ERROR, "%s must be a string", name);
        return false;
    }
    if (!json_to_text(value, text, sizeof text) || strlen(text) != 64 ||
        !hash_from_display(hash, text)) {
        rpc_fail(call, RPC_INVALID_PARAMETER, "%s must be 64 hexadecimal digits", name);
        return false;
    }
    return true;
}

bool rpc_param_integer(struct rpc_call *call, size_t i, const char *name, struct rpc_range range,
                       int64_t *value)
{
    struct json_value given = rpc_param(call, i, name);
    int64_t number;
    if (!json_is_present(given))
        return true;
    if (!json_to_i64(given, &number)) {
        rpc_fail(call, RPC_TYPE_ERROR, "%s must be an integer", name);
        return false;
    }
    if (number < range.min || number > range.max) {
        rpc_fail(call, RPC_INVALID_PARAMETER,
                 "%s out of range: %" PRId64 " is not in %" PRId64 "..%" PRId64, name, number,
                 range.min, range.max);
        return false;
    }
    *value = number;
    return true;
}

uint8_t *rpc_param_hex(struct rpc_call *call, size_t i, const char *name, size_t *size)
{
    struct json_value value = rpc_param(call, i, name);
    if (!json_is_text(value)) {
        rpc_fail(call, RPC_TYPE_ERROR, "%s must be a string", name);
        return nullptr;
    }
    struct text_span text = json_raw(value);
    uint8_t *bytes = memory_new(text.size / 2, 1);
    *size = text.size / 2;
    if (hex_decode(text.at, text.size, bytes, *size))
        return bytes;
    free(bytes);
    rpc_fail(call, RPC_DESERIALIZATION_ERROR, "%s is not hexadecimal", name);
    return nullptr;
}

void rpc_write_hash(struct json_writer *writer, const char *name, const struct hash256 *hash)
{
    char text[65];
    json_write_text(writer, name, hash_to_display(hash, text));
}

// The JSON writer has no fixed-point format, and a double cannot represent all amounts exactly.
void rpc_write_amount(struct json_writer *writer, const char *name, uint64_t sats)
{
    write_format(writer->out, "%s\"%s\":%" PRIu64 ".%08" PRIu64, writer->needs_comma ? "," : "",
                 name, sats / SATS_PER_COIN, sats % SATS_PER_COIN);
    writer->needs_comma = true;
}

void rpc_write_chainwork(struct json_writer *writer, const char *name, const struct u256 *work)
{
    char text[65];
    u256_to_hex(work, text);
    json_write_text(writer, name, text);
}

void rpc_write_hex32(struct json_writer *writer, const char *name, uint32_t value)
{
    char text[9];
    snprintf(text, sizeof text, "%08" PRIx32, value);
    json_write_text(writer, name, text);
}

void rpc_write_target(struct json_writer *writer, const char *name, uint32_t bits)
{
    struct u256 target;
    target_expand(bits, &target);
    rpc_write_chainwork(writer, name, &target);
}

void rpc_write_warnings(struct rpc_call *call)
{
    const char *warning = call->daemon->warning;
    if (chain_kind(call->daemon->chain) != BLOCK_SEGWIT) {
        json_write_text(&call->result, "warnings", warning != nullptr ? warning : "");
        return;
    }
    json_begin_array(&call->result, "warnings");
    if (warning != nullptr)
        json_write_text(&call->result, nullptr, warning);
    json_end_array(&call->result);
}

double rpc_difficulty(uint32_t bits)
{
    struct u256 target;
    target_expand(bits, &target);
    return target_to_difficulty(&target, pow_algorithm(POW_SHA256D));
}
