// The documents "shares" and "share": the stored shares, newest first, and one share in full.
#include "node/base/team.h"
#include "node/coin/pow/target.h"
#include "node/api/documents/parts.h"
#include "node/view/work/work.h"
#include "node/view/money/payments.h"

#define COUNTED_SHOWN_MAX 50 // listed blocks that paid for a share

#define LINK_HEIGHT_DOC "Height that the share has, or would have, as a link."

// tag may be nullptr.
static struct team team_of(const uint8_t tag[SHARE_NODE_TAG_SIZE])
{
    struct team team;
    return tag != nullptr && team_from_tag(tag, &team) ? team : (struct team){.name = ""};
}

struct team document_share_team(struct sink *sink, const struct hash256 *id)
{
    const struct document_sources *sources = sink->context;
    uint8_t tag[SHARE_NODE_TAG_SIZE];
    return team_of(sink_found(sink, sharechain_share_tag(sources->sharechain, id, tag)) ? tag
                                                                                        : nullptr);
}

static const struct column work_columns[] = {
    INLINE(share_view, payout_script, document_payee_schema),
    INLINE(share_view, aux_script, document_aux_address_schema),
    COLUMN("weight", share_view, weight, DECIMAL, "Work of the share at its grain target."),
};
static const struct schema work_schema = SCHEMA(share_view, work_columns);

static const struct column kind_columns[] = {
    COLUMN("is_link", share_view, is_link, BOOL,
           "True if the share also extends the share-chain as a link."),
    COLUMN("is_detached", share_view, is_detached, BOOL,
           "True if it came more than five blocks after its anchor, or fifty of one minute: no "
           "credit."),
};
static const struct schema kind_schema = SCHEMA(share_view, kind_columns);

struct share_row {
    struct share_view view;
    uint32_t time;
    struct team team;
};

static const struct column row_columns[] = {
    COLUMN("id", share_row, view.id, ID, nullptr),
    INLINE(share_row, view, work_schema),
    COLUMN("link_height", share_row, view.link_height, COUNT, LINK_HEIGHT_DOC),
    COLUMN("credited_height", share_row, view.credited_height, COUNT,
           "Height of the link that credits it; null: none yet.", .null = IF_ZERO),
    INLINE(share_row, view, kind_schema),
    COLUMN("time", share_row, time, TIME,
           "When the work was made; null: the share is no longer stored.", .null = IF_ZERO),
    COLUMN_TEAM(share_row, team.name),
};
static const struct schema row_schema =
    SCHEMA(share_row, row_columns, .name = "ShareRow", .doc = "One share of the share-chain.");

static void put_row(void *context, const struct share_view *view)
{
    struct sink *sink = context;
    const struct document_sources *sources = sink->context;
    struct share share;
    struct hash256 pow;
    bool is_stored =
        sink_found(sink, sharechain_share_stored(sources->sharechain, &view->id, &share, &pow));
    struct share_row row = {*view, is_stored ? share.info.time : 0,
                            team_of(is_stored ? share.info.node_tag : nullptr)};
    SINK_PUT(sink, &row);
}

struct shares_page {
    struct sharechain_counts counts;
    struct share_browse browse;
    struct document_next *next; // set by put_rows
};

static void put_rows(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct shares_page *page = parent;
    sink_found(sink, sharechain_browse(sources->sharechain, &page->browse, put_row, sink,
                                       &page->next->from));
}

static const struct column shares_columns[] = {
    COLUMN("total", shares_page, counts.shares, COUNT, "Valid shares stored here."),
    COLUMN("loose", shares_page, counts.loose, COUNT,
           "Of these, shares that no link has credited yet."),
    LIST("shares", put_rows, row_schema,
         "Loose shares first, then those of each link, the newest first."),
    INLINE_AT(shares_page, next, document_next_schema),
};
static const struct schema shares_schema =
    SCHEMA(shares_page, shares_columns, .name = "SharesPage");

static void put_shares(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    struct script script;
    struct share_browse browse = {
        .from = document_number(call, "from"),
        .count_max = (size_t)document_number(call, "limit"),
    };
    if (document_value(call, "address")->is_given) {
        if (!document_script(sources, call, "address", &script))
            return;
        browse.script = &script;
    }
    struct shares_page page = {.browse = browse, .next = &(struct document_next){}};
    page.counts = sharechain_counts(sources->sharechain);
    SINK_PUT(sink, &page);
}

static const struct api_parameter shares_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("The field `next` of the previous page; 0: the newest.")},
    {PARAMETER_ADDRESS("Only shares that pay this address.")},
};

const struct document shares_document = {
    .route = {.name = "shares",
              .path = "shares",
              .summary = "Shares of the share-chain, the newest first.",
              .doc = "Pages may overlap, because the chain grows.",
              API_PARAMETERS(shares_parameters),
              .schema = &shares_schema},
    .life_ms = 500,
    .put = put_shares,
};

static const struct column header_columns[] = {
    COLUMN("version", header, version, INTEGER, nullptr),
    COLUMN("prev", header, prev, BLOCK_ID, "Hash of the coin block before it."),
    COLUMN("merkle_root", header, merkle_root, BLOCK_ID, nullptr),
    COLUMN("time", header, time, TIME, "Time that the miner put into the header."),
    COLUMN("bits", header, bits, BITS, "Target of the coin."),
    COLUMN("nonce", header, nonce, COUNT, nullptr),
};
static const struct schema header_schema = SCHEMA(header, header_columns);

static const struct column info_columns[] = {
    COLUMN("anchor", share_info, anchor, ID, "Id of the link that the share builds on."),
    COLUMN("link_height", share_info, link_height, COUNT, LINK_HEIGHT_DOC),
    COLUMN("time", share_info, time, TIME, "When the node made the work."),
    COLUMN("link_bits", share_info, link_bits, BITS, "Target of links."),
    COLUMN("grain_shift", share_info, grain_shift, COUNT,
           "Bits by which the miner made its grain target harder."),
    COLUMN("node_tag", share_info, node_tag, HEX,
           "Chosen by the node: zeros, the name of a team, or a proof of its work."),
    COLUMN("body_root", share_info, body_root, ID,
           "Commitment to the shares that it credits as a link."),
    COLUMN("aux", share_info, aux, HEX, "Commitment to merge-mined chains; null: none.",
           .null = UNLESS(share_info, has_aux)),
};
static const struct schema info_schema = SCHEMA(share_info, info_columns);

static const struct column credit_columns[] = {
    COLUMN("height", link_view, height, COUNT, "Height of that link."),
    COLUMN("id", link_view, id, ID, "Id of that link."),
};
static const struct schema credit_schema = SCHEMA(link_view, credit_columns);

// True if the window is on the best chain and contains the link at this height.
static bool holds(const struct document_sources *sources, const struct window_view *window,
                  uint32_t height)
{
    struct link_view there;
    return height <= window->epoch_height && height + window->links_count > window->epoch_height &&
           sharechain_link_at(sources->sharechain, window->epoch_height, &there) &&
           hash_equal(&there.id, &window->epoch);
}

// Whether the next block pays for the credits of the link at this height.
static bool counts_next(const struct document_sources *sources, uint32_t height)
{
    struct window_view window;
    struct view_next_block next = view_next_block(sources->view, COIN_OWN);
    if (height == 0 || !next.has_work || next.is_solo)
        return false;
    struct hash256 epoch = view_epoch(sources->view);
    return sharechain_window(sources->sharechain, &epoch, &window) &&
           holds(sources, &window, height);
}

static const struct column counted_columns[] = {
    COLUMN("id", view_payment, id, BLOCK_ID, "Hash of the block."),
    COLUMN("height", view_payment, height, COUNT, "Height of the block."),
    COLUMN("found_at", view_payment, time_s, TIME, "Time in the header of the block."),
    INLINE(view_payment, maturity, document_maturity_schema),
    COLUMN("amount_sats", view_payment, amount_sats, SATS,
           "What the block paid to the address of the share, for all its work."),
};
static const struct schema counted_schema = SCHEMA(view_payment, counted_columns);

struct share_page {
    struct share_view view;
    struct share share;
    struct hash256 pow;
    struct header header;
    struct link_view credited_by;
    bool is_credited, counts_next, is_block;
    const struct ledger_block *counted_in[COINS_COUNT][COUNTED_SHOWN_MAX]; // the newest first
    size_t counted_in_total[COINS_COUNT];
    bool has_aux;
    struct team team;
    double difficulty;
    struct column_bytes raw;
};

static void find_counted_in(const struct document_sources *sources, enum coin coin,
                            struct share_page *page)
{
    uint32_t height = page->view.credited_height;
    size_t *total = &page->counted_in_total[coin];
    struct window_view window;
    struct ledger_list blocks = ledger_blocks(sources->books->ledger, coin);
    for (size_t i = blocks.count; i > 0 && height > 0; i--) {
        const struct ledger_block *paid = blocks.items[i - 1];
        if (!ledger_is_pool_block(paid) || paid->link_height <= height ||
            !sharechain_share_window(sources->sharechain, &paid->share, &window) ||
            !holds(sources, &window, height))
            continue;
        if (*total < COUNTED_SHOWN_MAX)
            page->counted_in[coin][*total] = paid;
        (*total)++;
    }
}

static void put_counted(struct sink *sink, const struct share_page *page, enum coin coin)
{
    const struct document_sources *sources = sink->context;
    const struct script *script =
        coin == COIN_AUX ? &page->view.aux_script : &page->view.payout_script;
    for (size_t i = 0; i < page->counted_in_total[coin] && i < COUNTED_SHOWN_MAX; i++) {
        struct view_payment row =
            view_block_payment(sources->view, page->counted_in[coin][i], script);
        SINK_PUT(sink, &row);
    }
}

static void put_counted_in(struct sink *sink, const void *page)
{
    put_counted(sink, page, COIN_OWN);
}

static void put_aux_counted_in(struct sink *sink, const void *page)
{
    put_counted(sink, page, COIN_AUX);
}

static void put_outputs(struct sink *sink, const void *parent)
{
    const struct share_page *page = parent;
    document_put_share_outputs(sink, COIN_OWN, &page->view.id);
}

static const struct column share_columns[] = {
    COLUMN("id", share_page, view.id, ID, nullptr),
    COLUMN("block_id", share_page, view.id, BLOCK_ID,
           "The same id as explorers of the coin show it."),
    INLINE(share_page, view, work_schema),
    INLINE(share_page, view, kind_schema),
    NESTED("credited_by", share_page, credited_by, credit_schema,
           "Link that credits the share, itself if it is one; null: none yet.",
           .null = UNLESS(share_page, is_credited)),
    COLUMN("counts_next", share_page, counts_next, BOOL, "True if the next block pays for it."),
    LIST("counted_in", put_counted_in, counted_schema,
         "Blocks that paid for it, the newest first, 50 at most."),
    COLUMN("counted_in_total", share_page, counted_in_total[COIN_OWN], COUNT,
           "Number of all blocks that paid for it."),
    LIST("aux_counted_in", put_aux_counted_in, counted_schema,
         "The same on the auxiliary chain; only for a share with an address there.",
         .omit = UNLESS(share_page, has_aux)),
    COLUMN("aux_counted_in_total", share_page, counted_in_total[COIN_AUX], COUNT,
           "Their number; as `aux_counted_in`.", .omit = UNLESS(share_page, has_aux)),
    COLUMN("time", share_page, share.info.time, TIME, "When the node made the work."),
    COLUMN_TEAM(share_page, team.name),
    COLUMN("is_block", share_page, is_block, BOOL,
           "True if the hash also meets the target of the coin."),
    COLUMN("difficulty", share_page, difficulty, NUMBER, "Difficulty that the hash reached."),
    COLUMN("proof_of_work", share_page, pow, BLOCK_ID,
           "Proof-of-work hash. On SHA-256d chains the same as `block_id`."),
    NESTED("header", share_page, header, header_schema, "Block header of the coin."),
    NESTED("share_info", share_page, share.info, info_schema,
           "What the coinbase commits to (protocol section 4)."),
    COLUMN("value_sats", share_page, share.coinbase_value, SATS,
           "Value of the coinbase: subsidy and fees."),
    COLUMN("extranonce", share_page, share.extranonce, HEX,
           "The 12 bytes of the coinbase that node and miner vary."),
    LIST("outputs", put_outputs, document_output_schema, "Coinbase outputs; null: unknown.",
         .null = IF_UNSET),
    COLUMN("raw", share_page, raw, HEX, "The share as nodes exchange it; null: not stored.",
           .null = IF_UNSET),
};
static const struct schema share_schema = SCHEMA(share_page, share_columns, .name = "Share");

static void put_share(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    struct share_page page = {.has_aux = false};
    struct hash256 id = {};
    document_hash(call, "id", false, &id);
    if (!sharechain_share(sources->sharechain, &id, &page.view) ||
        !document_found(
            call, sharechain_share_stored(sources->sharechain, &id, &page.share, &page.pow))) {
        document_fail(call, 404, "id",
                      "unknown share id: use the wire order, as in the document \"shares\"; shares "
                      "are deleted after two payout windows");
        return;
    }
    uint32_t height = page.view.credited_height;
    page.is_credited =
        height != 0 && sharechain_link_at(sources->sharechain, height, &page.credited_by);
    page.counts_next = counts_next(sources, height);
    page.has_aux = page.view.aux_script.size > 0;
    find_counted_in(sources, COIN_OWN, &page);
    if (page.has_aux)
        find_counted_in(sources, COIN_AUX, &page);
    page.team = team_of(page.share.info.node_tag);

    struct u256 reached = target_of_hash(&page.pow);
    page.header = header_decode(page.share.header);
    page.is_block = target_bits_are_met(&page.pow, page.header.bits);
    page.difficulty = target_to_difficulty(&reached, pow_algorithm(sources->pool->chain->pow));

    struct buffer raw = BUFFER_ON_STACK(SHARE_SIZE_MAX);
    if (document_found(call, sharechain_share_bytes(sources->sharechain, &id, &raw)))
        page.raw = (struct column_bytes){raw.data, raw.size};
    SINK_PUT(sink, &page);
}

static const struct api_parameter share_parameters[] = {
    {"id", API_HASH, .meaning = "Id of the share, as the document shares shows it."},
};

const struct document share_document = {
    .route = {.name = "share",
              .path = "shares/{id}",
              .summary = "One share in full.",
              .doc = "Shares older than two payout windows are not stored.",
              API_PARAMETERS(share_parameters),
              .problems = {404},
              .schema = &share_schema},
    .life_ms = 1000,
    .put = put_share,
};
