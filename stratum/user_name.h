// Parses user names and passwords of miners: address[.worker][@team][+difficulty], and the password
// options d= diff= md= sd= team= doge= solo=. Spaces and quotes around them are removed, and
// characters written as %40 are decoded.
#ifndef SHOAL_STRATUM_USER_NAME_H
#define SHOAL_STRATUM_USER_NAME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/team.h"
#include "node/coin/address.h"
#include "node/base/limits.h"
#include "stratum/line.h"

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

// The option solo: the part of its time in which a miner works only for itself.
struct solo_wish {
    bool is_given;
    bool is_bad; // a value is given that is no whole percentage
    uint8_t percent;
};

// Options in a user name.
struct user_wishes {
    double difficulty;     // of a "+number", or 0
    struct solo_wish solo; // of "+solo"
    struct team team;      // after the last '@', which some miners write as %40
    bool has_bad_team;     // the text after '@' is not a valid team and remains part of the name
    char aux[ADDRESS_SIZE_MAX + 1]; // the address of the auxiliary chain, as typed; "" if none
};
// Parses a user name. "address/worker" becomes "address.worker". Options are not part of the name.
// With an auxiliary chain, the name can begin with an address of each chain, in either order:
// "address,address.worker". `aux` is NULL without one. Returns false if the value is not a string
// or is empty.
bool user_name_parse(const struct line_value *value, const struct chain_params *aux,
                     struct user_name *name, struct user_wishes *wishes);

struct password_options {
    double fixed;                   // d= or diff=
    double start;                   // sd=
    double min;                     // md=
    struct team team;               // team=
    bool has_bad_team;              // team= has an invalid name
    struct solo_wish solo;          // solo or solo=
    char aux[ADDRESS_SIZE_MAX + 1]; // on the auxiliary chain, as typed; "" if none
};
// Ignores unknown options and invalid values, except of solo: "x" is the most common password.
// aux_key: the password_key of the auxiliary chain; NULL without one.
void password_parse(const struct line_value *value, const char *aux_key,
                    struct password_options *options);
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
// The same for a saved slot, whatever the seed was then.
void names_add_hash(struct names *names, uint32_t hash, uint64_t seed);
void names_clear(struct names *names);

#endif
