// The texts of client.h: URLs, and results for messages.
#include <string.h>
#include "node/base/addresses/url.h"
#include "node/io/http/client.h"

const char *http_result_text(enum http_result result)
{
    switch (result) {
    case HTTP_OK:
        return "answered";
    case HTTP_NAME_UNKNOWN:
        return "host name not found";
    case HTTP_REFUSED:
        return "connection refused";
    case HTTP_TIMED_OUT:
        return "request timed out";
    case HTTP_BROKEN:
        return "incomplete or invalid HTTP answer";
    case HTTP_TOO_LARGE:
        return "answer too large";
    case HTTP_TLS_FAILED:
        return "TLS connection failed";
    case HTTP_PROXY_FAILED:
        return "no connection through the proxy";
    case HTTP_FAILED:
        return "request failed";
    }
    return "";
}

bool http_url_parse(const char *text, uint16_t default_port, struct http_url *out)
{
    memset(out, 0, sizeof(*out));
    const struct url url = url_split(text);
    return url_is_http(&url) && url_read_login(&url, out->user, out->password, HTTP_SECRET_SIZE) &&
           url_write_target(&url, default_port, out->url, sizeof(out->url));
}
