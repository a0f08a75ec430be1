// Reads a password from the terminal without echo, or for scripts the first line of standard input.
// Never from arguments, which are visible to all users of the machine.
#ifndef SHOAL_NODE_CLI_COMMAND_PASSWORD_PROMPT_H
#define SHOAL_NODE_CLI_COMMAND_PASSWORD_PROMPT_H

#include "node/base/error.h"

#define PASSWORD_PROMPT_SIZE 256

// Prompts with `text` ("Password: "). False without input, for a line that is too long, and after
// Ctrl-C. *wrong has a reason only if the line is not valid text.
bool password_prompt_read(const char *text, char out[PASSWORD_PROMPT_SIZE], struct error *wrong);
// True if standard input is a terminal: new passwords are then asked for twice.
bool password_prompt_is_terminal(void);

#endif
