#include "node/io/start_check.h"
#include <stdlib.h>
#include <string.h>
#include "node/config/check.h"
#include "node/io/certificate.h"
#include "node/io/pool/value.h"
#include "sharechain/pool/anchor.h"
#include "sharechain/pool/built_in.h"

bool start_check_read_pool(const struct config *config, struct pool *pool, struct error *error)
{
    if (pool_value_read(config->pool, pool, error) && pool_anchor_check(pool, error))
        return true;
    error_prefix(error, "pool: ");
    return false;
}

// A first node would mint a chain of its own beside that of the public pool.
static bool check_first_node(const struct config *config, const struct pool *pool,
                             struct error *error)
{
    return !config->is_first_node || !pool_is_built_in(pool) ||
           error_set(error,
                     "first-node: not allowed in the built-in pool %s; remove the setting. Without "
                     "peers, miners mine solo",
                     pool->name);
}

bool start_check_aux_daemon(const struct config *config, const struct pool *pool,
                            struct error *error)
{
    return config->aux_daemon.urls.count == 0 || pool->aux_chain != nullptr ||
           error_set(error, "aux-daemon: this pool has no auxiliary chain; remove the setting, or "
                            "use the pool file of a pool with merged mining (aux_chain)");
}

// 0 for a Unix socket, for "", and if the system chooses the port.
static unsigned long port_of(const char *address)
{
    const char *colon = strrchr(address, ':');
    return colon == nullptr || strncmp(address, "unix:", 5) == 0 ? 0
                                                                 : strtoul(colon + 1, nullptr, 10);
}

// Behind a proxy, the node does not listen for peers.
static size_t peer_listen_count(const struct config *config)
{
    return config->proxy[0] != '\0' ? 0 : config->peer_listen.count;
}

static bool check_peer_ports(const struct config *config, struct error *error)
{
    struct error ignored;
    for (size_t i = 1; i < peer_listen_count(config); i++) {
        unsigned long first = port_of(config->peer_listen.items[0]);
        unsigned long port = port_of(config->peer_listen.items[i]);
        if (port != first)
            return error_set(
                error, "peer-listen: ports %lu and %lu differ: use the same port for all addresses",
                first, port);
    }
    for (size_t i = 0; i < config->peer_public.count && peer_listen_count(config) == 0; i++) {
        if (!config_check_socket(config->peer_public.items[i], &ignored))
            return error_set(
                error,
                "peer-public: \"%.80s\" has no port, and peer-listen is not set: add the port",
                config->peer_public.items[i]);
    }
    return true;
}

struct listened {
    const char *key, *address;
};

// True if a listener at `wide` leaves no room for one at `other`. Whether [::] includes IPv4
// depends on the listener, so that case is left to the system.
static bool covers(const char *wide, const char *other)
{
    if (port_of(wide) == 0 || port_of(wide) != port_of(other))
        return false;
    return strcmp(wide, other) == 0 ||
           (other[0] == '[' ? strncmp(wide, "[::]:", 5) : strncmp(wide, "0.0.0.0:", 8)) == 0;
}

static bool check_listeners(const struct config *config, struct error *error)
{
    struct listened all[3 * CONFIG_LIST_MAX + 1] = {{"http-listen", config->http_listen}};
    size_t count = 1;
    for (size_t i = 0; i < peer_listen_count(config); i++)
        all[count++] = (struct listened){"peer-listen", config->peer_listen.items[i]};
    for (size_t i = 0; i < config->stratum_listen.count; i++)
        all[count++] = (struct listened){"stratum-listen", config->stratum_listen.items[i]};
    for (size_t i = 0; i < config->stratum_listen_proxied.count; i++)
        all[count++] =
            (struct listened){"stratum-listen-proxied", config->stratum_listen_proxied.items[i]};
    for (const struct listened *a = all; a < all + count; a++) {
        for (const struct listened *b = a + 1; b < all + count; b++) {
            if (covers(a->address, b->address) || covers(b->address, a->address))
                return error_set(error,
                                 "%s: %.80s uses the same port as %.80s of %s; choose another port",
                                 a->key, a->address, b->address, b->key);
        }
    }
    return true;
}

static bool check_certificate(const struct config *config, struct error *error)
{
    struct certificate_files files = {.identity = nullptr};
    certificate_files_read(&files, config);
    bool is_right = !error_is_set(&files.error);
    if (!is_right)
        *error = files.error;
    certificate_files_clear(&files);
    return is_right;
}

bool start_check(const struct config *config, const struct pool *pool, struct error *error)
{
    return check_first_node(config, pool, error) && start_check_aux_daemon(config, pool, error) &&
           check_peer_ports(config, error) && check_listeners(config, error) &&
           check_certificate(config, error);
}

bool start_check_refuse_seedless(const struct config *config, const struct pool *pool,
                                 struct error *error)
{
    if (config->proxy[0] != '\0')
        return error_set(
            error,
            "seed: missing; behind a proxy the node needs a seed or an invitation that has one. "
            "Ask a member whose node accepts connections, or give --seed HOST:PORT of such a node");
    return error_set(
        error,
        "seed: missing; give --seed HOST:PORT of a node of the pool (\"shoal dht\" there shows "
        "its line), %s",
        pool_is_built_in(pool)
            ? "or --rendezvous 1 to search for nodes in the mainline DHT"
            : "--rendezvous 1 if its nodes use that, or --first-node if this is the first "
              "node of a new pool");
}
