// Hosts that form BitTorrent's mainline DHT (tests/support/mainline_model.h). A tenth of them lie,
// a quarter are dead, and a third of the honest ones have ids that are not valid by BEP 42.
#ifndef SHOAL_TESTS_SIM_MAINLINE_NET_H
#define SHOAL_TESTS_SIM_MAINLINE_NET_H

#include "tests/sim/sim.h"
#include "tests/support/mainline_model.h"

#define MAINLINE_NET_BOOTSTRAP 4 // the first one is dead

struct mainline_host {
    struct mainline_model *model;
    struct model_node *node;
    struct host *host;
};

struct mainline_net {
    struct env env;
    struct mainline_model model;
    struct mainline_host *hosts;
    struct endpoint bootstrap[MAINLINE_NET_BOOTSTRAP];
};

// Adds and starts `count` hosts. Use mainline_model_aim to set the keys that the liars attack.
void mainline_net_init(struct mainline_net *net, struct sim *sim, size_t count);
void mainline_net_clear(struct mainline_net *net);

#endif
