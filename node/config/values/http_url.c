#include "node/config/values/http_url.h"
#include <ctype.h>
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>

// Parses with the flag that a transfer uses. This needs no curl_global_init: the parser uses only
// libcurl's allocator, which is malloc from the start.
static bool ask_libcurl(const char *text, char host[HTTP_HOST_SIZE], struct error *wrong)
{
    char *found = nullptr;
    CURLU *url = curl_url();
    CURLUcode code = url == nullptr
                         ? CURLUE_OUT_OF_MEMORY
                         : curl_url_set(url, CURLUPART_URL, text, CURLU_NON_SUPPORT_SCHEME);
    if (code == CURLUE_OK)
        code = curl_url_get(url, CURLUPART_HOST, &found, 0);
    if (code == CURLUE_OK && strlen(found) >= HTTP_HOST_SIZE)
        code = CURLUE_BAD_HOSTNAME;
    const char *bare = code == CURLUE_OK ? found + (found[0] == '[') : "";
    snprintf(host, HTTP_HOST_SIZE, "%.*s", (int)strcspn(bare, "]"), bare);
    curl_free(found);
    curl_url_cleanup(url);
    return code == CURLUE_OK || error_set(wrong, "is malformed (%s)", curl_url_strerror(code));
}

static bool parse(const char *text, uint16_t default_port, struct http_url *out,
                  struct error *wrong)
{
    const struct url url = url_split(text);
    char host[HTTP_HOST_SIZE];
    memset(out, 0, sizeof(*out));
    if (url.host.size == 0) // libcurl would take the beginning of the path for it
        return error_set(wrong, "has no host");
    if (!url_read_login(&url, out->user, out->password, HTTP_SECRET_SIZE))
        return error_set(wrong, "has a user or password with a control character, or over %d bytes",
                         HTTP_SECRET_SIZE - 1);
    struct buffer target = buffer_init_fixed(out->url, sizeof(out->url) - 1);
    for (size_t i = 0; i < url.scheme.size; i++)
        write_u8(&target, (uint8_t)tolower((unsigned char)url.scheme.at[i]));
    write_text(&target, "://");
    write_bytes(&target, url.address.at, url.address.size);
    if (url.port.size == 0 && default_port != 0)
        write_format(&target, "%s%u", url.has_port ? "" : ":", (unsigned)default_port);
    write_text(&target, url.path.size == 0 ? "/" : "");
    write_bytes(&target, url.tail.at, url.tail.size);
    return target.failed ? error_set(wrong, "is too long") : ask_libcurl(out->url, host, wrong);
}

bool http_url_parse(const char *text, uint16_t default_port, struct http_url *out)
{
    struct error ignored;
    const struct url url = url_split(text);
    return parse(text, default_port, out, &ignored) && url_is_http(&url);
}

bool http_url_check(const char *text, uint16_t default_port, struct error *wrong)
{
    struct http_url url;
    bool is_valid = parse(text, default_port, &url, wrong);
    explicit_bzero(&url, sizeof(url));
    return is_valid;
}

bool http_url_read_host(const char *text, char host[HTTP_HOST_SIZE])
{
    const struct text_span address = url_split(text).address;
    char url[HTTP_URL_SIZE];
    struct error ignored;
    host[0] = '\0';
    return snprintf(url, sizeof(url), "http://%.*s", (int)address.size, address.at) <
               (int)sizeof(url) &&
           ask_libcurl(url, host, &ignored);
}
