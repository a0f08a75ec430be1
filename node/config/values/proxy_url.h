// The value of the key `proxy`: socks5://[USER:PASSWORD@]HOST:PORT. Used by the table of keys and
// by node/io/net/proxy.h. Does not resolve or connect.
#ifndef SHOAL_NODE_CONFIG_VALUES_PROXY_URL_H
#define SHOAL_NODE_CONFIG_VALUES_PROXY_URL_H

#include "node/config/values/host_port.h"

#define PROXY_URL_SIZE      1024
#define PROXY_URL_PART_SIZE 256 // RFC 1929 has one byte for each size
#define PROXY_URL_NAME_SIZE (CONFIG_HOST_SIZE + 8)
#define PROXY_URL_RANGE     "socks5://HOST:PORT, such as socks5://127.0.0.1:9050 for Tor, or empty"
// The notice for an operator before or when a node with a proxy joins a pool.
#define PROXY_PUBLIC                                                                               \
    "Peers see the address of the proxy instead of yours. They still see the payout addresses "    \
    "and the hashrate of your miners."
// The reason why a node without a proxy does not contact an onion address.
#define PROXY_ONION_REMEDY "set proxy, or use \"Hide the IP address (Tor)\" in Settings"
#define PROXY_ONION        "an onion address needs Tor: " PROXY_ONION_REMEDY
#define PROXY_ONION_BOOTSTRAP                                                                      \
    "an onion address cannot serve the mainline DHT, because Tor carries no UDP; for a seed "      \
    "at such an address, " PROXY_ONION_REMEDY

struct proxy_url {
    char host[CONFIG_HOST_SIZE]; // IPv6 without brackets; localhost becomes 127.0.0.1
    uint16_t port;
    char user[PROXY_URL_PART_SIZE], password[PROXY_URL_PART_SIZE]; // both or none
};

// Also accepts socks5h://, socks:// and no scheme, in any case. False with the reason, which does
// not repeat the text: "has no valid port (1 to 65535)". The caller wipes the password.
bool proxy_url_parse(const char *text, struct proxy_url *proxy, struct error *wrong);
// Checks a typed value, and rewrites its scheme as socks5://.
bool proxy_url_read(char text[PROXY_URL_SIZE], struct error *wrong);
// "127.0.0.1:9050" or "[::1]:9050".
void proxy_url_name(const struct proxy_url *proxy, char name[PROXY_URL_NAME_SIZE]);

#endif
