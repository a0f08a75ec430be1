// The documents "blocks", "block", "payouts/history" and "luck": blocks found, their payouts, and
// the work that they took.
#include <math.h>
#include <string.h>
#include "node/api/documents/report_parts.h"

#define DAY_S          86400
#define SPACING_BLOCKS 100 // over which the pace of a chain for development is measured
#define LUCK_LINKS     32

// The tip of the chain that miners work on.
static const struct header_node *find_tip(const struct report_sources *sources)
{
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *tip =
        sources->work->mint != NULL ? header_chain_find(headers, &sources->work->mint->prev) : NULL;
    return tip != NULL ? tip : header_chain_best(headers);
}

// The confirmations of a block, itself included, by this node's headers; 0 if it is not in the
// chain that miners work on.
static int64_t count_confirmations(const struct report_sources *sources, const struct hash256 *id,
                                   int64_t height)
{
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *tip = find_tip(sources);
    return header_chain_is_on_branch(headers, tip, height, id) ? tip->height - height + 1 : 0;
}

int64_t report_spacing(const struct report_sources *sources, enum coin coin)
{
    int64_t usual = report_chain_params(sources, coin)->spacing;
    const struct header_node *tip = find_tip(sources);
    // The anchor can be much older than the blocks after it.
    int64_t low = header_chain_anchor(sharechain_headers(sources->sharechain))->height + 1;
    int64_t first = tip->height - SPACING_BLOCKS > low ? tip->height - SPACING_BLOCKS : low;
    if (coin == COIN_AUX || !chain_is_toy(sources->pool->chain) || first >= tip->height)
        return usual;
    int64_t passed_s = (int64_t)tip->time - header_node_ancestor(tip, first)->time;
    int64_t measured = passed_s > 0 ? passed_s / (tip->height - first) : 0;
    return measured < usual ? measured : usual;
}

void report_write_place(struct json_writer *writer, const struct report_sources *sources,
                        enum coin coin, const char *place, int64_t confirmations)
{
    int64_t needed = blocks_maturity(sources->pool, coin);
    int64_t missing = needed > confirmations ? needed - confirmations : 0;
    json_write_text(writer, "place", place);
    json_write_i64(writer, "confirmations", confirmations);
    if (place != NULL && strcmp(place, "mature") == 0)
        json_write_i64(writer, "spendable_in_s", 0);
    else if (place != NULL && strcmp(place, "in_chain") == 0)
        json_write_i64(writer, "spendable_in_s", missing * report_spacing(sources, coin));
    else
        json_write_null(writer, "spendable_in_s");
}

static const char *place_text(const struct found_block *block, int64_t confirmations)
{
    if (block->place == BLOCK_PLACE_MATURE)
        return "mature";
    if (confirmations > 0)
        return "in_chain";
    // 0 can also mean that no daemon has answered yet.
    return block->place == BLOCK_PLACE_ORPHANED ? "orphaned" : NULL;
}

// The link whose window the block pays; unknown if the share of the block is not stored.
static void write_epoch(const struct report_sources *sources, const struct hash256 *id,
                        struct json_writer *writer)
{
    struct window_view window;
    if (!sharechain_share_window(sources->sharechain, id, &window)) {
        json_write_null(writer, "epoch");
        return;
    }
    json_begin_object(writer, "epoch");
    json_write_u64(writer, "height", window.epoch_height);
    report_write_id(writer, "id", &window.epoch);
    json_write_u64(writer, "links", window.links_count);
    report_write_u256(writer, "sum", &window.sum);
    json_end_object(writer);
}

// Expected work divided by actual work; null if unknown. block may be NULL.
static void write_luck(struct json_writer *writer, const struct paid_block *block)
{
    bool is_known = block != NULL && block->work_done > 0;
    json_write_estimate(writer, "luck", is_known ? block->work_expected / block->work_done : NAN);
}

int64_t report_aux_confirmations(const struct report_sources *sources, int64_t height,
                                 int64_t reported)
{
    const struct block_template *newest = sources->merged->block_template;
    if (reported <= 0)
        return 0;
    int64_t depth = newest == NULL ? 0 : newest->height - height;
    return depth > reported ? depth : reported;
}

static int64_t found_confirmations(const struct report_sources *sources,
                                   const struct found_block *block)
{
    return block->coin == COIN_OWN
               ? count_confirmations(sources, &block->id, block->height)
               : report_aux_confirmations(sources, block->height, block->confirmations);
}

// The members of report_write_place for a block found here.
static void write_block_place(const struct report_sources *sources, const struct found_block *block,
                              struct json_writer *writer)
{
    int64_t confirmations = found_confirmations(sources, block);
    report_write_place(writer, sources, block->coin, place_text(block, confirmations),
                       confirmations);
}

static void write_block(const struct report_sources *sources, const struct found_block *block,
                        const char *name, struct json_writer *writer)
{
    bool is_aux = block->coin == COIN_AUX;
    json_begin_object(writer, name);
    json_write_u64(writer, "number", block->number);
    report_write_block_id(writer, "id", &block->id);
    json_write_i64(writer, "height", block->height);
    report_write_sats(writer, "value_sats", block->coinbase_value);
    json_write_i64(writer, "found_at", block->found_at);
    json_write_text(writer, "user", block->user);
    report_write_payee(writer, sources, &block->payout_script);
    json_write_bool(writer, "is_link", block->is_link);
    json_write_bool(writer, "is_solo", block->is_solo);
    json_write_text(writer, "fate", block->has_fate ? block_fate_text(block->fate) : NULL);
    json_write_text(writer, "reason", block->reason[0] == '\0' ? NULL : block->reason);
    write_block_place(sources, block, writer);
    write_luck(writer, is_aux ? NULL : payout_book_find(sources->payout_book, &block->id));
    write_epoch(sources, is_aux ? &block->share : &block->id, writer);
    if (is_aux)
        report_write_id(writer, "share", &block->share);
    json_end_object(writer);
}

const char *report_paid_place(const struct report_sources *sources, const struct paid_block *paid,
                              int64_t *confirmations)
{
    const struct found_block *found = blocks_find(sources->blocks, &paid->id);
    *confirmations = count_confirmations(sources, &paid->id, paid->height);
    if (*confirmations > 0)
        return *confirmations >= blocks_maturity(sources->pool, COIN_OWN) ? "mature" : "in_chain";
    if (found != NULL)
        return place_text(found, *confirmations);
    // The pool often delivers another node's block before the daemon does.
    return paid->height > find_tip(sources)->height ? NULL : "orphaned";
}

static void write_paid_members(const struct report_sources *sources, const struct paid_block *paid,
                               struct json_writer *writer)
{
    int64_t confirmations;
    const char *place = report_paid_place(sources, paid, &confirmations);
    const struct found_block *found = blocks_find(sources->blocks, &paid->id);
    report_write_block_id(writer, "id", &paid->id);
    json_write_i64(writer, "height", paid->height);
    // The header has the time of the job, which can be half a minute older.
    json_write_i64(writer, "found_at", found != NULL ? found->found_at : (int64_t)paid->time);
    report_write_payee(writer, sources, &paid->payout_script);
    json_write_u64(writer, "link_height", paid->link_height);
    json_write_bool(writer, "is_link", paid->is_link);
    json_write_bool(writer, "is_found_here", found != NULL);
    report_write_place(writer, sources, COIN_OWN, place, confirmations);
    write_luck(writer, paid);
    if (paid->outputs_count == 0)
        json_write_null(writer, "value_sats");
    else
        report_write_sats(writer, "value_sats", paid->value_sats);
}

// Member "outputs", from the book, which stores payouts longer than the share-chain.
static void write_paid_outputs(const struct report_sources *sources, const struct paid_block *paid,
                               struct json_writer *writer)
{
    if (paid->outputs_count == 0)
        json_write_null(writer, "outputs");
    else
        report_write_outputs(sources, COIN_OWN, paid->outputs, paid->outputs_count, writer);
}

// The same of a block that only the list of blocks found here has.
static void write_found_outputs(const struct report_sources *sources,
                                const struct found_block *block, struct json_writer *writer)
{
    struct coinbase_output output = {block->coinbase_value, *blocks_solo_script(block)};
    if (block->is_solo)
        report_write_outputs(sources, block->coin, &output, 1, writer);
    else
        report_write_share_outputs(sources, block->coin == COIN_AUX ? &block->share : &block->id,
                                   block->coin, writer);
}

// False if this is no known block of the auxiliary chain.
static bool write_aux_block(const struct report_sources *sources, const struct hash256 *id,
                            struct json_writer *writer)
{
    const struct found_block *found = blocks_find(sources->aux_blocks, id);
    const struct aux_paid_block *paid = aux_paid_find(sources->aux_paid, id);
    if (found == NULL && paid == NULL)
        return false;
    json_write_bool(writer, "is_aux", true);
    if (found == NULL) {
        json_write_null(writer, "found");
        report_write_aux_block(sources, paid, writer);
        return true;
    }
    write_block(sources, found, "found", writer);
    json_write_null(writer, "pool");
    write_found_outputs(sources, found, writer);
    return true;
}

static void report_block(const struct report_sources *sources, struct report_call *call,
                         struct json_writer *writer)
{
    struct hash256 id = {{0}};
    report_hash(call, "id", true, &id);
    report_write_block_id(writer, "id", &id);
    if (write_aux_block(sources, &id, writer))
        return;
    const struct found_block *block = blocks_find(sources->blocks, &id);
    const struct paid_block *paid = payout_book_find(sources->payout_book, &id);
    struct share_view share;
    if (block == NULL && paid == NULL && !sharechain_share(sources->sharechain, &id, &share)) {
        report_fail(call, 404, "id",
                    "no block of this pool has this hash: \"blocks\" and \"payouts/history\" list "
                    "the known ones");
        return;
    }
    if (block != NULL)
        write_block(sources, block, "found", writer);
    else
        json_write_null(writer, "found");
    if (paid == NULL) {
        json_write_null(writer, "pool");
        if (block != NULL)
            write_found_outputs(sources, block, writer);
        else
            report_write_share_outputs(sources, &id, COIN_OWN, writer);
        return;
    }
    json_begin_object(writer, "pool");
    write_paid_members(sources, paid, writer);
    json_end_object(writer);
    write_paid_outputs(sources, paid, writer);
}

static const struct api_parameter block_parameters[] = {
    {"id", API_HASH, .meaning = "Hash of the block, as explorers show it."},
};

const struct report_document report_block_document = {
    .route = {.name = "block",
              .path = "blocks/{id}",
              .summary = "One block of the pool and its payouts.",
              API_PARAMETERS(block_parameters),
              .problems = {404}},
    .life_ms = 1000,
    .write = report_block,
};

// Members "total", "blocks" and "next" of one coin. from: number of the first block; 0: the newest.
static void write_found(const struct report_sources *sources, enum coin coin, uint64_t from,
                        uint64_t limit, struct json_writer *writer)
{
    const struct node_blocks *blocks = report_blocks_of(sources, coin);
    size_t end = blocks->count; // one after the first of the page
    while (from != 0 && end > 0 && blocks->items[end - 1].number > from)
        end--;
    size_t count = end < limit ? end : (size_t)limit;
    json_write_u64(writer, "total", blocks->count);
    json_begin_array(writer, "blocks");
    for (size_t i = 0; i < count; i++)
        write_block(sources, &blocks->items[end - 1 - i], NULL, writer);
    json_end_array(writer);
    report_write_next(writer, end > count, end > count ? blocks->items[end - count - 1].number : 0);
}

static void report_blocks(const struct report_sources *sources, struct report_call *call,
                          struct json_writer *writer)
{
    uint64_t limit = report_number(call, "limit");
    write_found(sources, COIN_OWN, report_number(call, "from"), limit, writer);
    if (sources->pool->aux_chain == NULL)
        return;
    json_begin_object(writer, "aux");
    write_found(sources, COIN_AUX, report_number(call, "aux_from"), limit, writer);
    report_write_unseen(sources, writer);
    json_end_object(writer);
}

static const struct api_parameter blocks_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("Number of the first block on the page; 0: the newest.")},
    {"aux_from", API_NUMBER, .max = API_NUMBER_MAX, .meaning = "The same for the auxiliary chain."},
};

const struct report_document report_blocks_document = {
    .route = {.name = "blocks",
              .path = "blocks",
              .summary = "Blocks found by miners of this node, the newest first.",
              API_PARAMETERS(blocks_parameters)},
    .life_ms = 250,
    .write = report_blocks,
};

// Solo blocks: the share-chain does not know them, so payments take them from those found here.

const char *report_block_place(const struct report_sources *sources,
                               const struct found_block *block)
{
    return place_text(block, found_confirmations(sources, block));
}

bool report_is_paid(const struct report_sources *sources, const struct found_block *block)
{
    const char *place = report_block_place(sources, block);
    return block->is_solo && place != NULL && strcmp(place, "orphaned") != 0;
}

static void write_solo_payment(const struct report_sources *sources,
                               const struct found_block *block, struct json_writer *writer)
{
    json_begin_object(writer, NULL);
    json_write_i64(writer, "height", block->height);
    report_write_block_id(writer, "id", &block->id);
    if (block->coin == COIN_AUX)
        report_write_payee_of(writer, sources, COIN_AUX, &block->aux_script);
    report_write_sats(writer, "amount_sats", block->coinbase_value);
    json_write_i64(writer, "found_at", block->found_at);
    json_write_bool(writer, "is_solo", true);
    write_block_place(sources, block, writer);
    json_end_object(writer);
}

void report_write_solo_paid(struct report_solo_paid *paid, int64_t above,
                            struct json_writer *writer)
{
    const struct node_blocks *blocks = report_blocks_of(paid->sources, paid->coin);
    for (; paid->next < blocks->count; paid->next++) {
        const struct found_block *block = &blocks->items[blocks->count - 1 - paid->next];
        if (block->height <= above || paid->shown >= REPORT_PAID_SHOWN)
            return;
        if (!report_is_paid(paid->sources, block) ||
            !script_equal(&block->payout_script, paid->payout))
            continue;
        write_solo_payment(paid->sources, block, writer);
        paid->shown++;
    }
}

static void report_payouts_history(const struct report_sources *sources, struct report_call *call,
                                   struct json_writer *writer)
{
    const struct payout_book *book = sources->payout_book;
    uint64_t from = report_number(call, "from"), limit = report_number(call, "limit");
    size_t end = payout_book_count(book);
    json_write_u64(writer, "total", end);
    while (from != 0 && end > 0 && payout_book_get(book, end - 1)->height > (int64_t)from)
        end--;
    size_t count = end < limit ? end : (size_t)limit;
    // Blocks of the same height stay on one page, because the next page begins below it.
    size_t i = end - count;
    while (i > 0 && count > 0 &&
           payout_book_get(book, i - 1)->height == payout_book_get(book, end - count)->height)
        i--;
    json_begin_array(writer, "blocks");
    for (size_t j = end; j > i; j--) {
        json_begin_object(writer, NULL);
        write_paid_members(sources, payout_book_get(book, j - 1), writer);
        write_paid_outputs(sources, payout_book_get(book, j - 1), writer);
        json_end_object(writer);
    }
    json_end_array(writer);
    report_write_next(writer, i > 0, i > 0 ? (uint64_t)payout_book_get(book, i - 1)->height : 0);
}

static const struct api_parameter history_parameters[] = {
    {PARAMETER_LIMIT(100, 20)}, // each has all its outputs
    {PARAMETER_FROM("Height of the first block on the page; 0: the newest.")},
};

const struct report_document report_payouts_history_document = {
    .route = {.name = "payouts_history",
              .path = "payouts/history",
              .summary =
                  "Payouts of past blocks of the pool, whichever node found them, the newest "
                  "first.",
              .doc = "Contains the newest 2000 blocks whose shares this node has received.",
              API_PARAMETERS(history_parameters)},
    .life_ms = 1000,
    .write = report_payouts_history,
};

struct luck_span {
    const char *name;
    int64_t length_s; // 0: all
    int64_t since;
    uint64_t found, found_here;
    double expected;
};

// The work of a block when this link was found; 0 if unknown.
static double block_work_at(const struct report_sources *sources, const struct link_view *link)
{
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *header = header_chain_find(headers, &link->tip);
    return header == NULL ? 0 : payout_block_work(header_chain_plain_bits(headers, header));
}

static bool is_in_same_spans(const struct luck_span *spans, size_t spans_count,
                             const struct link_view *older, const struct link_view *newer)
{
    for (size_t i = 0; i < spans_count; i++) {
        if ((int64_t)older->time < spans[i].since && (int64_t)newer->time >= spans[i].since)
            return false;
    }
    return true;
}

// The average number of blocks for the credited work. Links with the same difficulty and spans are
// taken LUCK_LINKS at a time.
static void add_expected(const struct report_sources *sources, struct luck_span *spans,
                         size_t spans_count)
{
    struct link_view link, first;
    for (uint32_t height = sharechain_tip_height(sources->sharechain);
         height > 0 && sharechain_link_at(sources->sharechain, height, &link);
         height = first.height - 1) {
        double work = block_work_at(sources, &link);
        if (height <= LUCK_LINKS ||
            !sharechain_link_at(sources->sharechain, height - LUCK_LINKS + 1, &first) ||
            block_work_at(sources, &first) != work ||
            !is_in_same_spans(spans, spans_count, &first, &link))
            first = link;
        struct u256 credits = u256_subtract(&link.credits_to, &first.credits_to);
        credits = u256_add(&credits, &first.credits);
        double part = work > 0 ? u256_to_double(&credits) / work : 0;
        for (size_t i = 0; i < spans_count; i++)
            spans[i].expected += (int64_t)link.time >= spans[i].since ? part : 0;
    }
}

static void add_found(const struct report_sources *sources, struct luck_span *spans,
                      size_t spans_count)
{
    for (size_t i = 0; i < payout_book_count(sources->payout_book); i++) {
        const struct paid_block *paid = payout_book_get(sources->payout_book, i);
        for (size_t j = 0; j < spans_count; j++)
            spans[j].found += (int64_t)paid->time >= spans[j].since ? 1 : 0;
    }
    for (size_t i = 0; i < sources->blocks->count; i++) {
        const struct found_block *block = &sources->blocks->items[i];
        for (size_t j = 0; j < spans_count && !block->is_solo; j++)
            spans[j].found_here += block->found_at >= spans[j].since ? 1 : 0;
    }
}

static void report_luck(const struct report_sources *sources, struct report_call *call,
                        struct json_writer *writer)
{
    (void)call;
    struct luck_span spans[] = {{.name = "day", .length_s = DAY_S},
                                {.name = "week", .length_s = 7 * DAY_S},
                                {.name = "all"}};
    const size_t count = sizeof(spans) / sizeof(spans[0]);
    int64_t now = wall_seconds(net_loop_now(sources->loop).wall);
    struct link_view first;
    bool has_first = sharechain_link_at(sources->sharechain, report_first_known(sources), &first);
    // Earlier work is unknown, so earlier blocks do not count.
    int64_t known_since = has_first ? (int64_t)first.time : now;
    for (size_t i = 0; i < count; i++) {
        int64_t begin = spans[i].length_s == 0 ? 0 : now - spans[i].length_s;
        spans[i].since = begin > known_since ? begin : known_since;
    }
    add_expected(sources, spans, count);
    add_found(sources, spans, count);
    json_begin_array(writer, "spans");
    for (size_t i = 0; i < count; i++) {
        json_begin_object(writer, NULL);
        json_write_text(writer, "name", spans[i].name);
        json_write_i64(writer, "since", spans[i].since);
        json_write_u64(writer, "found", spans[i].found);
        json_write_u64(writer, "found_here", spans[i].found_here);
        json_write_estimate(writer, "expected", spans[i].expected);
        json_write_estimate(writer, "luck",
                            spans[i].expected > 0 ? (double)spans[i].found / spans[i].expected
                                                  : NAN);
        json_end_object(writer);
    }
    json_end_array(writer);
}

const struct report_document report_luck_document = {
    .route = {.name = "luck",
              .path = "luck",
              .summary =
                  "Found blocks compared with those that the credited work finds on average.",
              .doc = "Counted since the oldest link whose credits are known."},
    .life_ms = 2000,
    .write = report_luck,
};
