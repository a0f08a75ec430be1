// The member "stratum" of the document "status": all miners of this node together.
#include "node/api/documents/parts.h"
#include "node/view/miners/certificate.h"
#include "node/view/miners/stratum.h"

struct port_row {
    uint16_t port;
};

static const struct column port_columns[] = {
    COLUMN("port", port_row, port, COUNT, nullptr, .min = 1, .max = UINT16_MAX),
};
static const struct schema port_schema = SCHEMA(port_row, port_columns, .shape = SCHEMA_VALUE);

static void put_ports(struct sink *sink, const void *parent)
{
    const struct view_stratum *stratum = parent;
    for (size_t i = 0; i < stratum->ports_count; i++)
        SINK_PUT(sink, &(struct port_row){stratum->ports[i]});
}

struct close_row {
    const char *reason;
    uint64_t count;
};

static const struct column close_columns[] = {
    COLUMN("reason", close_row, reason, TEXT, nullptr),
    COLUMN("count", close_row, count, COUNT, nullptr),
};
static const struct schema close_schema = SCHEMA(close_row, close_columns, .shape = SCHEMA_PAIR);

static void put_closes(struct sink *sink, const void *parent)
{
    const struct view_stratum *stratum = parent;
    for (unsigned i = 0; i < STRATUM_CLOSES_COUNT; i++) {
        struct close_row row = {stratum_close_text((enum stratum_close)i),
                                stratum->totals.closes[i]};
        SINK_PUT(sink, &row);
    }
}

static const struct column certificate_columns[] = {
    COLUMN("server_key", view_certificate, server_key, TEXT,
           "Public key of this node that the authority has signed."),
    COLUMN("valid_from", view_certificate, valid_from, TIME, nullptr),
    COLUMN("valid_until", view_certificate, valid_until, TIME, nullptr,
           .metric = METRIC("shoal_certificate_expiry_timestamp_seconds",
                            "Expiry of the offline certificate for Stratum V2, or NaN.")),
};
static const struct schema certificate_schema = SCHEMA(view_certificate, certificate_columns);

static void put_certificate(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    struct view_certificate certificate;
    view_certificate(sources->view, &certificate);
    if (certificate.is_offline)
        SINK_PUT(sink, &certificate);
}

static const struct column stratum_columns[] = {
    COLUMN("is_paused", view_stratum, totals.is_paused, BOOL, "True while miners have no work."),
    COLUMN("pause_reason", view_stratum, totals.pause_reason, TEXT,
           "Why there is no work; null unless paused.",
           .null = UNLESS(view_stratum, totals.is_paused)),
    COLUMN("pause_effect", view_stratum, pause_effect, TEXT,
           "What miners do meanwhile: wait, or switch to their backup pool; null unless paused.",
           .null = UNLESS(view_stratum, totals.is_paused)),
    COLUMN("is_drained", view_stratum, is_drained, BOOL,
           "True after the action `drain`: miners are sent to their backup pool."),
    LIST("ports", put_ports, port_schema, "TCP ports for miners."),
    COLUMN("host", view_stratum, host, TEXT,
           "Host for miners from `stratum-address`, IPv6 without brackets; null: unset or hidden.",
           .null = IF_ZERO),
    COLUMN("port", view_stratum, port, COUNT,
           "Port for miners: that of `stratum-address`, else the first of `ports` that other "
           "machines can reach, else the first; null: none.",
           .null = IF_ZERO, .max = UINT16_MAX),
    COLUMN("customer_port", view_stratum, customer_port, COUNT,
           "First TCP port of `stratum-listen-customers`; null: none.", .null = IF_ZERO,
           .max = UINT16_MAX),
    COLUMN("fee_percent", view_stratum, fee_percent, COUNT,
           "Percentage of the work for the pool that the operator gets at that port.", .max = 99),
    COLUMN("authority_key", view_stratum, authority_key, TEXT,
           "Authority public key for miners with Stratum V2, the last part of their URL "
           "`stratum2+tcp://HOST:PORT/KEY`."),
    NESTED_BY("certificate", put_certificate, certificate_schema,
              "Certificate for Stratum V2 from an offline authority key; null: the node has that "
              "key, and signs its own.",
              .null = IF_UNSET),
    COLUMN("sessions", view_stratum, totals.sessions, COUNT, "Connected miners.",
           .metric = METRIC_SERIES(
               "shoal_sessions", "state", "connected",
               "Stratum sessions: connected, authorized, and parked (lost, but can be resumed).")),
    COLUMN("sessions_authorized", view_stratum, totals.sessions_authorized, COUNT,
           "Of these, with an accepted user name.",
           .metric = METRIC_SERIES("shoal_sessions", "state", "authorized", nullptr)),
    COLUMN("sessions_of_guests", view_stratum, totals.sessions_of_guests, COUNT,
           "Connected miners that are guests.",
           .metric = METRIC("shoal_guest_sessions", "Stratum sessions of guests.")),
    COLUMN("sessions_parked", view_stratum, totals.sessions_parked, COUNT,
           "Ended sessions that a miner can still resume.",
           .metric = METRIC_SERIES("shoal_sessions", "state", "parked", nullptr)),
    COLUMN("hashrate_1m", view_stratum, totals.hashrate_1m, ESTIMATE,
           "Hashes per second, averaged over a minute.", .unit = UNIT_HASHRATE,
           .metric = METRIC_SERIES("shoal_hashrate_hashes_per_second", "window", "1m",
                                   "Hashrate of this node's miners, by accepted shares.")),
    COLUMN("hashrate_10m", view_stratum, totals.hashrate_10m, ESTIMATE,
           "Hashes per second, averaged over ten minutes.", .unit = UNIT_HASHRATE,
           .metric = METRIC_SERIES("shoal_hashrate_hashes_per_second", "window", "10m", nullptr)),
    COLUMN("hashrate_1h", view_stratum, totals.hashrate_1h, ESTIMATE,
           "Hashes per second, averaged over an hour.", .unit = UNIT_HASHRATE,
           .metric = METRIC_SERIES("shoal_hashrate_hashes_per_second", "window", "1h", nullptr)),
    COLUMN("hashrate_here", view_stratum, hashrate.here, ESTIMATE,
           "The part of `hashrate_10m` that works for this pool or solo, and not for another pool.",
           .unit = UNIT_HASHRATE,
           .metric = METRIC("shoal_hashrate_here_hashes_per_second",
                            "Hashrate of 10 minutes, less the part for other pools.")),
    COLUMN("hashrate_solo", view_stratum, hashrate.solo, ESTIMATE,
           "The part of `hashrate_here` that mines solo, by choice or because the node is alone.",
           .unit = UNIT_HASHRATE),
    NESTED("shares", view_stratum, totals.shares, document_node_shares_schema,
           "Submitted shares by verdict."),
    COLUMN("grains", view_stratum, totals.grains, COUNT,
           "Accepted shares that entered the share-chain.",
           .metric = METRIC("shoal_grains_total",
                            "Accepted shares that are grains and enter the share-chain.")),
    COLUMN("blocks", view_stratum, totals.blocks, COUNT, "Accepted shares that are coin blocks."),
    COLUMN("answers_held", view_stratum, totals.answers_held, COUNT,
           "Answers that wait until their share is on disk.",
           .metric = METRIC("shoal_answers_held",
                            "Answers to miners that wait until their share is on disk.")),
    COLUMN("answers_unsaved", view_stratum, totals.answers_unsaved, COUNT,
           "Answers sent after a second although their share was not on disk yet.",
           .metric = METRIC("shoal_answers_unsaved_total",
                            "Answers sent before their share was on disk.")),
    COLUMN("hashes_pending", view_stratum, totals.hashes_pending, COUNT,
           "Shares whose hash is being computed on another thread.",
           .metric =
               METRIC("shoal_hashes_pending", "Submits that wait for a slow proof-of-work hash.")),
    COLUMN("connections", view_stratum, totals.connections, COUNT, "Connections accepted.",
           .metric = METRIC("shoal_connections_total", "Accepted connections of miners.")),
    COLUMN("connections_refused", view_stratum, totals.refused, COUNT, "Connections refused."),
    COLUMN("bans", view_stratum, totals.bans, COUNT, "IP addresses that are banned now.",
           .metric = METRIC("shoal_banned_miners", "Banned addresses of miners.")),
    COLUMNS_IDLE(view_stratum, workers, ""),
    COLUMN("jobs_sent", view_stratum, totals.jobs_sent, COUNT, nullptr,
           .metric = METRIC("shoal_jobs_sent_total", "Jobs sent to miners.")),
    COLUMN("jobs_replaced", view_stratum, totals.jobs_replaced, COUNT,
           "Jobs replaced by newer ones before a slow miner took them.",
           .metric =
               METRIC("shoal_jobs_replaced_total",
                      "Jobs replaced by a newer one before a slow connection could receive them.")),
    LIST("closes", put_closes, close_schema, "Ended connections by reason."),
};
const struct schema document_stratum_schema = SCHEMA(view_stratum, stratum_columns);
