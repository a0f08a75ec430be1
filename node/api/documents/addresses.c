// The documents "addresses" and "address": all miners of this node by payout address, and one
// address with its workers, expected payouts and past payouts.
#include <stdlib.h>
#include <string.h>
#include "node/notify/notify.h"
#include "node/api/documents/records.h"
#include "node/view/money/earnings.h"
#include "node/view/money/outcomes.h"
#include "node/view/miners/workers.h"

static const struct column address_row_columns[] = {
    INLINE(view_miner, book.payout, document_payee_schema),
    COLUMN("is_guest", view_miner, book.is_guest, BOOL, "True if only guests have used it."),
    COLUMN("workers_count", view_miner, book.workers_count, COUNT,
           "Workers of this address that the node remembers, connected or not.", .head = "workers"),
    COLUMNS_IDLE(view_miner, workers, ""),
    COLUMN("connections", view_miner, book.connections, COUNT, "Open connections of its workers.",
           .head = "connections"),
    INLINE(view_miner, book.figures, document_figures_schema),
};
static const struct schema address_row_schema = SCHEMA(view_miner, address_row_columns);

struct addresses_page {
    struct view_miners list;
    struct document_page page;
    bool hides_own_payments;
};

static void put_page_addresses(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct addresses_page *page = parent;
    for (size_t i = page->page.begin; i < page->page.end; i++) {
        struct view_miner row = view_miner(sources->view, &page->list.items[i].payout);
        SINK_PUT(sink, &row);
    }
}

static const struct column addresses_columns[] = {
    COLUMN("total", addresses_page, list.count, COUNT, "Addresses on all pages together."),
    COLUMN("guests_count", addresses_page, list.guests_count, COUNT,
           "Addresses that only guests have used, whether they are listed or not."),
    COLUMN("hides_own_payments", addresses_page, hides_own_payments, BOOL,
           "True if `own-payments` needs a sign-in."),
    COLUMNS_IDLE(addresses_page, list.workers, ", of all addresses"),
    LIST("addresses", put_page_addresses, address_row_schema,
         "Miners by payout address, the highest hashrate first."),
    COLUMN_NEXT(addresses_page, page.next),
};
static const struct schema addresses_schema =
    SCHEMA(addresses_page, addresses_columns, .name = "Addresses");

static void put_addresses(const struct document_sources *sources, struct document_call *call,
                          struct sink *sink)
{
    bool omits_guests = strcmp(document_value(call, "miners")->text, "own") == 0;
    struct addresses_page page = {
        .list = view_miners(sources->view, document_range(call), omits_guests)};
    page.hides_own_payments = document_hides_own_payments(sources);
    page.page = document_page(call, page.list.count);
    SINK_PUT(sink, &page);
    free(page.list.items);
}

static const struct api_parameter addresses_parameters[] = {
    {"miners", API_WORD, .words = "here own", .meaning = "own: without guests."},
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_SKIPPED},
};

const struct document addresses_document = {
    .route = {.name = "addresses",
              .path = "addresses",
              .summary = "Miners of this node by payout address, the highest hashrate first.",
              .doc = "The figures outlast connections and restarts. The node remembers 4096 "
                     "addresses and 131072 workers; those idle for longest are forgotten first.",
              API_PARAMETERS(addresses_parameters),
              .schema = &addresses_schema},
    .life_ms = 1000,
    .put = put_addresses,
};

struct address_state {
    struct view_workers workers;
    struct view_aux_miners aux_miners;
};

struct address_page {
    struct view_miner miner;
    const struct address_state *state;
    struct document_history history;
    struct view_outlook outlook;
    struct view_earnings earnings;
    struct view_aux_earnings aux;
    struct view_outcomes recent, aux_recent;
    char notifications_url[600];
};

static const struct column pending_columns[] = {
    COLUMN("credited", script_weights, credited_after, DECIMAL,
           "Weight credited by links that are newer than the paying window."),
    COLUMN("loose", script_weights, loose, DECIMAL,
           "Weight of shares that no link has credited yet."),
    COLUMN("loose_count", script_weights, loose_count, COUNT, "Number of those shares."),
};
static const struct schema pending_schema = SCHEMA(script_weights, pending_columns);

static const struct column window_columns[] = {
    COLUMN("weight", address_page, outlook.weights.window, DECIMAL,
           "Credits of this address in the paying window."),
    COLUMN("part", address_page, outlook.part, ESTIMATE,
           "Fraction of the credits of all addresses in the window, from 0 to 1."),
};
static const struct schema window_schema = SCHEMA(address_page, window_columns);

static const struct column credited_columns[] = {
    COLUMN("hashrate", view_credited, pace.hashrate, ESTIMATE,
           "Hashes per second from `since` to the newest link; 0 before the second share.",
           .unit = UNIT_HASHRATE),
    COLUMN("shares", view_credited, pace.shares, COUNT,
           "Credited shares in that time. With 100, luck changes the hashrate by about a tenth."),
    COLUMN("since", view_credited, pace.since, TIME,
           "An hour or two ago, or up to a week for fewer than 100 shares; null: no share.",
           .null = IF_ZERO),
    COLUMN("last_share_at", view_credited, pace.last_at, TIME,
           "Time of its newest credited share; null: none.", .null = IF_ZERO),
    COLUMN("is_mining", view_credited, is_mining, BOOL,
           "False if that is longer ago than bad luck explains."),
    COLUMN("is_elsewhere", view_credited, is_elsewhere, BOOL,
           "True if this node has peers, and its own miners do not explain that work."),
};
static const struct schema credited_schema = SCHEMA(view_credited, credited_columns);

static const struct column outcome_columns[] = {
    COLUMN("id", view_outcome, id, BLOCK_ID, nullptr),
    COLUMN("height", view_outcome, height, COUNT, nullptr, .head = "height"),
    COLUMN("found_at", view_outcome, time_s, TIME, "Time of the block.", .head = "found"),
    COLUMN("outcome", view_outcome, outcome, TEXT,
           "Why it paid the address or not; unknown: the node has no record of that.",
           .words = VIEW_OUTCOME_WORDS),
    COLUMN("text", view_outcome, text, TEXT, "The same for people."),
    COLUMN("chance", view_outcome, chance, ESTIMATE, "Its chance in the draw; null: no draw.",
           .null = IF_UNSET),
    COLUMN("due_sats", view_outcome, due_sats, SATS, "Worth of its work; null: not known.",
           .null = UNLESS(view_outcome, has_due), .head = "due COIN"),
    COLUMN("amount_sats", view_outcome, amount_sats, SATS, "Its payout.", .head = "paid COIN"),
};
static const struct schema outcome_schema = SCHEMA(view_outcome, outcome_columns);

static void put_outcomes(struct sink *sink, const void *parent)
{
    const struct view_outcomes *outcomes = parent;
    for (size_t i = 0; i < outcomes->count; i++)
        SINK_PUT(sink, &outcomes->blocks[i]);
}

static const struct column outcomes_columns[] = {
    COLUMN("due_sats", view_outcomes, due_sats, SATS, "Sum of the known due amounts."),
    COLUMN("amount_sats", view_outcomes, amount_sats, SATS, "What those blocks paid."),
    LIST("blocks", put_outcomes, outcome_schema, "The newest first."),
};
static const struct schema outcomes_schema =
    SCHEMA(view_outcomes, outcomes_columns, .name = "Outcomes");

static void put_worker(void *sink, const struct view_worker *worker)
{
    struct view_worker row = *worker;
    row.payout = nullptr; // the document has the address
    SINK_PUT(sink, &row);
}

static void put_workers(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct address_page *page = parent;
    view_workers_each(&page->state->workers, sources->view, put_worker, sink);
}

static void put_paid(struct sink *sink, const void *parent)
{
    const struct address_page *page = parent;
    document_put_paid(sink, &page->miner.book.payout);
}

static const struct column address_columns[] = {
    INLINE(address_page, miner.book.payout, document_payee_schema),
    COLUMN("state", address_page, outlook.state, TEXT,
           "What it does. alone: the node makes it mine solo; elsewhere: only the share-chain has "
           "recent work of it; idle: it has stopped here; absent: it never mined here.",
           .words = VIEW_DOING_WORDS),
    COLUMN("is_known_here", address_page, miner.is_known, BOOL,
           "False if the address never mined here; the pool may still credit it."),
    COLUMN("is_guest", address_page, miner.book.is_guest, BOOL,
           "True if only guests have used it here."),
    COLUMN("workers_count", address_page, miner.book.workers_count, COUNT,
           "Workers of this address that the node remembers, connected or not."),
    COLUMN("workers_mining", address_page, miner.workers_mining, COUNT,
           "Workers in the states mining and low (see Worker)."),
    COLUMNS_IDLE(address_page, miner.workers, ""),
    COLUMN("connections", address_page, miner.book.connections, COUNT,
           "Open connections of its workers."),
    INLINE(address_page, miner.book.figures, document_figures_schema),
    NESTED("history", address_page, history, document_history_schema,
           "Hashrate and shares over time, the oldest entry first."),
    LIST("workers", put_workers, document_worker_schema, nullptr),
    NESTED("credited", address_page, earnings.credited, credited_schema,
           "Its recent work in the share-chain, at all nodes together."),
    NESTED("pending", address_page, outlook.weights, pending_schema,
           "Work that counts in the pool but is not in the paying window yet."),
    GROUP("window", address_page, window_schema, "Work that the next block pays for."),
    COLUMN("credit_part", address_page, outlook.credit_part, ESTIMATE,
           "As `window.part`, but of the newest window while this node's jobs share no payout."),
    COLUMN("expected_sats", address_page, outlook.expected_sats, SATS,
           "Average payout of the next block, by its part or by its chance to find the block."),
    COLUMN("next_block_sats", address_page, outlook.drawn_sats, SATS,
           "Payout of the next block as it is drawn now; 0: none."),
    COLUMN("own_block_sats", address_page, outlook.own_sats, SATS,
           "The same if its own workers find the block; null: none has a job of this node.",
           .null = UNLESS(address_page, outlook.can_find)),
    COLUMN("is_exact", address_page, outlook.is_exact, BOOL,
           "True: paid exactly by each block; false: drawn by chance; null: neither yet.",
           .null = UNLESS(address_page, outlook.is_decided)),
    COLUMN("explanation", address_page, outlook.explanation, TEXT,
           "The same for people, in one or two sentences."),
    NESTED("earnings", address_page, earnings, document_earnings_schema,
           "What it earns on average at its hashrate and the current difficulty. Luck decides "
           "about each block."),
    NESTED("aux", address_page, aux, document_aux_earnings_schema,
           "What it earns on the auxiliary chain; only in pools that have one.",
           .omit = UNLESS(address_page, earnings.odds.has_aux)),
    LIST("paid", put_paid, document_payment_schema,
         "Payouts of past blocks, the newest first, 100 at most."),
    NESTED("recent", address_page, recent, outcomes_schema,
           "What the pool's last ten blocks of its own coin paid it, and why."),
    NESTED("aux_recent", address_page, aux_recent, outcomes_schema,
           "The same for its addresses on the auxiliary chain, if the pool has one.",
           .omit = UNLESS(address_page, earnings.odds.has_aux)),
    COLUMN("notifications_url", address_page, notifications_url, TEXT,
           "Topic of ntfy with the notifications of this address; null: the operator offers none.",
           .null = IF_ZERO),
};
static const struct schema address_schema =
    SCHEMA(address_page, address_columns, .name = "Address");

static void clear_address(void *state)
{
    view_workers_clear(&((struct address_state *)state)->workers);
}

static void put_address(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    struct script payout;
    struct address_state *state = document_state(call, sizeof(*state), clear_address);
    const struct worker_choice choice = {.states = {true, true, true, true, true},
                                         .prefix = "",
                                         .text = "",
                                         .order = "state",
                                         .page.end = document_number(call, "limit")};
    if (!document_script(sources, call, "address", &payout) ||
        !document_stepped(call, view_aux_miners_step(&state->aux_miners, sources->view, &payout)) ||
        !document_stepped(call,
                          view_workers_step(&state->workers, sources->view, &payout, &choice)))
        return;
    struct address_page page = {
        .miner = view_miner(sources->view, &payout),
        .state = state,
        .history = {.payout = &payout},
        .outlook = view_outlook(sources->view, &payout),
    };
    if (sources->pool->aux_chain != nullptr)
        view_aux_earnings_init(&page.aux, sources->view, &page.miner.book, &state->aux_miners);
    page.earnings = view_earnings(sources->view, &page.miner.book, page.aux.part);
    view_outcomes(sources->view, COIN_OWN, &payout, &page.recent);
    if (page.earnings.odds.has_aux)
        view_outcomes(sources->view, COIN_AUX, &payout, &page.aux_recent);
    page.aux.payment = page.earnings.odds.aux_payment;
    if (sources->notify == nullptr ||
        !notify_owner_url(sources->notify, &payout, page.notifications_url))
        page.notifications_url[0] = '\0';
    SINK_PUT(sink, &page);
    view_aux_earnings_clear(&page.aux);
}

static const struct api_parameter address_parameters[] = {
    {PARAMETER_PAYEE},
    {"limit", API_NUMBER, .min = 1, .max = 2000, .number = 2000,
     .meaning = "Maximum number of workers."},
};

const struct document address_document = {
    .route = {.name = "address",
              .path = "addresses/{address}",
              .summary = "One miner: its workers, pending work and payouts.",
              API_PARAMETERS(address_parameters),
              .schema = &address_schema},
    .life_ms = 1000,
    .put = put_address,
};
