#include "node/config/proxy_url.h"
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/hex.h"
#include "node/base/ip.h"

#define SCHEME     "socks5://"
#define HTTP_PROXY "is an HTTP proxy, which cannot carry the connections of peers"
#define SOCKS4     "is a SOCKS4 proxy, which has no IPv6 (Tor accepts SOCKS5 at the same port)"

// `wrong` is set for other kinds of proxies.
static const struct {
    const char *name, *wrong;
} schemes[] = {
    {"socks5", NULL},    {"socks5h", NULL},    {"socks", NULL},       {"socks4", SOCKS4},
    {"socks4a", SOCKS4}, {"http", HTTP_PROXY}, {"https", HTTP_PROXY},
};

// Returns the text after the scheme; NULL with the reason.
static const char *skip_scheme(const char *text, struct error *wrong)
{
    size_t size = strcspn(text, ":");
    if (strncmp(text + size, "://", 3) != 0)
        return text;
    const char *reason = "begins with an unknown scheme";
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++) {
        if (strlen(schemes[i].name) == size && strncasecmp(schemes[i].name, text, size) == 0)
            reason = schemes[i].wrong;
    }
    if (reason == NULL)
        return text + size + 3;
    error_set(wrong, "%s", reason);
    return NULL;
}

static bool read_account(const char *at, const char *end, struct proxy_url *proxy,
                         struct error *wrong)
{
    const char *colon = memchr(at, ':', (size_t)(end - at));
    if (colon == NULL || colon == at || colon + 1 == end)
        return error_set(wrong, "needs both a user and a password before the @");
    return (hex_percent_decode(at, (size_t)(colon - at), proxy->user, sizeof(proxy->user)) &&
            hex_percent_decode(colon + 1, (size_t)(end - colon - 1), proxy->password,
                               sizeof(proxy->password))) ||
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
    const char *account = skip_scheme(text, wrong);
    if (account == NULL)
        return false;
    // No host has an @, so a password may contain it, and also / and #.
    const char *at = strrchr(account, '@');
    const char *host = at == NULL ? account : at + 1;
    size_t size = strcspn(host, "/");
    if (host[size] == '/' && host[size + 1] != '\0')
        return error_set(wrong, "has a path after the port");
    return (at == NULL || read_account(account, at, proxy, wrong)) &&
           read_host((struct text_span){host, size}, proxy, wrong);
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
    const char *rest = skip_scheme(text, wrong);
    size_t scheme_size = sizeof(SCHEME) - 1, size = scheme_size + strlen(rest);
    if (size >= PROXY_URL_SIZE)
        return error_set(wrong, "is too long");
    memmove(text + scheme_size, rest, size - scheme_size);
    memcpy(text, SCHEME, scheme_size);
    size -= text[size - 1] == '/' ? 1 : 0;
    memset(text + size, 0, PROXY_URL_SIZE - size);
    return true;
}

bool proxy_url_may_have_password(struct text_span text)
{
    const char *end = text.at + text.size, *scheme_end = memmem(text.at, text.size, "://", 3);
    const char *at = scheme_end == NULL ? text.at : scheme_end + 3;
    const char *bracket = at < end && *at == '[' ? memchr(at, ']', (size_t)(end - at)) : NULL;
    at = bracket == NULL ? at : bracket;
    while (at < end && *at != ':' && *at != '/')
        at++;
    at += at < end && *at == ':' ? 1 : 0;
    while (at < end && *at >= '0' && *at <= '9')
        at++;
    at += at < end && *at == '/' ? 1 : 0;
    return at < end || memchr(text.at, '@', text.size) != NULL;
}

void proxy_url_name(const struct proxy_url *proxy, char name[PROXY_URL_NAME_SIZE])
{
    snprintf(name, PROXY_URL_NAME_SIZE, strchr(proxy->host, ':') != NULL ? "[%s]:%u" : "%s:%u",
             proxy->host, (unsigned)proxy->port);
}
