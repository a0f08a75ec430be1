// What a load balancer sends first. The verdict on a beginning is never another than that on more
// of it.
#include <assert.h>
#include <string.h>
#include "node/io/net/proxy_header.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct net_address source = {.port = 1}, again = {.port = 1};
    size_t header_size = 0, size_again = 0;
    enum proxy_header_result result = proxy_header_read(data, size, &source, &header_size);
    if (result == PROXY_HEADER_OK) {
        size_t start_size = size < PROXY_HEADER_START_SIZE ? size : PROXY_HEADER_START_SIZE;
        assert(header_size > 0 && header_size <= PROXY_HEADER_SIZE_MAX);
        assert(proxy_header_read(data, start_size, &again, &size_again) == PROXY_HEADER_OK);
        assert(size_again == header_size && source.port == again.port &&
               ip_equal(&source.ip, &again.ip));
    }
    if (result == PROXY_HEADER_SHORT) {
        assert(size < PROXY_HEADER_START_SIZE);
        assert(size == 0 ||
               proxy_header_read(data, size - 1, &again, &size_again) == PROXY_HEADER_SHORT);
    }
    return 0;
}
