#include "node/io/http/client.h"
#include "node/base/limits.h"
#include "node/base/addresses/url.h"
#include "node/io/http/authorities.h"
#include "node/io/http/client_route.h"
#include "node/io/net/uv_state.h"
#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/shortage.h"

#define HEADERS_SIZE_MAX 65536u
#define CONNECTIONS_KEPT 32L
// libcurl 7.88 reads up to a hundred buffers in one turn of the loop. A reply that is cut or sifted
// has no limit of size, and gets the small buffer.
#define RECEIVE_BUFFER_SIZE       524288L
#define SMALL_RECEIVE_BUFFER_SIZE 32768L
// Upload buffer of libcurl, the most it writes in one turn of the loop. A found block is megabytes
// of hex; with the default of 64 KB it would need a hundred turns.
#define SEND_BUFFER_SIZE (2L << 20)
#define SMALL_BODY_SIZE  65536
// Since libcurl 8.20, the threads of lookups belong to the multi handle. By default its clean-up
// waits for them, and 20 abandoned lookups hold up all others. The options are given by number,
// because the library may be newer than the headers of the build. Older libraries refuse them.
#define MULTI_RESOLVE_THREADS_MAX ((CURLMoption)(CURLOPTTYPE_LONG + 20))
#define MULTI_QUICK_EXIT          ((CURLMoption)(CURLOPTTYPE_LONG + 21))
#define LOOKUPS_MAX               1000L

struct http_client {
    struct net_loop *loop;
    CURLM *multi;
    struct net_timer *timer;
    LIST_HEAD(, http_exchange) exchanges;
    struct authorities *authorities;
};

struct http_exchange {
    struct http_client *client;
    LIST_ENTRY(http_exchange) list_entry;
    CURL *easy;
    struct client_route route;
    struct curl_slist *headers;
    struct buffer body;
    size_t headers_size;
    bool is_too_large, cuts_reply;
    bool is_waiting; // waits until the trusted certificates have been read
    int64_t started_ms;
    void (*sift)(void *context, const char *data, size_t size, struct buffer *body);
    http_answered *answered;
    void *context;
    char detail[CURL_ERROR_SIZE];
};

// A libcurl socket watched by the loop.
struct watched_socket {
    uv_poll_t poll;
    struct http_client *client;
    curl_socket_t descriptor;
};

// Groups the errors of libcurl by what an operator can do about them.
static enum http_result result_from_curl(const struct http_exchange *exchange, CURLcode code)
{
    if (exchange->is_too_large)
        return HTTP_TOO_LARGE;
    static const struct {
        CURLcode code;
        enum http_result result;
    } table[] = {
        {CURLE_OK, HTTP_OK},
        {CURLE_COULDNT_RESOLVE_HOST, HTTP_NAME_UNKNOWN},
        {CURLE_COULDNT_CONNECT, HTTP_REFUSED},
        {CURLE_OPERATION_TIMEDOUT, HTTP_TIMED_OUT},
        {CURLE_FILESIZE_EXCEEDED, HTTP_TOO_LARGE},
        {CURLE_GOT_NOTHING, HTTP_BROKEN},
        {CURLE_PARTIAL_FILE, HTTP_BROKEN},
        {CURLE_RECV_ERROR, HTTP_BROKEN},
        {CURLE_SEND_ERROR, HTTP_BROKEN},
        {CURLE_WEIRD_SERVER_REPLY, HTTP_BROKEN},
        {CURLE_UNSUPPORTED_PROTOCOL, HTTP_BROKEN},
        {CURLE_BAD_CONTENT_ENCODING, HTTP_BROKEN},
        {CURLE_SSL_CONNECT_ERROR, HTTP_TLS_FAILED},
        {CURLE_PEER_FAILED_VERIFICATION, HTTP_TLS_FAILED},
        {CURLE_SSL_CERTPROBLEM, HTTP_TLS_FAILED},
    };
    for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
        if (table[i].code == code)
            return table[i].result;
    }
    return HTTP_FAILED;
}

static void free_exchange(struct http_exchange *exchange)
{
    curl_slist_free_all(exchange->headers);
    curl_easy_cleanup(exchange->easy);
    buffer_clear(&exchange->body);
    explicit_bzero(&exchange->route, sizeof(exchange->route));
    free(exchange);
}

// libcurl reports a socket that it cannot open as a refused connection or an unknown name. A lookup
// needs a pair of sockets. nullptr if nothing is lacking.
static const char *find_shortage(void)
{
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return shortage_text(errno);
    close(pair[0]);
    close(pair[1]);
    return nullptr;
}

static void finish(struct http_exchange *exchange, CURLcode code)
{
    long status = 0, sent_size = 0;
    curl_off_t retry_after_s = 0;
    struct http_answer answer = {.result = result_from_curl(exchange, code)};
    if (client_route_explain(&exchange->route, exchange->easy, (int)code, exchange->detail,
                             sizeof(exchange->detail)))
        answer.result = HTTP_PROXY_FAILED;
    curl_easy_getinfo(exchange->easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(exchange->easy, CURLINFO_RETRY_AFTER, &retry_after_s);
    curl_easy_getinfo(exchange->easy, CURLINFO_REQUEST_SIZE, &sent_size);
    answer.is_unsent = sent_size == 0;
    const char *shortage = code != CURLE_OK && answer.is_unsent ? find_shortage() : nullptr;
    if (shortage != nullptr) {
        answer.result = HTTP_FAILED;
        snprintf(exchange->detail, sizeof(exchange->detail), "%s", shortage);
    }
    answer.is_cut_off = status == 0 && (code == CURLE_GOT_NOTHING || code == CURLE_RECV_ERROR ||
                                        code == CURLE_SEND_ERROR);
    answer.retry_after_s = retry_after_s;
    curl_multi_remove_handle(exchange->client->multi, exchange->easy);
    LIST_REMOVE(exchange, list_entry);
    if (answer.result == HTTP_TLS_FAILED)
        authorities_doubt(exchange->client->authorities);
    if (code == CURLE_PEER_FAILED_VERIFICATION)
        authorities_advise(exchange->client->authorities, exchange->easy, exchange->detail,
                           sizeof(exchange->detail));
    // Only a server with TLS sends an alert. For any other, OpenSSL's text names no cause.
    if (code == CURLE_SSL_CONNECT_ERROR && strstr(exchange->detail, "alert") == nullptr)
        snprintf(exchange->detail, sizeof(exchange->detail),
                 "the TLS handshake failed; if the server has no TLS, use http:// in its URL");
    if (answer.result == HTTP_OK)
        answer.status = (int)status;
    else
        buffer_reset(&exchange->body);
    answer.body = &exchange->body;
    answer.duration_ms = net_loop_now(exchange->client->loop).mono.ms - exchange->started_ms;
    answer.detail = exchange->detail[0] != '\0' ? exchange->detail : curl_easy_strerror(code);
    exchange->answered(exchange->context, &answer);
    free_exchange(exchange);
}

static void act(struct http_client *client, curl_socket_t descriptor, int flags)
{
    int running = 0;
    curl_multi_socket_action(client->multi, descriptor, flags, &running);
    // Read the messages one at a time: an `answered` callback may start or cancel other exchanges.
    int left = 0;
    CURLMsg *message = nullptr;
    while ((message = curl_multi_info_read(client->multi, &left)) != nullptr) {
        if (message->msg == CURLMSG_DONE) {
            struct http_exchange *exchange = nullptr;
            curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &exchange);
            finish(exchange, message->data.result);
        }
    }
}

// A connection reset is reported as a poll error. It is not passed on: libcurl then finds it by
// reading, and repeats the request if it used a kept connection that the daemon has closed.
static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct watched_socket *watched = poll->data;
    int flags = (events & UV_READABLE || status < 0 ? CURL_CSELECT_IN : 0) |
                (events & UV_WRITABLE || status < 0 ? CURL_CSELECT_OUT : 0);
    act(watched->client, watched->descriptor, flags); // may free `watched`
}

static struct watched_socket *watch(struct http_client *client, curl_socket_t descriptor)
{
    struct watched_socket *watched = memory_new(1, sizeof(*watched));
    watched->client = client;
    watched->descriptor = descriptor;
    if (uv_poll_init_socket(&client->loop->uv, &watched->poll, descriptor) != 0) {
        free(watched);
        return nullptr;
    }
    watched->poll.data = watched;
    curl_multi_assign(client->multi, descriptor, watched);
    return watched;
}

static int on_socket(CURL *, curl_socket_t descriptor, int what, void *client, void *assigned)
{
    struct watched_socket *watched = assigned;
    if (what == CURL_POLL_REMOVE) {
        if (watched != nullptr) {
            uv_poll_stop(&watched->poll);
            uv_close((uv_handle_t *)&watched->poll, net_handle_free);
            curl_multi_assign(((struct http_client *)client)->multi, descriptor, nullptr);
        }
        return 0;
    }
    if (watched == nullptr)
        watched = watch(client, descriptor);
    if (watched == nullptr)
        return -1;
    int events =
        (what != CURL_POLL_OUT ? UV_READABLE : 0) | (what != CURL_POLL_IN ? UV_WRITABLE : 0);
    return uv_poll_start(&watched->poll, events, on_poll);
}

static void on_timer(void *context, struct now)
{
    act(context, CURL_SOCKET_TIMEOUT, 0);
}

// libcurl counts from the current time, the loop from the start of its turn. If the timer fired
// early, libcurl would do nothing and not request another one.
static int on_timeout_wanted(CURLM *, long timeout_ms, void *context)
{
    struct http_client *client = context;
    if (timeout_ms < 0) {
        net_timer_stop(client->timer);
    } else {
        int64_t true_ms = (int64_t)(uv_hrtime() / 1000000);
        int64_t wait_ms = timeout_ms > 0 ? timeout_ms + 1 : 0;
        net_timer_start(client->timer, (struct mono_time){true_ms + wait_ms});
    }
    return 0;
}

// Passes the request to libcurl.
static bool begin(struct http_exchange *exchange)
{
    exchange->is_waiting = false;
    authorities_use(exchange->client->authorities, exchange->easy);
    return curl_multi_add_handle(exchange->client->multi, exchange->easy) == CURLM_OK;
}

static struct http_exchange *find_waiting(const struct http_client *client)
{
    struct http_exchange *exchange = LIST_FIRST(&client->exchanges);
    while (exchange != nullptr && !exchange->is_waiting)
        exchange = LIST_NEXT(exchange, list_entry);
    return exchange;
}

// Searches again each time: `answered` may start or cancel other exchanges.
static void on_authorities_ready(void *context)
{
    struct http_exchange *exchange;
    while ((exchange = find_waiting(context)) != nullptr) {
        if (!begin(exchange))
            finish(exchange, CURLE_OUT_OF_MEMORY);
    }
}

struct http_client *http_client_new(struct net_loop *loop)
{
    struct http_client *client = memory_new(1, sizeof(*client));
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
        free(client);
        return nullptr;
    }
    client->loop = loop;
    client->multi = curl_multi_init();
    client->timer = net_timer_new(loop, on_timer, client);
    client->authorities = authorities_new(loop, on_authorities_ready, client);
    if (client->multi == nullptr) {
        http_client_free(client);
        return nullptr;
    }
    curl_multi_setopt(client->multi, CURLMOPT_SOCKETFUNCTION, on_socket);
    curl_multi_setopt(client->multi, CURLMOPT_SOCKETDATA, client);
    curl_multi_setopt(client->multi, CURLMOPT_TIMERFUNCTION, on_timeout_wanted);
    curl_multi_setopt(client->multi, CURLMOPT_TIMERDATA, client);
    curl_multi_setopt(client->multi, CURLMOPT_MAXCONNECTS, CONNECTIONS_KEPT);
    curl_multi_setopt(client->multi, MULTI_QUICK_EXIT, 1L);
    curl_multi_setopt(client->multi, MULTI_RESOLVE_THREADS_MAX, LOOKUPS_MAX);
    return client;
}

struct net_loop *http_client_loop(const struct http_client *client)
{
    return client->loop;
}

void http_client_free(struct http_client *client)
{
    if (client == nullptr)
        return;
    while (!LIST_EMPTY(&client->exchanges))
        http_exchange_cancel(LIST_FIRST(&client->exchanges));
    authorities_free(client->authorities);
    curl_multi_cleanup(client->multi); // closes kept connections; on_socket removes their watchers
    net_timer_free(client->timer);
    curl_global_cleanup();
    free(client);
}

// A return value below the given size aborts the transfer.
static size_t on_body(char *data, size_t, size_t size, void *context)
{
    struct http_exchange *exchange = context;
    size_t room = exchange->body.size_max - exchange->body.size;
    if (exchange->sift != nullptr)
        exchange->sift(exchange->context, data, size, &exchange->body);
    else
        write_bytes(&exchange->body, data, exchange->cuts_reply && size > room ? room : size);
    exchange->is_too_large = exchange->body.failed;
    return exchange->is_too_large ? 0 : size;
}

static size_t on_header(char *, size_t, size_t size, void *context)
{
    struct http_exchange *exchange = context;
    exchange->headers_size += size;
    exchange->is_too_large = exchange->headers_size > HEADERS_SIZE_MAX;
    return exchange->is_too_large ? 0 : size;
}

static bool set_headers(struct http_exchange *exchange, const struct http_call *request)
{
    char line[160];
    const char *type =
        request->content_type != nullptr ? request->content_type : "application/json";
    snprintf(line, sizeof(line), "Content-Type: %s", type);
    exchange->headers = curl_slist_append(nullptr, "Expect:"); // no round trip before a large body
    struct curl_slist *all = curl_slist_append(exchange->headers, line);
    if (exchange->headers == nullptr || all == nullptr)
        return false;
    return curl_easy_setopt(exchange->easy, CURLOPT_HTTPHEADER, all) == CURLE_OK;
}

static bool set_body(struct http_exchange *exchange, const struct http_call *request)
{
    CURL *easy = exchange->easy;
    if (request->body == nullptr)
        return true;
    return curl_easy_setopt(easy, CURLOPT_POST, 1L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)request->body_size) ==
               CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request->body) == CURLE_OK &&
           (request->body_size <= SMALL_BODY_SIZE ||
            curl_easy_setopt(easy, CURLOPT_UPLOAD_BUFFERSIZE, SEND_BUFFER_SIZE) == CURLE_OK) &&
           set_headers(exchange, request);
}

static bool is_unlimited(const struct http_call *request)
{
    return request->cuts_reply || request->sift != nullptr;
}

static bool set_bounds(struct http_exchange *exchange, const struct http_call *request)
{
    CURL *easy = exchange->easy;
    size_t size_max = request->reply_size_max > 0 ? request->reply_size_max : LIMIT_RPC_REPLY_SIZE;
    long timeout_ms = (long)client_route_limit_ms(&exchange->route, request->timeout_ms);
    long connect_ms = (long)client_route_limit_ms(&exchange->route, request->connect_timeout_ms);
    exchange->body = buffer_init(size_max);
    exchange->cuts_reply = request->cuts_reply;
    exchange->sift = request->sift;
    return curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https") == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L) == CURLE_OK &&
           client_route_apply(&exchange->route, easy) &&
           // The address of a host may change between connections, for instance with a recreated
           // container.
           curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, 0L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, timeout_ms) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, connect_ms) == CURLE_OK &&
           (is_unlimited(request) ||
            curl_easy_setopt(easy, CURLOPT_MAXFILESIZE_LARGE, (curl_off_t)size_max) == CURLE_OK);
}

// Some requests have a time limit of hours, and must still notice a dead machine.
static int on_socket_made(void *, curl_socket_t descriptor, curlsocktype)
{
    net_tcp_limit_silence(descriptor);
    return CURL_SOCKOPT_OK;
}

static bool set_all(struct http_exchange *exchange, const struct http_call *request)
{
    CURL *easy = exchange->easy;
    struct http_url url;
    if (!http_url_parse(request->url, 0, &url))
        return false;
    client_route_find(exchange->client->loop, request->party, url.url, &exchange->route);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, exchange->detail);
    curl_easy_setopt(easy, CURLOPT_PRIVATE, exchange);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, exchange);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, exchange);
    curl_easy_setopt(easy, CURLOPT_BUFFERSIZE,
                     is_unlimited(request) ? SMALL_RECEIVE_BUFFER_SIZE : RECEIVE_BUFFER_SIZE);
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, on_socket_made);
    const char *password = request->password != nullptr ? request->password : "";
    return curl_easy_setopt(easy, CURLOPT_URL, url.url) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_USERAGENT, request->user_agent) == CURLE_OK &&
           set_bounds(exchange, request) &&
           (request->user == nullptr ||
            (curl_easy_setopt(easy, CURLOPT_HTTPAUTH, CURLAUTH_BASIC) == CURLE_OK &&
             curl_easy_setopt(easy, CURLOPT_USERNAME, request->user) == CURLE_OK &&
             curl_easy_setopt(easy, CURLOPT_PASSWORD, password) == CURLE_OK)) &&
           set_body(exchange, request);
}

struct http_exchange *http_client_start(struct http_client *client, const struct http_call *request)
{
    struct http_exchange *exchange = memory_new(1, sizeof(*exchange));
    exchange->client = client;
    exchange->answered = request->answered;
    exchange->context = request->context;
    exchange->started_ms = net_loop_now(client->loop).mono.ms;
    exchange->easy = curl_easy_init();
    bool is_set = exchange->easy != nullptr && set_all(exchange, request);
    exchange->is_waiting = is_set && url_has_scheme(request->url, "https") &&
                           !authorities_are_ready(client->authorities);
    if (!is_set || (!exchange->is_waiting && !begin(exchange))) {
        free_exchange(exchange);
        return nullptr;
    }
    LIST_INSERT_HEAD(&client->exchanges, exchange, list_entry);
    return exchange;
}

void http_exchange_cancel(struct http_exchange *exchange)
{
    if (exchange == nullptr)
        return;
    curl_multi_remove_handle(exchange->client->multi, exchange->easy);
    LIST_REMOVE(exchange, list_entry);
    free_exchange(exchange);
}
