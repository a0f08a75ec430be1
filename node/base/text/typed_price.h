// Reads a price as people, spreadsheets and web sites write it: with a decimal point or comma,
// groups of digits, an exponent or a currency.
#ifndef SHOAL_NODE_BASE_TEXT_TYPED_PRICE_H
#define SHOAL_NODE_BASE_TEXT_TYPED_PRICE_H

#include "node/base/plain_text.h"

#define PRICE_TEXT_SIZE 48

enum typed_price {
    TYPED_PRICE_OK,
    TYPED_PRICE_AMBIGUOUS, // such as 61,000; the output has the reading with decimals
    TYPED_PRICE_MISSING,   // empty, or a word such as "null"
    TYPED_PRICE_INVALID,
};

// Writes the digits with a decimal point and without other signs: "$61,000.50" gives 61000.50.
enum typed_price typed_price_read(struct text_span text, char out[PRICE_TEXT_SIZE]);
// Size of the currency at the beginning of a text: a sign, or a code such as USD; 0 without one.
size_t typed_price_currency_size(struct text_span text);
// True for a number such as "61.000", whose point or comma may separate decimals or thousands. The
// text ends with a zero at or after `size`.
bool typed_price_is_ambiguous(const char *text, size_t size);

#endif
