#include "node/coin/address_factory.h"

#include <string.h>
#include "node/coin/address.h"

#define WORD_CHARACTERS "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// Those of the Bitaxe and the NerdQAxe. Decoding them at each login would be slow.
static const struct {
    const char *text;
    size_t hash_size;
    const char *hash;
} addresses[] = {
    {"bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq", 32,
     "\x98\x4a\x77\xc2\x89\x08\x4f\xf2\xd4\x34\xc3\x16\xbd\xad\xa0\x21"
     "\xc6\xc1\x83\xd5\x07\xc8\xa2\x0d\x3b\x15\x9b\x09\xac\x02\xfe\x28"},
    {"bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q", 20,
     "\xf4\xfc\xf1\xf3\x64\x66\xbe\xce\x1f\xac\x0e\xfe\xfc\x47\x88\x43\x21\x04\xf2\x8a"},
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
    for (size_t i = 0; (coin = address_known_coin(i)) != NULL; i++) {
        if (address_decode(coin, word, size, &script) == ADDRESS_OK)
            return address_factory_matches(&script);
    }
    return false;
}

bool address_factory_is_in(const char *text)
{
    // Mixed case is invalid, but another pool may accept it.
    for (size_t i = 0; i < ADDRESSES_COUNT; i++) {
        if (strcasestr(text, addresses[i].text) != NULL)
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
