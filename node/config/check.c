#include "node/config/check.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/encoding/decimal.h"
#include "node/base/encoding/hex.h"
#include "node/base/addresses/home_network.h"
#include "node/base/addresses/ip.h"
#include "node/base/addresses/url.h"
#include "node/config/values/http_url.h"
#include "node/config/values/pool_url.h"
#include "node/config/values/receiver.h"

#define CUT_PASSWORD "has /, ? or # in its password: write %2F, %3F or %23 instead"
// The defaults of OTLP/HTTP.
#define OTLP_PORT ":4318"
#define OTLP_PATH "/v1/traces"

static bool is_ip(const char *text, size_t size)
{
    struct ip ip;
    return ip_parse_host(text, size, &ip);
}

bool config_address_is_home(const char *address)
{
    struct ip ip;
    const char *colon = strrchr(address, ':');
    return strncmp(address, "0.0.0.0:", 8) == 0 || strncmp(address, "[::]:", 5) == 0 ||
           (colon != nullptr && ip_parse_host(address, (size_t)(colon - address), &ip) &&
            (ip_is_home(&ip) || home_network_is_shared_address(&ip)));
}

void config_reduce_to_host(char text[CONFIG_TEXT_SIZE])
{
    const struct url url = url_split(text);
    size_t size = url.host.size;
    if (size > 0 && url.host.at[size - 1] == '.')
        size--;
    if (size == 0 || memchr(url.host.at, ':', size) != nullptr) // an IPv6 address stays as it is
        return;
    memmove(text, url.host.at, size);
    memset(text + size, 0, CONFIG_TEXT_SIZE - size);
}

void config_complete_address(char address[CONFIG_TEXT_SIZE])
{
    char port[6];
    const char *digits = address[0] == ':' ? address + 1 : address;
    size_t size = strlen(digits);
    if (size == 0 || size >= sizeof(port) || strspn(digits, "0123456789") != size)
        return;
    memcpy(port, digits, size + 1);
    snprintf(address, CONFIG_TEXT_SIZE, "0.0.0.0:%s", port);
}

bool config_check_address(const char *value, struct error *wrong)
{
    if (strncmp(value, "unix:", 5) == 0)
        return value[5] != '\0' || error_set(wrong, "has no path after unix:");
    const char *colon = strrchr(value, ':');
    uint64_t port;
    if (colon == nullptr || colon == value)
        return error_set(wrong, "is not an address with a port");
    if (!decimal_decode(colon + 1, strlen(colon + 1), 65535, &port))
        return error_set(wrong, "has no valid port (0 to 65535)");
    return is_ip(value, (size_t)(colon - value)) ||
           error_set(wrong, "has no valid IP address before the port");
}

bool config_check_url(const char *value, struct error *wrong)
{
    const struct url url = url_split(value);
    uint16_t port;
    if (!url_is_http(&url) || url.remainder.size == 0)
        return error_set(wrong, "is not an http:// or https:// URL");
    if (url.host.size == 0)
        return error_set(wrong, "has no host");
    return !url.has_port || url_read_port(&url, &port) ||
           error_set(wrong, "%s",
                     strchr(url.tail.at, '@') == nullptr ? "has no valid port (1 to 65535)"
                                                         : CUT_PASSWORD);
}

bool config_is_host(struct text_span text)
{
    return host_port_is_name(text) || is_ip(text.at, text.size);
}

// Without a scheme, any line of bitcoin.conf, a path or "https//HOST" would pass for a host.
static bool is_bare_daemon(const struct url *url)
{
    // In "https/://USER:PASSWORD@HOST", the password would be part of the path, which is logged.
    if (!url->has_login && !url->has_port && strstr(url->tail.at, "://") != nullptr)
        return false;
    return url->host.at[0] == '[' ||
           (config_is_host(url->host) && strncmp(url->host.at + url->host.size, "//", 2) != 0);
}

// A password with /, ? or # ends the host early, and its beginning would be taken for the host.
// The name of a wallet, which ends a path, may have @.
static bool has_cut_password(const struct url *url)
{
    return memchr(url->remainder.at, ':', url->remainder.size - url->tail.size) != nullptr &&
           strchr(url->tail.at, '@') != nullptr && strncmp(url->tail.at, "/wallet/", 8) != 0;
}

bool config_read_daemon(char url[CONFIG_TEXT_SIZE], struct error *wrong)
{
    const struct url typed = url_split(url);
    // Home servers show the RPC address with the scheme btcrpc or btcstandup. Any other scheme may
    // be a mistyped https, and http would expose the password.
    if (typed.has_scheme && !url_is_http(&typed) && !url_part_is(typed.scheme, "btcrpc") &&
        !url_part_is(typed.scheme, "btcstandup"))
        return error_set(wrong, "%s",
                         strncasecmp(url, "stratum", 7) == 0
                             ? "is the address of a pool, not of a full node"
                             : "begins with neither http:// nor https://");
    if (has_cut_password(&typed))
        return error_set(wrong, "%s", CUT_PASSWORD);
    if (!typed.has_scheme && !is_bare_daemon(&typed))
        return error_set(wrong, "is neither a URL nor HOST:PORT");
    if (!url_set_scheme(url, CONFIG_TEXT_SIZE,
                        url_part_is(typed.scheme, "https") ? "https" : "http"))
        return error_set(wrong, "is too long");
    return config_check_url(url, wrong);
}

static bool ends_with(struct text_span text, const char *ending)
{
    size_t size = strlen(ending);
    return text.size >= size && strncasecmp(text.at + text.size - size, ending, size) == 0;
}

// The path of a collector's URL without OTLP_PATH. Manuals give the URL with and without it.
static struct text_span base_path(struct text_span path)
{
    while (ends_with(path, "/"))
        path.size--;
    if (ends_with(path, OTLP_PATH))
        path.size -= strlen(OTLP_PATH);
    return path;
}

bool config_read_collector(char url[CONFIG_TEXT_SIZE], struct error *wrong)
{
    char whole[CONFIG_TEXT_SIZE] = "";
    bool has_scheme = url_split(url).has_scheme;
    if (has_scheme && strncasecmp(url, "grpc", 4) == 0)
        return error_set(wrong, "is for OTLP over gRPC");
    if (has_scheme && strncasecmp(url, "http", 4) != 0)
        return error_set(wrong, "begins with neither http:// nor https://");
    if (strpbrk(url, " \t") != nullptr)
        return error_set(wrong, "has a space");
    if (!config_read_daemon(url, wrong)) // completes the scheme
        return false;
    const struct url parts = url_split(url);
    struct text_span path = base_path(parts.path);
    if (ends_with(path, "/v1/metrics") || ends_with(path, "/v1/logs"))
        return error_set(wrong, "is for metrics or logs, not for traces");
    int size = snprintf(whole, sizeof(whole), "%.*s%s%.*s" OTLP_PATH "%.*s", (int)(path.at - url),
                        url, has_scheme || parts.has_port ? "" : OTLP_PORT, (int)path.size, path.at,
                        (int)parts.query.size, parts.query.at);
    memcpy(url, whole, sizeof(whole));
    explicit_bzero(whole, sizeof(whole));
    return size < CONFIG_TEXT_SIZE || error_set(wrong, "is too long");
}

bool config_check_origin(const char *value, struct error *wrong)
{
    if (!config_check_url(value, wrong))
        return false;
    const struct url url = url_split(value);
    const char *host = url.remainder.at;
    size_t size =
        strspn(host, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.:[]");
    if (host[size] == '/')
        return error_set(wrong,
                         "has a slash after the host: write only http://HOST or http://HOST:PORT");
    if (host[size] != '\0')
        return error_set(wrong, "has a character that is not allowed in a host name");
    if (url_part_is(url.port, url_part_is(url.scheme, "https") ? "443" : "80"))
        return error_set(wrong, "has the default port, which browsers leave out: remove it");
    return true;
}

bool config_check_socket(const char *value, struct error *wrong)
{
    const char *colon = strrchr(value, ':');
    if (strncmp(value, "unix:", 5) == 0)
        return error_set(wrong, "is a Unix socket, which other nodes cannot reach");
    if (!config_check_address(value, wrong))
        return false;
    return strtoul(colon + 1, nullptr, 10) != 0 ||
           error_set(wrong, "has no valid port (1 to 65535)");
}

bool config_check_public(const char *value, struct error *wrong)
{
    return is_ip(value, strlen(value)) || config_check_socket(value, wrong);
}

bool config_check_receiver(const char *value, struct error *wrong)
{
    struct receiver receiver;
    if (!receiver_parse(value, &receiver, wrong))
        return false;
    if (receiver.kind != RECEIVER_MAIL && !config_check_url(receiver.url, wrong))
        return false;
    return http_url_check(receiver.url, 0, wrong) ||
           error_set_code(wrong, ERROR_ONCE_ACCEPTED, "%s", wrong->text);
}

bool config_check_pool(const char *value, struct error *wrong)
{
    struct pool_url pool;
    return pool_url_parse(value, &pool, wrong);
}

bool seed_name_parse(const char *text, struct seed_name *seed, struct error *wrong)
{
    const char *slash = strrchr(text, '/');
    size_t size = slash == nullptr ? strlen(text) : (size_t)(slash - text);
    memset(seed, 0, sizeof(*seed));
    if (!host_port_parse((struct text_span){text, size}, seed->host, &seed->port, wrong))
        return false;
    seed->has_key = slash != nullptr;
    return slash == nullptr ||
           hex_decode(slash + 1, strlen(slash + 1), seed->key, sizeof(seed->key)) ||
           error_set(wrong, "has no key of 64 hex digits after the slash");
}

// An IPv6 address may lack its brackets, unless its last group could be a port.
static bool is_bare_ipv6(struct text_span text)
{
    char bracketed[CONFIG_TEXT_SIZE + 2];
    const char *colon = memrchr(text.at, ':', text.size);
    int size = snprintf(bracketed, sizeof(bracketed), "[%.*s]", (int)text.size, text.at);
    return colon != nullptr && strspn(colon + 1, "0123456789") < 4 &&
           is_ip(bracketed, (size_t)size);
}

bool config_read_seed(char text[CONFIG_TEXT_SIZE], struct error *wrong)
{
    char whole[CONFIG_TEXT_SIZE + 16];
    struct seed_name seed;
    struct text_span host = {text, strcspn(text, "/")};
    bool needs_brackets = is_bare_ipv6(host);
    if (!needs_brackets && !config_is_host(host))
        return strchr(text, ':') != nullptr ? seed_name_parse(text, &seed, wrong)
                                            : error_set(wrong, "has no valid host");
    snprintf(whole, sizeof(whole), needs_brackets ? "[%.*s]:%d%s" : "%.*s:%d%s", (int)host.size,
             host.at, CONFIG_PEER_PORT, text + host.size);
    if (!seed_name_parse(whole, &seed, wrong))
        return false;
    memcpy(text, whole, strlen(whole) + 1); // a valid host and key are shorter than any value
    return true;
}

bool config_read_seeds(const char *text, struct config_list *seeds, struct error *wrong)
{
    char word[CONFIG_TEXT_SIZE];
    for (struct text_span next; (next = plain_text_next_word(&text)).size > 0;) {
        snprintf(word, sizeof(word), "%.*s", (int)next.size, next.at);
        bool is_item_end = strchr(",;\r\n", text[strspn(text, " \t\"'")]) != nullptr;
        if (!is_item_end && (strcmp(word, "seed") == 0 || strcmp(word, "--seed") == 0))
            continue; // copied with the value, from a file, a command or the log
        // Any word of a sentence is a valid host name.
        if (!is_item_end && strpbrk(word, ".:/") == nullptr)
            return error_set(wrong, "has a word that is no valid host: separate seeds with commas");
        if (!config_read_seed(word, wrong))
            return false;
        if (seeds->count == CONFIG_LIST_MAX)
            return error_set(wrong, "is one of more than %d items", CONFIG_LIST_MAX);
        (void)strncpy(seeds->items[seeds->count++], word, CONFIG_TEXT_SIZE);
    }
    return true;
}

bool config_add_seed(struct config_list *seeds, const char *seed)
{
    for (size_t i = 0; i < seeds->count; i++) {
        if (strcasecmp(seeds->items[i], seed) == 0)
            return false;
    }
    if (seeds->count == CONFIG_LIST_MAX)
        return false;
    snprintf(seeds->items[seeds->count++], CONFIG_TEXT_SIZE, "%s", seed);
    return true;
}

bool config_check_host(const char *value, struct error *wrong)
{
    char host[CONFIG_HOST_SIZE];
    uint16_t port;
    if (!host_port_parse(text_span_of(value), host, &port, wrong))
        return false;
    return strchr(host, ':') == nullptr || error_set(wrong, "is an IPv6 address");
}

bool config_check_contact(const char *value, struct error *wrong)
{
    char host[CONFIG_HOST_SIZE];
    uint16_t port;
    return host_port_parse_partly(value, host, &port, wrong);
}

bool config_parse_secret(const char *text, uint8_t secret[CONFIG_SECRET_SIZE])
{
    uint8_t any = 0;
    if (!hex_decode(text, strlen(text), secret, CONFIG_SECRET_SIZE))
        return false;
    for (size_t i = 0; i < CONFIG_SECRET_SIZE; i++)
        any |= secret[i];
    return any != 0;
}
