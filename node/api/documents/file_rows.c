#include "node/api/documents/file_rows.h"
#include <stdio.h>
#include <string.h>
#include "node/view/node/node.h"

static_assert(ADDRESS_SIZE_MAX <= PAYMENT_CSV_ADDRESS_SIZE, "a row holds any address");

void file_rows_raise_heights(struct row_heights *heights, struct row_heights to)
{
    heights->all = to.all > heights->all ? to.all : heights->all;
    heights->mature = to.mature > heights->mature ? to.mature : heights->mature;
}

struct row_heights file_rows_add(const struct document_sources *sources, struct view_payee payee,
                                 struct payment_list payments, const struct row_heights *limit,
                                 struct payment_csv *file)
{
    struct row_heights added = {};
    struct payment_csv_row row;
    const int64_t now_s = wall_seconds(view_now(sources->view).wall);
    snprintf(row.coin, sizeof(row.coin), "%s", document_coin_label(sources, payee.coin));
    if (!address_encode(document_chain_params(sources, payee.coin), payee.script, row.address))
        return added;
    for (size_t i = 0; i < payments.count; i++) {
        const struct view_payment paid =
            view_recorded_payment(sources->view, payee.coin, payee.script, &payments.items[i]);
        if (limit != nullptr && paid.height > limit->all)
            continue;
        row.time_s = paid.time_s;
        row.height = paid.height;
        row.amount_sats = paid.amount_sats;
        row.hash = paid.id;
        row.txid = paid.txid;
        row.is_mature =
            view_is_mature(paid.maturity) && (limit == nullptr || paid.height <= limit->mature);
        if (!row.is_mature && now_s + paid.maturity.spendable_in_s > file->mature_at_s)
            file->mature_at_s = now_s + paid.maturity.spendable_in_s;
        payment_csv_add(file, &row);
        file_rows_raise_heights(&added,
                                (struct row_heights){row.height, row.is_mature ? row.height : 0});
    }
    return added;
}

void file_rows_add_gap(void *file, const struct document_gap *gap)
{
    payment_csv_add_note(file, "%s", gap->text);
}

void file_rows_add_later_gap(void *file, const struct document_gap *gap)
{
    if (strcmp(gap->cause, gap_cause_word(GAP_DAMAGED)) == 0)
        payment_csv_add_note(file, "The disk has damaged records, so this file may lack payments.");
}

void file_rows_add_note(void *file, const struct payment_csv_note *note)
{
    payment_csv_add_note(file, "%s", note->text);
}

bool file_rows_begin(const struct document_sources *sources, struct document_call *call,
                     struct document_payments *payments)
{
    const bool has_begun = document_payments_begin(sources, call, payments);
    if (has_begun && payments->paid.is_aux)
        payments->paid.count = 1;
    return has_begun;
}

void file_rows_add_address_notes(const struct document_sources *sources,
                                 const struct document_payments *payments, bool is_first,
                                 struct payment_csv *file)
{
    document_payments_each_gap(sources, payments,
                               is_first ? file_rows_add_gap : file_rows_add_later_gap, file);
    document_payments_each_note(sources, payments, is_first, file_rows_add_note, file);
}

void file_rows_put_notes(struct sink *sink, const void *parent)
{
    const struct payment_csv *file = parent;
    SINK_PUT_ARRAY(sink, file->notes, file->notes_count);
}
