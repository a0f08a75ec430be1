#include "node/io/http/guard.h"
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/addresses/home_network.h"
#include "node/base/addresses/ip.h"
#include "node/base/addresses/url.h"

#define NAME_SIZE  256
#define SHOWN_SIZE 100

// The host and port of a URL.
struct site {
    char name[NAME_SIZE]; // an IPv6 address keeps its brackets
    unsigned long port;   // 0: the default of the scheme
};

static bool site_parse(const char *text, struct site *site)
{
    const char *end = text[0] == '[' ? strchr(text, ']') : nullptr;
    const char *colon = strrchr(end == nullptr ? text : end, ':');
    size_t size = colon == nullptr ? strlen(text) : (size_t)(colon - text);
    if (size >= NAME_SIZE ||
        (colon != nullptr && colon[1 + strspn(colon + 1, "0123456789")] != '\0'))
        return false;
    if (size > 1 && text[size - 1] == '.')
        size--; // a trailing dot marks the same name as fully qualified
    snprintf(site->name, NAME_SIZE, "%.*s", (int)size, text);
    site->port = colon == nullptr ? 0 : strtoul(colon + 1, nullptr, 10);
    return true;
}

static bool is_configured(const struct http_server_options *options, const char *name)
{
    for (size_t i = 0; i < options->names_count; i++) {
        if (strcasecmp(options->names[i], name) == 0)
            return true;
    }
    return false;
}

// A browser names the port that it connects to, so another port shows a proxy or a tunnel. A tunnel
// ("ssh -L") ends on the browser's machine and counts as direct. It passes on the browser's field
// Connection, which a proxy replaces and a page cannot set. Some proxies send the same values, so
// the default port, which tunnels rarely have, needs no further evidence.
static bool is_direct(const struct http_request *request, const struct site *site)
{
    if (site->port == 0)
        return request->port == (request->is_secure ? 443 : 80);
    return request->port == site->port || request->wants_socket ||
           http_list_has(request->fields[HTTP_CONNECTION], "keep-alive");
}

// A website has none of the home network's names. But a machine in that network can take one and
// let it resolve to 127.0.0.1, to read services that only the browser's machine reaches. A browser
// on this machine therefore needs a configured name.
static bool is_own_site(const struct http_request *request,
                        const struct http_server_options *options, const char *text)
{
    struct site site;
    struct ip ip;
    if (!site_parse(text, &site))
        return false;
    if (site.name[0] == '[')
        return ip_parse_host(site.name, strlen(site.name), &ip);
    if (ip_parse_host(site.name, strlen(site.name), &ip) || is_configured(options, site.name) ||
        home_network_is_assigned_name(site.name))
        return true;
    return home_network_has_name(site.name) && !(request->is_loopback && is_direct(request, &site));
}

// Requests of health checks: the answer contains nothing of value to a foreign page.
static bool is_open(const struct http_request *request, const struct http_server_options *options)
{
    if (request->method == HTTP_OPTIONS)
        return true;
    for (size_t i = 0; i < options->open_paths_count; i++) {
        if (strcmp(options->open_paths[i], request->path) == 0)
            return true;
    }
    return false;
}

// A value of the client for a message, without characters that a URL's host cannot have.
static const char *shown(const char *value, char out[SHOWN_SIZE])
{
    snprintf(out, SHOWN_SIZE, "%.*s", SHOWN_SIZE - 1, value);
    for (char *at = out; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) && strchr("-._:/[]", *at) == nullptr)
            *at = '?';
    }
    return out;
}

static bool refuse_client(const struct http_request *request, struct error *reason)
{
    return error_set(
        reason,
        "Without TLS, this page is served to private addresses only, such as 192.168.1.20, "
        "and through Tailscale. This request comes from %s. Open the page from the home "
        "network, or configure http-tls-cert and http-tls-key. If the connection is encrypted "
        "already, as in a VPN, set http-plain = 1.",
        request->address);
}

// field: "Host" or "Origin"; text: its host and port.
static bool refuse_name(const char *field, const char *text, struct error *reason)
{
    char value[SHOWN_SIZE], name[SHOWN_SIZE];
    struct site site;
    return error_set(
        reason,
        "The host name in this URL (header field %s: %s) is unknown to the node. Open the page "
        "by the IP address of the node. To use the name, add %s in Settings, or to the "
        "configuration as http-host.",
        field, shown(text, value), site_parse(text, &site) ? shown(site.name, name) : "it");
}

// Browsers send the site that a request comes from; a request without Origin does not come from
// another site. Proxies often replace Host or drop its port, so that it differs from Origin. The
// dashboard therefore sends X-Shoal-Base. Another site cannot: a browser would first request
// permission for this field (a CORS preflight), which the server never gives. Origin then takes the
// place of Host in the check against DNS rebinding.
static bool check_origin(const struct http_request *request,
                         const struct http_server_options *options, struct error *reason)
{
    char origin_shown[SHOWN_SIZE], host_shown[SHOWN_SIZE];
    const char *origin = request->fields[HTTP_ORIGIN], *host = request->fields[HTTP_HOST];
    const struct url url = url_split(origin);
    if (origin[0] == '\0' || (url.has_scheme && strcasecmp(url.remainder.at, host) == 0))
        return true;
    if (url.has_scheme && request->fields[HTTP_BASE][0] != '\0')
        return is_own_site(request, options, url.remainder.at) ||
               refuse_name("Origin", url.remainder.at, reason);
    return error_set(
        reason,
        "The header field Origin contains another site: Origin is %s, but Host is %s. A "
        "reverse proxy must forward Host with its port; in nginx: proxy_set_header Host "
        "$http_host.",
        shown(origin, origin_shown), shown(host, host_shown));
}

bool http_guard_allows(const struct http_request *request,
                       const struct http_server_options *options, struct error *reason)
{
    const char *host = request->fields[HTTP_HOST];
    if (options->is_home_only && !request->is_home && !is_open(request, options))
        return refuse_client(request, reason);
    // Browsers always send a host, so a client without one, such as an HTTP/1.0 health check, does
    // not act for a foreign page.
    if (host[0] != '\0' && !is_own_site(request, options, host) && !is_open(request, options))
        return refuse_name("Host", host, reason);
    return (http_request_is_reading(request) && !request->wants_socket) ||
           check_origin(request, options, reason);
}
