#include "dht/transport/envelope.h"

#include <msgpack.h>
#include <stdint.h>
#include "node/base/bytes.h"

struct walk {
    struct reader reader;
    size_t elements_left;
};

// Reads a number of 1 to 8 bytes, most significant byte first, as in msgpack.
static uint64_t read_big(struct reader *reader, unsigned size)
{
    uint64_t value = 0;
    for (unsigned i = 0; i < size; i++)
        value = value << 8 | read_u8(reader);
    return value;
}

static bool walk_value(struct walk *walk, unsigned depth);

static bool walk_array(struct walk *walk, uint32_t count, unsigned depth)
{
    if (depth > ENVELOPE_DEPTH_MAX || count > walk->elements_left)
        return false;
    walk->elements_left -= count;
    for (uint32_t i = 0; i < count; i++) {
        if (!walk_value(walk, depth + 1))
            return false;
    }
    return true;
}

// Reads one value; the first byte gives its type (msgpack specification).
static bool walk_value(struct walk *walk, unsigned depth)
{
    struct reader *reader = &walk->reader;
    uint8_t type = read_u8(reader);
    uint32_t size = 0;
    if (type >= 0x90 && type <= 0x9f)
        return walk_array(walk, type & 0x0f, depth) && !reader->failed;
    if (type == 0xdc || type == 0xdd) {
        size = (uint32_t)read_big(reader, type == 0xdc ? 2 : 4);
        return !reader->failed && walk_array(walk, size, depth);
    }
    if (type >= 0xa0 && type <= 0xbf)
        size = type & 0x1f;
    else if (type >= 0xc4 && type <= 0xc6)
        size = (uint32_t)read_big(reader, 1u << (type - 0xc4));
    else if (type >= 0xd9 && type <= 0xdb)
        size = (uint32_t)read_big(reader, 1u << (type - 0xd9));
    else if (type >= 0xcc && type <= 0xcf)
        size = 1u << (type - 0xcc);
    else if (type >= 0xd0 && type <= 0xd3)
        size = 1u << (type - 0xd0);
    else if (!(type <= 0x7f || type >= 0xe0 || type == 0xc0 || type == 0xc2 || type == 0xc3))
        return false; // maps, floats, extensions
    read_view(reader, size);
    return !reader->failed;
}

bool envelope_check(const void *data, size_t size, size_t *used)
{
    const uint8_t *bytes = data;
    struct walk walk = {reader_init(data, size), ENVELOPE_ELEMENTS_MAX};
    bool is_array = size > 0 && ((bytes[0] >= 0x90 && bytes[0] <= 0x9f) || bytes[0] == 0xdc ||
                                 bytes[0] == 0xdd);
    if (!is_array || !walk_value(&walk, 1))
        return false;
    *used = size - walk.reader.left;
    return true;
}

bool envelope_read_array(struct reader *reader, uint32_t *count)
{
    uint8_t type = read_u8(reader);
    if (type >= 0x90 && type <= 0x9f)
        *count = type & 0x0f;
    else if (type == 0xdc || type == 0xdd)
        *count = (uint32_t)read_big(reader, type == 0xdc ? 2 : 4);
    else
        return false;
    return !reader->failed;
}

bool envelope_read_uint(struct reader *reader, uint64_t max, uint64_t *value)
{
    uint8_t type = read_u8(reader);
    if (type <= 0x7f)
        *value = type;
    else if (type >= 0xcc && type <= 0xcf)
        *value = read_big(reader, 1u << (type - 0xcc));
    else
        return false;
    return !reader->failed && *value <= max;
}

bool envelope_read_bytes(struct reader *reader, const uint8_t **data, size_t *size)
{
    uint8_t type = read_u8(reader);
    if (type < 0xc4 || type > 0xc6)
        return false;
    *size = read_big(reader, 1u << (type - 0xc4));
    *data = read_view(reader, *size);
    return !reader->failed;
}

int envelope_append(void *buffer, const char *data, size_t size)
{
    write_bytes(buffer, data, size);
    return 0;
}

void envelope_pack_bytes(struct msgpack_packer *packer, const void *data, size_t size)
{
    msgpack_pack_bin(packer, size);
    if (size > 0)
        msgpack_pack_bin_body(packer, data, size);
}
