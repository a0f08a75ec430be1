// Reads and writes binary data; used by every codec. `struct reader` is a cursor over borrowed
// memory, `struct buffer` an output buffer that grows up to a limit or uses an array of the caller.
// Both remember a failure, so a codec checks once at its end (reader_is_done, buffer.failed).
// Integers are little-endian unless the name ends in _be. No I/O.
//
// Functions called for every field are inline: a datagram has about a hundred fields.
#ifndef SHOAL_NODE_BASE_BYTES_H
#define SHOAL_NODE_BASE_BYTES_H

#include <assert.h>
#include <endian.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

// Borrowed bytes.
struct bytes_view {
    const uint8_t *data;
    size_t size;
};

struct reader {
    const uint8_t *at;
    size_t left;
    bool failed;
};

// `data` may be nullptr if size is 0.
static inline struct reader reader_init(const void *data, size_t size)
{
    assert(data != nullptr || size == 0);
    return (struct reader){.at = (const uint8_t *)data, .left = size};
}

// True if `size` more bytes can be read; otherwise marks the reader as failed.
static inline bool reader_has(struct reader *reader, size_t size)
{
    reader->failed = reader->failed || size > reader->left;
    return !reader->failed;
}

// A view into the source; nullptr on failure. Do not dereference a view of size 0: it may be
// nullptr as well.
static inline const uint8_t *read_view(struct reader *reader, size_t size)
{
    if (!reader_has(reader, size))
        return nullptr;
    const uint8_t *view = reader->at;
    if (size > 0) // `at` may be nullptr for an empty source
        reader->at += size;
    reader->left -= size;
    return view;
}

// After a failure every read returns zeros and `failed` stays set.
static inline void read_bytes(struct reader *reader, void *out, size_t size)
{
    if (size == 0)
        return;
    if (!reader_has(reader, size)) {
        memset(out, 0, size);
        return;
    }
    memcpy(out, reader->at, size);
    reader->at += size;
    reader->left -= size;
}

static inline uint8_t read_u8(struct reader *reader)
{
    uint8_t value;
    read_bytes(reader, &value, sizeof value);
    return value;
}

static inline uint16_t read_u16(struct reader *reader)
{
    uint16_t value;
    read_bytes(reader, &value, sizeof value);
    return le16toh(value);
}

static inline uint32_t read_u32(struct reader *reader)
{
    uint32_t value;
    read_bytes(reader, &value, sizeof value);
    return le32toh(value);
}

static inline uint64_t read_u64(struct reader *reader)
{
    uint64_t value;
    read_bytes(reader, &value, sizeof value);
    return le64toh(value);
}

static inline uint32_t read_u32_be(struct reader *reader)
{
    return __builtin_bswap32(read_u32(reader));
}

static inline uint64_t read_u64_be(struct reader *reader)
{
    return __builtin_bswap64(read_u64(reader));
}

// Reads a CompactSize; a form that is not the shortest is a failure.
uint64_t read_varint(struct reader *reader);
// True if no read failed and no bytes are left. Every decoder ends with this check.
static inline bool reader_is_done(const struct reader *reader)
{
    return !reader->failed && reader->left == 0;
}

struct buffer {
    uint8_t *data;
    size_t size;
    size_t capacity;
    size_t size_max; // limit of growth; a write beyond it sets `failed`
    bool failed;
    bool is_fixed; // data belongs to the caller
};

// An empty growing buffer with a limit of size_max bytes.
struct buffer buffer_init(size_t size_max);
// A buffer that uses the caller's array.
struct buffer buffer_init_fixed(void *array, size_t capacity);
// A buffer with an array of its own, which lasts until the end of the block. The array is zeroed,
// so this is for small sizes.
#define BUFFER_ON_STACK(capacity) buffer_init_fixed((uint8_t[capacity]){}, capacity)
// Frees its own memory and leaves an empty buffer of the same kind. Accepts a zeroed struct.
void buffer_clear(struct buffer *buffer);
// Clears the content and the failure, keeps the memory.
void buffer_reset(struct buffer *buffer);
// Drops the first `size` bytes (size <= buffer->size).
void buffer_consume(struct buffer *buffer, size_t size);
// The content, borrowed until the buffer changes.
static inline struct bytes_view buffer_view(const struct buffer *buffer)
{
    return (struct bytes_view){buffer->data, buffer->size};
}
// Only for buffer_reserve: called if the capacity is too small.
bool buffer_grow(struct buffer *buffer, size_t size);
// Makes room for `size` more bytes at data + size. False, and `failed` is set, if that exceeds the
// limit.
static inline bool buffer_reserve(struct buffer *buffer, size_t size)
{
    if (buffer->failed)
        return false;
    return size <= buffer->capacity - buffer->size || buffer_grow(buffer, size);
}

static inline void write_bytes(struct buffer *buffer, const void *data, size_t size)
{
    if (!buffer_reserve(buffer, size) || size == 0)
        return;
    memcpy(buffer->data + buffer->size, data, size);
    buffer->size += size;
}

static inline void write_u8(struct buffer *buffer, uint8_t value)
{
    write_bytes(buffer, &value, sizeof value);
}

static inline void write_u16(struct buffer *buffer, uint16_t value)
{
    const uint16_t stored = htole16(value);
    write_bytes(buffer, &stored, sizeof stored);
}

static inline void write_u32(struct buffer *buffer, uint32_t value)
{
    const uint32_t stored = htole32(value);
    write_bytes(buffer, &stored, sizeof stored);
}

static inline void write_u64(struct buffer *buffer, uint64_t value)
{
    const uint64_t stored = htole64(value);
    write_bytes(buffer, &stored, sizeof stored);
}

static inline void write_u32_be(struct buffer *buffer, uint32_t value)
{
    const uint32_t stored = htobe32(value);
    write_bytes(buffer, &stored, sizeof stored);
}

static inline void write_u64_be(struct buffer *buffer, uint64_t value)
{
    const uint64_t stored = htobe64(value);
    write_bytes(buffer, &stored, sizeof stored);
}

void write_varint(struct buffer *buffer, uint64_t value);
void write_text(struct buffer *buffer, const char *text);
// printf into the buffer. Needs room for the terminating zero, which is not part of the size.
void write_format(struct buffer *buffer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
