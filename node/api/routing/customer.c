#include "node/api/routing/customer.h"
#include <assert.h>
#include <sodium.h>
#include <string.h>
#include "node/base/addresses/ip.h"

#define ADDRESS_TEXT_SIZE 64

static_assert(CUSTOMER_SECRET_SIZE == crypto_shorthash_KEYBYTES, "the hash's key");
static_assert(CUSTOMER_KEY_SIZE == crypto_shorthash_BYTES, "the hash's size");

void customer_key(const uint8_t secret[CUSTOMER_SECRET_SIZE], const char *address,
                  uint8_t key[CUSTOMER_KEY_SIZE])
{
    struct ip ip;
    uint8_t bytes[ADDRESS_TEXT_SIZE] = {};
    size_t size = strnlen(address, sizeof(bytes));
    if (ip_parse(address, &ip) && ip.family == IP_V6) {
        size = 8; // a /64 belongs to one customer
        memcpy(bytes, ip.bytes, size);
    } else if (strncasecmp(address, "::ffff:", 7) == 0) {
        size -= 7;
        memcpy(bytes, address + 7, size);
    } else {
        memcpy(bytes, address, size);
    }
    crypto_shorthash(key, bytes, size, secret);
}
