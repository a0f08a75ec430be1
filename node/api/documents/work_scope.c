// The document "work_scope": what an external database needs when it imports the document "work".
// It distinguishes the operator's addresses from those of guests, and states whether a restore has
// set the totals back.
#include <stdlib.h>
#include "node/api/documents/records.h"
#include "node/base/text/calendar.h"
#include "node/books/miners/work_restored.h"

struct scope_page {
    bool has_guests;
    struct work_restore restore;
    char restored_from[CALENDAR_TEXT_SIZE];
};

static void put_own_addresses(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    struct document_scripts known = {};
    document_list_known_here(sources, &known);
    for (size_t i = 0; i < known.count; i++) {
        const struct script *payout = &known.items[i];
        if ((i == 0 || !script_equal(payout, payout - 1)) &&
            document_is_known_here(sources, payout) && !document_is_guest(sources, payout))
            SINK_PUT(sink, payout);
    }
    free(known.items);
}

static const struct column scope_columns[] = {
    LIST("own_addresses", put_own_addresses, document_payee_schema,
         "The addresses that have mined at this node, except those that only guests have used."),
    COLUMN(
        "has_guests", scope_page, has_guests, BOOL,
        "True if the node is public or remembers a guest. Other addresses count as guests then."),
    COLUMN("restored_at_ms", scope_page, restore.at_ms, INTEGER,
           "Unix time of the first start after the last restore; null: none is recorded.",
           .null = IF_ZERO),
    COLUMN("restored_from", scope_page, restored_from, TEXT,
           "From this UTC day on, `work` with `at=restore` has all work of that backup.",
           .null = IF_ZERO),
};
static const struct schema scope_schema = SCHEMA(scope_page, scope_columns, .name = "WorkScope");

static void put_scope(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    struct scope_page page = {.has_guests = document_has_guests(sources)};
    if (document_found(call, work_restored_find(sources->store, &page.restore)))
        calendar_write_day(page.restore.first_day, CALENDAR_DAY, page.restored_from);
    if (call->status == 200)
        SINK_PUT(sink, &page);
}

const struct document work_scope_document = {
    .route = {.name = "work_scope",
              .path = "work-scope",
              .role = API_VIEWER,
              .summary = "The operator's addresses, and the last restore of the work.",
              .schema = &scope_schema},
    .life_ms = 1000,
    .put = put_scope,
};
