#include "node/io/pool/file.h"
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include "node/config/values/invitation.h"
#include "node/config/values/text_file.h"
#include "node/base/limits.h"
#include "node/base/encoding/plain_text.h"
#include "node/io/descriptor.h"

static bool fail(struct error *error, const char *what, const char *path)
{
    return error_set(error, "%s \"%.300s\": %s", what, path, strerror(errno));
}

static bool has_invitation(const struct buffer *text)
{
    static const char beginning[] = INVITATION_PREFIX "1";
    bool is_found = false;
    for (struct text_span remainder = {(const char *)text->data, text->size};
         remainder.size > 0 && !is_found;) {
        struct text_span line = plain_text_trim(plain_text_line(&remainder));
        is_found = line.size >= strlen(beginning) &&
                   strncasecmp(line.at, beginning, strlen(beginning)) == 0;
    }
    return is_found;
}

static bool parse(const char *path, const struct buffer *text, struct pool *pool,
                  struct error *error)
{
    struct pool_error wrong;
    char line[32] = "";
    if (pool_parse((const char *)text->data, text->size, pool, &wrong))
        return true;
    // Its seeds and secret would be lost: the configuration cannot read a pipe a second time.
    if (has_invitation(text))
        return error_set(
            error,
            "%.300s: an invitation cannot be read from a pipe or a pool file; save it in "
            "a file of its own, or set it as the value",
            path);
    if (wrong.line > 0)
        snprintf(line, sizeof(line), ":%u", wrong.line);
    return error_set(error, "%.240s%s: %s%s%s", path, line, wrong.key,
                     wrong.key[0] == '\0' ? "" : ": ", wrong.cause.text);
}

bool pool_file_read(const char *path, struct pool *pool, struct error *error)
{
    struct error reason;
    struct buffer text = buffer_init(2 * LIMIT_POOL_FILE_SIZE);
    bool is_good =
        text_file_read(path, LIMIT_POOL_FILE_SIZE, &text, &reason)
            ? parse(path, &text, pool, error)
            : error_set_code(error, reason.code, "cannot read \"%.300s\": %s", path, reason.text);
    buffer_clear(&text);
    return is_good;
}

static bool write_new(const char *path, const struct buffer *text, struct error *error)
{
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL, 0644);
    if (file < 0)
        return fail(error, "cannot create", path);
    bool is_written = descriptor_write_all(file, text->data, text->size) && fsync(file) == 0;
    if (!is_written)
        fail(error, "cannot write", path);
    close(file);
    if (!is_written)
        unlink(path); // never leave an incomplete pool file
    return is_written;
}

bool pool_file_write(const char *path, const struct pool *pool, struct error *error)
{
    struct buffer text = buffer_init(LIMIT_POOL_FILE_SIZE);
    pool_write_text(pool, &text);
    assert(!text.failed);
    bool is_written = strcmp(path, "-") == 0
                          ? descriptor_write_all(STDOUT_FILENO, text.data, text.size) ||
                                fail(error, "cannot write", "-")
                          : write_new(path, &text, error);
    buffer_clear(&text);
    return is_written;
}
