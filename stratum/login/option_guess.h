// Guesses whether text that is not a known option was meant to change who is paid. A wrong "yes"
// refuses a login with advice; a wrong "no" pays in another way than the miner expects.
#ifndef SHOAL_STRATUM_LOGIN_OPTION_GUESS_H
#define SHOAL_STRATUM_LOGIN_OPTION_GUESS_H

#include "node/base/encoding/plain_text.h"

// True if the text contains "solo", also as "S0LO", "sollo" or with a Cyrillic o.
bool option_guess_has_solo(struct text_span text);
// True if the whole word is a typing error of "solo", or another pool's word for a similar mode.
bool option_guess_is_near_solo(struct text_span word);
// True if the text contains an address of any coin, also one with a wrong character.
bool option_guess_has_address(struct text_span text);
// True if the text after an '@' and a name, such as ".com", ends an e-mail address.
bool option_guess_is_domain(struct text_span suffix);

#endif
