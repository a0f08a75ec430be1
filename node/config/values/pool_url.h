// Addresses of fall-back pools: what an operator writes as upstream-url. Used by the table of keys
// and by node/mining/upstream. Does not resolve or connect.
//
// Pools publish their address in many forms, and mining software accepts most of them:
// stratum+tcp://HOST:PORT, stratum+ssl://HOST:PORT, HOST:PORT, tcp://, ssl://, a #option at the
// end.
#ifndef SHOAL_NODE_CONFIG_VALUES_POOL_URL_H
#define SHOAL_NODE_CONFIG_VALUES_POOL_URL_H

#include "node/base/error.h"
#include "node/config/values/host_port.h"

struct pool_url {
    bool is_own_pool; // "pool": any node of this pool that serves miners; no host or port
    char host[CONFIG_HOST_SIZE]; // a name or an IP address; IPv6 without brackets
    uint16_t port;
    bool is_encrypted;
};

#define POOL_URL_RANGE "an address such as stratum+tcp://solo.example.org:3333, or pool"

// False with the reason, which does not repeat the text: "has no valid port".
bool pool_url_parse(const char *text, struct pool_url *pool, struct error *wrong);
// Writes a valid address as messages name it: HOST:PORT, or words for "pool".
#define POOL_URL_NAME_SIZE (CONFIG_HOST_SIZE + sizeof("[]:65535"))
void pool_url_name(const char *text, char name[POOL_URL_NAME_SIZE]);

#endif
