// Words for what a system can lack: descriptors, memory, threads, or features of a file system. The
// usual advice of the call that fails, about permissions or a daemon, is then wrong.
#ifndef SHOAL_NODE_BASE_SHORTAGE_H
#define SHOAL_NODE_BASE_SHORTAGE_H

#include <errno.h>
#include <stddef.h>

#define SHORTAGE_OF_THREADS "cannot start a thread: the limit on processes or memory is reached"
#define SHORTAGE_OF_FILE_SYSTEM                                                                    \
    "the file system lacks memory maps or socket files: use a local disk"

// The cause and its remedy; nullptr if this value of errno is no lack of descriptors or memory.
static inline const char *shortage_text(int code)
{
    if (code == EMFILE || code == ENFILE)
        return "too many open files: raise shoal's limit (ulimit -n, LimitNOFILE=)";
    return code == ENOMEM ? "out of memory: free some, or raise shoal's limit (ulimit -v)"
                          : nullptr;
}

// Like shortage_text, after a call that maps a file or creates a socket file.
static inline const char *shortage_text_of_file(int code)
{
    return code == ENODEV || code == EINVAL || code == EOPNOTSUPP || code == ENOSYS
               ? SHORTAGE_OF_FILE_SYSTEM
               : shortage_text(code);
}

#endif
