#include "tests/support/idle_node.h"

#include <assert.h>
#include <stdlib.h>
#include "node/books/standings/standings.h"
#include "tests/support/share_maker.h"

void idle_node_open(struct node *node)
{
    struct stratum_config config = stratum_config_default(node->pool->chain);
    struct stratum_events events;
    node->log = node->env.log;
    node->loop = net_loop_new();
    assert(node->loop != NULL);
    node_join(node);
    work_open(&node->work);
    node->miners.sockets = map_new(&node->env);
    node->miner_book = miners_open_book(&node->miners);
    node->work_days = work_days_new(&node->env, node->store);
    node->payout_book = payout_book_new(node->sharechain, node->store);
    node->aux_book = aux_book_new(&node->env, node->sharechain, &node->aux_paid);
    assert(node->miner_book != NULL && node->work_days != NULL && node->payout_book != NULL &&
           node->aux_book != NULL);
    node->standings = standings_new(&node->env, node->sharechain, node->store);
    miners_fill_events(&node->miners, &events);
    node->stratum = stratum_new(&node->env, &events, &config);
    node->miners.stratum = node->stratum;
    node->feeds = miners_open_feeds(&node->miners);
    node->miners.feeds = node->feeds;
    assert(node->standings != NULL && node->stratum != NULL && node->feeds != NULL);
    node_join(node);
}

void idle_node_close(struct node *node)
{
    daemons_close(&node->daemons);
    daemons_close(&node->aux_daemons);
    miners_close(&node->miners);
    merged_close(&node->merged);
    work_close(&node->work);
    miner_book_free(node->miner_book, net_loop_now(node->loop));
    work_days_free(node->work_days);
    payout_book_free(node->payout_book);
    aux_book_free(node->aux_book);
    aux_paid_clear(&node->aux_paid);
    standings_free(node->standings);
    sharechain_free(node->sharechain);
    store_close(node->store);
    net_loop_free(node->loop);
    free(node->blocks.items);
    free(node->aux_blocks.items);
    maker_env_clear(&node->env);
}

struct report_sources *idle_node_sources(struct node *node)
{
    node_join(node);
    return &node->sources;
}
