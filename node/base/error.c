#include "node/base/error.h"

#include <stdio.h>
#include <string.h>

// Writes before + the formatted text + after. All three may point into the error itself, so the
// result is put together elsewhere.
__attribute__((format(printf, 4, 0))) static void compose(struct error *error, const char *before,
                                                          const char *after, const char *format,
                                                          va_list arguments)
{
    char middle[ERROR_TEXT_SIZE + 1], whole[3 * sizeof(middle)];
    vsnprintf(middle, sizeof(middle), format, arguments);
    snprintf(whole, sizeof(whole), "%s%s%s", before, middle, after);
    size_t size = strlen(whole);
    if (size >= ERROR_TEXT_SIZE) {
        // A byte 10xxxxxx continues a character of UTF-8. Half a character is invalid in JSON.
        size = ERROR_TEXT_SIZE - 1;
        while (size > ERROR_TEXT_SIZE - 4 && ((unsigned char)whole[size] & 0xc0) == 0x80)
            size--;
    }
    memcpy(error->text, whole, size);
    error->text[size] = '\0';
}

bool error_set_list(struct error *error, const char *format, va_list arguments)
{
    compose(error, "", "", format, arguments);
    error->code = ERROR_OTHER;
    return false;
}

struct error error_make(const char *format, ...)
{
    struct error error = {};
    va_list arguments;
    va_start(arguments, format);
    error_set_list(&error, format, arguments);
    va_end(arguments);
    return error;
}

bool error_set(struct error *error, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    error_set_list(error, format, arguments);
    va_end(arguments);
    return false;
}

bool error_set_code(struct error *error, enum error_code code, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    error_set_list(error, format, arguments);
    va_end(arguments);
    error->code = code;
    return false;
}

bool error_prefix(struct error *error, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    compose(error, "", error->text, format, arguments);
    va_end(arguments);
    return false;
}

bool error_append(struct error *error, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    compose(error, error->text, "", format, arguments);
    va_end(arguments);
    return false;
}

void error_clear(struct error *error)
{
    error->code = ERROR_OTHER;
    error->text[0] = '\0';
}
