#include "node/base/encoding/hash.h"

#include <string.h>
#include "node/base/encoding/hex.h"

static struct hash256 reversed(const struct hash256 *hash)
{
    struct hash256 result;
    uint64_t words[4];
    memcpy(words, hash->bytes, sizeof(words));
    for (size_t i = 0; i < 4; i++)
        memcpy(result.bytes + 8 * i, &(uint64_t){__builtin_bswap64(words[3 - i])}, 8);
    return result;
}

int hash_compare(const struct hash256 *a, const struct hash256 *b)
{
    return memcmp(a->bytes, b->bytes, 32);
}

bool hash_is_zero(const struct hash256 *hash)
{
    static const struct hash256 zero;
    return hash_equal(hash, &zero);
}

const char *hash_to_hex(const struct hash256 *hash, char out[65])
{
    return hex_encode(hash->bytes, 32, out);
}

const char *hash_to_display(const struct hash256 *hash, char out[65])
{
    struct hash256 shown = reversed(hash);
    return hex_encode(shown.bytes, 32, out);
}

bool hash_from_hex(struct hash256 *out, const char *hex)
{
    struct hash256 hash;
    if (!hex_decode(hex, strlen(hex), hash.bytes, 32))
        return false;
    *out = hash;
    return true;
}

bool hash_from_display(struct hash256 *out, const char *hex)
{
    struct hash256 shown;
    if (!hash_from_hex(&shown, hex))
        return false;
    *out = reversed(&shown);
    return true;
}
