// Recognises the names and addresses of networks that a website is not part of: a home or office
// network, a cluster, a VPN (for private addresses: ip.h). The HTTP server uses them to decide
// which clients and Host fields it accepts. Does not resolve names.
#ifndef SHOAL_NODE_BASE_ADDRESSES_HOME_NETWORK_H
#define SHOAL_NODE_BASE_ADDRESSES_HOME_NETWORK_H

struct ip;

// True for names that only a machine of the local network can take, such as "umbrel.local",
// "nas.fritz.box", "pool.default.svc" and names without a dot.
bool home_network_has_name(const char *name);
// True for names whose address no website and no machine of the local network can choose, such as
// those of Tailscale and Tor.
bool home_network_is_assigned_name(const char *name);
// True for 100.64.0.0/10 (RFC 6598). Tailscale uses these addresses, but so do providers for the
// customers behind their NAT: such an address alone does not make a client trustworthy.
bool home_network_is_shared_address(const struct ip *ip);

#endif
