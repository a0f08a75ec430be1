#include "node/io/http/client_route.h"
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/config/values/http_url.h"
#include "node/io/net/socks.h"
#include "node/io/net/uv_state.h"

// Requests to one host share a circuit of Tor, so that libcurl can keep their connection.
static void write_proxy_url(const struct net_proxy *proxy, const char *host,
                            char url[CLIENT_ROUTE_URL_SIZE])
{
    char user[PROXY_URL_PART_SIZE], password[PROXY_URL_PART_SIZE];
    net_proxy_login(proxy, host, user, password);
    struct buffer out = buffer_init_fixed(url, CLIENT_ROUTE_URL_SIZE);
    write_text(&out, "socks5h://");
    hex_percent_write(&out, user);
    write_text(&out, ":");
    hex_percent_write(&out, password);
    write_format(&out, "@%s", proxy->view.name);
    write_u8(&out, '\0');
    explicit_bzero(password, sizeof(password));
}

void client_route_find(struct net_loop *loop, enum net_party party, const char *url,
                       struct client_route *route)
{
    char host[HTTP_HOST_SIZE];
    (void)http_url_read_host(url, host); // an invalid host is empty, and so not private
    *route = (struct client_route){.way = CLIENT_WAY_DIRECT};
    if (net_proxy_is_lacking(loop, host))
        route->way = CLIENT_WAY_NONE;
    if (!net_proxy_is_set(loop))
        return;
    const struct net_proxy *proxy = net_proxy_find(loop, party, host);
    if (proxy == nullptr) {
        route->way = party == NET_PARTY_DAEMON ? CLIENT_WAY_DIRECT : CLIENT_WAY_PRIVATE;
        return;
    }
    route->way = CLIENT_WAY_PROXY;
    memcpy(route->proxy_name, proxy->view.name, sizeof(route->proxy_name));
    write_proxy_url(proxy, host, route->proxy_url);
}

// Opens a socket for libcurl, but only to a private address. A name such as "nas" may get a public
// address from a search domain or from the provider's resolver.
static curl_socket_t open_private(void *context, curlsocktype, struct curl_sockaddr *to)
{
    struct client_route *route = context;
    struct net_address address;
    net_address_from_socket(&to->addr, &address);
    if (!net_proxy_is_private(&address.ip))
        return CURL_SOCKET_BAD;
    route->has_private_address = true;
    return socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
}

// libcurl 7.88 passes an onion address to the system's resolver like any other name.
static int refuse_lookup(void *, void *, void *)
{
    return 1;
}

bool client_route_apply(struct client_route *route, void *easy)
{
    // An empty text makes libcurl ignore the proxy variables of the environment.
    return curl_easy_setopt(easy, CURLOPT_PROXY, route->proxy_url) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_NOPROXY, "") == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_SOCKS5_AUTH, (long)CURLAUTH_BASIC) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L) == CURLE_OK && // other threads run
           // Without it, the end of a request waits for the thread that resolves its host name.
           curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L) == CURLE_OK &&
           (route->way != CLIENT_WAY_NONE ||
            curl_easy_setopt(easy, CURLOPT_RESOLVER_START_FUNCTION, refuse_lookup) == CURLE_OK) &&
           (route->way != CLIENT_WAY_PRIVATE ||
            (curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_private) == CURLE_OK &&
             curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, route) == CURLE_OK));
}

int64_t client_route_limit_ms(const struct client_route *route, int64_t direct_ms)
{
    return direct_ms + (route->way == CLIENT_WAY_PROXY && direct_ms > 0 ? NET_PROXY_EXTRA_MS : 0);
}

// nullptr unless the proxy has refused the target.
static const char *refusal_text(long code)
{
    static const CURLproxycode by_reply[] = {
        CURLPX_REPLY_UNASSIGNED,
        CURLPX_REPLY_GENERAL_SERVER_FAILURE,
        CURLPX_REPLY_NOT_ALLOWED,
        CURLPX_REPLY_NETWORK_UNREACHABLE,
        CURLPX_REPLY_HOST_UNREACHABLE,
        CURLPX_REPLY_CONNECTION_REFUSED,
        CURLPX_REPLY_TTL_EXPIRED,
        CURLPX_REPLY_COMMAND_NOT_SUPPORTED,
        CURLPX_REPLY_ADDRESS_TYPE_NOT_SUPPORTED,
    };
    for (size_t i = 0; i < sizeof(by_reply) / sizeof(by_reply[0]); i++) {
        if ((long)by_reply[i] == code)
            return socks_reply_text((uint8_t)i);
    }
    return nullptr;
}

static const char *failure_text(int result, long code)
{
    if (result == CURLE_COULDNT_RESOLVE_PROXY)
        return "host name not found";
    if (result == CURLE_COULDNT_CONNECT)
        return "connection refused";
    return code == CURLPX_USER_REJECTED || code == CURLPX_NO_AUTH ? "it refuses the login"
                                                                  : "the handshake failed";
}

bool client_route_explain(const struct client_route *route, void *easy, int result, char *detail,
                          size_t detail_size)
{
    long code = CURLPX_OK;
    if (route->way == CLIENT_WAY_NONE) {
        snprintf(detail, detail_size, PROXY_ONION);
        return true;
    }
    if (route->way == CLIENT_WAY_PRIVATE && result == CURLE_COULDNT_CONNECT &&
        !route->has_private_address) {
        snprintf(
            detail, detail_size,
            "its name has no private address; write its public name, which the proxy resolves");
        return true;
    }
    if (route->way != CLIENT_WAY_PROXY ||
        (result != CURLE_PROXY && result != CURLE_COULDNT_CONNECT &&
         result != CURLE_COULDNT_RESOLVE_PROXY))
        return false;
    curl_easy_getinfo(easy, CURLINFO_PROXY_ERROR, &code);
    if (refusal_text(code) != nullptr)
        snprintf(detail, detail_size, NET_PROXY_UNREACHED, refusal_text(code));
    else
        snprintf(detail, detail_size, NET_PROXY_UNUSABLE, route->proxy_name,
                 failure_text(result, code));
    return true;
}
