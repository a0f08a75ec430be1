// The document "payouts": what the next block pays, and the credits that later blocks pay.
#include <stdlib.h>
#include "node/api/documents/parts.h"
#include "node/view/work/work.h"

// Without pages, only the largest payees are listed.
#define PAYEES_SHOWN_MAX 2000
#define PAGE_MAX         100 // each payee of a page is looked up in the whole upcoming window

struct window_row {
    const struct coin_payouts *of;
    uint64_t value_sats; // of the block that pays it
    struct window_view view;
    struct view_payees payees;
    struct u256 sum;
    bool is_complete;
};

struct coin_payouts {
    struct view_next_block block;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t outputs_count;
    struct window_row next, upcoming;
    size_t from, end; // the requested indices of each list
    bool is_paged, lists_outputs;
    const struct document_call *call;
};

struct window_payee {
    struct view_payee payee;
    struct u256 weight;
    double part, upcoming_part;
    uint64_t expected_sats, amount_sats;
    const struct view_beside *beside;
    bool has_aux, is_paged;
};

static void put_beside(struct sink *sink, const void *parent)
{
    const struct window_payee *row = parent;
    document_put_beside(sink, row->beside, row->payee.script);
}

static const struct column payee_columns[] = {
    INLINE(window_payee, payee, document_coin_payee_schema),
    COLUMN("weight", window_payee, weight, DECIMAL, "Credits in the window."),
    COLUMN("part", window_payee, part, ESTIMATE,
           "Fraction of all credits in the window, from 0 to 1.", .unit = UNIT_PART,
           .head = "part"),
    COLUMN("expected_sats", window_payee, expected_sats, SATS,
           "Average payout of the next block; 0 while a block pays only its finder.",
           .head = "expected COIN"),
    COLUMN("amount_sats", window_payee, amount_sats, SATS,
           "Its output in the next block; 0: none. Only with `limit`.",
           .omit = UNLESS(window_payee, is_paged)),
    COLUMN("upcoming_part", window_payee, upcoming_part, ESTIMATE,
           "Its `part` in `upcoming`. Only with `limit`.", .unit = UNIT_PART,
           .omit = UNLESS(window_payee, is_paged)),
    LIST("beside", put_beside, document_beside_schema,
         "Addresses of the other chain in its shares; only with an auxiliary chain.",
         .omit = UNLESS(window_payee, has_aux)),
};
static const struct schema payee_schema = SCHEMA(window_payee, payee_columns);

static double part_of(const struct window_row *window, const struct payout_weight *payee)
{
    double sum = u256_to_double(&window->sum);
    return sum > 0 ? u256_to_double(&payee->weight) / sum : 0;
}

// The pages of the lists hold different payees, so a client cannot join them itself.
static void join_lists(struct window_payee *row, const struct coin_payouts *of)
{
    for (size_t i = 0; i < of->outputs_count; i++) {
        if (script_equal(&of->outputs[i].script, row->payee.script))
            row->amount_sats = of->outputs[i].amount;
    }
    for (size_t i = 0; i < of->upcoming.payees.count && row->upcoming_part == 0; i++) {
        if (script_equal(&of->upcoming.payees.items[i].script, row->payee.script))
            row->upcoming_part = part_of(&of->upcoming, &of->upcoming.payees.items[i]);
    }
}

static void put_payees(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct window_row *window = parent;
    const struct coin_payouts *of = window->of;
    struct view_beside beside;
    view_beside_init(&beside, sources->view, of->block.coin);
    for (size_t i = of->from; i < window->payees.count && i < of->end; i++) {
        const struct payout_weight *payee = &window->payees.items[i];
        double part = part_of(window, payee);
        struct window_payee row = {
            .payee = {of->block.coin, &payee->script},
            .weight = payee->weight,
            .part = part,
            .expected_sats = (uint64_t)(part * (double)window->value_sats),
            .beside = &beside,
            .has_aux = sources->pool->aux_chain != nullptr,
            .is_paged = of->is_paged,
        };
        if (of->is_paged)
            join_lists(&row, of);
        SINK_PUT(sink, &row);
    }
    view_beside_clear(&beside);
}

static const struct column window_columns[] = {
    COLUMN("link_height", window_row, view.epoch_height, COUNT,
           "Height of the newest link in the window."),
    COLUMN("link", window_row, view.epoch, ID, "Id of that link."),
    COLUMN("links", window_row, view.links_count, COUNT, "Links in the window."),
    COLUMN("sum", window_row, sum, DECIMAL, "All credits in the window."),
    COLUMN("payees_count", window_row, payees.count, COUNT,
           "Payout scripts with credits in the window."),
    COLUMN("is_complete", window_row, is_complete, BOOL,
           "False if `payees` lists only one page, or the largest 2000."),
    LIST("payees", put_payees, payee_schema, "Payout scripts with credits, the largest first."),
};
static const struct schema window_schema =
    SCHEMA(window_row, window_columns, .name = "Window", .doc = "Credits that a block pays for.");

// The payout window that ends with this link (E in docs/protocol/protocol.md); empty for link 0.
static struct window_row read_window(const struct document_sources *sources,
                                     const struct coin_payouts *of, struct hash256 id)
{
    struct window_row row = {.of = of, .value_sats = of->block.value_sats, .view = {.epoch = id}};
    sharechain_window(sources->sharechain, &id, &row.view);
    view_payees_read(sources->view, &id, of->block.coin, &row.payees);
    for (size_t i = 0; i < row.payees.count; i++)
        row.sum = u256_add(&row.sum, &row.payees.items[i].weight);
    row.is_complete = of->from == 0 && row.payees.count <= of->end;
    return row;
}

struct output_row {
    struct view_payee payee;
    uint64_t amount_sats;
    double part;
};

static const struct column output_columns[] = {
    INLINE(output_row, payee, document_coin_payee_schema),
    COLUMN("amount_sats", output_row, amount_sats, SATS, nullptr, .head = "COIN"),
    COLUMN("part", output_row, part, ESTIMATE, "Fraction of the sum of all outputs, from 0 to 1.",
           .unit = UNIT_PART, .head = "part"),
};
const struct schema document_output_schema =
    SCHEMA(output_row, output_columns, .name = "Output", .doc = "One output of a coinbase.");

void document_put_outputs(struct sink *sink, enum coin coin, const struct coinbase_output *outputs,
                          size_t count)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < count; i++)
        sum += outputs[i].amount;
    for (size_t i = 0; i < count; i++) {
        uint64_t amount = outputs[i].amount;
        struct output_row row = {
            {coin, &outputs[i].script}, amount, sum == 0 ? 0 : (double)amount / (double)sum};
        SINK_PUT(sink, &row);
    }
}

void document_put_share_outputs(struct sink *sink, enum coin coin, const struct hash256 *id)
{
    const struct document_sources *sources = sink->context;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count;
    if (sink_found(sink, sharechain_share_outputs(sources->sharechain, id, coin, outputs, &count)))
        document_put_outputs(sink, coin, outputs, count);
}

static void put_next_outputs(struct sink *sink, const void *parent)
{
    const struct coin_payouts *of = parent;
    document_put_outputs(sink, of->block.coin, of->outputs, of->outputs_count);
}

static const struct column coinbase_columns[] = {
    COLUMN("value_sats", coin_payouts, block.value_sats, SATS,
           "Value of the coinbase: subsidy and fees."),
    COLUMN("is_solo", coin_payouts, block.is_solo, BOOL,
           "True while a block pays only the miner that finds it."),
    COLUMN("explanation", coin_payouts, block.explanation, TEXT,
           "How payouts are split or drawn, in one sentence."),
    LIST("outputs", put_next_outputs, document_output_schema,
         "Coinbase outputs as they are drawn now; empty if `is_solo`. Missing with `limit`.",
         .omit = UNLESS(coin_payouts, lists_outputs)),
    NESTED("window", coin_payouts, next, window_schema, "Credits that the next block pays for."),
};
static const struct schema coinbase_schema = SCHEMA(coin_payouts, coinbase_columns);

static const struct column own_block_columns[] = {
    COLUMN("height", coin_payouts, block.height, COUNT, "Height of the next block."),
    INLINE_SELF(coin_payouts, coinbase_schema),
};
static const struct schema own_block_schema = SCHEMA(coin_payouts, own_block_columns);

static const struct column aux_block_columns[] = {
    COLUMN("height", coin_payouts, block.height, COUNT,
           "Height of the next block; null: this node has no auxiliary daemon.", .null = IF_ZERO),
    INLINE_SELF(coin_payouts, coinbase_schema),
};
static const struct schema aux_block_schema =
    SCHEMA(coin_payouts, aux_block_columns, .name = "NextBlock",
           .doc = "What the next block of the auxiliary chain pays.");

static const struct column aux_columns[] = {
    GROUP("next_block", coin_payouts, aux_block_schema, nullptr,
          .null = UNLESS(coin_payouts, block.has_work)),
    NESTED("upcoming", coin_payouts, upcoming, window_schema, nullptr),
};
static const struct schema aux_schema = SCHEMA(coin_payouts, aux_columns);

static void put_coin(const struct document_sources *sources, const struct document_call *call,
                     struct sink *sink, enum coin coin)
{
    size_t limit = (size_t)document_number(call, "limit");
    struct coin_payouts row = {
        .block = view_next_block(sources->view, coin),
        .from = (size_t)document_number(call, coin == COIN_AUX ? "aux_from" : "from"),
        .is_paged = limit > 0,
        .lists_outputs = limit == 0,
        .call = call};
    struct link_view tip = sharechain_tip(sources->sharechain);
    row.end = row.from + (row.is_paged ? limit : PAYEES_SHOWN_MAX);
    row.upcoming = read_window(sources, &row, tip.id);
    if (row.block.has_work)
        row.next = read_window(sources, &row, view_epoch(sources->view));
    if (row.block.has_work && !row.block.is_solo)
        row.outputs_count = mint_outputs(row.block.mint, coin, nullptr, row.outputs);
    else
        row.next.value_sats = 0; // a solo block pays only its finder
    SINK_PUT(sink, &row);
    free(row.next.payees.items);
    free(row.upcoming.payees.items);
}

static void put_aux(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    if (sources->pool->aux_chain != nullptr)
        put_coin(sources, ((const struct coin_payouts *)parent)->call, sink, COIN_AUX);
}

static const struct column payouts_columns[] = {
    GROUP("next_block", coin_payouts, own_block_schema,
          "What the next block pays; null: there is no work yet.",
          .null = UNLESS(coin_payouts, block.has_work)),
    NESTED("upcoming", coin_payouts, upcoming, window_schema,
           "Credits up to the newest link, which blocks pay for after six blocks, or sixty of "
           "one minute."),
    NESTED_BY("aux", put_aux, aux_schema,
              "The same for the auxiliary chain; only in pools that have one.", .omit = IF_UNSET),
};
static const struct schema payouts_schema =
    SCHEMA(coin_payouts, payouts_columns, .name = "Payouts");

static void put_payouts(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    put_coin(sources, call, sink, COIN_OWN);
}

static const struct api_parameter payouts_parameters[] = {
    {"limit", API_NUMBER, .max = PAGE_MAX, .meaning = "Payees on a page; 0: no pages."},
    {PARAMETER_SKIPPED},
    {"aux_from", API_NUMBER, .max = API_NUMBER_MAX, .meaning = "The same for the auxiliary chain."},
};

const struct document payouts_document = {
    .route = {.name = "payouts",
              .path = "payouts",
              .summary = "Payouts of the next block, and credits that later blocks pay.",
              API_PARAMETERS(payouts_parameters),
              .schema = &payouts_schema},
    .life_ms = 250,
    .put = put_payouts,
};
