// Reads whole numbers in plain decimal digits. For numbers as people type them, see typed_number.h.
#ifndef SHOAL_NODE_BASE_ENCODING_DECIMAL_H
#define SHOAL_NODE_BASE_ENCODING_DECIMAL_H

#include <stddef.h>
#include <stdint.h>

// Accepts one or more digits, including leading zeros. False for any other character and for a
// number above `max`; `out` is then unchanged.
bool decimal_decode(const char *text, size_t size, uint64_t max, uint64_t *out);

#endif
