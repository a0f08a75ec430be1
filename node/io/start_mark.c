#include "node/io/start_mark.h"
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

int start_mark_open(const char *data)
{
    (void)mkdir(data, 0700);
    int mark = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (mark >= 0)
        (void)fcntl(mark, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK});
    return mark;
}

void start_mark_close(int mark)
{
    if (mark >= 0)
        close(mark);
}

bool start_mark_is_set(const char *data)
{
    struct flock lock = {.l_type = F_WRLCK};
    int folder = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool is_set = folder >= 0 && fcntl(folder, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    start_mark_close(folder);
    return is_set;
}
