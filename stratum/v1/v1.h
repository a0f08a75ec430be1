// These functions handle the messages of Stratum V1.
#ifndef SHOAL_STRATUM_V1_V1_H
#define SHOAL_STRATUM_V1_V1_H

#include "stratum/engine.h"

extern const struct dialect dialect_v1;
void v1_receive(struct session *session, const struct line *line);
bool v1_is_submit(const struct line_value *method);
// Returns true for a login, and for an unknown method.
bool v1_may_have_password(const struct line_value *method);

#endif
