// The rows and notes of a CSV file of payments. The finished file (payments_file.c) and its pages
// (payment_rows.c) both get them here, so they always agree.
#ifndef SHOAL_NODE_API_DOCUMENTS_FILE_ROWS_H
#define SHOAL_NODE_API_DOCUMENTS_FILE_ROWS_H

#include "node/api/documents/records.h"

// The greatest heights among the rows of a coin, and among the mature ones.
struct row_heights {
    int64_t all, mature;
};

void file_rows_raise_heights(struct row_heights *heights, struct row_heights to);

// The file of an auxiliary address has only that coin.
bool file_rows_begin(const struct document_sources *sources, struct document_call *call,
                     struct document_payments *payments);
// A script without an address has no rows. Payments above `limit` count as not yet made, or as not
// yet mature; nullptr: there is none. Returns the heights of the added rows.
struct row_heights file_rows_add(const struct document_sources *sources, struct view_payee payee,
                                 struct payment_list payments, const struct row_heights *limit,
                                 struct payment_csv *file);
void file_rows_add_address_notes(const struct document_sources *sources,
                                 const struct document_payments *payments, bool is_first,
                                 struct payment_csv *file);

// Callbacks whose context is a struct payment_csv.
void file_rows_add_note(void *file, const struct payment_csv_note *note);
void file_rows_add_gap(void *file, const struct document_gap *gap);
// Only the first page lists the gaps. Later pages report just damaged records, because the disk may
// have failed since.
void file_rows_add_later_gap(void *file, const struct document_gap *gap);

// Puts the notes of a row whose first member is a struct payment_csv.
column_source file_rows_put_notes;

#endif
