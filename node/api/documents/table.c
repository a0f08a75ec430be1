#include "node/api/documents/table.h"

#include <string.h>
#include "node/api/documents/parts.h"

// "payouts" walks the whole window, so long windows are cached longer.
#define LIFE_PER_WINDOW_LINK_MS 1

// Each is defined beside the code that fills it.
static const struct report_document *const documents[] = {
    &report_status_document,
    &report_miners_document,
    &report_addresses_document,
    &report_address_document,
    &report_power_document,
    &report_workers_document,
    &report_worker_document,
    &report_payments_document,
    &report_payments_csv_document,
    &report_statement_document,
    &report_statement_csv_document,
    &report_work_document,
    &report_work_scope_document,
    &report_shares_document,
    &report_share_document,
    &report_blocks_document,
    &report_block_document,
    &report_breakdown_document,
    &report_evidence_document,
    &report_payouts_document,
    &report_payouts_history_document,
    &report_luck_document,
    &report_hashrate_document,
    &report_template_document,
    &report_credits_document,
    &report_loose_document,
    &report_daemons_document,
    &report_links_document,
    &report_link_document,
    &report_peers_document,
    &report_dht_document,
    &report_public_nodes_document,
    &report_chain_document,
    &report_standings_document,
    &report_teams_document,
    &report_team_document,
    &report_milestones_document,
    &report_config_document,
    &report_notifications_document,
    &report_payees_document,
    &report_payment_rows_document,
    &report_invitation_document,
    &report_notified_document,
    &report_connect_document,
    &report_activity_document,
    &report_payments_file_document,
    &report_notify_secret_document,
    &report_fault_document,
    &report_recording_document,
};

const struct report_document *report_get(size_t i)
{
    return i < sizeof(documents) / sizeof(documents[0]) ? documents[i] : NULL;
}

const struct api_route *report_route(size_t i)
{
    return report_get(i) != NULL ? &report_get(i)->route : NULL;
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
