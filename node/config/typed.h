// Values of keys as people type or paste them, and the form that the configuration
// accepts. Used by the first start and by Settings. No I/O.
#ifndef SHOAL_NODE_CONFIG_TYPED_H
#define SHOAL_NODE_CONFIG_TYPED_H

#include "node/base/error.h"
#include "node/config/config.h"

// Completes the URL of a daemon with its scheme, and with user and password unless it has its own.
// An empty URL stays empty. False with a sentence that does not repeat the URL.
bool typed_daemon_url(char url[CONFIG_TEXT_SIZE], const char *user, const char *password,
                      struct error *problem);
// config_read_seeds for a page, where the text may also be a mail or the output of `shoal dht`. In
// such a text, only addresses with a port count as seeds. If it contains a slash, only addresses
// with a /KEY count. False with a sentence if the text is not empty and has no seed, or too many.
bool typed_seeds(const char *text, struct config_list *seeds, struct error *problem);
// Reads addresses of pools as devices show them: blanks may surround "://" and the colon, and the
// port may be a word of its own. `port` is the text of a separate field, or "". False with a
// sentence; the key upstream-url makes the remaining checks.
bool typed_pools(const char *text, const char *port, struct config_list *pools,
                 struct error *problem);
// Copies the result of plain_text_next_word. False at the end of the text.
bool typed_next_word(const char **remainder, char word[CONFIG_TEXT_SIZE]);

#endif
