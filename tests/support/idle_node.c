#include "tests/support/idle_node.h"

#include <assert.h>
#include "node/io/crashes.h"
#include "node/api/documents/table.h"
#include "node/api/metrics/metrics.h"
#include "tests/support/share_maker.h"

static void publish(void *context, const struct event *event)
{
    struct idle_node *node = context;
    books_apply(&node->books, event);
    if (node->metrics != nullptr)
        metrics_apply(node->metrics, event);
}

void idle_node_open(struct idle_node *node)
{
    node->loop = net_loop_new();
    assert(node->loop != nullptr);
    static const struct crashes no_crashes;
    node->core = (struct node_core){.config = node->config,
                                    .crashes = &no_crashes,
                                    .pool = node->pool,
                                    .loop = node->loop,
                                    .log = node->env.log,
                                    .env = &node->env,
                                    .store = node->store,
                                    .sharechain = node->sharechain,
                                    .publish = publish,
                                    .context = node};
    node->books = (struct books){.env = &node->env,
                                 .repair.store = node->store,
                                 .pool = node->pool,
                                 .loop = node->loop,
                                 .store = node->store,
                                 .sharechain = node->sharechain};
    mining_init(&node->mining, &node->core, &node->books);
    node->books.standings = standings_new(&node->env, node->sharechain, node->store); // uncounted
    struct error error;
    bool is_open = books_open(&node->books, &error);
    assert(is_open);
    node->stratum = node->mining.miners.stratum;
    node->upgrade.mining = &node->mining;
    node->view = view_new(&node->mining, &node->upgrade);
    node->http_port = (struct http_port){.config = node->config,
                                         .loop = node->loop,
                                         .log = node->env.log,
                                         .miners = &node->mining.miners};
    node->actions = (struct node_actions){.config = node->config,
                                          .core = &node->core,
                                          .mining = &node->mining,
                                          .upgrade = &node->upgrade,
                                          .sources = &node->sources,
                                          .http_port = &node->http_port};
    idle_node_sources(node);
}

void idle_node_close(struct idle_node *node)
{
    node->metrics = nullptr;
    http_port_close(&node->http_port);
    view_free(node->view);
    mining_close(&node->mining);
    books_close(&node->books);
    sharechain_free(node->sharechain);
    store_close(node->store);
    net_loop_free(node->loop);
    maker_env_clear(&node->env);
}

struct document_sources *idle_node_sources(struct idle_node *node)
{
    node->core.store = node->store;
    node->core.sharechain = node->sharechain;
    node->sources = (struct document_sources){.config = node->config,
                                              .pool = node->pool,
                                              .view = node->view,
                                              .books = &node->books,
                                              .sharechain = node->sharechain,
                                              .store = node->store,
                                              .access = node->access};
    node->actions.access = node->access;
    return &node->sources;
}

enum found report_write(const struct document_sources *sources, struct document_call *call,
                        struct buffer *out)
{
    struct document_progress progress = {.state = nullptr};
    enum found found;
    do
        found = document_attempt(sources, call, &progress, out);
    while (progress.has_steps_left);
    document_progress_clear(&progress);
    return found;
}
