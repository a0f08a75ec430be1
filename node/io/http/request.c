#include "node/io/http/request.h"
#include <microhttpd.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/addresses/url.h"

static const char *const method_names[] = {
    [HTTP_GET] = "GET", [HTTP_HEAD] = "HEAD",     [HTTP_POST] = "POST",
    [HTTP_PUT] = "PUT", [HTTP_DELETE] = "DELETE", [HTTP_OPTIONS] = "OPTIONS",
};

struct field_kind {
    const char *name;
    bool may_repeat; // a list that may be sent in several fields; the first one is used
};

static const struct field_kind kinds[HTTP_FIELDS_COUNT] = {
    [HTTP_ACCEPT] = {"accept", true},
    [HTTP_ACCEPT_ENCODING] = {"accept-encoding", true},
    [HTTP_AUTHORIZATION] = {"authorization", false},
    [HTTP_CONNECTION] = {"connection", false},
    [HTTP_CONTENT_LENGTH] = {"content-length", false},
    [HTTP_CONTENT_TYPE] = {"content-type", false},
    [HTTP_COOKIE] = {"cookie", false},
    [HTTP_EXPECT] = {"expect", false},
    [HTTP_HOST] = {"host", false},
    [HTTP_IF_NONE_MATCH] = {"if-none-match", true},
    [HTTP_LAST_EVENT_ID] = {"last-event-id", false},
    [HTTP_ORIGIN] = {"origin", false},
    [HTTP_SOCKET_KEY] = {"sec-websocket-key", false},
    [HTTP_SOCKET_VERSION] = {"sec-websocket-version", false},
    [HTTP_TRANSFER_ENCODING] = {"transfer-encoding", false},
    [HTTP_UPGRADE] = {"upgrade", false},
    [HTTP_USER_AGENT] = {"user-agent", false},
    [HTTP_BASE] = {"x-shoal-base", false},
    [HTTP_CSRF] = {"x-shoal-csrf", false},
};

struct fields {
    struct http_request *request;
    bool is_http_1_0;
    size_t count;
    bool is_present[HTTP_FIELDS_COUNT]; // a present field may be empty
    bool is_repeated;
    bool has_blank; // in a field name
};

static enum MHD_Result read_field(void *context, enum MHD_ValueKind, const char *name,
                                  const char *value)
{
    struct fields *fields = context;
    fields->count++;
    fields->has_blank = fields->has_blank || strpbrk(name, " \t") != nullptr;
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++) {
        if (strcasecmp(kinds[i].name, name) != 0)
            continue;
        if (!fields->is_present[i])
            fields->request->fields[i] = value == nullptr ? "" : value;
        else if (!kinds[i].may_repeat)
            fields->is_repeated = true;
        fields->is_present[i] = true;
    }
    return MHD_YES;
}

static enum http_method method_of(const char *name)
{
    for (size_t i = 0; i < HTTP_OTHER; i++) {
        if (strcmp(method_names[i], name) == 0)
            return (enum http_method)i;
    }
    return HTTP_OTHER;
}

// RFC 9112, 3.2.2: "a server MUST accept the absolute-form in requests", whose host replaces the
// field Host. Moves the host by one byte to make room for its terminating zero. Returns the rest of
// the target.
static char *read_authority(struct http_request *request, char *target)
{
    const struct url url = url_split(target);
    if (!url_is_http(&url))
        return target;
    char *host = target + (url.remainder.at - target) - 1;
    size_t size = url.remainder.size - url.tail.size;
    memmove(host, host + 1, size);
    host[size] = '\0';
    request->fields[HTTP_HOST] = host;
    return host + size + 1;
}

static bool is_plain(const char *text)
{
    while (*text > ' ' && *text <= '~' && *text != '#')
        text++;
    return *text == '\0';
}

static int check(const struct fields *fields, const char **wrong)
{
    const struct http_request *request = fields->request;
    *wrong = "There are more than 64 header fields.";
    if (fields->count > HTTP_FIELDS_MAX)
        return 431;
    *wrong = "A header field that may appear only once appears twice.";
    if (fields->is_repeated)
        return 400;
    // RFC 9112, 5.1: a proxy that forwards "Content-Length : 5" may have read a body that this
    // server would not see.
    *wrong = "The name of a header field contains a space or is followed by one.";
    if (fields->has_blank)
        return 400;
    *wrong = "The path and query are longer than 2048 characters.";
    if (strlen(request->path) + strlen(request->query) > HTTP_TARGET_SIZE_MAX)
        return 414;
    *wrong =
        "The path does not begin with \"/\", or contains characters that must be percent-encoded.";
    if (request->path[0] != '/' || !is_plain(request->path) || !is_plain(request->query))
        return 400;
    *wrong = "The header field Host is missing: HTTP/1.1 requires it.";
    if (!fields->is_present[HTTP_HOST] && !fields->is_http_1_0)
        return 400;
    *wrong = "A body needs a Content-Length; Transfer-Encoding is not supported.";
    if (fields->is_present[HTTP_TRANSFER_ENCODING])
        return 411;
    return 0;
}

bool http_request_is_reading(const struct http_request *request)
{
    return request->method == HTTP_GET || request->method == HTTP_HEAD;
}

int http_request_read(struct http_request *request, struct MHD_Connection *library,
                      const struct http_request_line *line, const char **wrong)
{
    struct fields fields = {.request = request,
                            .is_http_1_0 = strcmp(line->version, "HTTP/1.0") == 0};
    const union MHD_ConnectionInfo *size =
        MHD_get_connection_info(library, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
    request->method = method_of(line->method);
    request->path = "/";
    request->query = "";
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++)
        request->fields[i] = "";
    MHD_get_connection_values(library, MHD_HEADER_KIND, read_field, &fields);
    char *path = read_authority(request, line->target);
    char *query = strchr(path, '?');
    if (query != nullptr) {
        *query = '\0';
        request->query = query + 1;
    }
    bool is_host_alone = path != line->target && path[0] == '\0';
    bool is_whole_server = request->method == HTTP_OPTIONS && strcmp(path, "*") == 0;
    request->path = is_host_alone || is_whole_server ? "/" : path;
    // libmicrohttpd has refused values that are not numbers.
    request->body_size = strtoull(request->fields[HTTP_CONTENT_LENGTH], nullptr, 10);
    request->wants_socket = request->method == HTTP_GET &&
                            http_list_has(request->fields[HTTP_UPGRADE], "websocket") &&
                            http_list_has(request->fields[HTTP_CONNECTION], "upgrade");
    *wrong = "The head of a request is limited to 8192 bytes.";
    if (size == nullptr || size->header_size > HTTP_HEAD_SIZE_MAX)
        return 431;
    return check(&fields, wrong);
}

bool http_list_has(const char *list, const char *word)
{
    size_t word_size = strlen(word);
    while (*list != '\0') {
        list += strspn(list, " \t,");
        size_t size = strcspn(list, ",");
        size_t name_size = strcspn(list, " \t,;");
        if (name_size == word_size && strncasecmp(list, word, word_size) == 0) {
            const char *weight = memmem(list, size, "q=0", 3);
            return weight == nullptr ||
                   strspn(weight + 3, ".0") + 3 != (size_t)(list + size - weight);
        }
        list += size;
    }
    return false;
}
