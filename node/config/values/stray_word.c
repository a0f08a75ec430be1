#include "node/config/values/stray_word.h"
#include <stdio.h>
#include <string.h>

#define SHOWN_MAX 100

struct stray_word stray_word_show(const char *word)
{
    static const char *const before_values[] = {"password", "secret", nullptr};
    struct stray_word shown;
    size_t size = strcspn(word, " \t:=");
    for (const char *const *name = before_values; *name != nullptr; name++) {
        const char *at = strcasestr(word, *name);
        if (at != nullptr && (size_t)(at - word) + strlen(*name) < size)
            size = (size_t)(at - word) + strlen(*name);
    }
    if (memchr(word, '@', size) != nullptr)
        size = 0;
    size = size < SHOWN_MAX ? size : SHOWN_MAX;
    snprintf(shown.text, sizeof(shown.text), "%.*s%s", (int)size, word,
             word[size] == '\0' || word[size] == '=' ? "" : "...");
    return shown;
}

bool stray_word_may_be_login(int count, const char *const *words)
{
    for (int i = 0; i < count && strncmp(words[i], "--", 2) != 0; i++) {
        if (strchr(words[i], '@') != nullptr)
            return true;
    }
    return false;
}
