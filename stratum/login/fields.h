// The grammar of a miner's user name and password, for Stratum V1 and V2
// (docs/reference/devices.md, Options):
//
//     user name: [solo:]ADDRESS[,ADDRESS][.WORKER][OPTIONS][.WORKER]
//     password:  OPTIONS
//
// Each option takes effect, is listed as ignored, or is a fault that refuses the login. Addresses
// are returned as typed; login.c checks them.
#ifndef SHOAL_STRATUM_LOGIN_FIELDS_H
#define SHOAL_STRATUM_LOGIN_FIELDS_H

#include "stratum/v1/line.h"
#include "stratum/login/cut.h"
#include "stratum/login/miner_options.h"
#include "stratum/login/user_name.h"

enum login_fields_fault {
    LOGIN_FIELDS_OK,
    LOGIN_FIELDS_TOO_LONG,
    LOGIN_FIELDS_UNCLEAR_SOLO,   // text that may mean solo, or a bad percentage
    LOGIN_FIELDS_TWO_MODES,      // solo and pool, or two percentages in one field
    LOGIN_FIELDS_SECOND_ADDRESS, // an address that would not be paid
    LOGIN_FIELDS_CUT_SOLO,       // truncation may have changed the percentage
};

struct login_fields {
    struct user_name name;          // size 0: none
    struct miner_options options;   // without `aux`
    char aux[ADDRESS_SIZE_MAX + 1]; // the address on the auxiliary chain, "none", or ""
    bool has_mode;                  // solo or pool is asked for
    const char *bad_team_in;        // "user name" or "password"; nullptr if no team is invalid
    enum login_fields_fault fault;  // the first fault found
    // Ignored options. Public pages show them, so bare words of the password and values of unknown
    // keys are left out.
    char ignored[MINER_OPTIONS_IGNORED_SIZE];
};

// `password` is nullptr if the protocol has none. Where both fields set a difficulty, a team or a
// percentage, the password has priority.
// If firmware may have truncated a field, the list of ignored options mentions it.
// After a likely cut, a last option that could have been longer does not take effect.
void login_fields_parse(const struct line_value *user, const struct line_value *password,
                        struct login_chains chains, struct login_cuts cuts,
                        struct login_fields *fields);
// Like login_fields_parse, for the user name of a share. Does not check the worker name.
void login_fields_parse_name(const struct line_value *user, const struct aux_chain *aux,
                             struct login_fields *fields);

// Adds the entries of a list of ignored options to another list, each once. A full list ends with
// "...".
void login_fields_add_ignored(char list[MINER_OPTIONS_IGNORED_SIZE], const char *entries);

#endif
