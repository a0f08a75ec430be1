// The answers of a proxy. The handshake is the same in one piece and byte by byte, reads a bounded
// number of bytes, and never sends more than a login and a request.
#include <assert.h>
#include <string.h>
#include "node/io/net/socks.h"

#define ANSWERS_SIZE_MAX 266

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct outcome {
    enum socks_result result;
    size_t read_size, sent_size;
    uint8_t sent[2 * SOCKS_MESSAGE_SIZE];
};

static struct outcome shake_hands(const uint8_t *data, size_t size, size_t piece_max)
{
    struct socks socks = {.port = 8400};
    struct outcome outcome = {.result = SOCKS_MORE};
    memset(socks.host, 'h', SOCKS_PART_SIZE - 1);
    memset(socks.user, 'u', SOCKS_PART_SIZE - 1);
    memset(socks.password, 'p', SOCKS_PART_SIZE - 1);
    while (outcome.result == SOCKS_MORE && outcome.read_size < size) {
        size_t left = size - outcome.read_size, piece = left < piece_max ? left : piece_max;
        struct reader in = reader_init(data + outcome.read_size, piece);
        assert(outcome.sent_size + SOCKS_MESSAGE_SIZE <= sizeof(outcome.sent) ||
               socks.step == SOCKS_AT_REPLY);
        struct buffer out =
            buffer_init_fixed(outcome.sent + outcome.sent_size,
                              socks.step == SOCKS_AT_REPLY ? 0 : SOCKS_MESSAGE_SIZE);
        outcome.result = socks_receive(&socks, &in, &out);
        assert(!out.failed && in.left < piece);
        outcome.read_size += piece - in.left;
        outcome.sent_size += out.size;
    }
    assert(outcome.result != SOCKS_DONE || (socks.step == SOCKS_AT_REPLY && socks.reply == 0));
    assert(strlen(socks_reply_text(socks.reply)) > 0);
    return outcome;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct outcome whole = shake_hands(data, size, size), bytes = shake_hands(data, size, 1);
    assert(whole.result == bytes.result && whole.read_size == bytes.read_size);
    assert(whole.read_size <= ANSWERS_SIZE_MAX);
    assert(memcmp(whole.sent, bytes.sent, sizeof(whole.sent)) == 0);
    return 0;
}
