// Checks a fall-back pool before it is saved: it must accept a connection and a subscription. Sends
// neither a user name nor a password, since pools ban clients whose logins fail. The call blocks.
#ifndef SHOAL_NODE_MINING_TRIAL_UPSTREAM_H
#define SHOAL_NODE_MINING_TRIAL_UPSTREAM_H

#include "node/base/error.h"
#include "node/config/config.h"

// `urls` is a value of upstream-url, `proxy` one of proxy. Asks all pools at once. Returns false
// with a message about the first one that fails.
bool trial_upstream_run(const struct config_list *urls, const char *proxy, struct error *problem);

#endif
