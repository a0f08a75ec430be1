#include "node/config/values/proxy_url.h"
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/addresses/ip.h"
#include "node/base/addresses/url.h"

#define HTTP_PROXY "is an HTTP proxy, which cannot carry the connections of peers"
#define SOCKS4     "is a SOCKS4 proxy, which has no IPv6 (Tor accepts SOCKS5 at the same port)"

// `wrong` is set for other kinds of proxies.
static const struct {
    const char *name, *wrong;
} schemes[] = {
    {"socks5", nullptr}, {"socks5h", nullptr}, {"socks", nullptr},    {"socks4", SOCKS4},
    {"socks4a", SOCKS4}, {"http", HTTP_PROXY}, {"https", HTTP_PROXY},
};

static bool check_scheme(struct text_span scheme, struct error *wrong)
{
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++) {
        if (url_part_is(scheme, schemes[i].name))
            return schemes[i].wrong == nullptr || error_set(wrong, "%s", schemes[i].wrong);
    }
    return error_set(wrong, "begins with an unknown scheme");
}

static bool read_account(const struct url *url, struct proxy_url *proxy, struct error *wrong)
{
    if (url->user.size == 0 || url->password.size == 0)
        return error_set(wrong, "needs both a user and a password before the @");
    return url_read_login(url, proxy->user, proxy->password, PROXY_URL_PART_SIZE) ||
           error_set(wrong, "has a user or password with a control character, or over 255 bytes");
}

static bool read_host(struct text_span text, struct proxy_url *proxy, struct error *wrong)
{
    struct ip ip;
    if (!host_port_parse(text, proxy->host, &proxy->port, wrong))
        return false;
    if (strcasecmp(proxy->host, "localhost") == 0)
        snprintf(proxy->host, sizeof(proxy->host), "127.0.0.1");
    if (host_port_is_onion(proxy->host))
        return error_set(wrong, "is an onion address, which only a proxy can reach");
    return ip_parse(proxy->host, &ip) || host_port_is_name(text_span_of(proxy->host)) ||
           error_set(wrong, "has no valid host before the port");
}

bool proxy_url_parse(const char *text, struct proxy_url *proxy, struct error *wrong)
{
    memset(proxy, 0, sizeof(*proxy));
    const struct url url = url_split_at_last_login(text_span_of(text));
    if (url.has_scheme && !check_scheme(url.scheme, wrong))
        return false;
    if (url.tail.size > 0 && !url_part_is(url.tail, "/"))
        return error_set(wrong, "has a path after the port");
    return (!url.has_login || read_account(&url, proxy, wrong)) &&
           read_host(url.address, proxy, wrong);
}

bool proxy_url_read(char text[PROXY_URL_SIZE], struct error *wrong)
{
    struct text_span plain = plain_text_trim_item(text_span_of(text));
    memmove(text, plain.at, plain.size);
    text[plain.size] = '\0';
    struct proxy_url proxy;
    bool is_valid = proxy_url_parse(text, &proxy, wrong);
    explicit_bzero(&proxy, sizeof(proxy));
    if (!is_valid)
        return false;
    if (text[plain.size - 1] == '/')
        text[plain.size - 1] = '\0';
    return url_set_scheme(text, PROXY_URL_SIZE, "socks5") || error_set(wrong, "is too long");
}

void proxy_url_name(const struct proxy_url *proxy, char name[PROXY_URL_NAME_SIZE])
{
    snprintf(name, PROXY_URL_NAME_SIZE, strchr(proxy->host, ':') != nullptr ? "[%s]:%u" : "%s:%u",
             proxy->host, (unsigned)proxy->port);
}
