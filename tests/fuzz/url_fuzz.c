// Any bytes as a URL. Its target has no login, has the same host, and is its own target.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/addresses/url.h"

#define TARGET_SIZE 512

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_target(const struct url *url)
{
    char target[TARGET_SIZE], again[TARGET_SIZE], host[URL_HOST_SIZE], target_host[URL_HOST_SIZE];
    if (!url_write_target(url, 0, target, sizeof(target)))
        return;
    const struct url written = url_split(target);
    assert(!written.has_login);
    assert(url_read_host(url, host) && url_read_host(&written, target_host));
    assert(strcmp(host, target_host) == 0);
    assert(url_write_target(&written, 0, again, sizeof(again)) && strcmp(target, again) == 0);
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
    check_target(&url);
    free(text);
    return 0;
}
