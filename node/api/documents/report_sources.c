#include "node/api/documents/report.h"
#include "node/mining/mining.h"

struct report_sources report_sources_of(struct mining *mining, const struct node_upgrade *upgrade)
{
    const struct node_core *core = mining->core;
    struct books *books = mining->books;
    return (struct report_sources){
        .config = core->config,
        .pool = core->pool,
        .loop = core->loop,
        .core = core,
        .store = core->store,
        .sharechain = core->sharechain,
        .book_clock = &books->clock,
        .standings = books->standings,
        .miner_book = books->miner_book,
        .work_days = books->work_days,
        .ledger = books->ledger,
        .aux_book = books->aux_book,
        .stratum = mining->miners.stratum,
        .feeds = mining->miners.feeds,
        .swarm = mining->swarm,
        .daemons = &mining->daemons,
        .aux_daemons = &mining->aux_daemons,
        .work = &mining->work,
        .merged = &mining->merged,
        .miners = &mining->miners,
        .own_shares = &mining->own_shares,
        .self_checks = mining->self_checks,
        .clock = &mining->clock,
        .stopwatch = &mining->stopwatch,
        .upgrade = upgrade,
    };
}
