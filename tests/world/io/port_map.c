// node/io/net/port_map.h: the world has no routers, and never asks a real one.
#include "node/io/net/port_map.h"

struct net_port_map *net_port_map_new(struct net_loop *loop,
                                      const struct net_port_map_options *options)
{
    (void)loop;
    (void)options;
    return NULL;
}

void net_port_map_stop(struct net_port_map *map)
{
    (void)map;
}

void net_port_map_free(struct net_port_map *map)
{
    (void)map;
}
