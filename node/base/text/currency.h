// Recognises the currencies in which exchanges quote coins. Nothing is converted.
#ifndef SHOAL_NODE_BASE_TEXT_CURRENCY_H
#define SHOAL_NODE_BASE_TEXT_CURRENCY_H

#include "node/base/encoding/plain_text.h"

// The ISO 4217 code that matches the word, as an upper-case literal; nullptr if none does.
const char *currency_of_word(struct text_span word);
// The code for a currency symbol at the beginning of a text. Many countries share $ and the sign of
// the yen, so these alone name no currency.
const char *currency_of_sign(const char *text);
// The code for a text that is either a code or a symbol.
const char *currency_code(const char *text);
// Whether two codes or signs cannot mean the same currency. False if either is unknown.
bool currency_differs(const char *a, const char *b);

#endif
