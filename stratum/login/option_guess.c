#include "stratum/login/option_guess.h"

#include <ctype.h>
#include <string.h>
#include "node/coin/address.h"
#include "stratum/login/option_text.h"

#define ADDRESS_SIZE_MIN 26
#define ETHEREUM_SIZE    42
#define GREEK_OMICRON    0x3bf
#define CYRILLIC_O       0x43e
#define CYRILLIC_SOLO    "\xd1\x81o\xd0\xbbo" // as has_solo spells it

static bool is_one_of(struct text_span word, const char *const *words)
{
    while (*words != nullptr && !option_text_is(word, *words))
        words++;
    return *words != nullptr;
}

bool option_guess_has_solo(struct text_span text)
{
    char letters[OPTION_TEXT_MAX + 1]; // in lower case, without repetitions
    size_t size = 0;
    for (size_t i = 0; i < text.size && size < OPTION_TEXT_MAX; i++) {
        uint32_t code = 0;
        size_t used = utf8_read(text.at + i, text.size - i, &code);
        bool is_o = used > 0 && (code == '0' || code == GREEK_OMICRON || code == CYRILLIC_O);
        char letter = is_o ? 'o' : (char)tolower((unsigned char)text.at[i]);
        i += is_o ? used - 1 : 0;
        if (size == 0 || letters[size - 1] != letter)
            letters[size++] = letter;
    }
    letters[size] = '\0';
    const char *solo = strstr(letters, "solo");
    while (solo != nullptr && strncmp(solo, "solomon", strlen("solomon")) == 0) // a first name
        solo = strstr(solo + 1, "solo");
    return solo != nullptr || strstr(letters, CYRILLIC_SOLO) != nullptr;
}

// This uses a list and not an edit distance, because "polo", "silo" and "oslo" are real words.
bool option_guess_is_near_solo(struct text_span word)
{
    static const char *const words[] = {"slo",  "sol",  "olo",  "sloo", "sool",  "soll", "so1o",
                                        "soio", "soko", "solp", "splo", "party", nullptr};
    return is_one_of(word, words);
}

// Decoding with any one chain suffices: the error distinguishes a damaged address, or that of
// another chain, from text that is no address.
static bool is_address(const char *text, size_t size)
{
    struct script script;
    if (size == ETHEREUM_SIZE && text[0] == '0' && text[1] == 'x')
        return true;
    if (size < ADDRESS_SIZE_MIN)
        return false;
    enum address_result result = address_decode(chain_params_row(0), text, size, &script);
    return result != ADDRESS_BAD_CHARACTER && result != ADDRESS_BAD_LENGTH;
}

bool option_guess_has_address(struct text_span text)
{
    for (size_t begin = 0, end = 0; begin < text.size; begin = ++end) {
        while (end < text.size && isalnum((unsigned char)text.at[end]))
            end++;
        if (is_address(text.at + begin, end - begin))
            return true;
    }
    return false;
}

bool option_guess_is_domain(struct text_span suffix)
{
    static const char *const domains[] = {"com", "net", "org", "edu", "info", "biz", nullptr};
    for (size_t begin = 1, end = 1; begin < suffix.size; begin = ++end) {
        while (end < suffix.size && suffix.at[end] != '.')
            end++;
        struct text_span label = {suffix.at + begin, end - begin};
        bool is_country = label.size == 2 && isalpha((unsigned char)label.at[0]) &&
                          isalpha((unsigned char)label.at[1]);
        if (is_country || is_one_of(label, domains))
            return true;
    }
    return false;
}
