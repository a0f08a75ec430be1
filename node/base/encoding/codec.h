// Saved state: records in the store, and the hand-over of an upgrade. One function lists the values
// of a record. It writes or reads them, depending on the codec that it receives:
//
//     static void ban_fields(struct codec *codec, struct ban *ban)
//     {
//         codec_text(codec, "reason", ban->reason, sizeof(ban->reason));
//         codec_wall(codec, "until", &ban->until);
//     }
//
// Writing changes no value; reading needs initialised ones. A failure is remembered, so the caller
// checks once, at the end. Numbers are little-endian. Consensus and wire formats use bytes.h.
#ifndef SHOAL_NODE_BASE_ENCODING_CODEC_H
#define SHOAL_NODE_BASE_ENCODING_CODEC_H

#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "node/base/time.h"
#include "node/base/encoding/u256.h"

enum codec_layout {
    // For the store: only the values. The order of the calls is the format; a later version appends
    // values (codec_has_more). After a failure, all values read as zero.
    CODEC_PACKED,
    // For the hand-over: fields, each `u8 size || name || u32 size || value`. The names are the
    // format. A reader skips unknown fields, and keeps the value of a missing one. A shorter value
    // is padded with zeros, so unsigned numbers and arrays can grow.
    CODEC_NAMED,
};

// The members are private.
struct codec {
    enum codec_layout layout;
    struct buffer *out; // nullptr when reading
    size_t start;       // offset of a nested record in `out`
    struct bytes_view record;
    struct reader in; // the part of `record` after the last value read
};

// Appends a record to `out`.
struct codec codec_writer(enum codec_layout layout, struct buffer *out);
// Borrows the bytes of a record.
struct codec codec_reader(enum codec_layout layout, const void *data, size_t size);

bool codec_is_reading(const struct codec *codec);
// True unless the record is damaged or the buffer is full.
bool codec_is_ok(const struct codec *codec);
// Like codec_is_ok, but a packed record must also have been read to its end.
bool codec_is_done(const struct codec *codec);
// Marks a record that is being read as damaged unless the condition holds.
void codec_require(struct codec *codec, bool condition);
// False if a packed record that is being read ends here, or is damaged. True when writing.
bool codec_has_more(const struct codec *codec);
// One byte. A record of another version counts as damaged. Returns codec_is_ok.
bool codec_version(struct codec *codec, uint8_t version);

void codec_bool(struct codec *codec, const char *name, bool *value);
void codec_u8(struct codec *codec, const char *name, uint8_t *value);
void codec_u16(struct codec *codec, const char *name, uint16_t *value);
void codec_u32(struct codec *codec, const char *name, uint32_t *value);
void codec_u64(struct codec *codec, const char *name, uint64_t *value);
void codec_i64(struct codec *codec, const char *name, int64_t *value);
void codec_u256(struct codec *codec, const char *name, struct u256 *value);
void codec_hash(struct codec *codec, const char *name, struct hash256 *value);
void codec_wall(struct codec *codec, const char *name, struct wall_time *value);
// Valid only until the machine restarts, so not for the store.
void codec_mono(struct codec *codec, const char *name, struct mono_time *value);
// Infinity and NaN mark a packed record as damaged, and read as 0.
void codec_float(struct codec *codec, const char *name, float *value);
void codec_double(struct codec *codec, const char *name, double *value);
// One byte, below `count`: `x->kind = codec_enum(codec, "kind", x->kind, KINDS_COUNT)`.
unsigned codec_enum(struct codec *codec, const char *name, unsigned value, unsigned count);
// A size or number of items; packed as a CompactSize. A value above `max` marks the record as
// damaged, and reads as 0.
void codec_count(struct codec *codec, const char *name, size_t *value, size_t max);

// Arrays of a fixed length.
void codec_bytes(struct codec *codec, const char *name, void *bytes, size_t size);
void codec_u64s(struct codec *codec, const char *name, uint64_t *values, size_t count);
void codec_doubles(struct codec *codec, const char *name, double *values, size_t count);

// The first *size bytes of an array, packed after a CompactSize. Reading zeroes the other bytes.
void codec_data(struct codec *codec, const char *name, void *bytes, size_t *size, size_t size_max);
// Text in an array; a read text always ends with a zero. Packed after its size, a CompactSize or
// (codec_text16) a u16; a text that does not fit marks the record as damaged. CODEC_NAMED truncates
// it instead.
void codec_text(struct codec *codec, const char *name, char *text, size_t capacity);
void codec_text16(struct codec *codec, const char *name, char *text, size_t capacity);
// Bytes of any length, packed after a u32. What is read points into the record.
void codec_view(struct codec *codec, const char *name, struct bytes_view *view);

// Begins a record nested in a CODEC_NAMED one. Use the parent again only after codec_end. A missing
// nested record reads as damaged. Damage in it does not mark the parent.
struct codec codec_begin(struct codec *parent, const char *name, enum codec_layout layout);
void codec_end(struct codec *nested);
// Reads a list: the next named record that was written under this name. Start with cursor 0.
bool codec_next(const struct codec *parent, const char *name, size_t *cursor, struct codec *item);

#endif
