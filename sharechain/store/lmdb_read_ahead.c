#include "sharechain/store/lmdb_read_ahead.h"

#include <stdlib.h>
#include <unistd.h>
#include "node/base/memory.h"

#define PIECE_BYTES (1 << 20)

void lmdb_read_ahead(int fd)
{
    void *piece = memory_new(PIECE_BYTES, 1);
    off_t size = lseek(fd, 0, SEEK_END);
    for (off_t at = 0; at < size && pread(fd, piece, PIECE_BYTES, at) != 0;)
        at += PIECE_BYTES;
    free(piece);
}
