// Reads settings from the configuration file of a coin daemon, such as litecoin.conf, by the rules
// of Bitcoin Core. Also recognises parts of that file which an
// operator has pasted as user or password. No I/O.
#ifndef SHOAL_NODE_IO_DAEMON_CONF_H
#define SHOAL_NODE_IO_DAEMON_CONF_H

#include "node/base/encoding/plain_text.h"

// The first value of the key for this network ("main", "regtest"), else the first one for all
// networks. Empty if there is none. The result is a part of `text`.
struct text_span daemon_conf_value(struct text_span text, const char *network, const char *key);
// Value i of a key that may be repeated, in the same order.
struct text_span daemon_conf_item(struct text_span text, const char *network, const char *key,
                                  size_t i);
// What follows "KEY=" in a pasted line; `text` itself if it does not begin so.
const char *daemon_conf_skip_key(const char *text, const char *key);
// Names the mistake and its remedy if rejected credentials contain a wrong part of the file, such
// as the hash of rpcauth; else nullptr. Any text can be a password, so ask only after a rejection.
const char *daemon_conf_login_mistake(const char *user, const char *password);

#endif
