#include "node/io/net/port_map.h"
#include <stdlib.h>
#include <string.h>
#include "node/io/net/lane.h"
#include "node/io/net/router.h"
#include "node/base/memory.h"

#define CHECK_MS 60000
#define TALK_MS  120000 // longer than all time limits of an exchange together

// An exchange with the router, owned by its thread until it is done.
struct talk {
    bool is_removal;
    bool was_mapped;
    // Only verify the mapping. If it is gone, the flag is cleared and the port is mapped again.
    bool is_check;
    char *router_url; // nullptr: search the local network
    struct router router;
    struct router_mapping mapping; // to be added or removed
    bool is_mapped;
    struct net_port_map_failure failure;
};

struct net_port_map {
    struct net_loop *loop;
    struct net_port_map_events events;
    char *router_url;
    uint16_t port;
    uint32_t lease_s;
    int64_t check_ms;
    struct net_lane *talks;
    struct net_timer *timer;
    bool is_talking;
    bool is_mapped;
    bool is_stopping;
    // Of the last mapping, also after its loss, so that the next one gets the same port.
    struct router router;
    struct net_address outside;
    struct error reason; // reported last
    struct mono_time renew_at;
};

static void talk_free(void *data)
{
    struct talk *talk = data;
    free(talk->router_url);
    free(talk);
}

static void talk_run(void *data, struct net_call *)
{
    struct talk *talk = data;
    if (talk->router_url == nullptr && !router_has_route(&talk->failure.reason))
        return;
    if (talk->is_removal) {
        router_unmap(&talk->router, talk->mapping.wanted);
        return;
    }
    bool is_known = talk->was_mapped && router_locate(&talk->router);
    talk->is_check =
        talk->is_check && is_known && router_has_mapping(&talk->router, &talk->mapping.outside);
    talk->is_mapped = talk->is_check;
    if (talk->is_mapped)
        return;
    // A router that has restarted may have another URL. One that the search misses may still work.
    struct router found;
    if (router_find(&found, talk->router_url, &talk->failure))
        talk->router = found;
    else if (!is_known || talk->failure.cause != NET_PORT_MAP_NO_UPNP)
        return;
    talk->is_mapped = router_map(&talk->router, &talk->mapping, &talk->failure);
}

static void retry_later(struct net_port_map *map)
{
    net_timer_start(map->timer, mono_after(net_loop_now(map->loop).mono, map->check_ms));
}

static void on_talk_done(void *context, void *data);

static void begin_talk(struct net_port_map *map, bool is_removal)
{
    struct talk *talk = memory_new(1, sizeof(*talk));
    const struct net_task task = {.run = talk_run,
                                  .done = on_talk_done,
                                  .free_data = talk_free,
                                  .context = map,
                                  .data = talk,
                                  .limit_ms = TALK_MS};
    talk->is_removal = is_removal;
    talk->was_mapped = map->is_mapped;
    talk->is_check = !mono_is_due(map->renew_at, net_loop_now(map->loop));
    talk->router = map->router;
    talk->mapping.outside = map->outside;
    talk->mapping.port = map->port;
    talk->mapping.wanted = map->outside.port != 0 ? map->outside.port : map->port;
    memcpy(talk->mapping.holder, map->router.own_address, sizeof(talk->mapping.holder));
    talk->mapping.lease_s = map->lease_s;
    if (map->router_url != nullptr)
        talk->router_url = memory_copy(map->router_url, strlen(map->router_url) + 1);
    map->is_talking = net_lane_submit(map->talks, &task);
    if (map->is_talking)
        return;
    talk_free(talk);
    retry_later(map);
}

static void receive_mapping(struct net_port_map *map, const struct talk *talk)
{
    bool is_news = !map->is_mapped || !net_address_equal(&map->outside, &talk->mapping.outside);
    uint32_t lease_s = talk->mapping.lease_s > 0 ? talk->mapping.lease_s : NET_PORT_MAP_LEASE_S;
    map->is_mapped = true;
    map->router = talk->router;
    map->outside = talk->mapping.outside;
    error_clear(&map->reason);
    struct mono_time now = net_loop_now(map->loop).mono;
    if (!talk->is_check)
        map->renew_at = mono_after(now, (int64_t)lease_s * 500);
    net_timer_start(map->timer, mono_min(map->renew_at, mono_after(now, map->check_ms)));
    if (is_news)
        map->events.mapped(map->events.context, &map->outside);
}

static void receive_failure(struct net_port_map *map, const struct net_port_map_failure *failure)
{
    bool is_news = map->is_mapped || strcmp(map->reason.text, failure->reason.text) != 0;
    map->is_mapped = false;
    map->reason = failure->reason;
    retry_later(map);
    if (is_news)
        map->events.failed(map->events.context, failure);
}

static void receive_talk(struct net_port_map *map, const struct talk *talk)
{
    if (map->is_stopping && talk->is_mapped) { // the mapping was added while stopping
        map->router = talk->router;
        map->outside = talk->mapping.outside;
        map->is_mapped = true;
        begin_talk(map, true);
    } else if (!map->is_stopping && talk->is_mapped) {
        receive_mapping(map, talk);
    } else if (!map->is_stopping) {
        receive_failure(map, &talk->failure);
    }
}

static void on_talk_done(void *context, void *data)
{
    struct net_port_map *map = context;
    map->is_talking = false;
    if (data != nullptr) {
        receive_talk(map, data);
        talk_free(data);
    } else if (!map->is_stopping) {
        struct net_port_map_failure failure = {.cause = NET_PORT_MAP_NO_UPNP};
        error_set(&failure.reason, "the router does not answer");
        receive_failure(map, &failure);
    }
}

static void on_timer(void *context, struct now)
{
    struct net_port_map *map = context;
    if (!map->is_talking && !map->is_stopping)
        begin_talk(map, false);
}

struct net_port_map *net_port_map_new(struct net_loop *loop,
                                      const struct net_port_map_options *options)
{
    struct net_port_map *map = memory_new(1, sizeof(*map));
    map->loop = loop;
    map->events = options->events;
    map->port = options->port;
    map->lease_s = options->lease_s > 0 ? options->lease_s : NET_PORT_MAP_LEASE_S;
    map->check_ms = options->check_ms > 0 ? options->check_ms : CHECK_MS;
    if (options->router_url != nullptr)
        map->router_url = memory_copy(options->router_url, strlen(options->router_url) + 1);
    map->talks = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    map->timer = net_timer_new(loop, on_timer, map);
    net_timer_start(map->timer, net_loop_now(loop).mono);
    return map;
}

void net_port_map_stop(struct net_port_map *map)
{
    if (map == nullptr || map->is_stopping)
        return;
    map->is_stopping = true;
    net_timer_stop(map->timer);
    if (!map->is_talking && map->is_mapped)
        begin_talk(map, true);
}

void net_port_map_free(struct net_port_map *map)
{
    if (map == nullptr)
        return;
    map->is_stopping = true;
    (void)net_lane_free(map->talks, 0); // a running exchange uses only its own data
    net_timer_free(map->timer);
    free(map->router_url);
    free(map);
}
