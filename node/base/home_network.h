// Recognises host names that exist only inside a home or office network (for addresses: ip.h). The
// HTTP server uses them to decide which Host fields it accepts, and the configuration to decide
// whether a URL needs TLS. Does not resolve names.
#ifndef SHOAL_NODE_BASE_HOME_NETWORK_H
#define SHOAL_NODE_BASE_HOME_NETWORK_H

#include <stdbool.h>

// True for names that no public name server can answer, so that no website can have one:
// "umbrel.local" (RFC 6762), "nas.lan", "pi.home.arpa" (RFC 8375), "pi.internal", names without a
// dot, and Tor's ".onion" (RFC 7686).
bool home_network_has_name(const char *name);

#endif
