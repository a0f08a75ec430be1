#include "node/config/values/text_file.h"
#include <errno.h>
#include <iconv.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/plain_text.h"
#include "node/base/memory.h"
#include "node/base/secret.h"

static bool has_mark(const void *data, size_t size, const char *mark)
{
    return size >= strlen(mark) && memcmp(data, mark, strlen(mark)) == 0;
}

// Returns nullptr, or the problem with the line in which the text ends. iconv takes the byte order
// from the mark, and drops it.
static const char *convert_utf16(const void *data, size_t size, struct buffer *text)
{
    iconv_t converter = iconv_open("UTF-8", "UTF-16");
    if ((intptr_t)converter == -1)
        return "is UTF-16, for which this system has no converter";
    size_t room = 2 * size;
    char *converted = memory_new(room, 1), *out = converted, *in = (char *)(uintptr_t)data;
    bool is_valid = iconv(converter, &in, &size, &out, &room) != (size_t)-1;
    iconv_close(converter);
    write_bytes(text, converted, (size_t)(out - converted));
    memory_free_secret(converted, (size_t)(out - converted));
    return is_valid ? nullptr : "is not valid UTF-16";
}

bool text_file_decode(const void *data, size_t size, struct buffer *text, struct error *wrong)
{
    const char *problem = nullptr;
    if (has_mark(data, size, "\xff\xfe") || has_mark(data, size, "\xfe\xff"))
        problem = convert_utf16(data, size, text);
    else if (has_mark(data, size, "\xef\xbb\xbf"))
        write_bytes(text, (const char *)data + 3, size - 3);
    else
        write_bytes(text, data, size);
    if (text->failed)
        return error_set(wrong, "the text is too long");
    char *begin = (char *)text->data;
    size_t good = text->size == 0 ? 0 : strnlen(begin, text->size);
    if (good < text->size)
        problem = "has a zero byte, like UTF-16 without a byte order mark";
    if (problem == nullptr)
        return true;
    plain_text_refuse((struct text_span){begin, good}, problem, wrong);
    while (good > 0 && begin[good - 1] != '\n' && begin[good - 1] != '\r')
        good--;
    if (good < text->size)
        explicit_bzero(begin + good, text->size - good);
    text->size = good;
    return false;
}

bool text_file_read(const char *path, size_t size_max, struct buffer *text, struct error *wrong)
{
    struct buffer file = buffer_init(size_max);
    bool is_read = text_file_read_bytes(path, size_max, &file, wrong) &&
                   text_file_decode(file.data, file.size, text, wrong);
    secret_clear(&file);
    return is_read;
}

bool text_file_read_bytes(const char *path, size_t size_max, struct buffer *out,
                          struct error *wrong)
{
    uint8_t chunk[4096];
    size_t size;
    FILE *file = fopen(path, "rbe");
    while (file != nullptr && out->size <= size_max && !out->failed &&
           (size = fread(chunk, 1, sizeof(chunk), file)) > 0)
        write_bytes(out, chunk, size);
    bool is_read = file != nullptr && ferror(file) == 0;
    bool is_large = is_read && (out->size > size_max || out->failed);
    if (!is_read)
        error_set(wrong, "%s",
                  file != nullptr && errno == EISDIR
                      ? "Is a directory; Docker creates one if the file to mount is missing"
                      : strerror(errno));
    else if (is_large)
        error_set(wrong, "too large: at most %zu KiB", size_max / 1024);
    if (file != nullptr)
        fclose(file);
    return is_read && !is_large;
}
