// The documents "credits" and "loose": the data from which payouts can be recomputed, and grains
// that no link has credited yet.
#include "node/api/documents/parts.h"
#include "node/base/encoding/hex.h"

// A page of credits ends with the link that reaches one of these limits.
#define PAGE_LINKS_MAX   500
#define PAGE_CREDITS_MAX 5000
#define LOOSE_SHOWN_MAX  50000

struct pool_key {
    const char *name;
    char value[2 * HEADER_SIZE + 1];
};

static const struct column key_columns[] = {
    COLUMN("name", pool_key, name, TEXT, nullptr),
    COLUMN("value", pool_key, value, TEXT, nullptr),
};
static const struct schema key_schema = SCHEMA(pool_key, key_columns, .shape = SCHEMA_PAIR);

static void put_pool_keys(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    struct pool_key_info key;
    struct pool_key row;
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        row.name = key.name;
        if (pool_get(sources->pool, key.name, row.value, sizeof(row.value)))
            SINK_PUT(sink, &row);
    }
    row.name = "pool_id";
    hex_encode(sources->pool->id.bytes, sizeof(sources->pool->id.bytes), row.value);
    SINK_PUT(sink, &row);
}

struct credit_row {
    struct hash256 id; // of a share
    struct column_bytes script;
    struct u256 weight;
};

static const struct column credit_columns[] = {
    COLUMN("script", credit_row, script, HEX, nullptr),
    COLUMN("weight", credit_row, weight, DECIMAL, nullptr),
};
static const struct schema credit_schema =
    SCHEMA(credit_row, credit_columns, .shape = SCHEMA_TUPLE);

static const struct column share_columns[] = {
    COLUMN("id", credit_row, id, ID, nullptr),
    COLUMN("script", credit_row, script, HEX, nullptr),
    COLUMN("weight", credit_row, weight, DECIMAL, nullptr),
};
static const struct schema share_schema = SCHEMA(credit_row, share_columns, .shape = SCHEMA_TUPLE);

// Puts shares and credits into a sink, and counts them.
struct counting_sink {
    struct sink *sink;
    size_t *count;
};

static void put_credit(void *context, const struct script *script, const struct u256 *weight)
{
    const struct counting_sink *list = context;
    struct credit_row row = {.script = {script->bytes, script->size}, .weight = *weight};
    SINK_PUT(list->sink, &row);
    (*list->count)++;
}

static void put_share(void *context, const struct share_view *share)
{
    const struct counting_sink *list = context;
    struct credit_row row = {
        share->id, {share->payout_script.bytes, share->payout_script.size}, share->weight};
    SINK_PUT(list->sink, &row);
    (*list->count)++;
}

struct credited_link {
    struct link_view view;
    struct u256 weight;
    struct column_bytes script;
    uint32_t tip_bits;     // b in docs/protocol/protocol.md, section 8; 0 without the header
    struct pace pace;      // of the tip
    size_t *credits_count; // of the page
};

static void put_included(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct credited_link *link = parent;
    struct counting_sink list = {sink, link->credits_count};
    sink_found(sink,
               sharechain_each_included(sources->sharechain, &link->view.id, put_share, &list));
}

static void put_link_credits(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct credited_link *link = parent;
    struct counting_sink list = {sink, link->credits_count};
    sharechain_link_credits(sources->sharechain, &link->view.id, COIN_OWN, put_credit, &list);
}

static const struct column link_columns[] = {
    COLUMN("height", credited_link, view.height, COUNT, nullptr),
    COLUMN("id", credited_link, view.id, ID, nullptr),
    COLUMN("anchor", credited_link, view.anchor, ID, "Id of the link before it."),
    COLUMN("time", credited_link, view.time, TIME, nullptr),
    COLUMN("tip", credited_link, view.tip, BLOCK_ID, "The coin block that the link builds on."),
    COLUMN("tip_height", credited_link, view.tip_height, INTEGER, nullptr),
    COLUMN("tip_bits", credited_link, tip_bits, BITS, nullptr, .omit = IF_ZERO),
    COLUMN("fast_above", credited_link, pace.fast_above, COUNT,
           "U of the tip's branch, from which its level follows; absent without one.",
           .omit = IF_ZERO),
    COLUMN("link_bits", credited_link, view.link_bits, BITS, nullptr),
    COLUMN("work", credited_link, view.work, DECIMAL, "Of the chain up to this link."),
    COLUMN("weight", credited_link, weight, DECIMAL, "Of the link's own share."),
    COLUMN("is_detached", credited_link, view.is_detached, BOOL, nullptr),
    COLUMN("script", credited_link, script, HEX, "Payout script of the finder."),
    COLUMN("grains", credited_link, view.grains_count, COUNT, nullptr),
    LIST("included", put_included, share_schema, "Shares that it credits besides its own."),
    LIST("credits", put_link_credits, credit_schema, "Credits by payout script."),
};
static const struct schema link_schema = SCHEMA(credited_link, link_columns);

struct credits_page {
    struct link_view tip;
    uint64_t from;
    struct document_next *next; // set by put_links
};

static void put_links(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct credits_page *page = parent;
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    size_t credits_count = 0;
    struct credited_link row = {.credits_count = &credits_count};
    uint64_t height = page->from;
    for (; height <= page->tip.height && height < page->from + PAGE_LINKS_MAX &&
           credits_count < PAGE_CREDITS_MAX &&
           sharechain_link_at(sources->sharechain, (uint32_t)height, &row.view);
         height++) {
        const struct header_node *tip = header_chain_find(headers, &row.view.tip);
        row.tip_bits = tip != nullptr ? header_chain_plain_bits(headers, tip) : 0;
        row.pace = tip != nullptr ? tip->pace : PACE_USUAL;
        row.weight = sharechain_link_weight(sources->sharechain, &row.view.id);
        row.script =
            (struct column_bytes){row.view.payout_script.bytes, row.view.payout_script.size};
        SINK_PUT(sink, &row);
    }
    page->next->from = height <= page->tip.height ? height : 0;
}

static const struct column tip_columns[] = {
    COLUMN("height", link_view, height, COUNT, nullptr),
    COLUMN("id", link_view, id, ID, nullptr),
};
static const struct schema tip_schema = SCHEMA(link_view, tip_columns);

static const struct column credits_columns[] = {
    LIST("pool", put_pool_keys, key_schema, "The keys of the pool file, and pool_id."),
    NESTED("tip", credits_page, tip, tip_schema, "The last link of the last page."),
    LIST("links", put_links, link_schema, "The oldest first."),
    INLINE_AT(credits_page, next, document_next_schema),
};
static const struct schema credits_schema = SCHEMA(credits_page, credits_columns);

static void put_credits(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    uint64_t from = document_number(call, "from");
    struct credits_page page = {.from = from == 0 ? 1 : from, .next = &(struct document_next){}};
    struct link_view link;
    struct hash256 wanted;
    page.tip = sharechain_tip(sources->sharechain);
    if (document_hash(call, "tip", false, &wanted) &&
        (!sharechain_link(sources->sharechain, &wanted, &link) ||
         !sharechain_link_at(sources->sharechain, link.height, &page.tip) ||
         !hash_equal(&page.tip.id, &wanted))) {
        document_fail(call, 409, "tip",
                      "\"tip\" is not on the best chain: start again from the current tip");
        return;
    }
    SINK_PUT(sink, &page);
}

static const struct api_parameter credits_parameters[] = {
    {PARAMETER_FROM("Height of the first link on the page.")},
    {"tip", API_HASH, .meaning = "Id of the last link; it must be on the best chain."},
};

const struct document credits_document = {
    .route = {.name = "credits",
              .summary =
                  "All links of the best chain with their credits, from which payouts can be "
                  "recomputed.",
              API_PARAMETERS(credits_parameters),
              .schema = &credits_schema},
    .put = put_credits,
};

static void put_loose_share(void *context, const struct share_view *share)
{
    const struct counting_sink *list = context;
    if (*list->count < LOOSE_SHOWN_MAX)
        put_share(context, share);
}

static void put_loose_shares(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    size_t count = 0;
    sharechain_each_loose(sources->sharechain, put_loose_share,
                          &(struct counting_sink){sink, &count});
}

struct loose_row {
    size_t count;
    bool is_complete;
};

static const struct column loose_columns[] = {
    LIST("shares", put_loose_shares, share_schema, nullptr),
    COLUMN("count", loose_row, count, COUNT, nullptr),
    COLUMN("is_complete", loose_row, is_complete, BOOL, "False if the list is cut off."),
};
static const struct schema loose_schema = SCHEMA(loose_row, loose_columns);

static void count_share(void *count, const struct share_view *)
{
    (*(size_t *)count)++;
}

static void put_loose(const struct document_sources *sources, struct document_call *,
                      struct sink *sink)
{
    struct loose_row row = {.count = 0};
    sharechain_each_loose(sources->sharechain, count_share, &row.count);
    row.is_complete = row.count <= LOOSE_SHOWN_MAX;
    SINK_PUT(sink, &row);
}

const struct document loose_document = {
    .route = {.name = "loose",
              .summary = "Shares that no link has credited yet.",
              .schema = &loose_schema},
    .put = put_loose,
};
