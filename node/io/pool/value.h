// Turns the value of the key `pool`, or the argument of a command, into a pool. All commands and
// the first start use it.
#ifndef SHOAL_NODE_IO_POOL_VALUE_H
#define SHOAL_NODE_IO_POOL_VALUE_H

#include "node/base/error.h"
#include "node/io/pool/file.h"
#include "node/config/values/invitation_text.h"

// `value` is the path of a pool file, the name of a built-in pool, an invitation, or the path of a
// file with one. An existing file wins over a name; a directory does not. False with an error that
// names the cause, and repeats no invitation.
bool pool_value_read(const char *value, struct pool *pool, struct error *error);
bool pool_value_of_invitation(const struct invitation *invitation, struct pool *pool,
                              struct error *error);
// The name of a built-in pool, or else an invitation without seeds, which needs no other file.
void pool_value_write(const struct pool *pool, char out[INVITATION_TEXT_SIZE]);
// The value as messages show it: an invitation is replaced by the word INVITATION.
const char *pool_value_shown(const char *value);

#endif
