#include "node/api/traces/otlp.h"
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/base/json/json.h"

// Values of SpanKind and StatusCode in trace.proto. OTLP forbids their names in JSON.
enum span_kind { SPAN_INTERNAL = 1, SPAN_CLIENT = 3 };
#define STATUS_ERROR 2

#define SPAN_ID_SIZE      8
#define ANSWER_TOKENS_MAX 256
#define MESSAGE_SIZE      400

struct otlp_writer {
    struct json_writer json;
    const struct otlp_origin *origin;
    uint8_t trace_id[16];
    uint8_t root_id[SPAN_ID_SIZE];
    uint8_t spans_count;
};

struct otlp_span {
    const char *name;
    enum span_kind kind;
    uint64_t began_ns, ended_ns;
    const char *error; // nullptr: none
};

// `value` is always a text, because OTLP's JSON encodes 64-bit numbers as decimal strings.
static void write_attribute(struct json_writer *json, const char *key, const char *type,
                            const char *value)
{
    json_begin_object(json, nullptr);
    json_write_text(json, "key", key);
    json_begin_object(json, "value");
    json_write_text(json, type, value);
    json_end_object(json);
    json_end_object(json);
}

static void add_text(struct otlp_writer *writer, const char *key, const char *text)
{
    write_attribute(&writer->json, key, "stringValue", text);
}

static void add_number(struct otlp_writer *writer, const char *key, int64_t number)
{
    char digits[24];
    snprintf(digits, sizeof(digits), "%" PRId64, number);
    write_attribute(&writer->json, key, "intValue", digits);
}

// The first span is the root, and the parent of all others. Attributes follow, then end_span.
static void begin_span(struct otlp_writer *writer, const struct otlp_span *span)
{
    struct json_writer *json = &writer->json;
    uint8_t id[SPAN_ID_SIZE];
    memcpy(id, writer->root_id, sizeof(id));
    id[SPAN_ID_SIZE - 1] += writer->spans_count;
    json_begin_object(json, nullptr);
    json_write_hex(json, "traceId", writer->trace_id, sizeof(writer->trace_id));
    json_write_hex(json, "spanId", id, sizeof(id));
    if (writer->spans_count++ > 0)
        json_write_hex(json, "parentSpanId", writer->root_id, sizeof(writer->root_id));
    json_write_text(json, "name", span->name);
    json_write_u64(json, "kind", span->kind);
    json_write_u64_text(json, "startTimeUnixNano", span->began_ns + writer->origin->unix_offset_ns);
    json_write_u64_text(json, "endTimeUnixNano", span->ended_ns + writer->origin->unix_offset_ns);
    if (span->error != nullptr) {
        json_begin_object(json, "status");
        json_write_text(json, "message", span->error);
        json_write_u64(json, "code", STATUS_ERROR);
        json_end_object(json);
    }
    json_begin_array(json, "attributes");
}

static void end_span(struct otlp_writer *writer)
{
    json_end_array(&writer->json);
    json_end_object(&writer->json);
}

// A stage that was not reached has no span.
static void write_stage(struct otlp_writer *writer, const char *name, uint64_t began_ns,
                        uint64_t ended_ns)
{
    if (ended_ns == 0)
        return;
    begin_span(writer, &(struct otlp_span){name, SPAN_INTERNAL, began_ns, ended_ns, nullptr});
    end_span(writer);
}

static void begin_root(struct otlp_writer *writer, const struct trace *trace, const char *name,
                       const char *error)
{
    static const char *const sources[] = {[TRACE_DAEMON] = "daemon",
                                          [TRACE_LENDER] = "borrowed",
                                          [TRACE_PROVISIONAL] = "provisional"};
    char hash[65];
    hash_to_display(&trace->block.id, hash);
    begin_span(writer,
               &(struct otlp_span){name, SPAN_INTERNAL, trace->began_ns, trace->ended_ns, error});
    add_text(writer, "shoal.chain", writer->origin->chain);
    add_number(writer, "shoal.block.height", trace->block.height);
    add_text(writer, "shoal.block.hash", hash);
    add_text(writer, "shoal.template", sources[trace->block.source]);
}

static void write_new_block(struct otlp_writer *writer, const struct trace *trace)
{
    const char *outcome = trace->last_ns != 0 ? "notified" : "no miners";
    begin_root(writer, trace, "new block", nullptr);
    add_text(writer, "shoal.outcome", trace->is_overtaken ? "overtaken" : outcome);
    end_span(writer);
    write_stage(writer, "make work", trace->began_ns, trace->work_made_ns);
    write_stage(writer, "notify first miner", trace->work_made_ns, trace->first_ns);
    write_stage(writer, "notify other miners", trace->first_ns, trace->last_ns);
}

static void write_answer(struct otlp_writer *writer, const struct trace *trace, size_t i)
{
    const struct trace_answer *answer = &trace->answers[i];
    bool is_lender = trace->block.source == TRACE_LENDER, is_missing = answer->at_ns == 0;
    const char *fate = is_missing ? "no answer" : answer->fate;
    const char *error = answer->reason[0] != '\0' ? answer->reason : fate;
    begin_span(writer,
               &(struct otlp_span){.name = is_lender ? "hand over to lender" : "submit block",
                                   .kind = SPAN_CLIENT,
                                   .began_ns = trace->began_ns,
                                   .ended_ns = is_missing ? trace->ended_ns : answer->at_ns,
                                   .error = answer->is_taken ? nullptr : error});
    if (!is_lender)
        add_number(writer, "shoal.daemon", (int64_t)i + 1);
    add_text(writer, "shoal.fate", fate);
    end_span(writer);
}

static void write_found_block(struct otlp_writer *writer, const struct trace *trace)
{
    bool is_taken = false;
    for (size_t i = 0; i < trace->answers_count; i++)
        is_taken = is_taken || trace->answers[i].is_taken;
    begin_root(writer, trace, "found block", is_taken ? nullptr : "not accepted");
    add_number(writer, "shoal.peers", trace->peers_count);
    end_span(writer);
    for (size_t i = 0; i < trace->answers_count; i++)
        write_answer(writer, trace, i);
    write_stage(writer, "send to first peer", trace->began_ns, trace->first_ns);
    write_stage(writer, "send to other peers", trace->first_ns, trace->last_ns);
}

static void write_resource(struct otlp_writer *writer)
{
    const struct otlp_origin *origin = writer->origin;
    json_begin_object(&writer->json, "resource");
    json_begin_array(&writer->json, "attributes");
    add_text(writer, "service.name", "shoal");
    add_text(writer, "service.version", SHOAL_VERSION);
    if (origin->node_id != nullptr) {
        char id[65];
        add_text(writer, "service.instance.id", hash_to_hex(origin->node_id, id));
    }
    add_text(writer, "shoal.pool", origin->pool);
    json_end_array(&writer->json);
    json_end_object(&writer->json);
}

void otlp_write_request(const struct trace *trace, const struct otlp_origin *origin,
                        struct buffer *out)
{
    struct otlp_writer writer = {.origin = origin};
    struct json_writer *json = &writer.json;
    env_random_bytes(origin->env, writer.trace_id, sizeof(writer.trace_id));
    env_random_bytes(origin->env, writer.root_id, sizeof(writer.root_id));
    *json = json_writer_init(out);
    json_begin_object(json, nullptr);
    json_begin_array(json, "resourceSpans");
    json_begin_object(json, nullptr);
    write_resource(&writer);
    json_begin_array(json, "scopeSpans");
    json_begin_object(json, nullptr);
    json_begin_object(json, "scope");
    json_write_text(json, "name", "shoal");
    json_end_object(json);
    json_begin_array(json, "spans");
    if (trace->kind == TRACE_NEW_BLOCK)
        write_new_block(&writer, trace);
    else
        write_found_block(&writer, trace);
    for (int level = 0; level < 3; level++) { // spans, scopeSpans, resourceSpans
        json_end_array(json);
        json_end_object(json);
    }
}

// A decoder must accept a number of 64 bits with and without quotes. If no span was rejected, the
// member partialSuccess is only a warning.
static bool has_rejected_spans(struct json_value partial)
{
    struct json_value rejected = json_get(partial, "rejectedSpans");
    int64_t count = 0;
    if (json_is_text(rejected))
        return !json_text_equals(rejected, "0");
    return json_to_i64(rejected, &count) && count != 0;
}

static enum otlp_result read_reply(const struct http_answer *answer, struct json_value reply,
                                   struct error *problem)
{
    int status = answer->status;
    if (status / 100 != 2) {
        error_set(problem, "HTTP status %d", status);
        bool is_passing = status == 429 || status == 502 || status == 503 || status == 504;
        return is_passing ? OTLP_LATER : OTLP_REFUSED;
    }
    // The user interface of a collector, on its other port, may answer any path with its page.
    if (answer->body->size > 0 && answer->body->data[0] == '<') {
        error_set(problem, "the answer is a web page");
        return OTLP_REFUSED;
    }
    if (!has_rejected_spans(json_get(reply, "partialSuccess")))
        return OTLP_TAKEN;
    error_set(problem, "the collector has rejected spans");
    return OTLP_REFUSED;
}

enum otlp_result otlp_read_answer(const struct http_answer *answer, bool may_quote,
                                  struct error *problem)
{
    if (answer->result != HTTP_OK) {
        // The detail of a refused certificate has the remedy, and that of a proxy the cause.
        bool has_detail = answer->result == HTTP_TLS_FAILED || answer->result == HTTP_PROXY_FAILED;
        error_set(problem, "%s", has_detail ? answer->detail : http_result_text(answer->result));
        return answer->result == HTTP_TOO_LARGE ? OTLP_REFUSED : OTLP_LATER;
    }
    const struct buffer *body = answer->body;
    struct json *json = body->size == 0
                            ? nullptr
                            : json_parse((const char *)body->data, body->size, ANSWER_TOKENS_MAX);
    struct json_value reply = json == nullptr ? (struct json_value){} : json_root(json);
    enum otlp_result result = read_reply(answer, reply, problem);
    struct json_value message = json_get(reply, "message"); // of google.rpc.Status
    if (!json_is_text(message))
        message = json_get(json_get(reply, "partialSuccess"), "errorMessage");
    char text[MESSAGE_SIZE];
    if (result != OTLP_TAKEN && may_quote && json_to_text(message, text, sizeof(text)))
        error_append(problem, ": %s", text);
    json_free(json);
    return result;
}
