// Reads settings from the configuration file of a coin daemon, such as litecoin.conf, by the rules
// of Bitcoin Core. Included files are not read. No I/O.
#ifndef SHOAL_NODE_IO_DAEMON_DAEMON_CONF_H
#define SHOAL_NODE_IO_DAEMON_DAEMON_CONF_H

#include "node/base/plain_text.h"

// The first value of the key for this network ("main", "regtest"), else the first one for all
// networks. Empty if there is none. The result is a part of `text`.
struct text_span daemon_conf_value(struct text_span text, const char *network, const char *key);

#endif
