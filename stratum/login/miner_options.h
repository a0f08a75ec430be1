// The parsed options of a miner, and their canonical text, in which they are passed on to another
// pool.
#ifndef SHOAL_STRATUM_LOGIN_MINER_OPTIONS_H
#define SHOAL_STRATUM_LOGIN_MINER_OPTIONS_H

#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/team.h"
#include "node/coin/chain_params.h"
#include "node/coin/script.h"

#define MINER_OPTIONS_TEXT_SIZE    224 // holds every canonical text and its zero
#define MINER_OPTIONS_IGNORED_SIZE 80  // size of the list of ignored options, with its zero

// A zeroed struct has no options.
struct miner_options {
    struct script aux;    // doge=; size 0: none
    uint8_t solo_percent; // solo=
    struct team team;     // team=
    double fixed;         // d=
    double start;         // sd=
    double min;           // md=
};

// Appends the options that are set, as in "doge=ADDRESS,solo=20,team=reef,d=0.5,sd=8,md=2", or "x"
// if there are none. With an auxiliary chain, a missing address is written as "doge=none"; `aux` is
// nullptr without one. The text is ASCII without blanks and quotes.
void miner_options_write(const struct miner_options *options, const struct aux_chain *aux,
                         struct buffer *out);

#endif
