// Checks a proxy before it is saved: it must accept a connection and the login. Contacts no other
// host. The call blocks.
#ifndef SHOAL_NODE_MINING_TRIAL_PROXY_H
#define SHOAL_NODE_MINING_TRIAL_PROXY_H

#include "node/io/net/proxy.h"

// `url` is a checked value of the key proxy, and not empty. False unless the state in *view is
// NET_PROXY_UP.
bool trial_proxy(const char *url, struct net_proxy_view *view);

#endif
