// The names of chains for help texts and messages. Lists, as in "a, b or c", follow from the rows
// of chain_params.c, so a new row appears in them without another change.
#ifndef SHOAL_NODE_COIN_CHAIN_NAMES_H
#define SHOAL_NODE_COIN_CHAIN_NAMES_H

#define CHAIN_NAMES_SIZE 160

enum chain_choice {
    CHAINS_ALL,
    CHAINS_REACHING_BEFORE, // with retarget_reaches_before
    CHAINS_ANY_ANCHOR,      // with allows_any_anchor
    CHAINS_AUX,
    CHAINS_MERGED, // those with a usual auxiliary chain, as in "dogecoin on litecoin"
};

struct chain_names {
    char text[CHAIN_NAMES_SIZE]; // cut if it is longer
};

struct chain_names chain_names_of(enum chain_choice choice);

struct chain_params;
// The name in sentences: "Dogecoin". A test network has the name that pool files use.
const char *chain_title(const struct chain_params *chain);
// The name in payment files and their notes: "DOGE". A test network has its name from pool files.
const char *chain_label(const struct chain_params *chain);

#endif
