#include "node/setup/notice.h"
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/addresses/url.h"

#define PATH_FORMAT "%s/setup-page"

struct setup_notice {
    int file;
    char path[PATH_MAX];
};

static bool write_lines(int file, const char *url, const char *code, const char *warning)
{
    const char *remark = !url_part_is(url_split(url).host, "127.0.0.1")
                             ? ""
                             : "On another device, replace 127.0.0.1 by this machine's address.\n";
    return ftruncate(file, 0) == 0 &&
           dprintf(file, "Waiting for setup at %s\nCode: %s\n%s%s%s", url, code, remark, warning,
                   warning[0] == '\0' ? "" : "\n") > 0;
}

struct setup_notice *setup_notice_open(const char *data, const char *url, const char *code,
                                       const char *warning)
{
    struct setup_notice *notice = memory_new(1, sizeof(*notice));
    struct flock lock = {.l_type = F_WRLCK};
    snprintf(notice->path, sizeof(notice->path), PATH_FORMAT, data);
    (void)mkdir(data, 0700);
    notice->file = open(notice->path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (notice->file >= 0 && fcntl(notice->file, F_OFD_SETLK, &lock) == 0 &&
        write_lines(notice->file, url, code, warning))
        return notice;
    if (notice->file >= 0)
        close(notice->file);
    free(notice);
    return nullptr;
}

void setup_notice_close(struct setup_notice *notice)
{
    if (notice == nullptr)
        return;
    unlink(notice->path);
    close(notice->file);
    free(notice);
}

bool setup_notice_read(const char *data, char text[SETUP_NOTICE_SIZE])
{
    char path[PATH_MAX];
    struct flock lock = {.l_type = F_RDLCK};
    snprintf(path, sizeof(path), PATH_FORMAT, data);
    int file = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return false;
    bool is_held = fcntl(file, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    ssize_t size = is_held ? read(file, text, SETUP_NOTICE_SIZE - 1) : 0;
    close(file);
    text[size > 0 ? size : 0] = '\0';
    return size > 0;
}
