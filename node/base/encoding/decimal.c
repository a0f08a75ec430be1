#include "node/base/encoding/decimal.h"

#include <stdckdint.h>

bool decimal_decode(const char *text, size_t size, uint64_t max, uint64_t *out)
{
    uint64_t value = 0;
    for (size_t i = 0; i < size; i++) {
        if (text[i] < '0' || text[i] > '9')
            return false;
        if (ckd_mul(&value, value, 10) || ckd_add(&value, value, text[i] - '0'))
            return false;
    }
    if (size == 0 || value > max)
        return false;
    *out = value;
    return true;
}
