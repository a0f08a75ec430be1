#include "node/base/encoding/decimal.h"

bool decimal_decode(const char *text, size_t size, uint64_t max, uint64_t *out)
{
    uint64_t value = 0;
    for (size_t i = 0; i < size; i++) {
        if (text[i] < '0' || text[i] > '9')
            return false;
        uint64_t digit = (uint64_t)(text[i] - '0');
        if (value > (UINT64_MAX - digit) / 10)
            return false;
        value = value * 10 + digit;
    }
    if (size == 0 || value > max)
        return false;
    *out = value;
    return true;
}
