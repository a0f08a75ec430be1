#include "tests/world/actors/mainline_dht.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/udp.h"
#include "tests/support/mainline_model.h"

#define NODES_MAX (MAINLINE_DHT_NODES + 4)

struct dht_host {
    struct mainline_model *model;
    struct model_node *node;
    const char *name;
    struct net_loop *loop;
    struct net_udp *udp;
};

struct mainline_dht {
    struct world *world;
    struct mainline_model model;
    struct dht_host hosts[NODES_MAX];
};

static void on_datagram(void *context, const struct net_address *from, const uint8_t *data,
                        size_t size)
{
    const struct dht_host *host = context;
    uint8_t bytes[MODEL_ANSWER_MAX];
    const struct model_arrival arrival = {.from = {.address = from->ip, .port = from->port},
                                          .bytes = {data, size},
                                          .at = net_loop_now(host->loop).mono};
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    if (mainline_model_answer(host->model, host->node, &arrival, &out))
        net_udp_send(host->udp, from, out.data, out.size);
}

static void end(void *context)
{
    struct mainline_dht *dht = context;
    for (size_t i = 0; i < dht->model.count; i++)
        net_udp_close(dht->hosts[i].udp);
    mainline_model_clear(&dht->model);
    free(dht);
}

struct mainline_dht *mainline_dht_new(struct world *world)
{
    struct mainline_dht *dht = memory_new(1, sizeof(*dht));
    dht->world = world;
    mainline_model_init(&dht->model, world_env(world), NODES_MAX);
    world_at_end(world, end, dht);
    for (size_t i = 0; i < MAINLINE_DHT_NODES; i++)
        mainline_dht_add(dht, world_text(world, "dht%zu", i), 6881);
    return dht;
}

void mainline_dht_add(struct mainline_dht *dht, const char *name, uint16_t port)
{
    struct error error;
    struct host *machine = world_host(dht->world, name);
    struct endpoint endpoint = {.port = port};
    assert_in_range(dht->model.count, 0, NODES_MAX - 1);
    assert_true(ip_parse(host_ip(machine), &endpoint.address));
    struct dht_host *host = &dht->hosts[dht->model.count];
    *host = (struct dht_host){.model = &dht->model, .name = name, .loop = host_loop(machine)};
    host->node = mainline_model_add(&dht->model, &endpoint, MODEL_HONEST, true);
    host->udp = net_udp_open(host->loop, world_text(dht->world, "0.0.0.0:%u", (unsigned)port),
                             on_datagram, host, &error);
    assert_non_null(host->udp);
    mainline_model_aim(&dht->model, nullptr, 0);
}

void mainline_dht_invent_peers(struct mainline_dht *dht, size_t count)
{
    for (size_t i = 0; i < count; i++)
        dht->hosts[MAINLINE_DHT_NODES - 1 - i].node->role = MODEL_FORGER;
}

uint64_t mainline_dht_received(const struct mainline_dht *dht, const char *name)
{
    uint64_t count = 0;
    for (size_t i = 0; i < dht->model.count; i++) {
        if (name == nullptr || strcmp(name, dht->hosts[i].name) == 0)
            count += net_udp_stats(dht->hosts[i].udp).received;
    }
    return count;
}
