// Finds an invitation in text as people paste it: in any letter case, inside quotes, a sentence or
// a URL, wrapped and quoted by a mail program, or saved in a file. The checksum marks where it
// ends. Also keeps invitations out of messages, because one with a secret is a password.
#ifndef SHOAL_NODE_CONFIG_VALUES_INVITATION_TEXT_H
#define SHOAL_NODE_CONFIG_VALUES_INVITATION_TEXT_H

#include "node/base/error.h"
#include "node/config/values/invitation.h"

enum invitation_result {
    INVITATION_OK,
    INVITATION_ABSENT,  // the text is something else, such as a path
    INVITATION_REFUSED, // the text is meant as an invitation, and must not be shown
};

// Unless the result is INVITATION_OK, `error` is a sentence that repeats nothing of the text. Call
// invitation_clear in any case.
enum invitation_result invitation_text_read(struct text_span text, struct invitation *invitation,
                                            struct error *error);
// Like invitation_text_read, for a value of the key `pool`: the invitation itself, or the path of a
// regular file that has one. A pool file is never searched for an invitation, not even its
// comments.
enum invitation_result invitation_text_read_value(const char *value, struct invitation *invitation,
                                                  struct error *error);
// Replaces each word of a message that may be an invitation, or a line of one, by ***. Explains
// that at the end of the message, if there is room.
void invitation_text_hide(char *message, size_t capacity);

#endif
