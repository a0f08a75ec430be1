#include "node/api/documents/document.h"
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/routing/route.h"
#include "node/api/documents/parts.h"
#include "node/view/node/node.h"
#include "node/base/memory.h"
#include "node/coin/address_typed.h"
#include "node/io/pool/coins.h"

void document_call_init(struct document_call *call, const struct document *document,
                        enum api_role role)
{
    call->document = document;
    call->role = role;
    call->status = 200;
    call->parameter = nullptr;
    call->accepts_parts = call->has_parts = false;
    error_clear(&call->detail);
    assert(document->route.parameters_count <= API_PARAMETERS_MAX);
    for (size_t i = 0; i < document->route.parameters_count; i++)
        api_parameter_default(&document->route.parameters[i], &call->values[i]);
}

bool document_found(struct document_call *call, enum found found)
{
    if (found == FOUND_LATER)
        call->status = DOCUMENT_LATE;
    return found == FOUND_YES;
}

void document_progress_clear(struct document_progress *progress)
{
    if (progress->clear != nullptr)
        progress->clear(progress->state);
    free(progress->state);
    *progress = (struct document_progress){.state = nullptr};
}

void *document_state(struct document_call *call, size_t size, void (*clear)(void *state))
{
    if (call->progress->state == nullptr)
        *call->progress = (struct document_progress){.state = memory_new(1, size), .clear = clear};
    return call->progress->state;
}

bool document_stepped(struct document_call *call, bool is_done)
{
    call->progress->has_steps_left = !is_done;
    return document_found(call, is_done ? FOUND_YES : FOUND_LATER);
}

void document_fail(struct document_call *call, int status, const char *parameter,
                   const char *format, ...)
{
    va_list arguments;
    if (call->status == DOCUMENT_LATE)
        return;
    call->status = status;
    call->parameter = parameter;
    va_start(arguments, format);
    error_set_list(&call->detail, format, arguments);
    va_end(arguments);
}

// The names of the parameters for an error message: "from, limit".
static void list_parameters(const struct document *document, char *out, size_t capacity)
{
    size_t used = 0;
    snprintf(out, capacity, "none");
    for (size_t i = 0; i < document->route.parameters_count && used < capacity; i++) {
        int added = snprintf(out + used, capacity - used, "%s%s", i == 0 ? "" : ", ",
                             document->route.parameters[i].name);
        used += added > 0 ? (size_t)added : 0;
    }
}

bool document_set(struct document_call *call, const char *name, const char *text, size_t size)
{
    const struct document *document = call->document;
    const struct api_parameter *parameter =
        api_parameter_find(document->route.parameters, document->route.parameters_count, name);
    if (parameter == nullptr) {
        char known[128];
        list_parameters(document, known, sizeof(known));
        document_fail(call, 400, nullptr, "unknown parameter \"%.40s\": \"%s\" accepts %s", name,
                      document->route.name, known);
        return false;
    }
    size_t i = (size_t)(parameter - document->route.parameters);
    if (api_parameter_read(parameter, text, size, &call->values[i], &call->detail))
        return true;
    call->status = 400;
    call->parameter = parameter->name;
    return false;
}

const struct api_value *document_value(const struct document_call *call, const char *name)
{
    const struct document *document = call->document;
    const struct api_parameter *parameter =
        api_parameter_find(document->route.parameters, document->route.parameters_count, name);
    assert(parameter != nullptr);
    return &call->values[parameter - document->route.parameters];
}

uint64_t document_number(const struct document_call *call, const char *name)
{
    return document_value(call, name)->number;
}

bool document_hash(struct document_call *call, const char *name, bool is_display,
                   struct hash256 *hash)
{
    const struct api_value *value = document_value(call, name);
    return value->is_given &&
           (is_display ? hash_from_display(hash, value->text) : hash_from_hex(hash, value->text));
}

bool document_script(const struct document_sources *sources, struct document_call *call,
                     const char *name, struct script *script)
{
    const struct api_value *value = document_value(call, name);
    struct error why;
    if (address_typed_decode(sources->pool->chain, value->text, script, &why))
        return true;
    document_fail(call, 400, name, "\"%s\" is \"%.90s\": %s", name, value->text, why.text);
    return false;
}

bool document_coin(const struct document_sources *sources, struct document_call *call,
                   enum coin *coin)
{
    *coin = strcmp(document_value(call, "coin")->text, "aux") == 0 ? COIN_AUX : COIN_OWN;
    if (*coin == COIN_OWN || sources->pool->aux_chain != nullptr)
        return true;
    document_fail(call, 400, "coin", "this pool has no auxiliary chain");
    return false;
}

bool document_is_private(const struct document_call *call)
{
    return call->role >= API_VIEWER;
}

void document_this_node(const struct document_sources *sources, const struct document_call *call,
                        char out[DOCUMENT_THIS_NODE_SIZE])
{
    char name[CONFIG_NODE_NAME_SIZE];
    view_node_name(sources->view, document_is_private(call), name);
    if (name[0] == '\0')
        snprintf(out, DOCUMENT_THIS_NODE_SIZE, "this node");
    else
        snprintf(out, DOCUMENT_THIS_NODE_SIZE, "this node (%s)", name);
}

const struct chain_params *document_chain_params(const struct document_sources *sources,
                                                 enum coin coin)
{
    return pool_coins_chain(sources->pool, coin);
}

static const struct column next_columns[] = {COLUMN_NEXT(document_next, from)};
const struct schema document_next_schema = SCHEMA(document_next, next_columns);

struct sorted_range document_range(const struct document_call *call)
{
    struct document_page page = document_page(call, SIZE_MAX);
    return (struct sorted_range){page.begin, page.end};
}

struct document_page document_page(const struct document_call *call, size_t count)
{
    uint64_t from = document_number(call, "from"), limit = document_number(call, "limit");
    size_t begin = from < count ? (size_t)from : count;
    size_t end = limit < count - begin ? begin + (size_t)limit : count;
    return (struct document_page){begin, end, end < count ? end : 0};
}

static bool has_path_parameter(struct document_call *call)
{
    const struct api_route *route = &call->document->route;
    if (api_route_path_count(route) == 0 || call->values[0].is_given)
        return true;
    const struct api_parameter *parameter = &route->parameters[0];
    document_fail(call, 400, parameter->name, "\"%s\" needs \"%s\": %s", route->name,
                  parameter->name, parameter->meaning);
    return false;
}

static void write_json(const struct document_sources *sources, struct document_call *call,
                       struct buffer *out)
{
    struct json_writer writer = json_writer_init(out);
    struct sink sink =
        api_answer_begin(&call->document->route, view_now(sources->view), &writer, sources);
    const struct sink_format for_visitors = document_visitors_format();
    // The cache gives all readers the same answer of a public document without a private part.
    bool is_for_all = call->document->route.role == API_PUBLIC && !call->document->has_private_part;
    if (is_for_all || !document_is_private(call))
        sink.format = &for_visitors;
    if (call->document->put != nullptr)
        call->document->put(sources, call, &sink);
    else
        SINK_PUT(&sink, call);
    json_end_object(&writer);
    if (call->has_parts)
        out->size -= strlen("\"}");
    if (sink.is_late)
        call->status = DOCUMENT_LATE;
}

enum found document_attempt(const struct document_sources *sources, struct document_call *call,
                            struct document_progress *progress, struct buffer *out)
{
    if (call->status == DOCUMENT_LATE)
        call->status = 200;
    if (call->status != 200 || !has_path_parameter(call))
        return FOUND_NO;
    call->progress = progress;
    progress->has_steps_left = false;
    if (call->has_parts)
        call->document->write_part(sources, call, out);
    else if (call->document->write_csv != nullptr)
        call->document->write_csv(sources, call, out);
    else
        write_json(sources, call, out);
    call->progress = nullptr;
    if (call->status != DOCUMENT_LATE && !call->has_parts &&
        !(call->status == 200 && call->keeps_state))
        document_progress_clear(progress);
    if (call->status == 200 && out->failed)
        document_fail(call, 500, nullptr, "the document is too large");
    if (call->status == 200)
        return FOUND_YES;
    buffer_reset(out);
    return call->status == DOCUMENT_LATE ? FOUND_LATER : FOUND_NO;
}
