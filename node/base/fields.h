// Records of named fields: state that one version of the program passes to another on the same
// machine (node/mining/upgrade). A record is a list of fields, each `u8 size || name || u32 size ||
// value`. A value can be a record, too. Readers skip fields that they do not know; a missing field
// leaves its default.
#ifndef SHOAL_NODE_BASE_FIELDS_H
#define SHOAL_NODE_BASE_FIELDS_H

#include "node/base/bytes.h"

void write_field(struct buffer *out, const char *name, const void *value, size_t size);
// Writes a field whose value is written in between. Returns a place for field_end.
size_t field_begin(struct buffer *out, const char *name);
void field_end(struct buffer *out, size_t place);

struct field {
    const uint8_t *name;
    size_t name_size;
    struct reader value;
};

// Reads the next field of a record. False at its end, or if it is damaged: `record` has then
// failed.
bool field_next(struct reader *record, struct field *field);
bool field_is(const struct field *field, const char *name);

// Members of a struct that are fields of a record, in a constant table. Numbers are stored as in
// memory. If a later version changes the size of a member, the common bytes are copied: numbers may
// grow, and arrays too.
struct member {
    const char *name;
    size_t offset;
    size_t size;
};
#define MEMBER(type, path)                                                                         \
    {                                                                                              \
#path, offsetof(type, path), sizeof(((type *)NULL)->path)                                  \
    }

struct members {
    const struct member *rows;
    size_t count;
};
#define MEMBERS_OF(table)                                                                          \
    {                                                                                              \
        (table), sizeof(table) / sizeof((table)[0])                                                \
    }

void write_members(struct buffer *out, const struct members *members, const void *object);
// Sets the members that the record has.
void read_members(struct reader record, const struct members *members, void *object);

#endif
