// The notes on auxiliary payments that a file leaves out because their pair does not count
// (books/payments/pair_book.h). Each names an address and its sum in the period, so that the owner
// can tell whether it is a stranger's.
#ifndef SHOAL_NODE_API_DOCUMENTS_LEFT_OUT_H
#define SHOAL_NODE_API_DOCUMENTS_LEFT_OUT_H

#include "node/api/documents/coins.h"
#include "node/base/text/payment_csv.h"
#include "node/books/payments/payment_walk.h"

struct left_out_pair {
    struct payee pair;
    size_t payments;
    uint64_t amount_sats;
};

// Begins zeroed, and must stay at its address until it is read. The caller sets the first group.
struct document_left_out {
    enum coin coin; // the auxiliary one
    int64_t since_s, end_s;
    bool is_of_all_miners; // so the file has the auxiliary addresses of every miner here

    struct left_out_pair items[PAYMENTS_SCRIPTS_MAX];
    size_t count;
    bool has_more;
    size_t listed;            // payout scripts whose pairs are in `items`
    size_t summed;            // items
    struct payment_walk walk; // of the next item; without a filter, it has not begun
};

// Takes one step in finding the pairs of these payout scripts, and their sums. True once all are
// known. Otherwise the call is repeated, and the writer returns at once.
bool document_left_out_read(const struct document_sources *sources, struct document_call *call,
                            struct document_left_out *left_out, const struct script *payouts,
                            size_t count);

typedef void document_note_seen(void *context, const struct payment_csv_note *note);
void document_left_out_each_note(const struct document_sources *sources,
                                 const struct document_left_out *left_out, document_note_seen *seen,
                                 void *context);

#endif
