// The texts of client.h: URLs, and results for messages.
#include <string.h>
#include "node/base/addresses/url.h"
#include "node/io/http/client.h"

const char *http_result_text(enum http_result result)
{
    static const char *const texts[] = {
        [HTTP_OK] = "answered",
        [HTTP_NAME_UNKNOWN] = "host name not found",
        [HTTP_REFUSED] = "connection refused",
        [HTTP_TIMED_OUT] = "request timed out",
        [HTTP_BROKEN] = "incomplete or invalid HTTP answer",
        [HTTP_TOO_LARGE] = "answer too large",
        [HTTP_TLS_FAILED] = "TLS connection failed",
        [HTTP_PROXY_FAILED] = "no connection through the proxy",
        [HTTP_FAILED] = "request failed",
    };
    return texts[result];
}

bool http_url_parse(const char *text, uint16_t default_port, struct http_url *out)
{
    memset(out, 0, sizeof(*out));
    const struct url url = url_split(text);
    return url_is_http(&url) && url_read_login(&url, out->user, out->password, HTTP_SECRET_SIZE) &&
           url_write_target(&url, default_port, out->url, sizeof(out->url));
}
