#include "node/api/routing/customer.h"
#include <arpa/inet.h>
#include <assert.h>
#include <sodium.h>
#include <string.h>

#define ADDRESS_TEXT_SIZE 64

static_assert(CUSTOMER_SECRET_SIZE == crypto_shorthash_KEYBYTES, "the hash's key");
static_assert(CUSTOMER_KEY_SIZE == crypto_shorthash_BYTES, "the hash's size");

void customer_key(const uint8_t secret[CUSTOMER_SECRET_SIZE], const char *address,
                  uint8_t key[CUSTOMER_KEY_SIZE])
{
    struct in6_addr six;
    uint8_t bytes[ADDRESS_TEXT_SIZE] = {0};
    size_t size = strnlen(address, sizeof(bytes));
    if (inet_pton(AF_INET6, address, &six) == 1 && !IN6_IS_ADDR_V4MAPPED(&six)) {
        size = 8; // a /64 belongs to one customer
        memcpy(bytes, &six, size);
    } else if (strncasecmp(address, "::ffff:", 7) == 0) {
        size -= 7;
        memcpy(bytes, address + 7, size);
    } else {
        memcpy(bytes, address, size);
    }
    crypto_shorthash(key, bytes, size, secret);
}
