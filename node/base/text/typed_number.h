// Reads a number as people, spreadsheets and web sites write it: with a decimal point or comma,
// groups of digits, or an exponent. Settings, prices, amounts and hashrates all use this reader,
// and add only their units and ranges.
#ifndef SHOAL_NODE_BASE_TEXT_TYPED_NUMBER_H
#define SHOAL_NODE_BASE_TEXT_TYPED_NUMBER_H

#include "node/base/error.h"
#include "node/base/encoding/plain_text.h"

#define TYPED_NUMBER_SIZE 48

// A point or comma is unclear if it may separate decimals or thousands. The output then has the
// reading with decimals. The caller chooses a reading if only one makes sense, and else refuses the
// number.
enum typed_number {
    TYPED_NUMBER_OK,
    TYPED_NUMBER_POINT_UNCLEAR, // 61.000
    TYPED_NUMBER_COMMA_UNCLEAR, // 61,000
    TYPED_NUMBER_INVALID,       // also if it is negative, or has too many digits for the output
};

// Writes the digits with a decimal point and without other separators: "61,000.50" gives 61000.50.
enum typed_number typed_number_read(struct text_span text, char out[TYPED_NUMBER_SIZE]);
bool typed_number_is_unclear(enum typed_number result);
// Reads a whole number, so an unclear point or comma separates thousands. False for any other text.
bool typed_number_read_count(struct text_span text, double *count);
// Refuses an unclear number; `digits` is the output of typed_number_read. Sets the error "is
// ambiguous: ...", which shows how to write each reading, and returns false.
bool typed_number_refuse(const char *digits, struct error *wrong);

#endif
