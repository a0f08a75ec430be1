// The first start in a browser (--setup). While pool file or daemon are missing, `shoal node`
// serves a page with the cards of Settings that ask for them. The answers are added to the settings
// in the data directory, and the node starts.
//
// Only a person with the code from the log, or from the home server's app page, can use the page:
// otherwise the first visitor in the network could take over the node.
#ifndef SHOAL_NODE_SETUP_SETUP_H
#define SHOAL_NODE_SETUP_SETUP_H

#include "node/config/config.h"

// Whether the page is enabled and needed.
bool setup_is_needed(const struct config *config);
// Serves the page until the configuration is complete. False if the node must not start: after a
// signal, or after a failure, which is logged and sets *failure.
bool setup_run(const struct config *config, int argc, const char *const *argv,
               struct error *failure);

#endif
