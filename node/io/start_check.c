#include "node/io/start_check.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include "node/base/addresses/ip.h"
#include "node/coin/address_typed.h"
#include "node/coin/chain_names.h"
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

static bool read_fee_address(const char *key, const char *text, const struct chain_params *chain,
                             struct script *script, struct error *error)
{
    struct error why;
    if (text[0] == '\0')
        return error_set(error, "%s: missing; the fee needs your %s address", key,
                         chain_title(chain));
    return address_typed_decode_new(chain, text, script, &why) ||
           error_set(error, "%s: %s", key, why.text);
}

bool start_check_read_fee(const struct config *config, const struct pool *pool, struct payee *payee,
                          struct error *error)
{
    struct error why;
    *payee = (struct payee){};
    if (config->stratum_fee == 0)
        return true;
    if (config->stratum_listen_customers.count == 0)
        return error_set(error, "stratum-fee: needs stratum-listen-customers, the only port at "
                                "which miners pay it");
    if (!read_fee_address("stratum-fee-address", config->stratum_fee_address, pool->chain,
                          &payee->payout, error))
        return false;
    if (pool->aux_chain == nullptr)
        return config->stratum_fee_aux_address[0] == '\0' ||
               error_set(error, "stratum-fee-aux-address: this pool has no auxiliary chain; remove "
                                "the setting");
    const struct chain_params *aux = &pool->aux_chain->params;
    return read_fee_address("stratum-fee-aux-address", config->stratum_fee_aux_address, aux,
                            &payee->aux, error) &&
           (address_typed_check_aux(aux, &payee->payout, &payee->aux, &why) ||
            error_set(error, "stratum-fee-aux-address: %s", why.text));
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
    bool is_ipv6_only; // as the listener of this key sets it in net_listen_options
};

static bool read_host(const char *address, struct ip *ip)
{
    if (strncmp(address, "*:", 2) == 0)
        return ip_parse("::", ip);
    return ip_parse_host(address, (size_t)(strrchr(address, ':') - address), ip);
}

// True if the listener `wide` leaves no room for `other`.
static bool covers(const struct listened *wide, const struct listened *other)
{
    struct ip ip, other_ip;
    if (port_of(wide->address) == 0 || port_of(wide->address) != port_of(other->address))
        return false;
    if (!read_host(wide->address, &ip) || !read_host(other->address, &other_ip))
        return strcmp(wide->address, other->address) == 0;
    if (!ip_equal(&ip, &(struct ip){.family = ip.family}))
        return ip_equal(&ip, &other_ip);
    return ip.family == other_ip.family || (ip.family == IP_V6 && !wide->is_ipv6_only);
}

static size_t list_stratum(const char *key, const struct config_list *addresses,
                           struct listened *out)
{
    for (size_t i = 0; i < addresses->count; i++)
        out[i] = (struct listened){key, addresses->items[i], addresses->count > 1};
    return addresses->count;
}

static bool check_listeners(const struct config *config, struct error *error)
{
    struct listened all[4 * CONFIG_LIST_MAX + 1] = {{"http-listen", config->http_listen, false}};
    size_t count = 1;
    for (size_t i = 0; i < peer_listen_count(config); i++)
        all[count++] = (struct listened){"peer-listen", config->peer_listen.items[i], true};
    count += list_stratum("stratum-listen", &config->stratum_listen, all + count);
    count += list_stratum("stratum-listen-proxied", &config->stratum_listen_proxied, all + count);
    count +=
        list_stratum("stratum-listen-customers", &config->stratum_listen_customers, all + count);
    for (const struct listened *a = all; a < all + count; a++) {
        for (const struct listened *b = a + 1; b < all + count; b++) {
            if (covers(a, b) || covers(b, a))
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

static bool check_data(const struct config *config, struct error *error)
{
    const size_t size_max =
        sizeof(((struct sockaddr_un *)nullptr)->sun_path) - sizeof("/control.sock");
    struct stat status;
    if (strlen(config->data) > size_max)
        return error_set(error,
                         "data: the path is too long for the control socket; choose one of at most "
                         "%zu characters",
                         size_max);
    if (stat(config->data, &status) == 0 ? !S_ISDIR(status.st_mode) : errno == ENOTDIR)
        return error_set(error, "data: %s is not a directory; choose another path", config->data);
    return true;
}

bool start_check(const struct config *config, const struct pool *pool, struct error *error)
{
    struct payee fee;
    return check_first_node(config, pool, error) && start_check_aux_daemon(config, pool, error) &&
           check_peer_ports(config, error) && check_listeners(config, error) &&
           start_check_read_fee(config, pool, &fee, error) && check_certificate(config, error) &&
           check_data(config, error);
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
