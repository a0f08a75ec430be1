#include "node/io/daemon/rpc.h"
#include <stdio.h>
#include <string.h>

void rpc_begin_call(struct json_writer *writer, uint64_t id, const char *method)
{
    json_begin_object(writer, nullptr);
    json_write_text(writer, "jsonrpc", "1.0");
    json_write_u64(writer, "id", id);
    json_write_text(writer, "method", method);
    json_begin_array(writer, "params");
}

void rpc_end_call(struct json_writer *writer)
{
    json_end_array(writer);
    json_end_object(writer);
}

void rpc_read_message(struct json_value value, char out[RPC_MESSAGE_SIZE])
{
    if (!json_to_text(value, out, RPC_MESSAGE_SIZE)) {
        struct text_span text = json_raw(value);
        text.size = text.size < RPC_MESSAGE_SIZE ? text.size : RPC_MESSAGE_SIZE - 1;
        memcpy(out, text.at, text.size);
        out[text.size] = '\0';
    }
    for (char *at = out; *at != '\0'; at++) {
        if ((unsigned char)*at < ' ' || *at == 0x7f)
            *at = ' ';
    }
}

// An error is an object with code and message; some proxies and old daemons send plain text.
static void read_error(struct json_value error, struct rpc_reply *reply)
{
    reply->is_error = true;
    if (!json_is_object(error)) {
        rpc_read_message(error, reply->message);
        return;
    }
    if (!json_to_i64(json_get(error, "code"), &reply->code))
        reply->code = 0;
    if (json_is_present(json_get(error, "message")))
        rpc_read_message(json_get(error, "message"), reply->message);
    if (strstr(reply->message, "node software has expired") != nullptr)
        reply->code = RPC_KNOTS_EXPIRED;
}

bool rpc_read_reply(struct json_value value, struct rpc_reply *reply)
{
    memset(reply, 0, sizeof(*reply));
    if (!json_is_object(value))
        return false;
    reply->has_id = json_to_u64(json_get(value, "id"), &reply->id);
    struct json_value error = json_get(value, "error");
    if (json_is_present(error)) {
        read_error(error, reply);
        return true;
    }
    reply->result = json_get(value, "result");
    return json_exists(reply->result);
}

bool rpc_read_rule(const struct rpc_reply *reply, char rule[RPC_RULE_SIZE])
{
    // The first text is from bitcoind and litecoind, and the second from bcoin. bitcoind and
    // litecoind send the third if the request names no rule at all.
    static const char *const beginnings[] = {"Support for '", "Client must support ",
                                             "getblocktemplate must be called with the "};
    for (size_t i = 0; i < sizeof(beginnings) / sizeof(beginnings[0]); i++) {
        size_t size = strlen(beginnings[i]);
        if (reply->code != RPC_INVALID_PARAMETER ||
            strncmp(reply->message, beginnings[i], size) != 0)
            continue;
        const char *name = reply->message + size;
        snprintf(rule, RPC_RULE_SIZE, "%.*s", (int)strcspn(name, "'. "), name);
        return rule[0] != '\0';
    }
    return false;
}

bool rpc_is_blocks_only(struct json_value network_info)
{
    bool relays = true;
    return json_to_bool(json_get(network_info, "localrelay"), &relays) && !relays;
}
