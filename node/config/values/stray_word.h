// What a message may repeat of a word that is no known setting, flag or argument. A missing "=" or
// missing quotes can put a password into such a word.
#ifndef SHOAL_NODE_CONFIG_VALUES_STRAY_WORD_H
#define SHOAL_NODE_CONFIG_VALUES_STRAY_WORD_H

struct stray_word {
    char text[104];
};

// The word up to where a value may begin, with "..." for the remainder.
struct stray_word stray_word_show(const char *word);
// True if a word before the next flag has an "@". The first may then be a part of a login.
bool stray_word_may_be_login(int count, const char *const *words);

#endif
