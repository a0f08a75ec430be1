// The texts of client.h: results for messages.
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
