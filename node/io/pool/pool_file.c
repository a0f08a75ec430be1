#include "node/io/pool/pool_file.h"
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/config/text_file.h"
#include "node/base/limits.h"

static bool fail(struct error *error, const char *what, const char *path)
{
    return error_set(error, "%s \"%.300s\": %s", what, path, strerror(errno));
}

bool pool_file_read(const char *path, struct pool *pool, struct error *error)
{
    struct buffer text;
    struct pool_error wrong;
    struct error reason;
    buffer_init(&text, LIMIT_POOL_FILE_SIZE + 8192);
    bool is_good = text_file_read(path, LIMIT_POOL_FILE_SIZE, &text, &reason);
    if (!is_good)
        error_set(error, "cannot read \"%.300s\": %s", path, reason.text);
    if (is_good && !pool_parse((const char *)text.data, text.size, pool, &wrong)) {
        char line[32] = "";
        if (wrong.line > 0)
            snprintf(line, sizeof(line), ":%u", wrong.line);
        error_set(error, "%.240s%s: %s%s%s", path, line, wrong.key,
                  wrong.key[0] == '\0' ? "" : ": ", wrong.text);
        is_good = false;
    }
    buffer_clear(&text);
    return is_good;
}

static bool write_whole(int file, const struct buffer *text)
{
    size_t done = 0;
    while (done < text->size) {
        ssize_t written = write(file, text->data + done, text->size - done);
        if (written < 0 && errno != EINTR)
            return false;
        done += written > 0 ? (size_t)written : 0;
    }
    return true;
}

static bool write_new(const char *path, const struct buffer *text, struct error *error)
{
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL, 0644);
    if (file < 0)
        return fail(error, "cannot create", path);
    bool is_written = write_whole(file, text) && fsync(file) == 0;
    if (!is_written)
        fail(error, "cannot write", path);
    close(file);
    if (!is_written)
        unlink(path); // never leave an incomplete pool file
    return is_written;
}

bool pool_file_write(const char *path, const struct pool *pool, struct error *error)
{
    struct buffer text;
    buffer_init(&text, LIMIT_POOL_FILE_SIZE);
    pool_write_text(pool, &text);
    assert(!text.failed);
    bool is_written = strcmp(path, "-") == 0
                          ? write_whole(STDOUT_FILENO, &text) || fail(error, "cannot write", "-")
                          : write_new(path, &text, error);
    buffer_clear(&text);
    return is_written;
}
