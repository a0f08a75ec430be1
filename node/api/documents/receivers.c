// The receivers of notifications: the documents "notifications" and "notify_secret", and their
// state in the status.
#include <string.h>
#include "node/api/documents/parts.h"
#include "node/notify/notify.h"

static const struct column failure_columns[] = {
    COLUMN("text", notify_failure, text, TEXT, "Names the receiver."),
    COLUMN("advice", notify_failure, advice, TEXT, "The reason, and what to do."),
};
static const struct schema failure_schema = SCHEMA(notify_failure, failure_columns);

struct delivery_row {
    struct notify_totals totals;
    enum api_role role;
};

static void put_failures(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct delivery_row *row = parent;
    struct notify_failure failure;
    for (size_t i = 0; row->role >= API_OPERATOR && i < row->totals.failing; i++) {
        if (notify_find_failure(sources->notify, i, &failure))
            SINK_PUT(sink, &failure);
    }
}

static const struct column delivery_columns[] = {
    COLUMN("failing", delivery_row, totals.failing, COUNT,
           "Receivers that have failed, and have accepted no message since.",
           .metric =
               METRIC("shoal_notify_receivers_failing", "Receivers of notifications that fail.")),
    COLUMN("waiting", delivery_row, totals.waiting, COUNT, "Messages that wait for receivers.",
           .metric = METRIC("shoal_notify_messages_waiting",
                            "Notifications that their receivers have not accepted yet.")),
    COLUMN("dropped", delivery_row, totals.dropped, COUNT,
           "Messages since the start that were refused, found no room, or lost their receiver.",
           .metric = METRIC("shoal_notify_messages_dropped_total",
                            "Notifications dropped: refused, queue full or receiver removed.")),
    LIST("failures", put_failures, failure_schema,
         "The failing receivers; empty for roles below operator."),
};
const struct schema document_delivery_schema = SCHEMA(delivery_row, delivery_columns);

void document_put_delivery(struct sink *sink, enum api_role role)
{
    const struct document_sources *sources = sink->context;
    struct delivery_row row = {.role = role};
    if (sources->notify != nullptr)
        row.totals = notify_totals(sources->notify);
    SINK_PUT(sink, &row);
}

static void put_receivers(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    if (sources->notify != nullptr)
        notify_put_receivers(sources->notify, sink);
}

static const struct column notifications_columns[] = {
    LIST("receivers", put_receivers, notify_receiver_schema, nullptr),
};
static const struct schema notifications_schema =
    SCHEMA(document_call, notifications_columns, .name = "Notifications");

const struct document notifications_document = {
    .route = {.name = "notifications",
              .path = "notifications",
              .role = API_OPERATOR,
              .summary = "Receivers of notifications, without their secrets.",
              .schema = &notifications_schema},
    .life_ms = 1, // without a life, it would get no patches
};

struct secret_page {
    uint8_t secret[NOTIFY_SECRET_SIZE];
};

static const struct column secret_columns[] = {
    COLUMN("secret", secret_page, secret, HEX, "Value of `notify-secret` for the other nodes."),
};
static const struct schema secret_schema =
    SCHEMA(secret_page, secret_columns, .name = "NotifySecret");

static void put_secret(const struct document_sources *sources, struct document_call *,
                       struct sink *sink)
{
    struct secret_page page = {};
    if (sources->notify != nullptr)
        notify_copy_secret(sources->notify, page.secret);
    SINK_PUT(sink, &page);
    explicit_bzero(&page, sizeof(page));
}

const struct document notify_secret_document = {
    .route = {.name = "notify_secret",
              .path = "notifications/secret",
              .role = API_ADMIN,
              .summary = "The secret from which the topics of owners are derived.",
              .schema = &secret_schema},
    .put = put_secret,
};
