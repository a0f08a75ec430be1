#include "tests/world/search/stranger.h"
#include "tests/world/document.h"
#include "tests/world/search/hashing.h"

#define NAME "stranger"

void stranger_begin(struct stage *stage, struct site *site, const struct plan_event *event)
{
    struct stranger *stranger = &stage->stranger;
    struct coin_daemon *own = stage_add_daemon(stage, NAME, COIN_OWN);
    stranger->aux_daemon = stage_add_daemon(stage, NAME, COIN_AUX);
    coin_daemon_mine(own, 1); // a fresh tip
    coin_daemon_connect(stranger->aux_daemon, stage->networks[COIN_AUX]);
    stranger->victim = stage_get_device(stage, site, event->part);
    stranger->node = shoal_new(stage->world, NAME, &stage->pool);
    // A public pool needs a seed. Nothing listens at this one.
    shoal_configure(stranger->node,
                    "daemon = %s\naux-daemon = %s\nrendezvous = 0\nstratum-difficulty-min = 1e-9%s",
                    coin_daemon_url(own), coin_daemon_url(stranger->aux_daemon),
                    stage->plan->pool == PLAN_PUBLIC ? "\nfirst-node =\nseed = 127.0.0.1:9" : "");
    shoal_start(stranger->node);
    stranger->rig =
        rig_new(stranger->node, &(struct rig_options){.name = NAME,
                                                      .address = rig_address(stranger->victim->rig),
                                                      .host = NAME,
                                                      .password = "solo"});
}

void stranger_step(struct stage *stage, struct site *, const struct plan_event *)
{
    struct stranger *stranger = &stage->stranger;
    const struct coin_daemon *network = stage->networks[COIN_AUX];
    int64_t height = 0;
    if (stranger->block != nullptr || hashing_is_paused(stage, COIN_AUX))
        return;
    if (!rig_is_connected(stranger->rig))
        rig_dial(stranger->rig);
    (void)json_to_i64(value_at(shoal_ask(stranger->node, "status"), "job.aux.height"), &height);
    world_advance(stage->world, 0); // a job that is under way arrives
    if (!rig_has_job(stranger->rig) || height != coin_daemon_height(network) + 1)
        return;
    const struct rig_share share =
        rig_find_bits(stranger->rig, chain_bits(coin_daemon_chain(network)), 0);
    (void)rig_send(stranger->rig, &share);
    const struct block_entry *tip = chain_tip(coin_daemon_chain(network));
    if (coin_daemon_paid_by(network, tip, rig_aux_address(stranger->rig)) > 0)
        stranger->block = tip;
}

void stranger_end(struct stage *stage, struct site *, const struct plan_event *)
{
    rig_disconnect(stage->stranger.rig);
    shoal_kill(stage->stranger.node);
    coin_daemon_stop(stage->stranger.aux_daemon);
}
