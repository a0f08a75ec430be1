// ASCII text as Windows saves it.
#ifndef SHOAL_TESTS_SUPPORT_UTF16_H
#define SHOAL_TESTS_SUPPORT_UTF16_H

#include <stdio.h>

enum utf16_form { UTF16_LITTLE, UTF16_BIG, UTF16_LITTLE_UNMARKED, UTF16_BIG_UNMARKED, UTF16_FORMS };

static inline bool utf16_has_mark(enum utf16_form form)
{
    return form == UTF16_LITTLE || form == UTF16_BIG;
}

static inline bool utf16_write_file(const char *path, const char *text, enum utf16_form form)
{
    bool is_big = form == UTF16_BIG || form == UTF16_BIG_UNMARKED;
    FILE *file = fopen(path, "wb");
    if (file == nullptr)
        return false;
    if (utf16_has_mark(form))
        fputs(is_big ? "\xfe\xff" : "\xff\xfe", file);
    for (; *text != '\0'; text++) {
        fputc(is_big ? 0 : *text, file);
        fputc(is_big ? *text : 0, file);
    }
    return fclose(file) == 0;
}

#endif
