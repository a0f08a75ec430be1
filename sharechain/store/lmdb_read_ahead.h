// Brings a file into the kernel's cache in the order of the disk. The trees of an old store have
// their pages in random order, so a walk over a cold file would make one request for each.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_READ_AHEAD_H
#define SHOAL_SHARECHAIN_STORE_LMDB_READ_AHEAD_H

// Reads each byte once at most, and no more than the machine's memory can cache. It gives up after
// a few errors and reports none, because the reads that follow meet them again. It moves the
// offset of the descriptor.
void lmdb_read_ahead(int fd);

#endif
