#include "node/io/net/uv_state.h"
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include "node/base/shortage.h"
#include "node/base/encoding/decimal.h"

void net_address_from_socket(const struct sockaddr *from, struct net_address *to)
{
    memset(to, 0, sizeof(*to));
    if (from->sa_family == AF_INET) {
        struct sockaddr_in v4;
        memcpy(&v4, from, sizeof(v4));
        to->ip = ip_v4((const uint8_t *)&v4.sin_addr);
        to->port = ntohs(v4.sin_port);
    } else if (from->sa_family == AF_INET6) {
        struct sockaddr_in6 v6;
        memcpy(&v6, from, sizeof(v6));
        to->ip = ip_v6(v6.sin6_addr.s6_addr);
        to->port = ntohs(v6.sin6_port);
    } else {
        to->is_unix = true;
    }
}

bool net_address_to_socket(const struct net_address *from, struct sockaddr_storage *to)
{
    memset(to, 0, sizeof(*to));
    if (from->is_unix)
        return false;
    if (from->ip.family == IP_V4) {
        struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(from->port)};
        memcpy(&v4.sin_addr, from->ip.bytes, 4);
        memcpy(to, &v4, sizeof(v4));
        return true;
    }
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(from->port)};
    memcpy(&v6.sin6_addr, from->ip.bytes, 16);
    memcpy(to, &v6, sizeof(v6));
    return true;
}

void net_address_to_text(const struct net_address *address, char out[NET_ADDRESS_TEXT_SIZE])
{
    if (address->is_unix)
        snprintf(out, NET_ADDRESS_TEXT_SIZE, "unix");
    else
        ip_port_to_text(&address->ip, address->port, out);
}

bool net_address_equal(const struct net_address *a, const struct net_address *b)
{
    return ip_equal(&a->ip, &b->ip) && a->port == b->port;
}

bool net_target_parse(const char *text, struct net_target *target)
{
    memset(target, 0, sizeof(*target));
    if (strncmp(text, "unix:", 5) == 0) {
        target->path = text + 5;
        return text[5] != '\0';
    }
    const char *colon = strrchr(text, ':');
    uint64_t number;
    if (colon == nullptr || strlen(colon + 1) > 5 ||
        !decimal_decode(colon + 1, strlen(colon + 1), UINT16_MAX, &number))
        return false;
    int port = (int)number;
    char host[INET6_ADDRSTRLEN + 2];
    size_t size = (size_t)(colon - text);
    if (size == 0 || size >= sizeof(host))
        return false;
    memcpy(host, text, size);
    host[size] = '\0';
    if (strcmp(host, "*") == 0) {
        target->is_any_family = true;
        return uv_ip6_addr("::", port, (struct sockaddr_in6 *)&target->address) == 0;
    }
    if (host[0] == '[' && host[size - 1] == ']') {
        host[size - 1] = '\0';
        return uv_ip6_addr(host + 1, port, (struct sockaddr_in6 *)&target->address) == 0;
    }
    return uv_ip4_addr(host, port, (struct sockaddr_in *)&target->address) == 0;
}

void net_describe_error(struct error *error, const char *what, const char *address, int code)
{
    const char *advice = uv_strerror(code);
    bool is_unix = strncmp(address, "unix:", 5) == 0;
    if (shortage_text(-code) != nullptr) // on Unix, the codes of libuv are negated values of errno
        advice = shortage_text(-code);
    else if (is_unix && (code == UV_EPERM || shortage_text_of_file(-code) != nullptr))
        advice = SHORTAGE_OF_FILE_SYSTEM;
    else if (code == UV_EADDRINUSE && is_unix)
        advice = "the file exists; stop the program that uses it or choose another path";
    else if (code == UV_EADDRINUSE)
        advice = "the port is in use; stop the other program or choose another port";
    else if (code == UV_EADDRNOTAVAIL)
        advice = "this machine does not have the address; use one that it has, or 0.0.0.0 for all";
    else if ((code == UV_EACCES || code == UV_ENOENT) && is_unix)
        advice = "permission denied; the directory must exist and be writable for this user";
    else if (code == UV_EACCES)
        advice = "permission denied; ports below 1024 need root or CAP_NET_BIND_SERVICE";
    else if (code == UV_ETIMEDOUT)
        advice = "timed out; the machine is overloaded, or the disk of this path does not respond";
    else if (code == UV_ENAMETOOLONG)
        advice = "the path is too long; a socket path is limited to 107 characters";
    else if (code == UV_EAFNOSUPPORT)
        advice = "this machine has no IPv6; use an IPv4 address such as 0.0.0.0";
    error_set(error, "cannot %s %s: %s", what, address, advice);
}
