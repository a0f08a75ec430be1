#include "node/io/start_failure.h"
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/io/private_file.h"

#define PATH_FORMAT "%s/" START_FAILURE_FILE

void start_failure_save(const char *data, const char *reason)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    struct error ignored;
    snprintf(path, sizeof(path), PATH_FORMAT, data);
    // On a full disk, the reason of an earlier failure must not stay.
    if (!private_file_write(path, reason, strlen(reason), &ignored))
        start_failure_remove(data);
}

void start_failure_remove(const char *data)
{
    char path[PRIVATE_FILE_PATH_SIZE];
    snprintf(path, sizeof(path), PATH_FORMAT, data);
    (void)unlink(path);
}

// This may run as root, on a file that the service's user controls. So it follows no symbolic link,
// and replaces control characters.
bool start_failure_read(const char *data, struct error *reason)
{
    char path[PRIVATE_FILE_PATH_SIZE], text[ERROR_TEXT_SIZE];
    snprintf(path, sizeof(path), PATH_FORMAT, data);
    int file = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return false;
    ssize_t size = read(file, text, sizeof(text) - 1);
    close(file);
    for (ssize_t i = 0; i < size; i++) {
        if ((unsigned char)text[i] < ' ')
            text[i] = ' ';
    }
    error_set(reason, "%.*s", size > 0 ? (int)size : 0, text);
    return size > 0;
}
