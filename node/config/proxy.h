// A proxy that was set in a browser or restored from a backup is saved in CONFIG_SETUP_FILE. If
// that file loses the line, the node must not begin to connect directly. So the data directory has
// a copy of the value (node/io/proxy_copy.h), which is the default of the key:
//
//   the key in the settings                          the copy   the node
//   has a value                                      any        uses that value
//   empty in configuration file, environment, flag   any        connects directly
//   missing, or empty in CONFIG_SETUP_FILE           missing    connects directly
//   missing, or empty in CONFIG_SETUP_FILE           valid      uses it, and reports a problem
//   missing, or empty in CONFIG_SETUP_FILE           unusable   does not start
//
// An empty value in CONFIG_SETUP_FILE is no choice of the owner: Settings writes none, so it comes
// from a backup or from a file that was cut off.
#ifndef SHOAL_NODE_CONFIG_PROXY_H
#define SHOAL_NODE_CONFIG_PROXY_H

#include "node/config/config.h"

// Suffix added to the path of CONFIG_SETUP_FILE. Settings tests a draft of that file under another
// name, so the draft is read without the copy.
#define CONFIG_PROXY_COPY_ENDING ".proxy"
#define CONFIG_PROXY_COPY        CONFIG_SETUP_FILE CONFIG_PROXY_COPY_ENDING
#define CONFIG_PROXY_LOST_REMEDY "set proxy again, or set it to an empty value to connect directly"

enum config_layer config_proxy_source(const struct config *config);
// True if the proxy was taken from the copy.
bool config_proxy_is_from_copy(const struct config *config);

#endif
