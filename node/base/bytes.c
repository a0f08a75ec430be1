#include "node/base/bytes.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

// First allocation of a growing buffer. Most messages fit, so most buffers allocate once.
#define CAPACITY_FIRST 256

uint64_t read_varint(struct reader *reader)
{
    uint8_t first = read_u8(reader);
    if (first < 0xfd)
        return first;
    uint64_t shortest = first == 0xfd ? 0xfd : first == 0xfe ? 0x10000 : UINT64_C(0x100000000);
    uint64_t value = first == 0xfd   ? read_u16(reader)
                     : first == 0xfe ? read_u32(reader)
                                     : read_u64(reader);
    if (value < shortest) {
        reader->failed = true;
        return 0;
    }
    return value;
}

struct buffer buffer_init(size_t size_max)
{
    return (struct buffer){.size_max = size_max};
}

struct buffer buffer_init_fixed(void *array, size_t capacity)
{
    return (struct buffer){
        .data = array, .capacity = capacity, .size_max = capacity, .is_fixed = true};
}

void buffer_clear(struct buffer *buffer)
{
    if (!buffer->is_fixed) {
        free(buffer->data);
        buffer->data = nullptr;
        buffer->capacity = 0;
    }
    buffer_reset(buffer);
}

void buffer_reset(struct buffer *buffer)
{
    buffer->size = 0;
    buffer->failed = false;
}

void buffer_consume(struct buffer *buffer, size_t size)
{
    assert(size <= buffer->size);
    buffer->size -= size;
    if (size > 0 && buffer->size > 0)
        memmove(buffer->data, buffer->data + size, buffer->size);
}

// Doubles the capacity until it is at least `needed` (<= size_max), so that many small writes take
// linear time.
static void grow(struct buffer *buffer, size_t needed)
{
    size_t capacity = buffer->capacity > 0 ? buffer->capacity : CAPACITY_FIRST;
    while (capacity < needed)
        capacity = capacity > buffer->size_max / 2 ? buffer->size_max : capacity * 2;
    if (capacity > buffer->size_max)
        capacity = buffer->size_max;
    buffer->data = memory_resize(buffer->data, capacity, 1);
    buffer->capacity = capacity;
}

bool buffer_grow(struct buffer *buffer, size_t size)
{
    buffer->failed = buffer->is_fixed || size > buffer->size_max - buffer->size;
    if (!buffer->failed)
        grow(buffer, buffer->size + size);
    return !buffer->failed;
}

void write_varint(struct buffer *buffer, uint64_t value)
{
    if (value < 0xfd) {
        write_u8(buffer, (uint8_t)value);
        return;
    }
    size_t size = value <= 0xffff ? 2 : value <= 0xffffffff ? 4 : 8;
    // Reserve both parts together, so that a full buffer never contains half a number.
    if (!buffer_reserve(buffer, 1 + size))
        return;
    write_u8(buffer, size == 2 ? 0xfd : size == 4 ? 0xfe : 0xff);
    if (size == 2)
        write_u16(buffer, (uint16_t)value);
    else if (size == 4)
        write_u32(buffer, (uint32_t)value);
    else
        write_u64(buffer, value);
}

void write_text(struct buffer *buffer, const char *text)
{
    write_bytes(buffer, text, strlen(text));
}

void write_format(struct buffer *buffer, const char *format, ...)
{
    char text[128]; // most texts fit, and are formatted only once
    va_list arguments;
    va_start(arguments, format);
    int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (size < 0) {
        buffer->failed = true;
        return;
    }
    if (!buffer_reserve(buffer, (size_t)size + 1))
        return;
    char *end = (char *)buffer->data + buffer->size;
    va_start(arguments, format);
    if ((size_t)size < sizeof text)
        memcpy(end, text, (size_t)size + 1);
    else
        vsnprintf(end, (size_t)size + 1, format, arguments);
    va_end(arguments);
    buffer->size += (size_t)size;
}
