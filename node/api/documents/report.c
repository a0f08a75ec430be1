#include "node/api/documents/report.h"
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "node/api/routing/parameter.h"
#include "node/api/documents/report_parts.h"
#include "node/coin/address_typed.h"

#define REQUEST_TOKENS_MAX 32
// "payouts" walks the whole window, so long windows are cached longer.
#define LIFE_PER_WINDOW_LINK_MS 1

void report_call_init(struct report_call *call, const struct report_document *document,
                      enum api_role role)
{
    call->document = document;
    call->role = role;
    call->status = 200;
    call->parameter = NULL;
    call->detail[0] = '\0';
    assert(document->route.parameters_count <= API_PARAMETERS_MAX);
    for (size_t i = 0; i < document->route.parameters_count; i++)
        api_parameter_default(&document->route.parameters[i], &call->values[i]);
}

void report_fail(struct report_call *call, int status, const char *parameter, const char *format,
                 ...)
{
    va_list arguments;
    call->status = status;
    call->parameter = parameter;
    va_start(arguments, format);
    vsnprintf(call->detail, sizeof(call->detail), format, arguments);
    va_end(arguments);
}

// The names of the parameters for an error message: "from, limit".
static void list_parameters(const struct report_document *document, char *out, size_t capacity)
{
    size_t used = 0;
    snprintf(out, capacity, "none");
    for (size_t i = 0; i < document->route.parameters_count && used < capacity; i++) {
        int added = snprintf(out + used, capacity - used, "%s%s", i == 0 ? "" : ", ",
                             document->route.parameters[i].name);
        used += added > 0 ? (size_t)added : 0;
    }
}

bool report_set(struct report_call *call, const char *name, const char *text, size_t size)
{
    const struct report_document *document = call->document;
    const struct api_parameter *parameter =
        api_parameter_find(document->route.parameters, document->route.parameters_count, name);
    if (parameter == NULL) {
        char known[128];
        list_parameters(document, known, sizeof(known));
        report_fail(call, 400, NULL, "unknown parameter \"%.40s\": \"%s\" accepts %s", name,
                    document->route.name, known);
        return false;
    }
    size_t i = (size_t)(parameter - document->route.parameters);
    if (api_parameter_read(parameter, text, size, &call->values[i], call->detail))
        return true;
    call->status = 400;
    call->parameter = parameter->name;
    return false;
}

const struct api_value *report_value(const struct report_call *call, const char *name)
{
    const struct report_document *document = call->document;
    const struct api_parameter *parameter =
        api_parameter_find(document->route.parameters, document->route.parameters_count, name);
    assert(parameter != NULL);
    return &call->values[parameter - document->route.parameters];
}

uint64_t report_number(const struct report_call *call, const char *name)
{
    return report_value(call, name)->number;
}

bool report_hash(struct report_call *call, const char *name, bool is_display, struct hash256 *hash)
{
    const struct api_value *value = report_value(call, name);
    return value->is_given &&
           (is_display ? hash_from_display(hash, value->text) : hash_from_hex(hash, value->text));
}

bool report_script(const struct report_sources *sources, struct report_call *call, const char *name,
                   struct script *script)
{
    const struct api_value *value = report_value(call, name);
    struct address_typed typed;
    char why[ADDRESS_WHY_SIZE];
    address_typed_read(value->text, strlen(value->text), &typed);
    if (address_decode(sources->pool->chain, typed.text, typed.size, script) == ADDRESS_OK)
        return true;
    address_typed_explain(sources->pool->chain, value->text, why);
    report_fail(call, 400, name, "\"%s\" is \"%.90s\": %s", name, value->text, why);
    return false;
}

bool report_is_private(const struct report_call *call)
{
    return call->role >= API_VIEWER;
}

const struct report_document *report_find(const char *name)
{
    const struct report_document *document;
    for (size_t i = 0; (document = report_get(i)) != NULL; i++) {
        if (strcmp(document->route.name, name) == 0)
            return document;
    }
    return NULL;
}

int64_t report_life_ms(const struct report_sources *sources, const struct report_document *document)
{
    struct link_view tip;
    struct window_view window;
    if (document != &report_payouts_document)
        return document->life_ms;
    sharechain_tip(sources->sharechain, &tip);
    bool has_window = sharechain_window(sources->sharechain, &tip.id, &window);
    return document->life_ms + (has_window ? LIFE_PER_WINDOW_LINK_MS * window.links_count : 0);
}

static bool is_in_path(const struct report_document *document, const char *name)
{
    size_t size = strlen(name);
    const char *at = document->route.path;
    while (at != NULL && (at = strchr(at, '{')) != NULL) {
        at++;
        if (strncmp(at, name, size) == 0 && at[size] == '}')
            return true;
    }
    return false;
}

static bool has_what_it_needs(struct report_call *call)
{
    const struct report_document *document = call->document;
    for (size_t i = 0; i < document->route.parameters_count; i++) {
        const struct api_parameter *parameter = &document->route.parameters[i];
        if (call->values[i].is_given || !is_in_path(document, parameter->name))
            continue;
        report_fail(call, 400, parameter->name, "\"%s\" needs \"%s\": %s", document->route.name,
                    parameter->name, parameter->meaning);
        return false;
    }
    return true;
}

bool report_write(const struct report_sources *sources, struct report_call *call,
                  struct buffer *out)
{
    struct json_writer writer;
    if (call->status != 200 || !has_what_it_needs(call))
        return false;
    uint64_t reads_refused = sharechain_reads_refused(sources->sharechain);
    if (call->document->write_csv != NULL) {
        call->document->write_csv(sources, call, out);
    } else {
        json_writer_init(&writer, out);
        json_begin_object(&writer, NULL);
        json_write_text(&writer, "document", call->document->route.name);
        json_write_i64(&writer, "now", wall_seconds(net_loop_now(sources->loop).wall));
        struct sink sink = sink_make(&sink_json, &writer, call->document->route.schema, sources);
        if (call->document->put != NULL)
            call->document->put(sources, call, &sink);
        else if (call->document->write != NULL)
            call->document->write(sources, call, &writer);
        else
            SINK_PUT(&sink, call);
        json_end_object(&writer);
    }
    if (sharechain_reads_refused(sources->sharechain) != reads_refused)
        report_fail(call, 503, NULL, "the disk of the node does not respond in time: try again");
    if (call->status == 200 && out->failed)
        report_fail(call, 500, NULL, "the document is too large");
    if (call->status != 200)
        buffer_reset(out);
    return call->status == 200;
}

// Sets a parameter from a member of the request.
static bool set_member(struct report_call *call, struct json_value member)
{
    const char *name_text, *text;
    size_t name_size, size;
    char name[32], value[API_TEXT_SIZE];
    json_name(member, &name_text, &name_size);
    snprintf(name, sizeof(name), "%.*s", (int)(name_size < 32 ? name_size : 31), name_text);
    if (strcmp(name, "command") == 0)
        return true;
    if (json_to_text(member, value, sizeof(value)))
        return report_set(call, name, value, strlen(value));
    json_raw(member, &text, &size);
    return report_set(call, name, text, size);
}

static void write_unknown(struct buffer *out)
{
    char known[512] = "";
    size_t used = 0;
    const struct report_document *document;
    for (size_t i = 0; (document = report_get(i)) != NULL && used < sizeof(known); i++) {
        if (document->write_csv != NULL)
            continue;
        int added = snprintf(known + used, sizeof(known) - used, "%s%s", i == 0 ? "" : ", ",
                             document->route.name);
        used += added > 0 ? (size_t)added : 0;
    }
    char text[600];
    snprintf(text, sizeof(text), "unknown command; valid ones: %s", known);
    api_problem_write(text, out);
}

static void answer_root(const struct report_sources *sources, struct json_value root,
                        struct buffer *out)
{
    char name[32];
    struct report_call call;
    if (!json_is_object(root) || !json_to_text(json_get(root, "command"), name, sizeof(name))) {
        api_problem_write("invalid request: send an object such as {\"command\":\"status\"}", out);
        return;
    }
    const struct report_document *document = report_find(name);
    if (document == NULL || document->write_csv != NULL) {
        write_unknown(out);
        return;
    }
    // The permissions of the socket admit only the owner of the node.
    report_call_init(&call, document, API_ADMIN);
    struct json_value member = json_first(root);
    while (json_exists(member) && set_member(&call, member))
        member = json_next(member);
    if (json_exists(member) || !report_write(sources, &call, out))
        api_problem_write(call.detail, out);
}

void report_answer(const struct report_sources *sources, const void *request, size_t size,
                   struct buffer *out)
{
    struct json *json = json_parse(request, size, REQUEST_TOKENS_MAX);
    if (json == NULL) {
        api_problem_write("the request is not valid JSON", out);
        return;
    }
    answer_root(sources, json_root(json), out);
    json_free(json);
}

void report_write_block_id(struct json_writer *writer, const char *name, const struct hash256 *id)
{
    char text[65];
    hash_to_display(id, text);
    json_write_text(writer, name, text);
}

void report_write_id(struct json_writer *writer, const char *name, const struct hash256 *id)
{
    json_write_hex(writer, name, id->bytes, sizeof(id->bytes));
}

const struct chain_params *report_chain_params(const struct report_sources *sources, enum coin coin)
{
    return coin == COIN_AUX ? &sources->pool->aux_chain->params : sources->pool->chain;
}

void report_write_u256(struct json_writer *writer, const char *name, const struct u256 *value)
{
    char text[80];
    u256_to_decimal(value, text);
    json_write_text(writer, name, text);
}

void report_write_sats(struct json_writer *writer, const char *name, uint64_t sats)
{
    struct u256 value = u256_from_u64(sats);
    report_write_u256(writer, name, &value);
}

static const struct column next_columns[] = {COLUMN_NEXT(report_next, from)};
const struct schema report_next_schema = SCHEMA(report_next, next_columns);

struct report_page report_page(const struct report_call *call, size_t count)
{
    uint64_t from = report_number(call, "from"), limit = report_number(call, "limit");
    size_t begin = from < count ? (size_t)from : count;
    size_t end = limit < count - begin ? begin + (size_t)limit : count;
    return (struct report_page){begin, end, end < count ? end : 0};
}
