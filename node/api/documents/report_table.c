#include "node/api/documents/report_table.h"

#include <string.h>
#include "node/api/documents/report_parts.h"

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

static bool has_path_parameter(struct report_call *call)
{
    const struct api_route *route = &call->document->route;
    if (api_route_path_count(route) == 0 || call->values[0].is_given)
        return true;
    const struct api_parameter *parameter = &route->parameters[0];
    report_fail(call, 400, parameter->name, "\"%s\" needs \"%s\": %s", route->name, parameter->name,
                parameter->meaning);
    return false;
}

static void write_json(const struct report_sources *sources, struct report_call *call,
                       struct buffer *out)
{
    struct json_writer writer;
    json_writer_init(&writer, out);
    struct sink sink =
        api_answer_begin(&call->document->route, view_now(sources->view), &writer, sources);
    if (call->document->put != NULL)
        call->document->put(sources, call, &sink);
    else
        SINK_PUT(&sink, call);
    json_end_object(&writer);
    if (sink.is_late)
        call->status = REPORT_LATE;
}

enum found report_attempt(const struct report_sources *sources, struct report_call *call,
                          struct report_progress *progress, struct buffer *out)
{
    if (call->status == REPORT_LATE)
        call->status = 200;
    if (call->status != 200 || !has_path_parameter(call))
        return FOUND_NO;
    call->progress = progress;
    progress->has_steps_left = false;
    if (call->document->write_csv != NULL)
        call->document->write_csv(sources, call, out);
    else
        write_json(sources, call, out);
    call->progress = NULL;
    if (call->status != REPORT_LATE)
        report_progress_clear(progress);
    if (call->status == 200 && out->failed)
        report_fail(call, 500, NULL, "the document is too large");
    if (call->status == 200)
        return FOUND_YES;
    buffer_reset(out);
    return call->status == REPORT_LATE ? FOUND_LATER : FOUND_NO;
}
