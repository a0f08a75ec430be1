// Checks and reads msgpack messages between nodes (docs/protocol/wire.md, Conventions). Allowed are
// nil, booleans, integers, strings, bytes and arrays, nested 4 deep, with a limited number of
// elements.
//
// msgpack-c writes the messages. They are read by hand, because msgpack-c allocates memory for each
// message, as much as an array announces.
#ifndef SHOAL_DHT_TRANSPORT_ENVELOPE_H
#define SHOAL_DHT_TRANSPORT_ENVELOPE_H

#include <stddef.h>
#include <stdint.h>

struct msgpack_packer;
struct reader;

#define ENVELOPE_DEPTH_MAX    4
#define ENVELOPE_ELEMENTS_MAX 4096 // of all arrays together

// Whether `data` begins with a complete array within these limits; its size in *used.
bool envelope_check(const void *data, size_t size, size_t *used);

// These read what envelope_check has accepted. False if the element has another type or is too
// large. The elements of an array follow its count.
bool envelope_read_array(struct reader *reader, uint32_t *count);
bool envelope_read_uint(struct reader *reader, uint64_t max, uint64_t *value);
// *data points into the message.
bool envelope_read_bytes(struct reader *reader, const uint8_t **data, size_t *size);

// Callback for msgpack_packer_init. Writes to a struct buffer, whose `failed` reports overflow.
int envelope_append(void *buffer, const char *data, size_t size);
// Packs the bytes as bin; data may be nullptr if size is 0.
void envelope_pack_bytes(struct msgpack_packer *packer, const void *data, size_t size);

#endif
