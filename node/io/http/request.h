// A request to the HTTP server: read from libmicrohttpd, checked, and passed on to the routes of
// the API. The server refuses a head that a proxy may read differently: an important field that
// appears twice, or a body without Content-Length.
#ifndef SHOAL_NODE_IO_HTTP_REQUEST_H
#define SHOAL_NODE_IO_HTTP_REQUEST_H

#include <stdint.h>

#define HTTP_TARGET_SIZE_MAX 2048
#define HTTP_HEAD_SIZE_MAX   8192
#define HTTP_FIELDS_MAX      64

enum http_method {
    HTTP_GET,
    HTTP_HEAD,
    HTTP_POST,
    HTTP_PUT,
    HTTP_DELETE,
    HTTP_OPTIONS,
    HTTP_OTHER
};

// Header fields that are stored; others are only counted.
enum http_field {
    HTTP_ACCEPT,
    HTTP_ACCEPT_ENCODING,
    HTTP_AUTHORIZATION,
    HTTP_CONNECTION,
    HTTP_CONTENT_LENGTH,
    HTTP_CONTENT_TYPE,
    HTTP_COOKIE,
    HTTP_EXPECT,
    HTTP_HOST,
    HTTP_IF_NONE_MATCH,
    HTTP_LAST_EVENT_ID,
    HTTP_ORIGIN,
    HTTP_SOCKET_KEY,     // Sec-WebSocket-Key
    HTTP_SOCKET_VERSION, // Sec-WebSocket-Version
    HTTP_TRANSFER_ENCODING,
    HTTP_UPGRADE,
    HTTP_USER_AGENT,
    HTTP_BASE, // X-Shoal-Base: the path of the dashboard in the browser, such as "/shoal/"
    HTTP_CSRF, // X-Shoal-Csrf
    HTTP_FIELDS_COUNT
};

struct http_request {
    enum http_method method;
    const char *path;                      // begins with "/"; not decoded
    const char *query;                     // after "?"; "" if there is none
    const char *fields[HTTP_FIELDS_COUNT]; // "" if absent
    const char *body;                      // not zero-terminated
    uint64_t body_size;
    const char *address; // client address without port: "192.0.2.7", "2001:db8::1"
    uint16_t port;       // the server's port
    bool is_loopback;
    bool is_home;      // from a private address, or through Tailscale
    bool is_secure;    // over TLS
    bool wants_socket; // the client requests a WebSocket: answer with a stream or a refusal
    uint64_t ticket;   // identifies the request in http_server_answer; never reused
};

struct MHD_Connection;

// The request line as received.
struct http_request_line {
    const char *method;
    const char *version;
    char *target; // modified by http_request_read
};

// Fills method, path, query, fields, wants_socket and the announced body_size. The texts are in the
// library's memory and in line->target. Returns 0, or the HTTP status of the refusal with a message
// for the answer.
int http_request_read(struct http_request *request, struct MHD_Connection *library,
                      const struct http_request_line *line, const char **wrong);
// True if the request only reads: GET or HEAD.
bool http_request_is_reading(const struct http_request *request);
// True if a list such as Connection or Accept contains the word, regardless of case. Parameters are
// ignored except "q=0", which excludes the word.
bool http_list_has(const char *list, const char *word);

#endif
