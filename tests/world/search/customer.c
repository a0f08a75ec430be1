#include "tests/world/search/customer.h"
#include "tests/world/document.h"

void customer_begin(struct stage *stage, struct site *, const struct plan_event *)
{
    stage_add_customer(stage);
    stage->customer.next_ms = stage_now(stage) + CUSTOMER_LINK_MS;
}

static enum fee_duty duty_of(struct json_value job)
{
    bool is_aux_solo = false;
    if (!json_is_present(job))
        return FEE_UNKNOWN;
    if (json_is_present(value_at(job, "aux.height")))
        is_aux_solo = truth_at(job, "aux.is_solo");
    return truth_at(job, "is_solo") || is_aux_solo ? FEE_WAIVED : FEE_DUE;
}

static void find_link(struct stage *stage, const struct site *site)
{
    struct customer *customer = &stage->customer;
    struct json_value job = json_get(shoal_ask(site->node, "status"), "job");
    world_advance(stage->world, 0); // a job that is under way arrives
    if (!rig_has_job(customer->rig) || rig_job(customer->rig)->bits == FOREIGN_POOL_BITS)
        return;
    struct customer_link link = {
        .at_ms = stage_now(stage), .started_ms = site->started_ms, .duty = duty_of(job)};
    const struct rig_share share =
        rig_find_bits(customer->rig, stage->pool.easiest_bits,
                      chain_bits(coin_daemon_chain(stage->networks[stage->coins - 1])));
    (void)rig_send(customer->rig, &share);
    if (!shoal_is_running(site->node))
        return;
    struct json_value payee = json_get(
        shoal_ask(site->node, "{\"command\":\"link\",\"id\":\"%s\"}", share.id), "address");
    if (!json_is_present(payee))
        return;
    link.is_fee = json_text_equals(payee, rig_address(customer->operator));
    assert_true(customer->links_count < STAGE_CUSTOMER_LINKS_MAX);
    customer->links[customer->links_count++] = link;
}

void customer_step(struct stage *stage, struct site *site, const struct plan_event *)
{
    struct customer *customer = &stage->customer;
    if (stage_now(stage) >= customer->next_ms) {
        customer->next_ms += CUSTOMER_LINK_MS;
        if (shoal_is_running(site->node))
            find_link(stage, site);
        rig_disconnect(customer->rig);
    } else if (!rig_is_connected(customer->rig)) {
        rig_dial(customer->rig);
    }
}

void customer_end(struct stage *stage, struct site *, const struct plan_event *)
{
    rig_disconnect(stage->customer.rig);
}
