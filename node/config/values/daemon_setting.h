// Recognises settings of a coin daemon, which operators copy from bitcoin.conf into the node's
// configuration, and says what to write instead. Used for names that are not keys. No I/O.
#ifndef SHOAL_NODE_CONFIG_VALUES_DAEMON_SETTING_H
#define SHOAL_NODE_CONFIG_VALUES_DAEMON_SETTING_H

// The advice for such a setting, to follow "NAME is "; nullptr for any other name. `text` may be a
// whole line or flag, such as "-rpcport=8332". The advice does not repeat the value.
const char *daemon_setting_advice(const char *text);
// True for a section of bitcoin.conf, such as "main".
bool daemon_setting_is_network(const char *section);

#endif
