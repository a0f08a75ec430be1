#include "node/notify/messages/old_text.h"
#include <stdio.h>
#include <string.h>
#include "node/base/private.h"

// A private word begins with `words`, after the bytes that are kept of it.
static const struct {
    const char *words;
    size_t kept;
} signs[] = {{"http://", 0}, {"https://", 0}, {" /", 1}, {" device \"", 8}, {" file \"", 6}};

// The start of the first private word; nullptr if there is none.
static const char *find_private(const char *text)
{
    const char *first = nullptr;
    for (size_t i = 0; i < sizeof(signs) / sizeof(signs[0]); i++) {
        const char *sign = strstr(text, signs[i].words);
        while (sign != nullptr && signs[i].kept == 0 && sign[strlen(signs[i].words)] == ' ')
            sign = strstr(sign + 1, signs[i].words); // only a scheme, as in "use an https:// URL"
        if (sign != nullptr && (first == nullptr || sign + signs[i].kept < first))
            first = sign + signs[i].kept;
    }
    return first;
}

// A name in quotes may contain spaces and quotes. After "URL failed" comes libcurl's reason, which
// names the host, so the rest of the text is private too.
static const char *find_end(const char *word)
{
    const char *end = word[0] == '"' ? strrchr(word, '"') + 1 : word + strcspn(word, " ");
    if (strncmp(end, " failed", strlen(" failed")) == 0)
        return end + strlen(end);
    while (end > word + 1 && strchr(".,:;)", end[-1]) != nullptr)
        end--;
    return end;
}

void old_text_mark(char *text, size_t capacity)
{
    if (private_has_marks(text))
        return;
    struct buffer marked = buffer_init(SIZE_MAX);
    const char *rest = text;
    for (const char *word; (word = find_private(rest)) != nullptr;) {
        const char *end = find_end(word);
        write_format(&marked, "%.*s" PRIVATE_BEGIN "%.*s" PRIVATE_END, (int)(word - rest), rest,
                     (int)(end - word), word);
        rest = end;
    }
    write_bytes(&marked, rest, strlen(rest) + 1);
    snprintf(text, capacity, "%s", (const char *)marked.data);
    buffer_clear(&marked);
}
