// The document "miners": connected miners, refused devices and banned addresses.
#include "node/api/documents/parts.h"
#include "node/view/miners/misfit.h"
#include "node/view/miners/stratum.h"
#include "node/view/work/upstream.h"

static const struct column session_columns[] = {
    COLUMN("session", view_connection, session.channel.number, COUNT, "Number of the connection.",
           .head = "session"),
    COLUMN("peer", view_connection, session.address, TEXT,
           "IP address and port; null for requests without a role.", .null = IF_UNSET,
           .head = "from"),
    COLUMN("user", view_connection, session.user, TEXT,
           "User name, usually ADDRESS.WORKER; empty until authorized.", .head = "user"),
    COLUMN("worker", view_connection, session.worker, TEXT,
           "Worker name, the user name after the address; empty: none."),
    COLUMN_TEAM(view_connection, session.team),
    COLUMN("solo_percent", view_connection, session.solo_percent, COUNT,
           "Percentage of its time in which it mines solo; 0: always for the pool.", .max = 100,
           .head = "mode"),
    COLUMN_IGNORED_OPTIONS(view_connection, session.ignored_options),
    COLUMN("upstream", view_connection, upstream, TEXT,
           "Fall-back pool that it works for now; null: this node.", .null = IF_UNSET,
           .head = "works for"),
    COLUMN("is_guest", view_connection, session.is_guest, BOOL,
           "True if it came through the port for customers, or the peer port of a public node."),
    COLUMN("fee_percent", view_connection, session.fee_percent, COUNT,
           "Percentage of its work for the pool that credits the node's operator.", .max = 99),
    COLUMN("split_percent", view_connection, session.split_percent, COUNT,
           "Percentage of its time that a split gives to a fall-back pool; 0: none.", .max = 100),
    COLUMN("fall_back_percent", view_connection, session.foreign_percent, COUNT,
           "Percentage of its work that goes to a fall-back pool now, in a split or not.",
           .max = 100),
    COLUMN("split_obstacle", view_connection, split_obstacle, TEXT,
           "Why the split leaves this miner out; null: it does not, or there is no split.",
           .null = IF_UNSET),
    INLINE_AT(view_connection, session.payout, document_payee_schema, .omit = IF_UNSET,
              .doc = "Payout address; missing, like `script`, until the miner is authorized."),
    INLINE(view_connection, aux_payout, document_aux_address_schema),
    COLUMN("device", view_connection, session.kind, TEXT,
           "Kind of device by its user agent, such as bitaxe, or unknown.", .head = "device"),
    COLUMN("user_agent", view_connection, session.user_agent, TEXT,
           "Software that the miner reports; empty if it reports none."),
    COLUMN("protocol", view_connection, session.protocol, TEXT, "`Stratum V1` or `Stratum V2`.",
           .words = "Stratum V1|Stratum V2"),
    COLUMN("is_subscribed", view_connection, session.is_subscribed, BOOL,
           "True once the miner has sent mining.subscribe."),
    COLUMN("is_authorized", view_connection, session.is_authorized, BOOL,
           "True once the user name is accepted."),
    COLUMN("is_device_overridden", view_connection, session.is_device_overridden, BOOL,
           "True if the operator admits the device despite its small coinbase limit."),
    COLUMN("is_resumed", view_connection, session.is_resumed, BOOL,
           "True if the connection continues an earlier session of the miner."),
    COLUMN("users", view_connection, session.users_count, COUNT,
           "User names authorized on this connection; a proxy may use several."),
    COLUMN("coinbase_max", view_connection, session.coinbase_max, COUNT,
           "Largest coinbase for the device, in bytes; 0: unknown or unlimited."),
    COLUMN("version_mask", view_connection, session.version_mask, COUNT,
           "Version bits that the miner may change (BIP 320); 0: none negotiated."),
    COLUMN("difficulty", view_connection, session.difficulty, NUMBER,
           "Share difficulty that the miner was given last; 0: none yet.", .unit = UNIT_LARGE,
           .head = "difficulty"),
    COLUMN("difficulty_min", view_connection, session.difficulty_min, NUMBER,
           "Minimum by miner, device or operator; grains may force a lower difficulty.",
           .unit = UNIT_LARGE),
    COLUMN("hashrate_1m", view_connection, session.hashrate_1m, ESTIMATE,
           "Hashes per second, averaged over a minute.", .unit = UNIT_HASHRATE, .head = "1 min"),
    COLUMN("hashrate_10m", view_connection, session.hashrate_10m, ESTIMATE,
           "Hashes per second, averaged over ten minutes.", .unit = UNIT_HASHRATE,
           .head = "10 min"),
    COLUMN("hashrate_1h", view_connection, session.hashrate_1h, ESTIMATE,
           "Hashes per second, averaged over an hour.", .unit = UNIT_HASHRATE),
    COLUMN("hashrate_estimate", view_connection, session.hashrate_estimate, ESTIMATE,
           "Hashes per second from which the difficulty is chosen.", .unit = UNIT_HASHRATE),
    NESTED("shares", view_connection, session.shares, document_shares_schema,
           "Submitted shares by verdict."),
    COLUMN("grains", view_connection, session.grains, COUNT,
           "Accepted shares that entered the share-chain."),
    COLUMN("blocks", view_connection, session.blocks, COUNT,
           "Accepted shares that are blocks of the pool's own coin.", .head = "blocks (COIN)"),
    COLUMN("aux_blocks", view_connection, session.aux_blocks, COUNT,
           "The same for the auxiliary chain; 0 in a pool without one.", .head = "aux blocks"),
    COLUMN("work_accepted", view_connection, session.work_accepted, ESTIMATE,
           "Work of all accepted shares, in hashes."),
    COLUMN("connected_at", view_connection, session.connected_at, TIME, nullptr),
    COLUMN("share_at", view_connection, session.share_at, TIME,
           "When the last accepted share came; 0: none yet.", .head = "last share"),
    COLUMN("bytes_queued", view_connection, session.bytes_queued, COUNT,
           "Bytes that the miner has not taken yet."),
};
static const struct schema session_schema = SCHEMA(view_connection, session_columns);

struct miners_page {
    bool is_private; // IP addresses are shown
    struct error payee;
    struct view_sessions list;
    struct document_page page;
    struct worker_counts workers;
    struct document_bans bans;
};

static void put_sessions(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct miners_page *page = parent;
    for (size_t i = page->page.begin; i < page->page.end; i++) {
        struct view_connection row;
        if (!view_sessions_find(&page->list, sources->view, i, &row))
            continue;
        if (!page->is_private)
            row.session.address = nullptr;
        SINK_PUT(sink, &row);
    }
}

struct refusal_row {
    struct stratum_refused_device device;
    struct view_misfit misfit;
    bool is_private, has_aux;
};

static const struct column refusal_columns[] = {
    COLUMN("at", refusal_row, device.time, TIME, "When it was refused."),
    COLUMN("peer", refusal_row, device.address, TEXT,
           "IP address and port; null for requests without a role.",
           .null = UNLESS(refusal_row, is_private)),
    COLUMN("user", refusal_row, device.user, TEXT,
           "User name of the miner; empty if it sent none, and for visitors."),
    COLUMN("aux_address", refusal_row, device.aux_address, TEXT,
           "Auxiliary address as sent; null: none, or for visitors; missing without such a chain.",
           .null = IF_ZERO, .omit = UNLESS(refusal_row, has_aux)),
    COLUMN("device", refusal_row, device.kind, TEXT,
           "Kind of device, recognised by its user agent."),
    COLUMN("user_agent", refusal_row, device.user_agent, TEXT,
           "Software that the miner reports; empty if it reports none."),
    COLUMN("coinbase_max", refusal_row, device.coinbase_max, COUNT,
           "Largest coinbase for the device, in bytes; 0: unknown, or not the reason."),
    COLUMN("cause", refusal_row, misfit.cause, TEXT,
           "Why the coinbase is too long for it: a limit of its kind, or what the node has seen it "
           "do. null: the coinbase is not the reason.",
           .words = VIEW_MISFIT_CAUSES, .null = IF_UNSET),
    COLUMN("coinbase_size", refusal_row, device.coinbase_size, COUNT,
           "Bytes of the coinbase that is too long; null: not the reason.", .null = IF_ZERO),
    COLUMN("coinbase_good", refusal_row, device.coinbase_good, COUNT,
           "Bytes of the longest coinbase that gave a valid share; null: not known.",
           .null = IF_ZERO),
    COLUMN("is_diverted", refusal_row, device.is_diverted, BOOL,
           "True if it mines for a fall-back pool instead."),
    COLUMN("is_solo", refusal_row, device.is_solo, BOOL, "True if it mines solo instead."),
    COLUMN("is_overridden", refusal_row, misfit.is_overridden, BOOL,
           "True if the operator has lifted the limit of its kind since."),
    COLUMN("reason", refusal_row, device.reason, TEXT, "Message that the miner received."),
};
static const struct schema refusal_schema = SCHEMA(refusal_row, refusal_columns);

struct refusal_visit {
    struct sink *sink;
    struct refusal_row row;
};

static void put_refusal(void *context, const struct stratum_refused_device *device)
{
    struct refusal_visit *visit = context;
    const struct document_sources *sources = visit->sink->context;
    visit->row.device = *device;
    if (!visit->row.is_private)
        visit->row.device.user[0] = visit->row.device.aux_address[0] = '\0';
    visit->row.misfit = view_misfit(sources->view, device);
    SINK_PUT(visit->sink, &visit->row);
}

static void put_refusals(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct miners_page *page = parent;
    struct refusal_visit visit = {
        sink, {.is_private = page->is_private, .has_aux = sources->pool->aux_chain != nullptr}};
    view_each_refused(sources->view, put_refusal, &visit);
}

static void put_miner_bans(struct sink *sink)
{
    const struct document_sources *sources = sink->context;
    view_each_miner_ban(sources->view, document_put_ban, sink);
}

static const struct column miners_columns[] = {
    COLUMN("total", miners_page, list.count, COUNT, "Connections on all pages together."),
    LIST("miners", put_sessions, session_schema, "Connections, the highest hashrate first."),
    COLUMN_NEXT(miners_page, page.next),
    COLUMNS_IDLE(miners_page, workers, ""),
    COLUMN("upstream_payee", miners_page, payee.text, TEXT,
           "The login at the fall-back pool, in one sentence; null: there is none, or a request "
           "without a role.",
           .null = IF_ZERO),
    LIST("refused", put_refusals, refusal_schema,
         "Miners refused last, up to 32 different ones, the newest first."),
    NESTED("bans", miners_page, bans, document_bans_schema,
           "Bans by operators and for misbehaviour; empty for requests without a role."),
};
static const struct schema miners_schema = SCHEMA(miners_page, miners_columns, .name = "Miners");

static void clear_sessions(void *list)
{
    view_sessions_clear(list);
}

static void put_miners(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    struct now now = view_now(sources->view);
    const struct api_value *worker = document_value(call, "worker");
    bool has_address = document_value(call, "address")->is_given;
    struct script payout;
    if (has_address && !document_script(sources, call, "address", &payout))
        return;
    struct view_sessions *list = document_state(call, sizeof(*list), clear_sessions);
    if (!document_stepped(call,
                          view_sessions_step(list, sources->view, has_address ? &payout : nullptr,
                                             worker->is_given ? worker->text : nullptr,
                                             document_range(call))))
        return;
    struct miners_page page = {
        .is_private = document_is_private(call),
        .list = *list,
        .workers = miner_book_count_workers(sources->books->miner_book, nullptr, now),
        .bans = {document_is_private(call) ? put_miner_bans : nullptr},
    };
    if (page.is_private)
        page.payee = view_upstream_payee(sources->view);
    page.page = document_page(call, page.list.count);
    SINK_PUT(sink, &page);
}

static const struct api_parameter miners_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_SKIPPED},
    {PARAMETER_ADDRESS("Only connections of this address.")},
    {"worker", API_NAME, .max = 63,
     .meaning = "Only connections of the worker with this name; empty: the one without a name."},
};

const struct document miners_document = {
    .route = {.name = "miners",
              .path = "miners",
              .summary =
                  "Connections of miners, the highest hashrate first, refused miners and bans.",
              .doc = "Pages may overlap, because hashrates change.",
              API_PARAMETERS(miners_parameters),
              .schema = &miners_schema},
    .life_ms = 500,
    .has_private_part = true,
    .put = put_miners,
};
