#include "tests/sim/mainline_net.h"

#include <stdlib.h>
#include "node/base/memory.h"

static void answer(void *context, const struct endpoint *from, const uint8_t *data, size_t size,
                   struct now now)
{
    const struct mainline_host *at = context;
    const struct model_arrival arrival = {*from, {data, size}, now.mono};
    uint8_t bytes[MODEL_ANSWER_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    if (mainline_model_answer(at->model, at->node, &arrival, &out))
        host_send(at->host, from, bytes, out.size);
}

static struct mono_time never(const void *)
{
    return MONO_NEVER;
}

static const struct engine engine = {.datagram = answer, .next_deadline = never};

static enum model_role role_of(size_t index)
{
    static const enum model_role liars[] = {MODEL_SPY, MODEL_FORGER, MODEL_DROPPER, MODEL_BLOATER};
    if (index % 10 == 9)
        return liars[index / 10 % 4];
    return index % 4 == 0 ? MODEL_DEAD : MODEL_HONEST;
}

void mainline_net_init(struct mainline_net *net, struct sim *sim, size_t count)
{
    net->env = (struct env){random_fill, &sim->random, sim->log};
    net->hosts = memory_new(count, sizeof net->hosts[0]);
    mainline_model_init(&net->model, &net->env, count);
    for (size_t i = 0; i < count; i++) {
        struct host *host = sim_add_host(sim, &(struct host_options){.port = 6881});
        enum model_role role = role_of(i);
        // Liars that keep their place have valid ids, which makes them look their best.
        bool is_valid = role > MODEL_DEAD || i % 3 != 0;
        net->hosts[i] = (struct mainline_host){
            &net->model, mainline_model_add(&net->model, &host->endpoint, role, is_valid), host};
        if (i < MAINLINE_NET_BOOTSTRAP)
            net->bootstrap[i] = host->endpoint;
        host_start(host, &engine, &net->hosts[i]);
    }
    mainline_model_aim(&net->model, nullptr, 0);
}

void mainline_net_clear(struct mainline_net *net)
{
    mainline_model_clear(&net->model);
    free(net->hosts);
}
