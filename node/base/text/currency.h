// Recognises the currencies in which exchanges quote coins. Nothing is converted.
#ifndef SHOAL_NODE_BASE_TEXT_CURRENCY_H
#define SHOAL_NODE_BASE_TEXT_CURRENCY_H

#include "node/base/plain_text.h"

// The code of ISO 4217 that a word is, in capitals; NULL if it is none. Results are literals.
const char *currency_of_word(struct text_span word);
// The same for a sign at the beginning of a text. Many countries share $ and the sign of the yen,
// so these alone name no currency.
const char *currency_of_sign(const char *text);
// The same for a text that is a code or a sign.
const char *currency_code(const char *text);
// Whether two codes or signs cannot mean the same currency. False for one that is unknown here.
bool currency_differs(const char *a, const char *b);

#endif
