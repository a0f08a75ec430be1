// Gives each part of the node the engines and parts that it uses: the only place that shows all of
// these dependencies.
#include "node/state.h"

static void join_clock(struct node *node)
{
    struct node_clock *clock = &node->clock;
    clock->pool = node->pool;
    clock->loop = node->loop;
    clock->sharechain = node->sharechain;
    clock->swarm = node->swarm;
    clock->work = &node->work;
}

static void join_work(struct node *node)
{
    struct node_work *work = &node->work;
    work->config = node->config;
    work->pool = node->pool;
    work->loop = node->loop;
    work->log = node->log;
    work->env = &node->env;
    work->store = node->store;
    work->sharechain = node->sharechain;
    work->stratum = node->stratum;
    work->feeds = node->feeds;
    work->swarm = node->swarm;
    work->meter = node->meter;
    work->dashboard = &node->dashboard;
    work->daemons = &node->daemons;
    work->merged = &node->merged;
    work->clock = &node->clock;
    work->operate = &node->operate;
    work->node_tag = node->node_tag;
}

static void join_merged(struct node *node)
{
    struct node_merged *merged = &node->merged;
    merged->log = node->log;
    merged->loop = node->loop;
    merged->config = node->config;
    merged->pool = node->pool;
    merged->sharechain = node->sharechain;
    merged->swarm = node->swarm;
    merged->daemons = &node->aux_daemons;
    merged->work = &node->work;
}

static void join_coin(struct node *node, enum coin coin, struct node_daemons *daemons,
                      struct node_blocks *blocks)
{
    daemons->coin = coin;
    daemons->loop = node->loop;
    daemons->env = &node->env;
    daemons->config = node->config;
    daemons->pool = node->pool;
    daemons->work = &node->work;
    daemons->merged = &node->merged;
    daemons->blocks = blocks;
    blocks->coin = coin;
    blocks->pool = node->pool;
    blocks->log = node->log;
    blocks->store = node->store;
    blocks->meter = node->meter;
    blocks->dashboard = &node->dashboard;
    blocks->daemons = daemons;
    blocks->aux_paid = coin == COIN_AUX ? &node->aux_paid : NULL;
}

static void join_swarm(struct node *node)
{
    node->swarm_parts = (struct swarm_parts){
        .config = node->config,
        .pool = node->pool,
        .loop = node->loop,
        .log = node->log,
        .env = &node->env,
        .store = node->store,
        .sharechain = node->sharechain,
        .meter = node->meter,
        .work = &node->work,
        .merged = &node->merged,
        .daemons = &node->daemons,
        .clock = &node->clock,
        .dashboard = &node->dashboard,
        .upgrade = &node->upgrade,
        .node_tag = node->node_tag,
        .miners = &node->miners,
    };
}

static void join_miners(struct node *node)
{
    struct node_miners *miners = &node->miners;
    miners->config = node->config;
    miners->pool = node->pool;
    miners->loop = node->loop;
    miners->log = node->log;
    miners->env = &node->env;
    miners->store = node->store;
    miners->swarm = node->swarm;
    miners->meter = node->meter;
    miners->miner_book = node->miner_book;
    miners->work_days = node->work_days;
    miners->work = &node->work;
    miners->own_shares = &node->own_shares;
    miners->dashboard = &node->dashboard;
}

static void join_own_shares(struct node *node)
{
    struct node_own_shares *own = &node->own_shares;
    own->pool = node->pool;
    own->loop = node->loop;
    own->log = node->log;
    own->store = node->store;
    own->sharechain = node->sharechain;
    own->swarm = node->swarm;
    own->dashboard = &node->dashboard;
    own->daemons = &node->daemons;
    own->aux_daemons = &node->aux_daemons;
    own->blocks = &node->blocks;
    own->aux_blocks = &node->aux_blocks;
    own->work = &node->work;
}

static void join_operate(struct node *node)
{
    struct node_operate *operate = &node->operate;
    operate->config = node->config;
    operate->pool = node->pool;
    operate->loop = node->loop;
    operate->log = node->log;
    operate->store = node->store;
    operate->stratum = node->stratum;
    operate->feeds = node->feeds;
    operate->swarm = node->swarm;
    operate->miner_book = node->miner_book;
    operate->access = node->access;
    operate->notify = node->notify;
    operate->daemons = &node->daemons;
    operate->aux_daemons = &node->aux_daemons;
    operate->miners = &node->miners;
    operate->work = &node->work;
    operate->merged = &node->merged;
    operate->dashboard = &node->dashboard;
    operate->upgrade = &node->upgrade;
    operate->sources = &node->sources;
}

static void join_dashboard(struct node *node)
{
    struct node_dashboard *dashboard = &node->dashboard;
    dashboard->config = node->config;
    dashboard->loop = node->loop;
    dashboard->log = node->log;
    dashboard->env = &node->env;
    dashboard->access = node->access;
    dashboard->meter = node->meter;
    dashboard->operate = &node->operate;
    dashboard->sources = &node->sources;
}

static void join_upgrade(struct node *node)
{
    struct node_upgrade *upgrade = &node->upgrade;
    upgrade->loop = node->loop;
    upgrade->log = node->log;
    upgrade->store = node->store;
    upgrade->sharechain = node->sharechain;
    upgrade->stratum = node->stratum;
    upgrade->feeds = node->feeds;
    upgrade->swarm = node->swarm;
    upgrade->miner_book = node->miner_book;
    upgrade->work_days = node->work_days;
    upgrade->access = node->access;
    upgrade->miners = &node->miners;
    upgrade->work = &node->work;
    upgrade->merged = &node->merged;
    upgrade->operate = &node->operate;
    upgrade->started = &node->started;
    upgrade->is_stopping = node->is_stopping;
}

static void join_sources(struct node *node)
{
    node->sources = (struct report_sources){
        .config = node->config,
        .pool = node->pool,
        .loop = node->loop,
        .started = node->started,
        .is_stopping = node->is_stopping,
        .store = node->store,
        .sharechain = node->sharechain,
        .standings = node->standings,
        .stratum = node->stratum,
        .feeds = node->feeds,
        .swarm = node->swarm,
        .miner_book = node->miner_book,
        .work_days = node->work_days,
        .payout_book = node->payout_book,
        .aux_book = node->aux_book,
        .aux_paid = &node->aux_paid,
        .access = node->access,
        .notify = node->notify,
        .daemons = &node->daemons,
        .aux_daemons = &node->aux_daemons,
        .work = &node->work,
        .merged = &node->merged,
        .miners = &node->miners,
        .own_shares = &node->own_shares,
        .blocks = &node->blocks,
        .aux_blocks = &node->aux_blocks,
        .clock = &node->clock,
        .dashboard = &node->dashboard,
        .operate = &node->operate,
        .upgrade = &node->upgrade,
    };
}

void node_join(struct node *node)
{
    node->chain_watch.log = node->log;
    node->chain_watch.notify = node->notify;
    join_work(node);
    join_merged(node);
    join_coin(node, COIN_OWN, &node->daemons, &node->blocks);
    join_coin(node, COIN_AUX, &node->aux_daemons, &node->aux_blocks);
    join_clock(node);
    join_swarm(node);
    join_own_shares(node);
    join_miners(node);
    join_operate(node);
    join_dashboard(node);
    join_upgrade(node);
    join_sources(node);
}
