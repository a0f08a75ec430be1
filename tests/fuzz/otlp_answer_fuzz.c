// Any bytes as the answer of a collector of traces: two bytes of status, then the body. Only the
// status decides whether a request is repeated, and a problem quotes the body only if that is
// allowed.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/traces/otlp.h"
#include "node/base/memory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2)
        return 0;
    struct buffer body = {.size = size - 2};
    body.data = body.size == 0 ? nullptr : memory_copy(data + 2, body.size);
    const struct http_answer answer = {.status = (data[0] << 8 | data[1]) % 1000, .body = &body};
    struct error quoting = {}, plain = {};
    enum otlp_result result = otlp_read_answer(&answer, true, &quoting);
    enum otlp_result again = otlp_read_answer(&answer, false, &plain);
    free(body.data);
    assert(again == result && error_is_set(&plain) == (result != OTLP_TAKEN));
    assert(answer.status / 100 == 2 ? result != OTLP_LATER : result != OTLP_TAKEN);
    assert(strchr(plain.text, ':') == nullptr);
    assert(strncmp(quoting.text, plain.text, strlen(plain.text)) == 0);
    return 0;
}
