#include "node/io/pool/name.h"
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/plain_text.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

// The Latin letters from U+00C0 and from U+1E00 on, without their marks. '?' stands for the other
// characters, and no name may contain it.
static const char latin[] = "aaaaaa?ceeeeiiiidnooooo?ouuuuy??aaaaaa?ceeeeiiiidnooooo?ouuuuy?y"
                            "aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiii??jjkkklllllll"
                            "lllnnnnnnnnnoooooo??rrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs"
                            "????????????????????????????????oo?????????????uu???????????????"
                            "?????????????aaiioouuuuuuuuuu?aaaa????ggkkoooo??j???gg??nnaa??oo"
                            "aaaaeeeeiiiioooorrrruuuusstt??hh??????aaeeooooooooyy";
static const char latin_additional[] =
    "aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmm"
    "mmmmnnnnnnnnoooooooopppprrrrrrrrssssssssssttttttttuuuuuuuuuuvvvv"
    "wwwwwwwwwwxxxxyyzzzzzzhtwy?s????aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee"
    "eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuuuuyyyyyyyy";

static const struct {
    uint32_t code;
    const char *text;
} spellings[] = {{U'ß', "ss"}, {U'ẞ', "ss"}, {U'æ', "ae"}, {U'Æ', "ae"}, {U'œ', "oe"},
                 {U'Œ', "oe"}, {U'þ', "th"}, {U'Þ', "th"}, {U'ĳ', "ij"}, {U'Ĳ', "ij"},
                 {U'\'', ""},  {U'’', ""},   {U'´', ""},   {U'`', ""}};

// Punctuation, symbols and emoji beyond ASCII.
static const struct utf8_range signs[] = {
    {0x80, 0xbf}, {0xd7, 0xd7}, {0xf7, 0xf7}, {0x2000, 0x2bff}, {0x1f000, 0x1faff}};

// Writes up to two characters for one; "-" separates words.
static void spell(uint32_t code, char out[static 3])
{
    memset(out, 0, 3);
    for (size_t i = 0; i < COUNT(spellings); i++) {
        if (spellings[i].code == code) {
            memcpy(out, spellings[i].text, strlen(spellings[i].text));
            return;
        }
    }
    if (code < 0x80)
        out[0] = isalnum((int)code) ? (char)tolower((int)code) : '-';
    else if (utf8_is_accent(code) || code == 0xfe0f) // that one follows an emoji
        out[0] = '\0';
    else if (utf8_is_in(signs, COUNT(signs), code))
        out[0] = '-';
    else if (code - 0xc0 < sizeof(latin) - 1)
        out[0] = latin[code - 0xc0];
    else if (code - 0x1e00 < sizeof(latin_additional) - 1)
        out[0] = latin_additional[code - 0x1e00];
    else
        out[0] = '?';
}

bool pool_name_set_typed(struct pool *pool, const char *typed, struct pool_error *error)
{
    if (pool_set(pool, "name", typed, error))
        return true;
    char name[POOL_NAME_MAX + 4] = ""; // the last character can add a hyphen and two letters
    bool is_new_word = false;
    for (size_t size; *typed != '\0' && strlen(name) <= POOL_NAME_MAX; typed += size) {
        uint32_t code;
        char letters[3];
        if ((size = utf8_read(typed, UTF8_SIZE_MAX, &code)) == 0)
            return false;
        spell(code, letters);
        if (letters[0] == '-') {
            is_new_word = name[0] != '\0';
        } else if (letters[0] != '\0') {
            size_t used = strlen(name);
            snprintf(name + used, sizeof(name) - used, "%s%s", is_new_word ? "-" : "", letters);
            is_new_word = false;
        }
    }
    struct pool_error unused; // the first error quotes what was typed
    return pool_set(pool, "name", name, &unused);
}
