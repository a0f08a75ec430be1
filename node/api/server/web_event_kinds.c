#include "node/api/server/web_event_kinds.h"

#include "node/api/documents/problems.h"
#include "node/api/documents/parts.h"
#include "node/view/node/network.h"
#include "node/view/miners/stratum.h"

struct event_address {
    char text[ADDRESS_SIZE_MAX];
};

static const struct column address_columns[] = {
    COLUMN("address", event_address, text, TEXT,
           "Payout address of the miner; null: its script has none.", .null = IF_ZERO),
};
static const struct schema address_schema = SCHEMA(event_address, address_columns);

struct share_event {
    struct event_address address;
    const char *worker, *verdict;
    double difficulty;
};

static const struct column share_columns[] = {
    INLINE(share_event, address, address_schema),
    COLUMN("worker", share_event, worker, TEXT, "Worker name of the miner; empty if it has none."),
    COLUMN("verdict", share_event, verdict, TEXT,
           "The field of Shares that counts it, such as accepted or stale."),
    COLUMN("difficulty", share_event, difficulty, NUMBER, "Difficulty that the hash reached."),
};
static const struct schema share_schema =
    SCHEMA(share_event, share_columns, .name = "Event_share",
           .doc = "A miner submitted a share; at most 10 a second.");

struct grain_event {
    struct share_view view;
    struct event_address address;
    struct team team;
    bool is_own;
};

static const struct column grain_columns[] = {
    COLUMN("id", grain_event, view.id, ID, "Id of the share."),
    INLINE(grain_event, address, address_schema),
    COLUMN("weight", grain_event, view.weight, DECIMAL, "Work of the share at its grain target."),
    COLUMN_TEAM(grain_event, team.name),
    COLUMN("is_own", grain_event, is_own, BOOL, "True if a miner of this node found it."),
    COLUMN("link_height", grain_event, view.link_height, COUNT,
           "Height that the share has, or would have, as a link."),
};
static const struct schema grain_schema = SCHEMA(grain_event, grain_columns, .name = "Event_grain",
                                                 .doc = "A valid share entered the share-chain.");

struct link_event {
    struct link_view view;
    struct event_address address;
    bool is_own, is_reorganisation;
};

static const struct column link_columns[] = {
    COLUMN("height", link_event, view.height, COUNT, "Height in the share-chain."),
    COLUMN("id", link_event, view.id, ID, nullptr),
    INLINE(link_event, address, address_schema),
    COLUMN("grains", link_event, view.grains_count, COUNT,
           "Shares that the link credits besides its own."),
    COLUMN("credits", link_event, view.credits, DECIMAL, "Sum of the credits that it gives."),
    COLUMN("is_own", link_event, is_own, BOOL, "True if a miner of this node found it."),
    COLUMN("is_reorganisation", link_event, is_reorganisation, BOOL,
           "True if links before it left the best chain."),
};
static const struct schema link_schema =
    SCHEMA(link_event, link_columns, .name = "Event_link", .doc = "The best chain has a new tip.");

struct block_event {
    struct ledger_block block;
    struct event_address address;
    const char *fate;
    struct view_maturity maturity;
};

static const struct column block_columns[] = {
    COLUMN("block", block_event, block.find.number, COUNT,
           "Number among the blocks of its chain found by this node, from 1."),
    COLUMN("id", block_event, block.id, BLOCK_ID, nullptr),
    COLUMN("height", block_event, block.height, COUNT, nullptr),
    INLINE(block_event, address, address_schema,
           .doc =
               "Payout address of the miner on the pool's own chain; null: its script has none."),
    COLUMN("fate", block_event, fate, TEXT,
           "Best answer of the daemons of its chain, such as accepted; null: none yet.",
           .null = IF_UNSET),
    COLUMN_BLOCK_STATE(block_event, maturity.state),
    COLUMN_IS_UNCONFIRMED(block_event, maturity.is_unconfirmed),
    COLUMN("value_sats", block_event, block.value_sats, SATS,
           "Value of the coinbase: subsidy and fees."),
};
static const struct schema block_schema =
    SCHEMA(block_event, block_columns, .name = "Event_block",
           .doc = "A miner of this node found a block, or its fate or place changed.");
static const struct schema aux_block_schema = SCHEMA(
    block_event, block_columns, .name = "Event_aux_block",
    .doc =
        "A miner of this node found a block of the auxiliary chain, or its fate or place changed.");

struct job_event {
    int64_t height;
    uint32_t link_height;
    uint64_t value_sats;
    bool is_solo, is_new_block;
};

static const struct column job_columns[] = {
    COLUMN("height", job_event, height, COUNT, "Height of the block that miners work on."),
    COLUMN("link_height", job_event, link_height, COUNT,
           "Height of the link that the work can become."),
    COLUMN("value_sats", job_event, value_sats, SATS, "Value of the coinbase: subsidy and fees."),
    COLUMN("is_solo", job_event, is_solo, BOOL,
           "True while a block pays only the miner that finds it."),
    COLUMN("is_new_block", job_event, is_new_block, BOOL,
           "True if the work builds on another coin block than before."),
};
static const struct schema job_schema =
    SCHEMA(job_event, job_columns, .name = "Event_job", .doc = "Miners got new work.");

struct miner_event {
    uint64_t session;
    struct event_address address;
    const char *worker, *device, *reason;
};

static const struct column miner_up_columns[] = {
    COLUMN("session", miner_event, session, COUNT, "Number of the connection."),
    INLINE(miner_event, address, address_schema),
    COLUMN("worker", miner_event, worker, TEXT, "Worker name of the miner; empty if it has none."),
    COLUMN("device", miner_event, device, TEXT,
           "Kind of device by its user agent, such as bitaxe, or unknown."),
};
static const struct schema miner_up_schema = SCHEMA(
    miner_event, miner_up_columns, .name = "Event_miner_up", .doc = "A miner was authorized.");

static const struct column miner_down_columns[] = {
    INLINE_SELF(miner_event, miner_up_schema),
    COLUMN("reason", miner_event, reason, TEXT,
           "Why the connection ended, such as disconnected or idle."),
};
static const struct schema miner_down_schema =
    SCHEMA(miner_event, miner_down_columns, .name = "Event_miner_down",
           .doc = "The connection of a miner ended.");

struct peer_event {
    struct hash256 id;
    const char *direction, *reason;
};

static const struct column peer_up_columns[] = {
    COLUMN("key", peer_event, id, ID, "Id of the other node."),
    COLUMN("direction", peer_event, direction, TEXT, "Which side opened the connection.",
           .words = "inbound outbound"),
};
static const struct schema peer_up_schema =
    SCHEMA(peer_event, peer_up_columns, .name = "Event_peer_up", .doc = "A node connected.");

static const struct column peer_down_columns[] = {
    INLINE_SELF(peer_event, peer_up_schema),
    COLUMN("reason", peer_event, reason, TEXT, "Why the connection ended."),
};
static const struct schema peer_down_schema =
    SCHEMA(peer_event, peer_down_columns, .name = "Event_peer_down",
           .doc = "The connection to a node ended.");

struct daemon_event {
    const char *url, *state, *error;
};

static const struct column daemon_columns[] = {
    COLUMN("url", daemon_event, url, TEXT,
           "Address of the RPC server, without user and password; empty for visitors."),
    COLUMN("state", daemon_event, state, TEXT,
           "One of: checking, ready, syncing, wrong chain, down."),
    COLUMN("error", daemon_event, error, TEXT, "Problem and solution; null: none.",
           .null = IF_ZERO),
};
static const struct schema daemon_schema =
    SCHEMA(daemon_event, daemon_columns, .name = "Event_daemon",
           .doc = "The state of a coin daemon changed.");

struct status_event {
    struct stratum_totals totals;
    double pool_hashrate;
    uint32_t link_height;
    size_t peers_count;
    int64_t template_height;
};

static const struct column status_columns[] = {
    COLUMN("hashrate_1m", status_event, totals.hashrate_1m, ESTIMATE,
           "Hashes per second of the miners of this node, averaged over a minute."),
    COLUMN("sessions_authorized", status_event, totals.sessions_authorized, COUNT,
           "Connected miners with an accepted user name."),
    COLUMN("pool_hashrate", status_event, pool_hashrate, ESTIMATE,
           "Hashes per second of the whole pool."),
    COLUMN("link_height", status_event, link_height, COUNT, "Height of the newest link."),
    COLUMN("peers", status_event, peers_count, COUNT, "Connected nodes."),
    COLUMN("template_height", status_event, template_height, COUNT,
           "Height of the block that miners work on; null: no work.", .null = IF_NEGATIVE),
    NESTED_BY("banner", document_put_banner, document_banner_schema,
              "As in the status that a visitor gets; null: none.", .null = IF_UNSET),
};
static const struct schema status_schema = SCHEMA(
    status_event, status_columns, .name = "Event_status", .doc = "Key figures, every two seconds.");

const struct schema *const web_event_schemas[API_EVENTS_COUNT] = {
    [API_EVENT_SHARE] = &share_schema,         [API_EVENT_GRAIN] = &grain_schema,
    [API_EVENT_LINK] = &link_schema,           [API_EVENT_BLOCK] = &block_schema,
    [API_EVENT_AUX_BLOCK] = &aux_block_schema, [API_EVENT_JOB] = &job_schema,
    [API_EVENT_MINER_UP] = &miner_up_schema,   [API_EVENT_MINER_DOWN] = &miner_down_schema,
    [API_EVENT_PEER_UP] = &peer_up_schema,     [API_EVENT_PEER_DOWN] = &peer_down_schema,
    [API_EVENT_DAEMON] = &daemon_schema,       [API_EVENT_STATUS] = &status_schema,
};

struct event_target {
    struct api_events *events;
    const struct document_sources *sources;
};

// Asked first, so that an event over the rate limit costs nothing.
static bool is_wanted(const struct event_target *to, enum api_event_kind kind)
{
    return api_events_wanted(to->events, kind, view_now(to->sources->view));
}

static void send_row(const struct event_target *to, enum api_event_kind kind, const void *row,
                     size_t size)
{
    struct json_writer *writer = api_event_begin(to->events, kind, view_now(to->sources->view));
    const struct sink_format format =
        kind == API_EVENT_DAEMON ? sink_json : document_visitors_format();
    const struct schema *schema =
        kind < API_EVENTS_COUNT ? web_event_schemas[kind] : &daemon_schema;
    struct sink sink = sink_make(&format, writer, schema, to->sources);
    sink_put(&sink, row, size);
    api_event_end(to->events);
}

// script may be nullptr.
static struct event_address address_of(const struct event_target *to, const struct script *script)
{
    struct event_address address;
    if (script == nullptr || script->size == 0 ||
        !address_encode(to->sources->pool->chain, script, address.text))
        address.text[0] = '\0';
    return address;
}

static void send_share(const struct event_target *to, const struct stratum_checked_share *share)
{
    if (!is_wanted(to, API_EVENT_SHARE))
        return;
    struct share_event row = {address_of(to, share->payout), share->worker,
                              stratum_verdict_text(share->verdict), share->difficulty};
    send_row(to, API_EVENT_SHARE, &row, sizeof(row));
}

static void send_grain(const struct event_target *to, const struct new_share *grain)
{
    struct grain_event row = {.is_own = grain->is_own};
    if (!is_wanted(to, API_EVENT_GRAIN) ||
        !sharechain_share(to->sources->sharechain, &grain->id, &row.view))
        return;
    row.address = address_of(to, &row.view.payout_script);
    if (!team_from_tag(grain->share->info.node_tag, &row.team))
        row.team.name[0] = '\0';
    send_row(to, API_EVENT_GRAIN, &row, sizeof(row));
}

static void send_link(const struct event_target *to, const struct new_tip *link)
{
    struct link_event row = {.is_own = link->is_own,
                             .is_reorganisation = link->depth > 0 || link->is_replaced};
    if (!is_wanted(to, API_EVENT_LINK) ||
        !sharechain_link(to->sources->sharechain, &link->id, &row.view))
        return;
    row.address = address_of(to, &row.view.payout_script);
    send_row(to, API_EVENT_LINK, &row, sizeof(row));
}

static void send_block(const struct event_target *to, const struct ledger_block *block)
{
    enum api_event_kind kind = block->coin == COIN_AUX ? API_EVENT_AUX_BLOCK : API_EVENT_BLOCK;
    if (!is_wanted(to, kind))
        return;
    struct block_event row = {
        .block = *block,
        .address = address_of(to, &block->payout_script),
        .fate = block->find.has_fate ? block_fate_text(block->find.fate) : nullptr,
        .maturity = view_maturity(to->sources->view, block),
    };
    send_row(to, kind, &row, sizeof(row));
}

static void send_job(const struct event_target *to, const struct mint *mint, bool is_new_block)
{
    struct job_event row = {mint->height, mint->info.link_height, mint->coinbase_value,
                            mint->is_solo, is_new_block};
    if (is_wanted(to, API_EVENT_JOB))
        send_row(to, API_EVENT_JOB, &row, sizeof(row));
}

static void send_miner(const struct event_target *to, const struct stratum_session_view *session,
                       const char *reason)
{
    enum api_event_kind kind = reason == nullptr ? API_EVENT_MINER_UP : API_EVENT_MINER_DOWN;
    if (!is_wanted(to, kind))
        return;
    struct miner_event row = {session->channel.number, address_of(to, session->payout),
                              session->worker, session->kind, reason};
    send_row(to, kind, &row, sizeof(row));
}

static void send_peer(const struct event_target *to, const struct hash256 *id, bool is_inbound,
                      const char *reason)
{
    enum api_event_kind kind = reason == nullptr ? API_EVENT_PEER_UP : API_EVENT_PEER_DOWN;
    struct peer_event row = {*id, is_inbound ? "inbound" : "outbound", reason};
    if (is_wanted(to, kind))
        send_row(to, kind, &row, sizeof(row));
}

void web_event_send(struct api_events *events, const struct document_sources *sources,
                    const struct event *event)
{
    const struct event_target to = {events, sources};
    switch (event->kind) {
    case EVENT_SHARE:
        send_share(&to, event->share);
        break;
    case EVENT_GRAIN:
        send_grain(&to, event->grain);
        break;
    case EVENT_LINK:
        send_link(&to, event->link);
        break;
    case EVENT_JOB:
        send_job(&to, event->job, event->is_new_block);
        break;
    case EVENT_BLOCK:
        send_block(&to, event->block);
        break;
    case EVENT_MINER_UP:
    case EVENT_MINER_DOWN:
        if (event->kind == EVENT_MINER_UP || event->miner->is_authorized)
            send_miner(&to, event->miner, event->reason);
        break;
    case EVENT_PEER_UP:
    case EVENT_PEER_DOWN:
        send_peer(&to, event->peer.id, event->peer.is_inbound, event->reason);
        break;
    case EVENT_TEMPLATE:
    case EVENT_CHAIN_REPLACED:
    case EVENT_DEEP_FORK:
    case EVENT_SELF_CHECK:
    case EVENT_TRACE:
        break;
    }
}

void web_event_send_daemon(struct api_events *events, const struct document_sources *sources,
                           const struct daemon_view *daemon)
{
    const struct event_target to = {events, sources};
    struct daemon_event row = {daemon->url, daemon_state_text(daemon->state), daemon->error.text};
    send_row(&to, API_EVENT_PUBLIC_DAEMON, &row, sizeof(row));
    send_row(&to, API_EVENT_DAEMON, &row, sizeof(row));
}

void web_event_send_status(struct api_events *events, const struct document_sources *sources,
                           const struct backend_view *daemons)
{
    const struct event_target to = {events, sources};
    if (!is_wanted(&to, API_EVENT_STATUS))
        return;
    struct link_view tip = sharechain_tip(sources->sharechain);
    struct view_network network = view_network(sources->view);
    struct status_event row = {
        .pool_hashrate = view_pool_hashrate(sources->view, &tip),
        .link_height = tip.height,
        .peers_count = network.peers,
        .template_height = daemons->template_height,
        .totals = view_stratum_totals(sources->view),
    };
    send_row(&to, API_EVENT_STATUS, &row, sizeof(row));
}
