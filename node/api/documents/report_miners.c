// The document "miners": connected miners, refused devices and banned addresses.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/api/documents/report_parts.h"

struct miners_context {
    const struct report_sources *sources;
    bool is_private; // addresses are shown
    struct json_writer *writer;
};

void report_write_verdicts(struct json_writer *writer, const uint64_t shares[])
{
    json_begin_object(writer, "shares");
    for (unsigned i = 0; i < STRATUM_VERDICTS_COUNT; i++) {
        if (shares[i] != 0 || i == STRATUM_ACCEPTED)
            json_write_u64(writer, stratum_verdict_text((enum stratum_verdict)i), shares[i]);
    }
    json_end_object(writer);
}

static void write_session(const struct miners_context *miners,
                          const struct stratum_session_view *session)
{
    struct json_writer *writer = miners->writer;
    json_begin_object(writer, NULL);
    json_write_u64(writer, "session", session->session);
    json_write_text(writer, "peer", miners->is_private ? session->address : NULL);
    json_write_text(writer, "user", session->user);
    json_write_text(writer, "worker", session->worker);
    json_write_text(writer, "team", session->team[0] == '\0' ? NULL : session->team);
    json_write_u64(writer, "solo_percent", session->solo_percent);
    struct upstreams_feed_view upstream;
    bool is_away = feeds_find(miners->sources->feeds, session->session, &upstream);
    json_write_text(writer, "upstream", is_away ? upstream.url : NULL);
    if (session->payout != NULL)
        report_write_payee(writer, miners->sources, session->payout);
    report_write_aux_payee(writer, miners->sources, session->aux_payout);
    json_write_text(writer, "device", session->kind);
    json_write_text(writer, "user_agent", session->user_agent);
    json_write_text(writer, "protocol", session->protocol);
    json_write_bool(writer, "is_subscribed", session->is_subscribed);
    json_write_bool(writer, "is_authorized", session->is_authorized);
    json_write_bool(writer, "is_device_overridden", session->is_device_overridden);
    json_write_bool(writer, "is_resumed", session->is_resumed);
    json_write_u64(writer, "users", session->users_count);
    json_write_u64(writer, "coinbase_max", session->coinbase_max);
    json_write_u64(writer, "version_mask", session->version_mask);
    json_write_double(writer, "difficulty", session->difficulty);
    json_write_double(writer, "difficulty_min", session->difficulty_min);
    json_write_estimate(writer, "hashrate_1m", session->hashrate_1m);
    json_write_estimate(writer, "hashrate_10m", session->hashrate_10m);
    json_write_estimate(writer, "hashrate_1h", session->hashrate_1h);
    json_write_estimate(writer, "hashrate_estimate", session->hashrate_estimate);
    report_write_verdicts(writer, session->shares);
    json_write_u64(writer, "grains", session->grains);
    json_write_u64(writer, "blocks", session->blocks);
    json_write_estimate(writer, "work_accepted", session->work_accepted);
    json_write_i64(writer, "connected_at", wall_seconds(session->connected_at));
    json_write_i64(writer, "share_at", wall_seconds(session->share_at));
    json_write_u64(writer, "bytes_queued", session->bytes_queued);
    json_end_object(writer);
}

struct session_list {
    struct stratum_session_view *items;
    size_t count, capacity;
    // Filters; NULL for none.
    const struct script *payout;
    const char *worker;
};

static void add_session(void *context, const struct stratum_session_view *session)
{
    struct session_list *list = context;
    bool is_wanted = (list->worker == NULL || strcmp(list->worker, session->worker) == 0) &&
                     (list->payout == NULL ||
                      (session->payout != NULL && script_equal(list->payout, session->payout)));
    if (list->count < list->capacity && is_wanted)
        list->items[list->count++] = *session;
}

// Largest first. Equal ones: the oldest connection first.
static int compare_sessions(const void *a, const void *b)
{
    const struct stratum_session_view *left = a, *right = b;
    double difference = right->hashrate_10m - left->hashrate_10m;
    if (difference < 0 || difference > 0)
        return difference > 0 ? 1 : -1;
    return left->session > right->session ? 1 : -1;
}

// False if the call has failed.
static bool write_sessions(const struct miners_context *context, struct report_call *call)
{
    const struct report_sources *sources = context->sources;
    struct now now = net_loop_now(sources->loop);
    const struct api_value *worker = report_value(call, "worker");
    bool has_address = report_value(call, "address")->is_given;
    struct script payout;
    struct stratum_totals totals;
    if (has_address && !report_script(sources, call, "address", &payout))
        return false;
    stratum_totals(sources->stratum, now, &totals);
    struct session_list list = {.capacity = totals.sessions,
                                .payout = has_address ? &payout : NULL,
                                .worker = worker->is_given ? worker->text : NULL};
    list.items = memory_new(list.capacity, sizeof(*list.items));
    stratum_each_session(sources->stratum, now, add_session, &list);
    qsort(list.items, list.count, sizeof(*list.items), compare_sessions);
    json_write_u64(context->writer, "total", list.count);
    json_begin_array(context->writer, "miners");
    struct report_page page = report_page(call, list.count);
    for (size_t i = page.begin; i < page.end; i++)
        write_session(context, &list.items[i]);
    json_end_array(context->writer);
    report_write_next(context->writer, page.end < list.count, page.end);
    free(list.items);
    return true;
}

static void write_refused(void *context, const struct stratum_refused_device *device)
{
    const struct miners_context *miners = context;
    struct json_writer *writer = miners->writer;
    json_begin_object(writer, NULL);
    json_write_i64(writer, "at", wall_seconds(device->time));
    json_write_text(writer, "peer", miners->is_private ? device->address : NULL);
    json_write_text(writer, "user", device->user);
    if (miners->sources->pool->aux_chain != NULL)
        json_write_text(writer, "aux_address",
                        device->aux_address[0] == '\0' ? NULL : device->aux_address);
    json_write_text(writer, "device", device->kind);
    json_write_text(writer, "user_agent", device->user_agent);
    json_write_u64(writer, "coinbase_max", device->coinbase_max);
    json_write_text(writer, "reason", device->reason);
    json_end_object(writer);
}

static void write_ban(void *context, const struct stratum_peer *peer, struct wall_time until)
{
    struct ip address = peer->family == 4 ? ip_v4(peer->bytes) : ip_v6(peer->bytes);
    report_write_ban(context, &address, until);
}

static void report_miners(const struct report_sources *sources, struct report_call *call,
                          struct json_writer *writer)
{
    struct miners_context context = {sources, report_is_private(call), writer};
    if (!write_sessions(&context, call))
        return;
    report_write_idle(sources, NULL, writer);
    json_begin_array(writer, "refused");
    stratum_each_refused(sources->stratum, write_refused, &context);
    json_end_array(writer);
    json_begin_array(writer, "bans");
    if (context.is_private)
        stratum_each_ban(sources->stratum, net_loop_now(sources->loop), write_ban, writer);
    json_end_array(writer);
}

static const struct api_parameter miners_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_SKIPPED},
    {PARAMETER_ADDRESS("Only connections of this address.")},
    {"worker", API_NAME, .min = 1, .max = 63,
     .meaning = "Only connections of the worker with this name."},
};

const struct report_document report_miners_document = {
    .route = {.name = "miners",
              .path = "miners",
              .summary =
                  "Connections of miners, the highest hashrate first, refused miners and bans.",
              .doc = "Pages may overlap, because hashrates change.",
              API_PARAMETERS(miners_parameters)},
    .life_ms = 500,
    .has_private_part = true,
    .write = report_miners,
};
