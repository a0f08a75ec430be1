// The name of a miner, address[.worker], and the set of names on a connection. fields.h
// separates the name from the options.
#ifndef SHOAL_STRATUM_LOGIN_USER_NAME_H
#define SHOAL_STRATUM_LOGIN_USER_NAME_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/plain_text.h"
#include "node/coin/address.h"
#include "node/base/limits.h"

// A name as it is shown, logged and stored. It is UTF-8 with visible characters only; of ASCII it
// has only A-Z a-z 0-9 . _ : ~ @ = - so that it is safe in any text. Other ASCII becomes '-'.
//
// Different names stay different: invalid UTF-8, control characters and hidden characters are
// written as =F6, and a worker name that is too long ends with a hash of the whole name. Unicode is
// not normalised, because a device always sends the same bytes.
struct user_name {
    uint8_t size;
    uint8_t address_size; // the name starts with the address
    uint8_t worker_at;    // start of the worker name; equals size if there is none
    char text[LIMIT_USER_NAME + 1];
};

struct login_chains {
    const struct chain_params *own; // nullptr: the URI scheme of any coin is ignored
    const struct aux_chain *aux;    // nullptr: no merged mining
};

// Reads a name without options; "address/worker" becomes "address.worker". With an auxiliary chain,
// it can begin with an address of each chain, in either order: "address,address.worker".
// Returns the worker name as typed.
struct text_span user_name_read(struct text_span typed, struct login_chains chains,
                                struct user_name *name, char aux_address[ADDRESS_SIZE_MAX + 1]);

#define USER_NAME_SLACK (3 * UTF8_SIZE_MAX) // one character in hex, as in =E2=80=AE
// Appends up to size_max bytes of a text in the safe form of a name; `out` needs room for
// USER_NAME_SLACK more. A longer text is truncated and ends with a hash.
void user_name_write_safe(struct text_span typed, size_t size_max, struct buffer *out);

// True if the difficulty is finite, positive and within a sane range.
bool difficulty_is_sane(double difficulty);

// The set of user names that a connection has authorized, to count the workers behind a proxy. It
// keeps 32 bits of each name, so that a proxy of 20,000 workers takes 128 KB.
struct names {
    uint32_t *slots; // 0: free
    uint32_t capacity;
    uint32_t count;
};

// A zeroed struct is an empty set. Names beyond LIMIT_SESSION_USERS are not counted. `seed` is
// secret, so that clients cannot construct colliding names.
void names_add(struct names *names, const struct user_name *name, uint64_t seed);
// Adds the hash from a saved slot, even if it was made with another seed.
void names_add_hash(struct names *names, uint32_t hash, uint64_t seed);
void names_clear(struct names *names);

#endif
