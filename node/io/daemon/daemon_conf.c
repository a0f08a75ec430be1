#include "node/io/daemon/daemon_conf.h"
#include <string.h>

static bool equals(struct text_span span, const char *text)
{
    return span.size == strlen(text) && memcmp(span.at, text, span.size) == 0;
}

// Splits *text at the first `mark`: returns what precedes it, and leaves what follows it.
static struct text_span take_until(struct text_span *text, char mark)
{
    const char *found = memchr(text->at, mark, text->size);
    struct text_span head = {text->at, found == NULL ? text->size : (size_t)(found - text->at)};
    size_t taken = head.size + (found != NULL);
    *text = (struct text_span){text->at + taken, text->size - taken};
    return plain_text_trim(head);
}

struct text_span daemon_conf_value(struct text_span text, const char *network, const char *key)
{
    struct text_span section = text_span_of(""), general = {NULL, 0};
    while (text.size > 0) {
        struct text_span whole = plain_text_line(&text), line = take_until(&whole, '#');
        if (line.size >= 2 && line.at[0] == '[' && line.at[line.size - 1] == ']') {
            section = (struct text_span){line.at + 1, line.size - 2};
            continue;
        }
        struct text_span name = take_until(&line, '='), scope = section;
        if (section.size == 0 && memchr(name.at, '.', name.size) != NULL)
            scope = take_until(&name, '.');
        if (equals(name, key) && equals(scope, network))
            return plain_text_trim(line);
        if (equals(name, key) && scope.size == 0 && general.at == NULL)
            general = plain_text_trim(line);
    }
    return general.at == NULL ? text_span_of("") : general;
}
