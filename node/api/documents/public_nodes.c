// The document "public_nodes": the nodes at which a miner without a node of its own can mine.
#include "node/api/documents/parts.h"
#include "node/view/node/network.h"

static const struct column node_columns[] = {
    COLUMN("url", view_public_node, url, TEXT, "Pool URL for a miner; Stratum V1 without TLS."),
    COLUMN("is_own", view_public_node, is_own, BOOL, "True for this node."),
    COLUMN("is_confirmed", view_public_node, is_confirmed, BOOL,
           "False if only its signed record names the address, and no connection has shown it."),
};
static const struct schema node_schema = SCHEMA(view_public_node, node_columns);

struct public_nodes_page {
    struct view_public_nodes list;
    bool is_hidden;
};

static void put_nodes(struct sink *sink, const void *parent)
{
    const struct public_nodes_page *page = parent;
    for (size_t i = 0; i < page->list.count && !page->is_hidden; i++)
        SINK_PUT(sink, &page->list.items[i]);
}

static const struct column page_columns[] = {
    LIST("nodes", put_nodes, node_schema,
         "This node, then up to ten others, one of each network. Up to three unconfirmed ones "
         "come last."),
    COLUMN("is_hidden", public_nodes_page, is_hidden, BOOL,
           "True, with an empty list, for a request without a role in a private pool."),
};
static const struct schema page_schema =
    SCHEMA(public_nodes_page, page_columns, .name = "PublicNodes");

static void put_public_nodes(const struct document_sources *sources, struct document_call *call,
                             struct sink *sink)
{
    struct public_nodes_page page;
    view_public_nodes(sources->view, document_may_see_address(sources, call), &page.list);
    page.is_hidden = page.list.is_private_pool && !document_is_private(call);
    SINK_PUT(sink, &page);
}

const struct document public_nodes_document = {
    .route = {.name = "public_nodes",
              .path = "public-nodes",
              .summary = "Nodes that serve the miners of others (`stratum-public`).",
              .doc = "Such a node could credit the work to itself. The field `credited` of the "
                     "miner's address at another node shows whether it does.",
              .schema = &page_schema},
    .life_ms = 1000,
    .has_private_part = true,
    .put = put_public_nodes,
};
