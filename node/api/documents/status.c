// The document "status": a summary of the whole node. Its larger members have files of their own.
#include "node/api/documents/parts.h"
#include "node/api/documents/problems.h"
#include "node/base/commit.h"
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"
#include "node/view/work/borrowing.h"
#include "node/view/miners/connect.h"
#include "node/view/work/choice.h"
#include "node/view/money/credit.h"
#include "node/view/money/efficiency.h"
#include "node/view/work/daemons.h"
#include "node/view/money/earnings.h"
#include "node/view/node/node.h"
#include "node/view/node/network.h"
#include "node/view/miners/own_miners.h"
#include "node/view/node/proxy.h"
#include "node/view/miners/stratum.h"
#include "node/view/work/upstream.h"
#include "node/view/work/work.h"

struct real_row {
    const char *pool, *coin_name;
};

static const struct column real_columns[] = {
    COLUMN("pool", real_row, pool, TEXT, "Its built-in pool, such as bitcoincash."),
    COLUMN("coin_name", real_row, coin_name, TEXT, "Such as Bitcoin Cash."),
};
static const struct schema real_schema = SCHEMA(real_row, real_columns);

struct pool_row {
    struct real_row real;
    bool has_real;
    const char *name;
    struct hash256 id;
    const char *chain, *algorithm, *coin, *coin_name, *explorer;
    uint32_t blocks_per_level;
    bool has_aux;
    const char *aux_chain, *aux_coin, *aux_name, *aux_explorer;
};

struct earlier_chain_row {
    const char *chain;
};

static const struct column earlier_chain_columns[] = {
    COLUMN("chain", earlier_chain_row, chain, TEXT, "Such as litecoin."),
};
static const struct schema earlier_chain_schema = SCHEMA(earlier_chain_row, earlier_chain_columns);

static void put_earlier_chains(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    for (enum coin coin = COINS_COUNT; coin < COINS_RECORDED_MAX; coin++) {
        if (!ledger_earlier(sources->books->ledger)->has_coin[coin])
            continue;
        struct earlier_chain_row row = {document_chain_params(sources, coin)->name};
        SINK_PUT(sink, &row);
    }
}

static const struct column pool_columns[] = {
    COLUMN("name", pool_row, name, TEXT, "Name in the pool file."),
    COLUMN("id", pool_row, id, ID,
           "Hash of the rules in the pool file; nodes of one pool have the same."),
    COLUMN("chain", pool_row, chain, TEXT, "Chain of the coin, such as bitcoin or testnet4."),
    COLUMN("algorithm", pool_row, algorithm, TEXT, "Proof-of-work algorithm."),
    COLUMN("coin", pool_row, coin, TEXT, "Unit of amounts, such as BTC; null on test networks.",
           .null = IF_UNSET),
    COLUMN("coin_name", pool_row, coin_name, TEXT,
           "Name in sentences, such as Bitcoin Cash; on test networks that of the chain."),
    COLUMN("explorer", pool_row, explorer, TEXT,
           "URL of a block explorer that has /block/ID and /address/ADDRESS; null on test "
           "networks. The node never contacts it.",
           .null = IF_UNSET),
    NESTED("real", pool_row, real, real_schema,
           "The real coin; only on a public test network, such as chipnet. The coins of such a "
           "network are worthless, and get no price.",
           .omit = UNLESS(pool_row, has_real)),
    COLUMN("blocks_per_level", pool_row, blocks_per_level, COUNT,
           "10 once the coin has changed to one-minute blocks, else 1. New work counts after six "
           "levels, and coins can be spent after 100."),
    COLUMN("aux_chain", pool_row, aux_chain, TEXT,
           "Auxiliary chain, such as dogecoin; only in pools that have one.",
           .omit = UNLESS(pool_row, has_aux)),
    COLUMN("aux_coin", pool_row, aux_coin, TEXT,
           "Unit of its amounts, such as DOGE; null on test networks. As `aux_chain`.",
           .null = IF_UNSET, .omit = UNLESS(pool_row, has_aux)),
    COLUMN("aux_name", pool_row, aux_name, TEXT, "As `coin_name`, for the auxiliary chain.",
           .omit = UNLESS(pool_row, has_aux)),
    COLUMN("aux_explorer", pool_row, aux_explorer, TEXT, "As `explorer`, for the auxiliary chain.",
           .null = IF_UNSET, .omit = UNLESS(pool_row, has_aux)),
    LIST("earlier_chains", put_earlier_chains, earlier_chain_schema,
         "Other chains in the records of payments, from previous pools of this node."),
};
static const struct schema pool_schema = SCHEMA(pool_row, pool_columns);

static struct pool_row make_pool(const struct document_sources *sources)
{
    const struct pool *pool = sources->pool;
    const struct aux_chain *aux = pool->aux_chain;
    const struct chain_params *real = chain_real_network(pool->chain);
    return (struct pool_row){
        .name = pool->name,
        .id = pool->id,
        .chain = pool->chain->name,
        .algorithm = pow_algorithm(pool->chain->pow)->name,
        .coin = pool->chain->coin,
        .coin_name = chain_title(pool->chain),
        .real = real == nullptr ? (struct real_row){} : (struct real_row){real->name, real->title},
        .has_real = real != nullptr,
        .explorer = pool->chain->explorer,
        .blocks_per_level = view_blocks_per_level(sources->view),
        .has_aux = aux != nullptr,
        .aux_chain = aux == nullptr ? nullptr : aux->params.name,
        .aux_coin = aux == nullptr ? nullptr : aux->params.coin,
        .aux_name = aux == nullptr ? nullptr : chain_title(&aux->params),
        .aux_explorer = aux == nullptr ? nullptr : aux->params.explorer,
    };
}

static const struct column tip_columns[] = {
    COLUMN("height", link_view, height, COUNT, "Height of the link.",
           .metric = METRIC("shoal_chain_height", "Height of the best link of the share-chain.")),
    COLUMN("id", link_view, id, ID, "Id of the link."),
    COLUMN("time", link_view, time, TIME, "Time of the link."),
    COLUMN("work", link_view, work, DECIMAL, "Cumulative work of the chain up to this link."),
    COLUMN("grains", link_view, grains_count, COUNT,
           "Shares that the link credits besides its own."),
    COLUMN("block_height", link_view, tip_height, INTEGER,
           "Height of the coin block that the link builds on.",
           .metric = METRIC("shoal_chain_block_height",
                            "Height of the coin's block on which the best link is built.")),
    COLUMN("block", link_view, tip, BLOCK_ID, "Hash of that coin block."),
};
static const struct schema tip_schema = SCHEMA(link_view, tip_columns);

static const struct column counts_columns[] = {
    COLUMN("links", sharechain_counts, links, COUNT, "Links, those of side branches included.",
           .metric = METRIC("shoal_chain_links", "Valid links in memory.")),
    COLUMN("shares", sharechain_counts, shares, COUNT, "Valid shares, credited or not.",
           .metric = METRIC("shoal_chain_shares", "Valid shares in memory.")),
    COLUMN("shares_loose", sharechain_counts, loose, COUNT,
           "Valid shares that no link has credited yet.",
           .metric = METRIC("shoal_chain_loose_shares",
                            "Valid shares that no link of the best chain has credited yet.")),
    COLUMN("headers", sharechain_counts, headers, COUNT, "Headers of coin blocks.",
           .metric = METRIC("shoal_chain_headers", "Headers of the coin in memory.")),
    COLUMN("scripts", sharechain_counts, scripts, COUNT, "Different payout scripts.",
           .metric = METRIC("shoal_chain_scripts", "Different payout scripts in memory.")),
    COLUMN("waiting", sharechain_counts, waiting, COUNT,
           "Shares that wait for an object they refer to.",
           .metric = METRIC("shoal_chain_waiting_objects",
                            "Objects that wait for a missing parent or reference.")),
    COLUMN("waiting_bytes", sharechain_counts, waiting_bytes, COUNT, "Memory of those shares.",
           .metric = METRIC("shoal_chain_waiting_bytes", "Size of the waiting objects.")),
};
static const struct schema counts_schema = SCHEMA(sharechain_counts, counts_columns);

struct finds_row {
    uint64_t shares, links;
    struct ledger_finds pool, solo, aux;
};

static const struct column found_columns[] = {
    COLUMN("shares", finds_row, shares, COUNT, "Shares for the share-chain since the start."),
    COLUMN("links", finds_row, links, COUNT, "Links since the start.",
           .metric = METRIC("shoal_links_total",
                            "Links of the share-chain found by this node's miners.")),
    COLUMN("blocks", finds_row, pool.all, COUNT,
           "Blocks of the pool's coin, also those before a restart and in earlier pools.",
           .metric =
               METRIC("shoal_blocks_found_total",
                      "Blocks found by this node's miners, including those before a restart.")),
    COLUMN("solo_blocks", finds_row, solo.all, COUNT,
           "Coin blocks of solo miners, those before a restart included.",
           .metric =
               METRIC("shoal_solo_blocks_found_total",
                      "Blocks of solo miners, which shoal_blocks_found_total does not count.")),
    COLUMN("rejected_blocks", finds_row, pool.rejected, COUNT,
           "Those of `blocks` that the daemons have rejected as invalid."),
    COLUMN("rejected_solo_blocks", finds_row, solo.rejected, COUNT, "The same for `solo_blocks`."),
    COLUMN("lost_blocks", finds_row, pool.lost, COUNT,
           "Those of `blocks` that are lost for another cause, such as a race."),
    COLUMN("lost_solo_blocks", finds_row, solo.lost, COUNT, "The same for `solo_blocks`."),
    COLUMN("aux_blocks", finds_row, aux.all, COUNT,
           "Auxiliary blocks, solo ones too. Like the next two, missing if 0.", .omit = IF_ZERO),
    COLUMN("rejected_aux_blocks", finds_row, aux.rejected, COUNT, "As `rejected_blocks`.",
           .omit = IF_ZERO),
    COLUMN("lost_aux_blocks", finds_row, aux.lost, COUNT, "As `lost_blocks`.", .omit = IF_ZERO),
};
static const struct schema found_schema = SCHEMA(finds_row, found_columns);

static const struct column aux_tips_columns[] = {
    COLUMN("known", aux_tips, known, ESTIMATE, "The auxiliary daemon of this node has the tip.",
           .unit = UNIT_PART,
           .metric = METRIC_SERIES(
               "shoal_aux_work_ratio", "tip", "known",
               "Part of the pool's work by auxiliary tip: known to our daemon, unknown, none.")),
    COLUMN("unknown", aux_tips, unknown, ESTIMATE,
           "It does not: blocks found with this work may be worthless.", .unit = UNIT_PART,
           .metric = METRIC_SERIES("shoal_aux_work_ratio", "tip", "unknown", nullptr)),
    COLUMN("none", aux_tips, none, ESTIMATE,
           "Work of nodes without an auxiliary daemon, which finds no such blocks.",
           .unit = UNIT_PART,
           .metric = METRIC_SERIES("shoal_aux_work_ratio", "tip", "none", nullptr)),
};
static const struct schema aux_tips_schema = SCHEMA(aux_tips, aux_tips_columns);

static const struct column prices_columns[] = {
    COLUMN("coin", view_prices, coin, NUMBER, "Price of the pool's coin; null: not set.",
           .null = IF_ZERO),
    COLUMN("aux_coin", view_prices, aux_coin, NUMBER,
           "Price of the auxiliary coin, in pools that have one; null: not set.", .null = IF_ZERO,
           .omit = UNLESS(view_prices, has_aux)),
    COLUMN("currency", view_prices, currency, TEXT, "Their currency; empty: not set."),
};
static const struct schema prices_schema = SCHEMA(view_prices, prices_columns);

static const struct column proxy_columns[] = {
    COLUMN("is_up", view_proxy, is_up, BOOL, "False if its latest handshake has failed.",
           .metric = METRIC("shoal_proxy_up", "1 if the SOCKS5 proxy answers; NaN without one.")),
    COLUMN("problem", view_proxy, problem, TEXT, "Why it is not up; null: it is.",
           .null = IF_UNSET),
};
static const struct schema proxy_schema = SCHEMA(view_proxy, proxy_columns);

static const struct column own_workers_columns[] = {
    COLUMN("mining", view_own_miners, mining, COUNT, "They send shares."),
    COLUMN("slow", view_own_miners, slow, COUNT, "Those of them below their usual hashrate."),
    COLUMN("stopped", view_own_miners, stopped, COUNT,
           "They have sent shares in the last three days, and send none now."),
};
static const struct schema own_workers_schema = SCHEMA(view_own_miners, own_workers_columns);

struct store_row {
    const char *health;
    struct error problem;
    uint64_t pending_bytes;
};

static const struct column store_columns[] = {
    COLUMN("health", store_row, health, TEXT, nullptr, .words = "healthy disk_full disk_error",
           .metric = METRIC_SERIES("shoal_store_health", "state", nullptr,
                                   "1 for the current state of the store, 0 for the others.")),
    COLUMN("problem", store_row, problem.text, TEXT, "Problem of the disk; null: none.",
           .null = IF_ZERO),
    COLUMN("pending_bytes", store_row, pending_bytes, COUNT, "Data that is not on disk yet.",
           .metric = METRIC("shoal_store_pending_bytes", "Data that is not on disk yet.")),
};
static const struct schema store_schema = SCHEMA(store_row, store_columns);

static struct store_row make_store(struct store *store)
{
    static const char *const healths[] = {[STORE_HEALTHY] = "healthy",
                                          [STORE_DISK_FULL] = "disk_full",
                                          [STORE_DISK_ERROR] = "disk_error"};
    struct store_row row = {.health = healths[store_health(store)],
                            .pending_bytes = store_pending_bytes(store)};
    store_health_text(store, &row.problem);
    return row;
}

static const struct column upgrade_columns[] = {
    COLUMN("state", view_upgrade, state, TEXT,
           "`loading`: the new process reads the share-chain. `failed`: the running version "
           "continues. `done`: this process has replaced another one.",
           .words = "none loading failed done"),
    COLUMN("problem", view_upgrade, problem, TEXT, "Why the upgrade failed.", .null = IF_ZERO),
    COLUMN("before", view_upgrade, before, TEXT, "The version that was replaced.", .null = IF_ZERO),
    COLUMN("silence_ms", view_upgrade, silence_ms, COUNT,
           "Time in which neither process answered miners.", .unit = UNIT_MS),
    COLUMN("process", view_upgrade, process, COUNT, "Process ID of the node.", .min = 1),
};
const struct schema document_upgrade_schema =
    SCHEMA(view_upgrade, upgrade_columns, .name = "Upgrade",
           .doc = "The last live upgrade of the running node.");

struct status_page {
    const char *version, *commit;
    char name[CONFIG_NODE_NAME_SIZE];
    struct view_node node;
    struct pool_row pool;
    struct link_view tip;
    double pool_hashrate;
    struct sharechain_counts counts;
    struct finds_row found;
    double network_difficulty;
    struct aux_tips aux_tips;
    struct view_self_check self_check, aux_self_check;
    struct view_daemons daemons, aux_daemons;
    struct view_borrowing borrowing, aux_borrowing;
    struct view_lending lending;
    struct view_choice choice;
    struct view_efficiency efficiency, aux_efficiency;
    struct view_credit credit;
    struct view_job job;
    struct view_income income;
    struct view_prices prices;
    bool shows_prices;
    struct view_network network;
    struct view_proxy proxy;
    struct view_stratum stratum;
    struct view_own_miners own_workers;
    struct view_upstream upstream;
    bool has_aux_daemon, has_job, has_upstream;
    struct store_row store;
    struct view_upgrade upgrade;
    struct view_own_addresses own;
    enum api_role role; // of the caller
};

static void put_verdict(struct sink *sink, const void *parent)
{
    document_put_verdict_for(sink, ((const struct status_page *)parent)->role);
}

static void put_banner(struct sink *sink, const void *parent)
{
    document_put_banner_for(sink, ((const struct status_page *)parent)->role);
}

static void put_alerts(struct sink *sink, const void *parent)
{
    document_put_alerts_for(sink, ((const struct status_page *)parent)->role);
}

static void put_checklist(struct sink *sink, const void *parent)
{
    document_put_checklist_for(sink, ((const struct status_page *)parent)->role);
}

static void put_delivery(struct sink *sink, const void *parent)
{
    document_put_delivery(sink, ((const struct status_page *)parent)->role);
}

static const struct column status_columns[] = {
    COLUMN("version", status_page, version, TEXT, "Version of shoal."),
    COLUMN("commit", status_page, commit, TEXT,
           "Commit of its source: 40 hex digits, followed by `-modified` if the tree had changes; "
           "or `unknown`."),
    COLUMN_NODE(status_page, name),
    COLUMN("started_at", status_page, node.started_at, TIME,
           "When the node was started. A live upgrade does not change it."),
    COLUMN("uptime_s", status_page, node.uptime_s, COUNT, nullptr),
    NESTED_BY("verdict", put_verdict, document_verdict_schema, nullptr),
    NESTED_BY("banner", put_banner, document_banner_schema,
              "The worst loss or warning of `alerts`. Without one, a lesser problem, such as a "
              "step of a new node; null: none.",
              .null = IF_UNSET),
    LIST("alerts", put_alerts, document_alert_schema,
         "One for each cause of problems, the most severe first. Open steps of `checklist` are "
         "none."),
    LIST("checklist", put_checklist, document_step_schema,
         "The steps of a new node; empty once it has had a full node and has mined in its pool."),
    LIST("block_problems", document_put_block_problems, document_banner_schema,
         "Refusals of the self-check, and blocks rejected in the last day. The banner may be one "
         "of them."),
    LIST("device_problems", document_put_device_problems, document_banner_schema,
         "Own miners for which the coinbase is too long. The banner may be one of these problems."),
    NESTED("pool", status_page, pool, pool_schema, nullptr),
    NESTED("tip", status_page, tip, tip_schema, "Newest link of the share-chain."),
    COLUMN("pool_hashrate", status_page, pool_hashrate, ESTIMATE,
           "Hashes per second of the pool, from its last 60 links; 0: too few links.",
           .unit = UNIT_HASHRATE,
           .metric = METRIC("shoal_pool_hashrate_hashes_per_second",
                            "Hashrate of the whole pool, from the newest links.")),
    NESTED("counts", status_page, counts, counts_schema, "Size of the share-chain here."),
    NESTED("found", status_page, found, found_schema, "What miners of this node found."),
    NESTED("choice", status_page, choice, document_choice_schema,
           "The work that miners get, and why."),
    NESTED("efficiency", status_page, efficiency, document_efficiency_schema,
           "For the pool's own coin."),
    NESTED("aux_efficiency", status_page, aux_efficiency, document_aux_efficiency_schema,
           "The same for the auxiliary chain; only in pools that have one.",
           .omit = UNLESS(status_page, pool.has_aux)),
    NESTED("credit", status_page, credit, document_credit_watch_schema,
           "The credit watch; only in pools of version 3.",
           .omit = UNLESS(status_page, credit.is_watched)),
    NESTED("job", status_page, job, document_job_schema, "What miners work on; null: no work yet.",
           .null = UNLESS(status_page, has_job)),
    COLUMN("network_difficulty", status_page, network_difficulty, NUMBER,
           "Difficulty of the block being mined, on the scale of `best_difficulty`; for scrypt, "
           "that is 65536 times the daemon's number; null: no work yet.",
           .null = IF_ZERO,
           .metric = METRIC(
               "shoal_network_difficulty",
               "Difficulty of the block being mined, on the scale of shares; NaN if unknown.")),
    NESTED("income", status_page, income, document_income_schema,
           "What miners of the pool earn on average at the current difficulty."),
    NESTED("prices", status_page, prices, prices_schema,
           "Prices that the operator has set; null for the public on a node with an admin account.",
           .null = UNLESS(status_page, shows_prices)),
    NESTED("aux_tips", status_page, aux_tips, aux_tips_schema,
           "Work of recent links by the auxiliary tip that it builds on; fractions from 0 to "
           "1, all 0 until the node has followed that chain for some blocks without a gap; only in "
           "pools with an auxiliary chain.",
           .omit = UNLESS(status_page, pool.has_aux)),
    NESTED("daemons", status_page, daemons, document_daemons_summary_schema,
           "Coin daemons together; the document `daemons` has each."),
    NESTED("aux_daemons", status_page, aux_daemons, document_daemons_summary_schema,
           "The same for the auxiliary chain; absent if the node has none.",
           .omit = UNLESS(status_page, has_aux_daemon)),
    NESTED("borrowing", status_page, borrowing, document_borrowing_schema,
           "For the pool's own coin."),
    NESTED("aux_borrowing", status_page, aux_borrowing, document_aux_borrowing_schema,
           "The same for the auxiliary chain; only in pools that have one.",
           .omit = UNLESS(status_page, pool.has_aux)),
    NESTED("lending", status_page, lending, document_lending_schema,
           "Templates that the node lends to peers without a daemon."),
    NESTED("self_check", status_page, self_check, document_self_check_schema,
           "The self-check of the pool's own coin."),
    NESTED("aux_self_check", status_page, aux_self_check, document_self_check_schema,
           "The same for the auxiliary chain; absent without a daemon for it.",
           .omit = UNLESS(status_page, has_aux_daemon)),
    NESTED("network", status_page, network, document_network_schema,
           "Other nodes; null if the node runs without a network.", .null = IF_UNSET),
    NESTED("proxy", status_page, proxy, proxy_schema,
           "The SOCKS5 proxy that hides the node's IP address; null: none is configured.",
           .null = UNLESS(status_page, proxy.is_set)),
    NESTED("store", status_page, store, store_schema, "Database of the node."),
    NESTED("stratum", status_page, stratum, document_stratum_schema,
           "Miners of this node together; counters begin with the start."),
    NESTED("own_workers", status_page, own_workers, own_workers_schema,
           "Workers as the verdict counts them: by their shares, and without guests."),
    COLUMN("own_ip", status_page, own.ip, TEXT,
           "Likely IP address of the node for miners; null: unknown, or a request without a role.",
           .null = IF_ZERO),
    COLUMN("dashboard_url", status_page, own.dashboard_url, TEXT,
           "Likely URL of the dashboard; null: it has no TCP port, or a request without a role.",
           .null = IF_ZERO),
    NESTED_BY("notifications", put_delivery, document_delivery_schema,
              "Delivery of notifications."),
    NESTED("upgrade", status_page, upgrade, document_upgrade_schema, nullptr),
    NESTED("upstream", status_page, upstream, document_upstream_schema,
           "Fall-back pools for times without own work; null: none is configured.",
           .null = UNLESS(status_page, has_upstream)),
};
static const struct schema status_schema = SCHEMA(status_page, status_columns, .name = "Status");

static void put_status(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    const struct view *view = sources->view;
    struct view_node node = view_node(view);
    struct status_page page = {
        .version = SHOAL_VERSION,
        .commit = commit_id,
        .role = call->role,
        .node = node,
        .pool = make_pool(sources),
        .found = {.shares = node.shares_found,
                  .links = node.links_found,
                  .pool = ledger_count_found(sources->books->ledger, COIN_OWN, FINDS_POOL),
                  .solo = ledger_count_found(sources->books->ledger, COIN_OWN, FINDS_SOLO),
                  .aux = ledger_count_found(sources->books->ledger, COIN_AUX, FINDS_ALL)},
        .network_difficulty = view_network_difficulty(view),
        .self_check = view_self_check(view, COIN_OWN),
        .has_aux_daemon = view_has_daemon(view, COIN_AUX),
        .choice = view_choice(view),
        .efficiency = view_efficiency(view, COIN_OWN),
        .aux_efficiency = view_efficiency(view, COIN_AUX),
        .credit = view_credit(view),
        .lending = view_lending(view),
        .income = view_income(view),
        .prices = view_prices(view),
        .shows_prices = document_shows_power(sources, call),
        .proxy = view_proxy(view),
        .own_workers = view_own_miners(view),
        .store = make_store(sources->store),
        .upgrade = view_upgrade(view),
    };
    view_node_name(view, document_is_private(call), page.name);
    page.tip = sharechain_tip(sources->sharechain);
    page.counts = sharechain_counts(sources->sharechain);
    page.pool_hashrate = view_pool_hashrate(view, &page.tip);
    if (page.pool.has_aux)
        page.aux_tips = aux_book_tips(sources->books->aux_book);
    page.borrowing = view_borrowing(view, COIN_OWN);
    page.aux_borrowing = view_borrowing(view, COIN_AUX);
    if (document_is_private(call))
        page.own = view_own_addresses(view);
    else
        page.borrowing.lender[0] = page.aux_borrowing.lender[0] = '\0';
    page.has_job = view_job(view, &page.job);
    page.has_upstream = view_upstream(view, &page.upstream);
    if (!document_is_private(call))
        view_upstream_hide_users(&page.upstream);
    page.network = view_network(view);
    view_stratum(view, &page.stratum);
    struct ip host;
    if (!document_may_see_address(sources, call) && ip_parse(page.stratum.host, &host) &&
        !ip_is_home(&host))
        page.stratum.host[0] = '\0';
    view_daemons(view, COIN_OWN, &page.daemons);
    view_daemons(view, COIN_AUX, &page.aux_daemons);
    if (page.has_aux_daemon)
        page.aux_self_check = view_self_check(view, COIN_AUX);
    SINK_PUT(sink, &page);
}

const struct document status_document = {
    .route = {.name = "status",
              .path = "status",
              .summary = "The node at a glance.",
              .schema = &status_schema},
    .life_ms = 250,
    .has_private_part = true,
    .put = put_status,
};
