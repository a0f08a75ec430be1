// The texts of http_client.h: URLs, and results for messages.
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>
#include "node/io/http/http_client.h"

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

// Copies one part of a URL, at most capacity - 1 characters; empty if the part is absent.
static bool read_part(CURLU *handle, CURLUPart part, unsigned flags, char *out, size_t capacity)
{
    char *text = NULL;
    CURLUcode code = curl_url_get(handle, part, &text, flags);
    out[0] = '\0';
    bool fits = true;
    if (code == CURLUE_OK) {
        size_t size = strlen(text);
        fits = size < capacity;
        memcpy(out, text, fits ? size + 1 : 0);
    }
    bool is_absent = code == CURLUE_NO_USER || code == CURLUE_NO_PASSWORD || code == CURLUE_NO_PORT;
    curl_free(text);
    return fits && (code == CURLUE_OK || is_absent);
}

static bool parse_parts(CURLU *handle, const char *text, uint16_t default_port,
                        struct http_url *out)
{
    char scheme[16];
    char port[16];
    if (curl_url_set(handle, CURLUPART_URL, text, CURLU_NON_SUPPORT_SCHEME) != CURLUE_OK ||
        !read_part(handle, CURLUPART_SCHEME, 0, scheme, sizeof(scheme)) ||
        (strcmp(scheme, "http") != 0 && strcmp(scheme, "https") != 0) ||
        !read_part(handle, CURLUPART_PORT, 0, port, sizeof(port)) ||
        !read_part(handle, CURLUPART_USER, CURLU_URLDECODE, out->user, sizeof(out->user)) ||
        !read_part(handle, CURLUPART_PASSWORD, CURLU_URLDECODE, out->password,
                   sizeof(out->password)))
        return false;
    if (port[0] == '\0' && default_port != 0) {
        snprintf(port, sizeof(port), "%u", (unsigned)default_port);
        curl_url_set(handle, CURLUPART_PORT, port, 0);
    }
    out->has_port = port[0] != '\0';
    curl_url_set(handle, CURLUPART_USER, NULL, 0);
    curl_url_set(handle, CURLUPART_PASSWORD, NULL, 0);
    return read_part(handle, CURLUPART_URL, 0, out->url, sizeof(out->url));
}

bool http_url_parse(const char *text, uint16_t default_port, struct http_url *out)
{
    memset(out, 0, sizeof(*out));
    CURLU *handle = curl_url();
    bool is_ok = handle != NULL && parse_parts(handle, text, default_port, out);
    curl_url_cleanup(handle);
    return is_ok;
}
