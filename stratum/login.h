// The login of a miner: its user name and options, whichever protocol carries them.
#ifndef SHOAL_STRATUM_LOGIN_H
#define SHOAL_STRATUM_LOGIN_H

#include "node/coin/address_typed.h"
#include "stratum/engine.h"

#define LOGIN_MESSAGE_SIZE (ADDRESS_WHY_SIZE + 80)

struct login {
    struct user_name name;
    struct user_wishes wishes;
    struct password_options options;
    struct payee payee;
};

// Returns false if the login names no valid payout address. Then `message` tells the miner why, the
// refusal is recorded, and a connection without another miner will be closed.
bool login_read(struct channel *channel, const struct line_value *name,
                const struct line_value *password, struct login *login,
                char message[LOGIN_MESSAGE_SIZE]);
// Authorizes the channel. Returns false if its device is refused; `id` is answered then. Else
// answer the request, then call login_begin: miners take the first message for the answer.
bool login_accept(struct channel *channel, const struct login *login, const struct request_id *id);
void login_begin(struct channel *channel);
// Counts a further worker of the channel. A proxy with hundreds of them may send more shares.
void login_count_user(struct channel *channel, const struct user_name *name);
// The user name for a share. Every worker of the channel's address is accepted, authorized or not.
// Returns NULL for another address. `other` stores the name if it is not the channel's own.
const struct user_name *login_find_user(const struct channel *channel,
                                        const struct line_value *text, struct user_name *other);

#endif
