// Any bytes as bencode: what decodes encodes to the same bytes again.
#include <assert.h>
#include <string.h>
#include "dht/mainline/bencode.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void encode(struct bencode value, struct buffer *out)
{
    struct bencode item;
    switch (value.kind) {
    case BENCODE_INTEGER:
        bencode_write_integer(out, value.integer);
        return;
    case BENCODE_STRING:
        bencode_write_string(out, value.content.data, value.content.size);
        return;
    case BENCODE_LIST:
    case BENCODE_DICTIONARY:
        write_u8(out, value.kind == BENCODE_LIST ? 'l' : 'd');
        while (bencode_take(&value, &item))
            encode(item, out);
        write_u8(out, 'e');
        return;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bencode value;
    if (!bencode_decode(data, size, &value))
        return 0;
    struct buffer out = buffer_init(size + 1);
    encode(value, &out);
    assert(!out.failed && out.size == size && memcmp(out.data, data, size) == 0);
    buffer_clear(&out);
    return 0;
}
