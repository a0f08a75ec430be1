// The document "payouts": what the next block pays, and the credits that later blocks pay.
#include <stdlib.h>
#include "node/api/documents/parts.h"
#include "node/view/work/work.h"

// The largest payees are listed; the others are summed up.
#define PAYEES_SHOWN_MAX 2000

struct window_payee {
    struct view_payee payee;
    struct u256 weight;
    double part;
    uint64_t expected_sats;
    const struct view_beside *beside;
    bool has_aux;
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
    LIST("beside", put_beside, document_beside_schema,
         "Addresses of the other chain in its shares; only with an auxiliary chain.",
         .omit = UNLESS(window_payee, has_aux)),
};
static const struct schema payee_schema = SCHEMA(window_payee, payee_columns);

struct window_row {
    enum coin coin;
    uint64_t value_sats; // of the block that pays it
    struct window_view view;
    struct view_payees payees;
    struct u256 sum;
    bool is_complete;
};

static void put_payees(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct window_row *window = parent;
    double sum = u256_to_double(&window->sum);
    struct view_beside beside;
    view_beside_init(&beside, sources->view, window->coin);
    for (size_t i = 0; i < window->payees.count && i < PAYEES_SHOWN_MAX; i++) {
        const struct payout_weight *payee = &window->payees.items[i];
        double part = sum > 0 ? u256_to_double(&payee->weight) / sum : 0;
        struct window_payee row = {
            .payee = {window->coin, &payee->script},
            .weight = payee->weight,
            .part = part,
            .expected_sats = (uint64_t)(part * (double)window->value_sats),
            .beside = &beside,
            .has_aux = sources->pool->aux_chain != NULL,
        };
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
           "False if `payees` lists only the largest 2000."),
    LIST("payees", put_payees, payee_schema, "Payout scripts with credits, the largest first."),
};
static const struct schema window_schema =
    SCHEMA(window_row, window_columns, .name = "Window", .doc = "Credits that a block pays for.");

// The payout window that ends with this link (E in docs/protocol/protocol.md); empty for link 0.
static void put_window(struct sink *sink, const struct hash256 *id, enum coin coin,
                       uint64_t value_sats)
{
    const struct document_sources *sources = sink->context;
    struct window_row row = {.coin = coin, .value_sats = value_sats, .view = {.epoch = *id}};
    sharechain_window(sources->sharechain, id, &row.view);
    view_payees_read(sources->view, id, coin, &row.payees);
    for (size_t i = 0; i < row.payees.count; i++)
        row.sum = u256_add(&row.sum, &row.payees.items[i].weight);
    row.is_complete = row.payees.count <= PAYEES_SHOWN_MAX;
    SINK_PUT(sink, &row);
    free(row.payees.items);
}

struct output_row {
    struct view_payee payee;
    uint64_t amount_sats;
    double part;
};

static const struct column output_columns[] = {
    INLINE(output_row, payee, document_coin_payee_schema),
    COLUMN("amount_sats", output_row, amount_sats, SATS, NULL, .head = "COIN"),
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
    const struct view_next_block *block = parent;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = block->is_solo ? 0 : mint_outputs(block->mint, block->coin, NULL, outputs);
    document_put_outputs(sink, block->coin, outputs, count);
}

// A solo block pays only its finder, so the window pays nothing.
static void put_next_window(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct view_next_block *block = parent;
    struct hash256 epoch = view_epoch(sources->view);
    put_window(sink, &epoch, block->coin, block->is_solo ? 0 : block->value_sats);
}

static const struct column coinbase_columns[] = {
    COLUMN("value_sats", view_next_block, value_sats, SATS,
           "Value of the coinbase: subsidy and fees."),
    COLUMN("is_solo", view_next_block, is_solo, BOOL,
           "True while a block pays only the miner that finds it."),
    COLUMN("explanation", view_next_block, explanation, TEXT,
           "How payouts are split or drawn, in one sentence."),
    LIST("outputs", put_next_outputs, document_output_schema,
         "Coinbase outputs as they are drawn now; empty if `is_solo`."),
    NESTED_BY("window", put_next_window, window_schema, "Credits that the next block pays for."),
};
static const struct schema coinbase_schema = SCHEMA(view_next_block, coinbase_columns);

static const struct column own_block_columns[] = {
    COLUMN("height", view_next_block, height, COUNT, "Height of the next block."),
    INLINE_SELF(view_next_block, coinbase_schema),
};
static const struct schema own_block_schema = SCHEMA(view_next_block, own_block_columns);

static const struct column aux_block_columns[] = {
    COLUMN("height", view_next_block, height, COUNT,
           "Height of the next block; null: this node has no auxiliary daemon.", .null = IF_ZERO),
    INLINE_SELF(view_next_block, coinbase_schema),
};
static const struct schema aux_block_schema =
    SCHEMA(view_next_block, aux_block_columns, .name = "NextBlock",
           .doc = "What the next block of the auxiliary chain pays.");

static void put_upcoming(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct view_next_block *block = parent;
    struct link_view tip;
    sharechain_tip(sources->sharechain, &tip);
    put_window(sink, &tip.id, block->coin, block->value_sats);
}

static const struct column aux_columns[] = {
    GROUP("next_block", view_next_block, aux_block_schema, NULL,
          .null = UNLESS(view_next_block, has_work)),
    NESTED_BY("upcoming", put_upcoming, window_schema, NULL),
};
static const struct schema aux_schema = SCHEMA(view_next_block, aux_columns);

static void put_aux(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    (void)parent;
    if (sources->pool->aux_chain == NULL)
        return;
    struct view_next_block row = view_next_block(sources->view, COIN_AUX);
    SINK_PUT(sink, &row);
}

static const struct column payouts_columns[] = {
    GROUP("next_block", view_next_block, own_block_schema,
          "What the next block pays; null: there is no work yet.",
          .null = UNLESS(view_next_block, has_work)),
    NESTED_BY("upcoming", put_upcoming, window_schema,
              "Credits up to the newest link, which blocks pay for after six blocks, or sixty of "
              "one minute."),
    NESTED_BY("aux", put_aux, aux_schema,
              "The same for the auxiliary chain; only in pools that have one.", .omit = IF_UNSET),
};
static const struct schema payouts_schema =
    SCHEMA(view_next_block, payouts_columns, .name = "Payouts");

static void put_payouts(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    struct view_next_block row = view_next_block(sources->view, COIN_OWN);
    (void)call;
    SINK_PUT(sink, &row);
}

const struct document payouts_document = {
    .route = {.name = "payouts",
              .path = "payouts",
              .summary = "Payouts of the next block, and credits that later blocks pay.",
              .schema = &payouts_schema},
    .life_ms = 250,
    .put = put_payouts,
};
