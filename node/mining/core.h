// What all parts of mining use. node.c fills it before it makes any of them.
#ifndef SHOAL_NODE_MINING_CORE_H
#define SHOAL_NODE_MINING_CORE_H

#include "node/base/telemetry/log.h"
#include "node/event.h"
#include "node/config/config.h"
#include "node/io/net/loop.h"
#include "sharechain/sharechain.h"

struct crashes;

struct node_core {
    const struct config *config; // a reload changes some keys
    const struct pool *pool;
    // The policy of built-in pools applies (docs/protocol/protocol.md, Built-in pools).
    bool is_built_in;
    uint32_t switch_level; // as in struct node_options
    struct net_loop *loop;
    struct log *log;
    const struct env *env;
    struct store *store;
    struct sharechain *sharechain;
    const struct crashes *crashes;
    void (*publish)(void *context, const struct event *event);
    void *context;

    struct now started; // carried over in a live upgrade
    struct now process_started;
    bool is_stopping;
};

static inline void core_publish(const struct node_core *core, const struct event *event)
{
    core->publish(core->context, event);
}

#endif
