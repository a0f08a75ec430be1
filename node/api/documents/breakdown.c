// The documents "breakdown" and "evidence": the work behind the payouts of a block.
#include <string.h>
#include "node/api/documents/parts.h"
#include "node/books/payments/breakdowns.h"

#define POOL_TEXT_MAX 16384

struct breakdown_request {
    struct hash256 id;
    bool is_admitted; // the request has passed the rate limit for new tallies
    struct breakdown_tally tally;
    struct breakdown saved;
};

static void clear_request(void *state)
{
    struct breakdown_request *request = state;
    breakdown_tally_clear(&request->tally);
    breakdown_clear(&request->saved);
}

static const struct ledger_block *find_block(const struct document_sources *sources,
                                             const struct hash256 *id)
{
    const struct ledger_block *block = ledger_find(sources->books->ledger, COIN_AUX, id);
    return block != nullptr ? block : ledger_find(sources->books->ledger, COIN_OWN, id);
}

// Reads the saved breakdown, which has only this node's addresses. nullptr if the store has none,
// or the call must wait for the disk.
static const struct breakdown *read_saved(const struct document_sources *sources,
                                          struct document_call *call,
                                          struct breakdown_request *request)
{
    breakdown_clear(&request->saved);
    enum found found = breakdowns_read(sources->store, COIN_OWN, &request->id, &request->saved);
    if (found == FOUND_NO && sources->pool->aux_chain != nullptr)
        found = breakdowns_read(sources->store, COIN_AUX, &request->id, &request->saved);
    return document_found(call, found) ? &request->saved : nullptr;
}

// Returns the state of the request, and finds the block's share. Falls back to the saved breakdown,
// because the ledger of a large pool can drop a block before its links are pruned.
static struct breakdown_request *begin_request(const struct document_sources *sources,
                                               struct document_call *call)
{
    struct breakdown_request *request = document_state(call, sizeof(*request), clear_request);
    if (!hash_is_zero(&request->tally.share))
        return request;
    document_hash(call, "id", true, &request->id);
    const struct ledger_block *block = find_block(sources, &request->id);
    const struct breakdown *saved = block == nullptr ? read_saved(sources, call, request) : nullptr;
    if (block != nullptr)
        request->tally = (struct breakdown_tally){.coin = block->coin, .share = block->share};
    else if (saved != nullptr)
        request->tally = (struct breakdown_tally){.coin = saved->coin, .share = saved->share};
    return request;
}

// Computes the breakdown for all addresses, one step per attempt. nullptr if the share-chain lacks
// the window's links, or if the call needs another attempt or has failed.
static const struct breakdown *make_whole(const struct document_sources *sources,
                                          struct document_call *call,
                                          struct breakdown_request *request)
{
    struct breakdowns *recent = sources->books->breakdowns;
    struct breakdown_tally *tally = &request->tally;
    struct breakdown made;
    if (!breakdown_is_possible(sources->sharechain, &tally->share))
        return nullptr;
    const struct breakdown *known = breakdowns_find(recent, tally->coin, &tally->share);
    if (known != nullptr)
        return known;
    request->is_admitted = request->is_admitted || document_is_private(call) ||
                           breakdowns_admit_visitor(recent, view_now(sources->view).mono);
    if (!request->is_admitted) {
        document_fail(call, 429, nullptr,
                      "visitors have requested the work behind too many blocks: sign in, or try "
                      "again");
        return nullptr;
    }
    enum tally_result result =
        breakdown_tally_step(tally, sources->sharechain, TALLY_STEP_CREDITS, &made);
    if (result != TALLY_LATE && !document_is_private(call))
        breakdowns_charge_visitor(recent, made.lines_count);
    if (result == TALLY_LATE)
        document_found(call, FOUND_LATER);
    else
        document_stepped(call, result != TALLY_STEPPED);
    return result == TALLY_DONE ? breakdowns_add(recent, &made) : nullptr;
}

static void refuse(const struct document_sources *sources, struct document_call *call,
                   const struct breakdown_request *request)
{
    const struct ledger_block *block = find_block(sources, &request->id);
    if (call->status != 200)
        return;
    if (block == nullptr && hash_is_zero(&request->tally.share))
        document_fail(call, 404, "id", "no block of this pool has this hash");
    else if (block != nullptr && block->is_solo)
        document_fail(call, 404, nullptr, "this is a solo block: it pays only its finder");
    else if (hash_is_zero(&request->tally.share))
        document_fail(call, 404, nullptr,
                      "this node has not received the share of this block, so it does not know "
                      "which work the block pays");
    else
        document_fail(call, 404, nullptr,
                      "the links that this block pays have been pruned from this node's "
                      "share-chain, or are from before it joined the pool");
}

struct breakdown_line_row {
    struct view_payee payee;
    struct payout_line line;
    double part;
    const char *outcome;
};

static const struct column credit_columns[] = {
    INLINE(breakdown_line_row, payee, document_coin_payee_schema),
    COLUMN("work", breakdown_line_row, line.work, DECIMAL,
           "Sum of its credits in the window, in hashes."),
};
static const struct schema credit_schema = SCHEMA(breakdown_line_row, credit_columns);

static const struct column line_columns[] = {
    INLINE_SELF(breakdown_line_row, credit_schema),
    COLUMN("part", breakdown_line_row, part, ESTIMATE, "Its part of all work in the window.",
           .unit = UNIT_PART, .head = "part"),
    COLUMN("due_sats", breakdown_line_row, line.due_sats, SATS,
           "That part of the block's value, rounded down.", .head = "due COIN"),
    COLUMN("amount_sats", breakdown_line_row, line.paid_sats, SATS, "Its output; 0 without one.",
           .head = "paid COIN"),
    COLUMN("outcome", breakdown_line_row, outcome, TEXT,
           "exact: paid without a draw; otherwise the result of the draw.",
           .words = "exact drawn not_drawn"),
    COLUMN("chance", breakdown_line_row, line.chance, ESTIMATE,
           "Its chance of an output before the draw; 1 if exact."),
};
static const struct schema line_schema =
    SCHEMA(breakdown_line_row, line_columns, .name = "BreakdownLine");

struct breakdown_page {
    struct hash256 id;
    struct breakdown of;
    struct document_page page;
    bool is_aux, is_whole, has_window;
    // Only for the document "evidence"
    const char *pool_file;
    struct column_bytes share;
    int64_t last_slow_height;
};

static struct breakdown_page make_page(const struct document_call *call,
                                       const struct breakdown_request *request,
                                       const struct breakdown *breakdown)
{
    return (struct breakdown_page){.id = request->id,
                                   .of = *breakdown,
                                   .page = document_page(call, breakdown->lines_count),
                                   .is_aux = breakdown->coin == COIN_AUX,
                                   .is_whole = breakdown != &request->saved,
                                   .has_window = breakdown->scripts_count > 0};
}

static void put_lines(struct sink *sink, const void *parent)
{
    static const char *const outcomes[PAYOUT_OUTCOMES_COUNT] = {
        [PAYOUT_NOT_DRAWN] = "not_drawn", [PAYOUT_DRAWN] = "drawn", [PAYOUT_EXACT] = "exact"};
    const struct breakdown_page *page = parent;
    for (size_t i = page->page.begin; i < page->page.end; i++) {
        const struct payout_line *line = &page->of.lines[i];
        struct breakdown_line_row row = {
            .payee = {page->of.coin, &line->script},
            .line = *line,
            .part = u256_to_double(&line->work) / u256_to_double(&page->of.work),
            .outcome = outcomes[line->outcome],
        };
        SINK_PUT(sink, &row);
    }
}

static const struct column window_columns[] = {
    COLUMN("links", breakdown, links_count, COUNT, "Links in the window."),
    COLUMN("first_link", breakdown, first_link, COUNT, "Height of the oldest one."),
    COLUMN("last_link", breakdown, last_link, COUNT, "Height of the newest one."),
    COLUMN("since", breakdown, first_time, TIME, "Time of the oldest one."),
    COLUMN("until", breakdown, last_time, TIME, "Time of the newest one."),
    COLUMN("work", breakdown, work, DECIMAL, "All credits for the block's coin, in hashes."),
    COLUMN("addresses", breakdown, scripts_count, COUNT, "Addresses with credits."),
    COLUMN("exact", breakdown, exact_count, COUNT, "Those that are paid without a draw."),
    COLUMN("drawn", breakdown, drawn_count, COUNT, "Those that have won the draw."),
};
static const struct schema window_schema =
    SCHEMA(breakdown, window_columns, .name = "BreakdownWindow");

static const struct column head_columns[] = {
    COLUMN("id", breakdown_page, id, BLOCK_ID, nullptr),
    COLUMN("is_aux", breakdown_page, is_aux, BOOL, "True for a block of the auxiliary chain."),
    COLUMN("height", breakdown_page, of.height, COUNT, nullptr),
    NESTED("window", breakdown_page, of, window_schema,
           "The work that the block pays; null: it pays only its finder.",
           .null = UNLESS(breakdown_page, has_window)),
    COLUMN("total", breakdown_page, of.lines_count, COUNT, "Entries of the list on all pages."),
    COLUMN_NEXT(breakdown_page, page.next),
};
static const struct schema head_schema = SCHEMA(breakdown_page, head_columns);

static const struct column breakdown_columns[] = {
    INLINE_SELF(breakdown_page, head_schema),
    COLUMN("value_sats", breakdown_page, of.value_sats, SATS,
           "Value of the coinbase: subsidy and fees."),
    NESTED("finder", breakdown_page, of.finder, document_payee_schema, "The miner that found it."),
    COLUMN("is_whole", breakdown_page, is_whole, BOOL,
           "False if the list has only this node's own addresses, as after the links are pruned."),
    LIST("payees", put_lines, line_schema, "The most work first."),
};
static const struct schema breakdown_schema =
    SCHEMA(breakdown_page, breakdown_columns, .name = "Breakdown");

static void put_breakdown(const struct document_sources *sources, struct document_call *call,
                          struct sink *sink)
{
    struct breakdown_request *request = begin_request(sources, call);
    bool wants_own = strcmp(document_value(call, "payees")->text, "own") == 0;
    const struct breakdown *breakdown = wants_own ? nullptr : make_whole(sources, call, request);
    if (breakdown == nullptr && call->status == 200)
        breakdown = read_saved(sources, call, request);
    if (breakdown != nullptr) {
        struct breakdown_page page = make_page(call, request, breakdown);
        SINK_PUT(sink, &page);
    } else if (wants_own) {
        document_fail(call, 404, nullptr,
                      "this node has saved no figures of its own for this block");
    } else {
        refuse(sources, call, request);
    }
}

static const struct api_parameter breakdown_parameters[] = {
    {"id", API_HASH, .meaning = "Hash of the block, as explorers show it."},
    {PARAMETER_LIMIT(500, 500)},
    {PARAMETER_SKIPPED},
    {"payees", API_WORD, .words = "all own",
     .meaning = "own: only this node's addresses, which it saves soon after the block."},
};

const struct document breakdown_document = {
    .route = {.name = "breakdown",
              .path = "blocks/{id}/breakdown",
              .summary = "The work, due amount and payout of each address in a block's window.",
              .doc = "All visitors together can request about one new block a second.",
              API_PARAMETERS(breakdown_parameters),
              .problems = {404},
              .schema = &breakdown_schema},
    .life_ms = 1000,
    .put = put_breakdown,
};

static const struct column evidence_columns[] = {
    INLINE_SELF(breakdown_page, head_schema),
    COLUMN("pool_file", breakdown_page, pool_file, TEXT, "The pool's rules, without its secret."),
    COLUMN("share", breakdown_page, share, HEX, "The share that is the block."),
    COLUMN("last_slow_height", breakdown_page, last_slow_height, COUNT,
           "Height of the last ten-minute block of Bitcoin Cash; null: blocks are not fast.",
           .null = IF_ZERO),
    LIST("credits", put_lines, credit_schema, "The most work first."),
};
static const struct schema evidence_schema =
    SCHEMA(breakdown_page, evidence_columns, .name = "Evidence");

static void put_evidence(const struct document_sources *sources, struct document_call *call,
                         struct sink *sink)
{
    struct breakdown_request *request = begin_request(sources, call);
    const struct breakdown *whole = make_whole(sources, call, request);
    struct share_view view;
    struct buffer share = BUFFER_ON_STACK(SHARE_SIZE_MAX);
    if (whole == nullptr || !sharechain_share(sources->sharechain, &whole->share, &view) ||
        !document_found(call, sharechain_share_bytes(sources->sharechain, &whole->share, &share))) {
        refuse(sources, call, request);
        return;
    }
    struct buffer pool_file = buffer_init(POOL_TEXT_MAX);
    pool_write_text(sources->pool, &pool_file);
    write_u8(&pool_file, '\0');
    struct breakdown_page page = make_page(call, request, whole);
    page.pool_file = (const char *)pool_file.data;
    page.share = (struct column_bytes){share.data, share.size};
    page.last_slow_height = view.pace.fast_above;
    SINK_PUT(sink, &page);
    buffer_clear(&pool_file);
}

static const struct api_parameter evidence_parameters[] = {
    {"id", API_HASH, .meaning = "Hash of the block, as explorers show it."},
    {PARAMETER_LIMIT(2000, 2000)},
    {PARAMETER_SKIPPED},
};

const struct document evidence_document = {
    .route = {.name = "evidence",
              .path = "blocks/{id}/evidence",
              .role = API_VIEWER,
              .summary = "What shoal-check-payout needs to recompute the payouts of a block.",
              .doc = "The script needs the credits of all pages, which `shoal evidence` joins.",
              API_PARAMETERS(evidence_parameters),
              .problems = {404},
              .schema = &evidence_schema},
    .life_ms = 1000,
    .put = put_evidence,
};
