// What the documents about the records of payments share: the requested days, the gaps that the
// records have in them, and the payments and notes of an address.
#ifndef SHOAL_NODE_API_DOCUMENTS_RECORDS_H
#define SHOAL_NODE_API_DOCUMENTS_RECORDS_H

#include "node/api/documents/left_out.h"
#include "node/view/money/payments.h"

// clang-format off
#define PARAMETER_ZONE \
    "zone", API_NAME, .min = 1, .max = ZONE_NAME_SIZE - 1, \
    .meaning = "Time zone of the days, such as Europe/London or +01:00. Default: UTC."
#define PARAMETER_PAYEE_OF_BOTH \
    PARAMETER_ADDRESS("Payout address on a chain of the pool, or of an earlier one.")
#define PARAMETER_COIN \
    "coin", API_WORD, .words = "own aux", .has_no_default = true, \
    .meaning = "Coin of an address that is valid on both chains, on test networks. " \
               "Default: own, unless only the auxiliary chain has paid it."
// clang-format on

struct document_period {
    struct zone zone;
    int64_t first_day, end_day; // as from document_days
};
// Reads "since", "until" and "zone". False if one is invalid; the call has then failed.
bool document_period_read(struct document_call *call, struct document_period *period);
// Converts the period to Unix times: its first second, and the first second after it.
void document_period_bounds(const struct document_period *period, int64_t *since_s, int64_t *end_s);

// Returns the coin's ticker, such as "DOGE"; on test networks, the name of the chain.
const char *document_coin_label(const struct document_sources *sources, enum coin coin);

struct document_paid_payee {
    struct view_payee payee;
    bool has_miner, is_known_here;
    bool has_logged_in; // the address or one of its miners has, with or without a share
    bool is_own;        // one of its miners is known here, and is no guest
};
// Sets the other members from `payee`. FOUND_NO: the records have neither a miner nor a login.
enum found document_find_miner(const struct document_sources *sources,
                               struct document_paid_payee *row);

struct document_scripts {
    struct script *items; // the caller frees them
    size_t count, capacity;
};
// Adds the payout scripts of this node's past and present miners and block finders, even those that
// have only logged in. The result is sorted and may contain duplicates.
void document_list_known_here(const struct document_sources *sources,
                              struct document_scripts *scripts);
// True if the node has accepted a share of the address.
bool document_is_known_here(const struct document_sources *sources, const struct script *payout);
// True if the node is public, has a port for customers, or remembers a guest.
bool document_has_guests(const struct document_sources *sources);
// For a payout script that is known here: true if only guests have used it.
bool document_is_guest(const struct document_sources *sources, const struct script *payout);
// True if the list of the owner's payments needs a sign-in (own_payments.c).
bool document_hides_own_payments(const struct document_sources *sources);

// The context of document_filter_miners. The caller frees `known`.
struct document_miner_filter {
    const struct document_sources *sources;
    enum coin coin;
    bool wants_only_own; // neither guests, nor addresses that have only logged in
    size_t strangers;
    struct document_scripts known;
};
// Accepts the addresses of this node's miners in either coin.
payment_walk_filter document_filter_miners;

struct document_gap {
    const char *chain, *cause;
    bool is_aux;
    int64_t since_s, until_s;
    char text[PAYMENT_CSV_NOTE_SIZE];
};
extern const struct schema document_gap_schema;
typedef void document_gap_seen(void *context, const struct document_gap *gap);
// Calls `seen` for each gap of a coin that touches the period or begins in the hour after it, the
// oldest first. Call it after the payments are read, because that read may be the first to meet
// damage.
void document_each_gap(const struct document_sources *sources, enum coin coin,
                       const struct document_period *period, document_gap_seen *seen,
                       void *context);
// Writes a note on what the rows rest without a daemon. False unless ledger_has_vouched holds.
bool document_write_vouched(const struct document_sources *sources, enum coin coin,
                            const struct document_period *period, struct payment_csv_note *note);
// A document_gap_seen that puts the gap into a sink.
void document_put_gap(void *sink, const struct document_gap *gap);
// Writes a note that auxiliary payments up to until_s may be missing (payments_mark_unpaired).
// False if that does not affect the period.
bool document_write_unpaired(const char *coin, const struct document_period *period,
                             int64_t until_s, struct payment_csv_note *note);
// Adds a note for each time span in which the file of this node's miners may lack a forgotten
// address.
void document_note_forgotten(const struct document_sources *sources, struct document_call *call,
                             const struct document_coins *coins,
                             const struct document_period *period, struct payment_csv *file);

// The payments of a request about one address (payments.c).
struct document_payments {
    struct document_period period;
    struct view_payments paid;
    struct document_left_out left_out;
    bool is_later_page; // set by the caller; such a page does not repeat the notes of left_out
    bool has_payees, has_begun;
};
// Reads the address, its coin and the days, and finds the payees and the pairs that are left out,
// unless earlier attempts have. False if the call has failed or is repeated.
// `payments` begins zeroed; clear `paid` in any case.
bool document_payments_begin(const struct document_sources *sources, struct document_call *call,
                             struct document_payments *payments);
// For a payout address, the gaps are those of both coins.
void document_payments_each_gap(const struct document_sources *sources,
                                const struct document_payments *payments, document_gap_seen *seen,
                                void *context);
// The notes on payments that the records leave out, if this is the first page. Then those on the
// payments read so far that belong to several payout addresses.
void document_payments_each_note(const struct document_sources *sources,
                                 const struct document_payments *payments, bool is_first,
                                 document_note_seen *seen, void *context);

#endif
