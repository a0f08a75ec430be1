// Some firmware cuts a long user name or password without a warning. The only sign is a field of
// exactly the size that the firmware keeps. fields.c decides what such a field still means.
#ifndef SHOAL_STRATUM_LOGIN_CUT_H
#define SHOAL_STRATUM_LOGIN_CUT_H

#include "stratum/v1/line.h"

struct login_cut {
    unsigned size;  // the limit that the field has reached, in bytes; 0: none
    bool is_likely; // true: this firmware has the limit; false: a device behind a proxy may have it
};

struct login_cuts {
    struct login_cut user, password;
};

// `password` is nullptr in Stratum V2.
struct login_cuts login_cut_find(const char *user_agent, const struct line_value *user,
                                 const struct line_value *password);

#endif
