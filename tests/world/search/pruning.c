#include "tests/world/search/pruning.h"
#include "tests/world/search/hashing.h"

// protocol.md, "History": with these values, a node keeps 656 links and those of 24 levels. It
// prunes 64 links at a time.
#define HORIZON       8
#define WINDOW_LEVELS 8

// The steps of the event.
#define CREDIT_END     (MINUTE / STAGE_STEP_MS) // the store then has the time to save all
#define VISIT_BEGIN    (PRUNING_ABSENCE_MS / STAGE_STEP_MS + 1)
#define VISIT_END      (VISIT_BEGIN + 20)
#define PAYMENT_STEP   (VISIT_END + (EPOCH_LEVELS + 1) * BLOCK_STEPS)
#define BLOCK_STEPS    4 // between further blocks of other pools
#define LINKS_PER_STEP 2

// The event adds the first newcomers of its story.
enum { VISITOR, REGULAR };

void pruning_shorten_history(struct pool *pool)
{
    pool->horizon = HORIZON;
    pool->window_blocks = WINDOW_LEVELS;
    pool->link_spacing = 1; // the easiest target stays in force
}

static void find_links(struct stage *stage, struct rig *rig)
{
    uint32_t block_bits = chain_bits(coin_daemon_chain(stage->networks[stage->coins - 1]));
    if (!rig_is_connected(rig))
        assert_true(rig_connect(rig));
    for (int i = 0; i < LINKS_PER_STEP; i++) {
        world_until(stage->world, rig_has_job(rig), SECOND);
        const struct rig_share share = rig_find_bits(rig, stage->pool.easiest_bits, block_bits);
        assert_string_equal(rig_send(rig, &share), "accepted");
    }
}

static void find_payment(struct stage *stage, const struct device *absent)
{
    const struct coin_daemon *network = stage->networks[COIN_OWN];
    hashing_find_block(stage, &stage->devices[0]);
    const struct coin_block block = coin_daemon_tip(network);
    assert_true(coin_daemon_paid(network, block.height, rig_address(absent->rig)) > 0);
    assert_true(coin_daemon_paid(network, block.height, rig_address(stage->newcomers[VISITOR])) >
                block.value_sats / 2);
    stage->pruned_link = stage->finds[stage->finds_count - 1].share.id;
}

void pruning_step(struct stage *stage, struct site *site, const struct plan_event *event)
{
    int64_t step = (stage_now(stage) - stage->plan->age_ms - event->at_ms) / STAGE_STEP_MS;
    struct device *absent = stage_get_device(stage, site, event->part);
    if (step < CREDIT_END && step % BLOCK_STEPS == 0)
        hashing_find_link(stage, absent);
    if (step < VISIT_BEGIN)
        return;
    // A node that has lost its only peer would give the visitor solo jobs. So would a site, until a
    // new block.
    if (step == VISIT_BEGIN) {
        stage_renew_first_node(stage, &stage->sites[0]);
        coin_daemon_mine(stage->networks[COIN_OWN], 1);
        world_advance(stage->world, SECOND);
    }
    if (step == VISIT_BEGIN || step == VISIT_END)
        stage_add_newcomer(stage);
    if (step == VISIT_END)
        rig_disconnect(stage->newcomers[VISITOR]);
    if (step == PAYMENT_STEP)
        find_payment(stage, absent);
    if (step < VISIT_END || step > PAYMENT_STEP)
        find_links(stage, stage->newcomers[step < VISIT_END ? VISITOR : REGULAR]);
    // A link that follows six blocks without one would earn nothing.
    else if (step % BLOCK_STEPS == 1)
        hashing_find_link(stage, &stage->devices[0]);
    if (step >= VISIT_END && step % BLOCK_STEPS == 0)
        coin_daemon_mine(stage->networks[COIN_OWN], 1);
}

void pruning_end(struct stage *stage, struct site *site, const struct plan_event *)
{
    rig_disconnect(stage->newcomers[REGULAR]);
    for (const struct site *at = stage->sites; at < stage->sites + stage->sites_count; at++)
        assert_false(stage_has_link(at, stage->pruned_link));
    stage->outdated_site = site;
}
