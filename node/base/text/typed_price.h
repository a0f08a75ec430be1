// Reads a price: a number (typed_number.h) that may have a currency before or after it.
#ifndef SHOAL_NODE_BASE_TEXT_TYPED_PRICE_H
#define SHOAL_NODE_BASE_TEXT_TYPED_PRICE_H

#include "node/base/text/typed_number.h"

#define TYPED_CURRENCY_SIZE 8

// "$61,000.50" gives 61000.50.
enum typed_number typed_price_read(struct text_span text, char out[TYPED_NUMBER_SIZE]);
// The currency of a valid price: its code if that is certain, else as typed. False without one.
bool typed_price_currency(struct text_span text, char out[TYPED_CURRENCY_SIZE]);
// True for an empty text, and for a word such as "null" that tables have in place of a price.
bool typed_price_is_missing(struct text_span text);
// Size of the currency at the beginning of a text: a sign, or a code such as USD; 0 without one.
size_t typed_price_currency_size(struct text_span text);

#endif
