#include "node/api/documents/table.h"

#include <string.h>
#include "node/api/documents/parts.h"

// "payouts" walks the whole window, so long windows are cached longer.
#define LIFE_PER_WINDOW_LINK_MS 1

// Each is defined beside the code that fills it.
static const struct document *const documents[] = {
    &status_document,        &miners_document,         &addresses_document,
    &address_document,       &power_document,          &workers_document,
    &worker_document,        &payments_document,       &payments_csv_document,
    &statement_document,     &statement_csv_document,  &work_document,
    &work_scope_document,    &shares_document,         &share_document,
    &blocks_document,        &block_document,          &breakdown_document,
    &evidence_document,      &payouts_document,        &payouts_history_document,
    &luck_document,          &hashrate_document,       &template_document,
    &credits_document,       &loose_document,          &daemons_document,
    &links_document,         &link_document,           &peers_document,
    &dht_document,           &public_nodes_document,   &chain_document,
    &standings_document,     &teams_document,          &team_document,
    &milestones_document,    &config_document,         &notifications_document,
    &payees_document,        &payment_rows_document,   &invitation_document,
    &notified_document,      &connect_document,        &activity_document,
    &payments_file_document, &payments_notes_document, &notify_secret_document,
    &fault_document,         &recording_document,      &own_payments_document,
};

const struct document *document_get(size_t i)
{
    return i < sizeof(documents) / sizeof(documents[0]) ? documents[i] : nullptr;
}

const struct api_route *document_route(size_t i)
{
    return document_get(i) != nullptr ? &document_get(i)->route : nullptr;
}

const struct document *document_find(const char *name)
{
    const struct document *document;
    for (size_t i = 0; (document = document_get(i)) != nullptr; i++) {
        if (strcmp(document->route.name, name) == 0)
            return document;
    }
    return nullptr;
}

int64_t document_life_ms(const struct document_sources *sources, const struct document *document)
{
    struct window_view window;
    if (document != &payouts_document)
        return document->life_ms;
    struct link_view tip = sharechain_tip(sources->sharechain);
    bool has_window = sharechain_window(sources->sharechain, &tip.id, &window);
    return document->life_ms + (has_window ? LIFE_PER_WINDOW_LINK_MS * window.links_count : 0);
}
