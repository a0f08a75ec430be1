#include "node/io/daemon/rpc.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/text/text.h"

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

// The text is cut first, so that half a character at its end is replaced too. Replacements are
// never longer.
void rpc_copy_safe(const char *text, char *out, size_t size)
{
    char *line = memory_new(size, 1);
    for (size_t i = 0; i < size - 1 && text[i] != '\0'; i++)
        line[i] = strchr("\t\n\r", text[i]) != nullptr ? ' ' : text[i];
    struct buffer safe = buffer_init_fixed(out, size);
    text_write_safe(&safe, line);
    write_u8(&safe, '\0');
    free(line);
}

void rpc_read_message(struct json_value value, char out[RPC_MESSAGE_SIZE])
{
    char text[RPC_MESSAGE_SIZE];
    if (!json_to_text(value, text, sizeof(text))) {
        struct text_span raw = json_raw(value);
        raw.size = raw.size < sizeof(text) ? raw.size : sizeof(text) - 1;
        memcpy(text, raw.at, raw.size);
        text[raw.size] = '\0';
    }
    rpc_copy_safe(text, out, RPC_MESSAGE_SIZE);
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
        rpc_copy_safe(name, rule, RPC_RULE_SIZE);
        rule[strcspn(rule, "'. ")] = '\0';
        return rule[0] != '\0';
    }
    return false;
}

bool rpc_is_blocks_only(struct json_value network_info)
{
    bool relays = true;
    return json_to_bool(json_get(network_info, "localrelay"), &relays) && !relays;
}
