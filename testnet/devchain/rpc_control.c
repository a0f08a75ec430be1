#include <stdio.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "node/coin/address.h"
#include "testnet/devchain/cash.h"
#include "testnet/devchain/open_script.h"
#include "testnet/devchain/rpc_call.h"

#define GENERATE_MAX    10000
#define HASHES_FAST_MAX (1u << 26) // about ten seconds on one core
#define HASHES_SLOW_MAX (1u << 16)
#define LUCK_MAX        64     // times the average; not enough in one of e^64 cases
#define OWN_PURSE       0xfffe // the open script paid by generate
#define OWN_VERSION     10000
#define CASH_VERSION    29000000

// The daemon answers no other call while it mines, so a call must be short. Returns 0, and the call
// has failed, if it would take too long.
static uint64_t hashes_allowed(struct rpc_call *call, int64_t blocks)
{
    double per_block = daemon_hashes_per_block(call->daemon);
    bool is_slow = pow_algorithm(chain_params(call->daemon->chain)->pow)->is_slow;
    double limit = is_slow ? HASHES_SLOW_MAX : HASHES_FAST_MAX;
    if (per_block * (double)blocks <= limit)
        return (uint64_t)(per_block * LUCK_MAX) + 1;
    rpc_fail(call, RPC_INVALID_PARAMETER,
             "%lld blocks take about %.0f hashes, this call is limited to %.0f; use an easier "
             "--bits (such as 207fffff) or a miner",
             (long long)blocks, per_block * (double)blocks, limit);
    return 0;
}

static void generate(struct rpc_call *call, int64_t count, const uint8_t *script, size_t size)
{
    struct mine_options mine = {script, size, hashes_allowed(call, count)};
    if (mine.hashes_max == 0)
        return;
    json_begin_array(&call->result, nullptr);
    for (int64_t i = 0; i < count; i++) {
        struct hash256 id;
        if (!daemon_generate(call->daemon, &mine, call->now.wall, &id)) {
            rpc_fail(call, RPC_MISC_ERROR, "Mining block %lld of %lld failed; see the log",
                     (long long)i + 1, (long long)count);
            return;
        }
        rpc_write_hash(&call->result, nullptr, &id);
    }
    json_end_array(&call->result);
}

static bool read_count(struct rpc_call *call, int64_t max, int64_t *count)
{
    *count = -1;
    if (!rpc_param_integer(call, 0, "nblocks", (struct rpc_range){1, max}, count))
        return false;
    if (*count < 0)
        rpc_fail(call, RPC_INVALID_PARAMETER, "nblocks is missing: must be a number of blocks");
    return *count > 0;
}

void rpc_generate(struct rpc_call *call)
{
    struct script script;
    int64_t count;
    open_script_witness(OWN_PURSE, &script);
    if (read_count(call, GENERATE_MAX, &count))
        generate(call, count, script.bytes, script.size);
}

void rpc_generatetoaddress(struct rpc_call *call)
{
    int64_t count;
    char text[ADDRESS_SIZE_MAX] = "";
    struct script script;
    if (!read_count(call, GENERATE_MAX, &count))
        return;
    json_to_text(rpc_param(call, 1, "address"), text, sizeof text);
    enum address_result result =
        address_decode(chain_params(call->daemon->chain), text, strlen(text), &script);
    if (result != ADDRESS_OK)
        rpc_fail(call, RPC_INVALID_ADDRESS_OR_KEY, "Invalid address: %s",
                 address_result_text(result));
    else
        generate(call, count, script.bytes, script.size);
}

void rpc_devreorg(struct rpc_call *call)
{
    int64_t count;
    int64_t height = chain_tip(call->daemon->chain)->height;
    if (!read_count(call, GENERATE_MAX, &count))
        return;
    if (count > height) {
        rpc_fail(call, RPC_INVALID_PARAMETER, "there are only %lld blocks to replace",
                 (long long)height);
        return;
    }
    uint64_t hashes_max = hashes_allowed(call, count + 1);
    if (hashes_max == 0)
        return;
    if (daemon_reorganise(call->daemon, (uint64_t)count, hashes_max, call->now.wall))
        rpc_write_hash(&call->result, nullptr, &chain_tip(call->daemon->chain)->block.id);
    else
        rpc_fail(call, RPC_MISC_ERROR, "Mining the branch failed; see the log");
}

void rpc_devfill(struct rpc_call *call)
{
    const struct daemon *daemon = call->daemon;
    const struct rpc_range sizes = {GENERATOR_FILL_SIZE_MIN, CASH_TX_SIZE_MAX};
    int64_t count = 1, size = GENERATOR_FILL_SIZE_MIN;
    if (!rpc_param_integer(call, 0, "count", (struct rpc_range){1, MEMPOOL_TXS_MAX}, &count) ||
        !rpc_param_integer(call, 1, "size", sizes, &size))
        return;
    json_write_u64(&call->result, nullptr,
                   generator_fill(daemon->generator, daemon->chain, daemon->mempool, (size_t)count,
                                  (size_t)size));
}

void rpc_devfault(struct rpc_call *call)
{
    struct fault *fault = &call->daemon->fault;
    char name[FAULT_METHOD_SIZE] = "";
    struct fault wanted = {};
    bool is_named = json_to_text(rpc_param(call, 0, "fault"), name, sizeof name);
    if (!is_named || !fault_from_text(name, &wanted.kind)) {
        rpc_fail(call, RPC_INVALID_PARAMETER, "fault must be one of %s", FAULT_CHOICES);
        return;
    }
    struct json_value method = rpc_param(call, 1, "method");
    bool is_known = json_to_text(method, wanted.method, sizeof wanted.method) &&
                    rpc_method_find(wanted.method) != nullptr;
    bool is_control = is_known && strcmp(wanted.method, "devfault") == 0;
    if (json_is_present(method) && (!is_known || is_control)) {
        rpc_fail(call, RPC_INVALID_PARAMETER,
                 "method must be the name of another RPC; `help` lists them");
        return;
    }
    *fault = wanted;
    log_event(call->daemon->env->log, LOG_WARN, "fault", "deliberate fault enabled",
              LOG_TEXT("fault", fault_text(fault->kind)), LOG_TEXT("method", fault->method));
    json_write_text(&call->result, nullptr, fault_text(fault->kind));
}

void rpc_getnetworkinfo(struct rpc_call *call)
{
    struct json_writer *out = &call->result;
    const struct daemon_options *options = &call->daemon->options;
    bool is_cash = options->kind == BLOCK_CASH;
    unsigned version = options->version > 0 ? options->version
                       : is_cash            ? CASH_VERSION
                                            : OWN_VERSION;
    char subversion[64] = "/devchain:" SHOAL_VERSION "/";
    if (is_cash)
        snprintf(subversion, sizeof subversion, "/Bitcoin Cash Node:%u.%u.%u(EB32.0)/",
                 version / 1000000, version / 10000 % 100, version / 100 % 100);
    json_begin_object(out, nullptr);
    json_write_u64(out, "version", version);
    json_write_text(out, "subversion",
                    options->subversion != nullptr ? options->subversion : subversion);
    json_write_bool(out, "localrelay", !call->daemon->is_blocks_only);
    json_write_u64(out, "connections", 0);
    json_write_bool(out, "networkactive", false);
    rpc_write_warnings(call);
    json_end_object(out);
}

static void write_help_line(struct buffer *out, const struct rpc_method *method)
{
    write_format(out, "%s%s%s - %s", method->name, method->arguments[0] != '\0' ? " " : "",
                 method->arguments, method->help);
}

void rpc_help(struct rpc_call *call)
{
    char name[64] = "";
    struct buffer text = buffer_init(1 << 16);
    json_to_text(rpc_param(call, 0, "command"), name, sizeof name);
    const struct rpc_method *asked = rpc_method_find(name);
    if (asked != nullptr)
        write_help_line(&text, asked);
    else if (name[0] != '\0')
        write_format(&text, "help: unknown command: %s", name);
    for (const struct rpc_method *m = rpc_methods(); name[0] == '\0' && m->name != nullptr; m++) {
        write_help_line(&text, m);
        write_text(&text, "\n");
    }
    json_write_text_sized(&call->result, nullptr, (const char *)text.data, text.size);
    buffer_clear(&text);
}

void rpc_stop(struct rpc_call *call)
{
    call->daemon->is_stopping = true;
    json_write_text(&call->result, nullptr, "devchain stopping");
}

void rpc_uptime(struct rpc_call *call)
{
    int64_t ms = call->now.mono.ms - call->daemon->started.mono.ms;
    json_write_i64(&call->result, nullptr, ms / 1000);
}
