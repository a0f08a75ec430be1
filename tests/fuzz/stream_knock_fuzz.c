// Any bytes as a knock over TCP, and as its answer. Few inputs are sealed, so an input is also sent
// as the records of a true answer.
#include <assert.h>
#include <sodium.h>
#include <string.h>
#include "dht/transport/stream_knock.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fill(void *, void *out, size_t size)
{
    memset(out, 7, size);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct env env = {.random = fill};
    const struct membership membership = {.is_private = size % 2 == 1};
    struct identity seed = {.dht_secret = {1}};
    struct stream_knock knock;
    struct stream_knock_keys keys;
    struct stream_knock_answer answer;
    uint8_t bytes[STREAM_KNOCK_ANSWER_SIZE];
    crypto_scalarmult_base(seed.dht_key.bytes, seed.dht_secret);
    if (size >= STREAM_KNOCK_SIZE)
        (void)stream_knock_open(data, &seed, &membership, &keys);
    stream_knock_init(&knock, &membership, &seed.dht_key, &env);
    struct stream_knock unsealed = knock;
    (void)stream_knock_receive(&unsealed, &membership, (struct bytes_view){data, size}, &answer);
    if (size == 0 || size > STREAM_KNOCK_RECORDS_SIZE)
        return 0;

    bool is_open = stream_knock_open(knock.bytes, &seed, &membership, &keys);
    assert(is_open);
    stream_knock_answer(&keys, (struct bytes_view){data, size}, &env, bytes);
    enum stream_knock_result result = stream_knock_receive(
        &knock, &membership, (struct bytes_view){bytes, sizeof bytes}, &answer);
    assert(result != STREAM_KNOCK_WAITING);
    if (result == STREAM_KNOCK_INVALID)
        return 0;
    // X25519 ignores the highest bit of a key.
    assert(memcmp(answer.seed.dht_key.bytes, seed.dht_key.bytes, 31) == 0);
    for (size_t i = 0; i < answer.records_count; i++) {
        const struct bytes_view *record = &answer.records[i];
        assert(record->size <= RECORD_SIZE_MAX && record->data > knock.answer &&
               record->data + record->size < knock.answer + sizeof knock.answer);
    }
    return 0;
}
