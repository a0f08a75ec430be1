#include "node/coin/address_factory.h"

#include <string.h>
#include "node/coin/address.h"

#define WORD_CHARACTERS "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// Those of the Bitaxe and the NerdQAxe. Decoding them at each login would be slow.
static const struct {
    const char *text;
    size_t hash_size;
    uint8_t hash[32];
} addresses[] = {
    {"bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq",
     32,
     {0x98, 0x4a, 0x77, 0xc2, 0x89, 0x08, 0x4f, 0xf2, 0xd4, 0x34, 0xc3,
      0x16, 0xbd, 0xad, 0xa0, 0x21, 0xc6, 0xc1, 0x83, 0xd5, 0x07, 0xc8,
      0xa2, 0x0d, 0x3b, 0x15, 0x9b, 0x09, 0xac, 0x02, 0xfe, 0x28}},
    {"bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q", 20, {0xf4, 0xfc, 0xf1, 0xf3, 0x64, 0x66, 0xbe,
                                                        0xce, 0x1f, 0xac, 0x0e, 0xfe, 0xfc, 0x47,
                                                        0x88, 0x43, 0x21, 0x04, 0xf2, 0x8a}},
};
#define ADDRESSES_COUNT (sizeof(addresses) / sizeof(addresses[0]))

bool address_factory_matches(const struct script *script)
{
    size_t size;
    const uint8_t *hash = script_payload(script, &size);
    for (size_t i = 0; i < ADDRESSES_COUNT; i++) {
        if (size == addresses[i].hash_size && memcmp(hash, addresses[i].hash, size) == 0)
            return true;
    }
    return false;
}

static bool is_factory_word(const char *word, size_t size)
{
    const struct chain_params *coin;
    struct script script;
    for (size_t i = 0; (coin = address_known_coin(i)) != nullptr; i++) {
        if (address_decode(coin, word, size, &script) == ADDRESS_OK)
            return address_factory_matches(&script);
    }
    return false;
}

bool address_factory_is_in(const char *text)
{
    // Mixed case is invalid, but another pool may accept it.
    for (size_t i = 0; i < ADDRESSES_COUNT; i++) {
        if (strcasestr(text, addresses[i].text) != nullptr)
            return true;
    }
    while (*text != '\0') {
        size_t size = strspn(text, WORD_CHARACTERS);
        if (is_factory_word(text, size))
            return true;
        text += size > 0 ? size : 1;
    }
    return false;
}
