// Any bytes as a URL. Its target has no login, has the same host, and is its own target.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/config/values/http_url.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_target(const char *text)
{
    struct http_url target, again;
    char host[HTTP_HOST_SIZE], target_host[HTTP_HOST_SIZE];
    if (!http_url_parse(text, 0, &target))
        return;
    assert(!url_split(target.url).has_login);
    assert(http_url_read_host(text, host) && http_url_read_host(target.url, target_host));
    assert(strcmp(host, target_host) == 0);
    assert(http_url_parse(target.url, 0, &again) && strcmp(target.url, again.url) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    char *text = memory_new(size + 1, 1);
    memcpy(text, data, size);
    const struct url url = url_split(text);
    assert(url.tail.at + url.tail.size == text + strlen(text));
    assert(url.host.size + url.has_port + url.port.size == url.address.size);
    assert(url_may_have_secret((struct text_span){(const char *)data, size}, URL_SECRET_EXTRA) ||
           !url.has_login);
    check_target(text);
    free(text);
    return 0;
}
