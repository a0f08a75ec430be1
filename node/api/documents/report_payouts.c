// The document "payouts": what the next block pays, and the credits that later blocks pay.
#include <stdlib.h>
#include "node/api/documents/report_parts.h"

// The largest payees are listed; the others are summed up.
#define PAYEES_SHOWN_MAX 2000

// The coinbase of the next block of one coin.
struct next_block {
    enum coin coin;
    int64_t height; // 0: unknown, because the node has no auxiliary daemon
    uint64_t value_sats;
    bool is_solo, is_alone;
    const struct payout_plan *plan; // NULL if the share is detached
    const char *explanation;
};

struct window_payee {
    struct report_payee payee;
    struct u256 weight;
    double part;
    uint64_t expected_sats;
    const struct report_beside *beside;
    bool has_aux;
};

static void put_beside(struct sink *sink, const void *parent)
{
    const struct window_payee *row = parent;
    report_put_beside(sink, row->beside, row->payee.script);
}

static const struct column payee_columns[] = {
    INLINE(window_payee, payee, report_coin_payee_schema),
    COLUMN("weight", window_payee, weight, DECIMAL, "Credits in the window."),
    COLUMN("part", window_payee, part, ESTIMATE,
           "Fraction of all credits in the window, from 0 to 1.", .unit = UNIT_PART,
           .head = "part"),
    COLUMN("expected_sats", window_payee, expected_sats, SATS,
           "Average payout of the next block; 0 while a block pays only its finder.",
           .head = "expected COIN"),
    LIST("beside", put_beside, report_beside_schema,
         "Addresses of the other chain in its shares; only with an auxiliary chain.",
         .omit = UNLESS(window_payee, has_aux)),
};
static const struct schema payee_schema = SCHEMA(window_payee, payee_columns);

struct window_row {
    enum coin coin;
    uint64_t value_sats; // of the block that pays it
    struct window_view view;
    struct report_payees payees;
    struct u256 sum;
    bool is_complete;
};

static void put_payees(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct window_row *window = parent;
    double sum = u256_to_double(&window->sum);
    struct report_beside beside;
    report_beside_init(&beside, sources, window->coin);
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
    report_beside_clear(&beside);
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

// The payout window that ends with this link (E in docs/protocol.md); empty for link 0.
static void put_window(struct sink *sink, const struct hash256 *id, enum coin coin,
                       uint64_t value_sats)
{
    const struct report_sources *sources = sink->context;
    struct window_row row = {.coin = coin, .value_sats = value_sats, .view = {.epoch = *id}};
    sharechain_window(sources->sharechain, id, &row.view);
    report_payees_read(sources, id, coin, &row.payees);
    for (size_t i = 0; i < row.payees.count; i++)
        row.sum = u256_add(&row.sum, &row.payees.items[i].weight);
    row.is_complete = row.payees.count <= PAYEES_SHOWN_MAX;
    SINK_PUT(sink, &row);
    free(row.payees.items);
}

// Explains which payouts are exact and which are drawn by lot.
static const char *explain_branch(const struct next_block *block)
{
    if (block->is_alone)
        return "until this node has synced with a peer, a block pays only the miner that finds it";
    if (block->plan == NULL)
        return "the pool records no work at the moment: a block pays only the miner that finds it";
    if (block->is_solo && block->coin == COIN_AUX)
        return "no work counts for this coin yet: a block pays only the miner that finds it";
    if (block->is_solo)
        return "shared payouts have not started: a block pays only the miner that finds it";
    switch (payout_plan_branch(block->plan)) {
    case PAYOUT_EMPTY:
        return "no recent work counts: a block pays only the miner that finds it";
    case PAYOUT_ALL_EXACT:
        return "every miner is paid exactly for its part of the work";
    case PAYOUT_SAMPLED:
        if (payout_plan_exact(block->plan) == 0)
            return "all payouts are drawn by lot: they are equal, and each miner's chance is its "
                   "part of the work";
        return "the largest miners are paid exactly for their part of the work; the other payouts "
               "are equal and drawn by lot, and each miner's chance is its part of the work";
    case PAYOUT_REST_HIT:
        return "the largest miners are paid by their part of the work; the others together earned "
               "less than one minimum payout, which goes to one of them, drawn by lot";
    case PAYOUT_REST_MISS:
        return "the largest miners share the block by their part of the work; the others together "
               "earned less than one minimum payout and were not drawn this time";
    case PAYOUT_ONE_WINNER:
        return "the block is worth less than the minimum payout: one miner, drawn by lot, receives "
               "all of it";
    }
    return "";
}

struct output_row {
    struct report_payee payee;
    uint64_t amount_sats;
    double part;
};

static const struct column output_columns[] = {
    INLINE(output_row, payee, report_coin_payee_schema),
    COLUMN("amount_sats", output_row, amount_sats, SATS, NULL, .head = "COIN"),
    COLUMN("part", output_row, part, ESTIMATE, "Fraction of the sum of all outputs, from 0 to 1.",
           .unit = UNIT_PART, .head = "part"),
};
const struct schema report_output_schema =
    SCHEMA(output_row, output_columns, .name = "Output", .doc = "One output of a coinbase.");

void report_put_outputs(struct sink *sink, enum coin coin, const struct coinbase_output *outputs,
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

void report_put_share_outputs(struct sink *sink, enum coin coin, const struct hash256 *id)
{
    const struct report_sources *sources = sink->context;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count;
    if (sink_found(sink, sharechain_share_outputs(sources->sharechain, id, coin, outputs, &count)))
        report_put_outputs(sink, coin, outputs, count);
}

static void put_next_outputs(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct next_block *block = parent;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count =
        block->is_solo ? 0 : mint_outputs(sources->work->mint, block->coin, NULL, outputs);
    report_put_outputs(sink, block->coin, outputs, count);
}

// A solo block pays only its finder, so the window pays nothing.
static void put_next_window(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct next_block *block = parent;
    struct hash256 epoch = report_epoch(sources, sources->work->mint);
    put_window(sink, &epoch, block->coin, block->is_solo ? 0 : block->value_sats);
}

static const struct column coinbase_columns[] = {
    COLUMN("value_sats", next_block, value_sats, SATS, "Value of the coinbase: subsidy and fees."),
    COLUMN("is_solo", next_block, is_solo, BOOL,
           "True while a block pays only the miner that finds it."),
    COLUMN("explanation", next_block, explanation, TEXT,
           "How payouts are split or drawn, in one sentence."),
    LIST("outputs", put_next_outputs, report_output_schema,
         "Coinbase outputs as they are drawn now; empty if `is_solo`."),
    NESTED_BY("window", put_next_window, window_schema, "Credits that the next block pays for."),
};
static const struct schema coinbase_schema = SCHEMA(next_block, coinbase_columns);

static const struct column own_block_columns[] = {
    COLUMN("height", next_block, height, COUNT, "Height of the next block."),
    INLINE_SELF(next_block, coinbase_schema),
};
static const struct schema own_block_schema = SCHEMA(next_block, own_block_columns);

static const struct column aux_block_columns[] = {
    COLUMN("height", next_block, height, COUNT,
           "Height of the next block; null: this node has no auxiliary daemon.", .null = IF_ZERO),
    INLINE_SELF(next_block, coinbase_schema),
};
static const struct schema aux_block_schema =
    SCHEMA(next_block, aux_block_columns, .name = "NextBlock",
           .doc = "What the next block of the auxiliary chain pays.");

struct coin_payouts {
    struct next_block block;
    bool has_work;
};

// mint may be NULL.
static struct coin_payouts make_payouts(const struct mint *mint, enum coin coin)
{
    if (mint == NULL)
        return (struct coin_payouts){.block = {.coin = coin}};
    bool is_own = coin == COIN_OWN;
    struct next_block block = {
        .coin = coin,
        .height = is_own ? mint->height : mint->aux_work.height,
        .value_sats = is_own ? mint->coinbase_value : mint->aux_work.value,
        .is_solo = is_own ? mint->is_solo : mint->is_aux_solo,
        .is_alone = mint->is_alone,
        .plan = is_own ? mint->plan : mint->aux_plan,
    };
    block.explanation = explain_branch(&block);
    return (struct coin_payouts){block, true};
}

static void put_upcoming(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct coin_payouts *payouts = parent;
    struct link_view tip;
    sharechain_tip(sources->sharechain, &tip);
    put_window(sink, &tip.id, payouts->block.coin, payouts->block.value_sats);
}

static const struct column aux_columns[] = {
    NESTED("next_block", coin_payouts, block, aux_block_schema, NULL,
           .null = UNLESS(coin_payouts, has_work)),
    NESTED_BY("upcoming", put_upcoming, window_schema, NULL),
};
static const struct schema aux_schema = SCHEMA(coin_payouts, aux_columns);

static void put_aux(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    (void)parent;
    if (sources->pool->aux_chain == NULL)
        return;
    struct coin_payouts row = make_payouts(sources->work->mint, COIN_AUX);
    SINK_PUT(sink, &row);
}

static const struct column payouts_columns[] = {
    NESTED("next_block", coin_payouts, block, own_block_schema,
           "What the next block pays; null: there is no work yet.",
           .null = UNLESS(coin_payouts, has_work)),
    NESTED_BY("upcoming", put_upcoming, window_schema,
              "Credits up to the newest link, which blocks pay for from the sixth block on."),
    NESTED_BY("aux", put_aux, aux_schema,
              "The same for the auxiliary chain; only in pools that have one.", .omit = IF_UNSET),
};
static const struct schema payouts_schema =
    SCHEMA(coin_payouts, payouts_columns, .name = "Payouts");

static void put_payouts(const struct report_sources *sources, struct report_call *call,
                        struct sink *sink)
{
    struct coin_payouts row = make_payouts(sources->work->mint, COIN_OWN);
    (void)call;
    SINK_PUT(sink, &row);
}

const struct report_document report_payouts_document = {
    .route = {.name = "payouts",
              .path = "payouts",
              .summary = "Payouts of the next block, and credits that later blocks pay.",
              .schema = &payouts_schema},
    .life_ms = 250,
    .put = put_payouts,
};
