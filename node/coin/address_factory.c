#include "node/coin/address_factory.h"

#include <string.h>
#include "node/coin/address.h"

#define WORD_CHARACTERS "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

static const char *const addresses[] = {
    "bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq", // Bitaxe
    "bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q",                     // NerdQAxe
};
#define ADDRESSES_COUNT (sizeof(addresses) / sizeof(addresses[0]))

bool address_factory_matches(const struct script *script)
{
    size_t size, factory_size;
    const uint8_t *hash = script_payload(script, &size);
    for (size_t i = 0; i < ADDRESSES_COUNT; i++) {
        struct script factory;
        size_t length = strlen(addresses[i]);
        address_decode(address_find_coin(addresses[i], length), addresses[i], length, &factory);
        const uint8_t *factory_hash = script_payload(&factory, &factory_size);
        if (size == factory_size && memcmp(hash, factory_hash, size) == 0)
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
        if (strcasestr(text, addresses[i]) != NULL)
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
