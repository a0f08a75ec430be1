// Reads power and temperature of the miners that are connected to this node: from AxeOS (Bitaxe and
// relatives) at port 80, and from the cgminer API at port 4028. It only reads and needs no
// credentials.
//
// A miner chooses the address that it connects from, but it must not choose other machines for the
// node to connect to. So only the address of an authorized connection is asked, only if it is
// private and neither a load balancer's nor this machine's, only these two ports, without
// redirects, with limits of size and time. There is no scan.
#ifndef SHOAL_NODE_MINING_DEVICES_DEVICES_H
#define SHOAL_NODE_MINING_DEVICES_DEVICES_H

#include "node/base/env.h"
#include "node/coin/script.h"
#include "node/mining/devices/device_reply.h"
#include "node/mining/devices/heat.h"
#include "node/io/net/loop.h"
#include "node/io/net/tcp.h"
#include "stratum/stratum.h"

#define DEVICES_MAX 2048

// An authorized connection of a miner.
struct device_session {
    const struct net_address *address;
    bool is_proxied; // the address is one that a load balancer reports
    const struct script *payout;
    const char *worker; // "" for none
};
typedef void device_session_seen(void *visitor, const struct device_session *session);

struct devices_options {
    struct net_loop *loop;
    const struct env *env;
    // Calls `seen` for the next authorized connections; true at the end of the walk.
    bool (*next_sessions)(void *context, struct stratum_walk *walk, device_session_seen *seen,
                          void *visitor);
    void *context;
    struct heat *heat; // is told of each device at each look at the connections
    // For tests: devices on loopback at other ports, asked more often. 0: the real values.
    uint16_t http_port, cgminer_port;
    int64_t interval_ms;
    bool has_loopback;
};

struct devices;

// nullptr if the system lacks resources. Begins at once.
struct devices *devices_new(const struct devices_options *options);
void devices_free(struct devices *devices); // nullptr is allowed
// The guard for addresses: true if the device there may be asked.
bool devices_may_request(const struct devices_options *options,
                         const struct device_session *session);
bool devices_is_hot(const struct devices *devices, const struct script *payout, const char *worker);
// The last figures of a worker's device. False if none arrived in the last ten minutes, if several
// devices share the worker's name, or if devices is nullptr.
bool devices_find(const struct devices *devices, const struct script *payout, const char *worker,
                  struct now now, struct device_figures *figures);
// The devices that have answered their last request with a demand for a password.
struct locked_devices {
    size_t count;
    const char *worker; // the first of their names, until the next turn of the loop
    bool is_recent;     // such an answer came in the last ten minutes; its device may return
};
struct locked_devices devices_locked(const struct devices *devices, struct now now);
// The address at which that device is asked; IP_NONE if it is not.
struct ip devices_address(const struct devices *devices, const struct script *payout,
                          const char *worker);

#endif
