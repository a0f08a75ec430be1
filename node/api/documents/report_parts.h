// Internal to node/api/documents: one function for each document and the helpers that they share.
// The functions write members of an object that the caller has begun.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_PARTS_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_PARTS_H

#include "dht/transport/endpoint.h"
#include "node/base/sink.h"
#include "node/base/team.h"
#include "node/base/text/csv.h"
#include "node/coin/address.h"
#include "node/mining/blocks.h"
#include "node/mining/clock.h"
#include "node/mining/daemons.h"
#include "node/mining/own_shares.h"
#include "node/mining/merged.h"
#include "node/mining/miners.h"
#include "node/books/payments/aux_book.h"
#include "node/books/miners/miner_book.h"
#include "node/books/payments/payout_book.h"
#include "node/api/documents/report.h"
#include "node/books/miners/work_days.h"
#include "node/mining/upstream/feeds.h"
#include "node/mining/work.h"

// All documents. report_table.c lists them.
extern const struct report_document report_status_document, report_miners_document,
    report_addresses_document, report_address_document, report_power_document,
    report_workers_document, report_worker_document, report_payments_document,
    report_payments_csv_document, report_statement_document, report_statement_csv_document,
    report_shares_document, report_share_document, report_blocks_document, report_block_document,
    report_payouts_document, report_payouts_history_document, report_luck_document,
    report_hashrate_document, report_template_document, report_credits_document,
    report_loose_document, report_daemons_document, report_links_document, report_link_document,
    report_peers_document, report_dht_document, report_chain_document, report_standings_document,
    report_teams_document, report_team_document, report_milestones_document, report_config_document,
    report_notifications_document;

// Parameters of several documents.
// clang-format off
#define PARAMETER_LIMIT(most, usual) \
    "limit", API_NUMBER, .min = 1, .max = (most), .number = (usual), \
    .meaning = "Maximum number of entries."
#define PARAMETER_FROM(text)    "from", API_NUMBER, .max = API_NUMBER_MAX, .meaning = (text)
#define PARAMETER_SKIPPED       PARAMETER_FROM("Number of entries to skip.")
#define PARAMETER_ADDRESS(text) "address", API_NAME, .min = 1, .max = 90, .meaning = (text)
#define PARAMETER_PAYEE         PARAMETER_ADDRESS("Payout address on the chain of the pool.")
#define PARAMETER_SINCE \
    "since", API_NAME, .min = 1, .max = 10, .meaning = "First day: 2026-12-31, 2026-12 or 2026."
#define PARAMETER_UNTIL \
    "until", API_NAME, .min = 1, .max = 10, .meaning = "Last day, in the same form."
#define PARAMETER_FORMAT \
    "format", API_WORD, .words = CSV_FORMS, \
    .meaning = "Separator of the cells; decimal-comma: semicolons, and commas in numbers."

// The column "next" of a page.
#define COLUMN_NEXT(row, member) \
    COLUMN("next", row, member, INTEGER, \
           "Value of `from` for the next page; null: this is the last one.", \
           .null = IF_ZERO, .ref = "Next")
// The column "team" of a text that is empty without one.
#define COLUMN_TEAM(row, member) \
    COLUMN("team", row, member, TEXT, "Team that the miner named; null: none.", .null = IF_ZERO)
// The column "place" of a block.
#define COLUMN_BLOCK_STATE(row, member) \
    COLUMN("place", row, member, TEXT, \
           "State of a block; mature: its coins can be spent; null: not known yet.", \
           .null = IF_UNSET, .words = "in_chain mature orphaned", .ref = "Place")
// clang-format on

// The same column where only the function of the list finds out its value.
struct report_next {
    uint64_t from; // 0: this is the last page
};
extern const struct schema report_next_schema;

// The columns "address" and "script" of a struct script, on the pool's chain or the auxiliary one.
extern const struct schema report_payee_schema, report_aux_payee_schema;
#define REPORT_FINDER_DOC "Payout address of the finder; null: its script has none."
// The same where the chain varies.
struct report_payee {
    enum coin coin;
    const struct script *script;
};
extern const struct schema report_coin_payee_schema;
// The column "aux_address" of a struct script: null for an empty one, and absent in a pool without
// an auxiliary chain.
extern const struct schema report_aux_address_schema;

// The columns "place", "confirmations" and "spendable_in_s" of a block.
struct report_maturity {
    const char *state; // "in_chain", "mature" or "orphaned"; NULL while unknown
    int64_t confirmations;
    int64_t spendable_in_s; // -1 unless the block is in the chain
};
extern const struct schema report_maturity_schema;
struct report_maturity report_maturity(const struct report_sources *sources, enum coin coin,
                                       const char *state, int64_t confirmations);

struct report_maturity report_found_maturity(const struct report_sources *sources,
                                             const struct found_block *block);
struct report_maturity report_paid_maturity(const struct report_sources *sources,
                                            const struct paid_block *block);
struct report_maturity report_aux_maturity(const struct report_sources *sources,
                                           const struct aux_paid_block *block);

// Puts the outputs of a coinbase, each with its part of their sum.
extern const struct schema report_output_schema;
void report_put_outputs(struct sink *sink, enum coin coin, const struct coinbase_output *outputs,
                        size_t count);
// The same of a stored share; no rows for others.
void report_put_share_outputs(struct sink *sink, enum coin coin, const struct hash256 *id);

// A payment of one block to one address.
struct report_payment {
    int64_t height;
    struct hash256 id;
    const struct script *aux_script; // only in report_aux_payment_schema
    uint64_t amount_sats;
    int64_t found_at;
    bool is_solo;
    struct report_maturity maturity;
};
extern const struct schema report_payment_schema, report_aux_payment_schema;

// Parts of the document "address": its newest payments, and what it earns on the auxiliary chain
// (no row in a pool without one).
void report_put_paid(struct sink *sink, const struct script *payout);
// The payments to the auxiliary addresses of these pairs, and solo blocks of this miner.
void report_put_aux_paid(struct sink *sink, const struct script *payout,
                         const struct aux_pair *pairs, size_t count);
extern const struct schema report_aux_earnings_schema;
void report_put_aux_earnings(struct sink *sink, const struct script *payout);

// Power and money of a worker, per day. Unknown values are NaN.
struct report_power {
    double watts, temperature_c, hashrate;
    double income, cost; // in the currency of coin-price
};
// False if the figures of its device are unknown.
bool report_worker_power(const struct report_sources *sources, const struct script *payout,
                         const struct worker_view *worker, struct report_power *power);
// Member "network" of the document "status"; null if the peer network is off.
void report_write_network(const struct report_sources *sources, struct json_writer *writer);
#define REPORT_PROGRESS_SIZE 100
struct sync_stats;
// How far the sync with the pool is, as a sentence with a space behind it; "" unless it is behind.
void report_sync_progress(const struct sync_stats *sync, char text[REPORT_PROGRESS_SIZE]);
// The hashrate of the whole pool in hashes per second, from the credits of the newest links; 0
// while there are too few.
double report_pool_hashrate(const struct report_sources *sources, const struct link_view *tip);
// The same for forecasts: at least that of this node's miners, as a new pool has too few links.
double report_forecast_hashrate(const struct report_sources *sources);
// The part of an address in it, from 0 to 1.
double report_hashrate_part(const struct report_sources *sources, const struct script *script);
// Blocks until credits count for payouts (docs/protocol.md, section 8).
#define REPORT_EPOCH_BLOCKS 6
// Time between blocks of a coin in seconds; on chains for development that of the newest ones.
int64_t report_spacing(const struct report_sources *sources, enum coin coin);
// Difficulty of the block being mined, on the scale of shares; 0 without work.
double report_network_difficulty(const struct report_sources *sources);
// Average income of a hashrate; NaN without work.
double report_sats_per_day(const struct report_sources *sources, enum coin coin, double hashrate);
// Member "income" of the document "status": what any miner can expect.
void report_write_income(const struct report_sources *sources, struct json_writer *writer);
// Member "earnings" of an address with this part of the work that the next block pays for.
void report_write_earnings(const struct report_sources *sources, const struct miner_view *miner,
                           double part, struct json_writer *writer);
// The height of the link from whose time on the pool's work is known. After a start a node has no
// grains of old links, so these credit nothing.
uint32_t report_first_known(const struct report_sources *sources);
// Whether addresses of connections may be shown.
bool report_is_private(const struct report_call *call);
// Reads a hash parameter in display order (as explorers show it) or wire order; false if not given.
bool report_hash(struct report_call *call, const char *name, bool is_display, struct hash256 *hash);
// The requested page of a list with `count` entries, from the parameters "from" (entries to skip)
// and "limit".
struct report_page {
    size_t begin, end;
};
struct report_page report_page(const struct report_call *call, size_t count);
// Member "next": the "from" of the next page, or null.
void report_write_next(struct json_writer *writer, bool has_more, uint64_t from);
// Null for 0, where it stands for none or unknown.
void report_write_nonzero(struct json_writer *writer, const char *name, uint64_t value);
// A problem of the node. Codes stay the same for as long as it lasts; texts may change.
struct report_problem {
    const char *code;   // "daemon"
    const char *level;  // "error" or "warning"
    const char *text;   // a sentence
    const char *advice; // what to do
    bool is_intended;   // the operator's own doing, such as draining
};
typedef void report_problem_seen(void *context, const struct report_problem *problem);
// Calls `seen` for all problems, the most important first. Dashboard, command line and
// notifications show these.
void report_each_problem(const struct report_sources *sources, report_problem_seen *seen,
                         void *context);
// Member "banner": the most important problem of the node, or null.
void report_write_banner(const struct report_sources *sources, struct json_writer *writer);

// report_upstream.c
#define REPORT_HOST_SIZE 256
// The other pool that miners of this node work for. False if there is none.
bool report_upstream_host(const struct report_sources *sources, char host[REPORT_HOST_SIZE]);
// What miners do while they are not served, as a sentence.
const char *report_pause_effect(const struct report_sources *sources);
void report_write_upstream(const struct report_sources *sources, struct json_writer *writer);
// "in_chain", "mature" or "orphaned"; NULL while unknown.
const char *report_block_place(const struct report_sources *sources,
                               const struct found_block *block);
// True for a solo block in the coin's chain.
bool report_is_paid(const struct report_sources *sources, const struct found_block *block);
// Solo blocks among past payouts, which are listed from the newest on.
#define REPORT_PAID_SHOWN 100
struct report_solo_paid {
    const struct report_sources *sources;
    enum coin coin;
    const struct script *payout; // of the miner
    size_t next, shown;          // start with 0; shown counts the other payouts, too
};
// Writes those above this height that are not written yet.
void report_write_solo_paid(struct report_solo_paid *paid, int64_t above,
                            struct json_writer *writer);
// Ids in hex: those of blocks in display order (reversed), those of links and pools in wire order.
void report_write_block_id(struct json_writer *writer, const char *name, const struct hash256 *id);
void report_write_id(struct json_writer *writer, const char *name, const struct hash256 *id);
// Payees of the payout window that ends with this link, those with most work first. The caller
// frees the items.
struct report_payees {
    struct payout_weight *items;
    size_t count, capacity;
};
void report_payees_read(const struct report_sources *sources, const struct hash256 *epoch,
                        enum coin coin, struct report_payees *payees);
// Member "aux" of the document "address": what it earns on the auxiliary chain. Nothing in a pool
// without one.
void report_write_aux_address(const struct report_sources *sources, const struct script *script,
                              struct json_writer *writer);
// The node has no headers of the auxiliary chain. `reported`: confirmations when its daemon last
// reported where the block is; below 1: not in the chain.
int64_t report_aux_confirmations(const struct report_sources *sources, int64_t height,
                                 int64_t reported);
// Addresses of the other chain that stand beside those of one coin in the shares of the payout
// window, in newer ones and in loose ones.
struct report_beside {
    enum coin coin; // sorted by its addresses
    struct aux_pair *pairs;
    size_t count, capacity;
};
void report_beside_init(struct report_beside *beside, const struct report_sources *sources,
                        enum coin coin);
void report_beside_clear(struct report_beside *beside);
// Puts the addresses beside a script of beside->coin.
extern const struct schema report_beside_schema;
void report_put_beside(struct sink *sink, const struct report_beside *beside,
                       const struct script *script);
// The chain that pays the coin. A pool without an auxiliary chain has no COIN_AUX.
const struct chain_params *report_chain_params(const struct report_sources *sources,
                                               enum coin coin);
// Members "address" (null if the script has none on this chain) and "script".
void report_write_payee(struct json_writer *writer, const struct report_sources *sources,
                        const struct script *script);
void report_write_payee_of(struct json_writer *writer, const struct report_sources *sources,
                           enum coin coin, const struct script *script);
// Member "aux_address": null if the script is empty or NULL. Nothing in a pool without an auxiliary
// chain.
void report_write_aux_payee(struct json_writer *writer, const struct report_sources *sources,
                            const struct script *script);
// A ban as an element of an array: "address" in the form that "shoal unban" accepts, and "until".
void report_write_ban(struct json_writer *writer, const struct ip *address, struct wall_time until);
// Member "shares": the number of shares by verdict, without zeros.
void report_write_verdicts(struct json_writer *writer, const uint64_t shares[]);
// The state of a block of the pool: "in_chain", "mature" or "orphaned"; NULL while unknown.
const char *report_paid_place(const struct report_sources *sources, const struct paid_block *paid,
                              int64_t *confirmations);
// Members "place", "confirmations" and "spendable_in_s": the expected time until the coins of a
// block can be spent, null unless it is in the chain.
void report_write_place(struct json_writer *writer, const struct report_sources *sources,
                        enum coin coin, const char *place, int64_t confirmations);
// Member "workers": those of an address, at most `limit`, those with a problem first.
void report_write_own_workers(const struct report_sources *sources, const struct script *payout,
                              size_t limit, struct json_writer *writer);
// Members that workers and addresses have in common: hashrates, shares and the best one.
void report_write_figures(struct json_writer *writer, const struct miner_figures *figures);
// Member "history" of an address, or of one of its workers: rows of [begins_at, hashrate, accepted,
// rejected], oldest first.
void report_write_history(const struct report_sources *sources, const struct script *script,
                          const char *worker, struct json_writer *writer);
// Members "workers_away", "workers_silent" and "workers_low".
void report_write_counts(struct json_writer *writer, const struct worker_counts *counts);
// The same for an address, or with payout NULL for all.
void report_write_idle(const struct report_sources *sources, const struct script *payout,
                       struct json_writer *writer);
// The team in the node_tag of a stored share; its name is empty if there is none.
struct team report_share_team(const struct report_sources *sources, const struct hash256 *id);
// Reads an address parameter. False if it is no address of this chain; the call has then failed.
bool report_script(const struct report_sources *sources, struct report_call *call, const char *name,
                   struct script *script);
// Reads the dates "since" and "until", inclusive, as days (calendar.h): the first one, and the
// first one after the last. False if one is invalid; the call has then failed.
bool report_days(struct report_call *call, int64_t *first, int64_t *end);
// The link whose window the next block pays (E in docs/protocol.md).
struct hash256 report_epoch(const struct report_sources *sources, const struct mint *mint);
// As decimal text, because JSON readers round numbers of this size.
void report_write_u256(struct json_writer *writer, const char *name, const struct u256 *value);
void report_write_sats(struct json_writer *writer, const char *name, uint64_t sats);

#endif
