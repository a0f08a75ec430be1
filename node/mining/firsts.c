//   RECORD_FIRSTS   no key -> one byte, a bit set of enum first
#include "node/mining/firsts.h"
#include "node/io/daemon/stall.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upstream/feeds.h"
#include "node/mining/work/coin_mining.h"
#include "sharechain/store/record.h"

#define OWN_WORK (FIRST_DAEMON | FIRST_TEMPLATE)
#define AUX_WORK (FIRST_AUX_DAEMON | FIRST_AUX_TEMPLATE)

bool firsts_has(const struct firsts *firsts, enum first first)
{
    return !firsts->is_loaded || (firsts->reached & first) != 0;
}

static void save(struct firsts *firsts, struct store *store, unsigned reached)
{
    firsts->is_loaded = true;
    firsts->reached = (uint8_t)reached;
    record_put(store, RECORD_FIRSTS, RECORD_NO_KEY, (struct bytes_view){&firsts->reached, 1});
}

// Guesses the firsts if the record is missing, as with earlier releases. If the node has run
// before, everything that it is configured for is assumed to have worked.
static unsigned presume(const struct node_core *core, bool has_run)
{
    const struct config *config = core->config;
    bool has_links = sharechain_tip_height(core->sharechain) > 0;
    unsigned reached = 0;
    if (!has_run && !has_links)
        return 0;
    if (has_links)
        reached |= FIRST_TEMPLATE | FIRST_AUX_TEMPLATE | FIRST_PEER | FIRST_POOL;
    if (config->daemon.urls.count > 0 || config->borrow != CONFIG_ON)
        reached |= OWN_WORK;
    return config->aux_daemon.urls.count > 0 ? reached | AUX_WORK : reached;
}

static void load(struct firsts *firsts, const struct node_core *core)
{
    struct buffer value = buffer_init(SIZE_MAX);
    enum found found = record_get(core->store, RECORD_FIRSTS, RECORD_NO_KEY, &value);
    if (found == FOUND_YES && value.size > 0) {
        *firsts = (struct firsts){.is_loaded = true, .reached = value.data[0]};
    } else if (found != FOUND_LATER) {
        found = record_get(core->store, RECORD_NETWORK, RECORD_NO_KEY, &value);
        if (found != FOUND_LATER)
            save(firsts, core->store, presume(core, found == FOUND_YES));
    }
    buffer_clear(&value);
}

static bool serves_pool(const struct node_work *work)
{
    if (work->plan.jobs != WORK_JOBS_POOL)
        return false;
    return !feeds_view(work->feeds).is_away;
}

void firsts_follow(struct firsts *firsts, const struct node_work *work)
{
    static const unsigned of_source[COINS_COUNT][WORK_SOURCE_PEERS + 1] = {
        [COIN_OWN] = {[WORK_SOURCE_DAEMON] = OWN_WORK, [WORK_SOURCE_PEERS] = FIRST_TEMPLATE},
        [COIN_AUX] = {[WORK_SOURCE_DAEMON] = AUX_WORK, [WORK_SOURCE_PEERS] = FIRST_AUX_TEMPLATE},
    };
    if (!firsts->is_loaded)
        load(firsts, work->core);
    if (!firsts->is_loaded)
        return;
    unsigned reached = firsts->reached;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        reached |= of_source[coin][work->plan.coins[coin].source];
        struct backend *backend = work->coins[coin].daemons.backend;
        unsigned sync = coin == COIN_AUX ? FIRST_AUX_SYNC : FIRST_SYNC;
        unsigned worked = coin == COIN_AUX ? FIRST_AUX_DAEMON : FIRST_DAEMON;
        if (stall_judge(backend) != SYNC_NONE)
            reached |= sync;
        if (backend != nullptr)
            backend_set_first_sync(backend, (reached & (sync | worked)) == sync);
    }
    if (swarm_has_had_peers(work->swarm))
        reached |= FIRST_PEER;
    if (!firsts_has(firsts, FIRST_POOL) && serves_pool(work))
        reached |= FIRST_POOL;
    if (reached != firsts->reached)
        save(firsts, work->core->store, reached);
}

static unsigned first_byte(const struct buffer *value)
{
    return value->size > 0 ? value->data[0] : 0;
}

void firsts_merge(struct pool_merge *merge)
{
    const struct merge_place place = {.kind = RECORD_FIRSTS};
    const struct pool *from = merge->from_pool, *to = merge->to_pool;
    unsigned carried = (from->chain == to->chain ? OWN_WORK | FIRST_SYNC : 0) |
                       (from->aux_chain == to->aux_chain ? AUX_WORK | FIRST_AUX_SYNC : 0);
    struct buffer value = buffer_init(SIZE_MAX);
    if (pool_merge_get_earlier(merge, place, RECORD_NO_KEY, &value) == FOUND_YES) {
        uint8_t reached = (uint8_t)(first_byte(&value) & carried);
        if (pool_merge_get(merge, place, RECORD_NO_KEY, &value) == FOUND_YES)
            reached |= (uint8_t)first_byte(&value);
        pool_merge_put(merge, place, RECORD_NO_KEY, (struct bytes_view){&reached, 1});
    }
    buffer_clear(&value);
}
