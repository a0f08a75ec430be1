#include "sharechain/store/lmdb_read_ahead.h"

#include <stdlib.h>
#include <unistd.h>
#include "node/base/memory.h"

#define PIECE_BYTES (1 << 20)
// A disk may try an unreadable sector for half a minute.
#define ERRORS_MAX 3

// Returns the file's size, but at most three quarters of the machine's memory. Reading more would
// only displace the first pages from the kernel's cache.
static off_t useful_bytes(int fd)
{
    off_t size = lseek(fd, 0, SEEK_END);
    off_t cache = (off_t)sysconf(_SC_PHYS_PAGES) / 4 * 3 * sysconf(_SC_PAGESIZE);
    return cache > 0 && cache < size ? cache : size;
}

// A short read means an unreadable page or the end of the file.
void lmdb_read_ahead(int fd)
{
    void *piece = memory_new(PIECE_BYTES, 1);
    off_t end = useful_bytes(fd);
    int errors = 0;
    for (off_t at = 0; at < end && errors < ERRORS_MAX; at += PIECE_BYTES) {
        if (lseek(fd, at, SEEK_SET) != at || read(fd, piece, PIECE_BYTES) != PIECE_BYTES)
            errors++;
    }
    free(piece);
}
