// The documents "report" and "recording": texts that an owner saves to report a fault. The report
// collects other documents, one step in each turn, and passes them to node/api/fault_report.
#include "node/api/documents/parts.h"
#include "node/api/fault_report/conversation.h"
#include "node/api/fault_report/fault_report.h"
#include "node/view/miners/faults.h"
#include "sharechain/pool/built_in.h"

static const struct document *const parts[] = {&workers_document, &miners_document,
                                               &peers_document,   &dht_document,
                                               &daemons_document, &status_document};

struct fault_facts {
    struct view_kinds kinds;
    size_t parts_done;
    struct document_progress progress; // of the next part
    struct buffer facts;
};

static void clear_collection(void *state)
{
    struct fault_facts *collection = state;
    document_progress_clear(&collection->progress);
    buffer_clear(&collection->facts);
}

// A part that waits for the disk is left out, because the disk may be the fault.
static void collect_part(const struct document_sources *sources, struct fault_facts *collection)
{
    struct document_call call = {};
    document_call_init(&call, parts[collection->parts_done], API_VIEWER);
    if (call.document == &workers_document)
        (void)document_set(&call, "limit", "20", 2);
    struct buffer text = buffer_init(DOCUMENT_SIZE_MAX);
    if (document_attempt(sources, &call, &collection->progress, &text) == FOUND_YES)
        write_format(&collection->facts, "\"%s\":%.*s,", call.document->route.name, (int)text.size,
                     (const char *)text.data);
    buffer_clear(&text);
    if (!collection->progress.has_steps_left) {
        document_progress_clear(&collection->progress);
        collection->parts_done++;
    }
}

static void put_kinds(struct sink *sink, const void *parent)
{
    const struct view_kinds *kinds = parent;
    SINK_PUT_ARRAY(sink, kinds->items, kinds->count);
}

static const struct column kind_columns[] = {
    COLUMN("device", view_kind, name, TEXT, nullptr),
    COLUMN("protocol", view_kind, protocol, TEXT, nullptr),
    COLUMN("user_agent", view_kind, user_agent, TEXT, nullptr),
    COLUMN("connections", view_kind, connections, COUNT, nullptr),
    NESTED("shares", view_kind, shares, document_shares_schema, nullptr),
    COLUMN("coinbase_good", view_kind, coinbase_good, COUNT, nullptr, .null = IF_ZERO),
    COLUMN("coinbase_bad", view_kind, coinbase_bad, COUNT, nullptr, .null = IF_ZERO),
    COLUMN("presumed_limit", view_kind, presumed_limit, COUNT, nullptr, .null = IF_ZERO),
    COLUMN("limit_verdict", view_kind, limit_verdict, TEXT, nullptr, .null = IF_UNSET),
};
static const struct schema kind_schema = SCHEMA(view_kind, kind_columns);
static const struct column kinds_columns[] = {LIST("kinds", put_kinds, kind_schema, nullptr)};
static const struct schema kinds_schema = SCHEMA(view_kinds, kinds_columns);

struct text_file {
    const char *text;
};
static const struct column file_columns[] = {COLUMN(
    "text", text_file, text, TEXT, "The whole file. It is for people, and its form may change.")};
static const struct schema file_schema = SCHEMA(text_file, file_columns);

static void put_and_clear(struct sink *sink, struct buffer *text)
{
    write_u8(text, '\0');
    SINK_PUT(sink, &(struct text_file){(const char *)text->data});
    buffer_clear(text);
}

static void put_report(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    struct fault_facts *collection = document_state(call, sizeof(*collection), clear_collection);
    struct buffer *facts = &collection->facts;
    if (facts->size == 0) {
        *facts = buffer_init(DOCUMENT_SIZE_MAX);
        write_text(facts, "{");
    }
    if (!document_stepped(call, collection->parts_done == sizeof(parts) / sizeof(parts[0]))) {
        if (view_kinds_step(&collection->kinds, sources->view))
            collect_part(sources, collection);
        return;
    }
    struct json_writer writer = json_writer_init(facts);
    struct sink kinds = sink_make(&sink_json, &writer, &kinds_schema, sources);
    SINK_PUT(&kinds, &collection->kinds);
    write_format(facts, ",\"pool\":{\"is_public\":%s,\"version\":%u},\"warnings\":",
                 pool_is_built_in(sources->pool) ? "true" : "false",
                 (unsigned)sources->pool->version);
    view_write_warnings(sources->view, facts);
    write_text(facts, "}");
    struct buffer text = buffer_init(DOCUMENT_SIZE_MAX);
    fault_report_write(sources->config, facts, view_recording(sources->view),
                       view_now(sources->view), &text);
    put_and_clear(sink, &text);
}

const struct document fault_document = {
    .route = {.name = "report",
              .path = "report",
              .role = API_ADMIN,
              .summary = "A fault report without secrets, names and addresses.",
              .schema = &file_schema},
    .put = put_report,
};

static void put_recording(const struct document_sources *sources, struct document_call *,
                          struct sink *sink)
{
    struct buffer text = buffer_init(DOCUMENT_SIZE_MAX);
    write_text(&text, "PRIVATE: do not publish this file. It links your payout address and shares "
                      "to your devices.\nThe fault report has a version without these.\n\n");
    conversation_write(view_recording(sources->view), view_now(sources->view), nullptr, &text);
    put_and_clear(sink, &text);
}

const struct document recording_document = {
    .route = {.name = "recording",
              .path = "recording",
              .role = API_OPERATOR,
              .summary = "The latest recording of a device's Stratum messages. It is private.",
              .schema = &file_schema},
    .put = put_recording,
};
