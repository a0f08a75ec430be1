#include "node/base/private.h"
#include <string.h>

bool private_has_marks(const char *text)
{
    return strpbrk(text, PRIVATE_MARKS) != nullptr;
}

struct error private_value(const char *format, ...)
{
    struct error value;
    va_list arguments;
    va_start(arguments, format);
    error_set_list(&value, format, arguments);
    va_end(arguments);
    private_unmark(value.text);
    return error_make(PRIVATE_BEGIN "%s" PRIVATE_END, value.text);
}

struct error private_foreign(const char *text)
{
    const char *begin = strpbrk(text, "/\\\"" PRIVATE_MARKS);
    if (begin == nullptr)
        return error_make("%s", text);
    while (begin > text && begin[-1] != ' ')
        begin--;
    // A final full stop stays outside, where the code that ends sentences looks for it.
    size_t size = strlen(begin);
    size -= begin[size - 1] == '.';
    return error_make("%.*s%s%s", (int)(begin - text), text,
                      private_value("%.*s", (int)size, begin).text, begin + size);
}

void private_unmark(char *text)
{
    char *to = text;
    for (; *text != '\0'; text++) {
        if (!private_is_mark(*text))
            *to++ = *text;
    }
    *to = '\0';
}

void private_write_hidden(struct buffer *out, const char *text)
{
    bool is_open = false;
    for (const char *at = text; *at != '\0';) {
        const char *end = at + strcspn(at, PRIVATE_MARKS);
        const char *next = *end == '\0' ? end : end + 1;
        bool is_whole = at == text + is_open && *next == '\0';
        if (!is_open && *end != PRIVATE_END[0])
            write_bytes(out, at, (size_t)(end - at));
        else if (!is_whole)
            write_text(out, "[hidden]");
        is_open = *end == PRIVATE_BEGIN[0];
        at = next;
    }
}
