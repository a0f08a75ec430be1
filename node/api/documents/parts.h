// What the files of the documents share: parameters, columns and schemas that several of them use,
// and the functions that fill these. Live events and the answers of actions use some of them too. A
// function `document_put_*` takes the sources from the context of its sink.
#ifndef SHOAL_NODE_API_DOCUMENTS_PARTS_H
#define SHOAL_NODE_API_DOCUMENTS_PARTS_H

#include "dht/transport/endpoint.h"
#include "node/base/collections/sorted.h"
#include "node/base/schema/sink.h"
#include "node/base/team.h"
#include "node/base/text/csv.h"
#include "node/coin/address.h"
#include "node/config/config.h"
#include "node/api/documents/document.h"
#include "node/view/money/aux_chain.h"
#include "node/view/work/chain.h"

// All documents. table.c lists them.
extern const struct document status_document, miners_document, addresses_document, address_document,
    power_document, workers_document, worker_document, payments_document, payments_csv_document,
    statement_document, statement_csv_document, shares_document, share_document, blocks_document,
    block_document, payouts_document, payouts_history_document, luck_document, hashrate_document,
    template_document, credits_document, loose_document, daemons_document, links_document,
    link_document, peers_document, dht_document, chain_document, standings_document, teams_document,
    team_document, milestones_document, invitation_document, config_document,
    notifications_document, payees_document, payment_rows_document, notified_document,
    connect_document, activity_document, public_nodes_document, work_document,
    payments_file_document, payments_notes_document, notify_secret_document, breakdown_document,
    evidence_document, work_scope_document, fault_document, recording_document,
    own_payments_document;

// The column "node", for a member that view_node_name fills.
#define COLUMN_NODE(row, member)                                                                   \
    COLUMN("node", row, member, TEXT,                                                              \
           "Name of this node; null: hidden from visitors, or none yet.", .null = IF_ZERO)
#define DOCUMENT_THIS_NODE_SIZE 80
// Writes "this node (NAME)" for a sentence; without the name if the caller may not see it.
void document_this_node(const struct document_sources *sources, const struct document_call *call,
                        char out[DOCUMENT_THIS_NODE_SIZE]);

// Whether the answer may contain this node's IP address, or data that reveals it (dht.c).
bool document_may_see_address(const struct document_sources *sources,
                              const struct document_call *call);

// Parameters of several documents.
// clang-format off
#define PARAMETER_LIMIT(most, usual) \
    "limit", API_NUMBER, .min = 1, .max = (most), .number = (usual), \
    .meaning = "Maximum number of entries."
#define PARAMETER_FROM(text)    "from", API_NUMBER, .max = API_NUMBER_MAX, .meaning = (text)
#define PARAMETER_SKIPPED       PARAMETER_FROM("Number of entries to skip.")
#define PARAMETER_ADDRESS(text) "address", API_NAME, .min = 1, .max = 255, .meaning = (text)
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
    .meaning = "Separator of the cells; decimal-comma: semicolons, and commas in numbers; " \
               "plain: for databases and programs."

// The column "team", for a text member that is empty if there is no team.
#define COLUMN_TEAM(row, member) \
    COLUMN("team", row, member, TEXT, "Team that the miner named; null: none.", .null = IF_ZERO)
#define COLUMN_IGNORED_OPTIONS(row, member) \
    COLUMN("ignored_options", row, member, TEXT, \
           "Options of its user name or password that have no effect, separated by commas; " \
           "null: none. Values of unknown keys and other words of the password are left out.", \
           .null = IF_ZERO, .head = "ignored options")
// The columns "workers_away", "workers_silent" and "workers_low" of a struct worker_counts. `whose`
// is appended to their descriptions.
#define COLUMNS_IDLE(row, counts, whose) \
    COLUMN_IDLE("away", row, counts, WORKER_AWAY, whose), \
    COLUMN_IDLE("silent", row, counts, WORKER_SILENT, whose), \
    COLUMN_IDLE("low", row, counts, WORKER_LOW, whose)
// A member name cannot be put in parentheses. NOLINTBEGIN(bugprone-macro-parentheses)
#define COLUMN_IDLE(word, row, counts, state, whose) \
    COLUMN("workers_" word, row, counts.of[state], COUNT, \
           "Workers in the state " word " (see Worker)" whose ".")
// NOLINTEND(bugprone-macro-parentheses)
#define DOCUMENT_LOSSES "race unknown rejected undelivered stale"
// The column "place" of a block.
#define COLUMN_BLOCK_STATE(row, member) \
    COLUMN("place", row, member, TEXT, \
           "State of a block; mature: its coins can be spent; null: not known yet.", \
           .null = IF_UNSET, .words = "in_chain mature orphaned", .ref = "Place")
#define COLUMN_IS_UNCONFIRMED(row, member) \
    COLUMN("is_unconfirmed", row, member, BOOL, \
           "True if `place` is null because no daemon of this node follows the coin's chain. The " \
           "block may pay nothing, also if a daemon has accepted it.", .ref = "IsUnconfirmed")
// clang-format on

// The column "next", for pages where the function that puts the list computes its value.
struct document_next {
    uint64_t from; // 0: this is the last page
};
extern const struct schema document_next_schema;

// The columns "address" and "script" of a struct script, on the pool's chain or the auxiliary one.
extern const struct schema document_payee_schema, document_aux_payee_schema;
#define DOCUMENT_FINDER_DOC "Payout address of the finder; null: its script has none."
// The columns "address" and "script" of a struct view_payee, where the chain varies.
extern const struct schema document_coin_payee_schema;
// The column "aux_address" of a struct script: null for an empty one, and absent in a pool without
// an auxiliary chain.
extern const struct schema document_aux_address_schema;

// The columns "place", "confirmations" and "spendable_in_s" of a struct view_maturity.
extern const struct schema document_maturity_schema;

// Puts the outputs of a coinbase, each with its part of their sum.
extern const struct schema document_output_schema;
void document_put_outputs(struct sink *sink, enum coin coin, const struct coinbase_output *outputs,
                          size_t count);
// Puts the coinbase outputs of a share; no rows if the share is not stored.
void document_put_share_outputs(struct sink *sink, enum coin coin, const struct hash256 *id);

// The columns of a struct view_payment; those of the auxiliary chain also have its address.
extern const struct schema document_payment_schema, document_aux_payment_schema;

// Parts of the document "address": its newest payments, and what it earns on the auxiliary chain
// (no row in a pool without one).
void document_put_paid(struct sink *sink, const struct script *payout);
// The payments to the auxiliary addresses of these pairs, and solo blocks of this miner.
void document_put_aux_paid(struct sink *sink, const struct script *payout,
                           const struct aux_pair *pairs, size_t count);
extern const struct schema document_aux_earnings_schema;

// Members of the document "status". Their rows are the structs of the view with the same names.
extern const struct schema document_job_schema, document_income_schema, document_borrowing_schema,
    document_aux_borrowing_schema, document_lending_schema, document_daemons_summary_schema,
    document_network_schema, document_stratum_schema, document_choice_schema,
    document_upstream_schema, document_self_check_schema, document_efficiency_schema,
    document_aux_efficiency_schema, document_credit_watch_schema;

// The columns of a struct view_upgrade.
extern const struct schema document_upgrade_schema;

// The list of banned addresses.
struct document_bans {
    void (*put)(struct sink *sink); // calls document_put_ban for each; nullptr: the list is empty
};
extern const struct schema document_bans_schema;
void document_put_ban(void *sink, const struct ip *address, struct wall_time until);

// Share counts by verdict, from a uint64_t[STRATUM_VERDICTS_COUNT]. The schema for a miner omits
// counts of zero; the one for the node includes them.
extern const struct schema document_shares_schema, document_node_shares_schema;
// The columns of a struct miner_figures, which workers and addresses have in common.
extern const struct schema document_figures_schema;

// The hashrate and shares of an address over time, or of one of its workers.
struct document_history {
    const struct script *payout;    // nullptr: all addresses
    const char *worker;             // nullptr: all
    const struct view_own_sum *own; // replaces both; or nullptr
};
extern const struct schema document_history_schema, document_worker_history_schema;
// Like document_history_schema, plus the last hour. Not available for a worker.
extern const struct schema document_fine_history_schema;

// The columns of a struct view_worker.
extern const struct schema document_worker_schema;
// The state of a document that needs only a list of workers (document_state).
struct view_workers *document_workers_state(struct document_call *call);

// The columns of a struct view_earnings, and of a struct odds_payment.
extern const struct schema document_earnings_schema, document_prospect_schema;

// Whether the caller may see power and its cost: only the operator's own devices have figures.
bool document_shows_power(const struct document_sources *sources, const struct document_call *call);
// The height of the first link for which the pool's work is known. A node that has joined the pool
// later has no grains of old links, so those links credit nothing.
uint32_t document_first_known(const struct document_sources *sources);
// True if the caller has a role, and may thus see private data such as IP addresses.
bool document_is_private(const struct document_call *call);
// Reads a hash parameter in display order (as explorers show it) or wire order; false if not given.
bool document_hash(struct document_call *call, const char *name, bool is_display,
                   struct hash256 *hash);
// The requested page of a list with `count` entries, from the parameters "from" (entries to skip)
// and "limit".
struct document_page {
    size_t begin, end;
    size_t next; // "from" of the next page; 0: this is the last one
};
struct document_page document_page(const struct document_call *call, size_t count);
// The index range of the requested page, not limited to the length of a list.
struct sorted_range document_range(const struct document_call *call);

// The notifications in the status (receivers.c).
extern const struct schema document_delivery_schema;
void document_put_delivery(struct sink *sink, enum api_role role);

// Puts the other chain's addresses that shares pair with `script`, a script of beside->coin.
extern const struct schema document_beside_schema;
void document_put_beside(struct sink *sink, const struct view_beside *beside,
                         const struct script *script);
// The chain that pays the coin. A pool without an auxiliary chain has no COIN_AUX.
const struct chain_params *document_chain_params(const struct document_sources *sources,
                                                 enum coin coin);
// The team in the node_tag of a stored share; its name is empty if there is none.
struct team document_share_team(struct sink *sink, const struct hash256 *id);
// Reads an address parameter. False if it is no address of this chain; the call has then failed.
bool document_script(const struct document_sources *sources, struct document_call *call,
                     const char *name, struct script *script);
// Reads PARAMETER_CHAIN. False if the pool lacks that coin; the call has then failed.
bool document_coin(const struct document_sources *sources, struct document_call *call,
                   enum coin *coin);
// Reads the dates "since" and "until", inclusive, as days (calendar.h): the first one, and the
// first one after the last. False if one is invalid; the call has then failed.
bool document_days(struct document_call *call, int64_t *first, int64_t *end);

#endif
