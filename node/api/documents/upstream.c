// The member "upstream" of the document "status": the fall-back pools.
#include "node/api/documents/parts.h"
#include "node/view/work/upstream.h"

static const struct column pool_columns[] = {
    COLUMN("url", view_upstream_pool, url, TEXT, "Its address, as configured."),
    COLUMN("user", view_upstream_pool, user, TEXT,
           "User name there, with the placeholders of upstream-user; null for requests without a "
           "role.",
           .null = IF_UNSET),
    COLUMN("is_in_use", view_upstream_pool, is_in_use, BOOL,
           "True while it provides work for miners."),
    COLUMN("problem", view_upstream_pool, error, TEXT,
           "Its last failure; null if it has worked since.", .null = IF_ZERO),
    COLUMN(
        "shares_accepted", view_upstream_pool, accepted, COUNT,
        "Shares that it accepted since the start, an upgrade or a change of the fall-back pools.",
        .metric = METRIC_SERIES("shoal_upstream_shares_accepted_total", "pool", nullptr,
                                "Shares accepted by each fall-back pool, numbered from 1.")),
    COLUMN("shares_rejected", view_upstream_pool, rejected, COUNT,
           "Shares that it rejected in that time, including stale ones.",
           .metric = METRIC_SERIES("shoal_upstream_shares_rejected_total", "pool", nullptr,
                                   "Shares rejected by each fall-back pool, numbered from 1.")),
    COLUMN("difficulty", view_upstream_pool, difficulty, NUMBER,
           "Difficulty of its latest job; null before the first one.", .null = IF_ZERO),
};
static const struct schema pool_schema = SCHEMA(view_upstream_pool, pool_columns);

static void put_pools(struct sink *sink, const void *parent)
{
    const struct view_upstream *upstream = parent;
    SINK_PUT_ARRAY(sink, upstream->pools, upstream->pools_count);
}

static const struct column upstream_columns[] = {
    COLUMN("is_away", view_upstream, is_away, BOOL,
           "True while the node uses a fall-back pool, or tries to."),
    COLUMN("reason", view_upstream, reason, TEXT,
           "Why this node has no work of its own; null if it has work.", .null = IF_UNSET),
    COLUMN("pool", view_upstream, pool, TEXT, "Address of the fall-back pool in use, or null.",
           .null = IF_ZERO),
    COLUMN("payee", view_upstream, payee.text, TEXT,
           "The login at that pool, in one sentence; null for requests without a role.",
           .null = IF_ZERO),
    COLUMN("problem", view_upstream, problem.text, TEXT,
           "Why no fall-back pool provides work; null: one does, or none is needed.",
           .null = IF_ZERO),
    COLUMN("warning", view_upstream, warning.text, TEXT,
           "A warning about a fall-back pool, such as that it does not suit a miner, or null.",
           .null = IF_ZERO),
    COLUMN("miners", view_upstream, miners, COUNT,
           "Miners that work for fall-back pools because this node has no work.",
           .metric = METRIC("shoal_miners_upstream", "Miners that work for a fall-back pool.")),
    COLUMN("split_percent", view_upstream, split_percent, COUNT,
           "Percentage of each miner's time for a fall-back pool (upstream-share); 0: no split.",
           .max = 100),
    COLUMN("hashrate_1h", view_upstream, hashrate_1h, ESTIMATE,
           "Hashes per second for fall-back pools, averaged over an hour.", .unit = UNIT_HASHRATE,
           .metric = METRIC("shoal_upstream_hashrate_hashes_per_second",
                            "Hashrate for fall-back pools, averaged over an hour.")),
    COLUMN("back_s", view_upstream, back_s, INTEGER,
           "Seconds until they return; null: unknown, or no miner is away.", .null = IF_NEGATIVE),
    COLUMN("shares_sent", view_upstream, shares_sent, COUNT,
           "Shares sent to fall-back pools since the start.",
           .metric = METRIC("shoal_upstream_shares_sent_total", "Shares sent to fall-back pools.")),
    COLUMN("shares_lost", view_upstream, shares_lost, COUNT,
           "Accepted shares whose connection to a fall-back pool failed before they were sent or "
           "answered, since the start.",
           .metric = METRIC("shoal_upstream_shares_lost_total",
                            "Accepted shares lost with a failed connection to a fall-back pool.")),
    LIST("pools", put_pools, pool_schema, "Fall-back pools in the order of preference.",
         .has_metrics = true),
};
const struct schema document_upstream_schema = SCHEMA(view_upstream, upstream_columns);
