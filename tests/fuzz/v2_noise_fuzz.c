// Any bytes as the hello of a client and as the answer of a server of Stratum V2: each hello gets
// an answer, and an answer that was not made for the client's hello is refused.
#include <assert.h>
#include <string.h>
#include "stratum/v2/noise.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    // The encoding of a key is any bytes, too; here it does not belong to the secret.
    static const struct v2_noise_server server = {.key = {{1}, {{2}}}};
    struct v2_key key = {{3}, {{4}}};
    struct v2_noise_keys keys;
    uint8_t bytes[V2_NOISE_ANSWER_SIZE] = {};
    memcpy(bytes, data, size < sizeof bytes ? size : sizeof bytes);
    if (size <= V2_NOISE_HELLO_SIZE) {
        uint8_t answer[V2_NOISE_ANSWER_SIZE];
        v2_noise_answer(&server, &key, bytes, answer, &keys);
        return 0;
    }
    struct v2_certificate certificate;
    struct curve_x x;
    assert(!v2_noise_finish(&key, bytes, &certificate, &x, &keys));
    return 0;
}
