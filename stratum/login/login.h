// The login of a miner: its user name and options, whichever protocol carries them.
#ifndef SHOAL_STRATUM_LOGIN_LOGIN_H
#define SHOAL_STRATUM_LOGIN_LOGIN_H

#include "node/coin/address_typed.h"
#include "stratum/login/fields.h"
#include "stratum/engine.h"

struct login {
    struct login_fields fields;
    struct payee payee;
    bool omits_aux; // It has neither an address of the auxiliary chain nor `none`.
};

// Returns false if the login has no valid payout address, or an option that may change the payee
// and cannot be obeyed. Then `message` tells the miner why, the refusal is recorded, and a
// connection without another miner will be closed. `password` is nullptr in Stratum V2.
bool login_read(struct channel *channel, const struct line_value *name,
                const struct line_value *password, struct login *login, struct error *message);
// Authorizes the channel. If the device is refused, answers `id` and returns false. Otherwise
// answer the request before calling login_begin: miners treat the first message as the answer.
bool login_accept(struct channel *channel, const struct login *login, const struct request_id *id);
void login_begin(struct channel *channel);
// Adds another worker to an authorized channel, as a proxy does. The channel's target rate of
// shares rises with each worker (balance.c). Returns nullptr, or an error message if the worker
// asks to be paid in another way.
const char *login_add_worker(struct channel *channel, const struct login *login);
// The user name for a share. Every worker of the channel's address is accepted, authorized or not.
// Returns nullptr for another address; a valid payout address is also listed as refused.
// `other` stores the name if it is not the channel's own.
// The share is already mined, so a solo option in its name is only listed as ignored.
const struct user_name *login_find_user(struct channel *channel, const struct line_value *text,
                                        struct user_name *other);

#endif
