// Brings a file into the kernel's cache in the order of the disk. The trees of an old store have
// their pages in random order, so a walk over a cold file would make one request for each.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_READ_AHEAD_H
#define SHOAL_SHARECHAIN_STORE_LMDB_READ_AHEAD_H

// It ignores errors, because the reads that follow meet them again.
void lmdb_read_ahead(int fd);

#endif
