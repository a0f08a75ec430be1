// The list of all documents. Each is defined beside the code that fills it.
#include "node/api/documents/report_parts.h"

static const struct report_document *const documents[] = {
    &report_status_document,        &report_miners_document,          &report_addresses_document,
    &report_address_document,       &report_power_document,           &report_workers_document,
    &report_worker_document,        &report_payments_document,        &report_payments_csv_document,
    &report_statement_document,     &report_statement_csv_document,   &report_shares_document,
    &report_share_document,         &report_blocks_document,          &report_block_document,
    &report_payouts_document,       &report_payouts_history_document, &report_luck_document,
    &report_hashrate_document,      &report_template_document,        &report_credits_document,
    &report_loose_document,         &report_daemons_document,         &report_links_document,
    &report_link_document,          &report_peers_document,           &report_dht_document,
    &report_chain_document,         &report_standings_document,       &report_teams_document,
    &report_team_document,          &report_milestones_document,      &report_config_document,
    &report_notifications_document,
};

const struct report_document *report_get(size_t i)
{
    return i < sizeof(documents) / sizeof(documents[0]) ? documents[i] : NULL;
}
