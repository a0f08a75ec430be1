// What the files of the documents share: parameters, columns and schemas that several of them use,
// and the functions that fill these. Live events and the answers of actions use some of them too.
// A function `report_put_*` takes the sources from the context of its sink.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_PARTS_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_PARTS_H

#include "dht/transport/endpoint.h"
#include "node/base/sink.h"
#include "node/base/team.h"
#include "node/base/text/csv.h"
#include "node/coin/address.h"
#include "node/mining/clock.h"
#include "node/mining/daemons.h"
#include "node/mining/own_shares.h"
#include "node/mining/merged.h"
#include "node/mining/miners.h"
#include "node/books/payments/aux_book.h"
#include "node/books/miners/miner_book.h"
#include "node/books/payments/ledger.h"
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
    report_teams_document, report_team_document, report_milestones_document,
    report_invitation_document, report_config_document, report_notifications_document,
    report_payees_document, report_pool_payments_document, report_notified_document,
    report_connect_document;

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
#define COLUMN_TXID(row, member) \
    COLUMN("txid", row, member, BLOCK_ID, \
           "Id of the transaction, as explorers show it; null: unknown.", .null = IF_ZERO)
#define PARAMETER_CHAIN \
    "coin", API_WORD, .words = "own aux", .meaning = "The pool's chain, or the auxiliary one."
#define PARAMETER_FORMAT \
    "format", API_WORD, .words = CSV_FORMS, \
    .meaning = "Separator of the cells; decimal-comma: semicolons, and commas in numbers."

// The column "team" of a text that is empty without one.
#define COLUMN_TEAM(row, member) \
    COLUMN("team", row, member, TEXT, "Team that the miner named; null: none.", .null = IF_ZERO)
#define COLUMN_IGNORED_OPTIONS(row, member) \
    COLUMN("ignored_options", row, member, TEXT, \
           "Options of its user name or password that have no effect, separated by commas; " \
           "null: none. Values of unknown keys and other words of the password are left out.", \
           .null = IF_ZERO, .head = "ignored options")
// The columns "workers_away", "workers_silent" and "workers_low" of a struct worker_counts. `whose`
// continues their sentences.
#define COLUMNS_IDLE(row, counts, whose) \
    COLUMN_IDLE("away", row, counts, WORKER_AWAY, whose), \
    COLUMN_IDLE("silent", row, counts, WORKER_SILENT, whose), \
    COLUMN_IDLE("low", row, counts, WORKER_LOW, whose)
#define COLUMN_IDLE(word, row, counts, state, whose) \
    COLUMN("workers_" word, row, counts.of[state], COUNT, \
           "Workers in the state " word " (see Worker)" whose ".")
// The column "place" of a block.
#define COLUMN_BLOCK_STATE(row, member) \
    COLUMN("place", row, member, TEXT, \
           "State of a block; mature: its coins can be spent; null: not known yet.", \
           .null = IF_UNSET, .words = "in_chain mature orphaned", .ref = "Place")
// clang-format on

// The column "next" where only the function of the list finds out its value.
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
struct report_maturity report_maturity(const struct report_sources *sources,
                                       const struct ledger_block *block);
// The same for a block of any age that is in the coin's chain.
struct report_maturity report_paid_maturity(const struct report_sources *sources, enum coin coin,
                                            int64_t height);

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
void report_put_aux_earnings(struct sink *sink, const struct miner_view *miner);

// Members of the document "status". Their functions use only the sink's context.
extern const struct schema report_banner_schema, report_job_schema, report_income_schema,
    report_daemons_summary_schema, report_network_schema, report_stratum_schema,
    report_upstream_schema;
column_source report_put_banner, report_put_job, report_put_income, report_put_daemons_summary,
    report_put_aux_daemons_summary, report_put_network, report_put_stratum, report_put_upstream;
// True if daemons of this chain are configured, and all have failed.
bool report_daemons_fail(const struct node_daemons *daemons);

struct report_upgrade {
    const char *state, *problem, *before;
    int64_t silence_ms, process;
};
extern const struct schema report_upgrade_schema;
struct report_upgrade report_upgrade_row(const struct node_upgrade *upgrade);

// The list of banned addresses.
struct report_bans {
    void (*put)(struct sink *sink); // calls report_put_ban for each; NULL: the list is empty
};
extern const struct schema report_bans_schema;
void report_put_ban(struct sink *sink, const struct ip *address, struct wall_time until);

// Shares by verdict, of a uint64_t[STRATUM_VERDICTS_COUNT]: of a miner without zeros, of the node
// with them.
extern const struct schema report_shares_schema, report_node_shares_schema;
// The columns of a struct miner_figures, which workers and addresses have in common.
extern const struct schema report_figures_schema;

// The hashrate and shares of an address over time, or of one of its workers.
struct report_history {
    const struct script *payout;
    const char *worker; // NULL: all
};
extern const struct schema report_history_schema, report_worker_history_schema;

struct report_worker {
    const struct script *payout; // NULL where the document has the address
    struct worker_view view;
    const char *state;
    bool is_online, is_silent, is_away;
    double hashrate_usual;
};
extern const struct schema report_worker_schema;
struct report_worker report_worker_row(const struct script *payout, const struct worker_view *view);
// Puts at most `limit` workers of an address, those with a problem first.
void report_put_own_workers(struct sink *sink, const struct script *payout, size_t limit);

// What an address earns that has this part of the work that the next block pays for.
extern const struct schema report_earnings_schema;
void report_put_earnings(struct sink *sink, const struct miner_view *miner, double part);
// Its next payment on the auxiliary chain. part: of its addresses in the window of that chain.
extern const struct schema report_prospect_schema;
void report_put_aux_prospect(struct sink *sink, const struct miner_view *miner, double part);

// Whether the caller may see power and its cost: only the operator's own devices have figures.
bool report_shows_power(const struct report_sources *sources, const struct report_call *call);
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
// The same on the auxiliary chain, for the part of an address's work that names an address there.
double report_aux_sats_per_day(const struct report_sources *sources, const struct script *payout,
                               double hashrate);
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
    size_t next; // "from" of the next page; 0: this is the last one
};
struct report_page report_page(const struct report_call *call, size_t count);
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

// What it means for miners that the node has no work of the auxiliary chain.
const char *report_aux_loss_effect(const struct report_sources *sources);

// Puts the first problem. Operators get the name of a failing receiver.
void report_put_banner_for(struct sink *sink, enum api_role role);
// The notifications in the status (report_notify.c).
extern const struct schema report_delivery_schema;
void report_put_delivery(struct sink *sink, enum api_role role);

#define REPORT_HOST_SIZE 272
// Host and port of the other pool that miners of this node work for. False if there is none.
bool report_upstream_host(const struct report_sources *sources, char host[REPORT_HOST_SIZE]);
// The first fall-back pool that miners cannot use now because it has rejected most shares. False if
// there is none.
bool report_upstream_rejecting(const struct report_sources *sources, char host[REPORT_HOST_SIZE],
                               const char **reason);
// What miners do while they are not served, as a sentence.
const char *report_pause_effect(const struct report_sources *sources);
// Payees of the payout window that ends with this link, those with most work first. The caller
// frees the items.
struct report_payees {
    struct payout_weight *items;
    size_t count, capacity;
};
void report_payees_read(const struct report_sources *sources, const struct hash256 *epoch,
                        enum coin coin, struct report_payees *payees);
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
// The team in the node_tag of a stored share; its name is empty if there is none.
struct team report_share_team(struct sink *sink, const struct hash256 *id);
// Reads an address parameter. False if it is no address of this chain; the call has then failed.
bool report_script(const struct report_sources *sources, struct report_call *call, const char *name,
                   struct script *script);
// Reads PARAMETER_CHAIN. False if the pool lacks that coin; the call has then failed.
bool report_coin(const struct report_sources *sources, struct report_call *call, enum coin *coin);
// Reads the dates "since" and "until", inclusive, as days (calendar.h): the first one, and the
// first one after the last. False if one is invalid; the call has then failed.
bool report_days(struct report_call *call, int64_t *first, int64_t *end);
// The link whose window the next block pays (E in docs/protocol.md).
struct hash256 report_epoch(const struct report_sources *sources, const struct mint *mint);

#endif
