#include "node/base/private.h"
#include <ctype.h>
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

// The first character that suggests a private word, or nullptr. Two dots with only digits between
// them suggest an IP address, whereas a number such as 0.5 has only one.
static const char *find_sign(const char *text)
{
    for (const char *at = text; *at != '\0'; at++) {
        size_t digits = strspn(at + 1, "0123456789");
        bool is_letter_next = isalpha((unsigned char)at[1]);
        if (strchr("/\\\"@" PRIVATE_MARKS, *at) != nullptr ||
            (*at == ':' && (is_letter_next || digits > 0)) ||
            (*at == '.' && (is_letter_next || (digits > 0 && at[1 + digits] == '.' &&
                                               isalnum((unsigned char)at[2 + digits])))))
            return at;
    }
    return nullptr;
}

struct error private_foreign(const char *text)
{
    const char *begin = find_sign(text);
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

static bool is_open_at(const char *text, size_t at)
{
    while (at > 0 && !private_is_mark(text[at - 1]))
        at--;
    return at > 0 && text[at - 1] == PRIVATE_BEGIN[0];
}

struct error private_part(const char *text, size_t begin, size_t end)
{
    return error_make("%s%.*s%s", is_open_at(text, begin) ? PRIVATE_BEGIN : "", (int)(end - begin),
                      text + begin, is_open_at(text, end) ? PRIVATE_END : "");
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
