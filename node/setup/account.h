// The operator's account, created while no node runs. These functions block.
#ifndef SHOAL_NODE_SETUP_ACCOUNT_H
#define SHOAL_NODE_SETUP_ACCOUNT_H

#include "node/api/settings/settings.h"
#include "node/base/error.h"

// Both create the data directory if it is missing. False with an error. A nullptr name matches any
// account.
bool setup_account_exists(const char *data, const char *name, bool *exists, struct error *error);
// Creates an account with the role admin. Changes the password if the account exists.
bool setup_account_set(const char *data, const char *name, const char *password,
                       struct error *error);

// The card of the first start, with the members account and account_password. It only checks them.
extern const struct settings_card setup_account_card;
// Saves the account of setup_account_card, which must be change->card. False with a problem.
bool setup_account_save(struct settings_change *change);

#endif
