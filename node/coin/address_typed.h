// Reads a payout address as people type or paste it. If it cannot be paid, explains the reason and
// which addresses can be paid.
#ifndef SHOAL_NODE_COIN_ADDRESS_TYPED_H
#define SHOAL_NODE_COIN_ADDRESS_TYPED_H

#include <stddef.h>
#include "node/base/error.h"
#include "node/coin/address.h"

struct address_typed {
    char text[ADDRESS_SIZE_MAX + 1]; // cut if it is longer than any address; it is then invalid
    size_t size;
    char separator;   // the character after the address: one of "._@", or 0 for the end of the text
    size_t remainder; // offset of the text after the separator
    size_t query;     // offset of the text after a "?" that ends the address; 0: none
};

// Reads the address at the start of a text. Ignores what pasting adds: the chain's URI scheme
// and a query, blanks, quotes, brackets and invisible characters; fullwidth letters count as ASCII.
// The prefix of a CashAddr stays, and so does the scheme of another coin unless `params` is
// nullptr. The address ends at ".", "_", "/" or "@", or at a blank after a complete address.
void address_typed_read(const struct chain_params *params, const char *text, size_t size,
                        struct address_typed *typed);

// The worker that the text names after its address: "rig" for ADDRESS.rig and ADDRESS?name=rig, and
// "" for the worker without a name. nullptr for a bare address or a payment URI (BIP 21). Any other
// query is taken for a name. A payment URI can hide a name too, so it must not erase all workers.
const char *address_typed_worker(const char *text, const struct address_typed *typed);

// Reads the next character and returns its size. Fullwidth forms, as typed with a Chinese or
// Japanese input method, count as ASCII, invalid UTF-8 as U+FFFD.
size_t address_typed_character(const char *text, size_t size, uint32_t *code);

// Explains why the address at the start of this text cannot be paid on this chain, and which ones
// can. ASCII without quotes, usable in a JSON string.
void address_typed_explain(const struct chain_params *params, const char *text, struct error *why);
// Reads and decodes the address at the start of a text. False with that explanation if it cannot be
// paid.
bool address_typed_decode(const struct chain_params *params, const char *text,
                          struct script *script, struct error *why);
// Like address_typed_decode, for a new mining address: also refuses address_is_old_form, and the
// addresses of address_factory.h.
bool address_typed_decode_new(const struct chain_params *params, const char *text,
                              struct script *script, struct error *why);
// False with the reason if `aux`, a script of the auxiliary chain `params`, is a factory address,
// or P2SH with the hash of the payout script. Others could spend the coins of a converted address.
bool address_typed_check_aux(const struct chain_params *params, const struct script *payout,
                             const struct script *aux, struct error *why);
// True if the text is a private key typed by mistake. It must not be logged or displayed.
bool address_typed_is_secret(const char *text, size_t size);

#endif
