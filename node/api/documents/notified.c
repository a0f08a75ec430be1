// The document "notified": the history of notifications, of the node or of one payout address.
#include <string.h>
#include "node/api/documents/parts.h"
#include "node/notify/messages/history.h"
#include "node/notify/messages/old_text.h"
#include "node/notify/notify.h"
#include "node/view/problems/kinds.h"

struct notified_row {
    struct history_entry entry;
    const char *event, *level;
};

static const struct column entry_columns[] = {
    COLUMN("number", notified_row, entry.number, COUNT, "Rises with each entry."),
    COLUMN("at", notified_row, entry.at, TIME, "Time of the notification."),
    COLUMN("since", notified_row, entry.since, TIME,
           "When the first worker stopped, or the problem began; null: other events.",
           .null = IF_ZERO),
    COLUMN("until", notified_row, entry.until, TIME,
           "When that ended; null: not yet, or other events.", .null = IF_ZERO),
    COLUMN("event", notified_row, event, TEXT, "Kind of the event, as webhooks get it."),
    COLUMN("level", notified_row, level, TEXT, nullptr, .words = "problem good info"),
    COLUMN("title", notified_row, entry.title, TEXT, nullptr),
    COLUMN("text", notified_row, entry.text, TEXT, nullptr),
    COLUMN("code", notified_row, entry.code, TEXT,
           "Kind of a problem of the node, as in the banner; null: other events.", .null = IF_ZERO),
};
static const struct schema entry_schema = SCHEMA(notified_row, entry_columns);

struct notified_page {
    const struct script *payout; // nullptr: the node
    uint64_t from, limit;
    bool shows_power, is_private;
    struct document_next *next;
};

struct notified_walk {
    struct sink *sink;
    const struct notified_page *page;
    uint64_t count;
};

static bool is_private(const struct history_entry *entry)
{
    enum coin coin;
    enum problem_kind kind = view_problem_of_code(entry->code, &coin);
    return kind < PROBLEM_KINDS_COUNT && view_problem_row(kind)->is_private;
}

static bool put_entry(void *visitor, const struct history_entry *entry)
{
    struct notified_walk *walk = visitor;
    if ((entry->kind->is_about_power && !walk->page->shows_power) ||
        (!walk->page->is_private && is_private(entry)))
        return true;
    if (walk->count++ == walk->page->limit) {
        walk->page->next->from = entry->number;
        return false;
    }
    struct notified_row row = {*entry, entry->kind->name, notify_level_text(entry->kind->level)};
    if (!walk->page->is_private) {
        row.entry.text[strlen(entry->text) - entry->private_size] = '\0';
        old_text_mark(row.entry.title, sizeof(row.entry.title));
        old_text_mark(row.entry.text, sizeof(row.entry.text));
    }
    SINK_PUT(walk->sink, &row);
    return true;
}

static void put_entries(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct notified_page *page = parent;
    if (sources->notify != nullptr)
        history_each(notify_history(sources->notify), page->payout, page->from, put_entry,
                     &(struct notified_walk){.sink = sink, .page = page});
}

static const struct column notified_columns[] = {
    LIST("entries", put_entries, entry_schema, "The newest first."),
    INLINE_AT(notified_page, next, document_next_schema),
};
static const struct schema notified_schema =
    SCHEMA(notified_page, notified_columns, .name = "Notified");

static void put_notified(const struct document_sources *sources, struct document_call *call,
                         struct sink *sink)
{
    struct script payout;
    bool has_address = document_value(call, "address")->is_given;
    uint64_t from = document_number(call, "from");
    if (has_address && !document_script(sources, call, "address", &payout))
        return;
    struct notified_page page = {.payout = has_address ? &payout : nullptr,
                                 .from = from == 0 ? UINT64_MAX : from,
                                 .limit = document_number(call, "limit"),
                                 .shows_power = document_shows_power(sources, call),
                                 .is_private = document_is_private(call),
                                 .next = &(struct document_next){.from = 0}};
    SINK_PUT(sink, &page);
}

static const struct api_parameter notified_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("Number of the first entry on the page; 0: the newest.")},
    {PARAMETER_ADDRESS("Only the workers, blocks and payments of this payout address.")},
};

const struct document notified_document = {
    .route = {.name = "notified",
              .path = "notified",
              .summary = "History of notifications, the newest first.",
              .doc = "Also filled on a node without receivers. The node keeps its last 1000 "
                     "entries, and 10000 for all addresses together. On a node with an admin "
                     "account, the public gets no entries about the cost of power. It never gets "
                     "those about hot devices.",
              API_PARAMETERS(notified_parameters),
              .schema = &notified_schema},
    .life_ms = 1000,
    .has_private_part = true,
    .put = put_notified,
};
