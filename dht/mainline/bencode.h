// Reads and writes bencode (BEP 3), the encoding of the mainline DHT's messages. Values are views
// into the input, so nothing is allocated.
//
// The reader refuses leading zeros, "-0", integers of more than 63 bits, keys that are no strings,
// deep nesting and trailing bytes. Like libtorrent, it accepts the keys of a dictionary in any
// order.
#ifndef SHOAL_DHT_MAINLINE_BENCODE_H
#define SHOAL_DHT_MAINLINE_BENCODE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define BENCODE_DEPTH_MAX 8 // lists and dictionaries inside each other

enum bencode_kind { BENCODE_INTEGER, BENCODE_STRING, BENCODE_LIST, BENCODE_DICTIONARY };

struct bencode {
    enum bencode_kind kind;
    int64_t integer;
    struct bytes_view content; // the bytes of a string; the encoded items of a list or dictionary
};

// Checks the whole input, which must be exactly one value.
bool bencode_decode(const void *data, size_t size, struct bencode *value);
// Removes the first item from the view of a list or dictionary, where keys and values alternate.
// False at the end.
bool bencode_take(struct bencode *items, struct bencode *item);
// The first value with this key. False if there is none or it has another kind.
bool bencode_find(const struct bencode *dictionary, const char *key, enum bencode_kind kind,
                  struct bencode *value);
// Whether the value is this string.
bool bencode_is_text(const struct bencode *value, const char *text);

void bencode_write_string(struct buffer *out, const void *data, size_t size);
void bencode_write_integer(struct buffer *out, int64_t integer);

#endif
