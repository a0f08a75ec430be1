// A small mainline DHT in a world: honest nodes of tests/support/mainline_model.h, each on a host
// of its own. The hosts are named "dht0", "dht1" and so on.
#ifndef SHOAL_TESTS_WORLD_ACTORS_MAINLINE_DHT_H
#define SHOAL_TESTS_WORLD_ACTORS_MAINLINE_DHT_H

#include "tests/world/world.h"

#define MAINLINE_DHT_NODES 10
#define MAINLINE_DHT_NODE  "dht0:6881" // a value for rendezvous-node

struct mainline_dht;

struct mainline_dht *mainline_dht_new(struct world *world);
// Adds a node on the host of this name, at most four times.
void mainline_dht_add(struct mainline_dht *dht, const char *name, uint16_t port);
// From now on, `count` of its nodes return invented addresses for every key.
void mainline_dht_invent_peers(struct mainline_dht *dht, size_t count);
// Datagrams that the node on this host has received; all nodes together if `name` is nullptr.
uint64_t mainline_dht_received(const struct mainline_dht *dht, const char *name);

#endif
