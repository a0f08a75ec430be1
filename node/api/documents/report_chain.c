// The documents "payouts", "credits" and "loose": upcoming payouts, the data to recompute them, and
// grains that no link has credited yet.
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/api/documents/report_parts.h"

// The largest payees are listed; the others are summed up.
#define PAYEES_SHOWN_MAX 2000
// A page of credits ends with the link that reaches one of these limits.
#define PAGE_LINKS_MAX   500
#define PAGE_CREDITS_MAX 5000
#define LOOSE_SHOWN_MAX  50000

static void add_payee(void *context, const struct script *script, const struct u256 *weight)
{
    struct report_payees *payees = context;
    payees->items =
        memory_grow(payees->items, payees->count, &payees->capacity, sizeof(*payees->items));
    payees->items[payees->count++] = (struct payout_weight){*script, *weight};
}

// Most work first, then by script: the order in which payouts are computed.
static int compare_payees(const void *a, const void *b)
{
    const struct payout_weight *left = a, *right = b;
    int order = u256_compare(&right->weight, &left->weight);
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

// The coinbase of the next block of one coin.
struct next_block {
    enum coin coin;
    int64_t height; // 0: unknown, because the node has no auxiliary daemon
    uint64_t value_sats;
    bool is_solo;
    const struct payout_plan *plan; // NULL if the share is detached
};

static struct next_block next_block(const struct mint *mint, enum coin coin)
{
    if (coin == COIN_OWN)
        return (struct next_block){coin, mint->height, mint->coinbase_value, mint->is_solo,
                                   mint->plan};
    return (struct next_block){coin, mint->aux_work.height, mint->aux_work.value, mint->is_aux_solo,
                               mint->aux_plan};
}

void report_payees_read(const struct report_sources *sources, const struct hash256 *epoch,
                        enum coin coin, struct report_payees *payees)
{
    *payees = (struct report_payees){0};
    sharechain_window_weights(sources->sharechain, epoch, coin, add_payee, payees);
    if (payees->count > 0)
        qsort(payees->items, payees->count, sizeof(payees->items[0]), compare_payees);
}

static void write_payees(const struct report_sources *sources, const struct report_payees *payees,
                         const struct next_block *block, struct json_writer *writer)
{
    struct u256 total = u256_from_u64(0);
    for (size_t i = 0; i < payees->count; i++)
        total = u256_add(&total, &payees->items[i].weight);
    double sum = u256_to_double(&total);
    struct report_beside beside;
    report_beside_init(&beside, sources, block->coin);
    report_write_u256(writer, "sum", &total);
    json_write_u64(writer, "payees_count", payees->count);
    json_write_bool(writer, "is_complete", payees->count <= PAYEES_SHOWN_MAX);
    json_begin_array(writer, "payees");
    for (size_t i = 0; i < payees->count && i < PAYEES_SHOWN_MAX; i++) {
        double part = sum > 0 ? u256_to_double(&payees->items[i].weight) / sum : 0;
        json_begin_object(writer, NULL);
        report_write_payee_of(writer, sources, block->coin, &payees->items[i].script);
        report_write_u256(writer, "weight", &payees->items[i].weight);
        json_write_estimate(writer, "part", part);
        report_write_sats(writer, "expected_sats", (uint64_t)(part * (double)block->value_sats));
        report_write_beside(writer, sources, &beside, &payees->items[i].script);
        json_end_object(writer);
    }
    json_end_array(writer);
    report_beside_clear(&beside);
}

// The payout window that ends with this link (E in docs/protocol.md); empty for link 0. The amounts
// are parts of the block's value.
static void write_window(const struct report_sources *sources, const struct hash256 *id,
                         const char *name, const struct next_block *block,
                         struct json_writer *writer)
{
    struct window_view window = {.epoch = *id};
    struct report_payees payees;
    sharechain_window(sources->sharechain, id, &window);
    report_payees_read(sources, id, block->coin, &payees);
    json_begin_object(writer, name);
    json_write_u64(writer, "link_height", window.epoch_height);
    report_write_id(writer, "link", &window.epoch);
    json_write_u64(writer, "links", window.links_count);
    write_payees(sources, &payees, block, writer);
    json_end_object(writer);
    free(payees.items);
}

// Explains which payouts are exact and which are drawn by lot.
static const char *explain_branch(const struct next_block *block)
{
    if (block->plan == NULL)
        return "until the pool's next link, a block pays only the miner that finds it";
    if (block->is_solo && block->coin == COIN_AUX)
        return "no work with an auxiliary address counts yet: a block pays only the miner that "
               "finds it";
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

void report_write_outputs(const struct report_sources *sources, enum coin coin,
                          const struct coinbase_output *outputs, size_t count,
                          struct json_writer *writer)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < count; i++)
        sum += outputs[i].amount;
    json_begin_array(writer, "outputs");
    for (size_t i = 0; i < count; i++) {
        uint64_t amount = outputs[i].amount;
        json_begin_object(writer, NULL);
        report_write_payee_of(writer, sources, coin, &outputs[i].script);
        report_write_sats(writer, "amount_sats", amount);
        json_write_estimate(writer, "part", sum == 0 ? 0 : (double)amount / (double)sum);
        json_end_object(writer);
    }
    json_end_array(writer);
}

// The last link with height(tip) <= height(prev) - 6 (docs/protocol.md, section 8).
struct hash256 report_epoch(const struct report_sources *sources, const struct mint *mint)
{
    struct link_view link;
    bool is_found = sharechain_link(sources->sharechain, &mint->info.anchor, &link);
    while (is_found && link.height > 0 &&
           link.tip_height > mint->height - 1 - REPORT_EPOCH_BLOCKS) {
        struct hash256 anchor = link.anchor;
        is_found = sharechain_link(sources->sharechain, &anchor, &link);
    }
    return is_found ? link.id : sources->pool->id;
}

static void write_next_block(const struct report_sources *sources, const struct next_block *block,
                             struct json_writer *writer)
{
    struct hash256 epoch = report_epoch(sources, sources->work->mint);
    // A solo block pays only its finder, so the window pays nothing.
    struct next_block shared = *block;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count =
        block->is_solo ? 0 : mint_outputs(sources->work->mint, block->coin, NULL, outputs);
    shared.value_sats = block->is_solo ? 0 : block->value_sats;
    json_begin_object(writer, "next_block");
    report_write_nonzero(writer, "height", (uint64_t)block->height);
    report_write_sats(writer, "value_sats", block->value_sats);
    json_write_bool(writer, "is_solo", block->is_solo);
    json_write_text(writer, "explanation", explain_branch(block));
    report_write_outputs(sources, block->coin, outputs, count, writer);
    write_window(sources, &epoch, "window", &shared, writer);
    json_end_object(writer);
}

// Members "next_block" and "upcoming" of one coin.
static void write_payouts(const struct report_sources *sources, enum coin coin,
                          struct json_writer *writer)
{
    struct next_block block = {.coin = coin};
    struct link_view tip;
    if (sources->work->mint == NULL) {
        json_write_null(writer, "next_block");
    } else {
        block = next_block(sources->work->mint, coin);
        write_next_block(sources, &block, writer);
    }
    sharechain_tip(sources->sharechain, &tip);
    write_window(sources, &tip.id, "upcoming", &block, writer);
}

static void report_payouts(const struct report_sources *sources, struct report_call *call,
                           struct json_writer *writer)
{
    (void)call;
    write_payouts(sources, COIN_OWN, writer);
    if (sources->pool->aux_chain == NULL)
        return;
    json_begin_object(writer, "aux");
    write_payouts(sources, COIN_AUX, writer);
    json_end_object(writer);
}

const struct report_document report_payouts_document = {
    .route = {.name = "payouts",
              .path = "payouts",
              .summary = "Payouts of the next block, and credits that later blocks pay."},
    .life_ms = 250,
    .write = report_payouts,
};

static void write_pool_keys(const struct report_sources *sources, struct json_writer *writer)
{
    struct pool_key_info key;
    json_begin_object(writer, "pool");
    for (size_t i = 0; pool_key_row(i, &key); i++) {
        char value[2 * HEADER_SIZE + 1];
        if (pool_get(sources->pool, key.name, value, sizeof(value)))
            json_write_text(writer, key.name, value);
    }
    report_write_id(writer, "pool_id", &sources->pool->id);
    json_end_object(writer);
}

struct credits_page {
    struct json_writer *writer;
    size_t credits;
};

static void write_credit(void *context, const struct script *script, const struct u256 *weight)
{
    struct credits_page *page = context;
    json_begin_array(page->writer, NULL);
    json_write_hex(page->writer, NULL, script->bytes, script->size);
    report_write_u256(page->writer, NULL, weight);
    json_end_array(page->writer);
    page->credits++;
}

// As [id, script, weight].
static void write_share(struct json_writer *writer, const struct share_view *share)
{
    json_begin_array(writer, NULL);
    report_write_id(writer, NULL, &share->id);
    json_write_hex(writer, NULL, share->payout_script.bytes, share->payout_script.size);
    report_write_u256(writer, NULL, &share->weight);
    json_end_array(writer);
}

// A grain that a link includes.
static void write_included(void *context, const struct share_view *view)
{
    struct credits_page *page = context;
    write_share(page->writer, view);
    page->credits++;
}

static void write_bits(struct json_writer *writer, const char *name, uint32_t bits)
{
    uint8_t bytes[4] = {(uint8_t)(bits >> 24), (uint8_t)(bits >> 16), (uint8_t)(bits >> 8),
                        (uint8_t)bits};
    json_write_hex(writer, name, bytes, sizeof(bytes));
}

static void write_link(const struct report_sources *sources, const struct link_view *link,
                       struct credits_page *page)
{
    struct json_writer *writer = page->writer;
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *tip = header_chain_find(headers, &link->tip);
    json_begin_object(writer, NULL);
    json_write_u64(writer, "height", link->height);
    report_write_id(writer, "id", &link->id);
    report_write_id(writer, "anchor", &link->anchor);
    json_write_u64(writer, "time", link->time);
    report_write_block_id(writer, "tip", &link->tip);
    json_write_i64(writer, "tip_height", link->tip_height);
    if (tip != NULL) // b in docs/protocol.md, section 8
        write_bits(writer, "tip_bits", header_chain_plain_bits(headers, tip));
    write_bits(writer, "link_bits", link->link_bits);
    report_write_u256(writer, "work", &link->work);
    report_write_u256(writer, "weight", &link->weight);
    json_write_bool(writer, "is_detached", link->is_detached);
    json_write_hex(writer, "script", link->payout_script.bytes, link->payout_script.size);
    json_write_u64(writer, "grains", link->grains_count);
    json_begin_array(writer, "included");
    sharechain_each_included(sources->sharechain, &link->id, write_included, page);
    json_end_array(writer);
    json_begin_array(writer, "credits");
    sharechain_link_credits(sources->sharechain, &link->id, COIN_OWN, write_credit, page);
    json_end_array(writer);
    json_end_object(writer);
}

static void report_credits(const struct report_sources *sources, struct report_call *call,
                           struct json_writer *writer)
{
    struct link_view tip, link;
    struct hash256 wanted;
    sharechain_tip(sources->sharechain, &tip);
    if (report_hash(call, "tip", false, &wanted) &&
        (!sharechain_link(sources->sharechain, &wanted, &link) ||
         !sharechain_link_at(sources->sharechain, link.height, &tip) ||
         !hash_equal(&tip.id, &wanted))) {
        report_fail(call, 409, "tip",
                    "\"tip\" is not on the best chain: start again from the current tip");
        return;
    }
    write_pool_keys(sources, writer);
    json_begin_object(writer, "tip");
    json_write_u64(writer, "height", tip.height);
    report_write_id(writer, "id", &tip.id);
    json_end_object(writer);
    json_begin_array(writer, "links");
    struct credits_page page = {.writer = writer};
    uint64_t from = report_number(call, "from");
    uint64_t height = from == 0 ? 1 : from;
    for (size_t count = 0; height <= tip.height && count < PAGE_LINKS_MAX &&
                           page.credits < PAGE_CREDITS_MAX && !writer->out->failed;
         height++, count++) {
        if (!sharechain_link_at(sources->sharechain, (uint32_t)height, &link))
            break;
        write_link(sources, &link, &page);
    }
    json_end_array(writer);
    report_write_next(writer, height <= tip.height, height);
}

static const struct api_parameter credits_parameters[] = {
    {PARAMETER_FROM("Height of the first link on the page.")},
    {"tip", API_HASH, .meaning = "Id of the last link; it must be on the best chain."},
};

const struct report_document report_credits_document = {
    .route = {.name = "credits",
              .summary =
                  "All links of the best chain with their credits, from which payouts can be "
                  "recomputed.",
              API_PARAMETERS(credits_parameters)},
    .write = report_credits,
};

struct loose_list {
    struct json_writer *writer;
    size_t count;
};

static void write_loose(void *context, const struct share_view *share)
{
    struct loose_list *list = context;
    if (list->count < LOOSE_SHOWN_MAX)
        write_share(list->writer, share);
    list->count++;
}

static void report_loose(const struct report_sources *sources, struct report_call *call,
                         struct json_writer *writer)
{
    (void)call;
    struct loose_list list = {.writer = writer};
    json_begin_array(writer, "shares");
    sharechain_each_loose(sources->sharechain, write_loose, &list);
    json_end_array(writer);
    json_write_u64(writer, "count", list.count);
    json_write_bool(writer, "is_complete", list.count <= LOOSE_SHOWN_MAX);
}

const struct report_document report_loose_document = {
    .route = {.name = "loose", .summary = "Shares that no link has credited yet."},
    .write = report_loose,
};
