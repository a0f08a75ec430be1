// The documents "links" and "link": the best chain, newest link first, and one link with the grains
// that it includes and credits.
#include "node/api/documents/parts.h"

struct link_row {
    struct link_view view;
    struct u256 weight;
    bool is_found_block;
};

static const struct column link_columns[] = {
    COLUMN("height", link_row, view.height, COUNT, "Height in the share-chain."),
    COLUMN("id", link_row, view.id, ID, nullptr),
    COLUMN("time", link_row, view.time, TIME, nullptr),
    INLINE(link_row, view.payout_script, document_payee_schema, .doc = DOCUMENT_FINDER_DOC),
    COLUMN("grains", link_row, view.grains_count, COUNT,
           "Shares that the link credits besides its own."),
    COLUMN("weight", link_row, weight, DECIMAL, "Weight of the link's own share."),
    COLUMN("credits", link_row, view.credits, DECIMAL, "Sum of the credits that the link gives."),
    COLUMN("tip_height", link_row, view.tip_height, INTEGER,
           "Height of the coin block that the link builds on."),
    COLUMN("is_detached", link_row, view.is_detached, BOOL,
           "True if its own share came too late after its anchor to earn credit."),
    COLUMN("is_found_block", link_row, is_found_block, BOOL,
           "True if it is also a coin block that a miner of this node found."),
};
static const struct schema link_schema = SCHEMA(link_row, link_columns);

static struct link_row make_link(const struct document_sources *sources,
                                 const struct link_view *view)
{
    const struct ledger_block *block = ledger_find(sources->books->ledger, COIN_OWN, &view->id);
    return (struct link_row){*view, sharechain_link_weight(sources->sharechain, &view->id),
                             block != nullptr && block_is_found_here(block)};
}

struct links_page {
    uint32_t first, last; // heights, descending; `last` is no longer on the page
    uint32_t next;
};

static void put_page_links(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct links_page *page = parent;
    struct link_view view;
    for (uint32_t height = page->first;
         height > page->last && sharechain_link_at(sources->sharechain, height, &view); height--) {
        struct link_row row = make_link(sources, &view);
        SINK_PUT(sink, &row);
    }
}

static const struct column links_columns[] = {
    LIST("links", put_page_links, link_schema, "Links of the best chain, the newest first."),
    COLUMN_NEXT(links_page, next),
};
static const struct schema links_schema = SCHEMA(links_page, links_columns, .name = "Links");

static void put_links(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    uint64_t from = document_number(call, "from"), limit = document_number(call, "limit");
    uint32_t tip = sharechain_tip_height(sources->sharechain);
    struct links_page page = {.first = from == 0 || from > tip ? tip : (uint32_t)from};
    page.last = page.first > limit ? page.first - (uint32_t)limit : 0;
    page.next = page.last >= sharechain_root_height(sources->sharechain) ? page.last : 0;
    SINK_PUT(sink, &page);
}

static const struct api_parameter links_parameters[] = {
    {PARAMETER_LIMIT(500, 60)},
    {PARAMETER_FROM("Height of the first link on the page; 0: the newest.")},
};

const struct document links_document = {
    .route = {.name = "links",
              .path = "links",
              .summary = "Links of the best chain, the newest first.",
              API_PARAMETERS(links_parameters),
              .schema = &links_schema},
    .life_ms = 250,
    .put = put_links,
};

struct link_page {
    struct link_row link;
    bool is_on_best_chain;
    struct team team;
};

struct grain_row {
    struct share_view view;
    struct team team;
};

static const struct column grain_columns[] = {
    COLUMN("id", grain_row, view.id, ID, "Id of the share."),
    INLINE(grain_row, view.payout_script, document_payee_schema,
           .doc = "Payout address of the share; null: its script has none."),
    COLUMN("weight", grain_row, view.weight, DECIMAL, "Weight of the share."),
    COLUMN_TEAM(grain_row, team.name),
};
static const struct schema grain_schema = SCHEMA(grain_row, grain_columns);

static void put_grain(void *context, const struct share_view *view)
{
    struct sink *sink = context;
    struct grain_row row = {*view, document_share_team(sink, &view->id)};
    SINK_PUT(sink, &row);
}

static void put_grains(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct link_page *page = parent;
    sink_found(sink,
               sharechain_each_included(sources->sharechain, &page->link.view.id, put_grain, sink));
}

static const struct column credit_columns[] = {
    INLINE(payout_weight, script, document_payee_schema),
    COLUMN("weight", payout_weight, weight, DECIMAL, "Work credited to this script."),
};
static const struct schema credit_schema = SCHEMA(payout_weight, credit_columns);

static void put_credit(void *sink, const struct script *script, const struct u256 *weight)
{
    struct payout_weight row = {.script = *script, .weight = *weight};
    SINK_PUT(sink, &row);
}

static void put_credits(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct link_page *page = parent;
    sharechain_link_credits(sources->sharechain, &page->link.view.id, COIN_OWN, put_credit, sink);
}

static const struct column link_page_columns[] = {
    INLINE(link_page, link, link_schema),
    COLUMN("anchor", link_page, link.view.anchor, ID, "Id of the link before it."),
    COLUMN("work", link_page, link.view.work, DECIMAL,
           "Cumulative work of the chain up to this link."),
    COLUMN("tip", link_page, link.view.tip, BLOCK_ID,
           "Hash of the coin block that the link builds on."),
    COLUMN("is_on_best_chain", link_page, is_on_best_chain, BOOL,
           "False if another branch has more work."),
    COLUMN_TEAM(link_page, team.name),
    LIST("included", put_grains, grain_schema, "Shares that the link credits besides its own."),
    LIST("credited", put_credits, credit_schema, "Credits that the link gives, by payout script."),
};
static const struct schema link_page_schema = SCHEMA(link_page, link_page_columns, .name = "Link");

static void put_link(const struct document_sources *sources, struct document_call *call,
                     struct sink *sink)
{
    struct hash256 id = {};
    struct link_view link, there;
    document_hash(call, "id", false, &id);
    if (!sharechain_link(sources->sharechain, &id, &link) || link.height == 0) {
        document_fail(call, 404, "id",
                      "unknown link id: use the wire order, as in the document \"links\"");
        return;
    }
    struct link_page page = {
        .link = make_link(sources, &link),
        .is_on_best_chain = sharechain_link_at(sources->sharechain, link.height, &there) &&
                            hash_equal(&there.id, &link.id),
        .team = document_share_team(sink, &id),
    };
    SINK_PUT(sink, &page);
}

static const struct api_parameter link_parameters[] = {
    {"id", API_HASH, .meaning = "Id of the link, as the document links shows it."},
};

const struct document link_document = {
    .route = {.name = "link",
              .path = "links/{id}",
              .summary = "One link with the shares that it credits.",
              API_PARAMETERS(link_parameters),
              .problems = {404},
              .schema = &link_page_schema},
    .life_ms = 1000,
    .put = put_link,
};
