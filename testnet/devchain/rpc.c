#include "testnet/devchain/rpc.h"

#include <string.h>
#include "testnet/devchain/rpc_call.h"

#define TOKENS_MAX      1000000
#define METHOD_SIZE_MAX 64
#define RESULT_TYPE     "application/json"

// State of one HTTP request, which contains a single call or a batch.
struct answering {
    struct daemon *daemon;
    const struct rpc_request *request;
    struct now now;
    struct buffer *out;
    bool may_hold;
    struct mono_time *held_until;
};

enum call_end { CALL_DONE, CALL_HELD, CALL_NOTIFICATION };

static const char garbage[] = "\xfe\xff{\"result\": [1, 2, \x01 <<<oops";
static const char page[] =
    "<html><head><title>500 Internal Server Error</title></head><body>oops</body></html>";

static void write_error(struct buffer *out, int code, const char *message)
{
    struct json_writer writer = json_begin_document(out);
    json_write_i64(&writer, "code", code);
    json_write_text(&writer, "message", message);
    json_end_object(&writer);
}

static bool is_version_2(struct json_value request)
{
    return json_text_equals(json_get(request, "jsonrpc"), "2.0");
}

// Version 2.0 has either a result or an error. bitcoind's older form has both, one of them null.
static void write_envelope(struct buffer *out, struct json_value request,
                           const struct rpc_call *call, const struct buffer *result)
{
    bool is_new = is_version_2(request);
    write_text(out, is_new ? "{\"jsonrpc\":\"2.0\"," : "{");
    if (call->code == 0) {
        write_text(out, "\"result\":");
        write_bytes(out, result->data, result->size);
        write_text(out, is_new ? "," : ",\"error\":null,");
    } else {
        write_text(out, is_new ? "\"error\":" : "\"result\":null,\"error\":");
        write_error(out, call->code, call->message);
        write_text(out, ",");
    }
    write_text(out, "\"id\":");
    struct json_value id = json_get(request, "id");
    struct text_span text = {"null", 4};
    if (json_exists(id))
        text = json_raw(id);
    const char *quote = json_is_text(id) ? "\"" : "";
    write_text(out, quote);
    write_bytes(out, text.at, text.size);
    write_text(out, quote);
    write_text(out, "}");
}

static void run(struct rpc_call *call, struct json_value request)
{
    char name[METHOD_SIZE_MAX];
    struct json_value method = json_get(request, "method");
    if (!json_is_object(request) || !json_is_text(method)) {
        rpc_fail(call, RPC_INVALID_REQUEST, "Invalid request: must be an object with a method");
        return;
    }
    const struct rpc_method *found =
        json_to_text(method, name, sizeof name) ? rpc_method_find(name) : nullptr;
    call->params = json_get(request, "params");
    if (found == nullptr ||
        (found->function == rpc_waitforblockheight && call->daemon->lacks_wait)) {
        rpc_fail(call, RPC_METHOD_NOT_FOUND, "Method not found");
        return;
    }
    if (json_is_present(call->params) && !json_is_array(call->params) &&
        !json_is_object(call->params)) {
        rpc_fail(call, RPC_INVALID_REQUEST, "Params must be an array or object");
        return;
    }
    const struct fault *fault = &call->daemon->fault;
    bool is_hit = fault_hits(fault, name);
    call->is_spoiled = is_hit && fault->kind == FAULT_OTHER_CHAIN;
    if (is_hit && fault->kind == FAULT_WARMUP)
        rpc_fail(call, RPC_IN_WARMUP, "Loading block index...");
    else if (is_hit && fault->kind == FAULT_EXPIRED)
        rpc_fail(call, RPC_DISABLED,
                 "RPC is disabled: this version is old. Upgrade, or set expire=0.");
    else if (is_hit && fault->kind == FAULT_NO_PEERS && strcmp(name, "getblocktemplate") == 0)
        rpc_fail(call, RPC_CLIENT_NOT_CONNECTED, "devchain is not connected!");
    else if (call->daemon->syncing_height > 0 && strcmp(name, "getblocktemplate") == 0)
        rpc_fail(call, RPC_CLIENT_IN_INITIAL_DOWNLOAD, "devchain is downloading blocks...");
    else if (is_hit && fault->kind == FAULT_REJECT && strcmp(name, "submitblock") == 0)
        json_write_text(&call->result, nullptr, "bad-cb-amount");
    else
        found->function(call);
}

static unsigned http_status(int code)
{
    switch (code) {
    case 0:
        return 200;
    case RPC_INVALID_REQUEST:
        return 400;
    case RPC_METHOD_NOT_FOUND:
        return 404;
    default:
        return 500;
    }
}

// Appends the answer of one call to the output.
static enum call_end answer_call(const struct answering *answering, struct json_value request,
                                 unsigned *status)
{
    struct buffer result = buffer_init(RPC_REPLY_MAX);
    struct rpc_call call = {.daemon = answering->daemon,
                            .now = answering->now,
                            .arrived = answering->request->arrived,
                            .may_hold = answering->may_hold,
                            .held_until = MONO_NEVER};
    call.result = json_writer_init(&result);
    run(&call, request);
    *answering->held_until = call.held_until;
    if (call.code == 0 && !call.is_held && result.failed)
        rpc_fail(&call, RPC_MISC_ERROR, "The answer exceeds the size limit");
    enum call_end end = call.is_held ? CALL_HELD : CALL_DONE;
    if (end == CALL_DONE && is_version_2(request) && !json_exists(json_get(request, "id")))
        end = CALL_NOTIFICATION;
    if (end == CALL_DONE)
        write_envelope(answering->out, request, &call, &result);
    buffer_clear(&result);
    *status = is_version_2(request) ? 200 : http_status(call.code);
    return end;
}

static enum rpc_outcome answer_single(struct answering *answering, struct json_value request,
                                      struct rpc_response *reply)
{
    answering->may_hold = true;
    switch (answer_call(answering, request, &reply->http_status)) {
    case CALL_HELD:
        return RPC_HOLD;
    case CALL_NOTIFICATION:
        reply->http_status = 204;
        return RPC_ANSWER;
    case CALL_DONE:
        break;
    }
    write_text(answering->out, "\n");
    return RPC_ANSWER;
}

static void answer_batch(const struct answering *answering, struct json_value batch)
{
    bool needs_comma = false;
    write_text(answering->out, "[");
    for (struct json_value v = json_first(batch); json_exists(v); v = json_next(v)) {
        unsigned status;
        size_t before = answering->out->size;
        if (needs_comma)
            write_text(answering->out, ",");
        if (answer_call(answering, v, &status) == CALL_DONE)
            needs_comma = true;
        else if (!answering->out->failed)
            answering->out->size = before; // a notification gets no answer
    }
    write_text(answering->out, "]\n");
}

// The fault that applies to the request, or FAULT_OFF. Faults of single answers (warmup,
// other-chain, reject, expired, no-peers) are handled elsewhere.
static enum fault_kind transport_fault(const struct daemon *daemon, struct json_value root)
{
    const struct fault *fault = &daemon->fault;
    if (fault->kind == FAULT_WARMUP || fault->kind == FAULT_OTHER_CHAIN ||
        fault->kind == FAULT_REJECT || fault->kind == FAULT_EXPIRED ||
        fault->kind == FAULT_NO_PEERS)
        return FAULT_OFF;
    char name[METHOD_SIZE_MAX];
    if (!json_is_array(root)) {
        bool is_named = json_to_text(json_get(root, "method"), name, sizeof name);
        return is_named && fault_hits(fault, name) ? fault->kind : FAULT_OFF;
    }
    for (struct json_value v = json_first(root); json_exists(v); v = json_next(v)) {
        if (json_to_text(json_get(v, "method"), name, sizeof name) && fault_hits(fault, name))
            return fault->kind;
    }
    return FAULT_OFF;
}

// True if a fault applies; *outcome and the reply then contain the result.
static bool apply_fault(enum fault_kind kind, struct rpc_response *reply, enum rpc_outcome *outcome)
{
    *outcome = RPC_ANSWER;
    switch (kind) {
    case FAULT_HANG:
        *outcome = RPC_SILENCE;
        return true;
    case FAULT_SLOW:
        *outcome = RPC_HOLD;
        return true;
    case FAULT_GARBAGE:
        write_bytes(&reply->body, garbage, sizeof garbage - 1);
        return true;
    case FAULT_ERROR500:
        reply->http_status = 500;
        reply->content_type = "text/html";
        write_text(&reply->body, page);
        return true;
    case FAULT_DENIED:
        reply->http_status = 403;
        return true;
    case FAULT_EMPTY:
        return true;
    case FAULT_OFF:
    case FAULT_WARMUP:
    case FAULT_OVERPAY:
    case FAULT_OTHER_CHAIN:
    case FAULT_REJECT:
    case FAULT_EXPIRED:
    case FAULT_NO_PEERS:
        break;
    }
    return false;
}

static enum rpc_outcome answer(struct answering *answering, struct json_value root,
                               struct rpc_response *reply)
{
    enum rpc_outcome outcome;
    if (apply_fault(transport_fault(answering->daemon, root), reply, &outcome))
        return outcome;
    const struct main_lock *lock = &answering->daemon->lock;
    if (lock->is_held && !mono_is_due(lock->until, answering->now))
        return RPC_HOLD;
    if (!json_is_array(root))
        return answer_single(answering, root, reply);
    answer_batch(answering, root);
    return RPC_ANSWER;
}

enum rpc_outcome rpc_handle(struct daemon *daemon, const struct rpc_request *request,
                            struct now now, struct rpc_response *reply)
{
    reply->http_status = 200;
    reply->content_type = RESULT_TYPE;
    reply->held_until = MONO_NEVER;
    buffer_reset(&reply->body);
    struct json *json = json_parse(request->body, request->size, TOKENS_MAX);
    if (json == nullptr) {
        reply->http_status = 500;
        write_text(&reply->body, "{\"result\":null,\"error\":");
        write_error(&reply->body, RPC_PARSE_ERROR, "Parse error");
        write_text(&reply->body, ",\"id\":null}\n");
        return RPC_ANSWER;
    }
    struct answering answering = {daemon, request, now, &reply->body, false, &reply->held_until};
    enum rpc_outcome outcome = answer(&answering, json_root(json), reply);
    json_free(json);
    return outcome;
}
